package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.base.facts.Gap;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Finds the gaps of a stream that no row has reported yet, each once. One thread uses it. */
public final class GapWatch {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final Feed feed;
  private final boolean isWanted;
  private Optional<Gap> reported = Optional.empty();

  /**
   * @param isWanted false for a reader that expects nothing but rows
   */
  public GapWatch(Feed feed, boolean isWanted) {
    this.feed = feed;
    this.isWanted = isWanted;
  }

  /** Returns the next rows; none after the timeout, or if there is a gap to {@link #take}. */
  public List<Delivered> next(Duration timeout) throws InterruptedException {
    if (!isWanted) {
      return feed.next(timeout);
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    for (long left = timeout.toNanos();
        left > 0 && unreported().isEmpty();
        left = deadline - System.nanoTime()) {
      List<Delivered> rows = feed.next(Duration.ofNanos(Math.min(left, POLL_INTERVAL.toNanos())));
      if (!rows.isEmpty()) {
        return rows;
      }
    }
    return List.of();
  }

  /** Returns the gap to report after the last rows. */
  public Optional<Gap> take() {
    Optional<Gap> gap = unreported();
    if (gap.isPresent()) {
      reported = gap;
    }
    return gap;
  }

  private Optional<Gap> unreported() {
    return feed.pendingGap().filter(gap -> isWanted && !reported.equals(Optional.of(gap)));
  }
}
