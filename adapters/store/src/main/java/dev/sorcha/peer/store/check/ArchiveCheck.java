package dev.sorcha.peer.store.check;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.backup.DamagedArchiveException;
import dev.sorcha.peer.store.backup.Restore;
import dev.sorcha.peer.store.check.FolderCheck.Problem;
import dev.sorcha.peer.store.check.FolderCheck.Result;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.disk.ScratchFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Examines a backup in a tar archive, by a {@link FolderCheck} of a private temporary copy. */
final class ArchiveCheck {

  private ArchiveCheck() {}

  static Result examine(Path archive, FolderCheck.OtherFiles others, FolderCheck.Progress progress)
      throws StoreException {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    try (ScratchFolder scratch = ScratchFolder.in(temporary)) {
      Path copy = scratch.empty();
      AtomicLong unpacked = new AtomicLong();
      // The total is unknown until the archive is unpacked.
      Restore.extract(archive, copy, bytes -> progress.onRead(unpacked.addAndGet(bytes), 0));
      Result found = FolderCheck.examine(copy, copy.resolve(FileNames.QUEUE), others, progress);
      List<Problem> named = found.problems().stream().map(it -> in(archive, copy, it)).toList();
      return new Result(true, found.transactions(), found.problemCount(), named);
    } catch (DamagedArchiveException e) {
      String problem = "is cut off, damaged or not a backup: " + e.getMessage();
      return new Result(
          true, 0, 1, List.of(new Problem(archive, problem, FolderCheck.BACKUP_REMEDY)));
    } catch (IOException e) {
      throw new StoreException(
          archive, "cannot be checked", e, "check its permissions and the room in " + temporary);
    }
  }

  /** Names the file of a problem by its path in the archive. */
  private static Problem in(Path archive, Path copy, Problem found) {
    return new Problem(
        archive.resolve(copy.relativize(found.file())),
        found.problem().replace(copy.toString(), archive.toString()),
        found.remedy(),
        found.transactions(),
        found.firstSequence(),
        found.lastSequence());
  }
}
