package dev.sorcha.peer.core.history.serving;

import dev.sorcha.peer.core.model.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Corrects the dates of records from before the clock jumped ahead. Such a jump between two starts
 * looks like downtime and makes those records look too old, so that readers would pass over them.
 *
 * <p>A pause counts as a jump as far as something explains it: the clock is now ahead of the
 * reader's, or was set back before. A wrong guess makes records look younger, which hides none.
 *
 * @param corrections for the last position of a run, what to add to the dates of that run
 * @param ofCopies the least to add to the time at which a copy was first seen
 */
public record ClockJumps(NavigableMap<Long, Duration> corrections, Duration ofCopies) {

  static final ClockJumps NONE = new ClockJumps(Collections.emptyNavigableMap(), Duration.ZERO);

  /** A smaller lead may be the time for which the request was on its way. */
  private static final Duration MIN_LEAD = Duration.ofMinutes(1);

  /**
   * Finds the jumps between these starts.
   *
   * @param lead how far this node's clock is ahead of the reader's
   * @param starts oldest first
   */
  public static ClockJumps find(Duration lead, List<LogView.Start> starts) {
    Duration ahead = lead.compareTo(MIN_LEAD) < 0 ? Duration.ZERO : lead;
    Duration behind = Duration.ZERO;
    Duration laterPauses =
        starts.stream().map(LogView.Start::pause).reduce(Duration.ZERO, Duration::plus);
    NavigableMap<Long, Duration> corrections = new TreeMap<>();
    for (LogView.Start start : starts) {
      corrections.putIfAbsent(
          start.position(), atLeastZero(Times.shorter(ahead.plus(behind), laterPauses)));
      behind = atLeastZero(behind.minus(start.pause()));
      laterPauses = laterPauses.minus(start.pause());
    }
    Duration largest = corrections.values().stream().max(Duration::compareTo).orElse(Duration.ZERO);
    return new ClockJumps(corrections, Times.shorter(ahead, largest));
  }

  private static Duration atLeastZero(Duration duration) {
    return duration.isNegative() ? Duration.ZERO : duration;
  }

  /** What to add to the date of the record at a position. */
  public Duration correctionAt(long position) {
    Map.Entry<Long, Duration> jump = corrections.ceilingEntry(position);
    return jump == null ? Duration.ZERO : jump.getValue();
  }

  /**
   * Dates the record at a position by the present clock. A copy may have been first seen before any
   * of the jumps, which its source could not correct if its own clock is ahead too.
   */
  LogView.Arrival correct(long position, LogView.Arrival arrival) {
    Duration correction = correctionAt(position);
    Instant storedAt = arrival.storedAt().plus(correction);
    Instant firstSeen =
        Times.later(
            arrival.firstSeen().plus(correction),
            Times.earlier(storedAt, arrival.firstSeen().plus(ofCopies)));
    return new LogView.Arrival(storedAt, firstSeen, arrival.lateSource());
  }
}
