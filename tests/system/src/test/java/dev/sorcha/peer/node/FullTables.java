package dev.sorcha.peer.node;

import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.StoredPeer;
import dev.sorcha.peer.core.boundary.StoredPeer.Standing;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A data folder with full tables of peers, rejections, dead letters and scores, which take days to
 * fill.
 */
final class FullTables {

  private FullTables() {}

  /**
   * @param closedPort a port at which no address of loopback accepts connections
   */
  static void write(Path folder, int closedPort) throws Exception {
    Path queue = Files.createDirectories(folder).resolve(TransactionStore.QUEUE_FILE);
    try (TransactionStore store =
        TransactionStore.open(folder, queue, StoreConfig.DEFAULT, _ -> {}, _ -> {})) {
      store.subscribers().open(ShareOwner.EMBEDDED, "validator", 0, 0, "").get();
      store.save(new Change.Peers(List.of(), peers(closedPort)));
    }
    insert(queue, 10_000, "dead_letters SELECT i, randomblob(32), 100, 1, 1, 1, 1, 'refused', 0");
    insert(
        folder.resolve(FileNames.PEERS),
        10_000,
        "reputations (peer_id, deliveries, violations) SELECT lower(hex(randomblob(32))), 1, 0");
  }

  /**
   * Four rows for each place in the table, whose buckets fill unevenly, and 1,000 departed ones.
   */
  private static List<StoredPeer> peers(int port) {
    Instant now = Instant.now();
    List<StoredPeer> rows = new ArrayList<>();
    for (int i = 0; i < 5_000; i++) {
      String host = "127.1." + i / 250 + "." + (1 + i % 250);
      PeerId id = new PeerId(TxId.hash(host.getBytes(StandardCharsets.US_ASCII)).hex());
      Standing standing =
          i >= 4_000 ? Standing.DEPARTED : i % 2 == 0 ? Standing.TRIED : Standing.NEW;
      rows.add(
          new StoredPeer(
              HostilePeer.info(id, host, port),
              standing,
              false,
              host,
              now,
              Optional.of(now),
              Optional.of(now),
              0,
              false,
              0,
              Optional.of(now.plusSeconds(3_600)).filter(_ -> standing == Standing.DEPARTED)));
    }
    return rows;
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
