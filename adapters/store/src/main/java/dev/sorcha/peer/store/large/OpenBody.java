package dev.sorcha.peer.store.large;

import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.store.disk.DiskFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open file of a large body. It stays readable until it is closed, even if the body is pruned.
 */
public final class OpenBody implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(OpenBody.class);

  private final FileChannel file;
  private final Manifest manifest;

  private OpenBody(FileChannel file, Manifest manifest) {
    this.file = file;
    this.manifest = manifest;
  }

  /** Returns empty if the file cannot be opened. */
  public static Optional<OpenBody> open(Path path, Manifest manifest) {
    try {
      return Optional.of(new OpenBody(FileChannel.open(path), manifest));
    } catch (IOException unreadable) {
      log.debug("cannot open {}", path, unreadable);
      return Optional.empty();
    }
  }

  /**
   * Returns a verified chunk; empty if it is damaged. Only a read through the store starts a
   * repair.
   */
  public Optional<Chunk> chunk(int index) {
    try {
      int size = Chunk.sizeAt(index, manifest.sizeBytes());
      return Optional.of(Chunk.of(DiskFiles.read(file, (long) index * Chunk.SIZE, size).array()))
          .filter(chunk -> chunk.digest().equals(manifest.digests().get(index)));
    } catch (IOException unreadable) {
      log.debug("cannot read chunk {} of an open body", index, unreadable);
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException failure) {
      log.debug("cannot close the file of a body", failure);
    }
  }
}
