package dev.sorcha.peer.store.sql;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.SqliteLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * One SQLite file. All connections to it are opened here, so that none runs with weaker settings
 * than promised.
 *
 * @param maxPages the maximum number of pages of 4 KiB; SQLite refuses to let the file grow beyond
 *     them
 */
public record Database(Path file, Schema schema, long maxPages) implements ConnectionSource {

  /**
   * The maximum number of row numbers to try one by one behind a damaged page: a second of work.
   */
  public static final int MAX_PROBES = 50_000;

  /** The size to which SQLite truncates the write-ahead log after a checkpoint. */
  public static final long MAX_WAL_BYTES = 64L << 20;

  /** A setting, with its value as SQLite reports it. */
  record Setting(String pragma, String value) {}

  /** The settings of every connection. */
  static final List<Setting> SETTINGS =
      List.of(
          // First, because the settings below may have to wait for a lock.
          new Setting("busy_timeout", "5000"),
          new Setting("journal_mode", "wal"),
          // FULL: an fsync before each commit returns, unless the commit asks for none.
          new Setting("synchronous", "2"),
          // On macOS an fsync leaves the data in the disk's cache. Other systems ignore these two.
          new Setting("fullfsync", "1"),
          new Setting("checkpoint_fullfsync", "1"),
          new Setting("wal_autocheckpoint", "1000"),
          new Setting("journal_size_limit", Long.toString(MAX_WAL_BYTES)),
          // An I/O error on mapped memory would kill the process.
          new Setting("mmap_size", "0"),
          // In KiB. The system caches repeated reads.
          new Setting("cache_size", "-256"),
          new Setting("cell_size_check", "1"),
          new Setting("trusted_schema", "0"),
          new Setting("foreign_keys", "1"));

  /** The cache of the queue's writer, which holds the rows of one busy checkpoint. */
  private static final Setting CHECKPOINT_CACHE = new Setting("cache_size", "-2048");

  /**
   * The queue file: 1 GiB for a million dead letters and as many validation results, which is a
   * guess, and 2 GiB for idempotency keys and the last own message of each topic.
   */
  public static Database ofQueue(Path file) {
    return new Database(file, Schema.QUEUE, 786_432);
  }

  /** A file of 64 MiB: many times the size of the peer list or the event log. */
  public static Database small(Path file, Schema schema) {
    return new Database(file, schema, 16_384);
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
    if (file.toString().indexOf('?') >= 0) {
      throw new StoreException(file + " cannot be opened: use a path without '?'");
    }
    DiskFiles.createFolder("folder", DiskFiles.folderOf(file));
    try {
      if (Files.notExists(file)) {
        // SQLite gives its other files the permissions of this one.
        DiskFiles.create(file);
      }
    } catch (IOException e) {
      throw new StoreException(
          file, "cannot be made", e, "make its folder writable, or choose another place");
    }
    return openForWriting(schema::migrate);
  }

  /** Opens a file read-only; {@link #openWriter} must have opened it before. */
  public Connection openReader() throws StoreException {
    return open(on -> apply(on, new Setting("query_only", "1")));
  }

  /**
   * Opens the file for writing after an I/O error. It checks the whole file, and copies the rest of
   * the WAL to the main file. This has its own fsync, because a later one does not repeat a failed
   * one.
   */
  @Override
  public Connection reopenWriter() throws StoreException {
    return openForWriting(on -> {
      requireIntact(on, file, "restart the node: it then saves all intact transactions");
      if (Sql.number(on, "PRAGMA wal_checkpoint(TRUNCATE)") != 0) {
        throw new StoreException(file + " is held by another program; stop that program");
      }
    });
  }

  private interface Preparation {
    void on(Connection connection) throws SQLException, StoreException;
  }

  private Connection openForWriting(Preparation preparation) throws StoreException {
    return open(on -> {
      preparation.on(on);
      if (schema.equals(Schema.QUEUE)) {
        apply(on, CHECKPOINT_CACHE);
      }
    });
  }

  private Connection open(Preparation preparation) throws StoreException {
    SqliteLibrary.load(DiskFiles.folderOf(file));
    Connection on = null;
    try {
      on = connect(file, false);
      schema.check(on, file);
      for (Setting setting : SETTINGS) {
        apply(on, setting);
      }
      // A file that exceeds its limit cannot grow.
      long pages = Math.max(maxPages, Sql.number(on, "PRAGMA page_count"));
      apply(on, new Setting("max_page_count", Long.toString(pages)));
      preparation.on(on);
      return on;
    } catch (StoreException e) {
      DiskFiles.close(on);
      throw e;
    } catch (SQLException e) {
      DiskFiles.close(on);
      String remedy =
          code(e) == SQLiteErrorCode.SQLITE_NOTADB
              ? "it is no SQLite file: move it away, or choose another place"
              : "check the disk and the file's permissions";
      throw new StoreException(file, "cannot be opened", e, remedy);
    }
  }

  /** Sets a value and reads it back, because a driver or build of SQLite may ignore it silently. */
  void apply(Connection on, Setting setting) throws SQLException, StoreException {
    Sql.execute(on, "PRAGMA " + setting.pragma() + " = " + setting.value());
    String found = Sql.text(on, "PRAGMA " + setting.pragma());
    if (!found.equals(setting.value())) {
      throw new StoreException(
          "%s runs with %s %s (expected: %s), which cannot guarantee durability; use a local disk and the SQLite library that comes with this program"
              .formatted(file, setting.pragma(), found, setting.value()));
    }
  }

  /** Opens a file of any version without checks or changes. A node may be writing the file. */
  public static Connection connect(Path file, boolean isReadOnly) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setReadOnly(isReadOnly);
    config.setBusyTimeout(5_000);
    // Otherwise the driver asks for the row number after every insert: a tenth of its time.
    config.setGetGeneratedKeys(false);
    return new CachingConnection(file.toAbsolutePath(), config);
  }

  /** Reads a file that nobody writes and that has no write-ahead log. It creates no other files. */
  public static Connection connectImmutable(Path file) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setReadOnly(true);
    return config.createConnection("jdbc:sqlite:" + file.toUri() + "?immutable=1");
  }

  /** Checks the whole file. The exception for a damaged one is one of {@link #isDamage}. */
  public static void requireIntact(Connection on, Path file, String remedy) throws StoreException {
    String verdict;
    try {
      verdict = Sql.text(on, "PRAGMA quick_check(1)");
    } catch (SQLException unreadable) {
      verdict = String.valueOf(unreadable.getMessage());
    }
    if (!verdict.equals("ok")) {
      throw new StoreException(
          file, "is damaged", new SQLiteException(verdict, SQLiteErrorCode.SQLITE_CORRUPT), remedy);
    }
  }

  /** Opens a file for writing, and checks all of it. */
  public static Connection openIntact(Path file, ConnectionSource source) throws StoreException {
    Connection opened = source.openWriter();
    try {
      Database.requireIntact(opened, file, "check the disk");
      return opened;
    } catch (StoreException damaged) {
      DiskFiles.close(opened);
      throw damaged;
    }
  }

  /** The name under which a damaged file is kept. */
  public static Path corruptName(Path file) {
    return DiskFiles.beside(file, ".corrupt-" + System.currentTimeMillis());
  }

  /** Renames a damaged file that is closed, and returns its new path. */
  public static Path setAside(Path file) throws IOException {
    Path kept = corruptName(file);
    // The WAL goes first: if it stayed, SQLite would apply it to the new file.
    moveWal(file, kept);
    return Files.move(file, kept);
  }

  public static boolean isDamage(@Nullable Throwable e) {
    return code(e) == SQLiteErrorCode.SQLITE_CORRUPT || code(e) == SQLiteErrorCode.SQLITE_NOTADB;
  }

  /** SQLite's primary result code. */
  public static SQLiteErrorCode code(@Nullable Throwable e) {
    return e instanceof SQLiteException exact
        ? SQLiteErrorCode.getErrorCode(exact.getResultCode().code & 0xff)
        : SQLiteErrorCode.UNKNOWN_ERROR;
  }

  /** Moves the WAL of a closed file, which has the newest rows. SQLite rebuilds its index. */
  public static void moveWal(Path from, Path to) throws IOException {
    if (Files.exists(DiskFiles.beside(from, "-wal"))
        && Files.notExists(DiskFiles.beside(to, "-wal"))) {
      Files.move(DiskFiles.beside(from, "-wal"), DiskFiles.beside(to, "-wal"));
    }
    Files.deleteIfExists(DiskFiles.beside(from, "-shm"));
  }

  /** Deletes a closed file with its WAL. */
  public static void delete(Path file) throws IOException {
    for (String suffix : List.of("-wal", "-shm", "")) {
      Files.deleteIfExists(DiskFiles.beside(file, suffix));
    }
  }

  /** Fills a draft with this suffix, which then becomes the file: it appears as a whole. */
  public void create(String suffix, Sql.Work fill)
      throws SQLException, IOException, StoreException {
    Path draft = DiskFiles.beside(file, suffix);
    delete(draft);
    // The last connection to close empties the WAL, so that the file can be renamed.
    try (Connection on = new Database(draft, schema, maxPages).openWriter()) {
      fill.on(on);
    }
    DiskFiles.force(DiskFiles.folderOf(file));
    DiskFiles.rename(draft, file);
  }
}
