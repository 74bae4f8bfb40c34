package dev.sorcha.peer.store.retention;

import dev.sorcha.peer.core.boundary.Inventory;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.delivery.DeliveryRange;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.log.TransactionLog;
import java.io.IOException;
import java.util.Optional;

/**
 * Follows the log of an archive, to tell which bodies it has and whether it lacks any that it had
 * pruned. The store thread moves it on, and any thread may ask.
 */
public final class ArchiveInventory {
  /** The records that one step counts. */
  private static final int BATCH = 4_096;

  /** Another archive's summary is seconds old. This covers 13 s at 5,000 transactions a second. */
  private static final int MAX_DIGESTS = 1 << 16;

  private final TransactionLog log;
  private final DeliveryRange deliveries;

  /** Each remembered ID up to this position has its body. */
  private long checkedThrough;

  private volatile LogMemory.Pruned pruned = LogMemory.Pruned.NOTHING;
  private long countedThrough;
  private Inventory counted = Inventory.EMPTY;

  /** Whether the count has once reached the end of the log. */
  private boolean isCounted;

  /** The digests of the latest counts, each at its count modulo the length. */
  private final long[] digests = new long[MAX_DIGESTS];

  ArchiveInventory(TransactionLog log, DeliveryRange deliveries) {
    this.log = log;
    this.deliveries = deliveries;
  }

  /** Begins at the start of the log. It reads the index as far as that was pruned. */
  void start() throws IOException {
    pruned = findPruned();
  }

  /** Takes in the next records, and returns whether there are more. */
  boolean step() throws IOException {
    if (countedThrough < log.last() && pruned == LogMemory.Pruned.BODIES) {
      pruned = findPruned();
    }
    LogCursor at = log.reads().after(countedThrough);
    for (int passed = 0; countedThrough < log.last(); passed++) {
      if (passed == BATCH) {
        return true;
      }
      boolean hasNext = at.next();
      // A body that only the outbox keeps has a later record too.
      if (hasNext
          && log.horizon().hasBody(at.entry())
          && log.horizon().marks().hasBody(at.entry())) {
        count(at.entry().id());
      }
      countedThrough = hasNext ? at.entry().position() : log.last();
    }
    synchronized (this) {
      isCounted = true;
    }
    return false;
  }

  private synchronized void count(TxId id) {
    counted = counted.plus(id);
    digests[(int) (counted.transactions() % MAX_DIGESTS)] = counted.digest();
  }

  private LogMemory.Pruned findPruned() throws IOException {
    Horizon horizon = log.horizon();
    long first = deliveries.first();
    LogCursor at = log.reads().after(checkedThrough);
    while (at.next() && at.entry().position() < first) {
      SegmentEntry entry = at.entry();
      if (horizon.hasId(entry)
          && !horizon.hasBody(entry)
          && log.reads().stored(entry.id()).isEmpty()) {
        return LogMemory.Pruned.BODIES;
      }
      checkedThrough = entry.position();
    }
    boolean hasForgotten =
        horizon.marks().ids() > 0 || (first > 1 && !log.reads().after(0).advanceTo(1));
    return hasForgotten ? LogMemory.Pruned.IDS : LogMemory.Pruned.NOTHING;
  }

  public LogMemory.Pruned pruned() {
    return pruned;
  }

  /** What the archive has; empty while it is still counting after its start. */
  public synchronized Optional<Inventory> current() {
    return Optional.of(counted).filter(_ -> isCounted);
  }

  /** Whether the archive has exactly these transactions, or had them recently. */
  public synchronized boolean hasHad(Inventory other) {
    long newer = counted.transactions() - other.transactions();
    return isCounted
        && newer >= 0
        && newer < MAX_DIGESTS
        && digests[(int) (other.transactions() % MAX_DIGESTS)] == other.digest();
  }
}
