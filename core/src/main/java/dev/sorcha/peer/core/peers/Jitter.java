package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.model.Times;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** Pauses with backoff and random jitter. */
final class Jitter {

  private Jitter() {}

  /**
   * A random time of 80 to 120 % of the pause, in whole milliseconds. Nodes started together then
   * do not stay in step.
   */
  static Duration around(Duration pause, RandomGenerator random) {
    return Duration.ofMillis((long) (pause.toMillis() * (0.8 + 0.4 * random.nextDouble())));
  }

  /** A random time from 0 to the whole pause. */
  static Duration within(Duration pause, RandomGenerator random) {
    return Duration.ofMillis((long) (pause.toMillis() * random.nextDouble()));
  }

  /** The first pause, doubled for each failure after the first, up to {@code max}. */
  static Duration doubled(Duration first, int failures, Duration max) {
    Duration pause = first;
    for (int i = 1; i < failures && pause.compareTo(max) < 0; i++) {
      pause = pause.multipliedBy(2);
    }
    return Times.shorter(pause, max);
  }
}
