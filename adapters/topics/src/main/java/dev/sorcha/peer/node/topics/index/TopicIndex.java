package dev.sorcha.peer.node.topics.index;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.facts.Gap;
import dev.sorcha.peer.node.store.StoreException;
import dev.sorcha.peer.node.store.engine.TransactionStore;
import dev.sorcha.peer.node.topics.envelope.TopicFilter;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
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

  public ResumePoints resumePoints() {
    return resumePoints;
  }

  void setNotices(List<Gap> all) {
    notices = all;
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
    String clauses = "WHERE last > ? AND last <= ? ORDER BY last LIMIT ?";
    List<IndexEntry> all = IndexRows.select(on, clauses, cursor, end, PAGE_ENTRIES);
    if (selected(all, selection).isEmpty()) {
      long next = rows.first(SelectedRows.Table.ENTRIES, endOf(all, end), end);
      if (next == 0) {
        return new Page(List.of(), end, rows.last(SelectedRows.Table.PRUNED, cursor, end));
      }
      all = IndexRows.select(on, clauses, next - 1, end, PAGE_ENTRIES);
    }
    List<IndexEntry> entries = selected(all, selection);
    long first = entries.getFirst().last();
    long nextPruned = rows.first(SelectedRows.Table.PRUNED, first, endOf(all, end));
    if (nextPruned > 0) {
      entries = entries.stream().takeWhile(entry -> entry.last() < nextPruned).toList();
    }
    return new Page(
        entries,
        nextPruned > 0 ? entries.getLast().last() : endOf(all, end),
        rows.last(SelectedRows.Table.PRUNED, cursor, first));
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
      long newest =
          new SelectedRows(on, selection)
              .last(SelectedRows.Table.ENTRIES, 0, around == 0 ? end : Math.min(around, end));
      List<IndexEntry> all =
          IndexRows.select(on, "WHERE last <= ? ORDER BY last DESC LIMIT ?", newest, PAGE_ENTRIES);
      return new OlderPage(
          selected(all, selection).stream().filter(entry -> entry.first() <= through).toList(),
          all.size() < PAGE_ENTRIES ? 0 : all.getLast().first() - 1);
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
    return file.query(on ->
        new SelectedRows(on, selection).last(SelectedRows.Table.PRUNED, cursor, Long.MAX_VALUE));
  }

  /** The last pruned position whose topic the index has forgotten; 0 if there is none. */
  public long forgottenThrough() throws StoreException {
    return file.query(IndexRows::forgottenThrough);
  }

  /** Returns those entries whose envelopes neither the log nor the index has any longer. */
  public List<IndexEntry> prunedAmong(List<IndexEntry> entries) throws StoreException {
    long first = store.firstSequence();
    List<IndexEntry> old = entries.stream().filter(entry -> entry.sequence() < first).toList();
    if (old.isEmpty()) {
      return old;
    }
    Set<TxId> stored = store.withBodies(old.stream().map(IndexEntry::hash).toList());
    List<IndexEntry> pruned = new ArrayList<>();
    for (IndexEntry entry : old) {
      if (!stored.contains(entry.hash())
          && !file.query(on -> EnvelopeCopies.has(on, entry.sequence()))) {
        pruned.add(entry);
      }
    }
    return pruned;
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
   * Counts what follows a cursor.
   *
   * @param reader any name; repeated calls under it are cheap while its cursor does not go back
   */
  public TopicBacklog backlog(String reader, MessageSelection asked, long cursor)
      throws StoreException {
    MessageSelection selection = resolved(asked);
    return file.query(on -> {
      if (file.hasFailed()) {
        backlogs.clear();
      }
      return backlogs.of(on, reader, selection, cursor);
    });
  }

  /** Counts the envelopes after each of some sequences of the log, and reads each entry once. */
  public Map<Long, EnvelopeCount> countAfter(Collection<Long> sequences) throws StoreException {
    return file.query(on -> {
      Map<Long, EnvelopeCount> counts = new HashMap<>();
      EnvelopeCount sum = EnvelopeCount.NONE;
      long through = Long.MAX_VALUE;
      for (long after : new TreeSet<>(sequences).descendingSet()) {
        sum = sum.plus(IndexRows.count(on, after, through));
        counts.put(after, sum);
        through = after;
      }
      return counts;
    });
  }

  /** Counts the envelopes that have these sequences in the log. */
  public EnvelopeCount countAt(Collection<Long> sequences) throws StoreException {
    return file.query(on -> {
      EnvelopeCount sum = EnvelopeCount.NONE;
      for (long sequence : sequences) {
        sum = sum.plus(IndexRows.count(on, sequence - 1, sequence));
      }
      return sum;
    });
  }

  /** The cursor before the first message that reached this node at a time or later. */
  public long cursorAt(long millis) throws StoreException {
    long end = last();
    long sequence = store.search().cursorAt(Instant.ofEpochMilli(millis));
    String clauses =
        "WHERE last = (SELECT min(last) FROM entries INDEXED BY entries_by_sequence"
            + " WHERE sequence > ?)";
    List<IndexEntry> first = file.query(on -> IndexRows.select(on, clauses, sequence));
    return first.isEmpty() ? end : Math.min(end, first.getFirst().first() - 1);
  }

  /** The cursor before the newest selected messages. */
  public long cursorBeforeLast(MessageSelection asked, int count) throws StoreException {
    MessageSelection selection = resolved(asked);
    return file.query(on -> {
      SelectedRows rows = new SelectedRows(on, selection);
      long cursor = last();
      for (long left = count; left > 0; ) {
        long previous = rows.last(SelectedRows.Table.ENTRIES, 0, cursor);
        if (previous == 0) {
          break;
        }
        long taken =
            Math.min(left, IndexRows.select(on, "WHERE last = ?", previous).getFirst().count());
        cursor = previous - taken;
        left -= taken;
      }
      return cursor;
    });
  }

  /** Describes the topics that any filter selects; at the limit, the most recent ones. */
  public TopicSummaries summaries(List<TopicFilter> filters) throws StoreException {
    return file.query(on -> new SummaryRows(on, filters, MAX_SUMMARIES).mostRecent());
  }

  /** Describes the next selected topics after a name. Other topics cost no time. */
  public TopicSummaries summaries(List<TopicFilter> filters, String after, int maxTopics)
      throws StoreException {
    return file.query(on -> new SummaryRows(on, filters, MAX_SUMMARIES).page(after, maxTopics));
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
