package dev.sorcha.peer.store.disk;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Reads files in which the disk may fail to read some blocks. A bad sector gives such an error, and
 * so does any corruption on a file system with checksums. These blocks are read as zeros, which no
 * checksum of the store accepts, so they are handled like any other damage.
 *
 * <p>A write to a part of such a block fails too, because the system must read the rest first. A
 * file is therefore {@linkplain #replace replaced by a copy} before it is repaired.
 */
public final class BadBlocks {

  /** The unit in which reads fail: a page of the system's cache. */
  public static final int BLOCK = 4_096;

  private static final int BUFFER = 1 << 16;

  private BadBlocks() {}

  /**
   * Fills a cleared buffer that has an array, unless the file ends first.
   *
   * @return whether all blocks were readable
   */
  public static boolean read(FileChannel file, ByteBuffer bytes, long at) throws IOException {
    if (tryRead(file, bytes, at)) {
      return true;
    }
    // One block fails the whole read, and must not cost the blocks around it.
    boolean isReadable = true;
    int limit = bytes.limit();
    long length = Math.min(limit, file.size() - at);
    for (int from = bytes.position(), to; from < length; from = to) {
      to = (int) Math.min(length, from + BLOCK - (at + from) % BLOCK);
      if (!tryRead(file, bytes.limit(to).position(from), at)) {
        Arrays.fill(bytes.array(), bytes.arrayOffset() + from, bytes.arrayOffset() + to, (byte) 0);
        bytes.position(to);
        isReadable = false;
      }
    }
    bytes.limit(limit);
    return isReadable;
  }

  /** Reads some bytes, with zeros where the file ends or cannot be read. */
  public static ByteBuffer read(FileChannel file, long at, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    read(file, bytes, at);
    return bytes.rewind();
  }

  private static boolean tryRead(FileChannel file, ByteBuffer bytes, long at)
      throws ClosedChannelException {
    try {
      DiskFiles.read(file, bytes, at);
      return true;
    } catch (ClosedChannelException closed) {
      throw closed;
    } catch (IOException unreadable) {
      return false;
    }
  }

  /** Whether a file has an unreadable block between two offsets; false if there is no such file. */
  public static boolean existIn(Path file, long from, long to) throws IOException {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (FileChannel channel = FileChannel.open(file)) {
      long end = Math.min(to, channel.size());
      for (long at = Math.max(0, from); at < end; at += BUFFER) {
        if (!read(channel, ByteBuffer.allocate((int) Math.min(BUFFER, end - at)), at)) {
          return true;
        }
      }
      return false;
    }
  }

  /**
   * Copies the first bytes of an open file into a new file, without flushing it.
   *
   * @return whether all blocks were readable
   */
  public static boolean copy(FileChannel from, long bytes, Path to) throws IOException {
    Input in = new Input(from);
    byte[] buffer = new byte[BUFFER];
    try (FileChannel copy = DiskFiles.openOrCreate(DiskFiles.create(to))) {
      for (long at = 0; at < bytes; ) {
        int count = in.read(buffer, 0, (int) Math.min(BUFFER, bytes - at));
        if (count < 0) {
          break;
        }
        at = DiskFiles.write(copy, ByteBuffer.wrap(buffer, 0, count), at);
      }
    }
    return in.wasReadable();
  }

  /** Puts a flushed copy of an open file at a path, in one step. */
  public static void replace(Path file, FileChannel source) throws IOException {
    Path draft = DiskFiles.beside(file, ".new");
    Files.deleteIfExists(draft);
    try {
      copy(source, source.size(), draft);
      DiskFiles.force(draft);
      DiskFiles.rename(draft, file);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /** The bytes of an open file from its start. Closing the stream leaves the file open. */
  public static final class Input extends InputStream {

    private final FileChannel file;
    private long position;
    private boolean wasReadable = true;

    public Input(FileChannel file) {
      this.file = file;
    }

    /** Whether all blocks so far were readable. */
    public boolean wasReadable() {
      return wasReadable;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int at, int length) throws IOException {
      ByteBuffer bytes = ByteBuffer.wrap(into, at, length).slice();
      wasReadable &= BadBlocks.read(file, bytes, position);
      position += bytes.position();
      return length > 0 && bytes.position() == 0 ? -1 : bytes.position();
    }
  }
}
