package dev.sorcha.peer.base.lifecycle;

import dev.sorcha.peer.core.boundary.Report;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Signals that the node is to end or has ended, and the reason. */
public final class StopSignal {

  /** Time to send the answers of a drain before the listener closes. A guess. */
  private static final long ANSWER_MILLIS = 500;

  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile Optional<Throwable> failure = Optional.empty();
  private volatile Optional<Report.Waiting> left = Optional.empty();
  private volatile boolean draining;
  private volatile boolean restarting;

  public void failed(Throwable bug) {
    failure = Optional.of(bug);
    ended.countDown();
  }

  public void stopped() {
    ended.countDown();
  }

  /** The node refuses submissions because of a drain. */
  public void draining() {
    draining = true;
  }

  /** The drain has ended, with the remaining transactions. */
  public void drained(Report.Waiting stillWaiting) {
    left = Optional.of(stillWaiting);
    CompletableFuture.delayedExecutor(ANSWER_MILLIS, TimeUnit.MILLISECONDS)
        .execute(ended::countDown);
  }

  /** The node is to start again, with another key. */
  public void restart() {
    restarting = true;
    CompletableFuture.delayedExecutor(ANSWER_MILLIS, TimeUnit.MILLISECONDS)
        .execute(ended::countDown);
  }

  public boolean isRestarting() {
    return restarting;
  }

  public boolean isDraining() {
    return draining;
  }

  public void await() throws InterruptedException {
    ended.await();
  }

  public Optional<Throwable> failure() {
    return failure;
  }

  public Optional<Report.Waiting> left() {
    return left;
  }
}
