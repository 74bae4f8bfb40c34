package dev.sorcha.peer.net.network.authority;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Verifies and stores the statements that peers send, in the order of their arrival. Signatures and
 * an fsync take too long for a socket's thread, which other links share. The thread exists only
 * while it has work.
 */
public final class VerifierThread implements AutoCloseable {

  /** Limit for the messages that wait. A guess. */
  static final int MAX_WAITING_BYTES = 2 << 20;

  private static final int TASK_BYTES = 512;
  private static final long IDLE_SECONDS = 10;
  private static final long STOP_TIMEOUT_SECONDS = 3;

  private final Semaphore room = new Semaphore(MAX_WAITING_BYTES);
  private final ThreadPoolExecutor thread =
      new ThreadPoolExecutor(
          0,
          1,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().daemon().name("statements").factory());

  /**
   * Handles a message of this size. If too many wait, or after {@link #close}, the caller does the
   * work itself, which slows the sender down.
   */
  public void execute(int messageBytes, Runnable task) {
    int bytes = messageBytes + TASK_BYTES;
    if (!room.tryAcquire(bytes)) {
      task.run();
      return;
    }
    Runnable counted =
        () -> {
          try {
            task.run();
          } finally {
            room.release(bytes);
          }
        };
    try {
      thread.execute(counted);
    } catch (RejectedExecutionException closed) {
      counted.run();
    }
  }

  /** Finishes the waiting messages, so that nothing writes to the folder of a stopped node. */
  @Override
  public void close() {
    thread.shutdown();
    try {
      var _ = thread.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }
}
