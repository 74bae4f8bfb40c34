package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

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
    Cursors cursors,
    FurthestRead furthest) {

  /** The age of the oldest transaction that the log may list; empty for no limit. */
  Optional<Duration> maxAge(Instant now) {
    return ageOf(
        cursors
            .memory()
            .horizon()
            .map(this::usualLimit)
            .map(it -> cursors.kept().searches().widen(it, cursors.of(log).isPresent()))
            .map(it -> cursors.kept().backlogs().widen(log, it)),
        now);
  }

  /**
   * The age at which the log begins if it does not know the cursor. If that is a recent one, the
   * neighbour was rolled back to records that this node has read.
   */
  Optional<Duration> startAge(Instant now) {
    return ageOf(
        cursors
            .memory()
            .horizon()
            .map(it -> cursors.isRecent(log) ? limitAt(it.recent(), it) : usualLimit(it))
            .map(it -> cursors.kept().searches().widen(it, false)),
        now);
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
    if (cursors.isRecent(log) || config.wantsFullHistory()) {
      return horizon.stored();
    }
    Instant covered = cursors.vouchedUntil(log, reached);
    return Ages.later(horizon.stored(), Ages.earlier(horizon.recent(), covered));
  }

  /** What spread after this node was last up to date is more likely missing than forgotten. */
  private Instant limitAt(Instant recognised, LogMemory.Horizon horizon) {
    Instant complete =
        cursors.isRecent(log) || config.wantsFullHistory()
            ? cursors.completeUntil()
            : Ages.later(cursors.completeUntil(), furthest.completeUntilWithout(log));
    return Ages.later(horizon.firstSeen(), Ages.earlier(recognised, complete));
  }

  private Optional<Duration> ageOf(Optional<Instant> recognised, Instant now) {
    Optional<Instant> wanted =
        config.wantsFullHistory()
            ? Optional.empty()
            : Optional.of(cursors.firstStartTime().minus(config.recent()));
    return Stream.concat(wanted.stream(), recognised.filter(Instant.EPOCH::isBefore).stream())
        .max(Comparator.naturalOrder())
        .map(time -> Ages.of(time, now));
  }
}
