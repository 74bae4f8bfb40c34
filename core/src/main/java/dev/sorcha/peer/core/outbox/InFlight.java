package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.model.Check;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The entries that were announced and not acknowledged. Bounded in number and bytes: a peer that
 * returns after a day does not get everything at once.
 *
 * <p>The limit follows the speed of acknowledgements, as TCP's congestion window follows losses. It
 * grows by one after each entry acknowledged in time. Of entries acknowledged late only every
 * second one makes room for another, and many late ones at once make none. What the network cannot
 * take waits here, on disk and in order. In the queues of other nodes it would be requested again
 * and again (design/adr/0016).
 */
final class InFlight {

  /**
   * An acknowledgement this much slower than the fastest is late. It follows an fsync, which a
   * store does once a second. A guess.
   */
  private static final long LATE_NANOS = Duration.ofSeconds(2).toNanos();

  /**
   * Time in which the remembered fastest acknowledgement doubles: peers that lost their streams and
   * take unary calls need longer. A guess.
   */
  private static final long FORGOTTEN_NANOS = Duration.ofMinutes(1).toNanos();

  /** Entries that always have room, so that a few stuck ones do not block the others. A guess. */
  private static final int MIN = 32;

  private final int max;
  private final long maxBytes;
  private final EntryQueue entries = new EntryQueue();
  private long bytes;

  /** The current limit for entries, in halves. */
  private int halves;

  /** Since when more than {@link #MIN} entries are in flight and none was acknowledged. */
  private Instant idleSince = Instant.EPOCH;

  /** The fastest acknowledgement; 0 if there was none. */
  private long bestNanos;

  private Instant lastAcknowledged = Instant.EPOCH;

  /** Entries and their bytes since the last one that {@link #needsUrgentFlush}. */
  private int entriesSinceUrgent;

  private long bytesSinceUrgent;

  InFlight(int max, long maxBytes) {
    this.max = max;
    this.maxBytes = maxBytes;
    this.halves = 2 * max;
  }

  /** Whether an entry fits. One entry always does, however large it is. */
  boolean hasRoomFor(Entry entry, Instant now) {
    if (entries.size() > MIN && isLate(Duration.between(idleSince, now).toNanos())) {
      shrink(2 * entries.size());
    }
    return entries.isEmpty()
        || (2 * entries.size() < halves && bytes + entry.sizeBytes <= maxBytes);
  }

  /**
   * Whether peers must flush this entry at once, and with it all before it. That is one in each
   * quarter of the window: at thousands of submissions a second, a window that waits for the
   * regular flushes is full most of the time.
   */
  boolean needsUrgentFlush(Entry entry) {
    entriesSinceUrgent++;
    bytesSinceUrgent += entry.sizeBytes;
    boolean isQuarter = 4L * entriesSinceUrgent >= max || 4 * bytesSinceUrgent >= maxBytes;
    if (isQuarter) {
      entriesSinceUrgent = 0;
      bytesSinceUrgent = 0;
    }
    return isQuarter;
  }

  void add(Entry entry, Instant now) {
    if (entries.size() <= MIN) {
      idleSince = now;
    }
    if (entries.add(entry)) {
      bytes += entry.sizeBytes;
    }
  }

  void remove(Entry entry) {
    if (entries.remove(entry)) {
      bytes -= entry.sizeBytes;
    }
  }

  /** Enough peers took an entry, this long after its announcement. */
  void onAcknowledged(Duration after, Instant now) {
    long nanos = after.toNanos();
    double forgotten = (double) Duration.between(lastAcknowledged, now).toNanos() / FORGOTTEN_NANOS;
    lastAcknowledged = now;
    idleSince = now;
    bestNanos = bestNanos == 0 ? nanos : Math.min(nanos, (long) (bestNanos * (1 + forgotten)));
    if (!isLate(nanos)) {
      halves = Math.min(2 * max, halves + 2);
    } else if (entries.size() > MIN) {
      shrink(Math.min(halves, 2 * entries.size()) - 1);
    }
  }

  private boolean isLate(long nanos) {
    return nanos > bestNanos + LATE_NANOS;
  }

  private void shrink(int to) {
    halves = Math.min(halves, Math.max(to, 2 * MIN));
  }

  /** Time a peer may need for all bytes in flight. */
  Duration time() {
    return Duration.ofMillis(bytes * 1_000 / LineActivity.ASSUMED_BYTES_PER_SECOND);
  }

  /** A copy, so that callers can remove entries while they iterate. */
  List<Entry> all() {
    return entries.toList();
  }

  boolean contains(Entry entry) {
    return entries.contains(entry);
  }

  int size() {
    return entries.size();
  }

  void checkInvariants() {
    long sum = entries.toList().stream().mapToLong(entry -> entry.sizeBytes).sum();
    Check.invariant(bytes == sum, "the bytes in flight are those of the entries in flight");
    Check.invariant(halves > 0 && halves <= 2 * max, "the limit in flight is within its bounds");
  }
}
