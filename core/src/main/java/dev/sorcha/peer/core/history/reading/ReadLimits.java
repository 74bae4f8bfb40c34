package dev.sorcha.peer.core.history.reading;

import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.history.Ages;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * How far back this node asks in one log: as far as it wants transactions and would recognise a
 * duplicate.
 *
 * @param reached the position up to which it has read that log
 * @param hasBacklog whether the log has old transactions that no other neighbour had
 */
record ReadLimits(
    PeerId log,
    LogPosition reached,
    boolean hasBacklog,
    HistoryConfig config,
    HistoryState state,
    FurthestRead furthest) {

  /** The age of the oldest transaction that the log may list; empty for no limit. */
  Optional<Duration> maxAge(Instant now) {
    OptionalInstant limit = new OptionalInstant(state.memory().horizon().map(this::usualLimit));
    limit = state.searches().widen(limit, state.cursors().of(log).isPresent());
    return ageOf(state.backlogs().widen(log, limit), now);
  }

  /**
   * The age at which the log begins if it does not know the cursor. If that is a recent one, the
   * neighbour was rolled back to records that this node has read.
   */
  Optional<Duration> startAge(Instant now) {
    Optional<Instant> limit =
        state
            .memory()
            .horizon()
            .map(it -> state.cursors().isRecent(log) ? limitAt(it.recent(), it) : usualLimit(it));
    return ageOf(state.searches().widen(new OptionalInstant(limit), false), now);
  }

  private Instant usualLimit(LogMemory.Horizon horizon) {
    return hasBacklog ? horizon.firstSeen() : limitAt(wantedFrom(horizon), horizon);
  }

  /**
   * The neighbour may have stored a transaction later than this node, and would list it although it
   * is forgotten here. So this node asks only for what it surely recognises, as far as another
   * neighbour's cursor covers the rest.
   */
  private Instant wantedFrom(LogMemory.Horizon horizon) {
    if (state.cursors().isRecent(log) || config.wantsFullHistory()) {
      return horizon.stored();
    }
    // The log counts the age from the request's arrival, and a read waits no longer than this.
    OptionalInstant covered = state.cursors().vouchedUntil(log, reached).minus(config.silence());
    return covered.atMost(horizon.recent()).atLeast(horizon.stored());
  }

  /** What spread after this node was last up to date is more likely missing than forgotten. */
  private Instant limitAt(Instant recognised, LogMemory.Horizon horizon) {
    OptionalInstant complete =
        state.cursors().isRecent(log) || config.wantsFullHistory()
            ? state.times().completeUntil()
            : state.times().completeUntil().later(furthest.completeUntilWithout(log));
    return complete.atMost(recognised).atLeast(horizon.firstSeen());
  }

  private Optional<Duration> ageOf(OptionalInstant recognised, Instant now) {
    OptionalInstant limit = recognised.ifAfterEpoch();
    if (!config.wantsFullHistory()) {
      limit = limit.later(OptionalInstant.of(firstStartInFrames().minus(config.recent())));
    }
    return limit.isPresent() ? Optional.of(Ages.of(limit, now)) : Optional.empty();
  }

  /** A node that does not know its first start still sends a limit, which excludes nothing. */
  private Instant firstStartInFrames() {
    return state.times().firstStartTime().orEpoch();
  }
}
