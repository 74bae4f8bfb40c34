package dev.sorcha.peer.store.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs single statements. An instant is bound as Unix milliseconds, an empty optional as NULL. */
public final class Sql {

  /** Converts the current row. */
  public interface Row<T> {
    T read(ResultSet row) throws SQLException;
  }

  /** Handles the current row. */
  public interface RowHandler {
    void handle(ResultSet row) throws SQLException;
  }

  /** Statements with a result. */
  public interface Query<T> {
    T on(Connection connection) throws SQLException;
  }

  /** Statements without a result. */
  public interface Work {
    void on(Connection connection) throws SQLException;
  }

  /** Binds and runs a statement, and closes its results. */
  public interface StatementUse<T> {
    T apply(PreparedStatement statement) throws SQLException;
  }

  private Sql() {}

  /** Lends a prepared statement, which a connection of {@link Database} keeps for its next use. */
  public static <T> T withStatement(Connection on, String sql, StatementUse<T> use)
      throws SQLException {
    // SQLite runs some pragmas while it prepares them.
    if (on instanceof CachingConnection caching && !sql.startsWith("PRAGMA")) {
      return caching.withStatement(sql, use);
    }
    try (PreparedStatement statement = on.prepareStatement(sql)) {
      return use.apply(statement);
    }
  }

  /**
   * Runs statements in one transaction, and undoes them after an error.
   *
   * @param flushes whether the commit waits for an fsync. Without one, 3 of 8 power cuts lost
   *     commits (measured)
   */
  public static void commit(Connection on, boolean flushes, Work work) throws SQLException {
    execute(on, flushes ? "PRAGMA synchronous = FULL" : "PRAGMA synchronous = NORMAL");
    execute(on, "BEGIN IMMEDIATE");
    try {
      work.on(on);
      execute(on, "COMMIT");
    } catch (SQLException e) {
      try {
        execute(on, "ROLLBACK");
      } catch (SQLException ended) {
        // Some errors end the transaction. If it is still open, the next one fails at its begin.
        e.addSuppressed(ended);
      }
      throw e;
    }
  }

  /** Runs statements without parameters, which semicolons separate. */
  public static void execute(Connection on, String sql) throws SQLException {
    try (Statement statement = on.createStatement()) {
      statement.executeUpdate(sql);
    }
  }

  /** Returns the number of changed rows. */
  public static int update(Connection on, String sql, Object... values) throws SQLException {
    return withStatement(on, sql, statement -> bind(statement, List.of(values)).executeUpdate());
  }

  /** Runs a statement with the values of each item. */
  public static <T> void updateEach(
      Connection on, String sql, List<T> items, Function<T, List<?>> values) throws SQLException {
    for (T item : items) {
      withStatement(on, sql, statement -> bind(statement, values.apply(item)).executeUpdate());
    }
  }

  public static void each(Connection on, String sql, RowHandler handler, Object... values)
      throws SQLException {
    withStatement(
        on,
        sql,
        statement -> {
          try (ResultSet rows = bind(statement, List.of(values)).executeQuery()) {
            while (rows.next()) {
              handler.handle(rows);
            }
          }
          return true;
        });
  }

  public static <T> List<T> list(Connection on, String sql, Row<T> row, Object... values)
      throws SQLException {
    List<T> found = new ArrayList<>();
    each(on, sql, current -> found.add(row.read(current)), values);
    return found;
  }

  public static <T> Optional<T> first(Connection on, String sql, Row<T> row, Object... values)
      throws SQLException {
    return list(on, sql, row, values).stream().findFirst();
  }

  /** The first column of the first row; 0 for NULL and without a row. */
  public static long number(Connection on, String sql, Object... values) throws SQLException {
    return first(on, sql, row -> row.getLong(1), values).orElse(0L);
  }

  /** The first column of the first row, as text. */
  public static String text(Connection on, String sql) throws SQLException {
    return first(on, sql, row -> String.valueOf(row.getString(1))).orElse("nothing");
  }

  static PreparedStatement bind(PreparedStatement statement, List<?> values) throws SQLException {
    for (int i = 0; i < values.size(); i++) {
      statement.setObject(i + 1, plain(values.get(i)));
    }
    return statement;
  }

  private static @Nullable Object plain(Object value) {
    if (value instanceof Optional<?> optional) {
      return optional.isEmpty() ? null : plain(optional.get());
    }
    return value instanceof Instant time ? StoredRow.millis(time) : value;
  }
}
