package dev.sorcha.peer.sim.world;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.config.NodeConfig;
import java.util.Optional;

/** Checks that every table of a node keeps its bound. */
final class LimitChecks {

  private LimitChecks() {}

  /** The first broken bound in words. */
  static Optional<String> broken(NodeConfig config, NodeStatus status) {
    if (status.peers().stream().anyMatch(peer -> peer.info().id().equals(status.self()))) {
      return Optional.of("peers: itself (expected: others)");
    }
    return over("peers", status.peers().size(), config.membership().maxPeers())
        .or(() -> over("outbox", status.queue().counted(), config.outbox().maxEntries()))
        .or(() -> over("pulling", status.pulling(), config.gossip().announcedTotal()))
        .or(() -> over("seen", status.seen(), config.gossip().seenCapacity()));
  }

  private static Optional<String> over(String table, int size, int max) {
    return size > max
        ? Optional.of(table + ": " + size + " (expected: <= " + max + ")")
        : Optional.empty();
  }
}
