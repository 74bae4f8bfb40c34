package dev.sorcha.peer.store.engine;

import java.time.Duration;
import java.util.OptionalLong;

/** Tells other threads whether one thread is stuck in a write. A frozen disk reports no error. */
final class StallTimer {

  /** Half of the time after which submissions time out, and far longer than a slow fsync. */
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private volatile OptionalLong startNanos = OptionalLong.empty();

  void start() {
    startNanos = OptionalLong.of(System.nanoTime());
  }

  void stop() {
    startNanos = OptionalLong.empty();
  }

  boolean isStalled() {
    OptionalLong start = startNanos;
    return start.isPresent() && System.nanoTime() - start.getAsLong() > TIMEOUT.toNanos();
  }
}
