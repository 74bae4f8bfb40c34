package dev.sorcha.peer.store.retention;

import dev.sorcha.peer.core.boundary.IdHolds;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.queuefile.QueueFile;
import dev.sorcha.peer.store.sql.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Keeps IDs that leave the log while an unfinished read of another log may still list them. The
 * core decides which ones and for how long, and thereby limits the table; see {@link IdHolds}.
 *
 * <p>A row's number is the position of its record. Migrated rows may be numbered consecutively,
 * which gives lower numbers.
 */
public final class DisplacedIds {

  /** Limit for the rows that one step of the store deletes. */
  private static final int BATCH = 1_024;

  private final QueueFile file;
  private volatile Optional<Instant> keepsSince = Optional.empty();
  private volatile long releasedThrough;

  /** The table has no row up to this number. */
  private long deletedThrough = -1;

  private final AtomicLong count = new AtomicLong();

  DisplacedIds(QueueFile file) {
    this.file = file;
  }

  void countRows() throws StoreException {
    count.set(file.query(on -> Sql.number(on, "SELECT count(*) FROM displaced_ids")));
  }

  /** See {@link IdHolds#keepsSince}. Any thread. */
  public void keepSince(Optional<Instant> time) {
    keepsSince = time;
  }

  /** See {@link IdHolds#releasedThrough}. Any thread. */
  public void releaseThrough(long position) {
    releasedThrough = position;
  }

  /** An upper bound for the number of rows. Any thread. */
  public long count() {
    return count.get();
  }

  boolean isKeeping() {
    return keepsSince.isPresent();
  }

  /** Whether an unfinished read may yet list this record. */
  boolean isNeeded(LogCursor at) {
    Optional<Instant> since = keepsSince;
    // An own transaction may have waited in the outbox for the whole absence.
    return since.isPresent()
        && (since.get().equals(Instant.MIN)
            || at.entry().is(LogRecord.OWN)
            || timeOf(at).map(since.get()::isBefore).orElse(true));
  }

  private static Optional<Instant> timeOf(LogCursor at) {
    try {
      return at.head().map(head -> head.firstSeen().orElse(head.at()));
    } catch (IOException unreadable) {
      // A damaged record must not stop the pruning that removes it.
      return Optional.empty();
    }
  }

  /**
   * Adds the IDs of records. The next checkpoint flushes the rows together with the marks.
   *
   * @param forgottenThrough records up to this position have stayed for the outbox. They leave the
   *     log only now, and so get a later number
   */
  void add(List<SegmentEntry> records, long forgottenThrough) throws StoreException {
    file.commit(
        false,
        on ->
            Sql.updateEach(
                on,
                """
                INSERT OR REPLACE INTO displaced_ids (number, hash)
                VALUES (max(?, (SELECT coalesce(max(number), 0) + 1 FROM displaced_ids)), ?)
                """,
                records,
                it -> List.of(Math.max(it.position(), forgottenThrough + 1), it.id().toBytes())));
    count.addAndGet(records.size());
  }

  /** Deletes a batch of released rows, and returns whether there were any. */
  boolean deleteReleased() throws StoreException {
    long through = releasedThrough;
    String released = "(SELECT number FROM displaced_ids WHERE number <= ? LIMIT " + BATCH + ")";
    if (through <= deletedThrough) {
      return false;
    }
    if (file.query(on -> Sql.number(on, "SELECT EXISTS " + released, through)) == 0) {
      countRows();
      deletedThrough = through;
      return false;
    }
    file.commit(
        false,
        on -> Sql.update(on, "DELETE FROM displaced_ids WHERE number IN " + released, through));
    return true;
  }

  /** Returns those IDs that the table has. It is usually empty, and is then not read. */
  Set<TxId> among(Stream<TxId> ids) throws StoreException {
    if (count.get() == 0) {
      return Set.of();
    }
    List<TxId> all = ids.toList();
    Set<TxId> known = new HashSet<>(all);
    file.query(on -> unknown(on, all)).forEach(known::remove);
    return Collections.unmodifiableSet(known);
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
