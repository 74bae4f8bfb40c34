package dev.sorcha.peer.store.backup;

import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.FileIdentity;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A segment and its table of contents as open files, which stay readable when the node deletes or
 * compacts them. Either may be missing.
 *
 * @param parts the table first: it may lag behind its segment, but must not be ahead of it
 */
record HeldSegment(List<Part> parts) implements AutoCloseable {

  static final String TABLES = ".toc";
  static final String LOG = ".log";

  /**
   * One open file.
   *
   * @param suffix what its path has behind that of the queue file
   * @param bytes how much of it belongs in the backup
   */
  record Part(String suffix, FileChannel channel, long bytes) {}

  static HeldSegment open(Path queueFile, String number) throws IOException {
    String tableSuffix = TABLES + "/" + number + TABLES;
    FileIdentity identity = FileIdentity.of(DiskFiles.beside(queueFile, tableSuffix));
    List<Part> parts = new ArrayList<>();
    try {
      part(queueFile, tableSuffix).ifPresent(parts::add);
      boolean hasTable = !parts.isEmpty();
      part(queueFile, LOG + "/" + number + LOG).ifPresent(parts::add);
      if (hasTable && identity.lost().isPresent()) {
        // Compaction has replaced both. The node rebuilds a missing table.
        parts.removeFirst().channel().close();
      }
      return new HeldSegment(parts);
    } catch (IOException e) {
      new HeldSegment(parts).close();
      throw e;
    }
  }

  private static Optional<Part> part(Path queueFile, String suffix) throws IOException {
    try {
      FileChannel channel = FileChannel.open(DiskFiles.beside(queueFile, suffix));
      return Optional.of(new Part(suffix, channel, channel.size()));
    } catch (NoSuchFileException pruned) {
      return Optional.empty();
    }
  }

  /** The same files with all that has been appended by now. */
  HeldSegment extended() throws IOException {
    List<Part> longer = new ArrayList<>();
    for (Part part : parts) {
      longer.add(new Part(part.suffix(), part.channel(), part.channel().size()));
    }
    return new HeldSegment(longer);
  }

  boolean hasRecords() {
    return parts.stream().anyMatch(part -> part.suffix().endsWith(LOG));
  }

  @Override
  public void close() {
    parts.forEach(part -> DiskFiles.close(part.channel()));
  }
}
