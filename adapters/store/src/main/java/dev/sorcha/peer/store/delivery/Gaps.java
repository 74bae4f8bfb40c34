package dev.sorcha.peer.store.delivery;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.store.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The ranges of the delivery order in which transactions are missing for another reason than
 * pruning. A change applies to readers at once, and {@code Checkpointer} saves it. Thread-safe.
 */
public final class Gaps {

  /** The maximum number of ranges. Beyond it, the oldest are merged. */
  static final int MAX_RANGES = 256;

  /**
   * @param waitUntilNanos readers wait for a repair until this time of the monotonic clock
   */
  private record Range(Gap gap, long sinceMillis, long waitUntilNanos) {

    Range with(Gap other) {
      return new Range(other, sinceMillis, waitUntilNanos);
    }
  }

  private final DeliveryRange deliveries;
  private final LongSupplier nanos;
  private final InstantSource wallClock;
  private final AtomicLong repairs = new AtomicLong();

  /** Sorted by their beginning. A change replaces the list. */
  private volatile List<Range> ranges = List.of();

  /** The ranges in the database, and those in the open transaction. Store thread only. */
  private List<Range> saved = ranges;

  private List<Range> writing = ranges;

  public Gaps(DeliveryRange deliveries, LongSupplier nanos, InstantSource wallClock) {
    this.deliveries = deliveries;
    this.nanos = nanos;
    this.wallClock = wallClock;
  }

  /** Reads the gaps of earlier runs. Must run before the first change. */
  public synchronized void load(Connection on) throws SQLException {
    long now = nanos.getAsLong();
    replace(
        Sql.list(
            on,
            "SELECT gap_after, gap_through, cause, since FROM gaps",
            row ->
                new Range(
                    new Gap(row.getLong(1), row.getLong(2), Gap.Cause.valueOf(row.getString(3))),
                    row.getLong(4),
                    now)));
    saved = ranges;
  }

  /** Records a gap that no repair will close. */
  public void add(long after, long through, Gap.Cause cause) {
    add(after, through, cause, Duration.ZERO);
  }

  /**
   * Records a gap, and merges it with those of the same cause that it touches.
   *
   * @param waitForRepair how long from now readers wait at the gap before they are told of it
   */
  public synchronized void add(long after, long through, Gap.Cause cause, Duration waitForRepair) {
    Gap gap = new Gap(after, through, cause);
    long since = wallClock.millis();
    List<Range> next = new ArrayList<>();
    for (Range range : ranges) {
      Gap known = range.gap();
      if (known.cause() == cause && known.after() <= through && after <= known.through()) {
        gap = gap.span(known);
        since = gap.equals(known) ? range.sinceMillis() : since;
      } else {
        next.add(range);
      }
    }
    next.add(new Range(gap, since, nanos.getAsLong() + waitForRepair.toNanos()));
    replace(next);
  }

  /** Removes repaired sequences from the gaps that damage caused. */
  public void remove(long after, long through) {
    remove(after, through, Gap.Cause.DAMAGED);
  }

  /** Removes sequences that the log has again from the gaps of one cause. */
  public synchronized void remove(long after, long through, Gap.Cause cause) {
    List<Range> next = new ArrayList<>();
    for (Range range : ranges) {
      Gap gap = range.gap();
      if (gap.cause() != cause || gap.through() <= after || through <= gap.after()) {
        next.add(range);
        continue;
      }
      if (gap.after() < after) {
        next.add(range.with(new Gap(gap.after(), after, gap.cause())));
      }
      if (through < gap.through()) {
        next.add(range.with(new Gap(through, gap.through(), gap.cause())));
      }
    }
    if (!next.equals(ranges)) {
      repairs.incrementAndGet();
      replace(next);
    }
  }

  private void replace(List<Range> next) {
    next.sort(Comparator.comparingLong(range -> range.gap().after()));
    while (next.size() > MAX_RANGES) {
      // A reader before a pruned gap is refused anyway.
      if (next.getFirst().gap().through() < deliveries.first() - 1) {
        next.removeFirst();
      } else {
        mergeOldest(next);
      }
    }
    ranges = List.copyOf(next);
    // Wakes readers at the end of the log, and lets new readers begin after the loss.
    next.stream()
        .filter(range -> range.gap().cause().isCertain())
        .forEach(range -> deliveries.advanceTo(range.gap().through()));
  }

  /** Merges damage only with damage, because its repair removes the merged range. */
  private static void mergeOldest(List<Range> all) {
    List<Range> damaged = all.stream().filter(it -> it.gap().cause() == Gap.Cause.DAMAGED).toList();
    List<Range> alike =
        damaged.size() > 1 ? damaged : all.stream().filter(it -> !damaged.contains(it)).toList();
    Range oldest = alike.get(0);
    Range second = alike.get(1);
    all.set(all.indexOf(oldest), second.with(oldest.gap().span(second.gap())));
    all.remove(second);
  }

  /** Returns the gaps as they are now. */
  public KnownGaps known() {
    List<Range> all = ranges;
    if (all.isEmpty()) {
      return new KnownGaps(List.of(), repairs.get(), List.of());
    }
    long now = nanos.getAsLong();
    return new KnownGaps(
        all.stream()
            .map(it ->
                new KnownGaps.Entry(it.gap(), it.sinceMillis(), it.waitUntilNanos() - now > 0))
            .toList(),
        repairs.get(),
        List.of());
  }

  /** Returns the last sequence of any gap, or 0. */
  public long last() {
    return ranges.stream().mapToLong(range -> range.gap().through()).max().orElse(0);
  }

  /** Whether the database lacks a change. Store thread only. */
  public boolean isDirty() {
    return !ranges.equals(saved);
  }

  /** Writes the changes in the open transaction; {@link #written} must follow its commit. */
  public void write(Connection on) throws SQLException {
    writing = ranges;
    if (!writing.equals(saved)) {
      Sql.execute(on, "DELETE FROM gaps");
      Sql.updateEach(
          on,
          "INSERT INTO gaps (gap_after, gap_through, cause, since) VALUES (?, ?, ?, ?)",
          writing,
          it ->
              List.of(
                  it.gap().after(), it.gap().through(), it.gap().cause().name(), it.sinceMillis()));
    }
  }

  /** Records the commit of {@link #write}. */
  public void written() {
    saved = writing;
  }
}
