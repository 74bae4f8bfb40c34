package dev.sorcha.peer.store.log;

import java.io.IOException;
import java.util.Optional;

/** Reads the heads of consecutive records. Small records share one read of the file. */
final class HeadReader {

  private static final int READ_AHEAD = 32 << 10;

  private final Segment segment;
  private byte[] bytes = {};
  private long start;

  HeadReader(Segment segment) {
    this.segment = segment;
  }

  /** Returns the same as {@link Segment#head}. */
  Optional<LogRecord> head(SegmentEntry entry) throws IOException {
    if (entry.offset() < start || entry.offset() + LogRecord.HEAD > start + bytes.length) {
      start = entry.offset();
      bytes =
          segment.bytesAt(start, entry.recordBytes() < READ_AHEAD ? READ_AHEAD : LogRecord.HEAD);
    }
    return LogRecord.head(bytes, (int) (entry.offset() - start)).filter(entry::describes);
  }
}
