package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.boundary.Change;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Writes {@code peers.db}: the peer table, its key, the first keys of bootstrap nodes, reputations
 * and bans. Only one thread uses it.
 *
 * <p>An operator's ban has an fsync, because the operator waits for it. The node can learn
 * everything else again. So other changes are committed without an fsync, failed ones are dropped,
 * and a damaged file is replaced at the start.
 */
final class PeersFile implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(PeersFile.class);

  /**
   * Longest wait for a lock of another program. Bodies wait behind it on the same thread. A guess.
   */
  private static final int BUSY_MILLIS = 200;

  private final Database database;
  private @Nullable Connection connection;
  private boolean failing;

  /** Takes over the connection. */
  PeersFile(Database database, Connection connection) {
    this.database = database;
    this.connection = connection;
  }

  /** The file with the settings of all its connections. */
  static Database database(Path file) {
    return new Database(file, Schema.PEERS, Database.Synchronous.NORMAL, Database.PEERS_PAGES);
  }

  /**
   * Opens the file, so that problems show at the start. A damaged file is kept as {@code
   * peers.db.corrupt-} with the time in Unix milliseconds, and replaced by a new one.
   *
   * @throws StoreException if the file belongs to another or a newer program, or is inaccessible
   */
  static PeersFile open(Path file) throws StoreException {
    Database database = database(file);
    try {
      return new PeersFile(database, sound(database));
    } catch (StoreException e) {
      if (!isDamage(e)) {
        throw e;
      }
      Path kept = putAside(file, e);
      log.warn(
          "{} is damaged ({}); it is kept as {}. The node starts a new file and learns peers and"
              + " keys of bootstrap nodes again: check the disk",
          file,
          inOneLine(e.getCause()),
          kept);
    }
    return new PeersFile(database, sound(database));
  }

  private static String inOneLine(@Nullable Throwable cause) {
    return cause == null ? "" : String.valueOf(cause.getMessage()).replaceAll("\\s+", " ");
  }

  private static Connection sound(Database database) throws StoreException {
    Connection connection = database.openWriter();
    boolean sound = false;
    try {
      String verdict = Database.quickCheck(connection);
      if (!verdict.equals("ok")) {
        throw new SQLiteException(verdict, SQLiteErrorCode.SQLITE_CORRUPT);
      }
      waitBriefly(connection);
      sound = true;
      return connection;
    } catch (SQLException e) {
      throw new StoreException(database + " cannot be used (" + e.getMessage() + ")", e);
    } finally {
      if (!sound) {
        Database.close(connection);
      }
    }
  }

  private static void waitBriefly(Connection connection) throws SQLException {
    Sql.execute(connection, "PRAGMA busy_timeout = " + BUSY_MILLIS);
  }

  private static boolean isDamage(StoreException e) {
    return e.getCause() instanceof SQLException cause
        && switch (Database.code(cause)) {
          // SQLITE_ERROR means that a table differs from this program's schema.
          case SQLITE_CORRUPT, SQLITE_NOTADB, SQLITE_ERROR -> true;
          default -> false;
        };
  }

  /** Moves the WAL first: if it stayed, SQLite would apply it to the new file. */
  private static Path putAside(Path file, StoreException damage) throws StoreException {
    String kept = file.getFileName() + ".corrupt-" + System.currentTimeMillis();
    try {
      for (String part : List.of("-wal", "-shm", "")) {
        Path from = file.resolveSibling(file.getFileName() + part);
        if (Files.exists(from)) {
          Files.move(from, file.resolveSibling(kept + part));
        }
      }
    } catch (IOException e) {
      e.addSuppressed(damage);
      throw new StoreException(
          file + " is damaged and cannot be moved away (" + e + "); move it away", e);
    }
    return file.resolveSibling(kept);
  }

  boolean isFailing() {
    return failing;
  }

  /** Commits a change. The log reports only the first of several failures. */
  void save(Change.OfPeers change) {
    try {
      Connection open = connection;
      if (open == null) {
        open = database.openWriter();
        connection = open;
        waitBriefly(open);
      }
      open.setAutoCommit(true);
      boolean flushes =
          change instanceof Change.Reputations changed && ReputationRows.isAwaited(changed);
      Sql.execute(open, "PRAGMA synchronous = " + (flushes ? "FULL" : "NORMAL"));
      open.setAutoCommit(false);
      write(open, change);
      open.commit();
      if (failing) {
        failing = false;
        log.info("{} is written again", database);
      }
    } catch (SQLException | StoreException e) {
      if (!failing) {
        failing = true;
        log.warn(
            "cannot write {}: {}; the node retries with each change: check disk and permissions",
            database,
            e.getMessage());
      }
      close();
    }
  }

  private static void write(Connection open, Change.OfPeers change) throws SQLException {
    switch (change) {
      case Change.Peers(var gone, var put) -> PeerRows.save(open, gone, put);
      case Change.TableKey(var key) ->
          Sql.update(open, "INSERT OR REPLACE INTO table_key (id, secret) VALUES (1, ?)", key);
      case Change.Pin pin -> PinRows.save(open, pin);
      case Change.Reputations changed -> ReputationRows.save(open, changed);
    }
  }

  @Override
  public void close() {
    Database.close(connection);
    connection = null;
  }
}
