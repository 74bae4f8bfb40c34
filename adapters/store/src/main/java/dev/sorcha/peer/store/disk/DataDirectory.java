package dev.sorcha.peer.store.disk;

import dev.sorcha.peer.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The folder of one node. Only one process may hold it, because two writers would assign the same
 * sequences twice.
 *
 * <p>A new folder is accessible only to its owner, since it also holds the node's key. An existing
 * folder keeps its permissions.
 */
public final class DataDirectory implements AutoCloseable {

  private final Path path;
  private final LockFile lock;

  private DataDirectory(Path path, LockFile lock) {
    this.path = path;
    this.lock = lock;
  }

  /**
   * Creates the folder if it is missing, and locks it.
   *
   * @throws StoreException if another node holds the folder, or if it cannot be created or written
   */
  public static DataDirectory open(Path directory) throws StoreException {
    String name = "data directory " + directory;
    LocalDisk.create("data directory", directory);
    requireRestored(directory);
    LockFile lock = LockFile.take(directory.resolve(FileNames.LOCK), name);
    try {
      Files.delete(Files.createTempFile(directory, ".writable", ""));
      SqliteLibrary.clean(directory);
      ScratchFolder.deleteAbandoned(directory);
      return new DataDirectory(directory, lock);
    } catch (IOException e) {
      lock.close();
      throw LockFile.notWritable(name, e);
    }
  }

  /** Refuses a folder whose restore has not finished. */
  public static void requireRestored(Path directory) throws StoreException {
    if (Files.exists(directory.resolve(FileNames.UNFINISHED_RESTORE))) {
      throw new StoreException(
          "data directory "
              + directory
              + " is half restored: the restore was cut off; empty it, and restore again");
    }
  }

  /** Whether a node has run in this folder, or a backup was restored into it. */
  public static boolean isOne(Path directory) {
    return Files.exists(directory.resolve(FileNames.LOCK));
  }

  /** Whether a process is known to hold the folder. A copy of a running node's folder is free. */
  public static boolean isHeld(Path directory) {
    try (LockFile _ =
        LockFile.take(directory.resolve(FileNames.LOCK), "data directory " + directory)) {
      return false;
    } catch (StoreException refused) {
      // With a cause, the lock file could not be opened, as on a read-only snapshot.
      return refused.getCause() == null;
    }
  }

  /** The path of the folder. */
  public Path path() {
    return path;
  }

  /** The type of the ephemeral disk that holds the folder, or empty if the disk is permanent. */
  public String ephemeralDiskType() {
    try {
      return LocalDisk.ephemeralDiskType(Files.getFileStore(path).type());
    } catch (IOException unreadable) {
      // Code that needs the folder reports the problem.
      return "";
    }
  }

  /** Unlocks the folder. Its files must be closed first. */
  @Override
  public void close() {
    lock.close();
  }
}
