package dev.sorcha.peer.net.peerport.link;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The difference between this machine's clock and those of linked peers.
 *
 * @param ahead how far this clock is ahead of the peers' median; empty if no peer sent its time
 * @param peers number of peers in the median
 */
public record ClockOffset(Optional<Duration> ahead, int peers) {

  /** Returns the later of this machine's time and the peers' time at that moment. */
  public Instant latest(Instant own) {
    return ahead.filter(Duration::isNegative).map(own::minus).orElse(own);
  }
}
