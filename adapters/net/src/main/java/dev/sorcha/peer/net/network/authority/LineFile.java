package dev.sorcha.peer.net.network.authority;

import dev.sorcha.peer.base.files.PrivateFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A file of ASCII lines in which a damaged or half-written line does not affect the others. */
final class LineFile {

  private LineFile() {}

  /** The unit in which reads fail: a page of the system's cache. */
  private static final int BLOCK = 4_096;

  /**
   * What a file contains.
   *
   * @param damaged the number of other lines, apart from a last one that was only half written
   */
  record Content<T>(List<T> intact, int damaged) {}

  /** Parses the lines of a file, if it exists. A block that the disk cannot read is damage too. */
  static <T> Content<T> read(Path file, Function<String, Optional<T>> parser) throws IOException {
    String text = text(file);
    List<String> lines = text.lines().toList();
    List<T> intact = new ArrayList<>();
    int damaged = 0;
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      Optional<T> parsed = parser.apply(line);
      boolean isTorn = i == lines.size() - 1 && !text.endsWith("\n") && line.indexOf(0) < 0;
      if (parsed.isPresent()) {
        intact.add(parsed.get());
      } else if (!isTorn) {
        damaged++;
      }
    }
    return new Content<>(intact, damaged);
  }

  private static String text(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a folder (move it away)");
    }
    StringBuilder text = new StringBuilder();
    try (FileChannel channel = FileChannel.open(file)) {
      long size = channel.size();
      for (long at = 0; at < size; at += BLOCK) {
        text.append(block(channel, at));
      }
    } catch (NoSuchFileException absent) {
      return "";
    }
    return text.toString();
  }

  private static CharSequence block(FileChannel channel, long at) throws ClosedChannelException {
    ByteBuffer bytes = ByteBuffer.allocate(BLOCK);
    try {
      int count = 0;
      while (count >= 0 && bytes.hasRemaining()) {
        count = channel.read(bytes, at + bytes.position());
      }
    } catch (ClosedChannelException closed) {
      throw closed;
    } catch (IOException unreadable) {
      return "\n\0\n";
    }
    // Every byte is valid in this encoding, so damage cannot make the whole file unreadable.
    return StandardCharsets.ISO_8859_1.decode(bytes.flip());
  }

  /** Replaces the file in one step, which also leaves its bad blocks behind. */
  static void replace(Path file, List<String> lines) throws IOException {
    PrivateFile.write(file, lines.stream().map(one -> one + "\n").collect(Collectors.joining()));
  }

  /** Appends lines and forces them to disk. */
  static void append(Path file, List<String> lines) throws IOException {
    if (lines.isEmpty()) {
      return;
    }
    long size;
    try (FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      size = channel.size();
      ByteBuffer last = ByteBuffer.allocate(1);
      boolean torn = size > 0 && channel.read(last, size - 1) == 1 && last.get(0) != '\n';
      ByteBuffer bytes =
          StandardCharsets.US_ASCII.encode((torn ? "\n" : "") + String.join("\n", lines) + "\n");
      channel.position(size);
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    }
    if (size == 0) {
      try (FileChannel folder =
          FileChannel.open(Objects.requireNonNull(file.toAbsolutePath().getParent()))) {
        folder.force(true);
      }
    }
  }
}
