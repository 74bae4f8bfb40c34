package dev.sorcha.peer.app.demo;

import java.time.Duration;
import java.util.Optional;

/** Presses keys for options: p in the middle of the load, and h after the given time. */
final class DemoScript {

  private final long partitionNanos;
  private final long healNanos;
  private boolean partitioned;
  private boolean over;

  DemoScript(DemoSettings settings) {
    this.partitionNanos = settings.load().toNanos() / 2;
    this.healNanos = partitionNanos + settings.partition().map(Duration::toNanos).orElse(0L);
    this.over = settings.partition().isEmpty();
  }

  /**
   * Returns each key once, when it is due.
   *
   * @param nanos since the start of the load
   */
  Optional<DemoKey> next(long nanos) {
    if (over || nanos < (partitioned ? healNanos : partitionNanos)) {
      return Optional.empty();
    }
    if (!partitioned) {
      partitioned = true;
      return Optional.of(DemoKey.PARTITION);
    }
    over = true;
    return Optional.of(DemoKey.HEAL);
  }

  /** Presses no further keys. */
  void stop() {
    over = true;
  }

  boolean isOver() {
    return over;
  }
}
