package dev.sorcha.peer.store.log;

import dev.sorcha.peer.store.disk.BadBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Optional;

/**
 * Finds the records in a file without the help of an index. A damaged record costs only itself.
 *
 * <p>Strangers choose the bodies, and a body may look like records. So the scan skips a damaged
 * record by its length. It searches for the next head only if several bytes of a head are damaged.
 */
public final class SegmentScan {

  /** Receives the intact records of a scan. */
  public interface Visitor {

    /**
     * Receives the next record.
     *
     * @param followsDamage whether unreadable bytes precede the record
     */
    void onRecord(LogRecord record, long offset, boolean followsDamage) throws IOException;
  }

  /**
   * At least two of the longest records with a body; contents of large transactions are shorter.
   */
  private static final int WINDOW = 4 << 20;

  private final FileChannel channel;
  private final long size;
  private final byte[] window;

  /** Offset of the window in the file, and its bytes. */
  private long at;

  private int length;
  private boolean wasReadable = true;

  public SegmentScan(FileChannel channel) throws IOException {
    this.channel = channel;
    this.size = channel.size();
    this.window = new byte[(int) Math.min(WINDOW, size)];
  }

  /**
   * Visits the intact records between two offsets whose positions ascend within a range.
   *
   * @return where the last of them ends; {@code from} if there is none
   */
  public long visit(long from, long to, Horizon.Range positions, Visitor visitor)
      throws IOException {
    long end = from;
    long position = positions.after();
    long offset = from;
    boolean isAtHead = true;
    while (offset + LogRecord.HEAD <= Math.min(to, size)) {
      LogRecord record = record(offset).orElse(null);
      long next = record == null ? offset : offset + LogRecord.HEAD + record.content().length;
      if (record == null
          || record.position() <= position
          || !positions.has(record.position())
          || next > to) {
        int skipped = isAtHead ? repairedLength(offset) : 0;
        isAtHead = skipped > 0;
        offset += Math.max(1, skipped);
        continue;
      }
      visitor.onRecord(record, offset, offset > end);
      isAtHead = true;
      position = record.position();
      offset = next;
      end = next;
    }
    return end;
  }

  /** Whether the disk has read all blocks so far. */
  boolean wasReadable() {
    return wasReadable;
  }

  /** Whether a record extends beyond an offset. Checks only heads. */
  boolean passes(long end) throws IOException {
    long offset = 0;
    while (offset <= end && offset + LogRecord.HEAD <= size) {
      int bytes = repairedLength(offset);
      if (bytes == 0) {
        break;
      }
      offset += bytes;
    }
    return offset > end;
  }

  /** The length of a record whose head has at most one wrong byte; otherwise 0. */
  private int repairedLength(long offset) throws IOException {
    int from = show(offset, LogRecord.HEAD);
    int bytes = LogRecord.length(window, from);
    for (int i = from; bytes == 0 && i < from + LogRecord.HEAD; i++) {
      byte found = window[i];
      for (int value = 0; bytes == 0 && value < 256; value++) {
        window[i] = (byte) value;
        bytes = LogRecord.length(window, from);
      }
      window[i] = found;
    }
    return bytes;
  }

  /** The record at this offset, if it is intact. */
  Optional<LogRecord> record(long offset) throws IOException {
    int bytes =
        offset + LogRecord.HEAD > size ? 0 : LogRecord.length(window, show(offset, LogRecord.HEAD));
    return bytes == 0 || bytes > window.length || offset + bytes > size
        ? Optional.empty()
        : LogRecord.whole(window, show(offset, bytes), bytes);
  }

  /** Moves the window over some bytes of the file; returns where they begin in the window. */
  private int show(long offset, int count) throws IOException {
    if (offset < at || offset + count > at + length) {
      ByteBuffer bytes = ByteBuffer.wrap(window);
      wasReadable &= BadBlocks.read(channel, bytes, offset);
      at = offset;
      length = bytes.position();
    }
    return (int) (offset - at);
  }
}
