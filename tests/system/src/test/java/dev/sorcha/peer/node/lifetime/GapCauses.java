package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.node.lifetime.Holdings.Copy;
import dev.sorcha.peer.node.lifetime.Holdings.Fate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether a warning is needed. That takes a transaction that the node or its hub lacks, and
 * that some log has lost. A gap in a node's own log takes a pruned or destroyed copy inside it.
 */
final class GapCauses {

  /** A node's report of a loss, with its last sequence and the time. */
  private record Warning(Node node, boolean isNeeded, long sequence, long at) {}

  private final World world;
  private final List<Warning> warnings = new ArrayList<>();

  GapCauses(World world) {
    this.world = world;
  }

  void stepped(NodeRun run, List<Effect> effects) {
    Node node = run.node;
    for (Effect effect : effects) {
      if (effect instanceof Effect.Publish(NodeEvent.TransactionsLost lost)) {
        onWarning(
            run,
            lost,
            lacksWhatIsGone(node)
                || isPassedOn(node, lost)
                || (node.isLeaf && hasPrunedUnread(lost.source())));
      } else if (effect instanceof Effect.Publish(NodeEvent.TransactionsMissed missed)) {
        onWarning(run, missed, lacksWhatIsGone(node));
      }
    }
  }

  private void onWarning(NodeRun run, NodeEvent event, boolean isNeeded) {
    warnings.add(
        new Warning(run.node, isNeeded, run.store.lastSequence(), world.simulation.nanos()));
    if (isNeeded) {
      world.transcript.note("%s reports %s", run.node, event);
      world.transcript.reachedIf(world.scenario.has(Mode.MILD), Situation.LOSS_IN_A_MILD_LIFE);
    } else {
      world.transcript.warnedNeedlessly("%s reports %s", run.node, event);
    }
  }

  boolean hasWarnedSince(Node node, long nanos) {
    return warnings.stream().anyMatch(it -> it.node() == node && it.at() > nanos);
  }

  /** Nodes that depend on a member with a gap report that too. */
  private boolean isPassedOn(Node node, NodeEvent.TransactionsLost lost) {
    return (node.isLeaf || lost.isPassedOn() || lost.count() == 0)
        && warnings.stream()
            .anyMatch(it -> it.isNeeded() && it.node() != node && !it.node().isLeaf);
  }

  /** A hub's leaves read its index, which cannot tell what was pruned before its turn. */
  private boolean hasPrunedUnread(PeerId key) {
    return world.everyNode.stream()
        .filter(hub -> hub.keys.contains(key))
        .anyMatch(hub -> world.messaging.indexOf(hub).hasPassedPruned);
  }

  private boolean lacksWhatIsGone(Node node) {
    return world.ledger.all.stream()
        .filter(it -> node.rights.firstGrantOf(it) != Holdings.NEVER || !node.isLeaf)
        .filter(it ->
            !node.history.hasStanding(it)
                || world.holdings.copies(node, it).stream().allMatch(Copy::isDestroyed))
        .anyMatch(it -> isGone(it, node));
  }

  private boolean isGone(Tracked tracked, Node node) {
    List<Copy> gone =
        world.holdings.copies(tracked).stream()
            .filter(it -> it.node != node && !it.isHeld() && it.storedAt >= node.beginOf(tracked))
            .toList();
    return !gone.isEmpty()
        && gone.stream().noneMatch(it -> it.fate == Fate.EXPIRED && mustKeepFor(node, it));
  }

  /** A member keeps what a neighbour has not read beyond its age. */
  private boolean mustKeepFor(Node node, Copy copy) {
    return world.scenario.isPrivate()
        && node.onlyHub == null
        && copy.node.onlyHub == null
        && world.contacts.met(node, copy.node, 0, copy.storedAt);
  }

  /** Checks a gap that an application of a node is told of. */
  void onTold(Node node, Gap gap) {
    Stream<Copy> inside =
        world.holdings.copies(node).stream()
            .filter(it -> gap.after() < it.position && it.position <= gap.through());
    boolean hasCause =
        switch (gap.cause()) {
          case PRUNED -> inside.anyMatch(it -> !it.isHeld());
          case DAMAGED, LOST -> inside.anyMatch(Copy::isDestroyed);
          case RESTORED -> beginsBefore(gap, node, node.history.seemedRestoredAt());
          // The report has been judged already.
          case ABSENT -> isReported(node, gap) || lacksWhatIsGone(node);
          // All nodes of a life have the same size limit.
          case TOO_LARGE -> false;
        };
    if (!hasCause) {
      world.transcript.warnedNeedlessly("%s says that %s", node, gap.describe());
    }
  }

  private boolean isReported(Node node, Gap gap) {
    return warnings.stream()
        .anyMatch(it ->
            it.node() == node && gap.after() <= it.sequence() && it.sequence() <= gap.through());
  }

  /** Whether a gap begins before all that a node has delivered since a fault, if there was one. */
  private static boolean beginsBefore(Gap gap, Node node, long faultAt) {
    return faultAt >= 0
        && node.history.bySequence.headMap(gap.after(), true).values().stream()
            .allMatch(it -> it.storedAt <= faultAt);
  }

  /**
   * Why an application may have skipped a delivery of its node; empty if it may not.
   *
   * @param holdsRetention whether the node must keep what it has not read beyond its age
   */
  Optional<Cause> ofSkipping(Node node, NodeHistory.Entry entry, boolean holdsRetention) {
    if (entry.isUndone || world.holdings.wasDestroyed(node, entry.tracked)) {
      return Optional.of(Cause.DESTROYED_BEFORE_READING);
    }
    // Own transactions stay longer than others, but a cursor must lie after all that is pruned.
    return world.holdings.copies(node).stream()
        .filter(it -> it.position >= entry.sequence)
        .flatMap(it -> it.pruning.stream())
        .filter(it -> it == Fate.DISPLACED || !holdsRetention)
        .findFirst()
        .map(_ -> Cause.PRUNED_BEFORE_READING);
  }
}
