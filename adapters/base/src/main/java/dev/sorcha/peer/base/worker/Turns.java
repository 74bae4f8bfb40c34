package dev.sorcha.peer.base.worker;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the time slices of one worker. Any thread may request one, also before the worker has
 * begun.
 */
public final class Turns {

  /** Marks that no time is planned: planned times are odd. */
  private static final long NOW = 0;

  private final CountDownLatch over = new CountDownLatch(1);
  private volatile boolean wanted = true;

  /**
   * When the next time slice is due without a request, by the worker's clock; {@link #NOW} during a
   * slice.
   */
  private volatile long due = NOW;

  private volatile @Nullable WorkerThread thread;
  private volatile LongSupplier nanos = System::nanoTime;

  /** Set before any thread can request a time slice; only the worker's thread reads it. */
  private Worker worker = () -> Worker.OVER;

  /**
   * Requests a time slice that begins after this call and sees everything the caller did before.
   */
  public void wake() {
    if (!wanted) {
      wanted = true;
      WorkerThread asked = thread;
      if (asked != null) {
        asked.wake();
      }
    }
  }

  /**
   * Requests a time slice, unless one is due within this time. Waking a thread costs more than many
   * a slice.
   */
  public void wakeWithin(Duration time) {
    long at = due;
    if (at == NOW || at - nanos.getAsLong() > time.toNanos()) {
      wake();
    }
  }

  /** Whether the worker has begun and has not ended. */
  public boolean isWorking() {
    return thread != null && !isOver();
  }

  private boolean isOver() {
    return over.getCount() == 0;
  }

  /**
   * Waits for the end of the last time slice.
   *
   * @return whether it ended in this time; true if the worker never began
   */
  public boolean join(Duration timeout) throws InterruptedException {
    return thread == null || over.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  void begin(Worker first, WorkerThread on) {
    if (thread != null) {
      throw new IllegalStateException("it works already");
    }
    worker = first;
    thread = on;
  }

  /** Begins without a thread. The caller runs the time slices, by a clock of its own. */
  void begin(Worker first, LongSupplier clock) {
    worker = first;
    nanos = clock;
  }

  boolean isWanted() {
    return wanted;
  }

  /** Nanoseconds until the next time slice; zero or negative if it is due. */
  long untilNext() {
    long at = due;
    return wanted || at == NOW ? 0 : at - nanos.getAsLong();
  }

  /** Runs one time slice. Returns whether it was the last. */
  boolean runSlice() {
    due = NOW;
    // Cleared before the slice: a later request may concern something that this slice does not see.
    wanted = false;
    long pause = worker.turn();
    if (pause == Worker.OVER) {
      end();
      return true;
    }
    due = (nanos.getAsLong() + pause) | 1;
    return false;
  }

  void end() {
    over.countDown();
  }
}
