package dev.sorcha.peer.store.queuefile;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.DiskSpaceMonitor;
import dev.sorcha.peer.store.disk.FileIdentity;
import dev.sorcha.peer.store.log.TransactionLog;
import dev.sorcha.peer.store.sql.ConnectionSource;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The writing connection to {@code tx_queue.db}, and its recovery after an error. The log is
 * recovered with it: both are on the same disk.
 *
 * <pre>
 *   OPEN ──I/O error──► reopening, {@value #REOPENS} times ──opened──► OPEN
 *                          └─failed──► STORAGE_FAILED: retries after 1 s, 2 s, ... 60 s ──► OPEN
 * </pre>
 *
 * <p>Only the store thread uses this class, except for {@link #isOpen} and {@link #displaced}.
 */
public final class QueueFile implements AutoCloseable {

  private static final int REOPENS = 3;
  private static final long REOPEN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int MAX_BACK_OFF_SECONDS = 60;

  /** Time between two checks of the disk. A fast disk writes less than is kept free. A guess. */
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final Logger log = LoggerFactory.getLogger(QueueFile.class);

  private final ConnectionSource source;
  private final FileIdentity identity;
  private final TransactionLog transactions;
  private final DiskSpaceMonitor diskSpace;
  private final LongSupplier nanos;
  private @Nullable Connection connection;
  private int backOffSeconds;

  /** The time of the next check of an open file, or of the next retry of a failed one. */
  private long dueNanos;

  private volatile String failure = "";
  private volatile Optional<Path> displaced = Optional.empty();

  /**
   * Takes over the connection.
   *
   * @param identity detects whether the file is still this node's
   */
  public QueueFile(
      Connection opened,
      ConnectionSource source,
      FileIdentity identity,
      TransactionLog transactions,
      DiskSpaceMonitor diskSpace,
      LongSupplier nanos) {
    this.connection = opened;
    this.source = source;
    this.identity = identity;
    this.transactions = transactions;
    this.diskSpace = diskSpace;
    this.nanos = nanos;
    this.dueNanos = nanos.getAsLong();
  }

  /** False while the file cannot be reopened. */
  public boolean isOpen() {
    return failure.isEmpty();
  }

  /** The reason why the file is not open. */
  public String failure() {
    return failure;
  }

  /** The path that was deleted or replaced since the start, if any. */
  public Optional<Path> displaced() {
    return displaced;
  }

  /** Runs statements in one transaction; see {@link #query} for errors. */
  public void commit(boolean flushes, Sql.Work work) throws StoreException {
    query(on -> {
      Sql.commit(on, flushes, work);
      return true;
    });
  }

  /**
   * Runs statements.
   *
   * @throws StoreException after the file was reopened or space was freed, if the error needs that
   */
  public <T> T query(Sql.Query<T> query) throws StoreException {
    if (connection == null) {
      throw new StoreException(failure);
    }
    try {
      return query.on(connection);
    } catch (SQLException e) {
      String detail = String.valueOf(e.getMessage());
      switch (Database.code(e)) {
        case SQLITE_CONSTRAINT, SQLITE_TOOBIG, SQLITE_MISMATCH -> {}
        case SQLITE_FULL -> {
          // The file's own size limit has the same code. Entries need writes to leave the outbox.
          if (diskSpace.isFull()) {
            diskSpace.release();
            emptyWal();
          }
        }
        case SQLITE_BUSY, SQLITE_LOCKED -> {
          log.warn("another program holds the database: {}", detail);
          detail = "another program holds the database; try again";
        }
        default -> {
          log.error("I/O error in the database; the node opens it again: check the disk", e);
          reopen(e);
        }
      }
      throw new StoreException(detail, e);
    }
  }

  /** Copies the WAL into the file and truncates it, unless another program reads an older state. */
  private void emptyWal() {
    try {
      Sql.Row<Boolean> isCopied =
          row -> row.getLong("log") > 0 && row.getLong("checkpointed") >= row.getLong("log");
      if (connection != null
          && Sql.first(connection, "PRAGMA wal_checkpoint(PASSIVE)", isCopied).orElse(false)) {
        Sql.execute(connection, "PRAGMA wal_checkpoint(TRUNCATE)");
        diskSpace.check();
      }
    } catch (SQLException stillFull) {
      log.debug("the WAL could not be emptied", stillFull);
    }
  }

  /**
   * Checks the identity and the free space of an open file, or retries a failed one, if that is
   * due.
   */
  public void check() {
    if (!untilDue().isZero()) {
      return;
    }
    dueNanos = nanos.getAsLong() + CHECK_INTERVAL_NANOS;
    if (!isOpen() && !reopened("after " + backOffSeconds + " s")) {
      backOff(Math.min(2 * backOffSeconds, MAX_BACK_OFF_SECONDS));
    } else if (isDisplaced()) {
      // Later writes would be lost.
      giveUp(displacement());
    } else {
      diskSpace.check();
      if (diskSpace.isTight()) {
        emptyWal();
      }
    }
  }

  /** The time until {@link #check} does something. */
  public Duration untilDue() {
    return Duration.ofNanos(Math.max(0, dueNanos - nanos.getAsLong()));
  }

  /** Whether the folder is still this node's, right now. */
  public boolean isInPlace() {
    return identity.lost().isEmpty();
  }

  private boolean isDisplaced() {
    displaced = identity.lost();
    return displaced.isPresent();
  }

  private String displacement() {
    return displaced.orElseThrow() + " was deleted or replaced while this node runs";
  }

  /** Opens database and log again after an I/O error. If that fails, {@link #check} retries. */
  public void reopen(Exception cause) {
    close();
    for (int attempt = 1; !reopened("attempt " + attempt + " of " + REOPENS); attempt++) {
      if (attempt == REOPENS) {
        giveUp(String.valueOf(cause.getMessage()));
        return;
      }
      LockSupport.parkNanos(REOPEN_PAUSE_NANOS);
    }
  }

  private void giveUp(String cause) {
    close();
    failure = "the store has failed (" + cause + "); the node retries";
    backOff(1);
    log.error(
        "STORAGE_FAILED: {}; every save fails until the node can reopen the database: check the"
            + " disk",
        cause);
  }

  private void backOff(int seconds) {
    backOffSeconds = seconds;
    dueNanos = nanos.getAsLong() + TimeUnit.SECONDS.toNanos(seconds);
  }

  private boolean reopened(String attempt) {
    try {
      if (isDisplaced()) {
        throw new StoreException(displacement());
      }
      connection = source.reopenWriter();
      transactions.recover();
      failure = "";
      log.warn("the transaction store is open again ({}) and passed quick_check", attempt);
      return true;
    } catch (StoreException | IOException e) {
      log.error("cannot reopen the transaction store ({}): {}", attempt, e.getMessage());
      close();
      if (displaced.isEmpty() && diskSpace.isFull() && diskSpace.isTight()) {
        // Reopening copies the WAL into the database, which needs space.
        diskSpace.release();
      }
      return false;
    }
  }

  @Override
  public void close() {
    DiskFiles.close(connection);
    connection = null;
  }
}
