package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.base.facts.SubscriberVerdict;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.CountedRejectionRows;
import dev.sorcha.peer.store.delivery.CountedRejections;
import dev.sorcha.peer.store.delivery.Rejection;
import dev.sorcha.peer.store.delivery.RejectionRows;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What subscribers have rejected, with copies of the transactions. Thread-safe. An edit completes
 * after its fsync.
 */
public final class RejectionStore {

  private final StoreWriter writer;
  private final StoreReader reader;

  RejectionStore(StoreWriter writer, StoreReader reader) {
    this.writer = writer;
    this.reader = reader;
  }

  /** Keeps a rejection with the first chunks of its transaction; false if a limit is reached. */
  public CompletableFuture<Boolean> add(
      Rejection rejection, List<byte[]> chunks, Rejection.Cause cause) {
    return writer.edit(on -> {
      boolean isKept = RejectionRows.add(on, rejection, cause);
      RejectionRows.addChunks(on, rejection.item().id(), 0, isKept ? chunks : List.of());
      return isKept;
    });
  }

  /** The same for some messages of one envelope; see {@link RejectionRows#addAll}. */
  public CompletableFuture<Boolean> addAll(
      List<Rejection> messages, List<byte[]> chunks, Rejection.Cause cause) {
    return writer.edit(on -> {
      boolean isKept = RejectionRows.addAll(on, messages, cause);
      RejectionRows.addChunks(on, messages.getFirst().item().id(), 0, isKept ? chunks : List.of());
      return isKept;
    });
  }

  /** All rejections of messages. */
  public List<Rejection> ofMessages() throws StoreException {
    return select("WHERE length(index_entry) > 0 GROUP BY position");
  }

  /** Adds further chunks of a rejected transaction, from the one with this number. */
  public CompletableFuture<?> addChunks(TxId id, int first, List<byte[]> chunks) {
    return writer.edit(on -> {
      RejectionRows.addChunks(on, id, first, chunks);
      return id;
    });
  }

  /** The size of a transaction of which a complete copy is kept; otherwise 0. */
  public int copySize(TxId id) throws StoreException {
    return reader.query(on -> RejectionRows.copySize(on, id));
  }

  /** A chunk of a copy. It has not been verified. */
  public Optional<byte[]> chunk(TxId id, int number) throws StoreException {
    return reader.query(on -> RejectionRows.chunk(on, id, number));
  }

  /** The next rejections of a subscriber after a position. */
  public List<Rejection> after(String subscriber, long position, int max) throws StoreException {
    return select(
        "WHERE subscriber = ? AND position > ? ORDER BY position LIMIT ?",
        subscriber,
        position,
        max);
  }

  /** The positions of all rejections of a subscriber, in order. */
  public List<Long> positions(String subscriber) throws StoreException {
    return reader.query(on -> RejectionRows.positions(on, subscriber));
  }

  /** Deletes a subscriber's counts of rejections without a copy, if they have this sum. */
  public CompletableFuture<Integer> resetCounts(String subscriber, long sum) {
    return writer.edit(on -> CountedRejectionRows.deleteIfSumIs(on, subscriber, sum));
  }

  /** The first rejection of a subscriber after a position that is being retried. */
  public Optional<Rejection> nextRetry(String subscriber, long position) throws StoreException {
    String clauses =
        "WHERE subscriber = ? AND position > ? AND is_retrying ORDER BY position LIMIT 1";
    return select(clauses, subscriber, position).stream().findFirst();
  }

  /** A subscriber's rejection of a transaction, or of a message in it. */
  public Optional<Rejection> find(String subscriber, TxId id) throws StoreException {
    return select("WHERE subscriber = ? AND hash = ? LIMIT 1", subscriber, id.toBytes()).stream()
        .findFirst();
  }

  /** One rejection for each transaction whose hash begins with these hex digits. */
  public List<Rejection> startingWith(String digits, int max) throws StoreException {
    String clauses = "WHERE instr(hex(hash), upper(?)) = 1 GROUP BY hash LIMIT ?";
    return select(clauses, digits, max);
  }

  private List<Rejection> select(String clauses, Object... values) throws StoreException {
    return reader.query(on -> RejectionRows.select(on, clauses, values));
  }

  /** Counts the rejections of each subscriber that are, or are not, being retried. */
  public Map<String, Integer> counts(boolean isRetrying) throws StoreException {
    return reader.query(on -> RejectionRows.counts(on, isRetrying));
  }

  /** The rejections of all subscribers that have no copy, the highest count first. */
  public List<CountedRejections> counted() throws StoreException {
    return reader.query(CountedRejectionRows::all);
  }

  /** Marks a subscriber's rejections at these positions for a retry, or all. */
  public CompletableFuture<Integer> retry(String subscriber, List<Long> positions) {
    return writer.edit(on -> RejectionRows.retry(on, subscriber, positions));
  }

  /** Deletes a subscriber's rejections at these positions, or all. */
  public CompletableFuture<Integer> discard(String subscriber, List<Long> positions) {
    return writer.edit(on -> RejectionRows.discard(on, subscriber, positions));
  }

  /** Deletes what a subscriber's verdict has rejected, because it accepts it after all. */
  public CompletableFuture<?> withdraw(String subscriber, TxId id) {
    return writer.edit(on -> {
      RejectionRows.withdraw(on, subscriber, id);
      return id;
    });
  }

  /** The rejections of a transaction as verdicts, by subscriber. */
  public List<SubscriberVerdict> verdicts(TxId id) throws StoreException {
    return reader.query(on -> RejectionRows.verdicts(on, id));
  }

  /** Deletes a rejection whose retry has succeeded; false if it was rejected again meanwhile. */
  public CompletableFuture<Boolean> resolve(Rejection retried) {
    return writer.edit(on -> RejectionRows.resolve(on, retried));
  }
}
