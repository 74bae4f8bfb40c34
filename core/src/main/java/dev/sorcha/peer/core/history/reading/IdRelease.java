package dev.sorcha.peer.core.history.reading;

import dev.sorcha.peer.core.boundary.IdHolds;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Ends searches and releases displaced IDs. The store may delete one once no search or backlog
 * needs it, and the neighbours' logs have been read after that.
 */
final class IdRelease {

  /**
   * Limit for the displaced IDs among outsiders, as a multiple of the log's capacity. An outsider
   * can invent losses and backlogs whose reads never end, and must not fill the disk with them.
   */
  private static final int MAX_CAPACITIES = 4;

  /** The IDs up to a position, which have been unneeded since a time. */
  private record Unneeded(long through, Instant since) {}

  private final HistoryConfig config;
  private final HistoryState state;
  private final Map<PeerId, LogSource> sources;
  private Optional<Unneeded> unneeded = Optional.empty();

  IdRelease(HistoryConfig config, HistoryState state, Map<PeerId, LogSource> sources) {
    this.config = config;
    this.state = state;
    this.sources = sources;
  }

  void onTick(Predicate<PeerId> isRemoved, Instant now) {
    LogMemory memory = state.memory();
    if (memory.displaced() / MAX_CAPACITIES >= memory.capacity()
        && !sources.isEmpty()
        && sources.values().stream().noneMatch(LogSource::isMember)) {
      // The newer half can still be recent in a log that is being read.
      endHolds(memory.forgottenThrough() - memory.capacity() * MAX_CAPACITIES / 2);
    }
    if (sources.values().stream().noneMatch(LogSource::hasShortfall)) {
      Predicate<Instant> areAllRead =
          time -> awaitReads(state.cursors().logs().filter(isRemoved.negate()), time, now);
      state.searches().endFinished(state.times().completeUntil(), areAllRead);
    }
    if (unneeded.isEmpty()) {
      IdHolds holds = state.idHolds();
      long through = Math.min(memory.forgottenThrough(), holds.neededAfter());
      unneeded =
          Optional.of(new Unneeded(through, now)).filter(_ -> through > holds.releasedThrough());
    } else if (awaitReads(
        listingDisplaced().filter(isRemoved.negate()), unneeded.get().since(), now)) {
      state.releaseIdsThrough(unneeded.get().through());
      unneeded = Optional.empty();
    }
  }

  /** Ends every hold, and releases the IDs up to a position without waiting for any log. */
  private void endHolds(long through) {
    state.searches().endAll();
    state.backlogs().state().keySet().forEach(state.backlogs()::end);
    unneeded = Optional.empty();
    state.releaseIdsThrough(Math.max(state.idHolds().releasedThrough(), through));
  }

  /** The age limit keeps an absent neighbour with a stale cursor from listing displaced IDs. */
  private Stream<PeerId> listingDisplaced() {
    return state
        .cursors()
        .neighbours()
        .filter(log ->
            state.cursors().isRecent(log)
                || (sources.containsKey(log) && sources.get(log).isLinked()));
  }

  /** Returns whether these logs were read since a time. A quiet one is read only on request. */
  private boolean awaitReads(Stream<PeerId> logs, Instant time, Instant now) {
    if (time.plus(config.cursorExchangeInterval()).isBefore(now)) {
      sources.values().forEach(source -> source.planUnlessReadSince(time, now));
    }
    return logs.allMatch(
        log -> state.cursors().of(log).filter(it -> !it.asOf().isBefore(time)).isPresent());
  }
}
