package dev.sorcha.peer.core.boundary;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What a reader adds to its request for a page. Times are ages, so the two clocks need not agree.
 *
 * @param run the run in which the requested position counts
 * @param pages the number of consecutive pages to send, 1 to {@value #MAX_PAGES}
 * @param agreedRound a round of reconciliation whose transactions the reader has, so that the page
 *     can leave them out and end where the round did; 0 for none
 * @param wantsHistory whether to list imported transactions that are otherwise offered to nobody
 * @param wantsCursors whether the server shall send its own cursors before the last page
 * @param maxAge the reader does not want or cannot recognise anything older; empty for no limit
 * @param startAge where to begin if the server does not know the position; at most {@code maxAge}
 * @param isCursorRecent whether the reader remembers all that it has stored since it took this
 *     cursor. The limit then applies only to transactions that the server stored late
 * @param joinedAge the time since the reader's first start
 * @param sentAt the reader's clock, which shows the server that its own has jumped ahead
 * @param leaf present if the reader is a leaf
 */
@RecordBuilder
public record LogQuery(
    long run,
    int pages,
    long agreedRound,
    boolean wantsHistory,
    boolean wantsCursors,
    Optional<Duration> maxAge,
    Optional<Duration> startAge,
    boolean isCursorRecent,
    Duration joinedAge,
    Instant sentAt,
    Optional<LeafQuery> leaf)
    implements LogQueryBuilder.With {

  public static final int MAX_PAGES = 12;

  /** Returns the same query for a position of a run, and a number of pages. */
  public LogQuery of(long otherRun, int otherPages) {
    return withRun(otherRun).withPages(otherPages);
  }
}
