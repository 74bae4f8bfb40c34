package dev.sorcha.peer.client;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A subscriber of messages whose cursor the node keeps. It works like a {@link NamedSubscriber},
 * whose methods describe the options. It is immutable: the methods that set one return a copy.
 */
public final class TopicSubscriber {

  private static final Logger LOG = System.getLogger(PeerClient.class.getName());

  private final NamedSubscriber named;
  private final Map<Accept, MessageHandler> handlers;

  TopicSubscriber(NamedSubscriber named) {
    this(named, Map.of());
  }

  private TopicSubscriber(NamedSubscriber named, Map<Accept, MessageHandler> handlers) {
    this.named = named;
    this.handlers = handlers;
  }

  /** Shares the messages among all consumers of this name. They then have no order. */
  public TopicSubscriber shared() {
    return new TopicSubscriber(named.shared(), handlers);
  }

  /** Shares the messages, with other limits than {@link #shared()}. */
  public TopicSubscriber shared(int prefetch, Duration ackTimeout) {
    return new TopicSubscriber(named.shared(prefetch, ackTimeout), handlers);
  }

  /**
   * Fixes the {@linkplain NamedSubscriber#window window}.
   *
   * @param messages 256 to 16,384
   */
  public TopicSubscriber window(int messages) {
    return new TopicSubscriber(named.window(messages), handlers);
  }

  /** Lets a new name start with the next message, and pass over those that the node has. */
  public TopicSubscriber startAtNewest() {
    return new TopicSubscriber(named.startAtNewest(), handlers);
  }

  /** Sets where a new name starts. By default, and with 0, it starts at the oldest message. */
  public TopicSubscriber startAfter(long position) {
    return new TopicSubscriber(named.startAfter(position), handlers);
  }

  /** Lets a new name start with the first message that reached the node at this time or later. */
  public TopicSubscriber startAt(Instant time) {
    return new TopicSubscriber(named.startAt(time), handlers);
  }

  /** Sets what happens when a handler throws. The node keeps a copy of each rejected message. */
  public TopicSubscriber onFailure(FailurePolicy policy) {
    return new TopicSubscriber(named.onFailure(policy), handlers);
  }

  /**
   * Lets the node only count the rejected messages beyond their origin's share, including those
   * that it sets aside; see {@link NamedSubscriber#countExcessRejections}.
   */
  public TopicSubscriber countExcessRejections() {
    return new TopicSubscriber(named.countExcessRejections(), handlers);
  }

  /**
   * Sets a listener for gaps, which does not wait for a later message. {@link Message#missing}
   * reaches the handler. With a listener, the subscriber continues after a loss of its messages.
   * Without one, it stays suspended until an operator resumes it.
   */
  public TopicSubscriber onGap(java.util.function.Consumer<? super Gap> listener) {
    return new TopicSubscriber(named.onGap(listener), handlers);
  }

  /** Sets a listener for the error that ends a consumer while no thread awaits it. */
  public TopicSubscriber onFatalError(java.util.function.Consumer<? super Throwable> listener) {
    return new TopicSubscriber(named.onFatalError(listener), handlers);
  }

  /**
   * Sets the handler for messages that come after newer ones, and so must not overwrite state.
   * Without one, the node sets them aside with a copy, and tells its operator. If the operator then
   * retries them, the ordinary handler gets them, and must check their {@link Message#order}.
   */
  public TopicSubscriber onLate(MessageHandler handler) {
    return on(Accept.LATE, handler);
  }

  /**
   * Sets the handler for messages whose key was {@linkplain Message.KeyStatus#RETIRED retired},
   * which a thief may have signed. Without one, the node sets them aside like late ones. One that
   * is also late needs {@link #onLate}, too.
   */
  public TopicSubscriber onRetired(MessageHandler handler) {
    return on(Accept.RETIRED, handler);
  }

  /**
   * Sets the handler for {@linkplain Message#isExpired expired} messages, which reach neither the
   * ordinary handler nor that of {@link #onLate}. The check precedes every attempt, so an earlier
   * attempt at the same message may have failed. Without this handler, the node only counts them.
   */
  public TopicSubscriber onExpired(MessageHandler handler) {
    return on(Accept.EXPIRED, handler);
  }

  private TopicSubscriber on(Accept kind, MessageHandler handler) {
    Map<Accept, MessageHandler> all = new HashMap<>(handlers);
    all.put(kind, handler);
    return new TopicSubscriber(named.alsoAccepting(kind), Map.copyOf(all));
  }

  /** Also accepts these. The ordinary handler gets such messages if they have none of their own. */
  public TopicSubscriber accepting(Accept... kinds) {
    return new TopicSubscriber(named.alsoAccepting(kinds), handlers);
  }

  /**
   * Lets the node's subscriber of this name read these topics from its cursor on, and ends the
   * consumers of other topics. It does nothing if the name is new or the topics are the same, so an
   * application may call it at every start.
   */
  public CompletionStage<Void> changeTopics() {
    return named.changeTopics();
  }

  /** Passes each message to a handler, in order, like {@link NamedSubscriber#consume}. */
  public Consumer consume(MessageHandler handler) {
    Objects.requireNonNull(handler, "handler");
    return named.consume(delivery -> dispatch(delivery, handler));
  }

  private void dispatch(Delivery delivery, MessageHandler handler) throws Exception {
    Message message = delivery.message().orElseThrow();
    if (!message.missing().isEmpty()) {
      LOG.log(Level.WARNING, "{0} lacks {1} before {2}", named.name(), message.missing(), message);
    }
    boolean isExpired = message.isExpired();
    if (isExpired && !named.accepts(Accept.EXPIRED)) {
      throw new RunningConsumer.Expired();
    }
    handlerOf(Accept.EXPIRED, isExpired)
        .or(() -> handlerOf(Accept.RETIRED, message.keyStatus() == Message.KeyStatus.RETIRED))
        .or(() -> handlerOf(Accept.LATE, message.order() != Message.Order.NEXT))
        .orElse(handler)
        .handle(message);
  }

  private Optional<MessageHandler> handlerOf(Accept kind, boolean applies) {
    return applies ? Optional.ofNullable(handlers.get(kind)) : Optional.empty();
  }
}
