package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.model.TxId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Statements on the outbox: attempts, custody, and the way into and out of the dead letters. Each
 * is part of one commit. So a transaction is either queued, a dead letter or discarded, never two
 * of these (crash point C12).
 *
 * <p>Statements are prepared for each use, because they are rare beside submissions and releases.
 */
final class OutboxRows {

  private OutboxRows() {}

  static void attempted(Connection connection, Change.Attempted change) throws SQLException {
    Sql.update(
        connection,
        "UPDATE transaction_queue SET retry_count = ?, last_attempt = ?, first_attempt = ?,"
            + " next_attempt = ?, last_reason = ? WHERE tx_hash = ?",
        change.attempts(),
        change.at(),
        change.first(),
        change.next(),
        change.reason(),
        change.id().hex());
  }

  static void custody(Connection connection, Change.Custody change) throws SQLException {
    Sql.updateEach(
        connection,
        "INSERT OR IGNORE INTO custody (sequence, peer_id, net_group, since)"
            + " SELECT sequence, ?, ?, ? FROM transaction_queue WHERE tx_hash = ?",
        change.holders(),
        it -> List.of(it.peer().hex(), it.group().name(), it.since(), change.id().hex()));
  }

  static void release(Connection connection, TxId id) throws SQLException {
    Sql.update(connection, "DELETE FROM transaction_queue WHERE tx_hash = ?", id.hex());
  }

  /** Moves a transaction from the queue to the dead letters. */
  static void bury(Connection connection, DeadLetter letter) throws SQLException {
    Sql.update(
        connection,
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
    release(connection, letter.id());
  }

  /** Moves dead letters back to the queue as new entries that count their retries. */
  static void revive(Connection connection, Change.Revive change) throws SQLException {
    for (TxId id : change.ids()) {
      Sql.update(
          connection,
          "INSERT INTO transaction_queue (tx_hash, tx_data, queued_at, sequence, size, retried)"
              + " SELECT ?, x'', ?, sequence, size, retried + 1 FROM dead_letters"
              + " WHERE hash = ?",
          id.hex(),
          change.at(),
          id.toBytes());
      unbury(connection, id);
    }
  }

  private static void unbury(Connection connection, TxId id) throws SQLException {
    Sql.update(connection, "DELETE FROM dead_letters WHERE hash = ?", id.toBytes());
  }

  /** Discards dead letters. */
  static void discard(Connection connection, Change.Discard change) throws SQLException {
    for (TxId id : change.ids()) {
      Sql.update(
          connection,
          "INSERT OR IGNORE INTO discarded (sequence, hash, discarded_at)"
              + " SELECT sequence, hash, ? FROM dead_letters WHERE hash = ?",
          change.at(),
          id.toBytes());
      unbury(connection, id);
    }
  }

  /** Forgets that a transaction was discarded; returns whether it was. */
  static boolean takeBack(Connection connection, TxId id) throws SQLException {
    return Sql.update(connection, "DELETE FROM discarded WHERE hash = ?", id.toBytes()) == 1;
  }
}
