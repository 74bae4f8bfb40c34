package dev.sorcha.peer.node.store.retention;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.store.log.LogCursor;
import dev.sorcha.peer.node.store.log.LogRecord;
import dev.sorcha.peer.node.store.sql.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the IDs of transactions that overtook a backlog, when that backlog displaces them from the
 * log. The neighbour lists them after the backlog, and the node would otherwise fetch them again.
 *
 * <p>Only the store thread uses an instance.
 */
public final class DisplacedIds {

  /** New records are observed in windows of this fraction of the table's limit. */
  private static final int WINDOW_PART = 10;

  private final long maxRows;

  /** The time of the oldest late record in this window, which may have several backlogs. */
  private Instant oldest = Instant.MAX;

  /** The same for the previous window. After a start it is unknown, so anything may be ahead. */
  private Instant oldestBefore = Instant.MIN;

  private long recordsInWindow;

  DisplacedIds(long maxRows) {
    this.maxRows = maxRows;
  }

  void onAdded(LogRecord record) {
    oldest = record.firstSeen().filter(oldest::isAfter).orElse(oldest);
    if (++recordsInWindow > maxRows / WINDOW_PART) {
      oldestBefore = oldest;
      oldest = Instant.MAX;
      recordsInWindow = 0;
    }
  }

  /** Whether the neighbour that supplies a backlog may yet list this record. */
  boolean isAheadOfBacklog(LogCursor at) {
    Instant backlogTime = oldest.isBefore(oldestBefore) ? oldest : oldestBefore;
    if (backlogTime.equals(Instant.MAX)) {
      return false;
    }
    // An own transaction may have waited in the outbox for the whole absence.
    return at.entry().is(LogRecord.OWN) || timeOf(at).filter(backlogTime::isAfter).isEmpty();
  }

  private static Optional<Instant> timeOf(LogCursor at) {
    try {
      return at.head().map(head -> head.firstSeen().orElse(head.at()));
    } catch (IOException unreadable) {
      // A damaged record must not stop the pruning that removes it.
      return Optional.empty();
    }
  }

  /** Adds IDs, and drops the oldest ones above the limit. */
  void add(Connection on, List<TxId> ids) throws SQLException {
    Sql.updateEach(
        on,
        "INSERT OR REPLACE INTO displaced_ids (hash) VALUES (?)",
        ids,
        id -> List.of(id.toBytes()));
    Sql.update(
        on,
        "DELETE FROM displaced_ids WHERE number <= (SELECT max(number) FROM displaced_ids) - ?",
        maxRows);
  }

  /** Returns those IDs that the table does not have. */
  public static List<TxId> unknown(Connection on, List<TxId> ids) throws SQLException {
    if (Sql.number(on, "SELECT EXISTS (SELECT 1 FROM displaced_ids)") == 0) {
      return ids;
    }
    List<TxId> unknown = new ArrayList<>();
    for (TxId id : ids) {
      if (Sql.number(on, "SELECT count(*) FROM displaced_ids WHERE hash = ?", id.toBytes()) == 0) {
        unknown.add(id);
      }
    }
    return unknown;
  }
}
