package dev.sorcha.peer.store.sql;

import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import org.sqlite.SQLiteConfig;
import org.sqlite.jdbc4.JDBC4Connection;

/**
 * A connection that keeps the statements of {@link Sql} prepared. The driver has no such cache, and
 * preparing a short statement takes longer than running it.
 */
final class CachingConnection extends JDBC4Connection {

  /** More than the regular work on any file uses. */
  static final int MAX_STATEMENTS = 128;

  /** The statements that are not running, the least recently used first. */
  private final LinkedHashMap<String, PreparedStatement> idle = new LinkedHashMap<>();

  CachingConnection(Path file, SQLiteConfig config) throws SQLException {
    super("jdbc:sqlite:" + file, file.toString(), config.toProperties());
  }

  /** Lends a statement. One that fails is closed, because the driver may have finalized it. */
  <T> T withStatement(String sql, Sql.StatementUse<T> use) throws SQLException {
    PreparedStatement statement = take(sql);
    T result;
    try {
      result = use.apply(statement);
      // A value may be a whole transaction.
      statement.clearParameters();
    } catch (SQLException | RuntimeException failure) {
      try (statement) {
        throw failure;
      }
    }
    keep(sql, statement);
    return result;
  }

  private synchronized PreparedStatement take(String sql) throws SQLException {
    PreparedStatement statement = idle.remove(sql);
    return statement == null ? prepareStatement(sql) : statement;
  }

  private synchronized void keep(String sql, PreparedStatement statement) throws SQLException {
    if (idle.putIfAbsent(sql, statement) != null) {
      statement.close();
    } else if (idle.size() > MAX_STATEMENTS) {
      idle.pollFirstEntry().getValue().close();
    }
  }
}
