/** Handlers that the peer port and the gRPC API share. */
@NullMarked
package dev.sorcha.peer.wire.sockets;

import org.jspecify.annotations.NullMarked;
