package dev.sorcha.peer.core.guard;

import dev.sorcha.peer.core.boundary.Limit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;

/** Use of its limits by one peer. Times are nanoseconds since the first event of any peer. */
final class Budget {

  private final long periodNanos;
  private final EnumMap<Limit, SlidingCounter> windows = new EnumMap<>(Limit.class);

  /** When the peer last met each limit. */
  private final EnumMap<Limit, Long> met = new EnumMap<>(Limit.class);

  /** Requested bytes that have not arrived. */
  private long expectedBytes;

  private double spareBytes;
  private long filledNanos;
  private long usedNanos;

  Budget(long periodNanos, long bytes, long atNanos) {
    this.periodNanos = periodNanos;
    this.spareBytes = bytes;
    this.filledNanos = atNanos;
    this.usedNanos = atNanos;
  }

  /** Counts an event. Returns 0, or the time until there is room for another one. */
  long take(Limit limit, long max, long atNanos) {
    usedNanos = atNanos;
    return windows.computeIfAbsent(limit, _ -> new SlidingCounter(periodNanos)).take(atNanos, max);
  }

  /** Lets so many bytes pass without counting them. */
  void expect(long bytes) {
    expectedBytes += bytes;
  }

  /**
   * Counts bytes that were read. After the first {@code max}, they are paid for at the rate of the
   * limit: a peer that must pause for most of a minute would seem dead.
   *
   * @return time without reading
   */
  long read(long bytes, long max, long atNanos) {
    usedNanos = atNanos;
    long free = Math.min(expectedBytes, bytes);
    expectedBytes -= free;
    double perNano = (double) max / periodNanos;
    spareBytes =
        Math.min((double) max, spareBytes + (atNanos - filledNanos) * perNano) - (bytes - free);
    filledNanos = atNanos;
    return spareBytes >= 0 ? 0 : (long) Math.ceil(-spareBytes / perNano);
  }

  /** The peer has met a limit. Returns whether it had not in the last period. */
  boolean meet(Limit limit, long atNanos) {
    usedNanos = atNanos;
    boolean before = isAt(limit, atNanos);
    met.put(limit, atNanos);
    return !before;
  }

  /** The limits that the peer has met in the last period. */
  List<Limit> limitsMet(long atNanos) {
    if (met.isEmpty()) {
      return List.of();
    }
    List<Limit> limits = new ArrayList<>(met.keySet());
    limits.removeIf(limit -> !isAt(limit, atNanos));
    return Collections.unmodifiableList(limits);
  }

  private boolean isAt(Limit limit, long atNanos) {
    Long last = met.get(limit);
    return last != null && atNanos - last < periodNanos;
  }

  /** Whether nothing here differs from a budget that was never used. */
  boolean isFresh(long atNanos) {
    // One slot more than the period, for the oldest slot of each window.
    return atNanos - usedNanos > periodNanos + periodNanos / 60;
  }
}
