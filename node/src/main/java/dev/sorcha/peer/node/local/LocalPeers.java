package dev.sorcha.peer.node.local;

import dev.sorcha.peer.client.NodeCalls;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.node.PeerNode;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open connections to one node of this process. */
public final class LocalPeers implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(LocalPeers.class);

  private final Supplier<PeerNode> node;
  private final Map<Object, Peer> open = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /**
   * Creates an empty set of connections.
   *
   * @param node returns the current node, which a restart may replace
   */
  public LocalPeers(Supplier<PeerNode> node) {
    this.node = node;
  }

  /**
   * Opens a connection.
   *
   * @throws IllegalStateException after {@link #close}
   */
  public Peer connect() {
    Object key = new Object();
    Peer peer =
        NodeCalls.connect(
            new LocalNodeCalls(() -> LocalNode.of(node.get()), () -> open.remove(key)));
    open.put(key, peer);
    if (closed) {
      peer.close();
      throw new IllegalStateException("the node is closed");
    }
    return peer;
  }

  /** Closes all connections. Call it while the node can still take their acknowledgements. */
  @Override
  public synchronized void close() {
    closed = true;
    for (Peer peer : open.values()) {
      try {
        peer.close();
      } catch (IllegalStateException unobserved) {
        // The node must still stop, and the caller may not be the connection's owner.
        LOG.warn("a connection was closed with the node", unobserved);
      }
    }
  }
}
