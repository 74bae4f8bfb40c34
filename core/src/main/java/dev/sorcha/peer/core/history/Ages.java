package dev.sorcha.peer.core.history;

import java.time.Duration;
import java.time.Instant;

/** Converts between times and the ages that stand for them on the wire. */
final class Ages {

  private static final Duration MIN_AGE_OF_EPOCH = Duration.ofDays(50 * 365);

  private Ages() {}

  /**
   * The age of a time; zero if the time lies ahead. {@link Instant#EPOCH} stands for "before
   * everything", and must stay old on a machine that has booted with its clock in 1970.
   */
  static Duration of(Instant time, Instant now) {
    Duration age = time.isBefore(now) ? Duration.between(time, now) : Duration.ZERO;
    return time.equals(Instant.EPOCH) && age.compareTo(MIN_AGE_OF_EPOCH) < 0
        ? MIN_AGE_OF_EPOCH
        : age;
  }

  static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }

  static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }
}
