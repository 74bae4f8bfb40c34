package dev.sorcha.peer.store.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Detects whether the paths of open files still lead to them. A folder can be deleted, replaced or
 * mounted over while a node runs. The system then continues to write files that no path reaches.
 *
 * <p>The files must stay open, because the system reuses the inode of a deleted file. Thread-safe.
 */
public final class FileIdentity {

  private record Held(Path path, Object key) {}

  private final List<Held> files;

  private FileIdentity(List<Held> files) {
    this.files = files;
  }

  /** Watches those of the files that exist, on file systems that number their files. */
  public static FileIdentity of(Path... paths) {
    List<Held> files = new ArrayList<>();
    for (Path path : paths) {
      try {
        Object key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        if (key != null) {
          files.add(new Held(path, key));
        }
      } catch (IOException missing) {
        // Code that needs the file reports the problem.
      }
    }
    return new FileIdentity(List.copyOf(files));
  }

  /** Watches a data folder that a {@link DataDirectory} holds. */
  public static FileIdentity ofFolder(Path dataDir) {
    return of(dataDir.resolve(FileNames.LOCK));
  }

  /** The first path that leads to no file or another one; empty if all are in place. */
  public Optional<Path> lost() {
    return files.stream().filter(held -> !isThere(held)).map(Held::path).findFirst();
  }

  private static boolean isThere(Held held) {
    try {
      return held.key()
          .equals(Files.readAttributes(held.path(), BasicFileAttributes.class).fileKey());
    } catch (NoSuchFileException gone) {
      return false;
    } catch (IOException failing) {
      // The next commit detects a failing disk.
      return true;
    }
  }
}
