package dev.sorcha.peer.store.queuefile;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.CursorTables;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.sql.ConnectionSource;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Schema;
import dev.sorcha.peer.store.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Opens the queue file even if it is damaged. The damaged file is kept as {@code
 * tx_queue.db.corrupt-} with the time in Unix milliseconds, and its readable rows go into a new one
 * (guarantee D10). The log has the transactions: own ones whose rows are lost are announced again.
 *
 * <pre>
 *   damaged file ──rename──► .corrupt-T, then its -wal ──copy rows──► .salvage ──rename──► new file
 * </pre>
 *
 * <p>A crash in between is harmless. If the file is missing and a {@code .corrupt-T} exists, the
 * work was not finished, and the next start repeats it from {@code .corrupt-T}, which is only read.
 */
public final class Salvage {

  private static final Logger log = LoggerFactory.getLogger(Salvage.class);

  /** The tables that name what the node must keep, and the indexed column with its hash. */
  private static final Map<String, String> HASH_COLUMNS =
      Map.of("transaction_queue", "tx_hash", "dead_letters", "hash");

  private Salvage() {}

  /**
   * Opens the file for writing; a damaged one is first replaced by a new one.
   *
   * @throws StoreException if the file cannot be opened for another reason than damage
   */
  public static Connection open(Path file, ConnectionSource source) throws StoreException {
    try {
      List<Path> earlier = kept(file);
      if (Files.notExists(file) && !earlier.isEmpty()) {
        salvage(earlier.getLast(), file);
      }
      try {
        checkBeforeMigration(file);
        return requireSealed(Database.openIntact(file, source), file);
      } catch (StoreException e) {
        if (!Database.isDamage(e.getCause())) {
          throw e;
        }
        log.error("{} is damaged: {}", file, StoreException.inOneLine(e.getCause()));
      }
      salvage(Files.move(file, Database.corruptName(file)), file);
      return source.openWriter();
    } catch (IOException | SQLException e) {
      throw new StoreException(
          file, "is damaged and cannot be salvaged", e, "keep it, and check the disk");
    }
  }

  /** A migration makes the checksum obsolete, so a file of an earlier version is checked first. */
  private static void checkBeforeMigration(Path file) throws StoreException {
    if (Files.notExists(file)) {
      return;
    }
    try (Connection on = Database.connect(file, true)) {
      Schema.QUEUE.check(on, file);
      if (CursorTables.hasSeal(on)
          && Sql.number(on, "PRAGMA user_version") < Schema.QUEUE.version()) {
        Database.requireIntact(on, file, "check the disk");
        requireSealed(on, file);
      }
    } catch (SQLException unopened) {
      // Opening the file for writing reports it, with a remedy.
    }
  }

  /** A wrong checksum counts as damage: the file is kept, and its indexes are built again. */
  private static Connection requireSealed(Connection opened, Path file) throws StoreException {
    try {
      if (CursorTables.isDamaged(opened)) {
        throw new SQLiteException(
            "cursors or marks differ from their checksum", SQLiteErrorCode.SQLITE_CORRUPT);
      }
      requireIndexedHashes(opened);
      return opened;
    } catch (SQLException e) {
      DiskFiles.close(opened);
      throw StoreException.unreadable(file, e);
    }
  }

  /**
   * Compares the outbox and the dead letters with their indexes, which the quick check does not. A
   * changed hash would release the real transaction without custody.
   */
  public static void requireIndexedHashes(Connection on) throws SQLException {
    for (String table : HASH_COLUMNS.keySet()) {
      String verdict = Sql.text(on, "PRAGMA integrity_check(" + table + ")");
      if (!verdict.equals("ok")) {
        throw new SQLiteException(verdict, SQLiteErrorCode.SQLITE_CORRUPT);
      }
    }
  }

  /** The damaged versions of a file that were kept, oldest first. */
  public static List<Path> kept(Path file) throws IOException {
    String corrupt = Pattern.quote(file.getFileName() + ".corrupt-") + "[0-9]+";
    return DiskFiles.list(DiskFiles.folderOf(file), corrupt);
  }

  private static void salvage(Path kept, Path file)
      throws IOException, SQLException, StoreException {
    Database.moveWal(file, kept);
    try (Connection from = Database.connect(kept, true)) {
      // Without this, SQLite refuses a file that is shorter than its header says.
      Sql.execute(from, "PRAGMA writable_schema = ON");
      Database.ofQueue(file)
          .create(
              ".salvage",
              into -> {
                // The verdicts and rejections of an unreadable subscriber wait for its recovery.
                Sql.execute(into, "PRAGMA foreign_keys = OFF");
                Sql.commit(into, true, _ -> copy(from, into));
              });
    }
    log.error(
        "{} was damaged and is kept as {}. All transactions are in the log; those of"
            + " this node are announced again: check the disk",
        file,
        kept);
  }

  private static void copy(Connection from, Connection into) throws SQLException {
    for (String table : List.of("transaction_queue", "dead_letters", "discarded", "subscribers")) {
      copyNumbered(from, table, ifIndexed(from, table, inserter(into, table)));
    }
    // Read up to the first damage: the node can learn the rest again.
    for (String table :
        List.of(
            "backlog",
            "custody",
            "verdicts",
            "rejections",
            "rejected_chunks",
            "counted_rejections",
            "expired_counts",
            // Without their progress, the publisher completes these two from the log.
            "publication_keys",
            "publication_heads",
            "signing_keys",
            "displaced_ids",
            "retention",
            "gaps")) {
      select(from, "SELECT * FROM " + table, inserter(into, table));
    }
    // The copied marks replace those of a new file. Own transactions without a row are queued
    // again.
    Sql.execute(into, "DELETE FROM retention WHERE rowid < (SELECT max(rowid) FROM retention)");
    Sql.execute(into, "UPDATE retention SET queued_through = 0");
    // Last, so that the old checksum tells whether all cursors and marks were saved.
    select(from, "SELECT * FROM seal", inserter(into, "seal"));
    Sql.execute(into, "DELETE FROM seal WHERE rowid < (SELECT max(rowid) FROM seal)");
    Sql.execute(into, "UPDATE seal SET generation = 0 WHERE checksum IS NULL");
    // The checksum of an earlier version covers other columns, so only its own file can be judged.
    if (Sql.number(into, "SELECT version < ? FROM seal", Schema.QUEUE.version()) == 1
        && hasDamagedCursors(from)) {
      CursorTables.markDamaged(into);
    }
    log.warn(
        "saved {} entries of the outbox and {} subscribers of the damaged database",
        Sql.number(into, "SELECT count(*) FROM transaction_queue"),
        Sql.number(into, "SELECT count(*) FROM subscribers"));
  }

  private static boolean hasDamagedCursors(Connection on) {
    try {
      return CursorTables.isDamaged(on);
    } catch (SQLException unreadable) {
      return true;
    }
  }

  /** Leaves out a row whose hash a readable index lacks. The log has the right one. */
  private static Sql.RowHandler ifIndexed(Connection from, String table, Sql.RowHandler handler) {
    String column = HASH_COLUMNS.get(table);
    if (column == null) {
      return handler;
    }
    String lookup = "SELECT 1 FROM %s WHERE %s = ?".formatted(table, column);
    return row -> {
      try {
        if (Sql.list(from, lookup, found -> found.getInt(1), row.getObject(column)).isEmpty()) {
          return;
        }
      } catch (SQLException damagedIndex) {
        // Nothing contradicts the row.
      }
      handler.handle(row);
    };
  }

  private static Sql.RowHandler inserter(Connection into, String table) throws SQLException {
    List<String> known =
        Sql.list(into, "SELECT name FROM pragma_table_info(?)", row -> row.getString(1), table);
    return row -> {
      // The damaged file may be of an older version, with fewer columns.
      Map<String, Object> values = new LinkedHashMap<>();
      for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
        values.put(row.getMetaData().getColumnName(i), Optional.ofNullable(row.getObject(i)));
      }
      values.keySet().retainAll(known);
      String insert =
          "INSERT OR IGNORE INTO %s (%s) VALUES (?%s)"
              .formatted(
                  table, String.join(", ", values.keySet()), ", ?".repeat(values.size() - 1));
      Sql.update(into, insert, values.values().toArray());
    };
  }

  /** Passes on the rows of a table in order, and those around a damaged page one by one. */
  private static void copyNumbered(Connection from, String table, Sql.RowHandler handler)
      throws SQLException {
    long[] last = {0};
    Sql.RowHandler counting =
        row -> {
          last[0] = row.getLong(1);
          handler.handle(row);
        };
    String sql = "SELECT rowid, * FROM " + table + " WHERE rowid ";
    while (!select(from, sql + "> " + last[0] + " ORDER BY rowid", counting)) {
      // The next row is on the damaged page.
      long before = last[0];
      for (long probed = before + 1; last[0] == before; probed++) {
        if (probed - before > Database.MAX_PROBES) {
          return;
        }
        select(from, sql + "= " + probed, counting);
      }
    }
  }

  /** Passes on rows up to the first damage; returns whether there was none. */
  private static boolean select(Connection from, String sql, Sql.RowHandler handler)
      throws SQLException {
    try {
      Sql.each(from, sql, handler);
      return true;
    } catch (SQLException damaged) {
      return switch (Database.code(damaged)) {
        case SQLITE_CORRUPT -> false;
        // The table is missing, or the file contains nothing.
        case SQLITE_ERROR, SQLITE_NOTADB -> true;
        default -> throw damaged;
      };
    }
  }
}
