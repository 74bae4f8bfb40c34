package dev.sorcha.peer.values;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.FileIdentity;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;

/**
 * The connection to {@code values.db}, which threads use in turn.
 *
 * <p>All changes go into one open transaction, in which readers see them at once. Any error undoes
 * it, and the follower then begins again from the last commit, as it does after a crash. Meanwhile
 * {@link ShownTables} keeps readers from the older state.
 */
final class ValueFile implements AutoCloseable {

  static final String NAME = FileNames.VALUES;

  /** 4 GiB, because the smallest rows take several times their bytes in a snapshot. */
  private static final long MAX_PAGES = 1 << 20;

  private static final String UNDONE = "an earlier error has undone its latest changes";

  /** Statements with a result. */
  interface Query<T> {
    T on(ValueRows rows) throws SQLException;
  }

  /** A reader's queries, which must pass the state of each table through {@code shown}. */
  interface Reading<T> {
    T with(ShownTables shown) throws StoreException;
  }

  private final ShownTables shown = new ShownTables();
  private final Database database;
  private final FileIdentity folder;
  private final Runnable onFailure;

  /** It is fair, because a busy follower would otherwise keep readers out. */
  private final ReentrantLock lock = new ReentrantLock(true);

  private @Nullable Connection connection;
  private boolean isClosed;
  private boolean isDamaged;
  private volatile boolean hasChanges;
  private volatile boolean hasFailed = true;

  /**
   * @param onFailure runs when any thread has met an error
   */
  ValueFile(Path dataDir, Runnable onFailure) {
    this.database = new Database(dataDir.resolve(NAME), ValueRows.SCHEMA, MAX_PAGES);
    this.folder = FileIdentity.ofFolder(dataDir);
    this.onFailure = onFailure;
  }

  <T> T query(Query<T> query) throws StoreException {
    return use(on -> query.on(new ValueRows(on)));
  }

  /** Runs several queries with no change between them. */
  <T> T read(Reading<T> reading) throws StoreException {
    lock.lock();
    try {
      return reading.with(shown);
    } finally {
      lock.unlock();
    }
  }

  /** Saves the state of a table, and then makes the changes of its rows. */
  <T> T change(Table after, Query<T> ofRows) throws StoreException {
    return change(rows -> {
      rows.save(after);
      T result = ofRows.on(rows);
      shown.onChanged(after);
      return result;
    });
  }

  /** Lets readers in, because the tables have the effect of all stored messages. */
  void onReplayed() {
    lock.lock();
    try {
      shown.onReplayed();
    } finally {
      lock.unlock();
    }
  }

  /** Whether readers lack tables that applying the messages again would give back. */
  boolean needsReplay() {
    lock.lock();
    try {
      return shown.isBehind() && !isDamaged;
    } finally {
      lock.unlock();
    }
  }

  /** Makes changes that readers see together. Only the worker's thread calls it. */
  <T> T change(Query<T> change) throws StoreException {
    return use(on -> {
      if (hasFailed) {
        throw new SQLException(UNDONE);
      }
      if (!hasChanges) {
        Sql.execute(on, "PRAGMA synchronous = FULL; BEGIN IMMEDIATE");
        hasChanges = true;
      }
      try {
        return change.on(new ValueRows(on));
      } catch (RuntimeException halfDone) {
        abandon();
        throw halfDone;
      }
    });
  }

  /** Throws if a reader's error has undone changes, so that the worker's last reads may be old. */
  void requireNothingUndone() throws StoreException {
    if (hasFailed) {
      throw new StoreException(NAME + ": " + UNDONE);
    }
  }

  /** Saves all changes with an fsync, together with the progress that they belong to. */
  void commit(ValueRows.Progress progress) throws StoreException {
    change(rows -> {
      rows.commit(progress);
      hasChanges = false;
      shown.onCommitted();
      return true;
    });
  }

  private <T> T use(Sql.Query<T> query) throws StoreException {
    lock.lock();
    try {
      if (connection == null) {
        if (isClosed || folder.lost().isPresent()) {
          throw new StoreException(NAME + " is closed, or its folder was replaced");
        }
        connection = database.openWriter();
      }
      return query.on(connection);
    } catch (StoreException unopened) {
      throw failed(unopened, Database.isDamage(unopened.getCause()));
    } catch (SQLException failure) {
      throw failed(
          new StoreException(database.file(), "cannot be used", failure, "check the disk"),
          isDamage(failure));
    } finally {
      lock.unlock();
    }
  }

  /** Damage also shows as a broken constraint, or as a changed name in the schema. */
  private static boolean isDamage(SQLException failure) {
    return Database.isDamage(failure)
        || Database.code(failure) == SQLiteErrorCode.SQLITE_CONSTRAINT
        || (Database.code(failure) == SQLiteErrorCode.SQLITE_ERROR
            && String.valueOf(failure.getMessage()).contains("no such "));
  }

  private StoreException failed(StoreException failure, boolean isDamage) {
    isDamaged |= isDamage;
    // The worker retries its own failures at its own pace.
    boolean isNews = !hasFailed || isDamage;
    abandon();
    if (isNews) {
      onFailure.run();
    }
    return isDamaged
        ? StoreException.temporary(NAME + " is damaged and is being rebuilt; try again", failure)
        : failure;
  }

  /** Allows changes again, and returns whether a damaged file had to be deleted for that. */
  boolean reopen() throws IOException {
    lock.lock();
    try {
      boolean deletes = isDamaged && folder.lost().isEmpty();
      abandon();
      if (deletes) {
        shown.onFileDeleted();
        Database.delete(database.file());
      }
      isDamaged = false;
      hasFailed = false;
      return deletes;
    } finally {
      lock.unlock();
    }
  }

  boolean hasChanges() {
    return hasChanges;
  }

  /** Whether {@link #reopen} must precede the next change. */
  boolean hasFailed() {
    return hasFailed;
  }

  /** Undoes the changes since the last commit. */
  void abandon() {
    lock.lock();
    try {
      DiskFiles.close(connection);
      connection = null;
      hasChanges = false;
      hasFailed = true;
      shown.onUndone();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      abandon();
    } finally {
      lock.unlock();
    }
  }
}
