package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.model.TxId;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The writer's statements on {@code tx_queue.db}. Only one thread uses it. After an I/O error a new
 * instance replaces it.
 */
final class QueueTables implements AutoCloseable {

  /**
   * The state of the log in the database.
   *
   * @param prunedThrough the last sequence up to which something may have been pruned
   * @param given a sequence that was assigned, although the log may have no such record
   * @param queuedThrough later own transactions are in the outbox, although they have no row
   */
  record Log(Horizon.Marks marks, long prunedThrough, long given, long queuedThrough) {}

  private static final Pattern RANGE = Pattern.compile("([0-9]+)-([0-9]+)");

  private final Connection connection;

  /** False if the file was opened without full synchronisation: a control of tests. */
  private final boolean mayFlush;

  private boolean flushes = true;

  /** Takes over the connection. */
  QueueTables(Connection connection) throws SQLException {
    this.connection = connection;
    this.mayFlush = Sql.number(connection, "PRAGMA synchronous") >= 2;
  }

  /**
   * Begins a transaction.
   *
   * @param flush whether its commit waits for an fsync
   */
  void begin(boolean flush) throws SQLException {
    if (mayFlush && flushes != flush) {
      Sql.execute(connection, flush ? "PRAGMA synchronous = FULL" : "PRAGMA synchronous = NORMAL");
    }
    flushes = flush;
    Sql.execute(connection, "BEGIN IMMEDIATE");
  }

  void commit() throws SQLException {
    Sql.execute(connection, "COMMIT");
  }

  /** Undoes all changes since {@link #begin}, unless SQLite has already done so. */
  void rollback() throws SQLException {
    try {
      Sql.execute(connection, "ROLLBACK");
    } catch (SQLException e) {
      // Some errors end the transaction, so there is none to roll back. A new one shows whether
      // that is the case. It needs no lock, which another program may hold.
      Sql.execute(connection, "BEGIN");
      Sql.execute(connection, "ROLLBACK");
    }
  }

  Connection connection() {
    return connection;
  }

  /**
   * Copies the WAL into the file and truncates it. Does not wait for another program that reads an
   * older state.
   *
   * @return whether the WAL had content and is empty
   */
  boolean emptyWal() throws SQLException {
    try (Statement statement = connection.createStatement()) {
      try (ResultSet row = statement.executeQuery("PRAGMA wal_checkpoint(PASSIVE)")) {
        long frames = row.getLong("log");
        if (frames == 0 || row.getLong("checkpointed") < frames) {
          return false;
        }
      }
      try (ResultSet row = statement.executeQuery("PRAGMA wal_checkpoint(TRUNCATE)")) {
        return row.getLong("busy") == 0;
      }
    }
  }

  /** Reads what the file says of the log. */
  Log log() throws SQLException {
    return log(connection);
  }

  static Log log(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "SELECT ids_through, own_through, peers_through, kept, pruned_through,"
                    + " given_through, queued_through FROM retention")) {
      List<Horizon.Range> kept = new ArrayList<>();
      Matcher ranges = RANGE.matcher(row.getString(4));
      while (ranges.find()) {
        kept.add(
            new Horizon.Range(Long.parseLong(ranges.group(1)), Long.parseLong(ranges.group(2))));
      }
      return new Log(
          new Horizon.Marks(row.getLong(1), row.getLong(2), row.getLong(3), kept),
          row.getLong(5),
          row.getLong(6),
          row.getLong(7));
    }
  }

  /** Writes what the file says of the log, within the open transaction. */
  void write(Log log) throws SQLException {
    Horizon.Marks marks = log.marks();
    Sql.update(
        connection,
        "UPDATE retention SET ids_through = ?, own_through = ?, peers_through = ?, kept = ?,"
            + " pruned_through = ?, given_through = ?, queued_through = ?",
        marks.ids(),
        marks.own(),
        marks.peers(),
        marks.kept().stream()
            .map(range -> range.after() + "-" + range.through())
            .collect(Collectors.joining(",")),
        log.prunedThrough(),
        log.given(),
        log.queuedThrough());
    if (marks.ids() > 0) {
      for (String table : List.of("verdicts", "discarded")) {
        Sql.execute(connection, "DELETE FROM " + table + " WHERE sequence <= " + marks.ids());
      }
    }
  }

  /** Adds outbox entries, within the open transaction. */
  void add(Stream<Delivery> accepted) throws SQLException {
    Sql.updateEach(
        connection,
        "INSERT INTO transaction_queue (tx_hash, tx_data, queued_at, sequence, size)"
            + " VALUES (?, x'', ?, ?, ?) ON CONFLICT DO NOTHING",
        accepted.toList(),
        it -> List.of(it.id().hex(), it.receivedAt(), it.sequence(), it.sizeBytes()));
  }

  /** Queues a discarded transaction again, in a commit of its own; returns whether it was one. */
  boolean takesBack(Delivery discarded) throws SQLException {
    if (Sql.number(connection, "SELECT count(*) FROM discarded") == 0) {
      return false;
    }
    begin(true);
    boolean wasDiscarded = OutboxRows.takeBack(connection, discarded.id());
    if (wasDiscarded) {
      add(Stream.of(discarded));
    }
    commit();
    return wasDiscarded;
  }

  /** All discarded transactions. */
  Set<TxId> discarded() throws SQLException {
    return Set.copyOf(
        Sql.list(connection, "SELECT hash FROM discarded", row -> TxId.ofDigest(row.getBytes(1))));
  }

  /** Applies a change of the outbox, within the open transaction. */
  void apply(Change.OfOutbox change) throws SQLException {
    switch (change) {
      case Change.Release(var id) -> OutboxRows.release(connection, id);
      case Change.Attempted attempted -> OutboxRows.attempted(connection, attempted);
      case Change.Custody custody -> OutboxRows.custody(connection, custody);
      case Change.Bury(var letter) -> OutboxRows.bury(connection, letter);
      case Change.Revive revive -> OutboxRows.revive(connection, revive);
      case Change.Discard discard -> OutboxRows.discard(connection, discard);
    }
  }

  /** Applies the waiting edits in the open transaction. */
  void apply(SubscriberEdits edits) throws SQLException {
    edits.apply(connection);
  }

  /**
   * Suspends subscribers that have not acknowledged all transactions up to this sequence, which are
   * being pruned. Uses its own commit, and none if nobody misses anything.
   */
  List<Retention.Suspension> suspend(long through) throws SQLException {
    if (Sql.number(connection, "SELECT count(*) FROM subscribers WHERE acknowledged < " + through)
        == 0) {
      return List.of();
    }
    begin(true);
    List<Retention.Suspension> suspended =
        SubscriberRows.suspend(
            connection, through, Instant.ofEpochMilli(System.currentTimeMillis()));
    commit();
    return suspended;
  }

  /** The last sequence that no active subscriber needs; the largest number if there is none. */
  long neededAfter() throws SQLException {
    return SubscriberRows.neededAfter(connection);
  }

  /** Number of suspended subscribers. */
  int suspended() throws SQLException {
    return SubscriberRows.suspended(connection);
  }

  @Override
  public void close() {
    DiskFiles.close(connection);
  }
}
