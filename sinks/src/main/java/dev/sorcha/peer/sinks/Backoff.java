package dev.sorcha.peer.sinks;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** The growing pauses of one thread after its failures. Any thread may {@link #stop} them. */
final class Backoff {

  private static final long FIRST_PAUSE_MILLIS = 100;
  private static final long MAX_PAUSE_MILLIS = 30_000;

  private volatile boolean stopped;
  private int failures;
  private long failingSince;

  /** Counts a failure, and returns the pause in milliseconds. */
  long onFailure(Duration atLeast) {
    long longest = Math.min(MAX_PAUSE_MILLIS, FIRST_PAUSE_MILLIS << Math.min(failures, 16));
    if (failures++ == 0) {
      failingSince = System.nanoTime();
    }
    return Math.max(
        atLeast.toMillis(), ThreadLocalRandom.current().nextLong(longest / 2, longest + 1));
  }

  /** Forgets the failures, and returns the seconds since the first; empty if there was none. */
  OptionalLong reset() {
    if (failures == 0) {
      return OptionalLong.empty();
    }
    failures = 0;
    return OptionalLong.of(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - failingSince));
  }

  /** Returns early at the stop. */
  synchronized void sleep(long millis) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    for (long left = millis; left > 0 && !stopped; ) {
      wait(left);
      left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
    }
  }

  synchronized void stop() {
    stopped = true;
    notifyAll();
  }

  boolean isStopped() {
    return stopped;
  }
}
