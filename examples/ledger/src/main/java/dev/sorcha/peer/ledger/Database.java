package dev.sorcha.peer.ledger;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/** The SQLite file ledger.db. A commit waits for the disk, and closing undoes uncommitted work. */
final class Database implements AutoCloseable {

  private final Connection connection;

  Database() throws SQLException {
    connection =
        DriverManager.getConnection(
            "jdbc:sqlite:ledger.db?journal_mode=WAL&synchronous=FULL&busy_timeout=30000");
  }

  /** Runs a statement, and returns the first value of its result if it has one. */
  Optional<String> run(String sql, Object... values) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      if (!statement.execute()) {
        return Optional.empty();
      }
      try (ResultSet rows = statement.getResultSet()) {
        return rows.next() ? Optional.ofNullable(rows.getString(1)) : Optional.empty();
      }
    }
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
