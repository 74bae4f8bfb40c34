package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.model.Chunk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.TreeSet;

/**
 * The bytes of large bodies, one file per body, in a folder beside the database. The number of its
 * stage names a file and is never reused. A file of a transaction never changes. Only the log
 * assigns files to transactions (docs/adr/0020).
 *
 * <p>The newest chunks are also in memory: peers and applications request most of them right after
 * their arrival. Reading and hashing them again took a fifth of the work for a body of 2 MiB.
 *
 * <p>Thread-safe.
 */
final class LargeFiles {

  /** The names of the files. */
  static final String NAME = "[0-9]{1,18}";

  /** Chunks in memory: one body of 2 MiB and the next one. */
  static final int MOST_RECENT = (4 << 20) / Chunk.SIZE;

  private record Place(long stage, int place) {}

  private final Path folder;
  private final SequencedMap<Place, Chunk> recent = new LinkedHashMap<>();

  private LargeFiles(Path folder) {
    this.folder = folder;
  }

  /** The files beside a database; the folder need not exist. */
  static LargeFiles of(Path queueFile) {
    return new LargeFiles(folderOf(queueFile));
  }

  static Path folderOf(Path queueFile) {
    return DiskFiles.beside(queueFile, ".large");
  }

  Path folder() {
    return folder;
  }

  Path file(long stage) {
    return folder.resolve(Long.toString(stage));
  }

  /** Writes a chunk. It survives a power cut only after {@link #flush}. */
  void write(long stage, int place, Chunk chunk) throws IOException {
    try (FileChannel file =
        FileChannel.open(file(stage), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      DiskFiles.write(file, chunk.buffer(), (long) place * Chunk.SIZE);
    }
    synchronized (recent) {
      recent.put(new Place(stage, place), chunk);
      if (recent.size() > MOST_RECENT) {
        recent.pollFirstEntry();
      }
    }
  }

  /** Flushes all chunks of this stage to disk. */
  void flush(long stage) throws IOException {
    DiskFiles.force(file(stage));
    DiskFiles.force(folder);
  }

  /** Reads a chunk of this size without checking its hash. */
  Chunk read(long stage, int place, int size) throws IOException {
    synchronized (recent) {
      Chunk chunk = recent.get(new Place(stage, place));
      if (chunk != null) {
        return chunk;
      }
    }
    try (FileChannel file = FileChannel.open(file(stage))) {
      return Chunk.of(DiskFiles.read(file, (long) place * Chunk.SIZE, size).array());
    }
  }

  /** The stages of all files. */
  NavigableSet<Long> present() throws IOException {
    NavigableSet<Long> stages = new TreeSet<>();
    DiskFiles.list(folder, NAME)
        .forEach(it -> stages.add(Long.valueOf(it.getFileName().toString())));
    return stages;
  }
}
