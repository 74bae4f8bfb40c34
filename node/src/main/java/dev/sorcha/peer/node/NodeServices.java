package dev.sorcha.peer.node;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.service.publishing.Uploads;

/**
 * Gives other packages of this project the services of a node. It is not for applications, and may
 * change.
 */
public final class NodeServices {

  private NodeServices() {}

  public static Services of(PeerNode node) {
    return node.services();
  }

  /** Returns the submissions of applications in the node's process. */
  public static Uploads uploads(PeerNode node) {
    return node.uploads();
  }

  /** Whether the node has begun to close, or has closed. */
  public static boolean isClosing(PeerNode node) {
    return node.isClosing();
  }
}
