package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.log.StoredTransactions;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares a node's log and database, read by another program, with the answers that applications
 * got.
 *
 * @param rows number of transactions in the file
 * @param queued number of transactions in the outbox
 * @param lost acknowledged transactions that are missing or have wrong bytes or sequences
 * @param phantoms stored transactions that were never sent or were refused
 * @param duplicates duplicate IDs
 * @param integrity result of SQLite's integrity check
 */
record QueueFileAudit(
    int rows,
    int queued,
    List<TxId> lost,
    List<TxId> phantoms,
    List<TxId> duplicates,
    String integrity) {

  private static final String QUEUED =
      "SELECT count(*) + (SELECT coalesce(sum(entries), 0) FROM backlog) FROM transaction_queue";

  /**
   * Reads the file of a running node, after its own recovery, which is the subject of the audit.
   */
  static QueueFileAudit of(Path dataDir, SubmitLog log) throws SQLException, IOException {
    String url = "jdbc:sqlite:" + dataDir.resolve(TransactionStore.QUEUE_FILE);
    Map<TxId, Long> intact = new HashMap<>();
    Set<TxId> ids = new HashSet<>();
    List<TxId> duplicates = new ArrayList<>();
    int rows = 0;
    for (StoredTransactions.Row row : StoredTransactions.of(dataDir)) {
      rows++;
      if (!ids.add(row.id())) {
        duplicates.add(row.id());
      } else if (row.isIntact()) {
        intact.put(row.id(), row.sequence());
      }
    }
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute("PRAGMA query_only = ON");
      return new QueueFileAudit(
          rows,
          Integer.parseInt(ask(statement, QUEUED)),
          log.acknowledged().entrySet().stream()
              .filter(promised -> !promised.getValue().equals(intact.get(promised.getKey())))
              .map(Map.Entry::getKey)
              .toList(),
          ids.stream().filter(id -> !log.mayExist(id)).toList(),
          duplicates,
          ask(statement, "PRAGMA integrity_check"));
    }
  }

  /** Returns the number of transactions in the outbox, as of the last seconds. */
  static int queued(Path dataDir) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection(
                "jdbc:sqlite:" + dataDir.resolve(TransactionStore.QUEUE_FILE));
        Statement statement = connection.createStatement()) {
      return Integer.parseInt(ask(statement, QUEUED));
    }
  }

  private static String ask(Statement statement, String sql) throws SQLException {
    try (ResultSet row = statement.executeQuery(sql)) {
      return row.next() ? row.getString(1) : "nothing";
    }
  }

  /** Asserts that the file has exactly the acknowledged transactions, once each. */
  void assertFlawless() {
    assertThat(lost).as("acknowledged and lost").isEmpty();
    assertThat(phantoms).as("there, and never sent or refused").isEmpty();
    assertThat(duplicates).as("there more than once").isEmpty();
    assertThat(integrity).isEqualTo("ok");
  }
}
