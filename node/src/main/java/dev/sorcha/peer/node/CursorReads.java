package dev.sorcha.peer.node;

import dev.sorcha.peer.node.api.service.reading.DeliveryReader;
import dev.sorcha.peer.node.api.service.reading.GapException;
import dev.sorcha.peer.node.facts.Gap;
import dev.sorcha.peer.node.store.Delivery;
import dev.sorcha.peer.node.store.StoreException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * Serves the readers of {@link PeerNode}, which pass their cursor with every call. It is
 * thread-safe.
 *
 * <p>A reader that starts at 0 gets everything that is stored, including the node's own
 * transactions between pruned ones. Its next cursors lie in the pruned range, where any other
 * cursor is refused, so the latest of them are remembered.
 */
final class CursorReads {

  private static final int MAX_REMEMBERED = 64;

  private final DeliveryReader reader;

  /** Guarded by this. */
  private final LinkedHashSet<Long> skipping = new LinkedHashSet<>();

  CursorReads(DeliveryReader reader) {
    this.reader = reader;
  }

  List<Delivery> after(long cursor, int max, Duration timeout)
      throws CursorTooOldException, StoreException, InterruptedException {
    for (long accepted = 0; ; ) {
      try {
        List<Delivery> rows = reader.readAfter(cursor, accepted, 0, max, timeout).rows();
        if (!rows.isEmpty() && rows.getLast().sequence() < accepted) {
          remember(rows.getLast().sequence());
        }
        return rows;
      } catch (GapException missing) {
        if (missing.gap().cause() != Gap.Cause.PRUNED || !skipsPruned(cursor)) {
          throw new CursorTooOldException(cursor, missing.gap());
        }
        accepted = missing.gap().through();
      }
    }
  }

  private synchronized boolean skipsPruned(long cursor) {
    return cursor == 0 || skipping.contains(cursor);
  }

  private synchronized void remember(long cursor) {
    skipping.addLast(cursor);
    if (skipping.size() > MAX_REMEMBERED) {
      skipping.removeFirst();
    }
  }

  Optional<Gap> gapBetween(long cursor, long nextSequence) {
    long first = Math.min(nextSequence, reader.firstSequence());
    return cursor + 1 < first
        ? Optional.of(new Gap(cursor, nextSequence - 1, Gap.Cause.PRUNED))
        : reader.gaps().notice(cursor, nextSequence);
  }
}
