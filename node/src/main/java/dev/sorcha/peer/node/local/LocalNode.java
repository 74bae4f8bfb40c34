package dev.sorcha.peer.node.local;

import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerException;
import dev.sorcha.peer.client.Transport;
import dev.sorcha.peer.node.NodeServices;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.api.Services;
import dev.sorcha.peer.node.api.service.publishing.Uploads;
import java.util.concurrent.Callable;

/** What a connection needs of a node in this process. */
public record LocalNode(Services services, Uploads uploads, ErrorTranslator errors) {

  /**
   * Decides what a failed call to the services throws. The client resumes a stream only after a
   * temporary {@link PeerException}, and passes any other exception to the reader.
   */
  public interface ErrorTranslator {
    <T> T call(Callable<T> call);
  }

  /** Returns a node whose calls fail as they would through the HTTP API. */
  static LocalNode of(PeerNode node) {
    return new LocalNode(NodeServices.of(node), NodeServices.uploads(node), new LocalErrors(node));
  }

  /** Opens a connection, which the caller must close. */
  public Peer connect() {
    return Transport.connect(new LocalTransport(() -> this, () -> {}));
  }
}
