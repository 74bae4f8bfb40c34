package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.model.Chunk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The bytes of large bodies, one file per body, in a folder beside the database. The number of its
 * stage names a file and is never reused. A file of a transaction never changes. Only the log
 * assigns files to transactions (docs/adr/0020).
 *
 * <p>Thread-safe.
 */
final class LargeFiles {

  /** The names of the files. */
  static final String NAME = "[0-9]{1,18}";

  private final Path folder;

  private LargeFiles(Path folder) {
    this.folder = folder;
  }

  /** The files beside a database; the folder need not exist. */
  static LargeFiles of(Path queueFile) {
    return new LargeFiles(folderOf(queueFile));
  }

  static Path folderOf(Path queueFile) {
    return queueFile.resolveSibling(queueFile.getFileName() + ".large");
  }

  /** Creates the folder if it is missing. */
  void create() throws StoreException {
    DiskFiles.createFolder("folder", folder);
  }

  private Path file(long stage) {
    return folder.resolve(Long.toString(stage));
  }

  /** Writes a chunk. It survives a power cut only after {@link #flush}. */
  void write(long stage, int place, Chunk chunk) throws IOException {
    try (FileChannel file =
        FileChannel.open(file(stage), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      DiskFiles.write(file, chunk.buffer(), (long) place * Chunk.SIZE);
    }
  }

  /** Flushes all chunks of this stage to disk. */
  void flush(long stage) throws IOException {
    DiskFiles.force(file(stage));
    DiskFiles.force(folder);
  }

  /**
   * Reads a chunk of this size without checking its hash; empty if the file does not exist.
   *
   * @throws IOException also if the file is too short
   */
  Optional<Chunk> read(long stage, int place, int size) throws IOException {
    try (FileChannel file = FileChannel.open(file(stage), StandardOpenOption.READ)) {
      ByteBuffer bytes = ByteBuffer.allocate(size);
      if (!DiskFiles.read(file, bytes, (long) place * Chunk.SIZE)) {
        throw new IOException(file(stage) + " ends at " + file.size() + " bytes");
      }
      return Optional.of(Chunk.of(bytes.array()));
    } catch (NoSuchFileException gone) {
      return Optional.empty();
    }
  }

  /** The stages of all files. */
  Set<Long> present() throws IOException {
    Set<Long> stages = new TreeSet<>();
    if (Files.notExists(folder)) {
      return stages;
    }
    try (Stream<Path> files = Files.list(folder)) {
      files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches("[0-9]{1,18}"))
          .forEach(name -> stages.add(Long.parseLong(name)));
    }
    return stages;
  }

  /** The largest of these stages; 0 if there is no file. */
  long last() throws StoreException {
    try {
      return present().stream().mapToLong(Long::longValue).max().orElse(0);
    } catch (IOException e) {
      throw new StoreException(folder + " cannot be read (" + e + "); check the disk", e);
    }
  }

  /**
   * Refuses to start without the log that refers to these files. A new log refers to none, so the
   * node would delete them.
   */
  void requireNone() throws IOException, StoreException {
    if (!present().isEmpty()) {
      throw new StoreException(
          folder
              + " holds large transactions, and the log beside it is missing; put the log back, or"
              + " give a new node its own folder");
    }
  }

  void delete(long stage) throws IOException {
    Files.deleteIfExists(file(stage));
  }

  @Override
  public String toString() {
    return folder.toString();
  }
}
