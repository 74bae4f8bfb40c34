package dev.sorcha.peer.client;

import dev.sorcha.peer.client.NodeCalls.TableUpdate;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Asks the node for each new state of a table, and calls a handler on a thread of its own. */
final class ValueWatch implements Consumer {

  private static final Logger LOG = System.getLogger(PeerClient.class.getName());

  /** Limits the rate of requests if something responds without waiting. */
  private static final long IDLE_PAUSE_MILLIS = 100;

  private final String topic;
  private final Function<Optional<ValueTable>, CompletableFuture<Optional<TableUpdate>>> readAfter;
  private final java.util.function.Consumer<? super ValueTable> handler;
  private final java.util.function.Consumer<? super Throwable> onFatalError;
  private final Thread thread;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final AtomicInteger awaiting = new AtomicInteger();
  private volatile @Nullable Throwable failure;
  private boolean isStopping;

  ValueWatch(
      String topic,
      Function<Optional<ValueTable>, CompletableFuture<Optional<TableUpdate>>> readAfter,
      java.util.function.Consumer<? super ValueTable> handler,
      java.util.function.Consumer<? super Throwable> onFatalError) {
    this.topic = topic;
    this.readAfter = readAfter;
    this.handler = handler;
    this.onFatalError = onFatalError;
    this.thread = Retrier.daemon("sorcha-peer-values-" + topic, this::run);
  }

  void start() {
    thread.start();
  }

  CompletableFuture<Void> ended() {
    return ended;
  }

  private void run() {
    try {
      follow();
    } catch (Throwable thrown) {
      failure = isStopping() ? null : thrown;
    }
    boolean isAwaited = awaiting.get() > 0;
    ended.complete(null);
    Throwable reason = failure;
    if (reason != null && !isAwaited) {
      onFatalError.accept(reason);
    }
  }

  private void follow() throws InterruptedException {
    WatchedTable table = new WatchedTable();
    Optional<ValueTable> seen = Optional.empty();
    int failures = 0;
    while (!isStopping()) {
      Optional<TableUpdate> update = Optional.empty();
      long pauseMillis = IDLE_PAUSE_MILLIS;
      try {
        update = read(seen);
        failures = 0;
      } catch (PeerException.TableUnknown unknown) {
        if (seen.isPresent()) {
          LOG.log(Level.WARNING, "the node no longer has the table {0}; waiting for it", topic);
        }
        seen = Optional.empty();
        failures = 0;
      } catch (PeerException refusal) {
        if (!refusal.isTemporary()) {
          throw refusal;
        }
        if (failures == 0) {
          LOG.log(Level.WARNING, "waiting for the values of {0}: {1}", topic, refusal.getMessage());
        }
        pauseMillis = refusal.attempt().pauseMillis(failures++);
      }
      if (update.isPresent()) {
        seen = Optional.of(update.get().table());
        handler.accept(table.after(update.get()));
      } else {
        pause(pauseMillis);
      }
    }
  }

  /** Returns empty if the table is unchanged, or at the stop. */
  private Optional<TableUpdate> read(Optional<ValueTable> seen) throws InterruptedException {
    CompletableFuture<Optional<TableUpdate>> response = readAfter.apply(seen);
    var unused = response.whenComplete((table, refusal) -> wake());
    try {
      return awaitUnlessStopped(response) ? response.get() : Optional.empty();
    } catch (ExecutionException failed) {
      throw Api.refusal(failed.getCause() == null ? failed : failed.getCause());
    } finally {
      response.cancel(true);
    }
  }

  private synchronized boolean awaitUnlessStopped(CompletableFuture<?> response)
      throws InterruptedException {
    while (!isStopping && !response.isDone()) {
      wait();
    }
    return !isStopping;
  }

  private synchronized void pause(long millis) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (!isStopping && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
  }

  private synchronized void wake() {
    notifyAll();
  }

  private synchronized boolean isStopping() {
    return isStopping;
  }

  synchronized void stop() {
    isStopping = true;
    notifyAll();
  }

  @Override
  public void await() {
    awaiting.incrementAndGet();
    try {
      ended.get();
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
      return;
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    } finally {
      awaiting.decrementAndGet();
    }
    Throwable reason = failure;
    if (reason instanceof Error error) {
      throw error;
    } else if (reason != null) {
      throw reason instanceof RuntimeException thrown ? thrown : new IllegalStateException(reason);
    }
  }

  @Override
  public void close() {
    close(System.nanoTime() + PeerClient.CLOSE_TIMEOUT.toNanos());
  }

  /** Waits for the handler unless it is the caller, and interrupts it at the deadline. */
  void close(long deadlineNanos) {
    stop();
    try {
      if (!thread.equals(Thread.currentThread()) && !Retrier.await(ended, deadlineNanos)) {
        thread.interrupt();
        ended.complete(null);
      }
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    }
  }
}
