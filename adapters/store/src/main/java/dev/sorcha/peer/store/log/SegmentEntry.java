package dev.sorcha.peer.store.log;

import dev.sorcha.peer.core.model.TxId;

/**
 * The location of a {@link LogRecord} in the file of its segment.
 *
 * @param position of the record in the log
 * @param offset where the record begins in the file
 * @param flags of the record
 */
public record SegmentEntry(long position, TxId id, long offset, int sizeBytes, int flags) {

  public static SegmentEntry of(LogRecord head, long offset) {
    return new SegmentEntry(head.position(), head.id(), offset, head.sizeBytes(), head.flags());
  }

  public boolean is(int flag) {
    return (flags & flag) != 0;
  }

  /** Whether a record that was read at the offset is the one that belongs there. */
  boolean describes(LogRecord record) {
    return record.position() == position && record.id().equals(id);
  }

  public int recordBytes() {
    return LogRecord.HEAD + LogRecord.contentBytes(sizeBytes, flags);
  }
}
