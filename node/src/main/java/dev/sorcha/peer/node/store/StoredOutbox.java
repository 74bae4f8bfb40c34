package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.Holder;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the outbox and the dead letters at a start. */
final class StoredOutbox {

  private StoredOutbox() {}

  static List<StoredState.OutboxRow> waiting(Connection open) throws SQLException {
    Map<Long, List<Holder>> holders = holders(open);
    return Sql.list(
        open,
        "SELECT unhex(tx_hash), size, sequence, queued_at, retry_count, first_attempt,"
            + " next_attempt, last_reason, retried FROM transaction_queue"
            + " WHERE sequence IS NOT NULL ORDER BY sequence",
        row ->
            new StoredState.OutboxRow(
                TxId.ofDigest(row.getBytes(1)),
                row.getInt(2),
                row.getLong(3),
                Instant.ofEpochMilli(row.getLong(4)),
                row.getInt(5),
                instant(row, 6),
                instant(row, 7),
                row.getString(8),
                row.getInt(9),
                holders.getOrDefault(row.getLong(3), List.of())));
  }

  private static Map<Long, List<Holder>> holders(Connection open) throws SQLException {
    Map<Long, List<Holder>> holders = new HashMap<>();
    try (Statement statement = open.createStatement();
        ResultSet row =
            statement.executeQuery("SELECT sequence, peer_id, net_group, since FROM custody")) {
      while (row.next()) {
        holders
            .computeIfAbsent(row.getLong(1), any -> new ArrayList<>())
            .add(
                new Holder(
                    new PeerId(row.getString(2)),
                    new NetGroup(row.getString(3)),
                    Instant.ofEpochMilli(row.getLong(4))));
      }
    }
    return holders;
  }

  static List<DeadLetter> dead(Connection open) throws SQLException {
    return Sql.list(
        open,
        "SELECT hash, size, sequence, queued_at, attempts, first_attempt, last_attempt,"
            + " reason, retried FROM dead_letters ORDER BY sequence",
        row ->
            new DeadLetter(
                TxId.ofDigest(row.getBytes(1)),
                row.getInt(2),
                row.getLong(3),
                Instant.ofEpochMilli(row.getLong(4)),
                row.getInt(5),
                Instant.ofEpochMilli(row.getLong(6)),
                Instant.ofEpochMilli(row.getLong(7)),
                row.getString(8),
                row.getInt(9)));
  }

  private static Optional<Instant> instant(ResultSet row, int column) throws SQLException {
    long millis = row.getLong(column);
    return row.wasNull() ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }
}
