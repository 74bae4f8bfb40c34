package dev.sorcha.peer.sinks;

import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;

/**
 * Deliveries between the client's thread, which waits while this is full, and that of the sink. It
 * is full with 8 MiB, or one larger transaction.
 */
final class Inbox implements Flow.Subscriber<Delivery>, AutoCloseable {

  private static final long MAX_BYTES = 8 << 20;

  /** Time after which {@link #take} returns without a delivery. */
  private static final long IDLE_MILLIS = 1_000;

  private final Deque<Delivery> waiting = new ArrayDeque<>();
  private long bytes;
  private Optional<Throwable> failure = Optional.empty();
  private Optional<Flow.Subscription> subscription = Optional.empty();
  private boolean closed;
  private long rewoundAt;
  private boolean hasMoved;

  /** The sequence of the latest delivery that was no retry. */
  private long lastSequence;

  /** Returns the next deliveries, wherever their deadlines are. */
  List<Delivery> take(int max) throws InterruptedException {
    return take(max, max);
  }

  /**
   * Returns the next deliveries; none if nothing came for a second. A retry comes alone, and a move
   * drops the deliveries that were waiting.
   *
   * @param maxExpiring the number of first places that may have a message with a deadline
   * @throws RuntimeException the node's refusal to deliver more
   */
  synchronized List<Delivery> take(int max, int maxExpiring) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(IDLE_MILLIS);
    for (long left = IDLE_MILLIS; left > 0 && waiting.isEmpty() && failure.isEmpty(); ) {
      wait(left);
      left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
    }
    if (waiting.isEmpty() && failure.isPresent()) {
      throw failure.get() instanceof RuntimeException refusal
          ? refusal
          : new IllegalStateException(failure.get());
    }
    hasMoved = false;
    List<Delivery> taken = new ArrayList<>();
    while (!waiting.isEmpty()
        && taken.size() < max
        && (taken.size() < maxExpiring || !hasDeadline(waiting.getFirst()))
        && (taken.isEmpty() || continues(taken.getLast()))) {
      taken.add(waiting.removeFirst());
      bytes -= taken.getLast().bytes().length;
    }
    notifyAll();
    return taken;
  }

  private static boolean hasDeadline(Delivery delivery) {
    return delivery.message().flatMap(Message::expiresAt).isPresent();
  }

  private boolean continues(Delivery previous) {
    Delivery next = waiting.getFirst();
    return !previous.isRetry() && !next.isRetry();
  }

  /**
   * Whether the subscriber was moved after the last {@link #take}. An acknowledgement could undo
   * that.
   */
  synchronized boolean hasMoved() {
    return hasMoved;
  }

  /** Ends the deliveries after those that wait here. */
  synchronized void fail(Throwable why) {
    failure = failure.or(() -> Optional.of(why));
    notifyAll();
  }

  /** Returns this inbox for a reader of topics. */
  Flow.Subscriber<Message> forMessages() {
    return new Flow.Subscriber<>() {
      @Override
      public void onSubscribe(Flow.Subscription begun) {
        Inbox.this.onSubscribe(begun);
      }

      @Override
      public void onNext(Message message) {
        Inbox.this.onNext(Delivery.of(message));
      }

      @Override
      public void onError(Throwable refusal) {
        Inbox.this.onError(refusal);
      }

      @Override
      public void onComplete() {
        Inbox.this.onComplete();
      }
    };
  }

  @Override
  public void onSubscribe(Flow.Subscription begun) {
    synchronized (this) {
      subscription = Optional.of(begun);
    }
    begun.request(Long.MAX_VALUE);
  }

  @Override
  public synchronized void onNext(Delivery delivery) {
    if (delivery.followsMove()
        || (delivery.rewoundAt() != 0 && delivery.rewoundAt() != rewoundAt)) {
      rewoundAt = delivery.rewoundAt();
      hasMoved = true;
      waiting.clear();
      bytes = 0;
    }
    if (!delivery.isRetry()) {
      if (delivery.sequence() <= lastSequence) {
        dropFrom(delivery.sequence());
      }
      lastSequence = delivery.sequence();
    }
    try {
      while (!closed && bytes > 0 && bytes + delivery.bytes().length > MAX_BYTES) {
        wait();
      }
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
      // Returning would skip this delivery. An exception ends the subscription.
      throw new IllegalStateException("interrupted while the sink was busy", interruption);
    }
    waiting.add(delivery);
    bytes += delivery.bytes().length;
    notifyAll();
  }

  /**
   * A new stream begins at the subscriber's cursor, and so brings again what is still waiting. The
   * destination's marks cannot recognise those repeats, because it has neither copy yet.
   */
  private void dropFrom(long sequence) {
    waiting.removeIf(it -> !it.isRetry() && it.sequence() >= sequence);
    bytes = waiting.stream().mapToLong(it -> it.bytes().length).sum();
  }

  @Override
  public void onError(Throwable refusal) {
    fail(refusal);
  }

  @Override
  public void onComplete() {
    fail(new IllegalStateException("the client was closed"));
  }

  @Override
  public void close() {
    Optional<Flow.Subscription> open;
    synchronized (this) {
      closed = true;
      open = subscription;
      notifyAll();
    }
    open.ifPresent(Flow.Subscription::cancel);
  }
}
