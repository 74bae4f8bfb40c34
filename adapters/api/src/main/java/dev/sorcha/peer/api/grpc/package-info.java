/** The gRPC API, as {@code node_api.proto} defines it. */
@NullMarked
package dev.sorcha.peer.api.grpc;

import org.jspecify.annotations.NullMarked;
