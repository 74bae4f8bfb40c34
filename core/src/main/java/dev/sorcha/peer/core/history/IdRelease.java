package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Ends searches and releases displaced IDs, once the logs that they were kept for are read. */
record IdRelease(
    HistoryConfig config,
    Cursors cursors,
    Map<PeerId, LogSource> sources,
    Predicate<PeerId> isRemoved) {

  /**
   * Limit for the displaced IDs among strangers, as a multiple of the log's capacity. A stranger
   * can invent losses and backlogs whose reads never end, and must not fill the disk with them.
   */
  private static final int MAX_CAPACITIES = 4;

  void onTick(Instant now) {
    KeptIds kept = cursors.kept();
    if (cursors.memory().displaced() / MAX_CAPACITIES >= cursors.memory().capacity()
        && !sources.isEmpty()
        && sources.values().stream().noneMatch(LogSource::isMember)) {
      // The newer half can still be recent in a log that is being read.
      kept.endHolds(
          cursors.memory().forgottenThrough() - cursors.memory().capacity() * MAX_CAPACITIES / 2);
    }
    if (sources.values().stream().allMatch(it -> it.shortfall().isEmpty())) {
      kept.searches()
          .endFinished(cursors.completeUntil(), time -> awaitReads(cursors.logs(), time, now));
    }
    kept.release(
        cursors.memory(),
        time -> awaitReads(cursors.neighbours().filter(this::mayListDisplaced), time, now),
        now);
  }

  /** The age limit keeps an absent neighbour with a stale cursor from listing them. */
  private boolean mayListDisplaced(PeerId log) {
    LogSource source = sources.get(log);
    return cursors.isRecent(log) || (source != null && source.isLinkedLog());
  }

  /** Returns whether these logs were read since a time. A quiet one is read only on request. */
  private boolean awaitReads(Stream<PeerId> logs, Instant time, Instant now) {
    if (time.plus(config.cursorExchangeInterval()).isBefore(now)) {
      sources.values().forEach(source -> source.planUnlessReadSince(time, now));
    }
    return logs.filter(isRemoved.negate())
        .allMatch(log -> cursors.of(log).filter(it -> !it.asOf().isBefore(time)).isPresent());
  }
}
