package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.log.LogReads;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds places in the order of deliveries by time, by count and by the beginning of a hash. Each
 * step is a short read of its own, so a search does not hold up other readers.
 */
public final class DeliverySearch {

  /** The positions that one read scans. */
  private static final int SCANNED_AT_ONCE = 1 << 16;

  private final TransactionStore store;
  private final StoreReader reader;
  private final LogReads records;

  DeliverySearch(TransactionStore store, StoreReader reader, LogReads records) {
    this.store = store;
    this.reader = reader;
    this.records = records;
  }

  /** The last stored sequence that was received before a moment; 0 if there is none. */
  public long cursorAt(Instant moment) throws StoreException {
    long low = 0;
    long high = store.lastSequence();
    while (low < high) {
      long middle = low + (high - low) / 2;
      List<Delivery> next = store.deliveriesAfter(middle, 1);
      if (!next.isEmpty() && next.getFirst().receivedAt().isBefore(moment)) {
        low = next.getFirst().sequence();
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** The cursor before the newest stored deliveries; 0 if there are fewer. */
  public long cursorBeforeLast(int count) throws StoreException {
    long last = store.lastSequence();
    long low = 0;
    long high = Math.max(0, last - count);
    // As a rule no sequence is left out, and the first guess is right.
    for (long guess = high; low < high; guess = high - (high - low) / 2) {
      List<Delivery> next = store.deliveriesAfter(guess, count);
      if (next.size() == count && next.getLast().sequence() <= last) {
        low = guess;
      } else {
        high = guess - 1;
      }
    }
    return low;
  }

  /**
   * The result of one step of a scan.
   *
   * @param unscannedThrough the position up to which the log has not been scanned; 0 at the end
   */
  public record Matches(List<TxId> ids, long unscannedThrough) {}

  /** Scans some of the newest records up to a position for known IDs that meet a condition. */
  public Matches scanBack(long through, Predicate<TxId> isWanted) throws StoreException {
    Long part = records.parts().floorKey(through);
    if (part == null) {
      return new Matches(List.of(), 0);
    }
    long after = Math.max(0, Math.max(part - 1, through - SCANNED_AT_ONCE));
    return reader.readBlocking(() ->
        new Matches(
            records.idsBetween(after, through, isWanted), records.lastRecordThrough(after)));
  }
}
