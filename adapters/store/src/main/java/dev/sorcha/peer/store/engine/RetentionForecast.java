package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Estimates how long a store takes to fill. The rate comes from the log, so it survives restarts.
 */
public final class RetentionForecast {

  /** A whole day includes both the busy and the quiet hours. */
  private static final Duration MAX_PERIOD = Duration.ofDays(1);

  /** A shorter period would measure a single burst. A guess. */
  private static final Duration MIN_PERIOD = Duration.ofMinutes(1);

  /** The longest retention that can be configured. */
  private static final Duration MAX_CAPACITY = Duration.ofDays(3_650);

  private RetentionForecast() {}

  /**
   * Returns the period whose traffic fits within the tightest limit on size, number and disk space,
   * at the rate of the last day, or of as much of it as is stored. It reads the disk.
   *
   * @return empty for an archive, without recent traffic, or if less than a minute is stored
   */
  public static Optional<Duration> capacity(TransactionStore store, Instant now)
      throws StoreException {
    long pruned = store.firstSequence() - 1;
    Duration period =
        store.deliveriesAfter(pruned, 1).stream()
            .findFirst()
            .map(oldest -> Duration.between(oldest.receivedAt(), now))
            .orElse(Duration.ZERO);
    if (period.compareTo(MIN_PERIOD) < 0) {
      return Optional.empty();
    }
    long start = pruned;
    if (period.compareTo(MAX_PERIOD) > 0) {
      period = MAX_PERIOD;
      start = Math.max(pruned, store.search().cursorAt(now.minus(period)));
    }
    double share = store.retentionShareAfter(start);
    if (share == 0) {
      return Optional.empty();
    }
    long millis = Math.round(period.toMillis() / share);
    return Optional.of(Duration.ofMillis(Math.min(millis, MAX_CAPACITY.toMillis())));
  }
}
