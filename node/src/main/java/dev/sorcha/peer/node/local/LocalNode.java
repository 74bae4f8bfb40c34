package dev.sorcha.peer.node.local;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.service.publishing.Uploads;
import dev.sorcha.peer.node.NodeServices;
import dev.sorcha.peer.node.PeerNode;

/** What a connection needs of a node in this process. */
record LocalNode(Services services, Uploads uploads, LocalErrors errors) {

  /** Returns a node whose calls fail as they would through the HTTP API. */
  static LocalNode of(PeerNode node) {
    return new LocalNode(NodeServices.of(node), NodeServices.uploads(node), new LocalErrors(node));
  }
}
