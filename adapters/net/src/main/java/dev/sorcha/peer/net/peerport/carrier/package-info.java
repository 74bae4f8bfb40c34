/**
 * Carries the end-to-end TLS between two nodes. The {@code Connector} makes every dial, and chooses
 * among the {@code Carrier}s. Nothing here can read or change what the nodes exchange.
 */
@NullMarked
package dev.sorcha.peer.net.peerport.carrier;

import org.jspecify.annotations.NullMarked;
