package dev.sorcha.peer.node;

import dev.sorcha.peer.node.store.SqliteStore;
import dev.sorcha.peer.node.store.StoreConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * A data folder with full tables of rejections, dead letters and scores, which take days to fill.
 */
final class FullTables {

  private FullTables() {}

  static void write(Path folder) throws Exception {
    Path queue = Files.createDirectories(folder).resolve(SqliteStore.QUEUE_FILE);
    try (SqliteStore store =
        SqliteStore.open(folder, queue, StoreConfig.DEFAULT, _ -> {}, _ -> {})) {
      store.openSubscriber("validator", 0).get();
    }
    insert(queue, 65_536, "verdicts SELECT randomblob(32), 'validator', i, 0, 'invalid', 1");
    insert(queue, 10_000, "dead_letters SELECT i, randomblob(32), 100, 1, 1, 1, 1, 'refused', 0");
    insert(
        folder.resolve(SqliteStore.PEERS_FILE),
        10_000,
        "reputations (peer_id, deliveries, violations) SELECT lower(hex(randomblob(32))), 1, 0");
  }

  private static void insert(Path file, int count, String rows) throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        Statement statement = connection.createStatement()) {
      statement.execute(
          "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT %d) INSERT INTO %s FROM n"
              .formatted(count, rows));
    }
  }
}
