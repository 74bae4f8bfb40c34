package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.FileIdentity;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.sql.Database;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;

/**
 * The connection to {@code topics.db}, which threads use in turn.
 *
 * <p>All changes go into one open transaction, in which readers see them at once. {@link #commit}
 * ends it. Any error undoes it, and the indexer then begins again from the last commit, as it does
 * after a crash.
 *
 * <p>A reader holds the connection for one slice of bounded work at a time. The indexer takes it
 * once for each {@linkplain #batch batch}, so it waits for at most one slice of each reader.
 */
public final class IndexFile implements AutoCloseable {

  /** 64 GiB, which is far more than the index of a full log takes. */
  private static final long MAX_PAGES = 1 << 24;

  private static final int CACHE_KIB = 4_096;

  /** Statements with a result. */
  interface Query<T> {
    T on(IndexConnection connection) throws SQLException;
  }

  /** Statements without a result. */
  interface Work {
    void on(IndexConnection connection) throws SQLException;
  }

  /** Several steps on the index. */
  public interface Batch<T> {
    T run() throws StoreException;
  }

  private final Database database;
  private final FileIdentity folder;

  /** It is fair, because a busy indexer would otherwise keep readers out. */
  private final ReentrantLock lock = new ReentrantLock(true);

  private @Nullable IndexConnection connection;
  private boolean isClosed;
  private long changeCount;

  /** Whether the file has no commit yet. */
  private boolean isEmpty;

  private volatile boolean hasChanges;
  private volatile boolean hasFailed;
  private volatile String damage = "";

  public IndexFile(Path dataDir) {
    this.database = new Database(dataDir.resolve(FileNames.TOPICS), IndexSchema.SCHEMA, MAX_PAGES);
    this.folder = FileIdentity.ofFolder(dataDir);
  }

  <T> T query(Query<T> query) throws StoreException {
    lock.lock();
    try {
      if (connection == null) {
        if (isClosed || folder.lost().isPresent()) {
          throw new StoreException("the topic index is closed, or its folder was replaced");
        }
        connection = new IndexConnection(database.openWriter());
        connection.execute("PRAGMA cache_size = -" + CACHE_KIB);
      }
      return query.on(connection);
    } catch (StoreException unopened) {
      damage = Database.isDamage(unopened.getCause()) ? Errors.rootMessageOf(unopened) : damage;
      throw isDamaged() ? beingRebuilt(unopened) : unopened;
    } catch (SQLException | RuntimeException failure) {
      // Damage also shows as a wrong checksum, or as a row that makes no sense.
      if (failure instanceof RuntimeException
          || Database.isDamage(failure)
          || Database.code(failure) == SQLiteErrorCode.SQLITE_CONSTRAINT) {
        damage = Errors.messageOf(failure);
      }
      abandon();
      throw isDamaged()
          ? beingRebuilt(failure)
          : new StoreException(
              database.file() + " cannot be used: " + Errors.messageOf(failure), failure);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Runs steps without giving way to readers between them. They must not wait for other threads.
   */
  public <T> T batch(Batch<T> steps) throws StoreException {
    lock.lock();
    try {
      return steps.run();
    } finally {
      lock.unlock();
    }
  }

  private StoreException beingRebuilt(Exception cause) {
    return StoreException.temporary(
        "the topic index is damaged (" + damage + ") and is being rebuilt; try again", cause);
  }

  void write(Work work) throws StoreException {
    change(on -> {
      work.on(on);
      return true;
    });
  }

  <T> T change(Query<T> change) throws StoreException {
    return change("FULL", change);
  }

  private <T> T change(String synchronous, Query<T> change) throws StoreException {
    return query(on -> {
      if (hasFailed) {
        throw new SQLException("an earlier error has undone its latest changes");
      }
      if (!hasChanges) {
        on.execute("PRAGMA synchronous = " + synchronous + "; BEGIN IMMEDIATE");
        hasChanges = true;
      }
      changeCount++;
      return change.on(on);
    });
  }

  /**
   * Saves all changes with an fsync. Progress alone needs none, because the log is just read again.
   * The first commit does, because a file without one counts as a lost index.
   */
  public void commit(IndexProgress progress) throws StoreException {
    change(
        isEmpty ? "FULL" : "NORMAL",
        on -> {
          on.postings().write();
          progress.write(on);
          on.execute("COMMIT");
          hasChanges = false;
          isEmpty = false;
          return true;
        });
  }

  /** Allows changes again, and returns the progress of the last commit; empty for a new file. */
  public Optional<IndexProgress> load() throws StoreException {
    return query(on -> {
      hasFailed = false;
      Optional<IndexProgress> saved = IndexProgress.read(on);
      isEmpty = saved.isEmpty();
      return saved;
    });
  }

  /** Whether there is anything to commit beside the progress. */
  public boolean hasChanges() {
    return hasChanges;
  }

  /** A number that rises with each change. Only for the indexer's thread, which makes them. */
  public long changeCount() {
    return changeCount;
  }

  /** Whether changes were undone since {@link #load}. */
  public boolean hasFailed() {
    return hasFailed;
  }

  /** Whether a statement has failed in a way that only {@link #delete} cures. */
  public boolean isDamaged() {
    return !damage.isEmpty();
  }

  /** That failure; otherwise empty. */
  public String damage() {
    return damage;
  }

  /** Undoes the changes since the last commit. */
  public void abandon() {
    lock.lock();
    try {
      if (connection != null) {
        connection.close();
      }
      connection = null;
      hasChanges = false;
      hasFailed = true;
    } finally {
      lock.unlock();
    }
  }

  /** Deletes the file. The next statement creates an empty one. */
  public void delete() throws IOException {
    lock.lock();
    try {
      abandon();
      if (folder.lost().isEmpty()) {
        Database.delete(database.file());
      }
      damage = "";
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
