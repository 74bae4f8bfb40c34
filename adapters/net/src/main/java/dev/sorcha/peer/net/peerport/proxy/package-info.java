/** Finds the web proxy, and resolves names without blocking the sockets' threads. */
@NullMarked
package dev.sorcha.peer.net.peerport.proxy;

import org.jspecify.annotations.NullMarked;
