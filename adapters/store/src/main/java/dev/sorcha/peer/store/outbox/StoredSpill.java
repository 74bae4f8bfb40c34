package dev.sorcha.peer.store.outbox;

import dev.sorcha.peer.core.boundary.Holder;
import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.boundary.OutboxUsage;
import dev.sorcha.peer.core.boundary.SpillGroup;
import dev.sorcha.peer.core.boundary.StoredState.OutboxRow;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.LogReads;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.SegmentEntry;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entries of the outbox that have neither a row nor an object: ranges of the log. The log has
 * their IDs, sizes and times, so a million entries take some sixty ranges.
 *
 * <p>Invariants: the ranges do not overlap, and the {@link Horizon} exempts their submissions from
 * pruning. A method that throws has changed nothing.
 *
 * <p>Only the store thread uses this class, except for {@link #bytes}.
 */
final class StoredSpill {

  /** Taking an entry from the middle of a range scans the range, so its length is limited. */
  private static final int MAX_RANGE_ENTRIES = 16_384;

  /** Entries that would need a further range keep their rows. Full ranges hold 134 million. */
  private static final int MAX_RANGES = 8_192;

  private static final Logger log = LoggerFactory.getLogger(StoredSpill.class);

  private final LogReads records;
  private final Horizon horizon;
  private final NavigableMap<Long, SpillRange> ranges;
  private final Predicate<SegmentEntry> isInRange;
  private final SpillUsage usage;
  private volatile long bytes;
  private boolean isDirty;

  StoredSpill(Connection on, LogReads records, Horizon horizon) throws SQLException {
    this.records = records;
    this.horizon = horizon;
    this.ranges = SpillRange.readAll(on);
    this.usage = new SpillUsage(on);
    this.isInRange = SpillRange.within(ranges);
    publish(List.of(), List.of());
  }

  boolean has(SegmentEntry entry) {
    return isInRange.test(entry);
  }

  long bytes() {
    return bytes;
  }

  /** Sums the ranges by their holders, oldest first. */
  List<SpillGroup> groups() {
    Map<Set<PeerId>, SpillGroup> groups = new LinkedHashMap<>();
    for (SpillRange range : ranges.values()) {
      groups.merge(SpillRange.peersOf(range.holders()), range.asGroup(), SpillGroup::plus);
    }
    groups.replaceAll((holders, group) -> group.withUsage(usage.of(holders)));
    return List.copyOf(groups.values());
  }

  /**
   * Adds entries, and returns those that it has taken. A range cannot describe a transaction that
   * came from a peer first, or whose bytes were pruned and then submitted again.
   */
  List<OutboxRow> add(List<OutboxRow> rows) {
    List<OutboxRow> added = new ArrayList<>();
    List<SegmentEntry> joined = new ArrayList<>();
    try {
      // The cursor stays one submission ahead, so consecutive entries need no search.
      LogCursor at = null;
      for (OutboxRow row :
          rows.stream().sorted(Comparator.comparingLong(OutboxRow::sequence)).toList()) {
        boolean isConsecutive = at != null && at.entry().position() == row.sequence();
        at = isConsecutive ? at : submissionAfter(row.sequence() - 1);
        if (at == null || !fits(row, at.entry())) {
          at = null;
          continue;
        }
        SegmentEntry entry = at.entry();
        // The record decides, as it does when the entry is taken out again.
        OutboxAccount account = accountOf(at.head());
        SpillRange before = valueOf(ranges.lowerEntry(row.sequence()));
        boolean follows = before != null && (isConsecutive || isNext(before.last(), entry));
        at = nextSubmission(at, Long.MAX_VALUE) ? at : null;
        SpillRange after = at == null ? null : ranges.get(at.entry().position());
        if (insert(follows ? before : null, rangeOf(row), after)) {
          added.add(row);
          usage.add(row.holders(), account, OutboxUsage.ofEntry(row.sizeBytes()));
          joined.add(entry);
        } else {
          at = null;
        }
      }
    } catch (IOException e) {
      log.error("cannot read the log: {}; check the disk", e.toString());
    }
    isDirty |= !added.isEmpty();
    publish(joined, List.of());
    return added;
  }

  private boolean fits(OutboxRow row, SegmentEntry entry) throws IOException {
    return entry.position() == row.sequence()
        && entry.id().equals(row.id())
        && !entry.is(LogRecord.PRUNED)
        && !has(entry)
        && (horizon.hasBody(entry) || !records.isSuperseded(entry));
  }

  private boolean isNext(long sequence, SegmentEntry entry) throws IOException {
    LogCursor next = submissionAfter(sequence);
    return next != null && next.entry().position() == entry.position();
  }

  private static SpillRange rangeOf(OutboxRow row) {
    return new SpillRange(
        row.sequence(), row.sequence(), 1, row.sizeBytes(), row.acceptedAt(), row.holders());
  }

  /** Inserts a range, joined with its direct neighbours if possible. Returns false if none fits. */
  private boolean insert(
      @Nullable SpillRange before, SpillRange range, @Nullable SpillRange after) {
    SpillRange joined = before != null && canJoin(before, range) ? before.plus(range) : range;
    if (after != null && canJoin(joined, after)) {
      ranges.remove(after.first());
      joined = joined.plus(after);
    }
    if (joined.count() == range.count() && ranges.size() >= MAX_RANGES) {
      return false;
    }
    ranges.put(joined.first(), joined);
    return true;
  }

  private static boolean canJoin(SpillRange one, SpillRange next) {
    return one.count() + next.count() <= MAX_RANGE_ENTRIES && one.isHeldBy(next.holders());
  }

  /** Removes and returns up to {@code max} of the oldest entries with these holders. */
  List<OutboxRow> takeOldest(List<Holder> holders, int max) throws IOException {
    List<Split> splits = new ArrayList<>();
    int wanted = max;
    for (SpillRange range : ranges.values()) {
      if (wanted > 0 && range.isHeldBy(holders)) {
        splits.add(split(range, range.first(), wanted));
        wanted -= splits.getLast().rows().size();
      }
    }
    return apply(splits);
  }

  /** Removes and returns the entry with this sequence, if there is one. */
  List<OutboxRow> take(long sequence) throws IOException {
    SpillRange range = valueOf(ranges.floorEntry(sequence));
    LogCursor at = range == null || range.last() < sequence ? null : submissionAfter(sequence - 1);
    return range == null || at == null || at.entry().position() != sequence
        ? List.of()
        : apply(List.of(split(range, sequence, 1)));
  }

  /** Returns up to {@code max} entries after a sequence, in order, without removing them. */
  List<OutboxRow> list(long after, int max) throws IOException {
    List<OutboxRow> rows = new ArrayList<>();
    for (SpillRange range : ranges.values()) {
      if (range.last() > after && rows.size() < max) {
        rows.addAll(split(range, after + 1, max - rows.size()).rows());
      }
    }
    return rows;
  }

  /** A range, some consecutive entries in it, and the up to two ranges around those. */
  private record Split(
      SpillRange range, List<OutboxRow> rows, List<SegmentEntry> entries, List<SpillRange> rest) {}

  /** Reads up to {@code max} entries of a range, beginning at a sequence. */
  private Split split(SpillRange range, long from, int max) throws IOException {
    Split split = new Split(range, new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    LogCursor at = records.after(range.first() - 1);
    int count = 0;
    long passedBytes = 0;
    while (nextSubmission(at, range.last())) {
      SegmentEntry entry = at.entry();
      if (split.rows.size() == max) {
        split.rest.add(
            new SpillRange(
                entry.position(),
                range.last(),
                Math.max(1, range.count() - count),
                Math.max(entry.sizeBytes(), range.bytes() - passedBytes),
                acceptedAt(range, at.head()),
                range.holders()));
        return split;
      }
      count++;
      passedBytes += entry.sizeBytes();
      if (entry.position() < from) {
        split.rest.clear();
        split.rest.add(
            new SpillRange(
                range.first(),
                entry.position(),
                count,
                passedBytes,
                range.since(),
                range.holders()));
      } else if (!entry.is(LogRecord.PRUNED)) {
        // Only a database that is older than the log lists pruned entries, and they had custody.
        split.rows.add(row(range, at));
        split.entries.add(entry);
      }
    }
    if (count < range.count()) {
      log.error(
          "the log has lost {} transactions of the outbox with sequences from {} to {}: check the"
              + " disk, and submit them again (messages under a new idempotency key)",
          range.count() - count,
          range.first(),
          range.last());
    }
    return split;
  }

  private List<OutboxRow> apply(List<Split> splits) {
    for (Split split : splits) {
      ranges.remove(split.range.first());
      split.rest.forEach(range -> ranges.put(range.first(), range));
      split.rows.forEach(row ->
          usage.add(row.holders(), row.account(), OutboxUsage.ofEntry(row.sizeBytes()).negated()));
      isDirty = true;
    }
    usage.retainGroupsOf(ranges.values());
    publish(List.of(), splits.stream().flatMap(it -> it.entries.stream()).toList());
    return splits.stream().flatMap(it -> it.rows.stream()).toList();
  }

  private static OutboxRow row(SpillRange range, LogCursor at) throws IOException {
    SegmentEntry entry = at.entry();
    Optional<LogRecord> head = at.head();
    return new OutboxRow(
        entry.id(),
        entry.sizeBytes(),
        entry.position(),
        acceptedAt(range, head),
        0,
        Optional.empty(),
        Optional.empty(),
        "",
        0,
        range.holders(),
        accountOf(head));
  }

  private static OutboxAccount accountOf(Optional<LogRecord> head) {
    return head.map(LogRecord::account).orElse(OutboxAccount.NONE);
  }

  /** The record of a transaction that was submitted again is older than its entry. */
  private static Instant acceptedAt(SpillRange range, Optional<LogRecord> head) {
    return head.map(LogRecord::at).filter(range.since()::isBefore).orElse(range.since());
  }

  private @Nullable LogCursor submissionAfter(long position) throws IOException {
    LogCursor at = records.after(position);
    return nextSubmission(at, Long.MAX_VALUE) ? at : null;
  }

  private static boolean nextSubmission(LogCursor at, long through) throws IOException {
    while (at.next() && at.entry().position() <= through) {
      if (SpillRange.isSubmission(at.entry())) {
        return true;
      }
    }
    return false;
  }

  private static @Nullable SpillRange valueOf(Map.@Nullable Entry<Long, SpillRange> entry) {
    return entry == null ? null : entry.getValue();
  }

  /** Shows the changed ranges to other threads. */
  private void publish(List<SegmentEntry> joined, List<SegmentEntry> left) {
    bytes = ranges.values().stream().mapToLong(SpillRange::bytes).sum();
    long count = ranges.values().stream().mapToLong(SpillRange::count).sum();
    horizon.setSpill(SpillRange.within(new TreeMap<>(ranges)), count, joined, left);
  }

  /** Whether the table differs from this state. */
  boolean isDirty() {
    return isDirty;
  }

  /** Writes the table within the open transaction; {@link #written} must follow its commit. */
  void write(Connection on) throws SQLException {
    if (isDirty) {
      SpillRange.writeAll(on, ranges.values(), usage);
    }
  }

  void written() {
    isDirty = false;
  }
}
