package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.OptionalInstant;
import java.time.Duration;
import java.time.Instant;

/** Converts between times and the ages that stand for them on the wire. */
public final class Ages {

  /** A frame states "never" as the age of 1970, or as this one if the clock itself says 1970. */
  private static final Duration MIN_AGE_OF_NEVER = Duration.ofDays(50 * 365);

  private Ages() {}

  /** The age of a time; zero if the time lies ahead. */
  public static Duration of(OptionalInstant time, Instant now) {
    Instant date = time.orEpoch();
    Duration age = date.isBefore(now) ? Duration.between(date, now) : Duration.ZERO;
    return time.isPresent() || isNever(age) ? age : MIN_AGE_OF_NEVER;
  }

  /** The time that an age stands for. Its way over the line must not turn "never" into a date. */
  public static OptionalInstant timeOf(Duration age, Instant now) {
    return isNever(age) ? OptionalInstant.NONE : OptionalInstant.ifAfterEpoch(now.minus(age));
  }

  public static boolean isNever(Duration age) {
    return age.compareTo(MIN_AGE_OF_NEVER) >= 0;
  }
}
