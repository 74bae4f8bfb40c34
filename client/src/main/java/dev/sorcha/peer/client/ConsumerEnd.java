package dev.sorcha.peer.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The end of a consumer. Its failure goes to those who await it, or else to a listener. */
final class ConsumerEnd {

  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final AtomicInteger awaiting = new AtomicInteger();

  CompletableFuture<Void> future() {
    return ended;
  }

  /** Records why the consumer ends, and returns whether that is the first reason. */
  boolean fail(Throwable reason) {
    return failure.compareAndSet(null, reason);
  }

  void complete(java.util.function.Consumer<? super Throwable> onUnawaitedFailure) {
    boolean isAwaited = awaiting.get() > 0;
    ended.complete(null);
    Throwable reason = failure.get();
    if (reason != null && !isAwaited) {
      onUnawaitedFailure.accept(reason);
    }
  }

  /** See {@link Consumer#await}. */
  void await() {
    awaiting.incrementAndGet();
    try {
      ended.get();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return;
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    } finally {
      awaiting.decrementAndGet();
    }
    Throwable reason = failure.get();
    if (reason instanceof Error error) {
      throw error;
    }
    if (reason != null) {
      throw reason instanceof RuntimeException unchecked
          ? unchecked
          : new CompletionException(reason);
    }
  }
}
