package dev.sorcha.peer.base.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads a file that an operator has named. It may be a pipe, whose size is not known in advance.
 */
public final class BoundedFile {

  private BoundedFile() {}

  /** Returns the content, or nothing if it is larger than the limit. */
  public static Optional<byte[]> read(Path file, int maxBytes) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return Optional.of(in.readNBytes(maxBytes + 1)).filter(bytes -> bytes.length <= maxBytes);
    }
  }
}
