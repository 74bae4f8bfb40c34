package dev.sorcha.peer.store.disk;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/** Sums the sizes of a node's files on demand, and reuses the result for a while. Thread-safe. */
public final class DiskUsage {

  private static final long MIN_REUSE_NANOS = Duration.ofSeconds(2).toNanos();

  /** An archive may have very many files, so counting them gets at most 1 % of the time. */
  private static final int REUSE_FACTOR = 100;

  private final Path dataDir;
  private final Path queueFile;
  private final LongSupplier nanos;
  private final ReentrantLock lock = new ReentrantLock();
  private long bytes;
  private long dueNanos;

  /**
   * @param queueFile the database; the files that begin with its name may be outside the data
   *     folder
   */
  public DiskUsage(Path dataDir, Path queueFile, LongSupplier nanos) {
    this.dataDir = dataDir;
    this.queueFile = queueFile;
    this.nanos = nanos;
    this.dueNanos = nanos.getAsLong();
  }

  /** Returns the size of the files. It may block while it lists them. */
  public long bytes() throws IOException {
    lock.lock();
    try {
      long start = nanos.getAsLong();
      if (start - dueNanos >= 0) {
        bytes = measure();
        long end = nanos.getAsLong();
        dueNanos = end + Math.max(MIN_REUSE_NANOS, REUSE_FACTOR * (end - start));
      }
      return bytes;
    } finally {
      lock.unlock();
    }
  }

  private long measure() throws IOException {
    Path folder = dataDir.toRealPath();
    Path queueFolder = DiskFiles.folderOf(queueFile).toRealPath();
    Sum sum = new Sum();
    Files.walkFileTree(folder, sum);
    if (!queueFolder.startsWith(folder)) {
      String prefix = String.valueOf(queueFile.getFileName());
      try (DirectoryStream<Path> files =
          Files.newDirectoryStream(
              queueFolder, it -> String.valueOf(it.getFileName()).startsWith(prefix))) {
        for (Path file : files) {
          Files.walkFileTree(file, sum);
        }
      }
    }
    return sum.bytes;
  }

  private static final class Sum extends SimpleFileVisitor<Path> {
    private long bytes;

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
      bytes += attributes.size();
      return FileVisitResult.CONTINUE;
    }

    /** The store deletes files meanwhile, and a volume may have a closed {@code lost+found}. */
    @Override
    public FileVisitResult visitFileFailed(Path file, IOException unreadable) {
      return FileVisitResult.CONTINUE;
    }
  }
}
