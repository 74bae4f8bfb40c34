package dev.sorcha.peer.store.peers;

import dev.sorcha.peer.core.boundary.Ban;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Reputation;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.sql.Sql;
import dev.sorcha.peer.store.sql.StoredRow;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Reputations and bans: the table {@code reputations}. */
final class ReputationRows {

  static final String SELECT = "SELECT * FROM reputations ORDER BY rowid";

  /** Bans for violations that a row may count. Far above what a day permits. */
  private static final int MAX_BANS = 1_000_000;

  /** More than lead to a ban, which clears them. */
  private static final int MAX_VIOLATIONS = 10;

  private ReputationRows() {}

  /** Whether an operator may wait for this change. */
  static boolean isAwaited(Change.Reputations changed) {
    return !changed.gone().isEmpty()
        || changed.put().stream().flatMap(one -> one.ban().stream()).anyMatch(Ban::isByOperator);
  }

  static void save(Connection open, Change.Reputations changed) throws SQLException {
    Sql.updateEach(
        open, "DELETE FROM reputations WHERE peer_id = ?", changed.gone(), it -> List.of(it.hex()));
    Sql.updateEach(
        open,
        "INSERT OR REPLACE INTO reputations (peer_id, deliveries, violations, violated_at,"
            + " ban_number, ban_address, ban_reason, ban_since, ban_until, ban_range)"
            + " VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
        changed.put(),
        one ->
            List.of(
                one.peer().hex(),
                one.deliveries(),
                one.violations(),
                one.lastViolation(),
                one.ban().map(Ban::number),
                one.ban().flatMap(Ban::address).map(PeerAddress::toString),
                one.ban().map(Ban::reason),
                one.ban().map(Ban::since),
                one.ban().flatMap(Ban::until),
                one.ban().flatMap(Ban::range).map(NetGroup::name)));
  }

  /**
   * Reads a row of {@link #SELECT}.
   *
   * @throws IllegalArgumentException if a value is invalid
   */
  static Reputation read(StoredRow row) throws SQLException {
    PeerId peer = new PeerId(row.text("peer_id"));
    return new Reputation(
        peer,
        row.integer("deliveries", 0, Reputation.ENOUGH),
        row.integer("violations", 0, MAX_VIOLATIONS),
        row.optionalTime("violated_at"),
        row.optionalText("ban_number").isEmpty() ? Optional.empty() : Optional.of(ban(peer, row)));
  }

  private static Ban ban(PeerId peer, StoredRow row) throws SQLException {
    return new Ban(
        peer,
        row.optionalText("ban_address").map(PeerAddress::parse),
        row.text("ban_reason"),
        row.time("ban_since"),
        row.optionalTime("ban_until"),
        row.integer("ban_number", 0, MAX_BANS),
        row.optionalText("ban_range").map(NetGroup::new));
  }
}
