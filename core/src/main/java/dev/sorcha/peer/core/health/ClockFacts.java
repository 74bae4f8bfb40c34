package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.NodeEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The wall clock, and the signs that it is wrong. Compare the dates of certificates with this time,
 * because {@link Facts#now} follows neither a correction nor a sleep.
 *
 * @param certificateFrom when this node's certificate begins
 * @param lead how far the clock was ahead of the authority's, if that made the last renewal fail
 * @param refused the peers whose certificates this node has lately refused for their dates
 */
public record ClockFacts(
    Instant now,
    Instant certificateFrom,
    Optional<Duration> lead,
    List<NodeEvent.Excluded> refused) {

  public ClockFacts {
    refused = List.copyOf(refused);
  }
}
