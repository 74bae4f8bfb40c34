package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.topics.index.TopicBacklog;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks for leaves what {@link Ledger} and {@link CursorCheck} do for members. A leaf reads the
 * topic index of a hub, so its deadlines and cursors refer to that hub's {@link IndexRecord}.
 */
final class LeafChecks {
  /** The time within which a linked and healthy leaf must get what its hub has delivered. */
  private static final Duration SPREAD_TIME = Duration.ofSeconds(5);

  /** A leaf that has just linked may be refused at first, and then reads its backlog. */
  private static final Duration CALM_TIME = Duration.ofSeconds(15);

  /** A hub measures the backlogs of its leaves once a second. */
  private static final Duration BACKLOG_AGE = Duration.ofSeconds(2);

  private final World world;

  /** The run of the index that each hub's process has named on its pages. */
  private final Map<NodeRun, Long> runs = new HashMap<>();

  LeafChecks(World world) {
    this.world = world;
  }

  void onIndexed(Node hub, SignedEnvelope envelope) {
    for (Node leaf : world.nodes) {
      if (leaf.isLeaf && lacksAtAnyAge(leaf, hub, envelope)) {
        world.simulation.after(SPREAD_TIME, () -> checkSpread(leaf, hub, envelope));
      }
    }
  }

  private void checkSpread(Node leaf, Node hub, SignedEnvelope envelope) {
    // Each wider right costs a scan, and a hub pauses between two scans for one leaf.
    if (world
            .leaves
            .knownAt(hub, leaf)
            .timesGrownSince(world.simulation.nanos() - CALM_TIME.toNanos())
        > 1) {
      world.simulation.after(SPREAD_TIME, () -> checkSpread(leaf, hub, envelope));
      return;
    }
    Duration calm = CALM_TIME.plus(SPREAD_TIME);
    // On a thin line, everything waits behind a long envelope.
    boolean isLineTaken =
        world.scenario.hasThinLine(leaf) && world.network.wasBusyWithin(SPREAD_TIME);
    // No date decides whether a leaf that keeps up with its hub gets a new message.
    boolean isNew = world.simulation.since(envelope.signedAt).compareTo(CALM_TIME) < 0;
    boolean isLacking = isNew ? lacksAtAnyAge(leaf, hub, envelope) : lacks(leaf, hub, envelope);
    // An index that waits for a repair serves no leaf.
    boolean awaitsRepair = world.messaging.indexOf(hub).wasHinderedWithin(SPREAD_TIME);
    if (isLacking && areCalm(leaf, hub, calm) && !isLineTaken && !awaitsRepair) {
      world.transcript.violatedUnless(
          Leniency.DELAYS,
          Promise.SPREADS_AT_ONCE,
          "%s lacks %s, which %s delivered %s ago",
          leaf,
          envelope,
          hub,
          SPREAD_TIME);
    }
  }

  private boolean areCalm(Node leaf, Node hub, Duration time) {
    return world.network.areLinked(leaf, hub, time)
        && Stream.of(leaf, hub)
            .allMatch(
                it -> it.isHealthy() && world.simulation.since(it.disturbedAt).compareTo(time) > 0);
  }

  void onSent(NodeRun from, NodeRun to, Frame frame) {
    if (to.node.isLeaf && frame instanceof Frame.History.Page page) {
      runs.put(from, page.details().run());
    } else if (from.node.isLeaf
        && frame instanceof Frame.History.Ack(var cursor)
        && Objects.equals(runs.get(to), cursor.run())) {
      lacking(from.node, to.node, slot -> slot.last <= cursor.position())
          .findFirst()
          .ifPresent(it ->
              world.transcript.violated(
                  Promise.CURSOR_IS_TRUE,
                  "%s has read %s through %d without %s",
                  from.node,
                  to.node,
                  cursor.position(),
                  it));
    }
  }

  /** No hub may show a leaf as less far behind than it is, even while that leaf is away. */
  void checkBacklogs() {
    long measuredAfter = world.simulation.nanos() - BACKLOG_AGE.toNanos();
    for (NodeRun hub : world.runningFullMembers()) {
      for (Node leaf : world.nodes) {
        TopicBacklog shown = hub.topics.leaves().backlogs().get(leaf.id);
        if (shown == null) {
          continue;
        }
        long lacking =
            lacking(leaf, hub.node, slot -> slot.indexedAt < measuredAfter)
                .mapToLong(it -> it.messages.size())
                .sum();
        if (shown.messages() < lacking) {
          world.transcript.violated(
              Promise.BACKLOG_OF_A_LEAF_IS_TRUE,
              "%s shows %s as %d behind, but it lacks %d messages",
              hub.node,
              leaf,
              shown.messages(),
              lacking);
        }
      }
    }
  }

  private Stream<SignedEnvelope> lacking(Node leaf, Node hub, Predicate<IndexRecord.Slot> among) {
    return world.messaging.indexOf(hub).slots.values().stream()
        .filter(among.and(IndexRecord.Slot::isStanding))
        .flatMap(it -> it.envelope.stream())
        .filter(it -> lacks(leaf, hub, it));
  }

  /** Whether a leaf has never had an envelope that it wants, and that the hub has always kept. */
  private boolean lacks(Node leaf, Node hub, SignedEnvelope envelope) {
    return lacksAtAnyAge(leaf, hub, envelope)
        && !world.messaging.indexOf(leaf).holes.isTooOldToAskFor(envelope);
  }

  private boolean lacksAtAnyAge(Node leaf, Node hub, SignedEnvelope envelope) {
    return RightsHistory.permits(leaf.rights.now(), envelope.tracked)
        && world.holdings.copies(leaf, envelope.tracked).isEmpty()
        && world.messaging.indexOf(hub).holes.lossHere(envelope).isEmpty()
        && world.leaves.follows(leaf, hub, envelope.tracked);
  }
}
