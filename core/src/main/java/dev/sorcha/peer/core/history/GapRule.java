package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.CatchUpState.Cursor;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;

/**
 * Decides whether a {@link SkippedRange} is a gap. Time chooses where a node starts; after that,
 * only a cursor shows that nothing is missing.
 */
final class GapRule {

  enum Verdict {
    /** This node has stored the records, or has already recorded their loss. */
    COVERED,
    /** They are no gap to this node, but may be one to an older node that relies on it. */
    BEFORE_JOIN,
    /** No cursor could have been kept for them, and this node was up to date when they spread. */
    PRESUMED,
    POSSIBLE_GAP
  }

  /**
   * Where this node begins to account for a log.
   *
   * @param joinPosition the last position that predates this node; 0 if none is known to
   * @param presumedUntil the end of the time in which no cursor was kept, as among strangers or
   *     before an upgrade; otherwise none
   */
  record Start(OptionalInstant firstStartTime, long joinPosition, OptionalInstant presumedUntil) {}

  private GapRule() {}

  /**
   * @param cursors gives this node's cursors in a log, its own or vouched for
   */
  static Verdict judge(SkippedRange range, Function<PeerId, List<Cursor>> cursors, Start start) {
    if (cursors.apply(range.log()).stream().anyMatch(cursor -> covers(cursor, range))
        || range
            .copy()
            .filter(it -> areOriginalsCovered(it, cursors.apply(it.source())))
            .isPresent()) {
      return Verdict.COVERED;
    }
    if (range.through().position() <= start.joinPosition()
        || range.copy().filter(it -> start.firstStartTime().isAfter(it.firstSeen())).isPresent()) {
      return Verdict.BEFORE_JOIN;
    }
    Instant spreadBy = range.copy().map(SkippedRange.Copy::firstSeen).orElse(range.storedBy());
    return start.presumedUntil().isBefore(spreadBy) ? Verdict.POSSIBLE_GAP : Verdict.PRESUMED;
  }

  /** A copy names no run, so the cursor must be newer than the originals too. */
  private static boolean areOriginalsCovered(SkippedRange.Copy copy, List<Cursor> cursors) {
    return cursors.stream()
        .anyMatch(it ->
            it.position().position() >= copy.through() && it.asOf().isAfter(copy.firstSeen()));
  }

  /** A rollback uses positions again, so a cursor of another run must also be the newer one. */
  static boolean covers(Cursor cursor, SkippedRange range) {
    return cursor.position().position() >= range.through().position()
        && (cursor.position().run() == range.through().run()
            || !cursor.asOf().isBefore(range.storedBy()));
  }
}
