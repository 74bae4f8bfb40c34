package dev.sorcha.peer.node.topics.index;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.facts.Gap;
import dev.sorcha.peer.node.store.StoreException;
import dev.sorcha.peer.node.store.sql.Sql;
import dev.sorcha.peer.node.topics.order.StreamKey;
import dev.sorcha.peer.node.topics.order.StreamTable;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The delivered envelopes by position. One thread adds them, and any thread may read.
 *
 * <p>Readers see an entry at once. It stays in memory until the log is flushed and {@link #save}
 * has written it, so the file never names an envelope that a power cut can take.
 */
public final class TopicIndex {

  /** Older notices are dropped, because a reader that is before them also passes a newer one. */
  private static final int MAX_NOTICES = 64;

  private static final int PAGE_ENTRIES = 64;
  private static final int MAX_PRUNED_AT_ONCE = 4_096;

  /**
   * The selected entries after a cursor.
   *
   * @param scannedThrough the position up to which there are no others
   */
  public record Page(List<IndexEntry> entries, long scannedThrough) {}

  /** The unsaved state at one moment. */
  public record Snapshot(
      List<IndexEntry> entries, IndexProgress progress, Map<StreamKey, Optional<byte[]>> streams) {}

  private final IndexFile file;

  /** Guards the fields below. It is never held during I/O. */
  private final ReentrantLock lock = new ReentrantLock();

  private final Condition grown = lock.newCondition();

  /** By position, and also by identity. */
  private final TreeMap<Long, IndexEntry> unsaved = new TreeMap<>();

  private final Set<TxId> unsavedIdentities = new HashSet<>();
  private volatile List<Gap> notices = List.of();
  private volatile long last;
  private volatile long savedLast;
  private volatile long maxPruned;

  public TopicIndex(IndexFile file) {
    this.file = file;
  }

  // The indexer's side.

  /** Begins with the content of the file. New positions follow both it and {@code assigned}. */
  public void open(List<Gap> savedNotices, long assigned) throws StoreException {
    long newest = file.query(on -> Sql.number(on, "SELECT max(last) FROM listings"));
    maxPruned = file.query(on -> Sql.number(on, "SELECT max(pruned_through) FROM listings"));
    notices = savedNotices;
    savedLast = newest;
    long noticed = savedNotices.isEmpty() ? 0 : savedNotices.getLast().through();
    last = Math.max(Math.max(last, assigned), Math.max(newest, noticed));
  }

  /** Forgets all entries. Positions are not used again. */
  public void clear() throws IOException {
    change(() -> {
      unsaved.clear();
      unsavedIdentities.clear();
      savedLast = 0;
    });
    file.delete();
  }

  /** Adds the entry for the positions after {@link #last}. */
  public void add(IndexEntry entry) {
    change(() -> {
      unsaved.put(entry.last(), entry);
      unsavedIdentities.add(entry.identity());
      grown.signalAll();
      last = entry.last();
    });
  }

  /** Uses the next position to tell all readers that the log lacks transactions. */
  public void addNotice(Gap.Cause cause) {
    change(() -> {
      notices =
          Stream.concat(notices.stream(), Stream.of(new Gap(last, last + 1, cause)))
              .skip(notices.size() < MAX_NOTICES ? 0 : 1)
              .toList();
      last = notices.getLast().through();
    });
  }

  public boolean contains(TxId identity) throws StoreException {
    String query = "SELECT count(*) FROM entries WHERE short_identity = ? AND identity = ?";
    return locked(() -> unsavedIdentities.contains(identity))
        || file.query(on -> Sql.number(on, query, identity.a(), identity.toBytes())) > 0;
  }

  public int unsavedCount() {
    return locked(unsaved::size);
  }

  public Snapshot snapshot(IndexProgress progress, StreamTable streams) {
    Map<StreamKey, Optional<byte[]>> changed = new LinkedHashMap<>();
    streams.takeChanges().forEach((key, it) -> changed.put(key, it.map(IndexFile::encode)));
    return new Snapshot(unsavedAfter(0), progress, changed);
  }

  /** Writes a snapshot. If that fails, the same one must be saved before any other. */
  public void save(Snapshot snapshot) throws StoreException {
    file.commit(on -> {
      IndexRows.insert(on, snapshot.entries());
      IndexFile.write(on, snapshot.progress(), snapshot.streams());
    });
    for (IndexEntry entry : snapshot.entries()) {
      change(() -> {
        unsaved.remove(entry.last());
        unsavedIdentities.remove(entry.identity());
        savedLast = entry.last();
      });
    }
  }

  /** Deletes entries whose envelopes lie before a sequence. Returns whether more may be left. */
  public boolean prune(long firstSequence) throws StoreException {
    List<IndexEntry> pruned = new ArrayList<>();
    file.commit(on -> {
      pruned.addAll(IndexRows.prune(on, firstSequence, MAX_PRUNED_AT_ONCE));
      pruned.forEach(entry -> maxPruned = Math.max(maxPruned, entry.last()));
    });
    return pruned.size() == MAX_PRUNED_AT_ONCE;
  }

  // The readers' side.

  /** The newest position, or 0. Not every position has a message. */
  public long last() {
    return last;
  }

  /** The gaps of the log, each at a position of its own. */
  public List<Gap> notices() {
    return notices;
  }

  /** Waits for an entry after a position, and returns false after the timeout. */
  public boolean awaitAfter(long cursor, long nanos) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      for (long left = nanos; last <= cursor && left > 0; ) {
        left = grown.awaitNanos(left);
      }
      return last > cursor;
    } finally {
      lock.unlock();
    }
  }

  /** Reads some of the entries that end after a cursor. */
  public Page read(MessageSelection selection, long cursor) throws StoreException {
    Optional<Page> recent =
        locked(() ->
            cursor < savedLast
                ? Optional.<Page>empty()
                : Optional.of(pageOf(unsaved.tailMap(cursor, false).values(), selection, last)));
    if (recent.isPresent()) {
      return recent.get();
    }
    long through = savedLast;
    return file.query(on -> {
      String clauses = "WHERE last > ? AND last <= ? ORDER BY last LIMIT " + (PAGE_ENTRIES + 1);
      Page page = pageOf(IndexRows.select(on, clauses, cursor, through), selection, through);
      return page.entries().isEmpty()
          ? new Page(List.of(), Math.max(cursor, beforeNext(on, selection, cursor, through)))
          : page;
    });
  }

  private static Page pageOf(Collection<IndexEntry> entries, MessageSelection selection, long end) {
    List<IndexEntry> first = entries.stream().limit(PAGE_ENTRIES + 1).toList();
    return new Page(
        first.stream().filter(entry -> selection.matches(entry.listing())).toList(),
        first.size() > PAGE_ENTRIES ? first.getLast().last() : end);
  }

  /** Skips other topics without reading their entries. */
  private static long beforeNext(Connection on, MessageSelection selection, long cursor, long end)
      throws SQLException {
    String query =
        "SELECT last - count FROM entries WHERE listing = ? AND last > ? ORDER BY last LIMIT 1";
    long before = end;
    for (IndexRows.Listing listing : IndexRows.listings(on, selection)) {
      if (listing.last() > cursor) {
        before =
            Math.min(
                before,
                Sql.first(on, query, row -> row.getLong(1), listing.name(), cursor).orElse(end));
      }
    }
    return before;
  }

  /** The last selected position after a cursor whose entry was pruned; otherwise 0. */
  public long prunedAfter(MessageSelection selection, long cursor) throws StoreException {
    if (maxPruned <= cursor) {
      return 0;
    }
    return file.query(on -> IndexRows.listings(on, selection)).stream()
        .mapToLong(IndexRows.Listing::prunedThrough)
        .filter(through -> through > cursor)
        .max()
        .orElse(0);
  }

  public TopicBacklog backlog(MessageSelection selection, long cursor) throws StoreException {
    return file.query(on -> {
      TopicBacklog backlog = TopicBacklog.NONE;
      for (IndexRows.Listing listing : IndexRows.listings(on, selection)) {
        backlog = backlog.plus(IndexRows.backlog(on, listing, cursor));
      }
      for (IndexEntry entry : notInFile(on)) {
        if (selection.matches(entry.listing())) {
          long after = Math.clamp(entry.last() - cursor, 0, entry.count());
          backlog =
              backlog.plus(
                  new TopicBacklog(
                      after, entry.count(), after > 0 ? entry.needsFrom() : Long.MAX_VALUE));
        }
      }
      return backlog;
    });
  }

  /** The cursor before the first message that reached this node at a time or later. */
  public long cursorAt(long millis) throws StoreException {
    long end = last;
    return file.query(on -> {
      List<IndexEntry> recent = notInFile(on);
      long found =
          recent.stream()
              .filter(entry -> entry.receivedAt() >= millis)
              .mapToLong(entry -> entry.first() - 1)
              .findFirst()
              .orElse(end);
      for (long low = 0, high = end; low < high; ) {
        long middle = low + (high - low) / 2;
        List<IndexEntry> next =
            IndexRows.select(on, "WHERE last > ? ORDER BY last LIMIT 1", middle);
        if (!next.isEmpty() && next.getFirst().receivedAt() < millis) {
          low = next.getFirst().last();
        } else {
          found = next.isEmpty() ? found : next.getFirst().first() - 1;
          high = middle;
        }
      }
      return found;
    });
  }

  /** The cursor before the newest selected messages. */
  public long cursorBeforeLast(MessageSelection selection, int count) throws StoreException {
    long end = last;
    return file.query(on -> {
      List<IndexEntry> newest = new ArrayList<>(notInFile(on));
      newest.removeIf(entry -> !selection.matches(entry.listing()));
      List<IndexRows.Listing> listings = new ArrayList<>(IndexRows.listings(on, selection));
      listings.sort(Comparator.comparingLong(IndexRows.Listing::last).reversed());
      for (IndexRows.Listing listing : listings.subList(0, Math.min(count, listings.size()))) {
        String clauses = "WHERE listing = ? ORDER BY last DESC LIMIT ?";
        newest.addAll(IndexRows.select(on, clauses, listing.name(), count));
        newest.sort(Comparator.comparingLong(IndexEntry::last).reversed());
        newest.subList(Math.min(count, newest.size()), newest.size()).clear();
      }
      newest.sort(Comparator.comparingLong(IndexEntry::last).reversed());
      long cursor = end;
      int left = count;
      for (int i = 0; i < newest.size() && left > 0; i++) {
        int taken = Math.min(left, newest.get(i).count());
        cursor = newest.get(i).last() - taken;
        left -= taken;
      }
      return cursor;
    });
  }

  /** What this node keeps of each origin in each topic; at the limit, the most recent ones. */
  public List<TopicSummary> summaries(int max) throws StoreException {
    return file.query(on ->
        TopicSummary.merge(
            Stream.concat(
                IndexRows.summaries(on, max).stream(),
                notInFile(on).stream().map(TopicSummary::of))));
  }

  /** Passes on the entries of this member, newest first, for as long as the reader wants more. */
  public void readOwn(Predicate<IndexEntry> reader) throws StoreException {
    List<IndexEntry> recent = file.query(this::notInFile);
    for (IndexEntry entry : recent.reversed()) {
      if (!entry.requests().isEmpty() && !reader.test(entry)) {
        return;
      }
    }
    for (long before = recent.isEmpty() ? Long.MAX_VALUE : recent.getFirst().last(); before > 0; ) {
      long bound = before;
      String clauses = "WHERE requests IS NOT NULL AND last < ? ORDER BY last DESC LIMIT ?";
      List<IndexEntry> page = file.query(on -> IndexRows.select(on, clauses, bound, PAGE_ENTRIES));
      before = !page.isEmpty() && page.stream().allMatch(reader) ? page.getLast().last() : 0;
    }
  }

  /** The saved entry with the highest sequence. */
  public Optional<IndexEntry> newestSaved() throws StoreException {
    return file.query(on -> IndexRows.select(on, "ORDER BY sequence DESC LIMIT 1")).stream()
        .findFirst();
  }

  /** The caller holds the connection, so no entry is saved meanwhile. */
  private List<IndexEntry> notInFile(Connection on) throws SQLException {
    return unsavedAfter(Sql.number(on, "SELECT max(last) FROM entries"));
  }

  private List<IndexEntry> unsavedAfter(long position) {
    return locked(() -> List.copyOf(unsaved.tailMap(position, false).values()));
  }

  private void change(Runnable change) {
    lock.lock();
    try {
      change.run();
    } finally {
      lock.unlock();
    }
  }

  private <T> T locked(Supplier<T> action) {
    lock.lock();
    try {
      return action.get();
    } finally {
      lock.unlock();
    }
  }
}
