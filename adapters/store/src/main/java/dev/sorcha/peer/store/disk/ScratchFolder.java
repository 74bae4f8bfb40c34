package dev.sorcha.peer.store.disk;

import dev.sorcha.peer.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * A private folder for the one database or segment that a backup or a check is working on. It is
 * locked while it is in use, so the folder of a killed program can be recognized and deleted.
 */
public final class ScratchFolder implements AutoCloseable {

  private static final String PREFIX = ".backup-";

  private final Path folder;
  private final LockFile lock;

  private ScratchFolder(Path folder, LockFile lock) {
    this.folder = folder;
    this.lock = lock;
  }

  /** Creates the folder in this one, or among the temporary files if this one is read-only. */
  public static ScratchFolder in(Path preferred) throws IOException, StoreException {
    Path parent =
        Files.isWritable(preferred) ? preferred : Path.of(System.getProperty("java.io.tmpdir"));
    deleteAbandoned(parent);
    Path folder = Files.createTempDirectory(parent, PREFIX);
    return new ScratchFolder(folder, lock(folder));
  }

  private static LockFile lock(Path folder) throws StoreException {
    return LockFile.take(folder.resolve(FileNames.LOCK), "folder " + folder);
  }

  /** Deletes what killed backups have left in a folder. */
  static void deleteAbandoned(Path parent) throws IOException {
    for (Path folder : DiskFiles.list(parent, "\\" + PREFIX + "[0-9]+")) {
      if (Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)
          && Files.isRegularFile(folder.resolve(FileNames.LOCK), LinkOption.NOFOLLOW_LINKS)) {
        try (LockFile _ = lock(folder)) {
          DiskFiles.deleteTree(folder);
        } catch (StoreException | IOException inUse) {
          // Its backup is still running, or it belongs to another user.
        }
      }
    }
  }

  /** Returns an empty folder; what the previous call returned is deleted. */
  public Path empty() throws IOException {
    Path work = folder.resolve("work");
    DiskFiles.deleteTree(work);
    return Files.createDirectory(work);
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      DiskFiles.deleteTree(folder);
    }
  }
}
