package dev.sorcha.peer.sinks;

import dev.sorcha.peer.client.internal.GroupFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A file that is open for appending. The system goes on writing it after it was deleted or
 * replaced, so it remembers which file its path led to.
 *
 * @param key null on a file system that does not number its files
 */
record OutputFile(Path path, FileChannel channel, @Nullable Object key) implements AutoCloseable {

  /** Opens or creates the file, and makes its name durable. */
  static OutputFile open(Path path) throws IOException {
    FileChannel channel =
        GroupFile.open(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    try (FileChannel names = FileChannel.open(path.toAbsolutePath().getParent())) {
      Object key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
      names.force(true);
      return new OutputFile(path, channel, key);
    } catch (IOException | RuntimeException failure) {
      channel.close();
      throw failure;
    }
  }

  /** Whether the path still leads to this file. */
  boolean isInPlace() throws IOException {
    try {
      BasicFileAttributes named = Files.readAttributes(path, BasicFileAttributes.class);
      return Objects.equals(key, named.fileKey()) && named.size() == channel.size();
    } catch (NoSuchFileException deleted) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
