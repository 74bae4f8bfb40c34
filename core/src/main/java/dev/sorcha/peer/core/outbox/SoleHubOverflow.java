package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.Effects;
import java.util.Optional;

/**
 * Keeps the outbox of a sole hub at most half full. No member could take custody of its entries, so
 * the oldest pass into ordinary retention, which keeps what leaves have yet to read.
 *
 * <p>The free half takes bursts while entries are read from the spill.
 */
final class SoleHubOverflow {
  /** Limits the pause of the core and the store's queue when a full outbox begins to overflow. */
  private static final int MAX_PER_BATCH = 2_048;

  private final OutboxRoom room;
  private final Entries entries;
  private final CustodyQueue queue;
  private final Paging paging;

  SoleHubOverflow(OutboxRoom room, Entries entries, CustodyQueue queue, Paging paging) {
    this.room = room;
    this.entries = entries;
    this.queue = queue;
    this.paging = paging;
  }

  void makeRoom(Effects out) {
    for (int i = 0; i < MAX_PER_BATCH && room.isCrowded(); i++) {
      Optional<Entry> oldest = entries.after(Long.MIN_VALUE, 1).stream().findFirst();
      if (paging.loadsOlderThan(oldest.map(it -> it.sequence).orElse(Long.MAX_VALUE), out)
          || oldest.isEmpty()) {
        return;
      }
      queue.releaseWithoutCopy(oldest.get(), out);
    }
  }
}
