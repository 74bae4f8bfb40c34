package dev.sorcha.peer.node.lifetime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** Operations on whole folders. */
public final class Folders {
  private Folders() {}

  /** Creates a temporary folder, in memory if there is room, where an fsync costs nothing. */
  public static Path createInMemory(String prefix) throws IOException {
    Path memory = Path.of("/dev/shm");
    return Files.isWritable(memory) && Files.getFileStore(memory).getUsableSpace() > 1L << 30
        ? Files.createTempDirectory(memory, prefix)
        : Files.createTempDirectory(prefix);
  }

  public static void copy(Path from, Path to) {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path path : all.toList()) {
        Files.copy(path, to.resolve(from.relativize(path)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static void delete(Path folder) {
    try (Stream<Path> all = Files.exists(folder) ? Files.walk(folder) : Stream.empty()) {
      for (Path path : all.toList().reversed()) {
        Files.delete(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The files of a folder whose names end with a suffix, sorted; none if it is missing. */
  static List<Path> list(Path folder, String suffix) {
    String[] names = Objects.requireNonNullElse(folder.toFile().list(), new String[0]);
    return Arrays.stream(names)
        .filter(it -> it.endsWith(suffix))
        .sorted()
        .map(folder::resolve)
        .toList();
  }

  /** Bytes as text with one character for each, so that they can be searched. */
  static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /** The content of a file as {@link #text}; empty if the file is missing. */
  public static String read(Path file) {
    try {
      return Files.exists(file) ? text(Files.readAllBytes(file)) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void write(Path file, String text) {
    try {
      Files.writeString(file, text, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a task in a new folder, which is in memory if possible, and deletes that. */
  static <T> T inTemporary(Function<Path, T> task) {
    // The simulation decides what a power cut takes, so real fsyncs would only cost time.
    Path root;
    try {
      root = createInMemory("lifetime");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    try {
      return task.apply(root);
    } finally {
      delete(root);
    }
  }
}
