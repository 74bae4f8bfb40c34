package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads on one platform thread. A virtual thread in native code blocks its carrier, and an
 * interrupt would close the files.
 *
 * <p>No read transaction outlives a call; otherwise the WAL could not be emptied and would grow
 * without limit.
 */
final class StoreReader implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(StoreReader.class);

  /** A read on the reader thread. */
  interface Read<T> {
    T read() throws IOException, StoreException;
  }

  private final Database queue;
  private final ThreadPoolExecutor executor;

  /** Used only by the reader thread. */
  private @Nullable Connection connection;

  /** Takes over an executor with one thread, which refuses reads when too many wait. */
  StoreReader(Database queue, ThreadPoolExecutor executor) {
    this.queue = queue;
    this.executor = executor;
  }

  int waiting() {
    return executor.getQueue().size();
  }

  /**
   * Reads later, and passes the result on. Never blocks.
   *
   * @param otherwise the result if the read fails, or if too many wait
   */
  <T> void readAsync(Read<T> read, T otherwise, Consumer<T> then) {
    try {
      executor.execute(() -> then.accept(orElse(read, otherwise)));
    } catch (RejectedExecutionException tooMany) {
      log.warn("store busy with {} waiting reads: skipped one", waiting());
      then.accept(otherwise);
    }
  }

  /** Reads on this thread, and logs a failure. */
  static <T> T orElse(Read<T> read, T otherwise) {
    try {
      return read.read();
    } catch (IOException | StoreException e) {
      log.error("cannot read a transaction: {}; check the disk", e.toString());
      return otherwise;
    }
  }

  /** Reads, and waits for the result. */
  <T> T readBlocking(Read<T> read) throws StoreException {
    try {
      return executor.submit(read::read).get();
    } catch (RejectedExecutionException refused) {
      String busy = "the store is busy: " + waiting() + " reads wait; try again later";
      throw new StoreException(executor.isShutdown() ? "the store is closed" : busy, refused);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new StoreException("interrupted while reading", stopped);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException unreadable) {
        throw StoreException.unreadable("the log", unreadable);
      }
      if (e.getCause() instanceof StoreException refused) {
        throw refused;
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  /** Reads rows of the database, and waits for the result. */
  <T> T query(Sql.Query<T> query) throws StoreException {
    return readBlocking(() -> queryOnThisThread(query));
  }

  /** Reads rows of the database from within a {@link Read}. */
  <T> T queryOnThisThread(Sql.Query<T> query) throws StoreException {
    try {
      connection = connection == null ? queue.openReader() : connection;
      return query.on(connection);
    } catch (SQLException e) {
      DiskFiles.close(connection);
      connection = null;
      throw Database.isDamage(e)
          ? new StoreException(
              queue.file(), "is damaged", e, "start the node again: it then saves all intact rows")
          : StoreException.unreadable(queue.file(), e);
    }
  }

  /** Completes waiting reads, refuses new ones, and closes the file. */
  @Override
  public void close() {
    executor.shutdown();
    try {
      if (executor.awaitTermination(2, TimeUnit.SECONDS)) {
        DiskFiles.close(connection);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }
}
