package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiCallObserver;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.Ids;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.large.OpenBody;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads deliveries by cursor and bodies by ID. It never skips a delivery silently. If a body is
 * pruned or damaged, it asks linked peers for it and waits for its repair.
 */
public final class DeliveryReader {

  private final Backend backend;
  private final TransactionStore store;
  private final ApiCallObserver observer;
  private final RejectedCopies copies;

  /** Limits the reads of bodies whose size is unknown until they are in memory. */
  private final Semaphore unsizedReads = new Semaphore(2);

  public DeliveryReader(Backend backend, ApiCallObserver observer) {
    this.backend = backend;
    this.store = backend.store();
    this.observer = observer;
    this.copies = new RejectedCopies(store.rejections());
  }

  public DeliveryFinder finder() {
    return new DeliveryFinder(store);
  }

  /** Returns the cursor of a start. */
  public long cursorOf(StartPoint start) {
    return new LogRows(this).cursorOf(start);
  }

  /** Returns the newest sequence, or 0 if there is none. */
  public long lastSequence() {
    return store.lastSequence();
  }

  /** Returns the lowest sequence from which on nothing was pruned. */
  public long firstSequence() {
    return store.firstSequence();
  }

  /** See {@link TransactionStore#completeFrom}. */
  public long completeFrom() {
    return store.completeFrom();
  }

  /** Returns the highest cursor that this node can have given out, perhaps before a power loss. */
  public long maxAssignedSequence() {
    return store.maxAssignedSequence();
  }

  /** Returns the gaps that pruning did not cause. Does not block. */
  public KnownGaps gaps() {
    return store.gaps();
  }

  /**
   * Opens a feed for a reader that keeps its own cursor.
   *
   * @param cursor the last sequence that the reader has processed, or 0 for the oldest stored
   *     transaction
   * @throws ApiException with CURSOR_TOO_OLD or CURSOR_AHEAD
   */
  public DeliveryFeed feed(long cursor) {
    return cursor == 0 ? feedOfStored(0) : feed(cursor, DeliveryFeed.Pruned.STOP);
  }

  /**
   * Opens a feed that continues past pruned transactions until it reaches the part of the log from
   * which nothing was pruned. Its first row reports them as a gap.
   */
  public DeliveryFeed feedOfStored(long cursor) {
    return feed(cursor, DeliveryFeed.Pruned.SKIP);
  }

  private DeliveryFeed feed(long cursor, DeliveryFeed.Pruned pruned) {
    return new DeliveryFeed(this, cursor, pruned, "begin with ", error -> error);
  }

  /**
   * Opens a feed like {@link #feed(long)}, and checks the hash like {@link #requireSameHistory}.
   */
  public DeliveryFeed feed(long cursor, @Nullable String hash) {
    DeliveryFeed feed = feed(cursor);
    requireSameHistory(cursor, hash);
    return feed;
  }

  /**
   * Refuses a cursor under which this node has another transaction than the reader had. A node
   * cannot notice by itself that its block device was set back.
   *
   * @param hash of the reader's transaction at the cursor; null or empty to check nothing
   * @throws ApiException with CURSOR_AHEAD or BAD_HASH
   */
  public void requireSameHistory(long cursor, @Nullable String hash) {
    if (hash == null || hash.isEmpty()) {
      return;
    }
    TxId expected = Ids.transaction(hash);
    if (cursor > maxAssignedSequence()
        || (cursor > 0
            && list(cursor - 1, cursor, 1).stream()
                .anyMatch(row -> row.sequence() == cursor && !row.id().equals(expected)))) {
      throw new ApiException(
          ErrorCode.CURSOR_AHEAD,
          "cursor: "
              + cursor
              + " is not transaction "
              + expected.hex()
              + " on this node; the cursor belongs to another data folder, or the disk was set"
              + " back: begin with after="
              + (firstSequence() - 1)
              + " and compare hashes");
    }
  }

  /**
   * Refuses a cursor of another copy of the data folder, for a reader that cannot be told of a gap.
   *
   * @throws ApiException with CURSOR_AHEAD
   */
  public void requireNotSkipped(long cursor) {
    if (store.jumps().skippedSequencesAfter(cursor).isPresent()) {
      throw new ApiException(
          ErrorCode.CURSOR_AHEAD,
          "cursor: %d belongs to another copy of this data folder; begin with after=%d"
              .formatted(cursor, firstSequence() - 1));
    }
  }

  /**
   * The result of one read.
   *
   * @param gaps the gaps as they were after the read
   * @param scannedThrough the sequence up to which nothing else is left to read
   * @param isAwaitingRepair whether there are no rows because the next one may still be repaired
   */
  public record Batch(
      List<Delivery> rows, KnownGaps gaps, long scannedThrough, boolean isAwaitingRepair) {}

  /**
   * Reads the deliveries after a cursor. Waits for the first one, or for its repair, until the
   * timeout.
   *
   * @param acceptedGap the end of a gap that the reader has accepted, or 0
   * @param prunedThrough the sequence up to which rows with pruned bodies are included
   * @throws GapException if the next deliveries were pruned or are lost
   */
  public Batch readAfter(
      long cursor, long acceptedGap, long prunedThrough, int max, Duration timeout)
      throws GapException, StoreException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    if (!store.awaitAfter(cursor, timeout)) {
      return new Batch(List.of(), KnownGaps.NONE, cursor, false);
    }
    while (true) {
      Batch batch = readOnce(cursor, acceptedGap, prunedThrough, max);
      long left = deadline - System.nanoTime();
      if (!batch.isAwaitingRepair() || left <= 0) {
        return batch;
      }
      TimeUnit.NANOSECONDS.sleep(Math.min(left, KnownGaps.REPAIR_POLL.toNanos()));
    }
  }

  private Batch readOnce(long cursor, long acceptedGap, long prunedThrough, int max)
      throws GapException, StoreException {
    long last = store.lastSequence();
    KnownGaps before = store.gaps();
    List<Delivery> rows = store.deliveriesAfter(cursor, prunedThrough, max);
    // The checks follow the read, because it leaves out rows that were pruned or found damaged.
    requireUnpruned(cursor, acceptedGap);
    KnownGaps gaps = store.gaps();
    KnownGaps.Step step =
        gaps.step(before, Math.max(cursor, acceptedGap), rows, Delivery::sequence, last);
    if (step.gap().isPresent()) {
      throw new GapException(step.gap().get());
    }
    List<Delivery> readable = rows.subList(0, step.readable());
    if (readable.isEmpty()) {
      return new Batch(
          readable, gaps, step.mustWait() ? cursor : Math.max(cursor, last), step.mustWait());
    }
    return new Batch(readable, gaps, readable.getLast().sequence(), false);
  }

  void requireUnpruned(long cursor, long acceptedGap) throws GapException {
    long first = store.completeFrom();
    if (Math.max(cursor, acceptedGap) + 1 < first) {
      throw new GapException(store.gaps().before(cursor, first));
    }
  }

  /**
   * Lists the stored rows after a cursor, without waiting and without reporting gaps.
   *
   * @param prunedThrough the sequence up to which rows with pruned bodies are included
   */
  public List<Delivered> list(long cursor, long prunedThrough, int max) {
    return Backend.read(() -> store.storedAfter(cursor, prunedThrough, max)).stream()
        .map(row -> Delivered.of(row, Optional.empty()))
        .toList();
  }

  /** Returns the damage that was found in a row after it was read. */
  public Optional<Gap> damageOf(Delivered row) {
    return gaps()
        .blocking(row.sequence() - 1, row.sequence() + 1)
        .filter(_ -> row.sequence() >= firstSequence());
  }

  /** Reports to the tracing that a row was written to an application. */
  void handedOver(Delivered row, String subscriber) {
    observer.handedOver(row.id(), subscriber);
  }

  /** Whether the store has the ID of a transaction, with or without its bytes. */
  public boolean isKnown(TxId id) {
    return Backend.read(() -> store.isKnown(id));
  }

  /** Returns a body from this node's disk. The caller must not change its array. */
  public Optional<Transaction> findStored(TxId id) {
    return Backend.read(() -> store.find(id));
  }

  /** Returns the bodies of up to 1 MiB that are on this node's disk. */
  public List<Transaction> findStored(List<TxId> ids) {
    return Backend.read(() -> store.find(ids));
  }

  /**
   * Reads the copy of a rejected body. Otherwise it fetches a body of up to 1 MiB from linked peers
   * without storing it, or waits for its repair.
   */
  public Optional<Transaction> recover(TxId id) {
    return copies.whole(id).or(() -> refill(id));
  }

  /** Like {@link #recover}, for a body above 1 MiB. */
  Optional<Parts> recoverParts(TxId id) {
    return copies.parts(id).or(() -> backend.awaitRepair(id) ? storedParts(id) : Optional.empty());
  }

  private Optional<Transaction> refill(TxId id) {
    Report.Refilled refilled = backend.call(replyTo -> new Input.RefillAsked(id, replyTo));
    return refilled.body().or(() -> backend.awaitRepair(id) ? findStored(id) : Optional.empty());
  }

  /**
   * Returns a body in one piece, from a peer if necessary.
   *
   * @param reserve reserves memory for that many bytes, or throws an error
   * @throws ApiException with NOT_FOUND
   */
  public Transaction get(TxId id, IntConsumer reserve) {
    unsizedReads.acquireUninterruptibly();
    try {
      Optional<Transaction> stored = findStored(id);
      if (stored.isPresent()) {
        reserve.accept(stored.get().size());
        return stored.get();
      }
    } finally {
      unsizedReads.release();
    }
    Transaction recovered = recover(id).orElseThrow(() -> ApiException.notFound(id));
    reserve.accept(recovered.size());
    return recovered;
  }

  /**
   * A body that is read in parts of 64 KiB.
   *
   * @param part reads a part by its index, from 0
   */
  public record Parts(int sizeBytes, int count, IntFunction<byte[]> part) {

    /** Divides a body that is in memory. */
    public static Parts of(byte[] body) {
      return new Parts(
          body.length,
          Chunk.countOf(body.length),
          index -> {
            int from = index * Chunk.SIZE;
            return Arrays.copyOfRange(body, from, from + Chunk.sizeAt(index, body.length));
          });
    }

    /** Reads the body up to a number of bytes. */
    public byte[] first(int maxBytes) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.min(maxBytes, sizeBytes));
      for (int index = 0; bytes.hasRemaining(); index++) {
        byte[] next = part.apply(index);
        bytes.put(next, 0, Math.min(next.length, bytes.remaining()));
      }
      return bytes.array();
    }
  }

  /** Returns a body in parts, if it is on this node's disk. */
  public Optional<Parts> storedParts(TxId id) {
    return manifest(id)
        .map(stored ->
            new Parts(
                stored.sizeBytes(),
                stored.digests().size(),
                index -> chunk(id, index).orElseThrow(() -> ApiException.notFound(id)).toBytes()))
        .or(() -> copies.parts(id));
  }

  /**
   * Returns a body in parts, from a peer if necessary.
   *
   * @throws ApiException with NOT_FOUND
   */
  public Parts parts(TxId id) {
    Optional<Parts> stored = storedParts(id);
    if (stored.isPresent()) {
      return stored.get();
    }
    return Parts.of(refill(id).orElseThrow(() -> ApiException.notFound(id)).bytes());
  }

  /** See {@link TransactionStore#openBody}. */
  Optional<OpenBody> openBody(TxId id) {
    return Backend.read(() -> store.openBody(id));
  }

  /** Returns the manifest of a stored body. */
  public Optional<Manifest> manifest(TxId id) {
    return Backend.read(() -> store.manifest(id));
  }

  /** Returns a chunk of a stored body. Waits for its repair if it is damaged. */
  public Optional<Chunk> chunk(TxId id, int index) {
    Backend.Read<Optional<Chunk>> read = () -> store.chunk(id, index);
    return Backend.read(read)
        .or(() -> backend.awaitRepair(id) ? Backend.read(read) : Optional.empty());
  }
}
