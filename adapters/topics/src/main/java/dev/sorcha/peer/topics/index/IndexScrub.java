package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.sql.Database;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Looks for damage that no read would notice, a few rows at a time: an entry that is gone, or that
 * a search by topic passes over. Damage leads to a rebuild, which delivers what was skipped.
 */
public final class IndexScrub {
  private static final int ROWS_AT_ONCE = 256;
  private static final List<String> TABLES = List.of("entries", "pruned", "streams", "waiting");

  /** The first version with checksums. */
  private static final int CHECKED_VERSION = 2;

  private static final String NOT_BY_SEQUENCE =
      """
      SELECT count(*) FROM entries AS e WHERE last > ? AND last <= ? AND NOT EXISTS (
        SELECT 1 FROM entries INDEXED BY entries_by_sequence
        WHERE sequence = e.sequence AND last = e.last)
      """;

  private int table;
  private long cursor;

  /** The last row that the table had when its turn came. */
  private long end;

  /** Checks the next rows, and returns whether the pass goes on. */
  public boolean step(IndexFile file) throws StoreException {
    return file.query(on -> step(on, true));
  }

  private boolean step(IndexConnection on, boolean hasPostings) throws SQLException {
    String name = TABLES.get(table);
    end = cursor == 0 ? on.number("SELECT max(rowid) FROM " + name) : end;
    long through =
        on.first(
                "SELECT rowid FROM " + name + " WHERE rowid > ? ORDER BY rowid LIMIT 1 OFFSET ?",
                cursor,
                ROWS_AT_ONCE)
            .map(row -> row.number(0))
            .orElse(end);
    if (!name.equals("pruned")) {
      on.rows("SELECT * FROM " + name + " WHERE rowid > ? AND rowid <= ?", cursor, through)
          .forEach(Row::checked);
    }
    if (hasPostings && !isFindable(on, name, through)) {
      throw new IllegalStateException("an entry is missing, or cannot be found by its topic");
    }
    cursor = through < end ? through : 0;
    table = through < end ? table : (table + 1) % TABLES.size();
    return table > 0 || cursor > 0;
  }

  private boolean isFindable(IndexConnection on, String name, long through) throws SQLException {
    return switch (name) {
      case "entries" ->
          on.number(NOT_BY_SEQUENCE, cursor, through) == 0
              && PostingCheck.lacksNoEntry(on, cursor, ROWS_AT_ONCE + 2)
              && PostingCheck.covers(on, Scopes.Table.ENTRIES, cursor, through);
      case "pruned" -> PostingCheck.covers(on, Scopes.Table.PRUNED, cursor, through);
      default -> true;
    };
  }

  /** Checks a folder's whole index without changing it, and describes its damage if it has any. */
  public static Optional<String> findDamage(Path dataDir) {
    Path file = dataDir.resolve(FileNames.TOPICS);
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    try (var on = new IndexConnection(connect(file))) {
      on.execute("BEGIN");
      String verdict = on.first("PRAGMA integrity_check(1)").orElseThrow().text(0);
      long version = on.number("PRAGMA user_version");
      boolean hasPostings =
          version == IndexSchema.SCHEMA.version() && !PostingBackfill.isPending(on);
      boolean hasMore = version >= CHECKED_VERSION && version <= IndexSchema.SCHEMA.version();
      for (IndexScrub scrub = new IndexScrub(); hasMore; ) {
        hasMore = scrub.step(on, hasPostings);
      }
      return Optional.of(verdict).filter(it -> !it.equals("ok"));
    } catch (SQLException | RuntimeException damage) {
      return Optional.of(Errors.messageOf(damage));
    }
  }

  /** An ordinary reader would create a write-ahead log beside a file that has none. */
  private static Connection connect(Path file) throws SQLException {
    return Files.exists(DiskFiles.beside(file, "-wal"))
        ? Database.connect(file, true)
        : Database.connectImmutable(file);
  }
}
