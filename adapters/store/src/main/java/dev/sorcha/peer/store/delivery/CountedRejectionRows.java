package dev.sorcha.peer.store.delivery;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Statements on the rejections that have no copy. A row is deleted with its subscriber. */
public final class CountedRejectionRows {

  /**
   * For each subscriber. Further origins share one row, because strangers can invent any number.
   */
  static final int MAX_ORIGINS = 256;

  private CountedRejectionRows() {}

  /** Counts a rejection, unless it repeats the request for the last position. */
  static void add(Connection on, Rejection rejection) throws SQLException {
    String origin = rejection.origin().map(PeerId::hex).orElse("");
    String others =
        "SELECT count(*) FROM counted_rejections WHERE subscriber = ? AND origin NOT IN (?, '')";
    boolean hasRoom = Sql.number(on, others, rejection.subscriber(), origin) < MAX_ORIGINS;
    Sql.update(
        on,
        """
        INSERT INTO counted_rejections SELECT name, ?2, 1, ?3, ?3, ?4 FROM subscribers WHERE name = ?1
        ON CONFLICT DO UPDATE SET count = count + (last_position <> ?3), rejected_at = ?4,
          first_position = min(first_position, ?3), last_position = max(last_position, ?3)
        """,
        rejection.subscriber(),
        hasRoom ? origin : "",
        rejection.position(),
        rejection.rejectedAt());
  }

  /** Counts a rejection that comes in order, unless an earlier stream has counted its position. */
  static void addOnce(Connection on, Rejection rejection) throws SQLException {
    String covered =
        "SELECT count(*) FROM counted_rejections WHERE subscriber = ? AND origin = ?"
            + " AND ? BETWEEN first_position AND last_position";
    String origin = rejection.origin().map(PeerId::hex).orElse("");
    if (Sql.number(on, covered, rejection.subscriber(), origin, rejection.position()) == 0) {
      add(on, rejection);
    }
  }

  /** Returns the rows of all subscribers, the highest count first. */
  public static List<CountedRejections> all(Connection on) throws SQLException {
    return Sql.list(
        on,
        "SELECT * FROM counted_rejections WHERE subscriber IN (SELECT name FROM subscribers)"
            + " ORDER BY count DESC, subscriber, origin",
        row ->
            new CountedRejections(
                row.getString("subscriber"),
                RejectionRows.originOf(row),
                row.getLong("count"),
                row.getLong("first_position"),
                row.getLong("last_position"),
                row.getLong("rejected_at")));
  }

  static void delete(Connection on, String subscriber) throws SQLException {
    Sql.update(on, "DELETE FROM counted_rejections WHERE subscriber = ?", subscriber);
  }

  /** Deletes the rows of a subscriber if their counts have this sum, and returns their number. */
  public static int deleteIfSumIs(Connection on, String subscriber, long sum) throws SQLException {
    String delete =
        "DELETE FROM counted_rejections WHERE subscriber = ?1"
            + " AND ?2 = (SELECT sum(count) FROM counted_rejections WHERE subscriber = ?1)";
    return Sql.update(on, delete, subscriber, sum);
  }
}
