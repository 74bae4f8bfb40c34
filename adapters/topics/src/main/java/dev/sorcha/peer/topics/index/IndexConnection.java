package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.sql.Sql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A connection to the index, with the postings of its open transaction. */
final class IndexConnection implements AutoCloseable {
  private final Connection connection;

  /** Their unwritten changes belong to the open transaction, and end with this connection. */
  private final Postings postings = new Postings(this);

  IndexConnection(Connection connection) {
    this.connection = connection;
  }

  Postings postings() {
    return postings;
  }

  /** The driver's connection, on which tests count SQLite's steps. */
  Connection jdbc() {
    return connection;
  }

  void execute(String sql) throws SQLException {
    Sql.execute(connection, sql);
  }

  /** Returns the number of changed rows. */
  int update(String sql, Object... values) throws SQLException {
    return Sql.withStatement(connection, sql, statement -> bind(statement, values).executeUpdate());
  }

  List<Row> rows(String sql, Object... values) throws SQLException {
    return Sql.withStatement(connection, sql, statement -> rowsOf(bind(statement, values)));
  }

  private static List<Row> rowsOf(PreparedStatement query) throws SQLException {
    List<Row> rows = new ArrayList<>();
    try (ResultSet result = query.executeQuery()) {
      int columns = result.getMetaData().getColumnCount();
      while (result.next()) {
        rows.add(new Row(result, columns));
      }
    }
    return rows;
  }

  Optional<Row> first(String sql, Object... values) throws SQLException {
    List<Row> rows = rows(sql, values);
    return rows.isEmpty() ? Optional.empty() : Optional.of(rows.getFirst());
  }

  /** The first column of the first row; 0 for NULL and without a row. */
  long number(String sql, Object... values) throws SQLException {
    return first(sql, values).map(row -> row.number(0)).orElse(0L);
  }

  private static PreparedStatement bind(PreparedStatement statement, Object[] values)
      throws SQLException {
    for (int i = 0; i < values.length; i++) {
      statement.setObject(i + 1, values[i]);
    }
    return statement;
  }

  /** Undoes an open transaction. */
  @Override
  public void close() {
    DiskFiles.close(connection);
  }
}
