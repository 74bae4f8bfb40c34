package dev.sorcha.peer.store.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs a series of updates, and prepares each distinct statement only once. */
public final class Statements implements AutoCloseable {

  private final Connection connection;
  private final Map<String, PreparedStatement> prepared = new HashMap<>();

  public Statements(Connection connection) {
    this.connection = connection;
  }

  /** Runs a constant statement with these values, like {@link Sql#update}. */
  public void update(String sql, Object... values) throws SQLException {
    PreparedStatement statement = prepared.get(sql);
    if (statement == null) {
      statement = connection.prepareStatement(sql);
      prepared.put(sql, statement);
    }
    try {
      Sql.bind(statement, List.of(values)).executeUpdate();
    } catch (SQLException e) {
      // The driver cannot run a statement again after most errors.
      prepared.remove(sql);
      try (PreparedStatement _ = statement) {
        throw e;
      }
    }
  }

  @Override
  public void close() throws SQLException {
    for (PreparedStatement statement : prepared.values()) {
      statement.close();
    }
  }
}
