package dev.sorcha.peer.node.store;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.stream.Collectors;

/** Copies the readable rows of a damaged database. */
final class SalvagedRows {

  /** Most row numbers to try one by one behind a damaged page: a second of work. */
  private static final long MOST_PROBES = 50_000;

  /** Handles a readable row. */
  interface Taker {
    void take(ResultSet row) throws SQLException;
  }

  private SalvagedRows() {}

  /**
   * Copies all readable rows into an empty file of the newest schema, in one transaction.
   *
   * @return number of copied rows
   */
  static int copy(Connection from, Connection into) throws SQLException {
    int rows = 0;
    into.setAutoCommit(false);
    for (String table :
        List.of(
            "transaction_queue",
            "dead_letters",
            "discarded",
            "subscribers",
            "custody",
            "verdicts")) {
      List<String> columns = columns(into, table);
      int[] copied = {0};
      try (PreparedStatement insert =
          into.prepareStatement(
              "INSERT OR IGNORE INTO "
                  + table
                  + " ("
                  + String.join(", ", columns)
                  + ") VALUES ("
                  + columns.stream().map(_ -> "?").collect(Collectors.joining(", "))
                  + ")")) {
        Taker taker =
            row -> {
              for (int i = 0; i < columns.size(); i++) {
                insert.setObject(i + 1, row.getObject(columns.get(i)));
              }
              copied[0] += insert.executeUpdate();
            };
        // The two others have no row numbers; the node can learn their contents again.
        if (List.of("custody", "verdicts").contains(table)) {
          select(from, "SELECT * FROM " + table, taker);
        } else {
          each(from, table, taker);
        }
      }
      rows += copied[0];
    }
    // Own transactions without a row return to the outbox.
    select(
        from,
        "SELECT pruned_through, ids_through, own_through, peers_through, given_through, kept"
            + " FROM retention",
        row -> {
          try (PreparedStatement update =
              into.prepareStatement(
                  "UPDATE retention SET pruned_through = ?, ids_through = ?, own_through = ?,"
                      + " peers_through = ?, given_through = ?, kept = ?")) {
            for (int i = 1; i <= 6; i++) {
              update.setObject(i, row.getObject(i));
            }
            update.executeUpdate();
          }
        });
    into.commit();
    into.setAutoCommit(true);
    return rows;
  }

  private static List<String> columns(Connection into, String table) throws SQLException {
    return Sql.list(into, "SELECT name FROM pragma_table_info(?)", row -> row.getString(1), table);
  }

  /**
   * Passes on the rows of a table in order, and those around a damaged page one by one. The first
   * column is the row number.
   */
  static void each(Connection from, String table, Taker taker) throws SQLException {
    long[] last = {0};
    Taker counting =
        row -> {
          last[0] = row.getLong(1);
          taker.take(row);
        };
    String sql = "SELECT rowid, * FROM " + table + " WHERE rowid ";
    while (!select(from, sql + "> " + last[0] + " ORDER BY rowid", counting)) {
      // The next row is on the damaged page.
      long before = last[0];
      for (long probed = before + 1; last[0] == before; probed++) {
        if (probed - before > MOST_PROBES) {
          return;
        }
        select(from, sql + "= " + probed, counting);
      }
    }
  }

  /** Passes on rows up to the first damage; returns whether there was none. */
  private static boolean select(Connection from, String sql, Taker taker) throws SQLException {
    try (Statement select = from.createStatement();
        ResultSet rows = select.executeQuery(sql)) {
      while (rows.next()) {
        taker.take(rows);
      }
      return true;
    } catch (SQLException damaged) {
      return switch (Database.code(damaged)) {
        case SQLITE_CORRUPT -> false;
        // The table is missing, or the file contains nothing.
        case SQLITE_ERROR, SQLITE_NOTADB -> true;
        default -> throw damaged;
      };
    }
  }
}
