package dev.sorcha.peer.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/**
 * An application's connection to a node. {@link PeerClient} reaches a node over HTTP; an embedded
 * node and the nodes of a test network return one from {@code connect()}. Any thread may use it.
 *
 * <pre>{@code
 * try (Consumer billing = peer.subscriber("billing").consume(delivery -> handle(delivery.bytes()))) {
 *   billing.await();
 * }
 * }</pre>
 *
 * <p>Calls are retried while the node is away or overloaded, and fail with a {@link PeerException}.
 * Handlers and callbacks never run on a thread of the node. Later versions may add methods.
 */
public interface Peer extends AutoCloseable {

  /**
   * Submits a transaction of 1 byte to 10 MiB. Blocks while 64 MiB wait for the node. The node
   * stores the submissions of one thread in their order, except that a smaller one may pass one
   * that has to wait for room in a full outbox. Submissions with different trace contexts travel
   * separately, in no order.
   *
   * @param transaction any bytes; the caller may change the array afterwards
   * @return completes when the node has the transaction on its disk. Fails with the {@link
   *     PeerException} that names the refusal. After a {@linkplain PeerException#isTemporary
   *     temporary} one the outcome is unknown, and submitting the same bytes again is safe.
   */
  CompletionStage<Receipt> submit(byte[] transaction);

  /**
   * Submits a transaction and waits until other nodes have it on disk. If the wait times out, the
   * transaction is still accepted, and {@link Receipt#reached} is false.
   */
  CompletionStage<Receipt> submit(byte[] transaction, Wait wait);

  /**
   * Submits a transaction as part of the application's trace.
   *
   * @param traceparent a W3C trace context; empty for none
   */
  CompletionStage<Receipt> submit(byte[] transaction, Wait wait, String traceparent);

  /**
   * Returns the bytes of a transaction, also from linked peers; empty if none of them has it.
   *
   * @param hash 64 hex digits
   */
  CompletionStage<Optional<byte[]>> find(String hash);

  /** Returns how far a transaction has come; empty if the node does not know it. */
  CompletionStage<Optional<TransactionStatus>> status(String hash);

  /**
   * Returns all transactions after a cursor, in the node's order, and then each further one as it
   * comes. An application that saves the {@link Delivery#sequence} of the last handled delivery
   * misses nothing across restarts. The publisher has no end. It fails with {@link
   * PeerException.CursorTooOld} if the node has deleted or lost later transactions; a {@linkplain
   * #subscriber named subscriber} keeps them from expiring. If {@code onNext} throws, the
   * subscription ends with {@code onError}.
   *
   * @param cursor last sequence that the application has handled; 0 for the beginning
   */
  Flow.Publisher<Delivery> deliveriesAfter(long cursor);

  /**
   * Returns all transactions after a cursor, like {@link #deliveriesAfter(long)}. It also fails
   * with {@link PeerException.CursorAhead} if the node has another transaction at the cursor, as it
   * may after its disk was set back.
   *
   * @param hash the {@link Delivery#hash} of the delivery at the cursor
   */
  Flow.Publisher<Delivery> deliveriesAfter(long cursor, String hash);

  /**
   * Works like {@link #deliveriesAfter(long)}, and also returns the {@linkplain Delivery#isEnvelope
   * envelopes}, which carry the messages of topics.
   */
  Flow.Publisher<Delivery> deliveriesWithEnvelopesAfter(long cursor);

  /**
   * Starts to judge, on a thread of its own, each transaction before the node stores it. The node
   * needs the setting {@code TransactionDistribution.Validate}, and the token the right {@code
   * validate}. It continues after restarts of the node. An error that ends it goes to {@link
   * Consumer#await}, or else to the uncaught exception handler.
   */
  default Consumer validate(Validator validator) {
    return validate(validator, NamedSubscriber::reportUncaught);
  }

  /**
   * Validates in the same way.
   *
   * @param onFatalError gets the error that ends it while no thread is in {@link Consumer#await}
   */
  Consumer validate(
      Validator validator, java.util.function.Consumer<? super Throwable> onFatalError);

  /**
   * Returns a subscriber whose cursor the node keeps.
   *
   * @param name 1 to 64 of {@code a-z}, {@code 0-9}, {@code .}, {@code _} and {@code -}
   */
  NamedSubscriber subscriber(String name);

  /**
   * Returns a topic, whose messages have a sender and an order.
   *
   * @param patterns a name such as {@code stock.eu}. For reading it may also be a prefix such as
   *     {@code stock.*}, {@code *} for all, or several of these with commas
   */
  Topic topic(String patterns);

  /**
   * Returns the topics that the node keeps and the token may read, ordered by name. Beyond 10,000
   * pairs of topic and origin, it leaves out the longest idle ones. {@link #topics(String, String,
   * int)} reaches them all.
   */
  CompletionStage<List<TopicStatistics>> topics();

  /**
   * Returns a page of those topics.
   *
   * @param patterns as for {@link #topic}
   * @param after {@link TopicPage#next} of the previous page; empty for the first one
   * @param limit the most topics, from 1 to 1,000
   */
  CompletionStage<TopicPage> topics(String patterns, String after, int limit);

  /**
   * Returns the node's own table of values in a topic.
   *
   * @param topic one name, such as {@code all.prices}
   */
  Values values(String topic);

  /**
   * Returns the node's copy of an origin's table, for reading.
   *
   * @param origin the certified name of a member, or a full ID
   */
  Values values(String topic, String origin);

  /** Returns the node's subscribers, ordered by name. */
  CompletionStage<List<SubscriberStatus>> subscribers();

  /** Removes a subscriber with its cursor, and ends its consumers. */
  CompletionStage<Void> removeSubscriber(String name);

  /** Removes a subscriber, and returns what it had left. */
  default CompletionStage<Optional<RemovedSubscriber>> removeSubscriberWithReport(String name) {
    return removeSubscriber(name).thenApply(removed -> Optional.empty());
  }

  /** Returns the 200 oldest dead letters. */
  default CompletionStage<List<DeadLetterEntry>> deadLetters() {
    return deadLetters(0);
  }

  /** Returns up to 200 dead letters after this {@linkplain DeadLetterEntry#sequence sequence}. */
  CompletionStage<List<DeadLetterEntry>> deadLetters(long after);

  /** Returns a dead letter to the outbox. The result is false if there is no such dead letter. */
  CompletionStage<Boolean> retryDeadLetter(String hash);

  /** Discards a dead letter. The result is false if there is no such dead letter. */
  CompletionStage<Boolean> discardDeadLetter(String hash);

  /**
   * Returns the node's health. This call is not retried, so it fails at once if the node is away.
   */
  CompletionStage<Health> health();

  /**
   * Ends all consumers and subscriptions. Waits up to ten seconds in all for deliveries that are
   * being handled, and for acknowledgements and submissions on their way. Calls that are still open
   * then fail with a {@link java.util.concurrent.CancellationException}, and later ones with an
   * {@link IllegalStateException}. A warning names the number of messages and transactions among
   * them. The node keeps running.
   *
   * @throws IllegalStateException after closing, if a message or transaction has no receipt, and
   *     the application has used neither its stage nor that of a {@linkplain Topic#flush flush}
   *     that failed with it
   */
  @Override
  void close();
}
