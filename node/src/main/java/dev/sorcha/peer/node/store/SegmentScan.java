package dev.sorcha.peer.node.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the records of a segment without an index, as after a crash. A damaged record costs only
 * itself. A torn record at the end was promised to nobody.
 *
 * <p>Strangers choose the bodies, and a body may look like records. So the scan skips a damaged
 * record by its length. It searches for the next head only if several bytes of a head are damaged.
 */
final class SegmentScan {

  private static final Logger log = LoggerFactory.getLogger(SegmentScan.class);

  /**
   * At least two of the longest records with a body; contents of large transactions are shorter.
   */
  private static final int WINDOW = 4 << 20;

  private final FileChannel channel;
  private final Path file;
  private final long size;
  private final byte[] window;

  /** Offset of the window in the file, and its bytes. */
  private long at;

  private int length;

  SegmentScan(FileChannel channel, Path file) throws IOException {
    this.channel = channel;
    this.file = file;
    this.size = channel.size();
    this.window = new byte[(int) Math.min(WINDOW, size)];
  }

  /** Adds all intact records to an index; returns where the last one ends. */
  long into(OpenIndex index) throws IOException {
    long end = 0;
    long place = 0;
    long damagedFrom = -1;
    long offset = 0;
    boolean isAtHead = true;
    while (offset + LogRecord.HEAD <= size) {
      Optional<LogRecord> record = record(offset, place);
      if (record.isEmpty()) {
        damagedFrom = damagedFrom < 0 ? offset : damagedFrom;
        int skipped = isAtHead ? repairedLength(offset) : 0;
        isAtHead = skipped > 0;
        offset += Math.max(1, skipped);
        continue;
      }
      if (damagedFrom >= 0) {
        log.error(
            "{}: {} bytes from {} are DAMAGED, with at least one transaction; others are not"
                + " affected: check the disk",
            file,
            offset - damagedFrom,
            damagedFrom);
        damagedFrom = -1;
      }
      isAtHead = true;
      place = record.get().place();
      index.add(SegmentEntry.of(record.get(), offset));
      offset += LogRecord.HEAD + record.get().content().length;
      end = offset;
    }
    return end;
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

  /** The record at this offset, if it is intact and follows the last place. */
  private Optional<LogRecord> record(long offset, long last) throws IOException {
    int bytes = LogRecord.length(window, show(offset, LogRecord.HEAD));
    return bytes == 0 || bytes > window.length || offset + bytes > size
        ? Optional.empty()
        : LogRecord.whole(window, show(offset, bytes), bytes).filter(it -> it.place() >= last);
  }

  /** Moves the window over some bytes of the file; returns where they begin in the window. */
  private int show(long offset, int count) throws IOException {
    if (offset < at || offset + count > at + length) {
      ByteBuffer bytes = ByteBuffer.wrap(window);
      DiskFiles.read(channel, bytes, offset);
      at = offset;
      length = bytes.position();
    }
    return (int) (offset - at);
  }
}
