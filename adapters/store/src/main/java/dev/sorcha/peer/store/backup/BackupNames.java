package dev.sorcha.peer.store.backup;

import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.FileNames;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The rules for the names of files in a backup. A restore must not trust these names. */
final class BackupNames {

  /** Names of files and folders that are left out. */
  private static final Pattern LEFT_OUT =
      Pattern.compile(
          String.join(
              "|",
              // These describe a process or a disk, not the node.
              "lock|.*\\.lock|node\\.json|lost\\+found|.*\\.reserve",
              // A restore chooses new sequences and writes its own marks.
              "sequence\\.mark|cursors\\.mark|restore\\.(unfinished|mark|wait)",
              "folder\\.id|skipped-numbers",
              // The copy of a database includes its journal.
              ".*-(wal|shm|journal)",
              // Drafts and temporary files.
              ".*\\.(new|salvage)|\\.(sqlite-|writable|backup-).*",
              // Data that the node has replaced and set aside.
              ".*\\.corrupt-.*|.*\\.damaged|tx_queue\\.db\\.old",
              // Earlier backups.
              "backup\\.json|.*\\.(tar|tar\\.gz|tgz)"));

  /** The queue file and its companions. */
  private static final Pattern OF_QUEUE = Pattern.compile("tx_queue\\.db(\\.[a-z]+)?");

  /** One part of a name. It cannot leave its folder, and it is safe to print. */
  private static final Pattern PART = Pattern.compile("(?!\\.\\.?$)[^/\\\\\\p{Cc}]{1,255}");

  private static final int MAX_NAME_LENGTH = 1_024;

  private BackupNames() {}

  /** Whether a file or folder with this name stays out of backups. */
  static boolean isLeftOut(String name) {
    return LEFT_OUT.matcher(name).matches() || isMetadata(name);
  }

  /** Whether a path is that of a file which macOS adds to folders and archives. */
  static boolean isMetadata(String path) {
    String name = path.substring(path.lastIndexOf('/') + 1);
    return name.startsWith("._") || name.equals(".DS_Store");
  }

  /**
   * The folder in which tar may have packed a backup, with its slash; empty if there is none.
   *
   * @param first the name of the archive's first entry, which ends with a slash if it is a folder
   */
  static String enclosingFolder(String first) {
    String folder = first.endsWith("/") ? first : first.substring(0, first.indexOf('/') + 1);
    boolean isPlain = Stream.of(folder.split("/")).allMatch(PART.asMatchPredicate());
    return isPlain && !folder.equals("/") && !isOfQueue(folder.replace("/", "")) ? folder : "";
  }

  /** Whether the name is that of the queue file or of one of its companions. */
  static boolean isOfQueue(String name) {
    return OF_QUEUE.matcher(name).matches();
  }

  /** Whether a backup may have a file with this name. */
  static boolean isRestorable(String name) {
    if (name.length() > MAX_NAME_LENGTH) {
      return false;
    }
    List<String> parts = List.of(name.split("/", -1));
    return parts.stream().allMatch(PART.asMatchPredicate())
        && !LEFT_OUT.matcher(parts.getFirst()).matches();
  }

  /** The path in a node of a file with a {@linkplain #isRestorable restorable} name. */
  static Path pathOf(String name, Path dataDir, Path queueFile) {
    return OF_QUEUE.matcher(name.split("/", 2)[0]).matches()
        ? DiskFiles.beside(queueFile, name.substring(FileNames.QUEUE.length()))
        : dataDir.resolve(name);
  }

  /** Shortens text from a backup for a message, and removes its control characters. */
  static String printable(String text) {
    return text.substring(0, Math.min(text.length(), 200)).replaceAll("[\\p{Cc}\\p{Cf}]", "?");
  }
}
