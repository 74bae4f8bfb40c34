package dev.sorcha.peer.core.gossip;

import java.time.Duration;

/**
 * Time that a peer has to serve a body before another one is asked: the mean of recent answers plus
 * four times their deviation, as in TCP (RFC 6298). Late answers count in full, so a busy network
 * gets more time. Silence does not count, so hostile peers cannot extend it.
 */
final class PullTimeout {

  private static final long FIRST_NANOS = Duration.ofMillis(100).toNanos();
  private static final long FIRST_SPREAD_NANOS = Duration.ofMillis(12).toNanos();

  /** Least time for a peer that has never served a body. A guess: a round trip within a city. */
  private static final Duration MIN_UNPROVEN = Duration.ofMillis(20);

  private final long min;
  private final long max;

  private long mean = FIRST_NANOS;
  private long spread = FIRST_SPREAD_NANOS;

  PullTimeout(Duration min, Duration max) {
    this.max = max.toNanos();
    this.min = Math.min(min.toNanos(), this.max);
  }

  /** A body arrived this long after its request. */
  void onServed(Duration after) {
    long took = after.toNanos();
    spread += (Math.abs(took - mean) - spread) / 4;
    mean += (took - mean) / 8;
  }

  /**
   * Time for a peer that has never served a body: a tenth, since it may never do so. Late bodies
   * are accepted all the same. The extra requests cost up to a twentieth more copies of the first
   * transactions (design/adr/0022).
   *
   * @param first time for a peer that has served a body
   */
  static Duration withUnproven(Duration first) {
    Duration tenth = first.dividedBy(10);
    return tenth.compareTo(MIN_UNPROVEN) > 0 ? tenth : MIN_UNPROVEN;
  }

  Duration current() {
    return Duration.ofNanos(Math.clamp(mean + 4 * spread, min, max));
  }
}
