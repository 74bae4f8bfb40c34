package dev.sorcha.peer.node.config;

import java.time.Duration;
import java.util.Optional;

/**
 * How often something is repeated.
 *
 * @param time empty for never
 */
public record RepeatInterval(Optional<Duration> time) {

  public static final RepeatInterval NEVER = new RepeatInterval(Optional.empty());

  public static RepeatInterval of(Duration time) {
    return new RepeatInterval(Optional.of(time));
  }

  /** The text in a configuration. */
  @Override
  public String toString() {
    return time.map(Quantities::text).orElse("never");
  }
}
