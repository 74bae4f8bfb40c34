package dev.sorcha.peer.store.check;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.CursorGuard;
import dev.sorcha.peer.store.delivery.CursorTables;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.SqliteLibrary;
import dev.sorcha.peer.store.queuefile.Salvage;
import dev.sorcha.peer.store.sequence.SequenceMark;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Schema;
import dev.sorcha.peer.store.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Examines the database, the cursors and the mark of a stopped node or a backup. Repairs nothing.
 */
final class DatabaseCheck {

  /**
   * A fault in one file.
   *
   * @param problem what is wrong, as the rest of a sentence that begins with the file
   * @param remedy what the operator should do
   */
  record Problem(Path file, String problem, String remedy) {}

  private DatabaseCheck() {}

  /** Returns all faults; none if the files are intact. */
  static List<Problem> examine(Path dataDir, Path queueFile) {
    List<Problem> problems = new ArrayList<>();
    Path copyFile = dataDir.resolve(CursorGuard.FILE);
    Optional<CursorTables> copy = CursorTables.readFrom(copyFile);
    if (copy.isEmpty() && Files.exists(copyFile)) {
      problems.add(new Problem(copyFile, "is damaged", "start the node: it writes the file again"));
    }
    String remedy =
        copy.isPresent()
            ? "start the node: it recovers its subscribers from " + CursorGuard.FILE
            : "start the node, then compare 'sorcha-peer subscribers' with your applications";
    examineDatabase(queueFile, copy, remedy).ifPresent(problems::add);
    Path mark = dataDir.resolve(SequenceMark.FILE);
    try {
      if (SequenceMark.stateOf(mark) == SequenceMark.State.DAMAGED) {
        problems.add(
            new Problem(
                mark, "is damaged", "start the node: it skips some sequences and loses nothing"));
      }
    } catch (IOException e) {
      problems.add(new Problem(mark, "cannot be read: " + e, "check the disk and the permissions"));
    }
    return problems;
  }

  private static Optional<Problem> examineDatabase(
      Path file, Optional<CursorTables> copy, String remedy) {
    if (Files.notExists(file)) {
      return Optional.of(new Problem(file, "is missing", "put it back, or " + remedy));
    }
    try {
      SqliteLibrary.load(DiskFiles.folderOf(file));
      try (Connection on = Database.connect(file, true)) {
        Database.requireIntact(on, file, remedy);
        Schema.QUEUE.check(on, file);
        long version = Sql.number(on, "PRAGMA user_version");
        CursorGuard.State state = version == 0 ? CursorGuard.State.EMPTY : CursorGuard.State.INTACT;
        if (CursorTables.hasSeal(on)) {
          Salvage.requireIndexedHashes(on);
          state = CursorGuard.State.of(on, copy);
        }
        return state == CursorGuard.State.INTACT
            ? Optional.empty()
            : Optional.of(new Problem(file, state.description, remedy));
      }
    } catch (StoreException | SQLException e) {
      return Optional.of(
          Database.isDamage(e) || Database.isDamage(e.getCause())
              ? new Problem(file, "is damaged", remedy)
              : new Problem(
                  file,
                  "cannot be used: " + e.getMessage(),
                  "check the path, the permissions and the program's version"));
    }
  }
}
