package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A peer without a stream announces a transaction once. If it does not serve the bytes, the node
 * reports the gap {@code absent}. That needs such an announcement, a transaction that the node
 * still lacks, and a fault that has kept the two nodes from the fetch.
 */
final class UnservedAnnouncements {
  /** The time between the core's report and the gap in the log. */
  private static final Duration RECORDING_DELAY = Duration.ofSeconds(1);

  /** A fault that has ended this long before an announcement cannot hinder the fetch. */
  private static final Duration AFTERMATH = Duration.ofSeconds(10);

  private record Wanted(Node node, TxId id) {}

  private record Announced(PeerId by, long at) {}

  /** A report that has a cause, with the node's last sequence and the time. */
  private record Missed(Node node, long sequence, long at) {}

  private final World world;
  private final Map<Wanted, List<Announced>> announced = new HashMap<>();
  private final List<Missed> missed = new ArrayList<>();

  UnservedAnnouncements(World world) {
    this.world = world;
  }

  void stepped(NodeRun run, Input input, List<Effect> effects) {
    if (input instanceof Input.Received(var from, Request.Notify(var what), _)) {
      onAnnounced(run.node, from.id(), what.id());
    }
    for (Effect effect : effects) {
      if (effect instanceof Effect.Publish(NodeEvent.TransactionsMissed report)
          && report.ids().stream().anyMatch(id -> wasNotServed(run.node, id))) {
        world.transcript.note("%s misses what a peer without a stream has announced", run.node);
        missed.add(new Missed(run.node, run.store.lastSequence(), world.simulation.nanos()));
      }
    }
  }

  private void onAnnounced(Node node, PeerId by, TxId id) {
    announced
        .computeIfAbsent(new Wanted(node, id), _ -> new ArrayList<>())
        .add(new Announced(by, world.simulation.nanos()));
  }

  private boolean wasNotServed(Node node, TxId id) {
    List<Announced> all = announced.getOrDefault(new Wanted(node, id), List.of());
    Tracked tracked = world.ledger.tracked(id);
    return !all.isEmpty()
        && !node.history.hasStanding(tracked)
        && all.stream().noneMatch(it -> couldServe(it, node, tracked));
  }

  private boolean couldServe(Announced announcement, Node node, Tracked tracked) {
    long calmSince = announcement.at() - AFTERMATH.toNanos();
    return world.nodes.stream()
        .filter(it -> it.id.equals(announcement.by()))
        .anyMatch(peer ->
            peer.isDialable
                && peer.hasRouteTo(node)
                && world.holdings.holds(peer, tracked)
                && isCalm(peer, calmSince)
                && isCalm(node, calmSince));
  }

  private static boolean isCalm(Node node, long since) {
    return node.isHealthy() && !node.isRemoved && node.disturbedAt < since;
  }

  /** Whether a gap with these bounds lies where the log ended at such a report. */
  boolean explains(Node node, long after, long through) {
    return missed.stream()
        .filter(it -> it.node() == node && it.sequence() <= through)
        .anyMatch(it ->
            node.history.bySequence.headMap(after, true).values().stream()
                .allMatch(entry -> entry.storedAt <= it.at() + RECORDING_DELAY.toNanos()));
  }

  boolean hasReportedAfter(Node node, long nanos) {
    return missed.stream().anyMatch(it -> it.node() == node && it.at() > nanos);
  }
}
