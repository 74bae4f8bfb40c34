package dev.sorcha.peer.store.location;

import dev.sorcha.peer.store.disk.DataDirectory;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.disk.LockFile;
import dev.sorcha.peer.store.log.LogFiles;
import dev.sorcha.peer.store.sequence.SequenceMark;
import dev.sorcha.peer.store.upgrade.Upgrade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a data folder remembers about its database. A folder keeps the database of its last start or
 * restore, whatever the settings say later, because another one would lack its outbox.
 *
 * <p>The settings decide only if that database is gone, is in use by another node, or is outside a
 * folder that was moved or copied: a copy must not take the database of its original.
 *
 * <p>No file is moved or deleted, so a crash cannot leave a database in pieces.
 */
public final class DatabaseLocation {

  /** The unused databases that a folder remembers, the newest first. A guess. */
  private static final int MAX_UNUSED = 8;

  private final Path dataDir;
  private final Path folder;
  private final Path inFolder;
  private final Optional<LocationFile> recorded;
  private final LocationFile last;

  private DatabaseLocation(Path dataDir) {
    this.dataDir = dataDir;
    this.folder = real(dataDir);
    this.inFolder = folder.resolve(FileNames.QUEUE);
    this.recorded = LocationFile.read(dataDir);
    this.last = recorded.orElseGet(() -> file(inFolder, List.of()));
  }

  /** Reads what a folder remembers, without changing anything. */
  public static DatabaseLocation of(Path dataDir) {
    return new DatabaseLocation(dataDir);
  }

  /** Records where a restore has put the database, in place of what the backup remembered. */
  public static void recordRestored(Path dataDir, Path queueFile) throws IOException {
    Files.deleteIfExists(dataDir.resolve(FileNames.LOCATION));
    of(dataDir).file(queueFile, List.of()).write(dataDir);
  }

  /** Returns the database that the last start or restore used, whether or not it still exists. */
  public Path lastUsed() {
    return last.used().isAbsolute() ? last.used() : dataDir.resolve(last.used());
  }

  /** Whether the last database exists, and cannot be that of another data folder. */
  public boolean hasLastUsed() {
    return exists(lastUsed()) && (!last.used().isAbsolute() || last.folder().equals(folder));
  }

  /** Returns the database that a start should open. */
  public Path choose(Path configured) {
    // A folder may have no record. It has then used the configured database.
    boolean isConfiguredOwn = recorded.isEmpty() && exists(configured) && !isRestored();
    boolean keepsLast = hasLastUsed() && !isConfiguredOwn && !isHeld(placeOf(lastUsed()));
    return keepsLast && !isSame(lastUsed(), configured) ? lastUsed() : configured;
  }

  /** Returns the other databases of this folder that hold transactions, and that no node uses. */
  public List<Path> unused(Path used, Path configured) {
    return others(used, configured).stream().filter(it -> !isHeld(it)).toList();
  }

  /** Whether the last start has found this database unused, and it still is. */
  public boolean isUnused(Path queueFile) {
    return unused(lastUsed(), lastUsed()).contains(placeOf(queueFile));
  }

  /** Records a start. It must follow the opening of the database, and precede any submission. */
  public void record(Path used, Path configured) throws IOException {
    LocationFile now = file(used, others(used, configured));
    if (!recorded.equals(Optional.of(now))) {
      now.write(dataDir);
    }
  }

  /** Whether a database, or at least its log, is at this place. */
  public static boolean exists(Path queueFile) {
    return Files.isRegularFile(queueFile) || holdsTransactions(queueFile);
  }

  private List<Path> others(Path used, Path configured) {
    boolean isCopy = !last.folder().equals(folder) && DataDirectory.isOne(last.folder());
    Stream<Path> remembered =
        Stream.concat(Stream.of(last.used()), last.unused().stream())
            .filter(it -> !isCopy || !it.isAbsolute())
            .map(folder::resolve);
    return Stream.concat(Stream.of(inFolder, configured), remembered)
        .map(DatabaseLocation::placeOf)
        .distinct()
        .filter(it -> !isSame(it, used) && holdsTransactions(it))
        .limit(MAX_UNUSED)
        .toList();
  }

  private LocationFile file(Path used, List<Path> unused) {
    return new LocationFile(folder, portable(used), unused.stream().map(this::portable).toList());
  }

  private Path portable(Path queueFile) {
    Path place = placeOf(queueFile);
    return place.startsWith(folder) ? folder.relativize(place) : place;
  }

  private boolean isRestored() {
    try {
      return SequenceMark.stateOf(dataDir.resolve(SequenceMark.FILE))
          == SequenceMark.State.RESTORED;
    } catch (IOException unreadable) {
      // The store reports the mark when it opens it.
      return false;
    }
  }

  /** Whether a database at this place has any transaction, as far as its files show. */
  public static boolean holdsTransactions(Path queueFile) {
    Path log = LogFiles.folderOf(queueFile);
    try {
      for (Path segment : DiskFiles.list(log, LogFiles.SEGMENT_NAME)) {
        if (Files.size(segment) > 0) {
          return true;
        }
      }
    } catch (IOException unreadable) {
      // What cannot be read is not known to be empty.
      return Files.isDirectory(log);
    }
    return Upgrade.isUnfinished(queueFile)
        || (Files.isRegularFile(queueFile) && Files.notExists(log) && Upgrade.isOldFile(queueFile));
  }

  /** A database in another node's folder is guarded by the lock of that folder. */
  private boolean isHeld(Path queueFile) {
    Path parent = DiskFiles.folderOf(queueFile);
    try {
      return LockFile.isHeld(DiskFiles.beside(queueFile, ".lock"))
          || (!parent.equals(folder) && LockFile.isHeld(parent.resolve(FileNames.LOCK)));
    } catch (IOException unreadable) {
      return false;
    }
  }

  private static boolean isSame(Path one, Path other) {
    try {
      return Files.isSameFile(placeOf(one), placeOf(other));
    } catch (IOException missing) {
      return false;
    }
  }

  /** The absolute path of a database, without the symbolic links of its folder. */
  private static Path placeOf(Path queueFile) {
    Path name = Objects.requireNonNullElse(queueFile.getFileName(), queueFile);
    return real(DiskFiles.folderOf(queueFile)).resolve(name);
  }

  private static Path real(Path folder) {
    try {
      return folder.toRealPath();
    } catch (IOException missing) {
      return folder.toAbsolutePath().normalize();
    }
  }
}
