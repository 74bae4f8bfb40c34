package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.sql.Sql;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/** The table of displaced IDs in a node's database file. */
final class DisplacedRows {

  private DisplacedRows() {}

  static long count(Node node) {
    try (Connection on = open(node)) {
      return Sql.number(on, "SELECT count(*) FROM displaced_ids");
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Adds rows to the table of a stopped node, numbered consecutively like migrated ones. */
  static void fill(Node node, int rows) {
    try (Connection on = open(node)) {
      for (int i = 0; i < rows; i++) {
        Sql.update(on, "INSERT INTO displaced_ids (hash) VALUES (randomblob(32))");
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Connection open(Node node) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:sqlite:" + node.disk.folder.resolve(TransactionStore.QUEUE_FILE));
  }
}
