package dev.sorcha.peer.base.worker;

import org.jspecify.annotations.Nullable;

/** A worker without a thread. The test decides when it gets a time slice. */
public final class SteppedWorker implements WorkerRunner {
  private @Nullable Turns turns;
  private long pauseNanos;

  // Without a thread, closing the worker's owner does not wait for a slice that nobody would run.
  // The clock stands still, because real time would keep a seed from repeating its run.
  @Override
  public void begin(Turns begun, Worker worker) {
    begun.begin(
        () -> {
          pauseNanos = worker.turn();
          return pauseNanos;
        },
        () -> 0);
    turns = begun;
  }

  /** Whether a time slice has been requested since the last one began. */
  public boolean isWanted() {
    return turns != null && turns.isWanted();
  }

  /** Runs one time slice and returns the nanoseconds until the next, or {@link Worker#OVER}. */
  public long step() {
    if (turns == null || pauseNanos == Worker.OVER) {
      return Worker.OVER;
    }
    turns.runSlice();
    return pauseNanos;
  }
}
