package dev.sorcha.peer.net.network;

import java.time.Duration;
import java.time.Instant;

/** The pause before the next attempt. It also ends if the clock is set back. */
final class RetryTimer {

  private Instant start = Instant.MIN;
  private Instant end = Instant.MIN;

  boolean isOver(Instant now) {
    return now.isBefore(start) || !now.isBefore(end);
  }

  /** Starts a pause of the usual length, but no longer than the limit. */
  void pause(Instant now, Duration usual, Duration limit) {
    start = now;
    end = now.plus(usual.compareTo(limit) > 0 ? limit : usual);
  }

  /** Shortens the present pause to this length. */
  void limitTo(Duration limit) {
    end = end.isAfter(start.plus(limit)) ? start.plus(limit) : end;
  }

  void reset() {
    end = Instant.MIN;
  }
}
