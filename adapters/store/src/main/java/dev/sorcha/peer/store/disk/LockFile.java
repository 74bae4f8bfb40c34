package dev.sorcha.peer.store.disk;

import dev.sorcha.peer.store.StoreException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A file that only one user on this machine can lock; the lock ends with the process. The file
 * contains the process ID of its holder, for display.
 *
 * <p>A table records the locks of this JVM. A process loses its POSIX locks on a file when it
 * closes any channel to it. So a second user must be refused before it opens one.
 */
public final class LockFile implements AutoCloseable {

  /** Far behind the content, because some systems prevent others from reading locked bytes. */
  private static final long LOCKED_BYTE = 1L << 40;

  private static final int PID_DIGITS = 20;
  private static final Set<Path> heldHere = ConcurrentHashMap.newKeySet();

  private final Path key;
  private @Nullable FileChannel channel;

  private LockFile(Path key) {
    this.key = key;
  }

  /**
   * Locks the file.
   *
   * @param guarded name of the guarded object in messages
   * @throws StoreException if another user holds the lock, or if the file cannot be written
   */
  public static LockFile take(Path file, String guarded) throws StoreException {
    try {
      LockFile taken =
          new LockFile(DiskFiles.folderOf(file).toRealPath().resolve(file.getFileName()));
      if (!heldHere.add(taken.key)) {
        throw inUse(guarded, " (process " + ProcessHandle.current().pid() + ", this one)");
      }
      try {
        taken.lock(guarded);
        return taken;
      } catch (IOException | StoreException | RuntimeException e) {
        taken.close();
        throw e;
      }
    } catch (IOException e) {
      throw notWritable(guarded, e);
    }
  }

  private void lock(String guarded) throws IOException, StoreException {
    channel =
        FileChannel.open(
            key, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    if (channel.tryLock(LOCKED_BYTE, 1, false) == null) {
      String pid =
          StandardCharsets.US_ASCII
              .decode(DiskFiles.read(channel, 0, PID_DIGITS))
              .toString()
              .trim();
      throw inUse(guarded, pid.matches("[0-9]+") ? " (process " + pid + ")" : "");
    }
    channel
        .truncate(0)
        .write(StandardCharsets.US_ASCII.encode(ProcessHandle.current().pid() + "\n"));
  }

  /** Whether a user holds the lock. Unlike {@link #take}, this writes nothing. */
  public static boolean isHeld(Path file) throws IOException {
    if (Files.notExists(file)) {
      return false;
    }
    if (heldHere.contains(DiskFiles.folderOf(file).toRealPath().resolve(file.getFileName()))) {
      return true;
    }
    try (FileChannel reader = FileChannel.open(file)) {
      return reader.tryLock(LOCKED_BYTE, 1, true) == null;
    }
  }

  private static StoreException inUse(String guarded, String holder) {
    return new StoreException(
        "%s is in use by another node%s; stop that node, or choose another place for this one"
            .formatted(guarded, holder));
  }

  static StoreException notWritable(String guarded, IOException e) {
    return new StoreException(
        guarded, "cannot be written", e, "give this user write permission, or choose another");
  }

  /**
   * Releases the lock. The file stays: after a deletion, two users could lock different files of
   * the same name.
   */
  @Override
  public void close() {
    DiskFiles.close(channel);
    heldHere.remove(key);
  }
}
