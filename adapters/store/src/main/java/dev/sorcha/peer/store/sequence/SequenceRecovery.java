package dev.sorcha.peer.store.sequence;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.store.delivery.CursorGuard;
import dev.sorcha.peer.store.delivery.DeliveryRange;
import dev.sorcha.peer.store.delivery.Gaps;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.log.TransactionLog;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides at a start where sequences continue, by comparing the log, the database and the {@link
 * SequenceMark}. Any of them may be lost or an old copy. It records the gap if transactions are
 * missing; those that the log still has stay readable.
 */
public final class SequenceRecovery {

  /** The maximum distance of the mark from the log after a crash. */
  private static final long MAX_MARK_AHEAD = 3L * SequenceMark.AHEAD;

  /** The jump after a damaged mark: far more than a power cut can take from the log. */
  private static final long JUMP_WITHOUT_MARK = 1_000_000;

  private static final Logger logger = LoggerFactory.getLogger(SequenceRecovery.class);

  private final TransactionLog log;
  private final SequenceMark mark;
  private final Gaps gaps;
  private final DeliveryRange deliveries;

  public SequenceRecovery(
      TransactionLog log, SequenceMark mark, Gaps gaps, DeliveryRange deliveries) {
    this.log = log;
    this.mark = mark;
    this.gaps = gaps;
    this.deliveries = deliveries;
  }

  /**
   * Moves the log beyond all sequences that were assigned before.
   *
   * @param maxAssigned the last sequence that the database knows, including what was recovered for
   *     it
   * @param isWithoutDatabase whether a node ran in this folder before, but its database was missing
   * @return the last assigned sequence if transactions were lost; otherwise 0
   */
  public long skipAssigned(
      CursorGuard.Found database, long maxAssigned, boolean isWithoutDatabase, Instant now)
      throws IOException {
    long accounted = Math.max(Math.max(log.last(), database.maxAssigned()), gaps.last());
    boolean isAllLost =
        log.last() == 0 && (isWithoutDatabase || (database.isNew() && mark.last() > 0));
    long known = Math.max(accounted, maxAssigned);
    SequenceMark.State state = mark.state();
    // Without its mark the folder may be an old copy, and nothing says how far the original came.
    boolean isFork = state == SequenceMark.State.MISSING && database.expectsMark() && !isAllLost;
    long before =
        switch (state) {
          case RUNNING, STOPPED, RESTORED -> Math.max(mark.last(), known);
          case MISSING -> isAllLost || isFork ? afterEveryHistory(known, now) : known;
          case DAMAGED -> isAllLost ? afterEveryHistory(known, now) : known + JUMP_WITHOUT_MARK;
        };
    boolean isLoss =
        switch (state) {
          case STOPPED -> before > accounted;
          case RUNNING ->
              known > accounted || before - accounted > (isAllLost ? 0 : MAX_MARK_AHEAD);
          case MISSING, DAMAGED -> known > accounted || isAllLost;
          case RESTORED -> false;
        };
    // A running node may prune and compact after a backup has copied its database.
    if (!database.hasMarks() || state == SequenceMark.State.RESTORED) {
      recoverPruned(!database.hasMarks());
    }
    if (isFork) {
      // The next start would no longer see that the mark was missing.
      mark.beginHistory(before);
    }
    for (KnownGaps.Entry recorded : gaps.known().all()) {
      closeIfReturned(recorded.gap());
    }
    long lastDelivery = log.reads().lastDelivery();
    if (isFork || (state == SequenceMark.State.RESTORED && lastDelivery < mark.last())) {
      gaps.add(Math.max(lastDelivery, deliveries.first() - 1), before, Gap.Cause.RESTORED);
    }
    if (isLoss) {
      gaps.add(accounted, before, Gap.Cause.LOST);
      deliveries.prunedThrough(isAllLost ? before : 0);
      logger.error(
          "DATABASE_LOST: this node has assigned sequences up to {}, but its database is new or an"
              + " old copy. The node continues after them. To recover the lost transactions, stop"
              + " the node and put the old database back",
          before);
    }
    log.skipThrough(before);
    return isLoss ? before : 0;
  }

  /** A database that is put back has records where the one in its place had a gap. */
  private void closeIfReturned(Gap gap) throws IOException {
    if ((gap.cause() != Gap.Cause.LOST && gap.cause() != Gap.Cause.RESTORED)
        || log.reads().deliveriesAfter(gap.after(), 0, false, 1).stream()
            .noneMatch(first -> first.sequence() <= gap.through())) {
      return;
    }
    long after = gap.after();
    long through = after;
    for (LogCursor at = log.reads().after(after);
        at.next() && at.entry().position() <= gap.through(); ) {
      if (at.entry().position() > through + 1) {
        remove(after, through, gap.cause());
        after = at.entry().position() - 1;
      }
      through = at.entry().position();
    }
    remove(after, through, gap.cause());
  }

  private void remove(long after, long through, Gap.Cause cause) {
    if (through > after) {
      gaps.remove(after, through, cause);
    }
  }

  private static long afterEveryHistory(long known, Instant now) {
    return RestoredHistory.after(known, now, new SecureRandom());
  }

  /**
   * Finds out from the log how far it was pruned, for a database whose marks are lost or older.
   *
   * @param isStartUnknown whether everything before the first record counts as pruned
   */
  private void recoverPruned(boolean isStartUnknown) throws IOException {
    LogCursor at = log.reads().after(0);
    for (boolean isFirst = true; at.next(); isFirst = false) {
      SegmentEntry entry = at.entry();
      if (entry.is(LogRecord.PRUNED)) {
        deliveries.prunedThrough(entry.position());
      } else if (isFirst && isStartUnknown) {
        deliveries.prunedThrough(entry.position() - 1);
      }
    }
  }
}
