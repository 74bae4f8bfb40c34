package dev.sorcha.peer.store.log;

import dev.sorcha.peer.store.disk.DiskFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The names and paths of the files of a log. A segment is named after its first position. */
public final class LogFiles {

  /** The names of tables of contents. */
  public static final String TOC_NAME = "[0-9]{19}\\.toc";

  /** End of the name of a file that is not complete. */
  static final String DRAFT = ".new";

  /** The names of segments. */
  public static final String SEGMENT_NAME = "[0-9]{19}\\.log";

  private LogFiles() {}

  /** The folder of the log, beside the database. */
  public static Path folderOf(Path database) {
    return DiskFiles.beside(database, ".log");
  }

  /** A folder that belongs to a log, such as {@code tx_queue.db.toc}. */
  static Path besideLog(Path folder, String suffix) {
    return folder.resolveSibling(
        folder.getFileName().toString().replaceFirst("\\.log$", "") + suffix);
  }

  /** Whether there is a log, or at least the record of what it contained. */
  public static boolean exists(Path folder) {
    return Files.exists(folder) || Files.exists(tocFolderOf(folder));
  }

  /** The folder of the tables of a log. */
  public static Path tocFolderOf(Path logFolder) {
    return besideLog(logFolder, ".toc");
  }

  /** The name of the file of a segment. Names sort like positions. */
  public static String segmentName(long first) {
    return String.format(Locale.ROOT, "%019d.log", first);
  }

  /** The lowest position of a file's segment. */
  static long firstOf(Path file) {
    return Long.parseLong(file.getFileName().toString().substring(0, 19));
  }

  /** The highest position that fits into a segment. */
  static long highestPosition(long first) {
    return first + Integer.MAX_VALUE - 1;
  }

  static FileChannel openForWriting(Path file) throws IOException {
    return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  /** The files that a log should have, by their first positions. */
  public static NavigableMap<Long, Path> expectedFiles(Path folder) throws IOException {
    NavigableMap<Long, Path> files = new TreeMap<>();
    for (Path toc : DiskFiles.list(tocFolderOf(folder), TOC_NAME)) {
      long first = firstOf(toc);
      files.put(first, folder.resolve(segmentName(first)));
    }
    DiskFiles.list(folder, SEGMENT_NAME).forEach(file -> files.put(firstOf(file), file));
    return files;
  }

  /** The positions that can be in one of the {@link #expectedFiles}. */
  public static Horizon.Range positionsOf(long first, NavigableMap<Long, Path> files) {
    Long next = files.higherKey(first);
    return new Horizon.Range(first - 1, next == null ? highestPosition(first) : next - 1);
  }
}
