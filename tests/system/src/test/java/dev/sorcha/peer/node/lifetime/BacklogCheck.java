package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.model.TxId;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks D5: what a node has accepted while it had no link leaves it in the order of acceptance,
 * whichever submissions wait for copies. Only small transactions may overtake those above 64 KiB,
 * and only priority topics may overtake the rest.
 */
final class BacklogCheck {

  private record Queued(NodeRun origin, long sequence, Tracked tracked, boolean waitsForCopies) {}

  private final World world;

  /** The transactions of backlogs that have not been sent to any peer. */
  private final Map<TxId, Queued> unsent = new HashMap<>();

  private final Map<NodeRun, Queued> lastSent = new HashMap<>();

  BacklogCheck(World world) {
    this.world = world;
  }

  void onAnswered(
      NodeRun run, Tracked tracked, Report.OfSubmission answer, boolean waitsForCopies) {
    if (answer instanceof Report.Accepted accepted && world.network.linksOf(run.node) == 0) {
      unsent.put(tracked.id(), new Queued(run, accepted.sequence(), tracked, waitsForCopies));
    }
  }

  void onSent(NodeRun from, Frame frame) {
    if (frame instanceof Frame.Announce announce) {
      announce.entries().forEach(it -> onSent(from, it.id()));
    } else if (frame instanceof Frame.Push push) {
      push.entries().forEach(it -> onSent(from, it.transaction().id()));
    }
  }

  void onCalled(NodeRun from, Request request) {
    if (request instanceof Request.Notify notify) {
      onSent(from, notify.announcement().id());
    }
  }

  private void onSent(NodeRun from, TxId id) {
    Queued next = unsent.remove(id);
    if (next == null
        || next.origin().node != from.node
        || isRolledBack(next)
        || next.tracked().submissions > 1
        || world.priorities.wasHinted(id)
        || next.tracked().transaction.size() > Frame.MAX_PUSHED_BYTES
        || from.node.history.destroyedAt.containsKey(id)) {
      return;
    }
    Queued before = lastSent.put(from, next);
    if (before == null) {
      return;
    }
    if (before.sequence() > next.sequence()) {
      world.transcript.violated(
          Promise.BACKLOG_ARRIVES_IN_ORDER,
          "%s sends %s before %s",
          from.node,
          before.tracked(),
          next.tracked());
    } else if (next.waitsForCopies()) {
      world.transcript.reached(Situation.OFFLINE_BACKLOG_WITH_A_WAIT_FOR_COPIES);
    }
  }

  /** Such a transaction has left the outbox. The node may get it back from a leaf, and relay it. */
  private static boolean isRolledBack(Queued queued) {
    NodeHistory.Entry entry = queued.origin().node.history.latest.get(queued.tracked().id());
    return entry == null || entry.isUndone || entry.sequence != queued.sequence();
  }
}
