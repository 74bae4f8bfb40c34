/**
 * Links, which are the gRPC streams between two nodes. {@code Dialler} and {@code
 * CommunicationService} open them, and a {@code LinkStream} reads and writes the frames of one.
 */
@NullMarked
package dev.sorcha.peer.net.peerport.link;

import org.jspecify.annotations.NullMarked;
