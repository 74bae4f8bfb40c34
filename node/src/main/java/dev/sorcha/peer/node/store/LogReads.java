package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the parts of the {@link TransactionLog} as one, as far as they lie behind no mark of the
 * {@link Horizon}. Threads that are never interrupted may use it: an interrupt would close a file.
 */
final class LogReads implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(LogReads.class);

  /** Receives entries in order, until it returns false. */
  interface Visitor {
    boolean visit(SegmentEntry entry) throws IOException;
  }

  /**
   * Facts about a stored transaction.
   *
   * @param hasBody whether its bytes are stored
   */
  record Known(long sequence, int sizeBytes, boolean hasBody) {}

  private record Found(LogPart part, SegmentEntry entry) {}

  private interface Read<T> {
    T read() throws IOException;
  }

  private final Horizon horizon;

  /** Readers hold it, so that no part is closed under them. */
  private final ReentrantReadWriteLock replacing = new ReentrantReadWriteLock();

  /** Oldest first. A change replaces the list. */
  private volatile List<LogPart> parts = List.of();

  private final AtomicLong damaged = new AtomicLong();

  LogReads(Horizon horizon) {
    this.horizon = horizon;
  }

  /** All parts, oldest first. */
  List<LogPart> parts() {
    return parts;
  }

  /** Adds the newest part. */
  void add(LogPart newest) {
    List<LogPart> more = new ArrayList<>(parts);
    more.add(newest);
    parts = List.copyOf(more);
  }

  /** Inserts a part by its first place. */
  void insert(LogPart part) {
    List<LogPart> more = new ArrayList<>(parts);
    int at = 0;
    while (at < more.size() && more.get(at).first() < part.first()) {
      at++;
    }
    more.add(at, part);
    parts = List.copyOf(more);
  }

  /** The highest place up to another; 0 if there is none. */
  long lastThrough(long place) throws IOException {
    long[] last = {0};
    for (LogPart part : parts) {
      if (part.first() <= place) {
        each(
            part,
            entry -> {
              last[0] = entry.place() <= place ? entry.place() : last[0];
              return entry.place() < place;
            });
      }
    }
    return last[0];
  }

  /** The newest sequence of a delivery; 0 if there is none. */
  long lastDelivery() throws IOException {
    long[] last = {0};
    for (LogPart part : parts.reversed()) {
      each(
          part,
          entry -> {
            last[0] = entry.is(LogRecord.RETURNED) ? last[0] : entry.place();
            return true;
          });
      if (last[0] > 0) {
        break;
      }
    }
    return last[0];
  }

  /** Replaces a part and closes it. */
  void replace(LogPart old, List<LogPart> by) {
    replacing.writeLock().lock();
    try {
      List<LogPart> changed = new ArrayList<>(parts);
      int at = changed.indexOf(old);
      changed.remove(at);
      changed.addAll(at, by);
      parts = List.copyOf(changed);
      if (!by.contains(old)) {
        old.close();
      }
    } finally {
      replacing.writeLock().unlock();
    }
  }

  /**
   * Puts a segment in place of the first transactions of an older version's database, at once for
   * all readers.
   *
   * @param next the first place that is not in the segment
   * @return whether the database has no further transaction, and is closed
   */
  boolean replace(OldPart old, Segment copied, long next) {
    replacing.writeLock().lock();
    try {
      old.beginAt(next);
      boolean isOver = next > old.last();
      replace(old, isOver ? List.of(copied) : List.of(copied, old));
      return isOver;
    } finally {
      replacing.writeLock().unlock();
    }
  }

  private <T> T locked(Read<T> read) throws IOException {
    replacing.readLock().lock();
    try {
      return read.read();
    } finally {
      replacing.readLock().unlock();
    }
  }

  private Optional<Found> find(TxId id) throws IOException {
    for (LogPart part : parts.reversed()) {
      Optional<SegmentEntry> entry = part.find(id).filter(horizon::hasId);
      if (entry.isPresent()) {
        return Optional.of(new Found(part, entry.get()));
      }
    }
    return Optional.empty();
  }

  /** Looks up a transaction. */
  Optional<Known> known(TxId id) throws IOException {
    return locked(
        () -> {
          Optional<Found> found = find(id);
          if (found.isEmpty()) {
            return Optional.empty();
          }
          SegmentEntry entry = found.get().entry();
          long sequence = entry.place();
          if (entry.is(LogRecord.RETURNED)) {
            List<LogRecord> head = found.get().part().heads(List.of(entry));
            sequence = head.isEmpty() ? sequence : head.getFirst().sequence();
          }
          return Optional.of(new Known(sequence, entry.sizeBytes(), horizon.hasBody(entry)));
        });
  }

  /** Reads a transaction; empty if it is missing, pruned or damaged. */
  Optional<LogRecord> read(TxId id) throws IOException {
    return locked(() -> read(find(id)));
  }

  /** Reads transactions, fastest in the order of the log; leaves out what {@link #read} would. */
  List<LogRecord> read(List<TxId> ids) throws IOException {
    return locked(
        () -> {
          List<LogRecord> records = new ArrayList<>(ids.size());
          Run run = new Run();
          for (TxId id : ids) {
            read(run.find(id)).ifPresent(records::add);
          }
          return records;
        });
  }

  /** Looks up transactions. One that follows the last one in the log needs no search. */
  private final class Run {
    private Optional<Found> last = Optional.empty();
    private Iterator<SegmentEntry> following = Collections.emptyIterator();

    Optional<Found> find(TxId id) throws IOException {
      if (last.isPresent() && following.hasNext()) {
        SegmentEntry next = following.next();
        if (next.id().equals(id) && horizon.hasBody(next)) {
          return Optional.of(new Found(last.get().part(), next));
        }
      }
      last = LogReads.this.find(id);
      if (last.isPresent()) {
        following = last.get().part().after(last.get().entry().place()).iterator();
      }
      return last;
    }
  }

  private Optional<LogRecord> read(Optional<Found> found) throws IOException {
    if (found.isEmpty() || !horizon.hasBody(found.get().entry())) {
      return Optional.empty();
    }
    SegmentEntry entry = found.get().entry();
    Optional<LogRecord> record = found.get().part().read(entry);
    if (record.isEmpty()) {
      onDamage(entry.id());
    }
    return record;
  }

  /** Reads the record of an entry; empty if it is damaged. */
  Optional<LogRecord> read(SegmentEntry entry) throws IOException {
    return locked(
        () -> {
          for (LogPart part : parts.reversed()) {
            if (part.first() <= entry.place()) {
              Optional<LogRecord> record = part.read(entry);
              return record.isPresent() ? record : readMoved(part, entry);
            }
          }
          return Optional.empty();
        });
  }

  /** Reads a record that {@link Compaction} moved within its file since the entry was read. */
  private static Optional<LogRecord> readMoved(LogPart part, SegmentEntry entry)
      throws IOException {
    List<SegmentEntry> now = part.after(entry.place() - 1);
    return now.isEmpty() || now.getFirst().place() != entry.place()
        ? Optional.empty()
        : part.read(now.getFirst());
  }

  /** Counts and reports a damaged record, which stays for inspection. */
  void onDamage(TxId id) {
    damaged.incrementAndGet();
    log.error(
        "the body of {} is DAMAGED; the node does not serve it: check the disk. Other transactions"
            + " are not affected",
        id);
  }

  /** Number of damaged records that were read. */
  long damaged() {
    return damaged.get();
  }

  /** Passes on the entries after a place, up to another, in order. */
  void each(long after, long through, Visitor visitor) throws IOException {
    locked(
        () -> {
          List<LogPart> all = parts;
          for (int i = 0; i < all.size(); i++) {
            boolean isBefore = i + 1 < all.size() && all.get(i + 1).first() <= after + 1;
            if (!isBefore && !each(all.get(i), after, through, visitor)) {
              break;
            }
          }
          return true;
        });
  }

  /** Passes on all entries of a part, in order. */
  void each(LogPart part, Visitor visitor) throws IOException {
    locked(() -> each(part, part.first() - 1, Long.MAX_VALUE, visitor));
  }

  private static boolean each(LogPart part, long after, long through, Visitor visitor)
      throws IOException {
    List<SegmentEntry> some = part.after(after);
    while (!some.isEmpty()) {
      for (SegmentEntry entry : some) {
        if (entry.place() > through || !visitor.visit(entry)) {
          return false;
        }
      }
      some = part.after(some.getLast().place());
    }
    return true;
  }

  /**
   * The next deliveries in order.
   *
   * @param goneThrough includes pruned bodies up to this sequence
   */
  List<Delivery> deliveriesAfter(long cursor, long goneThrough, int most) throws IOException {
    return locked(
        () -> {
          List<LogRecord> found = new ArrayList<>();
          List<SegmentEntry> wanted = new ArrayList<>();
          each(
              cursor,
              Long.MAX_VALUE,
              entry -> {
                boolean counts =
                    entry.place() <= goneThrough ? horizon.hasId(entry) : horizon.hasBody(entry);
                if (counts && !entry.is(LogRecord.RETURNED)) {
                  wanted.add(entry);
                }
                if (found.size() + wanted.size() == most) {
                  // Further entries take the places of damaged heads.
                  found.addAll(heads(wanted));
                  wanted.clear();
                }
                return found.size() < most;
              });
          found.addAll(heads(wanted));
          return found.stream().map(LogRecord::delivery).toList();
        });
  }

  /** Reads the heads of entries that {@link #each} passed on. */
  private List<LogRecord> heads(List<SegmentEntry> entries) throws IOException {
    List<LogRecord> heads = new ArrayList<>(entries.size());
    int from = 0;
    for (int i = 0; i < parts.size() && from < entries.size(); i++) {
      long next = i + 1 < parts.size() ? parts.get(i + 1).first() : Long.MAX_VALUE;
      int to = from;
      while (to < entries.size() && entries.get(to).place() < next) {
        to++;
      }
      heads.addAll(parts.get(i).heads(entries.subList(from, to)));
      from = to;
    }
    return heads;
  }

  /** The newest IDs with their sizes, oldest first. */
  List<Announcement> newest(int most) throws IOException {
    return locked(
        () -> {
          long ids = 0;
          for (LogPart part : parts) {
            ids += part.sums().map(LogSums::ids).orElse((long) most);
          }
          NewestIds newest = new NewestIds((int) Math.min(ids, most));
          for (LogPart part : parts.reversed()) {
            if (newest.isFull()) {
              break;
            }
            List<SegmentEntry> known = new ArrayList<>();
            each(
                part,
                entry -> {
                  if (!entry.is(LogRecord.RETURNED) && horizon.hasId(entry)) {
                    known.add(entry);
                  }
                  return true;
                });
            for (int i = known.size() - 1; i >= 0 && !newest.isFull(); i--) {
              newest.addOlder(known.get(i));
            }
          }
          return newest;
        });
  }

  /** Estimated share of unknown IDs that cost a read from disk. */
  double falsePositiveRate() {
    double right = 1;
    for (LogPart part : parts) {
      right *= 1 - part.falsePositiveRate();
    }
    return 1 - right;
  }

  @Override
  public void close() {
    parts.forEach(LogPart::close);
  }
}
