package dev.sorcha.peer.topics.indexing;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.index.IndexFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the envelopes in the log, in its order. While none arrives, it reads nothing: the store's
 * thread shows it each commit, whose bodies are still in memory.
 */
public final class EnvelopeScanner {

  static final int PAGE_ROWS = 256;

  /** A wait for a repair ends when what has arrived meanwhile takes this share of the retention. */
  private static final double MAX_WAITING_SHARE = 0.5;

  /** A transaction that begins like an envelope. */
  record Candidate(Delivery row, Transaction body) {}

  /** Receives what the log has. */
  interface Listener {
    /**
     * Lets slow checks run before the index is locked.
     *
     * @param page the candidates of the page that is about to be read
     * @param following those of the page after it
     */
    void onUpcoming(List<Candidate> page, List<Candidate> following);

    /** Runs the calls for a page, and returns their result. */
    boolean inOneBatch(IndexFile.Batch<Boolean> page) throws StoreException;

    /** Whether the next candidate can be taken now. Otherwise the scan pauses before it. */
    boolean admits(Delivery row);

    /** A transaction begins like an envelope. */
    void onCandidate(Delivery row, Transaction body) throws StoreException;

    /** The log lacks transactions here, or may lack some. */
    void onGap(Gap gap);
  }

  private final TransactionStore store;

  /** The bodies of the page after the last one that was read. */
  private final Map<TxId, Transaction> followingBodies = new HashMap<>();

  /** The last sequence that {@link #onCommitted} has seen, and the last that may be an envelope. */
  private volatile long committed;

  private volatile long lastCandidate;
  private volatile long cursor;
  private volatile boolean isStarted;

  /** A row that could not be read, and has had one chance to show up as a gap. */
  private long unreadable;

  /** Pruning up to this sequence needs no further gap. */
  private long knownPruned;

  /** The end of the log when a wait for a repair began. It counts until the cursor gets there. */
  private volatile long waitBeganAt;

  public EnvelopeScanner(TransactionStore store) {
    this.store = store;
  }

  /** Begins to read. Commits from now on must reach {@link #onCommitted}. */
  synchronized void start(long after, long pruned) {
    knownPruned = pruned;
    waitBeganAt = 0;
    lastCandidate = Math.max(lastCandidate, store.lastSequence());
    committed = Math.max(committed, lastCandidate);
    cursor = after;
    isStarted = true;
  }

  /** Runs on the store's thread, and returns whether there may be an envelope to read. */
  public synchronized boolean onCommitted(List<Delivery> rows) {
    long before = lastCandidate;
    for (Delivery row : rows) {
      if (store.findInMemory(row.id()).map(it -> Envelope.hasPrefix(it.bytes())).orElse(true)) {
        lastCandidate = Math.max(lastCandidate, row.sequence());
      }
    }
    committed = Math.max(committed, rows.getLast().sequence());
    // A scan that waits must see how fast the log grows.
    return lastCandidate > before || waitBeganAt > cursor;
  }

  /** The sequence up to which the log was read. */
  public long cursor() {
    return cursor;
  }

  /** Whether no transaction up to this sequence is an envelope that has yet to be read. */
  public boolean hasNothingUnread(long through) {
    return through <= committed && lastCandidate <= cursor;
  }

  /** Whether a transaction is newer than every envelope of the log. */
  public boolean followsAllEnvelopes(long sequence) {
    // A commit notes its candidates first, so the order of these matters.
    return isStarted && sequence <= committed && lastCandidate < sequence;
  }

  public boolean isAtEnd() {
    return lastCandidate <= cursor;
  }

  /** Reads the log again after a sequence. */
  synchronized void rewind(long after) {
    lastCandidate = Math.max(lastCandidate, cursor);
    cursor = Math.min(cursor, after);
    waitBeganAt = 0;
  }

  /** Reads a part of the log, and returns whether more can be read at once. */
  boolean scan(Listener listener) throws StoreException {
    long through = committed;
    if (isAtEnd()) {
      pass(through, listener);
      return false;
    }
    KnownGaps before = store.gaps();
    List<Delivery> rows = store.deliveriesAfter(cursor, 2 * PAGE_ROWS);
    long pruned = store.firstSequence() - 1;
    // Own and pending transactions outlast the others, so rows before the mark are read too.
    if (Math.max(cursor, knownPruned) < pruned) {
      listener.onGap(store.gaps().before(cursor, pruned + 1));
      knownPruned = pruned;
    }
    KnownGaps.Step step = store.gaps().step(before, cursor, rows, Delivery::sequence, through);
    if (step.mustWait() && !hasRoomToWait(through)) {
      step = store.gaps().withoutWaits().step(before, cursor, rows, Delivery::sequence, through);
    }
    if (step.mustWait()) {
      return false;
    }
    if (step.gap().isPresent()) {
      pass(step.gap().get().through(), listener);
    } else if (rows.isEmpty()) {
      pass(through, listener);
    } else if (!read(rows.subList(0, step.readable()), listener)) {
      return false;
    }
    return !isAtEnd();
  }

  /** Pruning does not wait for a repair, and would take the intact envelopes behind the damage. */
  private boolean hasRoomToWait(long endOfLog) throws StoreException {
    if (waitBeganAt <= cursor) {
      waitBeganAt = endOfLog;
    }
    return store.retentionShareAfter(waitBeganAt) < MAX_WAITING_SHARE;
  }

  /** Returns the first rows that make a page and whose bodies take 1 MiB, or a single large one. */
  private static List<Delivery> fitting(List<Delivery> rows) {
    long bytes = rows.getFirst().sizeBytes();
    int count = 1;
    while (count < Math.min(PAGE_ROWS, rows.size())
        && (bytes += rows.get(count).sizeBytes()) <= Frame.MAX_WHOLE) {
      count++;
    }
    return rows.subList(0, count);
  }

  /** Returns false if the listener has paused the scan. */
  private boolean read(List<Delivery> readable, Listener listener) throws StoreException {
    List<Delivery> rows = fitting(readable);
    Map<TxId, Transaction> bodies = new HashMap<>(followingBodies);
    followingBodies.clear();
    Delivery first = rows.getFirst();
    if (first.sizeBytes() <= Frame.MAX_WHOLE) {
      load(rows, bodies);
    } else if (store
        .chunk(first.id(), 0)
        .filter(it -> !Envelope.hasPrefix(it.toBytes()))
        .isPresent()) {
      pass(first.sequence(), listener);
      return true;
    } else {
      store.find(first.id()).ifPresent(it -> bodies.put(it.id(), it));
    }
    List<Delivery> rest = readable.subList(rows.size(), readable.size());
    List<Delivery> following =
        rest.isEmpty() || rest.getFirst().sizeBytes() > Frame.MAX_WHOLE ? List.of() : fitting(rest);
    load(following, followingBodies);
    listener.onUpcoming(candidates(rows, bodies), candidates(following, followingBodies));
    return listener.inOneBatch(() -> deliver(rows, bodies, listener));
  }

  private void load(List<Delivery> rows, Map<TxId, Transaction> bodies) throws StoreException {
    List<TxId> ids = rows.stream().map(Delivery::id).filter(it -> !bodies.containsKey(it)).toList();
    if (!ids.isEmpty()) {
      store.find(ids).forEach(it -> bodies.put(it.id(), it));
    }
  }

  private static List<Candidate> candidates(List<Delivery> rows, Map<TxId, Transaction> bodies) {
    List<Candidate> candidates = new ArrayList<>();
    for (Delivery row : rows) {
      Transaction body = bodies.get(row.id());
      if (body != null && Envelope.hasPrefix(body.bytes())) {
        candidates.add(new Candidate(row, body));
      }
    }
    return candidates;
  }

  private boolean deliver(List<Delivery> rows, Map<TxId, Transaction> bodies, Listener listener)
      throws StoreException {
    for (Delivery row : rows) {
      Transaction body = bodies.get(row.id());
      if (body == null && unreadable != row.sequence()) {
        // The next scan finds it pruned, or waits for its repair.
        unreadable = row.sequence();
        return true;
      }
      if (body != null && Envelope.hasPrefix(body.bytes()) && !listener.admits(row)) {
        return false;
      }
      pass(row.sequence() - 1, listener);
      store.gaps().notice(cursor, row.sequence()).ifPresent(listener::onGap);
      if (body == null) {
        listener.onGap(new Gap(cursor, row.sequence(), Gap.Cause.DAMAGED));
      } else if (Envelope.hasPrefix(body.bytes())) {
        listener.onCandidate(row, body);
      }
      cursor = row.sequence();
    }
    return true;
  }

  /** Moves past sequences without an envelope. A gap at their end is left to the next row. */
  private void pass(long through, Listener listener) {
    if (through > cursor) {
      KnownGaps gaps = store.gaps();
      gaps.blocking(cursor, through + 1)
          .or(() -> gaps.notice(cursor, through))
          .ifPresent(listener::onGap);
      cursor = through;
    }
  }
}
