package dev.sorcha.peer.base.exchange;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.ZipException;

/** The next bytes of a stream. They can be read several times before they are skipped. */
final class ReadBuffer {

  private static final int MIN = 256 << 10;

  /** Largest buffer that stays for the next record. */
  private static final int KEPT = 2 << 20;

  private final InputStream in;
  private byte[] bytes = new byte[MIN];
  private int from;
  private int to;
  private long skipped;
  private boolean ended;

  ReadBuffer(InputStream in) {
    this.in = in;
  }

  /**
   * Reads until this many bytes are here.
   *
   * @return false if the stream ends before. Damaged compressed data ends it, too
   */
  boolean has(int count) throws IOException {
    while (to - from < count) {
      if (ended) {
        return false;
      }
      makeRoom(count);
      try {
        int read = in.read(bytes, to, bytes.length - to);
        ended = read < 0;
        to += Math.max(read, 0);
      } catch (EOFException | ZipException damaged) {
        ended = true;
      }
    }
    return true;
  }

  /** Grows with the bytes that are here, not with a number that a file only claims. */
  private void makeRoom(int count) {
    int here = to - from;
    if (from > 0 && bytes.length - from < count) {
      System.arraycopy(bytes, from, bytes, 0, here);
      from = 0;
      to = here;
    }
    if (to == bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.min(bytes.length * 2, count));
    }
  }

  /** Position of the next byte in the stream. */
  long position() {
    return skipped;
  }

  /** Number of bytes that are here. */
  int size() {
    return to - from;
  }

  void skip(int count) {
    from += count;
    skipped += count;
    if (bytes.length > KEPT && size() <= MIN) {
      bytes = Arrays.copyOfRange(bytes, from, from + MIN);
      to -= from;
      from = 0;
    }
  }

  /** A copy of bytes that are here. */
  byte[] copy(int offset, int length) {
    return Arrays.copyOfRange(bytes, from + offset, from + offset + length);
  }

  /** The head of a record at the next byte, if there is a valid one. */
  Optional<RecordHead> head(long mark) {
    return RecordHead.read(bytes, from, mark);
  }

  /**
   * Skips at least one byte, up to the next valid head of a record.
   *
   * @param end position at which the search stops
   * @return false if the stream has ended before
   */
  boolean skipToHead(long mark, long end) throws IOException {
    byte first = (byte) (mark >>> 56);
    skip(1);
    while (has(RecordHead.BYTES)) {
      int last = from + (int) Math.min(size() - RecordHead.BYTES, end - skipped - 1);
      int at = from;
      while (at <= last && (bytes[at] != first || RecordHead.read(bytes, at, mark).isEmpty())) {
        at++;
      }
      skip(at - from);
      if (at <= last || skipped == end) {
        return true;
      }
    }
    skip(size());
    return false;
  }
}
