package dev.sorcha.peer.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Repeats a call to the node on a thread of its own, until it is stopped or fails. */
abstract class PollingConsumer implements Consumer {

  private final java.util.function.Consumer<? super Throwable> onFatalError;
  private final Thread thread;
  private final ConsumerEnd end = new ConsumerEnd();
  private boolean isStopping;

  PollingConsumer(String threadName, java.util.function.Consumer<? super Throwable> onFatalError) {
    this.onFatalError = onFatalError;
    this.thread = Retrier.daemon(threadName, this::run);
  }

  /** Works until {@link #isStopping}. An exception ends the consumer. */
  abstract void poll() throws InterruptedException;

  void start() {
    thread.start();
  }

  CompletableFuture<Void> ended() {
    return end.future();
  }

  private void run() {
    try {
      poll();
    } catch (Throwable thrown) {
      if (!isStopping()) {
        end.fail(thrown);
      }
    }
    end.complete(onFatalError);
  }

  /** Waits for a response, and returns empty at the stop. */
  <T> Optional<T> resultOf(CompletableFuture<T> response) throws InterruptedException {
    var _ = response.whenComplete((result, refusal) -> wake());
    try {
      return awaitUnlessStopped(response) ? Optional.of(response.get()) : Optional.empty();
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

  synchronized void pause(long millis) throws InterruptedException {
    long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (!isStopping && until - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, until - System.nanoTime());
    }
  }

  private synchronized void wake() {
    notifyAll();
  }

  synchronized boolean isStopping() {
    return isStopping;
  }

  synchronized void stop() {
    isStopping = true;
    notifyAll();
  }

  @Override
  public void await() {
    end.await();
  }

  @Override
  public void close() {
    close(System.nanoTime() + PeerClient.CLOSE_TIMEOUT.toNanos());
  }

  /** Waits for the handler unless it is the caller, and interrupts it at the deadline. */
  void close(long deadlineNanos) {
    stop();
    try {
      if (!thread.equals(Thread.currentThread()) && !Retrier.await(ended(), deadlineNanos)) {
        thread.interrupt();
        ended().complete(null);
      }
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    }
  }
}
