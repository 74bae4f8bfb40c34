package dev.sorcha.peer.core.history.losses;

import dev.sorcha.peer.core.boundary.CatchUpState.Cursor;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.PeerId;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides whether a {@link SkippedRange} is a gap. Time chooses where a node starts; after that,
 * only a cursor shows that nothing is missing.
 */
public final class GapRule {

  public enum Verdict {
    /** This node has stored the records, or has already recorded their loss. */
    COVERED,
    /** They are no gap to this node, but may be one to an older node that relies on it. */
    BEFORE_JOIN,
    /** No cursor could have been kept for them, and this node was up to date when they spread. */
    PRESUMED,
    POSSIBLE_GAP
  }

  private GapRule() {}

  /**
   * Decides what a range that a peer has skipped means for this node.
   *
   * @param cursors gives this node's cursors in a log, its own or vouched for
   * @param joinPosition the last position that predates this node; 0 if none is known to
   * @param presumedUntil the end of the time in which no cursor was kept, as among outsiders or
   *     before an upgrade; otherwise none
   */
  public static Verdict judge(
      SkippedRange range,
      Function<PeerId, Stream<Cursor>> cursors,
      OptionalInstant firstStartTime,
      long joinPosition,
      OptionalInstant presumedUntil) {
    if (cursors.apply(range.log()).anyMatch(it -> covers(it, range))
        || range.hasCopy(copy -> cursors.apply(copy.source()).anyMatch(it -> covers(it, copy)))) {
      return Verdict.COVERED;
    }
    if (range.through().position() <= joinPosition
        || range.hasCopy(it -> firstStartTime.isAfter(it.firstSeen()))) {
      return Verdict.BEFORE_JOIN;
    }
    return presumedUntil.isBefore(range.spreadBy()) ? Verdict.POSSIBLE_GAP : Verdict.PRESUMED;
  }

  /** A copy names no run, so the cursor must be newer than the originals too. */
  private static boolean covers(Cursor cursor, SkippedRange.Copy copy) {
    return cursor.position().position() >= copy.through()
        && cursor.asOf().isAfter(copy.firstSeen());
  }

  /** A rollback uses positions again, so a cursor of another run must also be the newer one. */
  public static boolean covers(Cursor cursor, SkippedRange range) {
    return cursor.position().position() >= range.through().position()
        && (cursor.position().run() == range.through().run()
            || !cursor.asOf().isBefore(range.storedBy()));
  }
}
