package dev.sorcha.peer.base.loop;

import dev.sorcha.peer.core.boundary.Timer;
import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * Timers in the order in which they are due; equal times keep the order of their setting. Only the
 * loop's thread uses it. The core bounds its size: one entry per request in flight and a handful
 * more.
 */
final class TimerQueue {

  private record Entry(long dueNanos, long sequence, Timer timer) {}

  private final PriorityQueue<Entry> entries =
      new PriorityQueue<>(
          Comparator.comparingLong(Entry::dueNanos).thenComparingLong(Entry::sequence));
  private long sequence;

  void add(long dueNanos, Timer timer) {
    entries.add(new Entry(dueNanos, sequence++, timer));
  }

  /** Nanoseconds until the next timer is due: never negative, at most {@code max}. */
  long waitNanos(long nowNanos, long max) {
    Entry next = entries.peek();
    return next == null ? max : Math.clamp(next.dueNanos() - nowNanos, 0, max);
  }

  boolean isDue(long nowNanos) {
    Entry next = entries.peek();
    return next != null && next.dueNanos() <= nowNanos;
  }

  /** Removes the next timer. {@link #isDue} must have returned true. */
  Timer next() {
    return entries.remove().timer();
  }
}
