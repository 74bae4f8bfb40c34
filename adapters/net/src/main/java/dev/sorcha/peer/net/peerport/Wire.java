package dev.sorcha.peer.net.peerport;

import io.netty.channel.ChannelPipeline;

/**
 * Adds handlers between this node's own connections and the network. The demo simulates network
 * conditions with it; real nodes use {@link #PLAIN}. No configuration sets it: only code that
 * starts a node can.
 */
@FunctionalInterface
public interface Wire {

  /** Connections go to the network unchanged. */
  Wire PLAIN = pipeline -> {};

  /**
   * Called before a connection is dialled, for gRPC and REST.
   *
   * @param pipeline empty; handlers added here stay below TLS, and see the dial itself
   */
  void dialled(ChannelPipeline pipeline);
}
