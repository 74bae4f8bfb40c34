/**
 * The single gRPC calls of the original services. {@code UnaryCalls} makes them, and {@code
 * UnaryInbox} passes those of peers to the core. REST shares the code that cuts and assembles large
 * bodies.
 */
@NullMarked
package dev.sorcha.peer.net.peerport.unary;

import org.jspecify.annotations.NullMarked;
