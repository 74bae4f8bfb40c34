package dev.sorcha.peer.store.outbox;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.SpillGroup;
import dev.sorcha.peer.core.boundary.StoredState.OutboxRow;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.ReplayLimit;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.LogReads;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Sql;
import dev.sorcha.peer.store.sql.Statements;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteErrorCode;

/**
 * The outbox and the dead letters as the store knows them. Their bytes are in the log. Their rows
 * are written together after a few seconds, so most transactions leave the outbox without one.
 * Entries that the core has no room for are in the {@link StoredSpill} instead, and need no row.
 *
 * <p>After a crash, own transactions without a row are in the outbox again, and the node announces
 * them again. Dead letters and what operators do with them are written with an fsync at once.
 *
 * <p>Only the store thread uses this class, except for {@link #bytes}.
 */
public final class OutboxState {

  /**
   * The maximum number of records of the log that follow the last written rows: a start looks
   * through them for transactions that wait for peers.
   */
  public static final int MAX_RECORDS_AFTER_CHECKPOINT = 1 << 16;

  /**
   * The maximum number of changes that wait for the database: six per entry of a full outbox.
   * Further ones are left to the next start. A guess.
   */
  private static final int MAX = 1 << 16;

  /** A start gives rows to this many submissions that lack one. The rest join the spill. */
  private static final int MAX_RECOVERED_ROWS = 1 << 14;

  private static final Logger log = LoggerFactory.getLogger(OutboxState.class);

  private final LogReads records;
  private final StoredSpill spill;

  /** All dead letters and all entries outside the spill, with their sizes. */
  private final Map<TxId, Integer> pending = new HashMap<>();

  /** An entry without a row, and its changes. */
  private record Fresh(Delivery accepted, List<Change.OfOutbox> changes) {}

  private final Map<TxId, Fresh> fresh = new LinkedHashMap<>();

  /** Changes of other entries, in order. */
  private final List<Change.OfOutbox> changes = new ArrayList<>();

  /** Entries that have joined the spill and still have a row. */
  private final List<TxId> deferred = new ArrayList<>();

  private final AtomicLong bytes = new AtomicLong();

  private boolean isUrgent;

  /** Reads the spill; {@link #load} must follow. */
  public OutboxState(Connection on, LogReads records, Horizon horizon) throws SQLException {
    this.records = records;
    this.spill = new StoredSpill(on, records, horizon);
  }

  /**
   * Reads the rows of the last run, and own transactions whose rows a crash prevented.
   *
   * @param savedThrough the database knows all entries up to this sequence
   */
  public void load(Connection on, long savedThrough) throws SQLException, IOException {
    String all =
        "SELECT unhex(tx_hash), size FROM transaction_queue UNION ALL SELECT hash, size FROM"
            + " dead_letters";
    Sql.each(on, all, row -> count(TxId.ofDigest(row.getBytes(1)), row.getInt(2)));
    Set<TxId> discarded =
        Set.copyOf(
            Sql.list(on, "SELECT hash FROM discarded", row -> TxId.ofDigest(row.getBytes(1))));
    List<OutboxRow> surplus = new ArrayList<>();
    for (LogCursor at = records.after(savedThrough); at.next(); ) {
      SegmentEntry entry = at.entry();
      boolean isKnown = has(entry.id()) || spill.has(entry) || discarded.contains(entry.id());
      if (!SpillRange.isSubmission(entry) || entry.is(LogRecord.PRUNED) || isKnown) {
        continue;
      }
      Delivery accepted = at.head().map(LogRecord::delivery).orElse(null);
      if (accepted == null) {
        continue;
      }
      add(accepted);
      if (fresh.size() > MAX_RECOVERED_ROWS) {
        surplus.add(
            new OutboxRow(entry.id(), entry.sizeBytes(), entry.position(), accepted.receivedAt()));
      }
      if (surplus.size() == MAX_RECOVERED_ROWS) {
        defer(surplus);
        surplus.clear();
      }
    }
    defer(surplus);
  }

  private void count(TxId id, int sizeBytes) {
    if (pending.put(id, sizeBytes) == null) {
      bytes.addAndGet(sizeBytes);
    }
  }

  /** Adds an accepted transaction. */
  public void add(Delivery accepted) {
    count(accepted.id(), accepted.sizeBytes());
    fresh.put(accepted.id(), new Fresh(accepted, new ArrayList<>()));
  }

  /** Records the commit of the rows of known transactions that were submitted again. */
  public void requeued(List<Delivery> known) {
    known.forEach(it -> count(it.id(), it.sizeBytes()));
  }

  /** Whether a transaction is a dead letter, or an entry outside the spill. It is not pruned. */
  public boolean has(TxId id) {
    return pending.containsKey(id);
  }

  /** Whether a record is that of an entry in the spill. It is not pruned. */
  public boolean isInSpill(SegmentEntry entry) {
    return spill.has(entry);
  }

  /** The spill, for a starting core. It must run before the first save. */
  public List<SpillGroup> spill() {
    return spill.groups();
  }

  /** Carries out a request for the spill, and returns the response. */
  public Input.SpillAnswered handle(Change.OfSpill request) {
    try {
      List<OutboxRow> rows =
          switch (request) {
            case Change.Defer defer -> defer(defer.rows());
            case Change.TakeOldest(_, var holders, var max) ->
                admit(spill.takeOldest(holders, max));
            case Change.TakeOne take -> take(take.id());
            case Change.ListSpill(_, var after, var max) -> spill.list(after, max);
          };
      return new Input.SpillAnswered(request.number(), rows, Optional.of(spill.groups()));
    } catch (IOException e) {
      log.error("cannot read the outbox from the log: {}; check the disk", e.toString());
      return Input.SpillAnswered.failed(request);
    }
  }

  /** Takes a transaction that is submitted again from the spill, so that it is there only once. */
  public Optional<Input> onResubmitted(TxId id) throws IOException {
    List<OutboxRow> rows = take(id);
    return rows.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Input.SpillAnswered(
                Input.SpillAnswered.UNASKED, rows, Optional.of(spill.groups())));
  }

  private List<OutboxRow> take(TxId id) throws IOException {
    Optional<LogReads.Known> known =
        has(id) || spill.bytes() == 0 ? Optional.empty() : records.known(id);
    return known.isEmpty() ? List.of() : admit(spill.take(known.get().sequence()));
  }

  /** Makes ordinary entries of some that have left the spill. */
  private List<OutboxRow> admit(List<OutboxRow> taken) {
    List<OutboxRow> rows = taken.stream().filter(row -> !has(row.id())).toList();
    for (OutboxRow row : rows) {
      add(
          new Delivery(
              row.sequence(), row.id(), row.sizeBytes(), row.acceptedAt(), Optional.empty()));
      if (!row.holders().isEmpty()) {
        apply(new Change.Custody(row.id(), row.holders()));
      }
    }
    return rows;
  }

  /** Moves entries to the spill, and returns those that it does not take. */
  private List<OutboxRow> defer(List<OutboxRow> rows) {
    List<TxId> moved = spill.add(rows).stream().map(OutboxRow::id).toList();
    for (TxId id : forget(moved)) {
      if (fresh.remove(id) == null) {
        deferred.add(id);
      }
    }
    Set<TxId> gone = new HashSet<>(moved);
    return rows.stream().filter(row -> !gone.contains(row.id())).toList();
  }

  /** Size of all entries and dead letters. Any thread. */
  public long bytes() {
    return bytes.get() + spill.bytes();
  }

  /** Applies a change; returns the transactions that may be pruned afterwards. */
  public List<TxId> apply(Change.OfOutbox change) {
    Fresh entry = change instanceof Change.Progress progress ? fresh.get(progress.id()) : null;
    if (entry != null) {
      entry.changes().add(change);
    } else if (!(change instanceof Change.Progress) || changes.size() < MAX) {
      isUrgent |= !(change instanceof Change.Progress);
      changes.add(change);
    }
    return switch (change) {
      case Change.Release(var id) -> {
        fresh.remove(id);
        yield forget(List.of(id));
      }
      case Change.Discard discard -> forget(discard.ids());
      case Change.Attempted _, Change.Custody _, Change.Bury _, Change.Revive _ -> List.of();
    };
  }

  private List<TxId> forget(List<TxId> ids) {
    for (TxId id : ids) {
      bytes.addAndGet(-Objects.requireNonNullElse(pending.remove(id), 0));
    }
    return ids;
  }

  /** Whether a change must be on disk soon. */
  public boolean isUrgent() {
    return isUrgent;
  }

  /** Whether an entry up to this sequence has no row. */
  public boolean lacksRowThrough(long sequence) {
    return fresh.values().stream().anyMatch(it -> it.accepted().sequence() <= sequence);
  }

  /** Whether rows differ from this state. */
  public boolean isDirty() {
    return !fresh.isEmpty() || needsCheckpoint();
  }

  /** Whether they differ in more than a few new entries, which the log has too. */
  public boolean needsCheckpoint() {
    return fresh.size() >= ReplayLimit.COUNT
        || !changes.isEmpty()
        || spill.isDirty()
        || fresh.values().stream().anyMatch(it -> !it.changes().isEmpty());
  }

  /**
   * Writes all changes within the open transaction; {@link #written} must follow its commit. A row
   * that the database refuses does not stop the others.
   */
  public void write(Connection on) throws SQLException {
    // In this order, each page of the index of hashes is read and written only once.
    List<Fresh> entries =
        fresh.values().stream().sorted(Comparator.comparing(it -> it.accepted().id())).toList();
    spill.write(on);
    try (Statements statements = new Statements(on)) {
      // These go first, because an entry may have left the spill again.
      for (TxId id : deferred) {
        OutboxRows.release(statements, id);
      }
      OutboxRows.add(on, entries.stream().map(Fresh::accepted).toList());
      for (Fresh entry : entries) {
        write(statements, entry.changes());
      }
      write(statements, changes);
    }
  }

  private static void write(Statements on, List<Change.OfOutbox> changes) throws SQLException {
    for (Change.OfOutbox change : changes) {
      try {
        OutboxRows.apply(on, change);
      } catch (SQLException e) {
        SQLiteErrorCode code = Database.code(e);
        if (code != SQLiteErrorCode.SQLITE_CONSTRAINT && code != SQLiteErrorCode.SQLITE_MISMATCH) {
          throw e;
        }
        // Harmless: the next start announces the entry again, or has the dead letter again.
        log.warn("cannot save {}: {}", describe(change), e.getMessage());
      }
    }
  }

  /** Records the commit of {@link #write}. */
  public void written() {
    fresh.clear();
    changes.clear();
    deferred.clear();
    spill.written();
    isUrgent = false;
  }

  /** Describes a change for a log line, without long lists. */
  public static String describe(Change.OfOutbox change) {
    return switch (change) {
      case Change.Revive(var ids, _) -> "the retry of " + ids.size() + " dead letters";
      case Change.Discard(var ids, _) -> "the discard of " + ids.size() + " dead letters";
      case Change.Progress _, Change.Bury _ -> change.toString();
    };
  }
}
