/** Bounds the connections, time and memory that peers can use on the peer port. */
@NullMarked
package dev.sorcha.peer.net.peerport.limits;

import org.jspecify.annotations.NullMarked;
