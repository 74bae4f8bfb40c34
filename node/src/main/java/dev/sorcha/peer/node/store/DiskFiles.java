package dev.sorcha.peer.node.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Complete reads, writes and copies of files. */
final class DiskFiles {

  private DiskFiles() {}

  /** Fills a cleared buffer; returns false if the file ends first. */
  static boolean read(FileChannel file, ByteBuffer bytes, long at) throws IOException {
    while (bytes.hasRemaining()) {
      if (file.read(bytes, at + bytes.position()) < 0) {
        return false;
      }
    }
    return true;
  }

  /** Writes the remaining bytes; returns the offset behind them. */
  static long write(FileChannel file, ByteBuffer bytes, long at) throws IOException {
    long position = at;
    while (bytes.hasRemaining()) {
      position += file.write(bytes, position);
    }
    return position;
  }

  /** Writes and clears a buffer that is being filled; returns the offset behind its bytes. */
  static long drain(FileChannel file, ByteBuffer buffer, long at) throws IOException {
    long end = write(file, buffer.flip(), at);
    buffer.clear();
    return end;
  }

  /** Creates a file that only its owner may read. */
  static Path create(Path file) throws IOException {
    return Files.createFile(
        file, DataDirectory.ownerOnly("rw-------", DataDirectory.folderOf(file)));
  }

  /** Copies into a new private file, and flushes it. */
  static Path copy(Path from, Path to) throws IOException {
    try (InputStream in = Files.newInputStream(from);
        OutputStream out = Files.newOutputStream(create(to), StandardOpenOption.WRITE)) {
      in.transferTo(out);
    }
    force(to);
    return to;
  }

  static void force(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
  }
}
