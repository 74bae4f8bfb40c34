package dev.sorcha.peer.store.log;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.model.TxId;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * The newest transactions of the log, oldest first, in a ring. Each takes 36 bytes; as an object it
 * takes twice as many, and a start would need them all at a time.
 */
final class NewestIds extends AbstractList<Announcement> implements RandomAccess {

  private static final int BYTES = TxId.BYTES + Integer.BYTES;

  private final int capacity;
  private final ByteBuffer ring;
  private long appended;

  NewestIds(int capacity) {
    this.capacity = capacity;
    this.ring = ByteBuffer.allocate(capacity * BYTES);
  }

  /** Adds the newest one; in a full list it replaces the oldest. */
  void append(SegmentEntry entry) {
    at(appended++).put(entry.id().toBytes()).putInt(entry.sizeBytes());
  }

  @Override
  public Announcement get(int index) {
    ByteBuffer at = at(appended - size() + Objects.checkIndex(index, size()));
    return new Announcement(LogRecord.id(at), at.getInt());
  }

  private ByteBuffer at(long number) {
    return ring.slice((int) (number % capacity) * BYTES, BYTES);
  }

  @Override
  public int size() {
    return (int) Math.min(appended, capacity);
  }
}
