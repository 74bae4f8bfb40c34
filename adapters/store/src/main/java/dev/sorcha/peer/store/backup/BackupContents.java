package dev.sorcha.peer.store.backup;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.FileNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Decides which files belong in a backup and what they are called there. Every file of the data
 * folder belongs in it unless {@link BackupNames} leaves it out, so a new feature needs no entry to
 * be backed up.
 *
 * <p>The queue file may be anywhere and have any name. In a backup it is {@value FileNames#QUEUE},
 * and the files beside it keep their suffixes.
 */
final class BackupContents {

  private final Path dataDir;
  private final Path queueFile;
  private final Map<String, Path> files = new LinkedHashMap<>();

  private BackupContents(Path dataDir, Path queueFile) throws IOException {
    this.dataDir = dataDir.toRealPath();
    this.queueFile = DiskFiles.folderOf(queueFile).toRealPath().resolve(queueFile.getFileName());
  }

  /**
   * Returns the files to copy by their names in the backup, in the order in which to copy them. The
   * queue file and the folders of {@link LogBackup} are not among them.
   */
  static Map<String, Path> list(Path dataDir, Path queueFile) throws IOException, StoreException {
    BackupContents contents = new BackupContents(dataDir, queueFile);
    contents.addFolder("", contents.dataDir);
    for (Path companion : companions(contents.queueFile)) {
      String name = FileNames.QUEUE + suffix(contents.queueFile, companion);
      if (!LogBackup.FOLDERS.contains(name)) {
        contents.add(name, companion);
      }
    }
    return contents.files;
  }

  /** Returns the files and folders beside the queue file that hold a part of its data. */
  static List<Path> companions(Path queueFile) throws IOException {
    String names = Pattern.quote(queueFile.getFileName().toString()) + "\\.[a-z]+";
    return DiskFiles.list(DiskFiles.folderOf(queueFile), names).stream()
        .filter(it -> !BackupNames.isLeftOut(FileNames.QUEUE + suffix(queueFile, it)))
        .toList();
  }

  private static String suffix(Path queueFile, Path companion) {
    return companion
        .getFileName()
        .toString()
        .substring(queueFile.getFileName().toString().length());
  }

  private void addFolder(String prefix, Path folder) throws IOException, StoreException {
    List<Path> all = DiskFiles.list(folder, "(?s).*");
    // Folders come first: a prepared key in network/next also fits an older node.key.
    for (boolean folders : List.of(true, false)) {
      for (Path each : all) {
        String name = prefix + each.getFileName();
        if (Files.isDirectory(each) == folders
            && !BackupNames.isOfQueue(name)
            && !isOfQueue(each)) {
          add(name, each);
        }
      }
    }
  }

  private boolean isOfQueue(Path file) {
    String queue = queueFile.toString();
    return file.toString().startsWith(queue)
        && file.toString().substring(queue.length()).matches("(\\.[a-z]+)?");
  }

  private void add(String name, Path path) throws IOException, StoreException {
    // A restore accepts the location, because a backup may include it.
    if (BackupNames.isLeftOut(path.getFileName().toString()) || name.equals(FileNames.LOCATION)) {
      return;
    }
    if (!BackupNames.isRestorable(name)) {
      throw new StoreException(
          "'%s' in %s has a name that a backup cannot hold; rename it, or move it away"
              .formatted(BackupNames.printable(name), dataDir));
    }
    if (Files.isRegularFile(path)) {
      files.put(name, path);
      BackupManifest.requireRoomFor(files.size());
    } else if (Files.isDirectory(path) && !Files.exists(path.resolve(BackupManifest.FILE))) {
      addFolder(name + "/", path);
    }
  }
}
