package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.model.TxId;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteErrorCode;

/**
 * The outbox and the dead letters as the store knows them. Their bytes are in the log. Their rows
 * are written together every two seconds, so most transactions leave the outbox without one.
 *
 * <p>After a crash, own transactions without a row are in the outbox again, and the node announces
 * them again. Dead letters and what operators do with them are written with an fsync at once.
 *
 * <p>Used only by the store thread, except {@link #bytes}.
 */
final class OutboxState {

  /**
   * Most changes that wait for the database: six per entry of a full outbox. Further ones are left
   * to the next start. A guess.
   */
  private static final int MOST = 1 << 16;

  private static final Logger log = LoggerFactory.getLogger(OutboxState.class);

  /** All entries and dead letters, with their sizes. */
  private final Map<TxId, Integer> pending = new HashMap<>();

  /** An entry without a row, and its changes. */
  private record Fresh(Delivery accepted, List<Change.OfOutbox> changes) {}

  private final Map<TxId, Fresh> fresh = new LinkedHashMap<>();

  /** Changes of other entries, in order. */
  private final List<Change.OfOutbox> changes = new ArrayList<>();

  private final AtomicLong bytes = new AtomicLong();

  private boolean isUrgent;

  /** Reads the rows of the last run. */
  void load(QueueTables open) throws SQLException {
    try (Statement statement = open.connection().createStatement();
        ResultSet row =
            statement.executeQuery(
                "SELECT unhex(tx_hash), size FROM transaction_queue"
                    + " UNION ALL SELECT hash, size FROM dead_letters")) {
      while (row.next()) {
        count(TxId.ofDigest(row.getBytes(1)), row.getInt(2));
      }
    }
  }

  private void count(TxId id, int sizeBytes) {
    if (pending.put(id, sizeBytes) == null) {
      bytes.addAndGet(sizeBytes);
    }
  }

  /** Adds an accepted transaction. */
  void add(Delivery accepted) {
    count(accepted.id(), accepted.sizeBytes());
    fresh.put(accepted.id(), new Fresh(accepted, new ArrayList<>()));
  }

  /**
   * Returns a discarded transaction to the outbox, with a commit and fsync of its own.
   *
   * @return whether it had been discarded
   */
  boolean takesBack(QueueTables open, Delivery discarded) throws SQLException {
    boolean isTakenBack = open.takesBack(discarded);
    if (isTakenBack) {
      count(discarded.id(), discarded.sizeBytes());
    }
    return isTakenBack;
  }

  /** Whether a transaction waits for peers or is a dead letter: it must not be pruned. */
  boolean has(TxId id) {
    return pending.containsKey(id);
  }

  /** Size of all entries and dead letters. Any thread. */
  long bytes() {
    return bytes.get();
  }

  /**
   * Applies a change.
   *
   * @return the transactions that may be pruned from now on
   */
  List<TxId> apply(Change.OfOutbox change) {
    return switch (change) {
      case Change.Release(var id) -> {
        if (fresh.remove(id) == null) {
          later(change);
        }
        yield forget(List.of(id));
      }
      case Change.Attempted attempted -> {
        later(attempted.id(), attempted);
        yield List.of();
      }
      case Change.Custody custody -> {
        later(custody.id(), custody);
        yield List.of();
      }
      case Change.Bury _, Change.Revive _ -> {
        isUrgent = true;
        changes.add(change);
        yield List.of();
      }
      case Change.Discard discard -> {
        isUrgent = true;
        changes.add(change);
        yield forget(discard.ids());
      }
    };
  }

  private List<TxId> forget(List<TxId> ids) {
    return ids.stream()
        .filter(
            id -> {
              Optional<Integer> size = Optional.ofNullable(pending.remove(id));
              bytes.addAndGet(-size.orElse(0));
              return size.isPresent();
            })
        .toList();
  }

  private void later(TxId id, Change.OfOutbox change) {
    Fresh entry = fresh.get(id);
    if (entry == null) {
      later(change);
    } else {
      entry.changes().add(change);
    }
  }

  private void later(Change.OfOutbox change) {
    if (changes.size() < MOST) {
      changes.add(change);
    }
  }

  /** Whether a change must be on disk soon. */
  boolean isUrgent() {
    return isUrgent;
  }

  /** Whether rows differ from this state. */
  boolean isAhead() {
    return !fresh.isEmpty() || !changes.isEmpty();
  }

  /**
   * Writes all changes within the open transaction; {@link #written} must follow its commit. A row
   * that the database refuses does not stop the others.
   */
  void write(QueueTables open) throws SQLException {
    open.add(fresh.values().stream().map(Fresh::accepted));
    for (Fresh entry : fresh.values()) {
      write(open, entry.changes());
    }
    write(open, changes);
  }

  private static void write(QueueTables open, List<Change.OfOutbox> changes) throws SQLException {
    for (Change.OfOutbox change : changes) {
      try {
        open.apply(change);
      } catch (SQLException e) {
        if (Database.code(e) != SQLiteErrorCode.SQLITE_CONSTRAINT
            && Database.code(e) != SQLiteErrorCode.SQLITE_MISMATCH) {
          throw e;
        }
        // Harmless: the next start announces the entry again, or has the dead letter again.
        log.warn("cannot save {}: {}", Refusals.inShort(change), e.getMessage());
      }
    }
  }

  /** Records the commit of {@link #write}. */
  void written() {
    fresh.clear();
    changes.clear();
    isUrgent = false;
  }
}
