package dev.sorcha.peer.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The calls that reach a node, over HTTP or inside its process. Retries, batching and consumers are
 * built on top of it. <b>It is not meant for applications, and may change in any version.</b>
 *
 * <p>A call that returns a future does not block. It fails with a {@link PeerException}, and never
 * completes on a thread of the node.
 */
public interface NodeCalls {

  /** Returns a peer that uses a transport, and retries each call for up to two minutes. */
  static Peer connect(NodeCalls calls) {
    return new PeerClient(calls, new Retrier(Retrier.DEFAULT_TIMEOUT));
  }

  /** Submits one transaction of any size. An empty trace context means none. */
  CompletableFuture<Receipt> submit(byte[] transaction, Wait wait, String traceparent);

  /**
   * Submits up to 1 MiB of transactions, and returns a completed future for each.
   *
   * @param onStored may run before a wait for copies, if none needs another attempt. It must not
   *     block
   */
  CompletableFuture<List<CompletableFuture<Receipt>>> submitAll(
      List<byte[]> transactions, Wait wait, String traceparent, Runnable onStored);

  /** Publishes messages, all or none, and returns the receipt of the first. */
  CompletableFuture<PublishReceipt> publish(
      String topic, List<OutgoingMessage> messages, String key, Wait wait);

  /** Messages that share an idempotency key, and are published all or none. */
  record Group(String key, List<OutgoingMessage> messages) {}

  /** Messages of one topic, which are published in order up to the first failure. */
  record Batch(String topic, List<Group> groups) {}

  /** The receipts of the first messages of a batch, and a refusal if those are not all. */
  record Outcome(List<PublishReceipt> receipts, Optional<PeerException> refusal) {}

  /**
   * Publishes batches of different topics, and returns an outcome for each.
   *
   * @param onStored gets the outcomes before a wait for copies, and must not block
   */
  CompletableFuture<List<Outcome>> publishAll(
      List<Batch> batches, Wait wait, java.util.function.Consumer<List<Outcome>> onStored);

  /** Lists the topics. */
  CompletableFuture<List<TopicStatistics>> topics();

  /** Lists a page of the topics. */
  CompletableFuture<TopicPage> topicPage(String patterns, String after, int limit);

  /** Replaces the node's own table of values. The last known version is 0 if there is none. */
  CompletableFuture<ValuesReceipt> replaceValues(
      String topic, Map<String, byte[]> values, long knownVersion);

  /** Changes the node's own table of values. An empty Optional deletes its key. */
  CompletableFuture<ValuesReceipt> updateValues(
      String topic, Map<String, Optional<byte[]>> changes);

  /**
   * Returns a table of values, or fails with {@link PeerException.TableUnknown}.
   *
   * @param origin empty for the node itself
   * @param key the only key to return; empty for all
   */
  CompletableFuture<ValueTable> readValues(String topic, String origin, String key);

  /**
   * Waits some seconds for a table to change or to be confirmed. It fails like {@link #readValues}.
   *
   * @param seen the last state, whose values are ignored; empty to wait for an unknown table
   * @return empty if there is no news
   */
  CompletableFuture<Optional<TableUpdate>> watchValues(
      String topic, String origin, Optional<ValueTable> seen);

  /**
   * A new state of a table.
   *
   * @param isWhole if false, its values and the deleted keys are changes to the seen state
   */
  record TableUpdate(ValueTable table, boolean isWhole, List<String> deleted) {}

  /** Reports the error of a handler, and returns whether the item still needs an attempt. */
  default CompletableFuture<Boolean> reportFailure(String subscriber, long sequence, String error) {
    return CompletableFuture.completedFuture(true);
  }

  /** Lets the node keep an item that a subscriber cannot handle. */
  default CompletableFuture<?> reject(String subscriber, long position, String reason) {
    return reject(subscriber, position, reason, false);
  }

  /** Does the same, and may let the node only count the item if its origin has used its share. */
  CompletableFuture<?> reject(
      String subscriber, long position, String reason, boolean countsExcess);

  /** Returns the bytes of a transaction, or fails with {@link PeerException.NotFound}. */
  CompletableFuture<byte[]> find(String hash);

  /** Returns the status of a transaction, or fails with {@link PeerException.NotFound}. */
  CompletableFuture<TransactionStatus> status(String hash);

  /** Opens a stream of deliveries. Blocks, and throws a {@link PeerException} if that fails. */
  Source open(Query query);

  /** Moves the cursor of an exclusive subscriber. */
  CompletableFuture<?> acknowledge(String subscriber, long sequence);

  /** Moves it unless there was a rewind after the delivery with this {@link Delivery#rewoundAt}. */
  default CompletableFuture<?> acknowledge(
      String subscriber, long sequence, OptionalLong rewoundAt) {
    return acknowledge(subscriber, sequence);
  }

  /** Acknowledges individual deliveries of a shared subscriber. */
  CompletableFuture<?> acknowledgeEach(String subscriber, List<Long> sequences);

  /**
   * Acknowledges them unless there was a rewind after the deliveries with this {@link
   * Delivery#rewoundAt}.
   */
  default CompletableFuture<?> acknowledgeEach(
      String subscriber, List<Long> sequences, OptionalLong rewoundAt) {
    return acknowledgeEach(subscriber, sequences);
  }

  /** Gives a delivery of a shared subscriber back. The node offers it again after the delay. */
  CompletableFuture<?> release(String subscriber, long sequence, Duration delay);

  /** Restarts the timeout of a shared delivery, and returns whether a worker still has it. */
  default CompletableFuture<Boolean> extend(String subscriber, long sequence) {
    return CompletableFuture.completedFuture(true);
  }

  /** Changes the topics of a subscriber. */
  CompletableFuture<?> changeTopics(String subscriber, String topics, boolean withStrangers);

  /** Records a verdict on a transaction. */
  CompletableFuture<?> judge(String hash, Verdict verdict);

  /** A validator's result. {@code FAILED} means that it cannot process the transaction. */
  record Judgement(String hash, Kind kind, String reason) {

    /** The results. */
    public enum Kind {
      VALID,
      INVALID,
      FAILED
    }
  }

  /** A transaction that waits for its verdict. One above 1 MiB comes without its bytes. */
  record Unjudged(String hash, Candidate.Source source, Optional<byte[]> bytes) {}

  /** Gives verdicts, and waits up to a second for the oldest transactions without one. */
  CompletableFuture<List<Unjudged>> exchangeVerdicts(List<Judgement> verdicts, int limit);

  /** Returns the bytes of such a transaction, or fails with {@link PeerException.NotFound}. */
  CompletableFuture<byte[]> findUnjudged(String hash);

  /** Tells the node that a subscriber has learned of a gap that no delivery follows yet. */
  CompletableFuture<?> confirmGap(String subscriber, long through);

  /** Lets the node count a message that has expired since it was sent. */
  CompletableFuture<?> countExpired(String subscriber, long position);

  /** Lists the subscribers. */
  CompletableFuture<List<SubscriberStatus>> subscribers();

  /** Removes a subscriber. */
  CompletableFuture<?> removeSubscriber(String subscriber);

  /** Removes a subscriber, and returns what it had left if the node says so. */
  default CompletableFuture<Optional<RemovedSubscriber>> removeSubscriberWithReport(
      String subscriber) {
    return removeSubscriber(subscriber).thenApply(removed -> Optional.empty());
  }

  /** Returns the page of dead letters after a sequence. */
  CompletableFuture<List<DeadLetterEntry>> deadLetters(long after);

  /** Returns a dead letter to the outbox, and reports whether it existed. */
  CompletableFuture<Boolean> retryDeadLetter(String hash);

  /** Discards a dead letter, and reports whether it existed. */
  CompletableFuture<Boolean> discardDeadLetter(String hash);

  /** Returns the node's health. */
  CompletableFuture<Health> health();

  /** Called when the client has closed. */
  default void onClientClosed() {}

  /**
   * What a reader wants beyond the default.
   *
   * @param countsExcess whether the node only counts rejections beyond their origin's share
   * @param withEnvelopes whether a reader of transactions also gets those that carry messages
   */
  record Terms(Set<Accept> accepted, boolean countsExcess, boolean withEnvelopes) {

    static final Terms DEFAULT = new Terms(Set.of(), false, false);

    /** Copies the set. */
    public Terms {
      accepted = Set.copyOf(accepted);
    }

    Terms accepting(Collection<Accept> kinds) {
      return new Terms(Set.copyOf(kinds), countsExcess, withEnvelopes);
    }

    Terms alsoAccepting(Accept... kinds) {
      return accepting(Stream.concat(accepted.stream(), Stream.of(kinds)).toList());
    }

    Terms countingExcess() {
      return new Terms(accepted, true, withEnvelopes);
    }

    Terms withEnvelopes(boolean areWanted) {
      return new Terms(accepted, countsExcess, areWanted);
    }

    /** Returns the names of what the reader accepts. */
    public List<String> words() {
      return accepted.stream().sorted().map(Accept::word).toList();
    }
  }

  /**
   * Selects the deliveries of a stream.
   *
   * @param subscriber the name under which the node keeps the cursor; empty if the reader keeps it
   * @param after the reader's cursor, or that of a new subscriber; -1 if none was chosen, or {@link
   *     #NEWEST}
   * @param afterHash the hash at the reader's own cursor; may be empty
   * @param prefetch the limit of unacknowledged deliveries of a shared stream; 0 if not shared
   * @param ackTimeout the time after which the node reassigns a delivery of a shared stream
   * @param topics the patterns and conditions of a reader of messages; empty for transactions
   * @param withStrangers whether it also wants messages of keys that were never allowed to publish
   *     them
   * @param since the time at which a new subscriber starts, instead of {@code after}
   * @param window the limit of unacknowledged deliveries of a subscriber that is not shared, or
   *     {@link #AUTO_WINDOW}
   */
  record Query(
      Optional<String> subscriber,
      long after,
      String afterHash,
      int prefetch,
      Duration ackTimeout,
      String topics,
      boolean withStrangers,
      Optional<Instant> since,
      int window,
      Terms terms) {

    /** The value of {@code after} for a start with the next item. */
    public static final long NEWEST = -2;

    /** The value of {@code window} that lets the node adapt it to the reader. */
    public static final int AUTO_WINDOW = 0;

    /** Selects transactions. */
    public Query(
        Optional<String> subscriber,
        long after,
        String afterHash,
        int prefetch,
        Duration ackTimeout) {
      this(
          subscriber,
          after,
          afterHash,
          prefetch,
          ackTimeout,
          "",
          false,
          Optional.empty(),
          AUTO_WINDOW,
          Terms.DEFAULT);
    }

    Query with(Terms other) {
      return new Query(
          subscriber,
          after,
          afterHash,
          prefetch,
          ackTimeout,
          topics,
          withStrangers,
          since,
          window,
          other);
    }

    Query shared(int limit, Duration timeout) {
      return new Query(
          subscriber,
          after,
          afterHash,
          limit,
          timeout,
          topics,
          withStrangers,
          since,
          window,
          terms);
    }

    Query reading(String patterns, boolean strangers) {
      return new Query(
          subscriber,
          after,
          afterHash,
          prefetch,
          ackTimeout,
          patterns,
          strangers,
          since,
          window,
          terms);
    }

    Query withWindow(int messages) {
      return new Query(
          subscriber,
          after,
          afterHash,
          prefetch,
          ackTimeout,
          topics,
          withStrangers,
          since,
          messages,
          terms);
    }

    /** Whether several streams share the subscriber's deliveries. */
    public boolean isShared() {
      return prefetch > 0;
    }

    Query startingAfter(long sequence, String hash) {
      return new Query(
          subscriber,
          sequence,
          hash,
          prefetch,
          ackTimeout,
          topics,
          withStrangers,
          Optional.empty(),
          window,
          terms);
    }

    Query startingAt(Instant time) {
      return new Query(
          subscriber,
          -1,
          "",
          prefetch,
          ackTimeout,
          topics,
          withStrangers,
          Optional.of(time),
          window,
          terms);
    }
  }

  /** The deliveries of one connection. One thread reads, and any thread may close it. */
  interface Source extends AutoCloseable {

    /**
     * Returns up to {@code max} deliveries. Blocks for some seconds; empty if nothing came.
     *
     * @throws PeerException if the node refuses or is silent
     */
    List<Delivery> next(long max);

    /**
     * Checks that the node has not ended the stream, without waiting or fetching bytes. The reading
     * thread calls it while it has no room for deliveries.
     *
     * @throws PeerException with the reason for the end
     */
    default void requireOpen() {}

    /** Returns the gap after the last message that was read, as long as no message follows it. */
    default Optional<Gap> pendingGap() {
      return Optional.empty();
    }

    /**
     * Returns the cursor after the withheld items that follow the last delivery, or 0 if there are
     * none, or if a new stream from there would not report their gap.
     */
    default long passedThrough() {
      return 0;
    }

    @Override
    void close();
  }
}
