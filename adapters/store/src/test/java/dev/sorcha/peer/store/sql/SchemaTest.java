package dev.sorcha.peer.store.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.store.engine.OpenStore;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SchemaTest {

  private static final String HASH = "ab".repeat(32);

  @TempDir Path folder;

  /** The original service's tables. */
  @Test
  void originalTablesKeepTheirColumns() throws Exception {
    try (Connection queue = at(Schema.QUEUE, Schema.QUEUE.version());
        Connection peers = at(Schema.PEERS, Schema.PEERS.version())) {
      assertThat(columns(queue, "transaction_queue"))
          .startsWith(
              "id INTEGER notnull=0 default=null pk=1",
              "tx_hash TEXT notnull=1 default=null pk=0",
              "tx_data BLOB notnull=1 default=null pk=0",
              "queued_at INTEGER notnull=1 default=null pk=0",
              "retry_count INTEGER notnull=0 default=0 pk=0",
              "last_attempt INTEGER notnull=0 default=null pk=0");
      assertThat(columns(peers, "peers"))
          .startsWith(
              "peer_id TEXT notnull=0 default=null pk=1",
              "address TEXT notnull=1 default=null pk=0",
              "port INTEGER notnull=1 default=null pk=0",
              "supported_protocols TEXT notnull=0 default=null pk=0",
              "first_seen INTEGER notnull=1 default=null pk=0",
              "last_seen INTEGER notnull=1 default=null pk=0",
              "failure_count INTEGER notnull=0 default=0 pk=0",
              "capabilities TEXT notnull=0 default=null pk=0",
              "is_bootstrap BOOLEAN notnull=0 default=0 pk=0");
    }
  }

  /** Copied verbatim from the original services' documents. */
  private static final String SEED_PEERS =
      """
      CREATE TABLE peers (
        peer_id TEXT PRIMARY KEY,
        address TEXT NOT NULL,
        port INTEGER NOT NULL,
        supported_protocols TEXT,  -- JSON array
        first_seen INTEGER NOT NULL,
        last_seen INTEGER NOT NULL,
        failure_count INTEGER DEFAULT 0,
        capabilities TEXT,  -- JSON object
        is_bootstrap BOOLEAN DEFAULT 0
      );

      CREATE INDEX idx_last_seen ON peers(last_seen);
      CREATE INDEX idx_is_bootstrap ON peers(is_bootstrap);
      """;

  @Test
  void peerListHasTheOriginalColumnsAndIndexes() throws Exception {
    try (Connection ours = at(Schema.PEERS, Schema.PEERS.version());
        Connection seeds = OpenStore.shell(folder.resolve("seeds.db"))) {
      try (Statement all = seeds.createStatement()) {
        all.executeUpdate(SEED_PEERS);
      }

      assertThat(columns(ours, "peers")).startsWith(columns(seeds, "peers").toArray(String[]::new));
      assertThat(columns(ours, "peers").subList(9, 14))
          .containsExactly(
              "first_hand INTEGER notnull=1 default=0 pk=0",
              "tried INTEGER notnull=1 default=0 pk=0",
              "source TEXT notnull=1 default='' pk=0",
              "reached_at INTEGER notnull=0 default=null pk=0",
              "anchor INTEGER notnull=1 default=0 pk=0");
      String indexes =
          "SELECT group_concat(name || ' ' || tbl_name || ' ' || sql, ', ') FROM (SELECT * FROM"
              + " sqlite_schema WHERE type = 'index' AND tbl_name = 'peers' AND sql IS NOT NULL"
              + " ORDER BY name)";
      assertThat(OpenStore.ask(ours, indexes)).isEqualTo(OpenStore.ask(seeds, indexes));
    }
  }

  @Test
  void peerListStepTwoKeepsPinsAndRows() throws Exception {
    try (Connection peers = at(Schema.PEERS, 1)) {
      OpenStore.run(
          peers, "INSERT INTO bootstrap_pins VALUES ('seed.example', 5001, '" + HASH + "')");
      OpenStore.run(
          peers,
          "INSERT INTO peers (peer_id, address, port, first_seen, last_seen) VALUES ('"
              + HASH
              + "', '192.0.2.1', 5001, 1, 2)");
      upTo(Schema.PEERS, 2).migrate(peers);

      assertThat(
              OpenStore.ask(
                  peers, "SELECT concat_ws(' ', host, port, peer_id) FROM bootstrap_pins"))
          .isEqualTo("seed.example 5001 " + HASH);
      assertThat(
              OpenStore.ask(
                  peers,
                  "SELECT concat_ws(' ', address, port, first_seen, last_seen, first_hand, tried,"
                      + " source = '', reached_at IS NULL, anchor) FROM peers"))
          .isEqualTo("192.0.2.1 5001 1 2 0 0 1 1 0");
      assertThat(OpenStore.ask(peers, "SELECT count(*) FROM departed_peers")).isEqualTo("0");
    }
  }

  @Test
  void tableHoldsOnlyOneKey() throws Exception {
    try (Connection peers = at(Schema.PEERS, 2)) {
      assertThatThrownBy(
              () -> OpenStore.run(peers, "INSERT INTO table_key (id, secret) VALUES (2, 5)"))
          .hasMessageContaining("CHECK");
    }
  }

  @Test
  void failedStepKeepsTheEarlierVersion() throws Exception {
    try (Connection peers = at(Schema.PEERS, 1)) {
      OpenStore.run(peers, "CREATE TABLE table_key (in_the_way TEXT)");
      assertThatThrownBy(() -> Schema.PEERS.migrate(peers)).isInstanceOf(SQLException.class);

      assertThat(OpenStore.ask(peers, "PRAGMA user_version")).isEqualTo("1");
      assertThat(
              OpenStore.ask(
                  peers, "SELECT count(*) FROM sqlite_schema WHERE name = 'departed_peers'"))
          .isEqualTo("0");

      OpenStore.run(peers, "DROP TABLE table_key");
      Schema.PEERS.migrate(peers);
      assertThat(OpenStore.ask(peers, "PRAGMA user_version"))
          .isEqualTo(String.valueOf(Schema.PEERS.version()));
    }
  }

  @Test
  void operatorsBansBecomeReputations() throws Exception {
    try (Connection peers = at(Schema.PEERS, 4)) {
      OpenStore.run(peers, "INSERT INTO bans VALUES ('a', '192.0.2.7:5001', 'floods', 5, 9)");
      OpenStore.run(peers, "INSERT INTO bans VALUES ('b', '', '', 6, NULL)");
      Schema.PEERS.migrate(peers);

      assertThat(
              OpenStore.ask(
                  peers,
                  "SELECT group_concat(concat_ws('|', peer_id, violations, ban_number, ban_address,"
                      + " ban_reason, ban_since, ban_until), ' ') FROM reputations"))
          .isEqualTo("a|0|0|192.0.2.7:5001|floods|5|9 b|0|0||6");
    }
  }

  @Test
  void migratingTwiceChangesNothing() throws Exception {
    try (Connection peers = at(Schema.PEERS, Schema.PEERS.version())) {
      Schema.PEERS.migrate(peers);

      assertThat(OpenStore.ask(peers, "PRAGMA user_version"))
          .isEqualTo(String.valueOf(Schema.PEERS.version()));
    }
  }

  private Connection at(Schema schema, int version) throws SQLException {
    Connection connection = OpenStore.shell(folder.resolve(schema.applicationId() + ".db"));
    OpenStore.run(connection, "PRAGMA foreign_keys = ON");
    upTo(schema, version).migrate(connection);
    return connection;
  }

  private static List<String> columns(Connection connection, String table) throws SQLException {
    List<String> columns = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("PRAGMA table_info(" + table + ")")) {
      while (row.next()) {
        columns.add(
            row.getString("name")
                + " "
                + row.getString("type")
                + " notnull="
                + row.getString("notnull")
                + " default="
                + row.getString("dflt_value")
                + " pk="
                + row.getString("pk"));
      }
    }
    return columns;
  }

  /** The schema as the program of an earlier version knew it. */
  private static Schema upTo(Schema schema, int version) {
    return new Schema(
        schema.content(),
        schema.applicationId(),
        schema.before(),
        schema.steps().subList(0, Math.max(0, version - schema.before())));
  }
}
