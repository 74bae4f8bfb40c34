package dev.sorcha.peer.base.loop;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/** Notices that the wall clock was set, or that the machine has slept. Not thread-safe. */
public final class ClockSteps {

  /** More than a thread is normally delayed between reading the two clocks. */
  private static final Duration MIN_STEP = Duration.ofSeconds(10);

  private final InstantSource monotonic;
  private final InstantSource wall;
  private Duration offset = Duration.ZERO;

  /** Compares two clocks that agreed at the start of the process. */
  public ClockSteps(InstantSource monotonic, InstantSource wall) {
    this.monotonic = monotonic;
    this.wall = wall;
  }

  /** Returns the step since the last call, which is negative if the clock was set back. */
  public Optional<Duration> poll() {
    Duration before = offset;
    offset = Duration.between(monotonic.instant(), wall.instant());
    return Optional.of(offset.minus(before)).filter(step -> step.abs().compareTo(MIN_STEP) >= 0);
  }
}
