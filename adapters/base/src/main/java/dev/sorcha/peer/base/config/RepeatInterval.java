package dev.sorcha.peer.base.config;

import dev.sorcha.peer.core.model.Times;
import java.time.Duration;
import java.util.Optional;

/**
 * How often something is repeated.
 *
 * @param time empty for never
 * @param followsRetention whether a short retention shortens that time
 */
public record RepeatInterval(Optional<Duration> time, boolean followsRetention) {

  public static final RepeatInterval NEVER = new RepeatInterval(Optional.empty(), false);

  /** At half of the retention, so that peers always store one repeat, and at least daily. */
  public static final RepeatInterval AUTO =
      new RepeatInterval(Optional.of(Duration.ofDays(1)), true);

  private static final Duration MIN = Duration.ofSeconds(1);

  public static RepeatInterval of(Duration time) {
    return new RepeatInterval(Optional.of(time), false);
  }

  /** Returns the interval on a node with this retention; empty for never. */
  public Optional<Duration> with(Duration retention) {
    return followsRetention
        ? time.map(max -> Times.shorter(max, Times.longer(MIN, retention.dividedBy(2))))
        : time;
  }

  /** The text in a configuration. */
  @Override
  public String toString() {
    return followsRetention ? "auto" : time.map(Quantities::text).orElse("never");
  }
}
