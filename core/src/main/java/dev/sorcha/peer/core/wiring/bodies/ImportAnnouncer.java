package dev.sorcha.peer.core.wiring.bodies;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Announces imported transactions to peers without a stream, which need one call for each. A whole
 * file at once would push new transactions out of their queues and use up their calls.
 */
final class ImportAnnouncer {

  /** Half of the calls that a peer may make by default. */
  private static final int MAX_PER_INTERVAL = 500;

  private static final Duration INTERVAL = Duration.ofMinutes(1);

  /** Beyond this number, the oldest is dropped. */
  private static final int MAX_WAITING = 50_000;

  private final Gossip gossip;
  private final ArrayDeque<Announcement> waiting = new ArrayDeque<>();
  private Instant intervalEnd = Instant.MIN;
  private int announced;

  ImportAnnouncer(Gossip gossip) {
    this.gossip = gossip;
  }

  void addIfNew(Announcement what) {
    if (gossip.broadcast().hasDependents() && !gossip.holdings().isSeen(what.id())) {
      waiting.add(what);
      if (waiting.size() > MAX_WAITING) {
        waiting.remove();
      }
    }
  }

  /** The checks of those peers cause a batch often enough, so this needs no timer. */
  void onBatchEnded(Instant now) {
    if (waiting.isEmpty()) {
      return;
    }
    if (!now.isBefore(intervalEnd)) {
      intervalEnd = now.plus(INTERVAL);
      announced = 0;
    }
    while (announced < MAX_PER_INTERVAL && !waiting.isEmpty()) {
      TxId id = waiting.element().id();
      if (!gossip.holdings().withholds(id)) {
        // The file's writer is told too, because it may have been restored since.
        gossip.broadcast().spreadToDependents(waiting.element(), List.of());
        announced++;
      } else if (gossip.holdings().isSaving(id)) {
        return;
      }
      waiting.remove();
    }
  }
}
