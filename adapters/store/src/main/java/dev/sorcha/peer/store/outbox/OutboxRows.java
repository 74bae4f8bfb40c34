package dev.sorcha.peer.store.outbox;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.Holder;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.sql.Sql;
import dev.sorcha.peer.store.sql.Statements;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Statements on the outbox: attempts, custody, and the way into and out of the dead letters. Each
 * is part of one commit. So a transaction is either queued, a dead letter or discarded, never two
 * of these (crash point C12).
 */
public final class OutboxRows {

  /** Queues a dead letter as a new entry that counts its retries. */
  private static final String REVIVE =
      "INSERT INTO transaction_queue (tx_hash, tx_data, queued_at, sequence, size, retried)"
          + " SELECT lower(hex(hash)), x'', ?, sequence, size, retried + 1";

  private static final String DISCARD =
      "INSERT OR IGNORE INTO discarded (sequence, hash, discarded_at) SELECT sequence, hash, ?";

  private OutboxRows() {}

  static void add(Connection on, List<Delivery> accepted) throws SQLException {
    Sql.updateEach(
        on,
        "INSERT INTO transaction_queue (tx_hash, tx_data, queued_at, sequence, size)"
            + " VALUES (?, x'', ?, ?, ?) ON CONFLICT DO NOTHING",
        accepted,
        it -> List.of(it.id().hex(), it.receivedAt(), it.sequence(), it.sizeBytes()));
  }

  static void apply(Statements on, Change.OfOutbox change) throws SQLException {
    switch (change) {
      case Change.Release(var id) -> release(on, id);
      case Change.Attempted attempted -> attempted(on, attempted);
      case Change.Custody custody -> custody(on, custody);
      case Change.Bury(var letter) -> bury(on, letter);
      case Change.Revive(var ids, var at) -> unbury(on, REVIVE, ids, at);
      case Change.Discard(var ids, var at) -> unbury(on, DISCARD, ids, at);
    }
  }

  private static void attempted(Statements on, Change.Attempted change) throws SQLException {
    on.update(
        "UPDATE transaction_queue SET retry_count = ?, last_attempt = ?, first_attempt = ?,"
            + " next_attempt = ?, last_reason = ? WHERE tx_hash = ?",
        change.attempts(),
        change.at(),
        change.first(),
        change.next(),
        change.reason(),
        change.id().hex());
  }

  private static void custody(Statements on, Change.Custody change) throws SQLException {
    for (Holder holder : change.holders()) {
      on.update(
          "INSERT OR IGNORE INTO custody (sequence, peer_id, net_group, since)"
              + " SELECT sequence, ?, ?, ? FROM transaction_queue WHERE tx_hash = ?",
          holder.peer().hex(),
          holder.group().name(),
          holder.since(),
          change.id().hex());
    }
  }

  static void release(Statements on, TxId id) throws SQLException {
    on.update("DELETE FROM transaction_queue WHERE tx_hash = ?", id.hex());
  }

  /** Moves a transaction from the queue to the dead letters. */
  private static void bury(Statements on, DeadLetter letter) throws SQLException {
    on.update(
        "INSERT INTO dead_letters (sequence, hash, size, queued_at, attempts, first_attempt,"
            + " last_attempt, reason, retried) SELECT sequence, ?, size, ?, ?, ?, ?, ?, ?"
            + " FROM transaction_queue WHERE tx_hash = ?",
        letter.id().toBytes(),
        letter.acceptedAt(),
        letter.attempts(),
        letter.firstAttempt(),
        letter.lastAttempt(),
        letter.reason(),
        letter.retried(),
        letter.id().hex());
    release(on, letter.id());
  }

  /** Moves dead letters into another table. */
  private static void unbury(Statements on, String insert, List<TxId> ids, Instant at)
      throws SQLException {
    for (TxId id : ids) {
      on.update(insert + " FROM dead_letters WHERE hash = ?", at, id.toBytes());
      on.update("DELETE FROM dead_letters WHERE hash = ?", id.toBytes());
    }
  }

  /** Deletes the acknowledgements of entries, because peers may have pruned those copies since. */
  public static void forgetCopies(Connection on, List<Delivery> entries) throws SQLException {
    Sql.updateEach(
        on, "DELETE FROM custody WHERE sequence = ?", entries, it -> List.of(it.sequence()));
  }

  /** Whether a transaction is a dead letter or was discarded. */
  public static boolean isDeadOrDiscarded(Connection on, TxId id) throws SQLException {
    String query =
        "SELECT ?1 IN (SELECT hash FROM dead_letters) OR ?1 IN (SELECT hash FROM discarded)";
    return Sql.number(on, query, id.toBytes()) > 0;
  }

  /** Queues known transactions again, and returns those that had been discarded. */
  public static List<TxId> requeue(Connection on, List<Delivery> known) throws SQLException {
    List<TxId> discarded = new ArrayList<>();
    for (Delivery delivery : known) {
      byte[] hash = delivery.id().toBytes();
      if (Sql.number(on, "SELECT count(*) FROM discarded WHERE hash = ?", hash) > 0) {
        Sql.update(on, "DELETE FROM discarded WHERE hash = ?", hash);
        discarded.add(delivery.id());
      }
    }
    add(on, known);
    return discarded;
  }

  public static List<StoredState.OutboxRow> waiting(Connection on) throws SQLException {
    Map<Long, List<Holder>> holders = new HashMap<>();
    Sql.each(
        on,
        "SELECT * FROM custody",
        row -> holders.computeIfAbsent(row.getLong(1), _ -> new ArrayList<>()).add(holder(row)));
    return Sql.list(
        on,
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

  private static Holder holder(ResultSet row) throws SQLException {
    Instant since = Instant.ofEpochMilli(row.getLong(4));
    return new Holder(new PeerId(row.getString(2)), new NetGroup(row.getString(3)), since);
  }

  public static List<DeadLetter> dead(Connection on) throws SQLException {
    return Sql.list(
        on,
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
