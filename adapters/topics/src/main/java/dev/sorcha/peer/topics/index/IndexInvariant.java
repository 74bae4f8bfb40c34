package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.store.StoreException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * What holds for the tables of the index between two turns of the indexer, and therefore at every
 * commit. Most invariants have a query that finds the rows that break it. The checks read whole
 * tables, so only tests run them.
 */
public enum IndexInvariant {
  /** Every search by topic or origin relies on them. */
  POSTINGS_MATCH_THE_ROWS((on, _) -> PostingCheck.isExact(on)),
  EACH_POSITION_HAS_ONE_USE(
      """
      SELECT 1 FROM (
        SELECT last - count AS after, lag(last, 1, 0) OVER (ORDER BY last) AS previous FROM (
          SELECT last, count FROM entries
          UNION ALL SELECT last, 1 FROM pruned
          UNION ALL SELECT position, 1 FROM notices))
      WHERE after < previous
      """),
  EACH_ENVELOPE_HAS_AT_MOST_ONE_ENTRY(
      "SELECT 1 FROM entries GROUP BY identity HAVING count(*) > 1"),
  /** A reader's hold on retention begins at {@code needs_from}. */
  HOLDS_COVER_THEIR_ENVELOPES("SELECT 1 FROM entries WHERE needs_from > sequence"),
  /** A search by time or sequence skips what precedes a milestone. */
  MILESTONES_COVER_EARLIER_ROWS(
      """
      SELECT 1 FROM (
        SELECT is_milestone, sequence, received_at,
          max(sequence) OVER earlier AS highest, max(received_at) OVER earlier AS latest
        FROM (
          SELECT last, 0 AS is_milestone, sequence, received_at FROM entries
          UNION ALL SELECT last, 0, 0, received_at FROM pruned
          UNION ALL SELECT position, 1, sequence, received_at FROM milestones)
        WINDOW earlier AS (ORDER BY last))
      WHERE is_milestone AND (sequence < highest OR received_at < latest)
      """),
  SUMMARIES_ADD_UP_THE_ENTRIES(
      differences(
          "SELECT listing, origin, messages, bytes FROM summaries WHERE messages != 0",
          "SELECT listing, lower(hex(origin)), sum(count), sum(size) FROM entries GROUP BY 1, 2")),
  ORIGINS_COUNT_THEIR_STRANDS(
      differences(
          "SELECT is_trusted, origin, streams FROM origins WHERE streams != 0",
          "SELECT listing NOT LIKE '?%', origin, count(*) FROM streams GROUP BY 1, 2")),
  /** An envelope without a wait would never be released. */
  WAITS_MATCH_THE_WAITING_ENVELOPES(
      differences("SELECT id, listing FROM waits", "SELECT wait, listing FROM waiting")),
  /** Only a delivered copy expires. */
  COPIES_ARE_WAITING_OR_DELIVERED(
      "SELECT sequence FROM copies WHERE delivered_at IS NULL EXCEPT SELECT sequence FROM waiting"),
  COUNTERS_IN_MEMORY_MATCH_THE_TABLES(
      """
      SELECT 1 FROM memory
      WHERE last_position < (SELECT max(last) FROM entries)
        OR stream_count != (SELECT count(*) FROM streams)
        OR wait_count != (SELECT count(*) FROM waits)
        OR waiting_count != (SELECT count(*) FROM waiting)
        OR copied_bytes != (SELECT total(length(bytes)) FROM copies)
      """);

  private static final String WITH_MEMORY =
      "WITH memory (last_position, stream_count, wait_count, waiting_count, copied_bytes)"
          + " AS (VALUES (?, ?, ?, ?, ?)) ";

  private interface Check {
    boolean holds(IndexConnection on, Object[] memory) throws SQLException;
  }

  @SuppressWarnings("ImmutableEnumChecker") // The checks have no state.
  private final Check check;

  IndexInvariant(Check check) {
    this.check = check;
  }

  IndexInvariant(String violations) {
    this((on, memory) -> on.first(WITH_MEMORY + violations, memory).isEmpty());
  }

  private static String differences(String one, String other) {
    return "SELECT 1 FROM (%1$s EXCEPT %2$s) UNION SELECT 1 FROM (%2$s EXCEPT %1$s)"
        .formatted(one, other);
  }

  /** Returns the invariants that do not hold. */
  public static List<IndexInvariant> brokenIn(IndexFile file, IndexTables tables)
      throws StoreException {
    Object[] memory = {
      tables.entries().last(),
      tables.strands().size(),
      tables.waiting().strands(),
      tables.waiting().envelopes(),
      tables.copies().bytes()
    };
    List<IndexInvariant> broken = new ArrayList<>();
    for (IndexInvariant invariant : values()) {
      if (!file.query(on -> invariant.check.holds(on, memory))) {
        broken.add(invariant);
      }
    }
    return broken;
  }
}
