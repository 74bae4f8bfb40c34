package dev.sorcha.peer.store.delivery;

import dev.sorcha.peer.store.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.TreeMap;

/** Statements on the numbers of expired messages. A row is deleted with its subscriber. */
public final class ExpiredCountRows {

  private ExpiredCountRows() {}

  /** Adds to the number of a subscriber; false if it does not exist. */
  public static boolean add(Connection on, String subscriber, long count) throws SQLException {
    String add =
        "INSERT INTO expired_counts SELECT name, ?2 FROM subscribers WHERE name = ?1"
            + " ON CONFLICT DO UPDATE SET count = count + ?2";
    return Sql.update(on, add, subscriber, count) > 0;
  }

  /** Returns the numbers by subscriber. */
  public static Map<String, Long> all(Connection on) throws SQLException {
    Map<String, Long> counts = new TreeMap<>();
    Sql.each(
        on, "SELECT * FROM expired_counts", row -> counts.put(row.getString(1), row.getLong(2)));
    return counts;
  }
}
