package dev.sorcha.peer.base.loop;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * The clock of the core: the wall clock at the start of the process, advanced by the monotonic
 * clock. It never goes back, and never jumps when the wall clock is set or the machine sleeps. The
 * nodes of one process share it.
 *
 * <p>People and monitoring compare times with the wall clock. So every time of this clock that
 * leaves the node goes through {@link #shown} or {@link #shownMillis}.
 */
public final class NodeClock implements InstantSource {

  /** The clock of this process. */
  public static final NodeClock PROCESS = new NodeClock(InstantSource.system(), System::nanoTime);

  /**
   * Smaller differences are ignored. A slowly adjusted clock would otherwise change the times of
   * unchanged events, and dashboards would receive those events again.
   */
  private static final long MIN_MILLIS = 1_000;

  /** The longest period that the core plans: a ban. */
  private static final Duration FAR = Duration.ofDays(3_660);

  private final InstantSource wall;
  private final LongSupplier ticks;
  private final Instant start;
  private final long startTicks;
  private volatile long offsetMillis;

  /**
   * Creates a clock that starts at the current time of the wall clock.
   *
   * @param ticks nanoseconds of a monotonic clock
   */
  public NodeClock(InstantSource wall, LongSupplier ticks) {
    this.wall = wall;
    this.ticks = ticks;
    this.start = wall.instant();
    this.startTicks = ticks.getAsLong();
  }

  /** The wall clock as it is now. Use it for every date that another machine sets or checks. */
  public InstantSource wall() {
    return wall;
  }

  /** Nanoseconds since the start of the process. */
  long nanos() {
    return ticks.getAsLong() - startTicks;
  }

  /** The instant this many nanoseconds after the start. */
  Instant instant(long nanos) {
    return start.plusNanos(nanos);
  }

  @Override
  public Instant instant() {
    return instant(nanos());
  }

  /** A time of the core, in Unix milliseconds of the wall clock. */
  public static long shownMillis(Instant time) {
    return PROCESS.toWall(time).toEpochMilli();
  }

  /** A time of the core, converted to the wall clock. */
  public static Instant shown(Instant time) {
    return PROCESS.toWall(time);
  }

  /**
   * Converts a time to the wall clock. Times from before the start were read from disk and are
   * wall-clock times already.
   */
  public Instant toWall(Instant time) {
    Instant now = instant();
    return time.isBefore(start) || time.isAfter(now.plus(FAR)) ? time : time.plus(offset());
  }

  /** The {@link #offset} if the wall clock is ahead, and otherwise zero. */
  public Duration lag() {
    Duration offset = offset();
    return offset.isPositive() ? offset : Duration.ZERO;
  }

  /** How far the wall clock is ahead of this one, because it was set or the machine has slept. */
  public Duration offset() {
    long measured = wall.millis() - millis();
    if (Math.abs(measured - offsetMillis) >= MIN_MILLIS) {
      offsetMillis = measured;
    }
    return Duration.ofMillis(offsetMillis);
  }
}
