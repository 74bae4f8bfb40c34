package dev.sorcha.peer.node.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteErrorCode;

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
final class Salvage {

  private static final Logger log = LoggerFactory.getLogger(Salvage.class);

  private final Path file;

  Salvage(Path file) {
    this.file = file;
  }

  /**
   * Opens the file for writing; a damaged one is first replaced by a new one.
   *
   * @param source opens the file
   * @throws StoreException if the file cannot be opened for another reason than damage
   */
  Connection open(QueueFile.Source source) throws StoreException {
    Connection opened = null;
    try {
      if (Files.notExists(file)) {
        Optional<Path> unfinished = newestCorrupt();
        if (unfinished.isPresent()) {
          salvage(unfinished.get());
        }
      }
      opened = source.openWriter();
      String verdict = Database.quickCheck(opened);
      return verdict.equals("ok") ? opened : replace(opened, source, verdict);
    } catch (StoreException e) {
      if (e.getCause() instanceof SQLException cause && isDamage(cause)) {
        return replace(opened, source, String.valueOf(cause.getMessage()));
      }
      throw e;
    } catch (SQLException e) {
      return replace(opened, source, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private Connection replace(@Nullable Connection opened, QueueFile.Source source, String damage)
      throws StoreException {
    Database.close(opened);
    log.error("{} is damaged: {}", file, damage.replaceAll("\\s+", " "));
    try {
      Path kept = sibling(file, ".corrupt-" + System.currentTimeMillis());
      Files.move(file, kept);
      salvage(kept);
    } catch (IOException e) {
      throw unusable(e);
    }
    return source.openWriter();
  }

  static boolean isDamage(SQLException e) {
    SQLiteErrorCode code = Database.code(e);
    return code == SQLiteErrorCode.SQLITE_CORRUPT || code == SQLiteErrorCode.SQLITE_NOTADB;
  }

  private StoreException unusable(IOException e) {
    return new StoreException(
        file + " is damaged and cannot be salvaged (" + e + "); keep it, and check the disk", e);
  }

  private Optional<Path> newestCorrupt() throws IOException {
    String prefix = file.getFileName() + ".corrupt-";
    Path folder = DataDirectory.folderOf(file);
    if (Files.notExists(folder)) {
      return Optional.empty();
    }
    try (Stream<Path> siblings = Files.list(folder)) {
      return siblings
          .filter(path -> path.getFileName().toString().matches("\\Q" + prefix + "\\E[0-9]+"))
          .max(Comparator.comparing(path -> path.getFileName().toString()));
    }
  }

  private void salvage(Path kept) throws IOException, StoreException {
    // Moves the WAL, too, which has the newest rows. SQLite rebuilds the index of the WAL.
    Path wal = sibling(file, "-wal");
    if (Files.exists(wal) && Files.notExists(sibling(kept, "-wal"))) {
      Files.move(wal, sibling(kept, "-wal"));
    }
    Files.deleteIfExists(sibling(file, "-shm"));
    Path fresh = sibling(file, ".salvage");
    for (String part : List.of("", "-wal", "-shm")) {
      Files.deleteIfExists(sibling(fresh, part));
    }
    int rows = copy(kept, fresh);
    DataDirectory.forceToDisk(DataDirectory.folderOf(file));
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    DataDirectory.forceToDisk(DataDirectory.folderOf(file));
    log.error(
        "{} was damaged and is kept as {}; saved {} rows. All transactions are in the log; those of"
            + " this node are announced again: check the disk",
        file,
        kept,
        rows);
  }

  private int copy(Path kept, Path fresh) throws StoreException {
    Connection into = SqliteStore.database(fresh).openWriter();
    @Nullable Connection from = null;
    try {
      from = Database.readOnly(kept);
      try (Statement statement = from.createStatement()) {
        // Without this, SQLite refuses a file that is shorter than its header says.
        statement.execute("PRAGMA writable_schema = ON");
      }
      return SalvagedRows.copy(from, into);
    } catch (SQLException e) {
      throw new StoreException(
          kept + " is damaged and cannot be salvaged (" + e.getMessage() + "); check the disk", e);
    } finally {
      Database.close(from);
      // The last connection to close empties the WAL, so that the file can be renamed.
      Database.close(into);
    }
  }

  private static Path sibling(Path path, String suffix) {
    return path.resolveSibling(path.getFileName() + suffix);
  }
}
