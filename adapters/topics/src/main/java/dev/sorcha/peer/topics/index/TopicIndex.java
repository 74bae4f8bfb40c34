package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.index.Scopes.Table;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The delivered envelopes by position, as readers see them. Any thread may use it. */
public final class TopicIndex {
  private static final int PAGE_ENTRIES = 64;

  /** The entries that one slice of a count reads. */
  private static final int COUNTED_ENTRIES = 2_048;

  /** Enough slices for eight million envelopes. */
  private static final int MAX_COUNTING_STEPS = 8_192;

  /** The limit for the pairs of topic and origin in a list. */
  private static final int MAX_SUMMARIES = 10_000;

  /**
   * The selected entries after a cursor. Nothing that is selected was pruned between them.
   *
   * @param scannedThrough the position up to which there are no others
   * @param prunedThrough the last selected position before them that was pruned; otherwise 0
   */
  public record Page(List<IndexEntry> entries, long scannedThrough, long prunedThrough) {}

  final IndexTail tail = new IndexTail();
  final Backlogs backlogs = new Backlogs();

  private final ResumePoints resumePoints = new ResumePoints();
  private final IndexFile file;
  private final TransactionStore store;
  private final Runnable onSaveWanted;
  private final UnaryOperator<OriginFilter> resolver;
  private volatile List<Gap> notices = List.of();

  /** This object's monitor guards these three. */
  private long savedThrough;

  private long handedOutThrough;

  private @Nullable CompletableFuture<Void> nextSave;

  /**
   * @param resolver adds to a filter the IDs of the members that it names
   */
  public TopicIndex(
      IndexFile file,
      TransactionStore store,
      UnaryOperator<OriginFilter> resolver,
      Runnable onSaveWanted) {
    this.resolver = resolver;
    this.file = file;
    this.store = store;
    this.onSaveWanted = onSaveWanted;
  }

  /** The newest position, or 0. Not every position has a message. */
  public long last() {
    return tail.last();
  }

  /** The gaps of the log, each at a position of its own. */
  public List<Gap> notices() {
    return notices;
  }

  /** Returns the gap for a cursor that only another copy of the data folder can have given out. */
  public Optional<Gap> skippedAfter(long cursor) {
    return store.jumps().skippedPositionsAfter(cursor);
  }

  public ResumePoints resumePoints() {
    return resumePoints;
  }

  void setNotices(List<Gap> all) {
    notices = all;
  }

  /** Sets who is told of new positions, on the indexer's thread. */
  public void watch(Runnable listener) {
    tail.watch(listener);
  }

  /** Waits for a position after a cursor, and returns false after the timeout. */
  public boolean awaitAfter(long cursor, long nanos) throws InterruptedException {
    return tail.awaitAfter(cursor, nanos);
  }

  /**
   * Completes when no crash can change the positions up to this one, so that a stored cursor may
   * point there. It may complete on the indexer's thread.
   */
  public synchronized CompletableFuture<Void> saved(long position) {
    if (isSaved(position)) {
      return CompletableFuture.allOf();
    }
    requestSave();
    return Objects.requireNonNull(nextSave).copy();
  }

  public synchronized boolean isSaved(long position) {
    return position <= savedThrough;
  }

  public synchronized void requestSave() {
    if (nextSave == null) {
      nextSave = new CompletableFuture<>();
      onSaveWanted.run();
    }
  }

  /**
   * A reader may keep this position as its cursor. The index is then saved within a second, because
   * a crash gives the unsaved entries new positions, and the reader would get them again.
   */
  public synchronized void onHandedOut(long position) {
    handedOutThrough = Math.max(handedOutThrough, position);
  }

  synchronized boolean hasHandedOutUnsaved() {
    return handedOutThrough > savedThrough;
  }

  public synchronized boolean isSaveWanted() {
    return nextSave != null;
  }

  void onSaved(long through) {
    CompletableFuture<Void> waiting;
    synchronized (this) {
      savedThrough = through;
      waiting = nextSave;
      nextSave = null;
    }
    if (waiting != null) {
      waiting.complete(null);
    }
  }

  MessageSelection resolved(MessageSelection asked) {
    return asked.signers().origins().isEmpty()
        ? asked
        : new MessageSelection(
            asked.topics(), asked.withStrangers(), resolver.apply(asked.signers()));
  }

  /** Whether a selection has an entry, which need not be in the index any longer. */
  public boolean selects(MessageSelection selection, IndexEntry entry) {
    return resolved(selection).matches(entry);
  }

  /** Reads some of the entries that end after a cursor. */
  public Page read(MessageSelection asked, long cursor) throws StoreException {
    long end = Math.max(cursor, last());
    // In this order, the names include every member that the indexer knew up to the end.
    MessageSelection selection = resolved(asked);
    Optional<List<IndexEntry>> recent = tail.between(cursor, end, PAGE_ENTRIES);
    if (recent.isPresent()) {
      return new Page(selected(recent.get(), selection), endOf(recent.get(), end), 0);
    }
    return file.query(on -> read(on, selection, cursor, end));
  }

  private static Page read(IndexConnection on, MessageSelection selection, long cursor, long end)
      throws SQLException {
    SelectedRows rows = new SelectedRows(on, selection);
    List<IndexEntry> entries = rows.entries(cursor, end, PAGE_ENTRIES);
    if (entries.isEmpty()) {
      return new Page(entries, end, rows.last(Table.PRUNED, cursor, end));
    }
    long first = entries.getFirst().last();
    long prunedThrough = rows.last(Table.PRUNED, cursor, first);
    long nextPruned = rows.first(Table.PRUNED, first, endOf(entries, end));
    if (nextPruned == 0) {
      return new Page(entries, endOf(entries, end), prunedThrough);
    }
    List<IndexEntry> before = entries.stream().takeWhile(it -> it.last() < nextPruned).toList();
    return new Page(before, before.getLast().last(), prunedThrough);
  }

  /**
   * Some selected entries, newest first.
   *
   * @param unreadThrough the position up to which there may be others; 0 at the end
   */
  public record OlderPage(List<IndexEntry> entries, long unreadThrough) {}

  /** Reads some of the entries that begin at a position or before it. */
  public OlderPage readBack(MessageSelection asked, long through) throws StoreException {
    long end = last();
    MessageSelection selection = resolved(asked);
    return file.query(on -> {
      long around = on.number("SELECT min(last) FROM entries WHERE last >= ?", through);
      List<IndexEntry> entries =
          new SelectedRows(on, selection)
              .entriesBack(around == 0 ? end : Math.min(around, end), PAGE_ENTRIES);
      return new OlderPage(
          entries.stream().filter(entry -> entry.first() <= through).toList(),
          entries.size() < PAGE_ENTRIES ? 0 : entries.getLast().first() - 1);
    });
  }

  /** Returns the entry of the envelope at a sequence of the log, if it was delivered. */
  public Optional<IndexEntry> entryAt(long sequence) throws StoreException {
    return file.query(on -> IndexRows.select(on, "WHERE sequence = ?", sequence)).stream()
        .findFirst();
  }

  private static List<IndexEntry> selected(List<IndexEntry> entries, MessageSelection selection) {
    return entries.stream().filter(selection::matches).toList();
  }

  private static long endOf(List<IndexEntry> page, long end) {
    return page.size() < PAGE_ENTRIES ? end : page.getLast().last();
  }

  /** The last selected position after a cursor whose entry was pruned; otherwise 0. */
  public long prunedAfter(MessageSelection asked, long cursor) throws StoreException {
    MessageSelection selection = resolved(asked);
    return file.query(
        on -> new SelectedRows(on, selection).last(Table.PRUNED, cursor, Long.MAX_VALUE));
  }

  /** The last pruned position whose topic the index has forgotten; 0 if there is none. */
  public long forgottenThrough() throws StoreException {
    return file.query(on -> new PrunedRows(on).forgottenThrough());
  }

  /** Returns those entries whose envelopes neither the log nor the index has any longer. */
  public List<IndexEntry> prunedAmong(List<IndexEntry> entries) throws StoreException {
    long first = store.firstSequence();
    List<IndexEntry> old = entries.stream().filter(entry -> entry.sequence() < first).toList();
    if (old.isEmpty()) {
      return old;
    }
    Set<TxId> stored = store.withBodies(old.stream().map(IndexEntry::hash).toList());
    Set<Long> copied =
        file.query(on -> EnvelopeCopies.among(on, old.stream().map(IndexEntry::sequence).toList()));
    return old.stream()
        .filter(entry -> !stored.contains(entry.hash()) && !copied.contains(entry.sequence()))
        .toList();
  }

  /** Returns an envelope that the index has kept because it was waiting when pruning came near. */
  public Optional<Transaction> copyOf(IndexEntry entry) throws StoreException {
    return file.query(on -> EnvelopeCopies.read(on, entry));
  }

  /** Returns a part of such a copy, without verifying it. */
  public Optional<byte[]> partOfCopy(IndexEntry entry, int offset, int length)
      throws StoreException {
    return file.query(on -> EnvelopeCopies.read(on, entry, offset, length));
  }

  /**
   * Counts what follows a cursor, in slices.
   *
   * @param reader any name; further calls under it cost only what the cursor has moved
   */
  public TopicBacklog backlog(String reader, MessageSelection asked, long cursor)
      throws StoreException {
    MessageSelection selection = resolved(asked);
    for (int step = 0; ; step++) {
      // After a failure nothing is kept, and two callers could pull one count back and forth.
      boolean isLastStep = step >= MAX_COUNTING_STEPS;
      Optional<TopicBacklog> backlog =
          file.query(on -> {
            if (file.hasFailed()) {
              backlogs.clear();
            }
            int slice = isLastStep || file.hasFailed() ? Integer.MAX_VALUE : Backlogs.SLICE;
            return backlogs.step(on, reader, selection, cursor, slice);
          });
      if (backlog.isPresent()) {
        return backlog.get();
      }
    }
  }

  /** Counts the envelopes after each of some sequences of the log, in slices. */
  public Map<Long, EnvelopeCount> countAfter(Collection<Long> sequences) throws StoreException {
    String query =
        """
        SELECT count(*), sum(count), min(sequence) FROM (SELECT count, sequence FROM entries
          WHERE sequence > ? AND sequence <= ? ORDER BY sequence DESC LIMIT ?)
        """;
    Map<Long, EnvelopeCount> counts = new HashMap<>();
    EnvelopeCount sum = EnvelopeCount.NONE;
    long through = Long.MAX_VALUE;
    for (long after : new TreeSet<>(sequences).descendingSet()) {
      while (through > after) {
        long end = through;
        Row slice = file.query(on -> on.rows(query, after, end, COUNTED_ENTRIES).getFirst());
        sum = sum.plus(new EnvelopeCount(slice.number(0), slice.number(1)));
        through = slice.number(0) < COUNTED_ENTRIES ? after : slice.number(2) - 1;
      }
      counts.put(after, sum);
    }
    return counts;
  }

  /** Counts the envelopes that have these sequences in the log. */
  public EnvelopeCount countAt(Collection<Long> sequences) throws StoreException {
    String query =
        "SELECT count(*), sum(count) FROM entries"
            + " WHERE sequence IN (SELECT value FROM json_each(?))";
    Row row = file.query(on -> on.rows(query, List.copyOf(sequences).toString()).getFirst());
    return new EnvelopeCount(row.number(0), row.number(1));
  }

  /** The cursor before the first message that reached this node at a time or later. */
  public long cursorAt(long millis) throws StoreException {
    long end = last();
    return Math.min(
        end, cursorAfterSequence(store.search().cursorAt(Instant.ofEpochMilli(millis))));
  }

  /** The cursor before the first entry with a higher sequence; the largest number for none. */
  long cursorAfterSequence(long sequence) throws StoreException {
    String clauses = "NOT INDEXED WHERE last > ? AND sequence > ? ORDER BY last LIMIT 1";
    List<IndexEntry> first =
        file.query(on ->
            IndexRows.select(on, clauses, Milestones.beforeSequence(on, sequence + 1), sequence));
    return first.isEmpty() ? Long.MAX_VALUE : first.getFirst().first() - 1;
  }

  /** The cursor before the newest selected messages. */
  public long cursorBeforeLast(MessageSelection asked, int count) throws StoreException {
    MessageSelection selection = resolved(asked);
    long cursor = last();
    for (int left = count; left > 0; ) {
      long through = cursor;
      int max = Math.min(left, PAGE_ENTRIES);
      List<IndexEntry> page =
          file.query(on -> new SelectedRows(on, selection).entriesBack(through, max));
      for (int i = 0; i < page.size() && left > 0; i++) {
        int taken = Math.min(left, page.get(i).count());
        cursor = page.get(i).last() - taken;
        left -= taken;
      }
      left = page.size() < max ? 0 : left;
    }
    return cursor;
  }

  /** Describes the topics that any filter selects; at the limit, the most recent ones. */
  public TopicSummaries summaries(List<TopicFilter> filters) throws StoreException {
    return new SummaryRows(file, filters, MAX_SUMMARIES).mostRecent();
  }

  /** Describes the next selected topics after a name. Other topics cost no time. */
  public TopicSummaries summaries(List<TopicFilter> filters, String after, int maxTopics)
      throws StoreException {
    return new SummaryRows(file, filters, MAX_SUMMARIES).page(after, maxTopics);
  }

  /** The hash and sequence of the newest envelope that has an entry or is waiting. */
  public Optional<Map.Entry<TxId, Long>> newestEnvelope() throws StoreException {
    String newest = "ORDER BY sequence DESC LIMIT 1";
    return file.query(on ->
        Stream.concat(
                IndexRows.select(on, newest).stream()
                    .map(entry -> Map.entry(entry.hash(), entry.sequence())),
                WaitingRows.first(on, newest).stream()
                    .map(envelope -> Map.entry(envelope.row().id(), envelope.sequence())))
            .max(Map.Entry.comparingByValue()));
  }
}
