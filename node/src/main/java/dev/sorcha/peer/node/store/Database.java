package dev.sorcha.peer.node.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * One SQLite file. All connections to it are opened here, so that none runs with weaker settings
 * than promised.
 */
final class Database implements QueueFile.Source {

  /** Most pages of the peer list: 64 MiB, for some thousand peers. A guess. */
  static final long PEERS_PAGES = 16_384;

  /**
   * Most pages of the queue file: 1 GiB, for a million dead letters and as many validation results.
   * A guess.
   */
  static final long QUEUE_PAGES = 262_144;

  /** Durability of a commit. */
  enum Synchronous {
    /**
     * Only commits before the last checkpoint survive a power cut; for data that the node can learn
     * again.
     */
    NORMAL("1"),
    /**
     * An fsync before each commit returns. With WAL and weaker settings, 3 of 8 power cuts lost
     * acknowledged commits (measured).
     */
    FULL("2");

    private final String shown;

    Synchronous(String shown) {
      this.shown = shown;
    }
  }

  /**
   * A setting, and the value that SQLite reports for it.
   *
   * @param wanted value to write
   * @param shown value to expect when read back
   */
  record Setting(String pragma, String wanted, String shown) {}

  /**
   * Without this, the driver asks for the last row number after every insert, which takes a tenth
   * of its time.
   */
  private static final Properties DRIVER = new Properties();

  static {
    DRIVER.setProperty(SQLiteConfig.Pragma.JDBC_GET_GENERATED_KEYS.pragmaName, "false");
  }

  private final Path file;
  private final Schema schema;
  private final Synchronous synchronous;
  private final long maxPages;

  /**
   * @param maxPages most pages of 4 KiB; SQLite refuses to let the file grow beyond them
   */
  Database(Path file, Schema schema, Synchronous synchronous, long maxPages) {
    this.file = file;
    this.schema = schema;
    this.synchronous = synchronous;
    this.maxPages = maxPages;
  }

  /** These settings for another file. */
  Database at(Path other) {
    return new Database(other, schema, synchronous, maxPages);
  }

  /**
   * Opens the file for writing, and creates or migrates it if needed. Only one such connection may
   * exist.
   *
   * @throws StoreException if the file belongs to another or a newer program, or if a setting is
   *     not in force
   */
  @Override
  public Connection openWriter() throws StoreException {
    create();
    return open(
        connection -> {
          schema.check(connection, file.toString());
          apply(connection, settings());
          schema.migrate(connection);
        });
  }

  /** Opens a file read-only; {@link #openWriter} must have opened it before. */
  Connection openReader() throws StoreException {
    return open(
        connection -> {
          List<Setting> settings = new ArrayList<>(settings());
          settings.add(new Setting("query_only", "ON", "1"));
          apply(connection, settings);
        });
  }

  /**
   * Opens the file for writing after an I/O error. It checks the whole file, and copies the rest of
   * the WAL to the main file. This has its own fsync, because a later one does not repeat a failed
   * one.
   */
  @Override
  public Connection reopenWriter() throws StoreException {
    return open(
        connection -> {
          schema.check(connection, file.toString());
          apply(connection, settings());
          String verdict = quickCheck(connection);
          if (!verdict.equals("ok")) {
            throw new StoreException(
                file
                    + " is damaged ("
                    + verdict
                    + "); restart the node: it then saves all intact transactions");
          }
          String busy = ask(connection, "PRAGMA wal_checkpoint(TRUNCATE)");
          if (!busy.equals("0")) {
            throw new StoreException(file + " is held by another program; stop that program");
          }
        });
  }

  private interface Preparation {
    void on(Connection connection) throws SQLException, StoreException;
  }

  private Connection open(Preparation preparation) throws StoreException {
    SqliteLibrary.load(DataDirectory.folderOf(file));
    Connection connection = null;
    boolean ready = false;
    try {
      connection = DriverManager.getConnection("jdbc:sqlite:" + file.toAbsolutePath(), DRIVER);
      preparation.on(connection);
      ready = true;
      return connection;
    } catch (SQLException e) {
      throw new StoreException(
          file + " cannot be opened (" + e.getMessage() + "); " + advice(e), e);
    } finally {
      if (!ready) {
        close(connection);
      }
    }
  }

  private static String advice(SQLException e) {
    return code(e) == SQLiteErrorCode.SQLITE_NOTADB
        ? "it is no SQLite file: move it away, or choose another place"
        : "check the disk and the file's permissions";
  }

  /** SQLite gives its other files the permissions of this one. */
  private void create() throws StoreException {
    if (file.toString().indexOf('?') >= 0) {
      throw new StoreException(file + " cannot be opened: use a path without '?'");
    }
    Path folder = DataDirectory.folderOf(file);
    DataDirectory.create(folder, "folder " + folder);
    try {
      if (Files.notExists(file)) {
        DiskFiles.create(file);
      }
    } catch (IOException e) {
      throw new StoreException(
          file + " cannot be made (" + e + "); make its folder writable, or choose another place",
          e);
    }
  }

  /** The settings of every connection. */
  List<Setting> settings() {
    return List.of(
        // First, because the settings below may have to wait for a lock.
        new Setting("busy_timeout", "5000", "5000"),
        new Setting("journal_mode", "WAL", "wal"),
        new Setting("synchronous", synchronous.name(), synchronous.shown),
        // On macOS an fsync leaves the data in the disk's cache. Other systems ignore these two.
        new Setting("fullfsync", "ON", "1"),
        new Setting("checkpoint_fullfsync", "ON", "1"),
        new Setting("wal_autocheckpoint", "1000", "1000"),
        new Setting("journal_size_limit", "67108864", "67108864"),
        // An I/O error on mapped memory would kill the process.
        new Setting("mmap_size", "0", "0"),
        // KiB. The system caches repeated reads; connections that write much raise this value.
        new Setting("cache_size", "-256", "-256"),
        new Setting("cell_size_check", "ON", "1"),
        new Setting("trusted_schema", "OFF", "0"),
        new Setting("foreign_keys", "ON", "1"));
  }

  private void apply(Connection connection, List<Setting> settings)
      throws SQLException, StoreException {
    try (Statement statement = connection.createStatement()) {
      for (Setting setting : settings) {
        statement.execute("PRAGMA " + setting.pragma() + " = " + setting.wanted());
      }
      statement.execute("PRAGMA max_page_count = " + maxPages);
    }
    requireInForce(connection, settings);
    requireBound(connection);
  }

  /** SQLite reports the file's size if that already exceeds the limit. */
  private void requireBound(Connection connection) throws SQLException, StoreException {
    long found = Long.parseLong(ask(connection, "PRAGMA max_page_count"));
    if (found != maxPages) {
      long size = Long.parseLong(ask(connection, "PRAGMA page_count"));
      if (found != size || size < maxPages) {
        throw new StoreException(
            file
                + " runs with max_page_count "
                + found
                + " (expected: "
                + maxPages
                + "), and may fill the disk; use the SQLite of this program");
      }
    }
  }

  /**
   * Checks settings by reading them back, because a driver or build of SQLite may ignore one
   * silently.
   *
   * @throws StoreException naming the first setting that is not in force
   */
  void requireInForce(Connection connection, List<Setting> settings)
      throws SQLException, StoreException {
    for (Setting setting : settings) {
      String found = ask(connection, "PRAGMA " + setting.pragma());
      if (!found.equalsIgnoreCase(setting.shown())) {
        throw new StoreException(
            file
                + " runs with "
                + setting.pragma()
                + " "
                + found
                + " (expected: "
                + setting.shown()
                + "), with which promises cannot be kept; use a local disk and the SQLite of this"
                + " program");
      }
    }
  }

  /** Opens a file of any version without changing it. A node may be writing the file. */
  static Connection readOnly(Path file) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setReadOnly(true);
    config.setBusyTimeout(5_000);
    return config.createConnection("jdbc:sqlite:" + file.toAbsolutePath());
  }

  /** The first damage in the whole file, or {@code ok}. */
  static String quickCheck(Connection connection) throws SQLException {
    return ask(connection, "PRAGMA quick_check(1)");
  }

  private static String ask(Connection connection, String sql) throws SQLException {
    return Sql.first(connection, sql, row -> String.valueOf(row.getString(1))).orElse("nothing");
  }

  /** Whether a row was refused, after which the transaction can continue. */
  static boolean isConstraint(SQLException e) {
    SQLiteErrorCode code = code(e);
    return code == SQLiteErrorCode.SQLITE_CONSTRAINT || code == SQLiteErrorCode.SQLITE_MISMATCH;
  }

  /** SQLite's primary result code. */
  static SQLiteErrorCode code(SQLException e) {
    return e instanceof SQLiteException exact
        ? SQLiteErrorCode.getErrorCode(exact.getResultCode().code & 0xff)
        : SQLiteErrorCode.UNKNOWN_ERROR;
  }

  /**
   * Closes a connection that may be broken. Errors are ignored, because the cause is already known.
   */
  static void close(@Nullable Connection connection) {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (SQLException broken) {
      // No acknowledged commit depends on the close.
    }
  }

  @Override
  public String toString() {
    return file.toString();
  }
}
