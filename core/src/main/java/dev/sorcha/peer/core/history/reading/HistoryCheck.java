package dev.sorcha.peer.core.history.reading;

import dev.sorcha.peer.core.boundary.CatchUpState.HistoryRead;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.history.Ages;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;

/**
 * Finds out whether this node has the full history, and which logs it must compare again to know.
 *
 * <p>A node that has caught up without ever passing over a transaction has it. Any other node must
 * read one log from its beginning to its end in a single run, with nothing left out. A young log
 * would pass that test by being empty, so it must be a complete archive's, or older than this node.
 * A log shows nothing while its own node has yet to recover from a restore.
 */
final class HistoryCheck {
  private static final int MAX_PASSES = 1_000;

  /** A log is compared again only after this many times the duration of the last comparison. */
  private static final int PAUSE_FACTOR = 10;

  /** The reads of one log since the latest that started at its beginning. */
  private static final class Pass {
    final Instant startedAt;
    final long storedOldBefore;
    boolean isWhole;
    long through;
    OptionalInstant pausedUntil = OptionalInstant.NONE;

    Pass(Instant startedAt, long storedOldBefore, boolean isWhole) {
      this.startedAt = startedAt;
      this.storedOldBefore = storedOldBefore;
      this.isWhole = isWhole;
    }

    boolean hasReachedEnd() {
      return pausedUntil.isPresent();
    }
  }

  private final HistoryConfig config;
  private final HistoryState state;
  private final LinkedHashMap<PeerId, Pass> passes = new LinkedHashMap<>();
  private long storedOld;

  /** Whether a read has reached the end of a log in this run. */
  private boolean hasReadLog;

  /** The same for a read from an earlier cursor. */
  private boolean hasReadKnownLog;

  HistoryCheck(HistoryConfig config, HistoryState state) {
    this.config = config;
    this.state = state;
  }

  /** A leaf reads a hub's index, which shows nothing about the history in other topics. */
  private boolean comparesLogs() {
    return config.wantsFullHistory() && !state.hubs().isLeaf();
  }

  void onComplete(PeerId log, ReadPage page) {
    if (!comparesLogs()) {
      return;
    }
    page.details()
        .flatMap(PageDetails::firstContact)
        .ifPresent(first -> {
          boolean mayHaveAll =
              first.hasFullHistory()
                  || (Ages.isNever(first.completeAge()) && first.joinPosition() > 0);
          passes.putLast(log, new Pass(page.arrivedAt(), storedOld, mayHaveAll));
          if (passes.size() > MAX_PASSES) {
            passes.pollFirstEntry();
          }
        });
    Pass pass = passes.get(log);
    if (pass != null) {
      pass.isWhole &= page.after() == pass.through && !page.leavesOut() && !page.hasOversized();
      pass.through = page.next().position();
    }
  }

  void onReadToEnd(PeerId log, boolean isRestored, Instant now) {
    if (isRestored) {
      passes.remove(log);
      return;
    }
    Pass pass = passes.get(log);
    hasReadLog = true;
    hasReadKnownLog |= pass == null;
    if (pass != null && !pass.hasReachedEnd()) {
      Duration took = Duration.between(pass.startedAt, now);
      pass.pausedUntil = OptionalInstant.of(now.plus(took.multipliedBy(PAUSE_FACTOR)));
    }
  }

  void onStoredOld() {
    storedOld++;
  }

  /** Whether this node has all of a log that lacks nothing. */
  boolean hasWhole(PeerId log) {
    Pass pass = passes.get(log);
    return pass != null && pass.isWhole && pass.hasReachedEnd();
  }

  /**
   * Notes what the reads have shown. No archive may be awaited.
   *
   * @param areLogsRead whether this node has caught up with all linked logs
   */
  void conclude(boolean areLogsRead) {
    if (passes.keySet().stream().anyMatch(this::hasWhole)) {
      state.onHistoryRead(HistoryRead.WHOLE_LOG);
    } else if (areLogsRead
        && (state.historyRead() == HistoryRead.RESTORED ? hasReadKnownLog : hasReadLog)) {
      state.onHistoryRead(HistoryRead.CAUGHT_UP);
    }
  }

  /**
   * Whether to compare a log that was read to its end from its beginning: once in each run, and
   * again if it is an archive's and old transactions have arrived since.
   */
  boolean wantsAgain(PeerId log, boolean isArchive, Instant now) {
    if (!comparesLogs()
        || state.historyRead() == HistoryRead.NONE
        || state.historyRead() == HistoryRead.RESTORED
        // Such a node could not compare what it has forgotten.
        || state.memory().horizon().isPresent()
        || state.hasFullHistory()) {
      return false;
    }
    Pass pass = passes.get(log);
    if (pass == null) {
      return isArchive
          || !state.hasHadFullHistory()
          || state.memory().pruned() == LogMemory.Pruned.BODIES;
    }
    return isArchive
        && !state.hasHadFullHistory()
        && pass.storedOldBefore < storedOld
        && !pass.pausedUntil.isAfter(now);
  }
}
