package dev.sorcha.peer.store;

import java.time.Duration;

/**
 * How much a start may have to repeat. State that the log can rebuild stays in memory until it
 * reaches either limit, because saving it writes many times the bytes of a small message. Beyond
 * the count, it is saved within seconds like any other change.
 */
public final class ReplayLimit {

  public static final Duration TIME = Duration.ofMinutes(1);

  /** The limit for records, messages or acknowledgements. */
  public static final int COUNT = 256;

  private ReplayLimit() {}
}
