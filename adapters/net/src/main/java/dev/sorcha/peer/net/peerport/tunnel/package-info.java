/**
 * This node's own ends of tunnels, as Netty channels, and the streams that guests reach them by.
 * {@code TunnelPort} makes and serves the calls in them.
 */
@NullMarked
package dev.sorcha.peer.net.peerport.tunnel;

import org.jspecify.annotations.NullMarked;
