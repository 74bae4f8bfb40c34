package dev.sorcha.peer.client;

import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Gives deliveries to one subscriber, as many as it asks for, on a thread of its own. */
final class DeliverySubscription implements Flow.Subscription, Runnable {

  private final NodeCalls.Source source;
  private final Flow.Subscriber<? super Delivery> subscriber;

  private long demand;
  private boolean cancelled;
  private boolean ended;
  private @Nullable RuntimeException error;

  /** The thread that is in {@code onNext}; null between deliveries. */
  private @Nullable Thread handler;

  DeliverySubscription(NodeCalls.Source source, Flow.Subscriber<? super Delivery> subscriber) {
    this.source = source;
    this.subscriber = Objects.requireNonNull(subscriber, "subscriber");
  }

  @Override
  public void request(long more) {
    if (more <= 0) {
      fail(new IllegalArgumentException("request: " + more + " (expected: 1 or more, rule 3.9)"));
      return;
    }
    synchronized (this) {
      demand = more > Long.MAX_VALUE - demand ? Long.MAX_VALUE : demand + more;
      notifyAll();
    }
  }

  @Override
  public void cancel() {
    synchronized (this) {
      cancelled = true;
    }
    complete();
  }

  /** Ends the subscription with {@code onError}. */
  void fail(RuntimeException reason) {
    synchronized (this) {
      if (!ended) {
        error = reason;
      }
    }
    complete();
  }

  /** Ends the subscription with {@code onComplete}. */
  void complete() {
    synchronized (this) {
      ended = true;
      notifyAll();
    }
    source.close();
  }

  @Override
  public void run() {
    Throwable failure = null;
    try (source) {
      subscriber.onSubscribe(this);
      for (long wanted = awaitDemand(); wanted > 0; wanted = awaitDemand()) {
        source.next(wanted).forEach(this::deliver);
      }
    } catch (Throwable thrown) {
      // This includes errors, and the checked exceptions that other JVM languages throw.
      failure = thrown;
    }
    synchronized (this) {
      if (cancelled) {
        return;
      }
      failure = failure == null ? error : failure;
    }
    if (failure == null) {
      subscriber.onComplete();
    } else {
      subscriber.onError(failure);
    }
  }

  private void deliver(Delivery delivery) {
    synchronized (this) {
      if (ended) {
        return;
      }
      if (demand != Long.MAX_VALUE) {
        demand--;
      }
      handler = Thread.currentThread();
    }
    try {
      subscriber.onNext(delivery);
    } finally {
      synchronized (this) {
        handler = null;
        notifyAll();
      }
    }
  }

  /** Waits until the subscriber has handled its current delivery, unless it is the caller. */
  synchronized void awaitHandler(long deadlineNanos) throws InterruptedException {
    for (long left = deadlineNanos - System.nanoTime();
        handler != null && !handler.equals(Thread.currentThread()) && left > 0;
        left = deadlineNanos - System.nanoTime()) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }

  /** Waits until the subscriber wants deliveries; 0 if the subscription has ended. */
  private synchronized long awaitDemand() throws InterruptedException {
    while (demand == 0 && !ended) {
      wait();
    }
    return ended ? 0 : demand;
  }
}
