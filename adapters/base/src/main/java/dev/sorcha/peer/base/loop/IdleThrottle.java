package dev.sorcha.peer.base.loop;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Skips the rounds of a periodic check while the node is idle. One thread at a time may use it.
 * Changes that nothing reports, such as those of files and dates, are found after {@link
 * #MAX_PAUSE}.
 */
public final class IdleThrottle {

  private static final Duration MAX_PAUSE = Duration.ofSeconds(20);

  private final BooleanSupplier isIdle;
  private final LongSupplier changes;
  private final LongSupplier nanos;
  private long seenChanges;
  private long changedAt;
  private long ranAt;

  /**
   * @param changes counts what matters to the check but does not pass through the core
   */
  public IdleThrottle(BooleanSupplier isIdle, LongSupplier changes, LongSupplier nanos) {
    this.isIdle = isIdle;
    this.changes = changes;
    this.nanos = nanos;
    this.changedAt = nanos.getAsLong();
    this.ranAt = changedAt;
  }

  /** Returns whether this round must run. */
  public boolean admitRound() {
    long now = nanos.getAsLong();
    long count = changes.getAsLong();
    if (count != seenChanges) {
      seenChanges = count;
      changedAt = now;
    }
    // A change can take several rounds to show, because checks use each other's results.
    long pause = MAX_PAUSE.toNanos();
    if (isIdle.getAsBoolean() && now - changedAt >= pause && now - ranAt < pause) {
      return false;
    }
    ranAt = now;
    return true;
  }
}
