package dev.sorcha.peer.store.delivery;

import dev.sorcha.peer.base.facts.SubscriberVerdict;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Statements on validation results: at most one per subscriber and transaction. They are deleted
 * with the transaction's ID or the subscriber.
 */
public final class VerdictRows {

  private VerdictRows() {}

  /**
   * Stores a validation result in place of an earlier one of the same subscriber.
   *
   * @param isAdvisory whether the transaction spreads although it is rejected
   * @return whether any subscriber rejects the transaction; empty if there is no such subscriber
   */
  public static Optional<Boolean> write(
      Connection on, TxId id, long sequence, SubscriberVerdict verdict, boolean isAdvisory)
      throws SQLException {
    int written =
        Sql.update(
            on,
            "INSERT INTO verdicts (hash, subscriber, sequence, accepted, reason, judged_at,"
                + " is_advisory)"
                + " SELECT ?, name, ?, ?, ?, ?, ? FROM subscribers WHERE name = ?"
                + " ON CONFLICT (hash, subscriber) DO UPDATE SET accepted = excluded.accepted,"
                + " reason = excluded.reason, judged_at = excluded.judged_at",
            id.toBytes(),
            sequence,
            verdict.accepted(),
            verdict.reason(),
            verdict.at(),
            isAdvisory,
            verdict.subscriber());
    if (verdict.accepted()) {
      RejectionRows.withdraw(on, verdict.subscriber(), id);
    }
    String rejections = "SELECT count(*) FROM verdicts WHERE hash = ? AND accepted = 0";
    return written == 0
        ? Optional.empty()
        : Optional.of(Sql.number(on, rejections, id.toBytes()) > 0);
  }

  /** The validation results of one transaction, by subscriber. */
  public static List<SubscriberVerdict> of(Connection on, TxId id) throws SQLException {
    return Sql.list(
        on,
        "SELECT subscriber, accepted, reason, judged_at FROM verdicts WHERE hash = ?"
            + " ORDER BY subscriber",
        row ->
            new SubscriberVerdict(
                row.getString(1), row.getBoolean(2), row.getString(3), row.getLong(4)),
        id.toBytes());
  }

  /** The newest rejected transactions, oldest first. */
  public static List<TxId> rejected(Connection on, int max) throws SQLException {
    String newest =
        "SELECT DISTINCT hash, sequence FROM verdicts WHERE accepted = 0 AND NOT is_advisory"
            + " ORDER BY sequence DESC LIMIT ?";
    return Sql.list(on, newest, row -> TxId.ofDigest(row.getBytes(1)), max).reversed();
  }
}
