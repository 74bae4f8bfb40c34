package dev.sorcha.peer.client;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/**
 * A subscriber whose cursor the node keeps under a name. The node sends a {@linkplain #window
 * window} of transactions beyond the last acknowledged one, and repeats these after an
 * interruption. Any thread may use it. It is immutable: the methods that set an option return a
 * copy.
 */
public final class NamedSubscriber {

  private static final int MIN_WINDOW = 256;
  private static final int MAX_WINDOW = 16_384;
  private static final int DEFAULT_PREFETCH = 32;
  private static final int MAX_PREFETCH = 1_024;
  private static final Duration DEFAULT_ACK_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration MAX_ACK_TIMEOUT = Duration.ofHours(1);
  private static final Duration MAX_RELEASE_DELAY = Duration.ofHours(1);

  /** The node's limit for the reason of a rejection, in characters. */
  private static final int MAX_REASON = 200;

  private final PeerClient client;
  private final NodeCalls.Query query;
  private final FailurePolicy policy;

  /** Whether {@link #accepting} has overridden what {@link #onGap} implies. */
  private final boolean isAcceptChosen;

  private final java.util.function.Consumer<? super Gap> gapListener;
  private final java.util.function.Consumer<? super Throwable> errorListener;

  NamedSubscriber(PeerClient client, String name) {
    this(
        client,
        new NodeCalls.Query(Optional.of(name), -1, "", 0, Duration.ZERO),
        FailurePolicy.retryForever(),
        gap -> {},
        NamedSubscriber::reportUncaught,
        false);
  }

  private NamedSubscriber(
      PeerClient client,
      NodeCalls.Query query,
      FailurePolicy policy,
      java.util.function.Consumer<? super Gap> gapListener,
      java.util.function.Consumer<? super Throwable> errorListener,
      boolean isAcceptChosen) {
    this.isAcceptChosen = isAcceptChosen;

    this.client = client;
    this.query = query;
    this.policy = policy;
    this.gapListener = gapListener;
    this.errorListener = errorListener;
  }

  /** Returns the name. */
  public String name() {
    return query.subscriber().orElseThrow();
  }

  /**
   * Shares the deliveries among all consumers of this name, like a queue, in no particular order.
   * Each consumer holds up to 32 deliveries, and has 30 seconds to acknowledge each.
   */
  public NamedSubscriber shared() {
    return shared(DEFAULT_PREFETCH, DEFAULT_ACK_TIMEOUT);
  }

  /**
   * Shares the deliveries, with other limits than {@link #shared()}.
   *
   * @param prefetch the limit of unacknowledged deliveries of this consumer, 1 to 1,024
   * @param ackTimeout the time after which the node reassigns a delivery, 1 second to 1 hour
   */
  public NamedSubscriber shared(int prefetch, Duration ackTimeout) {
    if (prefetch < 1 || prefetch > MAX_PREFETCH) {
      throw new IllegalArgumentException(
          "prefetch: " + prefetch + " (expected: 1 to " + MAX_PREFETCH + ")");
    }
    if (ackTimeout.toSeconds() < 1 || ackTimeout.compareTo(MAX_ACK_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "ackTimeout: " + ackTimeout + " (expected: 1 second to 1 hour)");
    }
    NodeCalls.Query shared = query.shared(prefetch, Duration.ofSeconds(ackTimeout.toSeconds()));
    return new NamedSubscriber(client, shared, policy, gapListener, errorListener, isAcceptChosen);
  }

  /**
   * Sets where a new name starts, by default at the oldest transaction. A name that the node knows
   * continues at its own cursor.
   *
   * @param cursor 0 for the oldest transaction that the node has. If earlier ones were pruned, the
   *     first delivery has a {@linkplain Delivery#gap gap}
   */
  public NamedSubscriber startAfter(long cursor) {
    return new NamedSubscriber(
        client,
        query.startingAfter(PeerClient.requireCursor(cursor), ""),
        policy,
        gapListener,
        errorListener,
        isAcceptChosen);
  }

  /** Lets a new name start with the next item, and pass over those that the node has. */
  public NamedSubscriber startAtNewest() {
    return new NamedSubscriber(
        client,
        query.startingAfter(NodeCalls.Query.NEWEST, ""),
        policy,
        gapListener,
        errorListener,
        isAcceptChosen);
  }

  /** Lets a new name start with the first item that reached the node at this time or later. */
  public NamedSubscriber startAt(Instant time) {
    return new NamedSubscriber(
        client, query.startingAt(time), policy, gapListener, errorListener, isAcceptChosen);
  }

  /**
   * Reads messages instead of transactions, each as a {@link Delivery} with its {@link
   * Delivery#message}. This suits a program that forwards both kinds; {@link Topic#subscriber} is
   * simpler for others.
   *
   * @param patterns as for {@link Peer#topic}
   * @param withStrangers as for {@link Topic#withStrangers}
   */
  public NamedSubscriber topics(String patterns, boolean withStrangers) {
    Topic topic = client.topic(patterns);
    return topics(withStrangers ? topic.withStrangers() : topic);
  }

  /**
   * Does the same for the messages that a topic selects, with its {@linkplain Topic#fromOrigins
   * filters}.
   */
  public NamedSubscriber topics(Topic selection) {
    return new NamedSubscriber(
        client, selection.selectedBy(query), policy, gapListener, errorListener, isAcceptChosen);
  }

  /**
   * Also reads the {@linkplain Delivery#isEnvelope envelopes}, which carry the messages of topics.
   */
  public NamedSubscriber withEnvelopes() {
    return with(query.terms().withEnvelopes(true));
  }

  /** Reads no envelopes, which is the default. */
  public NamedSubscriber withoutEnvelopes() {
    return with(query.terms().withEnvelopes(false));
  }

  /**
   * Lets the node only count the rejected messages beyond their origin's share, so that one origin
   * cannot stop this subscriber. Those cannot be retried. By default, a consumer waits for an
   * operator once the node has no room for copies.
   */
  public NamedSubscriber countExcessRejections() {
    return with(query.terms().countingExcess());
  }

  /**
   * Sets what the node does not keep from this reader, whatever {@link #onGap} implies. By default
   * it counts expired messages, sets late and retired ones aside for an operator, and suspends the
   * subscriber at a loss of its unread items.
   */
  public NamedSubscriber accepting(Accept... kinds) {
    return new NamedSubscriber(
        client,
        query.with(query.terms().accepting(List.of(kinds))),
        policy,
        gapListener,
        errorListener,
        true);
  }

  NamedSubscriber alsoAccepting(Accept... kinds) {
    return with(query.terms().alsoAccepting(kinds));
  }

  boolean accepts(Accept kind) {
    return query.terms().accepted().contains(kind);
  }

  private NamedSubscriber with(NodeCalls.Terms terms) {
    return new NamedSubscriber(
        client, query.with(terms), policy, gapListener, errorListener, isAcceptChosen);
  }

  /** Sets what {@link #consume} does when the handler throws. By default it retries for ever. */
  public NamedSubscriber onFailure(FailurePolicy failurePolicy) {
    return new NamedSubscriber(
        client,
        query,
        Objects.requireNonNull(failurePolicy),
        gapListener,
        errorListener,
        isAcceptChosen);
  }

  /**
   * Sets a listener that {@link #consume} calls before each attempt at a delivery that follows a
   * gap. If it throws, the attempt has failed. Gaps are logged in any case. A subscriber with this
   * listener accepts a {@linkplain Accept#LOSS loss}, instead of staying suspended.
   *
   * <p>If nothing follows a gap yet, the listener gets it at once, also from {@link #deliveries}.
   * In topics, that replaces the later calls.
   */
  public NamedSubscriber onGap(java.util.function.Consumer<? super Gap> listener) {
    return new NamedSubscriber(
        client,
        isAcceptChosen ? query : query.with(query.terms().alsoAccepting(Accept.LOSS)),
        policy,
        Objects.requireNonNull(listener),
        errorListener,
        isAcceptChosen);
  }

  /**
   * Sets a listener for the error that ends a {@linkplain #consume consumer} while no thread is in
   * {@link Consumer#await}. It runs after the consumer has stopped, so it may end the application.
   * By default the error goes to the uncaught exception handler.
   */
  public NamedSubscriber onFatalError(java.util.function.Consumer<? super Throwable> listener) {
    return new NamedSubscriber(
        client, query, policy, gapListener, Objects.requireNonNull(listener), isAcceptChosen);
  }

  static void reportUncaught(Throwable error) {
    Thread thread = Thread.currentThread();
    thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
  }

  void reportGap(Gap gap) {
    gapListener.accept(gap);
  }

  void reportFatal(Throwable error) {
    errorListener.accept(error);
  }

  /**
   * Passes each delivery to a handler, on a thread of its own, and acknowledges it in the
   * background when the handler returns. If the handler throws an exception, the {@linkplain
   * #onFailure policy} applies; an {@link Error} ends the consumer. It continues after a lost
   * connection or a restart of the node, and waits while it is suspended, as {@link #deliveries}
   * does.
   *
   * <p>Returns after the first attempt to connect. If the node was reachable, the consumer gets
   * everything that is submitted from then on.
   *
   * @throws IllegalStateException if the client is closed
   */
  public Consumer consume(DeliveryHandler handler) {
    Objects.requireNonNull(handler, "handler");
    return client.start(
        new RunningConsumer(
            this,
            client.source(query),
            client.acknowledger(name(), query.isShared()),
            new DeliveryQueue(query),
            policy,
            handler));
  }

  /**
   * Returns the deliveries after the last acknowledged one; for a new name, all that the node has.
   * Unless both are shared, a second reader of the same name ends the first one with {@link
   * PeerException.SubscriberTaken}. A suspended subscriber waits until an operator resumes it,
   * unless it {@linkplain #accepting accepts} the loss. That needs a token that may resume it. The
   * bytes of some deliveries may be missing then, and the next delivery has the {@linkplain
   * Delivery#gap gap}.
   */
  public Flow.Publisher<Delivery> deliveries() {
    return client.publisher(query, gapListener);
  }

  /**
   * Returns the deliveries after the last acknowledged one.
   *
   * @param cursor beginning for a new name; 0 for the first transaction that the node has
   */
  public Flow.Publisher<Delivery> deliveriesAfter(long cursor) {
    return startAfter(cursor).deliveries();
  }

  /**
   * Acknowledges a delivery and, unless this subscriber is shared, all before it. Many calls become
   * few requests, so a reader may acknowledge each delivery. {@link Peer#close} waits for them.
   *
   * @return completes when the node has the cursor on its disk. Fails with {@link
   *     PeerException.NotSent} if the node restarted meanwhile: it sends the delivery again.
   */
  public CompletionStage<Void> acknowledge(long sequence) {
    return acknowledge(sequence, OptionalLong.empty());
  }

  /**
   * Works like {@link #acknowledge(long)}, but cannot undo a rewind that came after the delivery.
   * The node then treats the delivery as not sent, and sends it again.
   */
  public CompletionStage<Void> acknowledge(Delivery delivery) {
    return acknowledge(delivery.sequence(), OptionalLong.of(delivery.rewoundAt()));
  }

  private CompletionStage<Void> acknowledge(long sequence, OptionalLong rewoundAt) {
    return client
        .acknowledger(name(), query.isShared())
        .acknowledge(sequence, rewoundAt)
        .minimalCompletionStage();
  }

  CompletableFuture<Boolean> extend(long sequence) {
    return client.extend(name(), sequence);
  }

  CompletionStage<Void> changeTopics() {
    return client.changeTopics(name(), query.topics(), query.withStrangers());
  }

  /**
   * Fixes how many deliveries the node sends beyond the last acknowledged one, and so the most that
   * a crash repeats. By default these are 256, plus as many as were acknowledged in the last
   * second, up to 16,384. A shared subscriber ignores it.
   *
   * @param deliveries 256 to 16,384
   */
  public NamedSubscriber window(int deliveries) {
    if (deliveries < MIN_WINDOW || deliveries > MAX_WINDOW) {
      throw new IllegalArgumentException(
          "window: " + deliveries + " (expected: " + MIN_WINDOW + " to " + MAX_WINDOW + ")");
    }
    return new NamedSubscriber(
        client, query.withWindow(deliveries), policy, gapListener, errorListener, isAcceptChosen);
  }

  /**
   * A part of the window stays free, so that the stream continues during the request.
   *
   * @param previous the number of deliveries that the last request acknowledged
   */
  int maxDeferredAcknowledgements(int previous) {
    if (query.isShared()) {
      return 0;
    }
    return query.window() == NodeCalls.Query.AUTO_WINDOW
        ? Math.min(MIN_WINDOW / 2 + previous, MAX_WINDOW / 2)
        : query.window() / 2;
  }

  boolean isShared() {
    return query.isShared();
  }

  /** Gives a shared delivery back to the node, which holds it for up to an hour. */
  CompletableFuture<?> release(long sequence, Duration delay) {
    return client.release(
        name(), sequence, delay.compareTo(MAX_RELEASE_DELAY) > 0 ? MAX_RELEASE_DELAY : delay);
  }

  /** Withdraws this subscriber's {@linkplain #reject(String, String) rejecting verdict}. */
  public CompletionStage<Void> accept(String hash) {
    return client.judge(hash, new Verdict(name(), true, ""));
  }

  /**
   * Sets a transaction aside until an operator retries or discards it. This does not acknowledge
   * the delivery.
   *
   * @param reason is cut to 200 characters
   */
  public CompletionStage<Void> reject(String hash, String reason) {
    return client.judge(hash, new Verdict(name(), false, shortened(reason)));
  }

  /**
   * Gives up on a delivery. The node keeps it, and warns of it, until an operator retries or
   * discards it. A transaction for which the node has no room is only counted, if the token has the
   * right {@code submit}.
   */
  public CompletionStage<Void> reject(Delivery delivery, String reason) {
    if (delivery.message().isPresent()) {
      return client.reject(
          name(), delivery.sequence(), shortened(reason), query.terms().countsExcess());
    }
    return client
        .judge(delivery.hash(), new Verdict(name(), false, shortened(reason)))
        .exceptionallyCompose(failure ->
            Api.refusal(failure) instanceof PeerException.MissingRight
                ? client.reject(
                    name(), delivery.sequence(), shortened(reason), query.terms().countsExcess())
                : CompletableFuture.failedFuture(failure));
  }

  /**
   * Lets the node count a message that has {@linkplain Message#isExpired expired} since it was
   * sent. Acknowledge it afterwards. {@link TopicSubscriber#consume} does both by itself.
   */
  public CompletionStage<Void> reportExpired(Delivery delivery) {
    return client.countExpired(name(), delivery.sequence());
  }

  /**
   * Tells the node's operators why a delivery cannot be handled. {@link #consume} does this by
   * itself.
   *
   * @param error is cut to 200 characters
   * @return whether the delivery still needs an attempt; false after an operator has skipped it
   */
  public CompletionStage<Boolean> reportFailure(Delivery delivery, String error) {
    return report(delivery.sequence(), error).minimalCompletionStage();
  }

  CompletableFuture<Boolean> report(long sequence, String error) {
    return client.reportFailure(name(), sequence, shortened(error));
  }

  static String shortened(String reason) {
    int end = Math.min(reason.length(), MAX_REASON);
    if (end > 0 && Character.isHighSurrogate(reason.charAt(end - 1))) {
      end--;
    }
    return reason.substring(0, end);
  }
}
