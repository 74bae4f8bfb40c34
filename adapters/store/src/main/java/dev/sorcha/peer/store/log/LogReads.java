package dev.sorcha.peer.store.log;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the parts of the {@link TransactionLog} as one, as far as they lie behind no mark of the
 * {@link Horizon}. Threads that are never interrupted may use it: an interrupt would close a file.
 */
public final class LogReads implements AutoCloseable {

  /** Damaged transactions to name in the log at a time. A segment can have over 100,000. */
  private static final int MAX_LOGGED_DAMAGE = 10;

  private static final Logger log = LoggerFactory.getLogger(LogReads.class);

  /**
   * Facts about a stored transaction.
   *
   * @param hasBody whether its bytes are stored
   */
  public record Known(long sequence, int sizeBytes, boolean hasBody) {}

  private interface Read<T> {
    T read() throws IOException;
  }

  private final Horizon horizon;

  /** Readers hold it, so that no part is closed under them. */
  private final ReentrantReadWriteLock closing = new ReentrantReadWriteLock();

  /** The parts by their first positions. A change replaces the map. */
  private volatile NavigableMap<Long, LogPart> parts = new TreeMap<>();

  private final Damage damage = new Damage();
  private final IdDirectory directory = new IdDirectory(damage);

  LogReads(Horizon horizon) {
    this.horizon = horizon;
  }

  /** The parts by their first positions; the caller must not change the map. */
  public NavigableMap<Long, LogPart> parts() {
    return parts;
  }

  /** Changes the parts at once for all readers, and closes those that leave. Store thread only. */
  public void change(Consumer<Map<Long, LogPart>> change) {
    Set<LogPart> gone = new HashSet<>(parts.values());
    NavigableMap<Long, LogPart> changed = new TreeMap<>(parts);
    change.accept(changed);
    parts = changed;
    directory.onChange(changed);
    changed.values().forEach(gone::remove);
    if (!gone.isEmpty()) {
      // Later readers see only the new parts.
      closing.writeLock().lock();
      try {
        gone.forEach(LogPart::close);
      } finally {
        closing.writeLock().unlock();
      }
    }
  }

  /** A cursor over all records after a position, also pruned ones. Store thread only. */
  public LogCursor after(long position) {
    return new LogCursor(parts, position);
  }

  private <T> T locked(Read<T> read) throws IOException {
    closing.readLock().lock();
    try {
      return read.read();
    } finally {
      closing.readLock().unlock();
    }
  }

  /** The newest record of a transaction; null if its ID is not stored. */
  private @Nullable LogCursor find(TxId id) throws IOException {
    for (LogPart part : directory.partsFor(id)) {
      Optional<SegmentEntry> entry = part.find(id);
      if (entry.isPresent() && horizon.hasId(entry.get())) {
        return new LogCursor(parts, part, entry.get());
      }
    }
    return null;
  }

  /** Whether the log has a later record of the same transaction. Store thread only. */
  public boolean isSuperseded(SegmentEntry entry) throws IOException {
    for (LogPart part : directory.partsFor(entry.id())) {
      Optional<SegmentEntry> newest = part.find(entry.id());
      if (newest.isPresent()) {
        return newest.get().position() > entry.position();
      }
    }
    return false;
  }

  /** Returns those IDs that the log may have; all others are surely new. */
  public Set<TxId> candidates(List<TxId> ids) {
    return directory.candidates(ids);
  }

  IdDirectory directory() {
    return directory;
  }

  /** Looks up a transaction. */
  public Optional<Known> known(TxId id) throws IOException {
    return locked(() -> {
      LogCursor at = find(id);
      if (at == null) {
        return Optional.empty();
      }
      SegmentEntry entry = at.entry();
      Optional<LogRecord> returned = entry.is(LogRecord.RETURNED) ? at.head() : Optional.empty();
      long sequence = returned.map(LogRecord::sequence).orElse(entry.position());
      return Optional.of(new Known(sequence, entry.sizeBytes(), horizon.hasBody(entry)));
    });
  }

  /** Reads a transaction; empty if it is missing, pruned or damaged. */
  public Optional<LogRecord> read(TxId id) throws IOException {
    return read(List.of(id)).stream().findFirst();
  }

  /** Reads the intact ones of some transactions, fastest in the order of the log. */
  public List<LogRecord> read(List<TxId> ids) throws IOException {
    List<LogRecord> records = new ArrayList<>(ids.size());
    var _ = read(ids, Long.MAX_VALUE, records);
    return records;
  }

  /** Does the same until the records have a number of bytes, and returns how many IDs that took. */
  public int read(List<TxId> ids, long enoughBytes, List<LogRecord> records) throws IOException {
    return locked(() -> {
      LogCursor at = null;
      int taken = 0;
      for (long bytes = 0; taken < ids.size() && bytes < enoughBytes; taken++) {
        TxId id = ids.get(taken);
        if (at == null
            || !at.next()
            || !at.entry().id().equals(id)
            || !horizon.hasBody(at.entry())) {
          at = find(id);
        }
        if (at != null && horizon.hasBody(at.entry())) {
          bytes += at.entry().recordBytes();
          Optional<LogRecord> record = at.read();
          record.ifPresent(records::add);
          if (record.isEmpty()) {
            onDamage(at);
          }
        }
      }
      return taken;
    });
  }

  /** The record that should have the bytes of a transaction. Store thread only. */
  public Optional<LogCursor> stored(TxId id) throws IOException {
    return Optional.ofNullable(find(id)).filter(at -> horizon.hasBody(at.entry()));
  }

  /** The position of that record; 0 if the bytes are not stored. */
  public long positionOf(TxId id) throws IOException {
    return locked(() -> stored(id).map(at -> at.entry().position()).orElse(0L));
  }

  public Damage damage() {
    return damage;
  }

  Horizon horizon() {
    return horizon;
  }

  /** Reports bytes that could not be read, unless they were pruned in the meantime. */
  public void onDamage(TxId id) throws IOException {
    var _ =
        locked(() -> {
          stored(id).ifPresent(this::onDamage);
          return id;
        });
  }

  private void onDamage(LogCursor at) {
    if (at.part() instanceof Segment) {
      onDamage(at.entry());
    } else {
      log.error("the body of {} in the old database is corrupt: check the disk", at.entry().id());
    }
  }

  /** Reports a record whose bytes the node must have. */
  public void onDamage(SegmentEntry entry) {
    if (!damage.add(entry)) {
      return;
    }
    long count = damage.count();
    if (count == MAX_LOGGED_DAMAGE + 1) {
      log.error("more transactions are corrupt; 'sorcha-peer health' counts them: check the disk");
    } else if (count <= MAX_LOGGED_DAMAGE) {
      log.error(
          "transaction {} is corrupt; the node fetches it again: check the disk. Other transactions"
              + " are not affected",
          entry.id());
    }
  }

  /**
   * The next deliveries in order. Those that are left out as damaged are in {@link #damage}. A body
   * that has returned is listed under its first sequence.
   *
   * @param prunedThrough includes pruned bodies up to this sequence
   * @param listsOrphans whether a returned body whose first record is forgotten is listed under its
   *     position
   */
  public List<Delivery> deliveriesAfter(
      long cursor, long prunedThrough, boolean listsOrphans, int max) throws IOException {
    return locked(() -> {
      List<Delivery> found = new ArrayList<>();
      Horizon.Marks marks = horizon.marks();
      List<Segment> withReturned =
          cursor < Math.max(marks.own(), marks.peers()) ? segmentsWithReturned() : List.of();
      for (LogCursor at = after(cursor); found.size() < max && at.next(); ) {
        SegmentEntry entry = at.entry();
        boolean counts =
            entry.position() <= prunedThrough ? horizon.hasId(entry) : horizon.hasBody(entry);
        if (!entry.is(LogRecord.RETURNED)) {
          if (counts || hasReturned(entry, withReturned)) {
            deliverable(at).ifPresent(head -> found.add(head.delivery()));
          }
        } else if (listsOrphans && horizon.hasBody(entry)) {
          deliverable(at)
              .filter(head -> head.sequence() <= marks.ids())
              .map(head ->
                  new Delivery(
                      head.position(), head.id(), head.sizeBytes(), head.at(), head.from()))
              .ifPresent(found::add);
        }
      }
      return found;
    });
  }

  private List<Segment> segmentsWithReturned() {
    List<Segment> segments = new ArrayList<>();
    for (LogPart part : parts.values()) {
      if (part instanceof Segment segment && segment.count() > segment.sums().ids()) {
        segments.add(segment);
      }
    }
    return segments;
  }

  /** Whether one of these segments has the body of a pruned record again. */
  private boolean hasReturned(SegmentEntry first, List<Segment> segments) throws IOException {
    for (Segment segment : segments) {
      if (horizon.hasId(first)
          && segment
              .find(first.id())
              .filter(it -> it.is(LogRecord.RETURNED) && horizon.hasBody(it))
              .isPresent()) {
        return known(first.id()).filter(it -> it.sequence() == first.position()).isPresent();
      }
    }
    return false;
  }

  /** The next records whose IDs are stored, including pruned, damaged and returned ones. */
  public List<HistoryPage.Entry> listedAfter(long cursor, int limit) throws IOException {
    return locked(() -> {
      List<HistoryPage.Entry> found = new ArrayList<>();
      for (LogCursor at = after(cursor); found.size() < limit && at.next(); ) {
        SegmentEntry entry = at.entry();
        if (horizon.hasId(entry)) {
          found.add(
              new HistoryPage.Entry(
                  entry.position(),
                  new Announcement(entry.id(), entry.sizeBytes()),
                  horizon.hasBody(entry)));
        }
      }
      return found;
    });
  }

  /** The stored IDs between two positions that meet a condition. */
  public List<TxId> idsBetween(long after, long through, Predicate<TxId> isWanted)
      throws IOException {
    return locked(() -> {
      List<TxId> found = new ArrayList<>();
      for (LogCursor at = after(after); at.next() && at.entry().position() <= through; ) {
        if (horizon.hasId(at.entry()) && isWanted.test(at.entry().id())) {
          found.add(at.entry().id());
        }
      }
      return found;
    });
  }

  /**
   * The position of the newest record up to a limit; 0 if there is none. A restore leaves out about
   * 10^15 positions, so this bisects instead of stepping back.
   */
  public long lastRecordThrough(long limit) throws IOException {
    return locked(() -> {
      long low = 0;
      long high = limit;
      for (long guess = high; low < high; guess = high - (high - low) / 2) {
        LogCursor at = after(guess - 1);
        if (at.next() && at.entry().position() <= high) {
          low = at.entry().position();
        } else {
          high = guess - 1;
        }
      }
      return low;
    });
  }

  /** The head of the record at a position; empty if there is none, or it is damaged. */
  public Optional<LogRecord> headAt(long position) throws IOException {
    return locked(() -> {
      Map.Entry<Long, LogPart> part = parts.floorEntry(position);
      if (part != null && part.getValue() instanceof Segment segment) {
        int number = segment.countThrough(position);
        List<SegmentEntry> entry = segment.entries(Math.max(0, number - 1), number);
        return entry.isEmpty() ? Optional.empty() : segment.head(entry.getFirst());
      }
      LogCursor at = after(position - 1);
      return at.next() ? at.head() : Optional.empty();
    });
  }

  /** The position of the newest record in a segment; 0 if there is none. */
  public long lastRecord() throws IOException {
    return locked(() -> {
      for (LogPart part : parts.descendingMap().values()) {
        if (part instanceof Segment segment && segment.count() > 0) {
          return segment.last();
        }
      }
      return 0L;
    });
  }

  /** Counts the deliveries after a cursor whose IDs are stored. It scans at most one segment. */
  public long countAfter(long cursor) throws IOException {
    long after = Math.max(cursor, horizon.marks().ids());
    return locked(() -> {
      long count = 0;
      for (Map.Entry<Long, LogPart> part : parts.entrySet()) {
        if (part.getKey() > after && part.getValue() instanceof Segment whole) {
          count += whole.sums().ids();
        } else {
          LogCursor at = new LogCursor(part.getValue(), Math.max(after, part.getKey() - 1));
          while (at.next()) {
            count += at.entry().is(LogRecord.RETURNED) ? 0 : 1;
          }
        }
      }
      return count;
    });
  }

  /**
   * Counts the records that the segments have after a position, without a scan. The difference of
   * two positions would not do, because a restore skips many.
   */
  public long recordsAfter(long position) throws IOException {
    return locked(() -> sumAfter(position, Segment::count));
  }

  /** Estimates the bytes of the bodies after a position, as if those of one segment were alike. */
  public long bytesAfter(long position) throws IOException {
    return locked(() -> sumAfter(position, segment -> segment.sums().bytes()));
  }

  private long sumAfter(long position, ToLongFunction<Segment> amount) throws IOException {
    long sum = 0;
    for (LogPart part : parts.descendingMap().values()) {
      if (part instanceof Segment segment) {
        long whole = amount.applyAsLong(segment);
        if (segment.first() <= position) {
          return sum
              + whole
              - whole * segment.countThrough(position) / Math.max(1, segment.count());
        }
        sum += whole;
      }
    }
    return sum;
  }

  private Optional<LogRecord> deliverable(LogCursor at) throws IOException {
    SegmentEntry entry = at.entry();
    if (!horizon.hasBody(entry)) {
      return at.head();
    }
    if (damage.has(entry.position())) {
      return Optional.empty();
    }
    Optional<LogRecord> head = at.part().head(entry);
    if (head.isEmpty()) {
      onDamage(entry);
    }
    return head;
  }

  /** The newest IDs that meet a condition, with their sizes, oldest first. */
  public List<Announcement> newest(int max, Predicate<SegmentEntry> isWanted) throws IOException {
    return locked(() -> {
      Span span = span(max);
      NewestIds newest = new NewestIds((int) Math.min(span.ids(), max));
      for (LogCursor at = after(span.after()); at.next(); ) {
        if (!at.entry().is(LogRecord.RETURNED)
            && horizon.hasId(at.entry())
            && isWanted.test(at.entry())) {
          newest.append(at.entry());
        }
      }
      return newest;
    });
  }

  /** The newest sequence of a delivery; 0 if there is none. Store thread only. */
  public long lastDelivery() throws IOException {
    long last = 0;
    for (LogCursor at = after(span(1).after()); at.next(); ) {
      last = at.entry().is(LogRecord.RETURNED) ? last : at.entry().position();
    }
    return last;
  }

  /** The parts after a position, with the number of their transactions. */
  private record Span(long after, long ids) {}

  /** The newest parts that have this many transactions, or all parts. */
  private Span span(int max) {
    Span span = new Span(0, 0);
    for (Map.Entry<Long, LogPart> part : parts.descendingMap().entrySet()) {
      if (span.ids() < max) {
        long ids = part.getValue() instanceof Segment segment ? segment.sums().ids() : max;
        span = new Span(part.getKey() - 1, span.ids() + ids);
      }
    }
    return span;
  }

  /** The estimated false-positive rate of the worst Bloom filter; each segment has its own. */
  public double falsePositiveRate() {
    double worst = 0;
    for (LogPart part : parts.values()) {
      worst =
          part instanceof Segment segment ? Math.max(worst, segment.falsePositiveRate()) : worst;
    }
    return worst;
  }

  @Override
  public void close() {
    parts.values().forEach(LogPart::close);
  }
}
