package dev.sorcha.peer.store.large;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.RunningHash;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.disk.DiskFiles;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeSet;

/**
 * The bytes of large bodies, one file per body, in a folder beside the database. The number of its
 * stage names a file and is never reused. Only a repair replaces the file of a transaction. Only
 * the log assigns files to transactions (design/adr/0020).
 *
 * <p>The newest chunks are also in memory: peers and applications request most of them right after
 * their arrival. Reading and hashing them again took a fifth of the work for a body of 2 MiB. They
 * give way when the heap is nearly full.
 *
 * <p>Thread-safe.
 */
public final class LargeFiles {

  /** The names of the files. */
  public static final String NAME = "[0-9]{1,18}";

  /** Chunks in memory: one body of 2 MiB and the next one. */
  static final int MAX_RECENT = (4 << 20) / Chunk.SIZE;

  private record ChunkKey(long stage, int index) {}

  private final Path folder;
  private final SequencedMap<ChunkKey, SoftReference<Chunk>> recent = new LinkedHashMap<>();

  private LargeFiles(Path folder) {
    this.folder = folder;
  }

  /** The files beside a database; the folder need not exist. */
  public static LargeFiles of(Path queueFile) {
    return new LargeFiles(folderOf(queueFile));
  }

  public static Path folderOf(Path queueFile) {
    return DiskFiles.beside(queueFile, ".large");
  }

  public Path folder() {
    return folder;
  }

  public Path file(long stage) {
    return folder.resolve(Long.toString(stage));
  }

  /** Writes a chunk. It survives a power cut only after {@link #flush}. */
  public void write(long stage, int index, Chunk chunk) throws IOException {
    try (FileChannel file =
        FileChannel.open(file(stage), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      DiskFiles.write(file, chunk.buffer(), (long) index * Chunk.SIZE);
    }
    synchronized (recent) {
      recent.put(new ChunkKey(stage, index), new SoftReference<>(chunk));
      if (recent.size() > MAX_RECENT) {
        recent.pollFirstEntry();
      }
    }
  }

  /** Flushes all chunks of this stage to disk. */
  public void flush(long stage) throws IOException {
    DiskFiles.force(file(stage));
    DiskFiles.force(folder);
  }

  /** Reads a chunk of this size without checking its hash. */
  public Chunk read(long stage, int index, int size) throws IOException {
    synchronized (recent) {
      SoftReference<Chunk> cached = recent.get(new ChunkKey(stage, index));
      Chunk chunk = cached == null ? null : cached.get();
      if (chunk != null) {
        return chunk;
      }
    }
    return read(file(stage), index, size);
  }

  /** Reads a chunk from any file without checking its hash. */
  public static Chunk read(Path path, int index, int size) throws IOException {
    try (FileChannel file = FileChannel.open(path)) {
      return Chunk.of(DiskFiles.read(file, (long) index * Chunk.SIZE, size).array());
    }
  }

  /** The contents of a file, whatever transaction it may be. */
  public record Contents(TxId id, Manifest manifest) {}

  /** Hashes a file; empty if it is missing, or if no large transaction can have its size. */
  public static Optional<Contents> identify(Path file) throws IOException {
    long length = file.toFile().length();
    if (length < 1 || length > (long) Frame.Large.MAX_BODY_CHUNKS * Chunk.SIZE) {
      return Optional.empty();
    }
    int size = (int) length;
    RunningHash whole = new RunningHash();
    List<TxId> digests = new ArrayList<>();
    for (int index = 0; index < Chunk.countOf(size); index++) {
      Chunk chunk = read(file, index, Chunk.sizeAt(index, size));
      whole.add(chunk);
      digests.add(chunk.digest());
    }
    return Optional.of(new Contents(whole.end(), new Manifest(size, digests)));
  }

  /** The stages of all files. */
  public NavigableSet<Long> present() throws IOException {
    NavigableSet<Long> stages = new TreeSet<>();
    DiskFiles.list(folder, NAME)
        .forEach(it -> stages.add(Long.valueOf(it.getFileName().toString())));
    return stages;
  }
}
