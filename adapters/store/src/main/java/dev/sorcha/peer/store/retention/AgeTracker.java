package dev.sorcha.peer.store.retention;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the age of rows by the time that this node has run, so that a wrongly set wall clock
 * expires nothing (guarantee D8). Times are nanoseconds since the start of this process.
 *
 * <p>Rows have no dates. Instead, a mark every sixtieth of the age records the last row of that
 * moment. A row may stay that much longer.
 */
final class AgeTracker {

  static final int MARKS = 60;

  /** Only an age that is raised again and again needs more than {@link #MARKS}. */
  private static final int MAX_MARKS = 4 * MARKS;

  private record Mark(long through, long atNanos) {}

  /** The newest expired mark stays, so that a longer age applies to its rows too. */
  private final List<Mark> marks = new ArrayList<>();

  /** Continues from {@link #toBytes}. The log may have lost its end since. */
  void load(byte[] saved, long last) {
    for (ByteBuffer in = ByteBuffer.wrap(saved); in.hasRemaining(); ) {
      marks.add(new Mark(Math.min(in.getLong(), last), -MILLISECONDS.toNanos(in.getLong())));
    }
  }

  /** Returns the row and the present age of each mark, in milliseconds. */
  byte[] toBytes(long nowNanos) {
    ByteBuffer out = ByteBuffer.allocate(2 * Long.BYTES * marks.size());
    marks.forEach(
        it -> out.putLong(it.through()).putLong(NANOSECONDS.toMillis(nowNanos - it.atNanos())));
    return out.array();
  }

  /** Records the last row of this moment; returns the last row that has reached an age. */
  long expiredThrough(Duration age, long last, long nowNanos) {
    // This runs after every write, and Duration would divide with BigDecimal.
    long intervalNanos = NANOSECONDS.convert(age) / MARKS;
    boolean isMarkDue =
        marks.isEmpty()
            ? last > 0
            : last > marks.getLast().through()
                && nowNanos - marks.getLast().atNanos() >= intervalNanos;
    if (isMarkDue) {
      marks.add(new Mark(last, nowNanos));
    }
    while (marks.size() > MAX_MARKS
        || (marks.size() > 1 && hasReached(marks.get(1), age, nowNanos))) {
      marks.removeFirst();
    }
    return !marks.isEmpty() && hasReached(marks.getFirst(), age, nowNanos)
        ? marks.getFirst().through()
        : 0;
  }

  /** Whether some row had yet to reach an age at that time. */
  boolean hasUnexpired(Duration age, long atNanos) {
    return !marks.isEmpty() && !hasReached(marks.getLast(), age, atNanos);
  }

  void clear() {
    marks.clear();
  }

  private static boolean hasReached(Mark mark, Duration age, long nowNanos) {
    return nowNanos - mark.atNanos() >= NANOSECONDS.convert(age);
  }
}
