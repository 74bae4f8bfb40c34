package dev.sorcha.peer.node.store;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteErrorCode;

/**
 * The database of the store, opened for writing, and its recovery after an error. The log is
 * recovered with it: both are on the same disk.
 *
 * <pre>
 *   OPEN ──I/O error──► reopening, {@value #REOPENS} times ──opened──► OPEN
 *                          └─failed──► STORAGE_FAILED: retries after 1 s, 2 s, ... 60 s ──► OPEN
 * </pre>
 *
 * <p>Used only by the store thread, except {@link #isFailed}.
 */
final class QueueFile implements AutoCloseable {

  /** Opens connections for writing; tests replace it to simulate failures. */
  interface Source {

    /** Opens the first connection. */
    Connection openWriter() throws StoreException;

    /** Opens a connection after an I/O error. */
    Connection reopenWriter() throws StoreException;
  }

  /** The cause of an exception. */
  enum Fault {
    /** One of the changes is invalid or does not fit. The connection remains usable. */
    CHANGE,
    /** Another program holds the file. */
    BUSY,
    /** The file or the disk has failed. */
    FILE;

    /** The reason in the answer to a failed save. */
    String words(SQLException cause) {
      String words = String.valueOf(cause.getMessage());
      return this == BUSY ? "another program holds the file: " + words : words;
    }
  }

  private static final int REOPENS = 3;
  private static final Duration REOPEN_PAUSE = Duration.ofMillis(100);
  private static final Duration LEAST_BACK_OFF = Duration.ofSeconds(1);
  private static final Duration MOST_BACK_OFF = Duration.ofSeconds(60);
  private static final Logger log = LoggerFactory.getLogger(QueueFile.class);

  private final Source source;
  private final HeldPlace place;
  private final TransactionLog transactions;
  private @Nullable QueueTables tables;
  private long reopenAtNanos;
  private Duration backOff = LEAST_BACK_OFF;
  private String failure = "";
  private volatile boolean failed;
  private long lookAtNanos = System.nanoTime();
  private volatile Optional<Path> displaced = Optional.empty();

  /**
   * Takes over the tables.
   *
   * @param source opens later connections
   * @param place detects whether the file is still this node's
   * @param transactions the log, which is opened again together with the database
   */
  QueueFile(QueueTables opened, Source source, HeldPlace place, TransactionLog transactions) {
    this.tables = opened;
    this.source = source;
    this.place = place;
    this.transactions = transactions;
  }

  /** The open tables; null while the file is closed, and new ones after it was reopened. */
  @Nullable QueueTables tables() {
    return tables;
  }

  /** Whether the file could not be reopened. Any thread. */
  boolean isFailed() {
    return failed;
  }

  /** The path that was deleted or replaced since the start, if any. Any thread. */
  Optional<Path> displaced() {
    return displaced;
  }

  /** Closes the file if its folder was deleted or replaced, because later writes would be lost. */
  void look() {
    long now = System.nanoTime();
    if (tables == null || now - lookAtNanos < 0) {
      return;
    }
    lookAtNanos = now + DiskRoom.LOOK.toNanos();
    if (isDisplaced()) {
      giveUp(displacement());
    }
  }

  /** Checks whether a path of the file was deleted or replaced. */
  boolean isDisplaced() {
    displaced = place.lost();
    return displaced.isPresent();
  }

  private String displacement() {
    return displaced.map(Path::toString).orElse("")
        + " was deleted or replaced while this node runs";
  }

  /** Why saves fail while the file is closed. */
  String failure() {
    return failure;
  }

  /** Rolls back the open transaction, unless the file must be reopened. */
  static Fault undo(QueueTables open, SQLException failure) {
    SQLiteErrorCode code = Database.code(failure);
    Fault fault =
        switch (code) {
          // A smaller change, or one that frees space, may still succeed.
          case SQLITE_CONSTRAINT, SQLITE_TOOBIG, SQLITE_MISMATCH, SQLITE_FULL -> Fault.CHANGE;
          case SQLITE_BUSY, SQLITE_LOCKED -> Fault.BUSY;
          default -> Fault.FILE;
        };
    if (fault != Fault.FILE) {
      try {
        open.rollback();
      } catch (SQLException notEvenThat) {
        failure.addSuppressed(notEvenThat);
        return Database.code(notEvenThat) == SQLiteErrorCode.SQLITE_BUSY ? fault : Fault.FILE;
      }
    }
    return fault;
  }

  /** Handles a {@link Fault#FILE}. */
  void reopenOrGiveUp(Exception cause) throws InterruptedException {
    if (!reopen()) {
      giveUp(cause);
    }
  }

  /** Closes and reopens the file; returns whether that succeeded. */
  boolean reopen() throws InterruptedException {
    close();
    for (int attempt = 1; attempt <= REOPENS; attempt++) {
      if (attempt > 1) {
        TimeUnit.MILLISECONDS.sleep(REOPEN_PAUSE.toMillis());
      }
      if (reopened("attempt " + attempt + " of " + REOPENS)) {
        return true;
      }
    }
    return false;
  }

  /** Closes the file until {@link #retry} opens it. */
  void giveUp(Exception cause) {
    giveUp(String.valueOf(cause.getMessage()));
  }

  private void giveUp(String cause) {
    close();
    failed = true;
    failure = "the store has failed (" + cause + "); the node retries";
    reopenAtNanos = System.nanoTime() + backOff.toNanos();
    log.error(
        "STORAGE_FAILED: {}; every save fails until the node can reopen the database: check the"
            + " disk",
        cause);
  }

  /** The time until {@link #retry} tries again after a failure. */
  Duration untilRetry() {
    return Duration.ofNanos(Math.max(0, reopenAtNanos - System.nanoTime()));
  }

  /** Tries to reopen a failed file, if that is due. */
  void retry() {
    if (!failed || !untilRetry().isZero()) {
      return;
    }
    if (reopened("after " + backOff)) {
      failed = false;
      backOff = LEAST_BACK_OFF;
    } else {
      Duration doubled = backOff.multipliedBy(2);
      backOff = doubled.compareTo(MOST_BACK_OFF) < 0 ? doubled : MOST_BACK_OFF;
      reopenAtNanos = System.nanoTime() + backOff.toNanos();
    }
  }

  private boolean reopened(String attempt) {
    Connection connection = null;
    try {
      if (isDisplaced()) {
        throw new StoreException(displacement());
      }
      connection = source.reopenWriter();
      QueueTables open = new QueueTables(connection);
      transactions.recover();
      connection = null;
      tables = open;
      log.warn("the transaction store is open again ({}) and passed quick_check", attempt);
      return true;
    } catch (StoreException | SQLException | IOException e) {
      log.error("cannot reopen the transaction store ({}): {}", attempt, e.getMessage());
      DiskFiles.close(connection);
      close();
      return false;
    }
  }

  @Override
  public void close() {
    QueueTables open = tables;
    tables = null;
    if (open != null) {
      open.close();
    }
  }
}
