package dev.sorcha.peer.topics.index;

import java.sql.SQLException;
import java.util.Optional;

/**
 * Tells where a search by time or by sequence can begin. Neither is in the order of positions,
 * because envelopes wait and clocks are set back. So a milestone has the highest sequence and the
 * latest arrival of all rows up to its position.
 */
final class Milestones {

  /** The number of entries between two milestones, and so the most that a search passes. */
  static final int INTERVAL = 256;

  /** Enough for 16 million entries. A search before the oldest begins at the first position. */
  private static final int MAX_MILESTONES = 65_536;

  private Milestones() {}

  /** Adds a milestone, which must follow all others. */
  static void add(IndexConnection on, long position) throws SQLException {
    Optional<Row> previous = newest(on);
    long id = previous.map(it -> it.number(0)).orElse(0L) + 1;
    String highest =
        """
        SELECT max(sequence), max(received_at) FROM (
          SELECT sequence, received_at FROM entries WHERE last > ?1 AND last <= ?2
          UNION ALL SELECT 0, received_at FROM pruned WHERE last > ?1 AND last <= ?2
          UNION ALL SELECT sequence, received_at FROM milestones WHERE id = ?3)
        """;
    Row row = on.rows(highest, positionOf(previous), position, id - 1).getFirst();
    on.update(
        "INSERT INTO milestones VALUES (?, ?, ?, ?, ?)",
        Row.withChecksum(id, position, row.number(0), row.number(1)));
    on.update("DELETE FROM milestones WHERE id <= ?", id - MAX_MILESTONES);
  }

  /** The number of entries after the newest milestone. */
  static long entriesSinceNewest(IndexConnection on) throws SQLException {
    return on.number("SELECT count(*) FROM entries WHERE last > ?", positionOf(newest(on)));
  }

  /** A position up to which every row has arrived before this time. */
  static long beforeTime(IndexConnection on, long millis) throws SQLException {
    return lastBelow(on, "received_at", millis);
  }

  /** A position up to which every entry has a lower sequence than this one. */
  static long beforeSequence(IndexConnection on, long sequence) throws SQLException {
    return lastBelow(on, "sequence", sequence);
  }

  private static long lastBelow(IndexConnection on, String column, long value) throws SQLException {
    String query =
        "SELECT * FROM milestones WHERE %1$s < ? ORDER BY %1$s DESC, id DESC LIMIT 1"
            .formatted(column);
    return positionOf(on.first(query, value).map(Row::checked));
  }

  private static Optional<Row> newest(IndexConnection on) throws SQLException {
    return on.first("SELECT * FROM milestones ORDER BY id DESC LIMIT 1").map(Row::checked);
  }

  private static long positionOf(Optional<Row> milestone) {
    return milestone.map(it -> it.number(1)).orElse(0L);
  }
}
