package dev.sorcha.peer.store.sql;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.FileIdentity;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The writing connection to a database whose contents the node can do without. A failed commit is
 * dropped, and the next one opens the file again. Only one thread uses it.
 */
public final class BestEffortFile implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(BestEffortFile.class);

  /** Longest wait for a lock of another program: bodies may wait on the same thread. A guess. */
  private static final int BUSY_MILLIS = 200;

  private final Database database;
  private final FileIdentity identity;
  private @Nullable Connection connection;
  private boolean isFailing;

  /** Takes over the connection, if there is one. */
  public BestEffortFile(Database database, @Nullable Connection connection) {
    this.database = database;
    this.identity = FileIdentity.ofFolder(DiskFiles.folderOf(database.file()));
    this.connection = connection;
  }

  /** Whether the folder was deleted or replaced: the path may lead to a file of another node. */
  public boolean isDisplaced() {
    return identity.lost().isPresent();
  }

  /** Whether the last commit failed. */
  public boolean isFailing() {
    return isFailing;
  }

  /** Commits some statements. The log reports only the first of several failures. */
  public void commit(boolean flushes, Sql.Work work) {
    try {
      if (connection == null && isDisplaced()) {
        throw new StoreException("its folder was deleted or replaced");
      }
      connection = connection == null ? database.openWriter() : connection;
      Sql.execute(connection, "PRAGMA busy_timeout = " + BUSY_MILLIS);
      Sql.commit(connection, flushes, work);
      if (isFailing) {
        log.info("{} is written again", database.file());
      }
      isFailing = false;
    } catch (SQLException | StoreException e) {
      if (!isFailing) {
        log.warn(
            "cannot write {}: {}; the node retries with each change: check disk and permissions",
            database.file(),
            e.getMessage());
      }
      isFailing = true;
      close();
    }
  }

  @Override
  public void close() {
    DiskFiles.close(connection);
    connection = null;
  }
}
