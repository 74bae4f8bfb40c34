/**
 * The life of a connection. {@code LinkedPeers} and {@code UnaryPeers} handle the messages of
 * peers, and {@code PeerLifecycle} reports who comes and goes. Large networks add near, audit and
 * archive links.
 */
@NullMarked
package dev.sorcha.peer.core.wiring.connections;

import org.jspecify.annotations.NullMarked;
