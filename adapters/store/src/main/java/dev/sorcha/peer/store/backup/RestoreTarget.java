package dev.sorcha.peer.store.backup;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.disk.LocalDisk;
import dev.sorcha.peer.store.disk.LockFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The empty paths that a restore fills: a data folder, and a queue file with its companions. They
 * are locked, and closing without a {@link #commit} empties them again.
 */
final class RestoreTarget implements AutoCloseable {

  private final Path dataDir;
  private final Path queueFile;
  private final LockFile lock;

  /** Folders that did not exist before, each before its parent. */
  private final List<Path> created;

  /** Empty companions of the queue file that existed before, such as mount points. */
  private final List<Path> prepared;

  private boolean committed;

  private RestoreTarget(
      Path dataDir, Path queueFile, LockFile lock, List<Path> created, List<Path> prepared) {
    this.dataDir = dataDir;
    this.queueFile = queueFile;
    this.lock = lock;
    this.created = created;
    this.prepared = prepared;
  }

  /**
   * Marks the folder as being restored, and creates it if it is missing.
   *
   * @throws StoreException if a file is in the way
   */
  static RestoreTarget claim(Path dataDir, Path queueFile) throws IOException, StoreException {
    Backup.requireEmpty(dataDir);
    // An earlier node's journal or log would become a part of the restored one.
    for (Path file : databaseFiles(queueFile)) {
      if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
        throw new StoreException(file + " already exists; move it away");
      }
    }
    List<Path> prepared = BackupContents.companions(queueFile);
    for (Path companion : prepared) {
      if (!Files.isDirectory(companion) || !Backup.contents(companion).isEmpty()) {
        throw new StoreException(companion + " already exists; move it away");
      }
    }
    List<Path> created = new ArrayList<>();
    for (Path folder : List.of(DiskFiles.folderOf(queueFile), dataDir.toAbsolutePath())) {
      for (Path each = folder; each != null && Files.notExists(each); each = each.getParent()) {
        created.add(each);
      }
    }
    created.sort((one, other) -> other.getNameCount() - one.getNameCount());
    LocalDisk.create("data directory", dataDir);
    LockFile lock = LockFile.take(dataDir.resolve(FileNames.LOCK), "data directory " + dataDir);
    try {
      DiskFiles.create(dataDir.resolve(FileNames.UNFINISHED_RESTORE));
      DiskFiles.force(dataDir);
    } catch (IOException e) {
      lock.close();
      throw e;
    }
    return new RestoreTarget(dataDir, queueFile, lock, created, prepared);
  }

  private static List<Path> databaseFiles(Path queueFile) {
    return Stream.of("", "-wal", "-journal").map(it -> DiskFiles.beside(queueFile, it)).toList();
  }

  /** Returns the files and folders that the restore has written, except its marker. */
  private List<Path> restored() throws IOException {
    List<Path> all = new ArrayList<>(databaseFiles(queueFile));
    all.add(DiskFiles.beside(queueFile, "-shm"));
    for (Path companion : BackupContents.companions(queueFile)) {
      all.addAll(prepared.contains(companion) ? Backup.contents(companion) : List.of(companion));
    }
    all.addAll(Backup.contents(dataDir));
    all.removeIf(it -> it.endsWith(FileNames.UNFINISHED_RESTORE) || Files.notExists(it));
    return all;
  }

  /** Lets a node start in the folder. */
  void commit() throws IOException {
    giveToOwner();
    DiskFiles.force(DiskFiles.folderOf(queueFile));
    Files.delete(dataDir.resolve(FileNames.UNFINISHED_RESTORE));
    DiskFiles.force(dataDir);
    committed = true;
  }

  /** If root restores into the folder of a service, the service's user must own the files. */
  private void giveToOwner() throws IOException {
    Path marker = dataDir.resolve(FileNames.UNFINISHED_RESTORE);
    if (!marker.getFileSystem().supportedFileAttributeViews().contains("unix")
        || !Files.getAttribute(marker, "unix:uid").equals(0)
        || Files.getAttribute(dataDir, "unix:uid").equals(0)) {
      return;
    }
    PosixFileAttributes folder = Files.readAttributes(dataDir, PosixFileAttributes.class);
    List<Path> all = new ArrayList<>();
    for (Path root : restored()) {
      try (Stream<Path> tree = Files.walk(root)) {
        tree.forEach(all::add);
      }
    }
    // A folder changes hands after its contents, so that its new owner cannot swap them.
    for (Path each : Stream.concat(all.reversed().stream(), created.stream()).toList()) {
      PosixFileAttributeView file =
          Files.getFileAttributeView(each, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
      file.setGroup(folder.group());
      file.setOwner(folder.owner());
    }
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      if (committed) {
        return;
      }
      for (Path each : restored()) {
        DiskFiles.deleteTree(each);
      }
      Files.deleteIfExists(dataDir.resolve(FileNames.UNFINISHED_RESTORE));
      for (Path folder : created) {
        Files.deleteIfExists(folder);
      }
    }
  }
}
