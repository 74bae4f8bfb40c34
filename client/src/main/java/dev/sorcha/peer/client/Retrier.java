package dev.sorcha.peer.client;

import dev.sorcha.peer.client.internal.FailedAttempt;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Owns the threads of a client, repeats calls after temporary failures, and ends them on close. */
@SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
final class Retrier {

  static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(2);

  private final Duration timeout;
  private final Set<CompletableFuture<?>> open = ConcurrentHashMap.newKeySet();
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          1,
          TimeUnit.MINUTES,
          new SynchronousQueue<>(),
          task -> daemon("sorcha-peer-client", task));
  private final Unsent unsent = new Unsent();
  private final Unobserved unobserved = new Unobserved();
  private volatile boolean closed;

  /**
   * @param timeout longest time for which a call is repeated
   */
  Retrier(Duration timeout) {
    this.timeout = timeout;
  }

  static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  static IllegalStateException closedError() {
    return new IllegalStateException("the client is closed");
  }

  Duration timeout() {
    return timeout;
  }

  Executor threads() {
    return threads;
  }

  Unsent unsent() {
    return unsent;
  }

  Unobserved unobserved() {
    return unobserved;
  }

  /** Runs a task after a pause. */
  void later(long millis, Runnable task) {
    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, threads).execute(task);
  }

  /** Repeats a call until its outcome is known, the time is over, or the result is cancelled. */
  <T> CompletableFuture<T> retried(Supplier<? extends CompletableFuture<? extends T>> call) {
    return retriedFor(timeout, call);
  }

  /** Does the same for a call that has used a part of its time. */
  <T> CompletableFuture<T> retriedFor(
      Duration time, Supplier<? extends CompletableFuture<? extends T>> call) {
    return start(call, time, false);
  }

  /**
   * Like {@link #retried(Supplier)}, but for no longer than a limit. If the node asks for a pause
   * beyond that time, the call goes on with the usual pauses instead of failing early.
   */
  <T> CompletableFuture<T> retried(
      Supplier<? extends CompletableFuture<? extends T>> call, Duration limit) {
    return start(call, limit.compareTo(timeout) < 0 ? limit : timeout, true);
  }

  /** Makes a call once. */
  <T> CompletableFuture<T> once(Supplier<? extends CompletableFuture<? extends T>> call) {
    return start(call, Duration.ZERO, false);
  }

  private <T> CompletableFuture<T> start(
      Supplier<? extends CompletableFuture<? extends T>> call, Duration time, boolean usesAllTime) {
    CompletableFuture<T> result = new CompletableFuture<>();
    open.add(result);
    var _ = result.whenComplete((value, failure) -> open.remove(result));
    if (closed) {
      result.completeExceptionally(closedError());
    }
    attempt(call, result, System.nanoTime() + time.toNanos(), usesAllTime, 0);
    return result;
  }

  private <T> void attempt(
      Supplier<? extends CompletableFuture<? extends T>> call,
      CompletableFuture<T> result,
      long deadlineNanos,
      boolean usesAllTime,
      int failures) {
    if (result.isDone()) {
      return;
    }
    var _ =
        call.get()
            .whenCompleteAsync(
                (value, failure) -> {
                  if (failure == null) {
                    result.complete(value);
                    return;
                  }
                  PeerException refusal = Api.refusal(failure);
                  long leftNanos = deadlineNanos - System.nanoTime();
                  FailedAttempt failed = refusal.attempt();
                  if (usesAllTime) {
                    failed = failed.within(TimeUnit.NANOSECONDS.toMillis(leftNanos));
                  }
                  long pause = failed.pauseMillis(failures);
                  if (refusal.isTemporary() && TimeUnit.MILLISECONDS.toNanos(pause) < leftNanos) {
                    attemptLater(
                        pause,
                        result,
                        () -> attempt(call, result, deadlineNanos, usesAllTime, failures + 1));
                  } else {
                    result.completeExceptionally(refusal);
                  }
                },
                threads);
  }

  private void attemptLater(long millis, CompletableFuture<?> result, Runnable attempt) {
    later(
        millis,
        () -> {
          try {
            attempt.run();
          } catch (RuntimeException | Error thrown) {
            // The caller is on another thread, and would wait for ever.
            result.completeExceptionally(thrown);
          }
        });
  }

  /** Waits until a future has completed in any way, and returns false if the time ran out. */
  static boolean await(CompletableFuture<?> future, long deadlineNanos)
      throws InterruptedException {
    CountDownLatch done = new CountDownLatch(1);
    var _ = future.whenComplete((value, failure) -> done.countDown());
    return done.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  /** Fails all open calls and refuses further ones. */
  void close() {
    closed = true;
    new Completions(this)
        .complete(
            List.copyOf(open),
            call -> call.completeExceptionally(new CancellationException("the client closed")),
            () -> {});
    // A pool that is shut down would drop the tasks that complete late responses.
    threads.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
  }
}
