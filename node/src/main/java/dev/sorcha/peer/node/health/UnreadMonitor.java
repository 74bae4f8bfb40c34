package dev.sorcha.peer.node.health;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.health.NetworkOverview;
import dev.sorcha.peer.core.health.StaleCursors;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.engine.LogPages;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.index.TopicBacklog;
import dev.sorcha.peer.topics.leaves.LeafReaders;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Measures what members have yet to read of this node's log, without waiting for the disk. */
final class UnreadMonitor {

  private final TransactionStore store;
  private final LeafReaders leaves;
  private final AtomicBoolean isMeasuring = new AtomicBoolean();
  private volatile Map<PeerId, LogPages.Tail> tails = Map.of();
  private volatile List<Facts.Unread> last = List.of();

  UnreadMonitor(TransactionStore store, LeafReaders leaves) {
    this.leaves = leaves;
    this.store = store;
  }

  /** Returns the last measurement, and begins the next one. */
  List<Facts.Unread> unread(NodeStatus status, Supplier<NetworkOverview> overview) {
    Map<PeerId, Long> cursors = status.catchingUp().readers();
    // A linked member reports its own losses, and a new one passes what was pruned before it came.
    Set<PeerId> linked =
        status.peers().stream()
            .filter(peer -> !peer.path().isEmpty())
            .map(peer -> peer.info().id())
            .collect(Collectors.toSet());
    Map<PeerId, TopicBacklog> backlogs = leaves.backlogs();
    Map<PeerId, Long> held = new LinkedHashMap<>(cursors);
    backlogs.forEach((leaf, backlog) -> {
      if (backlog.messages() > 0) {
        held.put(leaf, backlog.firstSequence() - 1);
      }
    });
    if (held.isEmpty()) {
      tails = Map.of();
    } else if (isMeasuring.compareAndSet(false, true)) {
      store
          .pages()
          .measure(
              held,
              measured -> {
                tails = measured;
                isMeasuring.set(false);
              });
    }
    Stream<Facts.Unread> ofMembers =
        tails.entrySet().stream()
            .filter(it -> cursors.containsKey(it.getKey()))
            .map(it ->
                new Facts.Unread(
                    it.getKey(),
                    it.getValue().records(),
                    linked.contains(it.getKey())
                        ? store.retentionShare(it.getValue())
                        : store.retentionShareOfAbsent(
                            cursors.getOrDefault(it.getKey(), 0L), it.getValue()),
                    false,
                    Optional.empty()));
    List<Facts.Unread> all =
        Stream.concat(
                ofMembers,
                backlogs.entrySet().stream().map(it -> ofLeaf(it.getKey(), it.getValue(), status)))
            .map(this::dated)
            .toList();
    last = StaleCursors.removeFrom(all, status, overview);
    return last;
  }

  private Facts.Unread dated(Facts.Unread unread) {
    LogPages.Tail tail = tails.get(unread.member());
    return tail == null || unread.transactions() == 0 ? unread : unread.withSince(tail.since());
  }

  /** A leaf holds the whole log from its oldest unread message on, including other topics. */
  private Facts.Unread ofLeaf(PeerId leaf, TopicBacklog backlog, NodeStatus status) {
    LogPages.Tail tail = tails.get(leaf);
    double share = tail == null || backlog.messages() == 0 ? 0 : store.retentionShare(tail);
    boolean isOverdue =
        !status.leaves().contains(leaf) && leaves.isBefore(leaf, backlog.prunedThrough());
    return Facts.Unread.ofLeaf(leaf, backlog.messages(), share, isOverdue);
  }

  /** Returns the latest result of {@link #unread}. */
  List<Facts.Unread> last() {
    return last;
  }
}
