/**
 * Connects the transports. {@code PeerPort} listens for all of them, and passes each of the core's
 * effects to the one that carries it out.
 */
@NullMarked
package dev.sorcha.peer.net.peerport.wiring;

import org.jspecify.annotations.NullMarked;
