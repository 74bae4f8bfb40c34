package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.IdHolds;
import dev.sorcha.peer.core.boundary.LogMemory;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Owns the {@link IdHolds}. The store may delete a displaced ID once no search or backlog needs it,
 * and the neighbours' logs have been read after that.
 */
final class KeptIds {

  /** The IDs up to a position, which have been unneeded since a time. */
  private record Unneeded(long through, Instant since) {}

  private final LossSearches searches;
  private final Backlogs backlogs;
  private final Runnable onChanged;
  private Optional<Unneeded> unneeded = Optional.empty();
  private long releasedThrough;

  KeptIds(Runnable onChanged) {
    this.onChanged = onChanged;
    this.searches = new LossSearches(onChanged);
    this.backlogs = new Backlogs(onChanged);
  }

  void onStarted(IdHolds saved, Instant now) {
    searches.onStarted(saved.searches(), now);
    backlogs.onStarted(saved.backlogs());
    releasedThrough = saved.releasedThrough();
  }

  IdHolds state() {
    return new IdHolds(searches.state(), backlogs.state(), releasedThrough);
  }

  LossSearches searches() {
    return searches;
  }

  Backlogs backlogs() {
    return backlogs;
  }

  /** Ends every hold, and releases the IDs up to a position without waiting for any log. */
  void endHolds(long through) {
    searches.endAll();
    backlogs.state().keySet().forEach(backlogs::end);
    unneeded = Optional.empty();
    releasedThrough = Math.max(releasedThrough, through);
    onChanged.run();
  }

  /** Releases the IDs that no log can list again. */
  void release(LogMemory memory, Predicate<Instant> areNeighboursReadSince, Instant now) {
    long through = Math.min(memory.forgottenThrough(), state().neededAfter());
    if (unneeded.isEmpty() && through > releasedThrough) {
      unneeded = Optional.of(new Unneeded(through, now));
    } else if (unneeded.isPresent() && areNeighboursReadSince.test(unneeded.get().since())) {
      releasedThrough = unneeded.get().through();
      unneeded = Optional.empty();
      onChanged.run();
    }
  }
}
