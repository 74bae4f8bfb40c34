package dev.sorcha.peer.store.log;

import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The index of a segment, by order and by ID. It has the same bytes in memory and on disk. Any
 * thread may read it.
 *
 * <pre>
 *   entry = hash : 32, offset : 4, position - first : 4, size and flags : 4, crc32c : 4
 *   slot  = number of an entry + 1 : 4; a hash table, at most half full
 * </pre>
 */
abstract sealed class SegmentIndex permits OpenIndex, SealedIndex {

  static final int ENTRY = TxId.BYTES + 4 * Integer.BYTES;

  /** A checksum is wrong. The records can be read without the index. */
  static final class Damaged extends IOException {
    private static final long serialVersionUID = 1;
  }

  /** The lowest position of the segment. */
  final long first;

  final IdHasher hash;

  SegmentIndex(long first, IdHasher hash) {
    this.first = first;
    this.hash = hash;
  }

  /** Number of records. */
  abstract int count();

  /** Sums of all records. */
  abstract LogSums sums();

  /** The bytes of the entries from one number to another. */
  abstract ByteBuffer entries(int from, int to) throws IOException;

  abstract int slot(int number) throws IOException;

  /** Returns false only if the ID has no entry. It never reads the disk. */
  abstract boolean mightContain(TxId id);

  static int slotsFor(int count) {
    return Integer.highestOneBit(Math.max(count, 1)) * 4;
  }

  final void put(SegmentEntry entry, ByteBuffer out) {
    out.put(entry.id().toBytes())
        .putInt((int) entry.offset())
        .putInt((int) (entry.position() - first));
    out.putInt(entry.sizeBytes() | entry.flags() << LogRecord.SIZE_BITS);
    out.putInt(checksumOfEntry(out));
  }

  /** The checksum of the entry whose other bytes end at the position. */
  private static int checksumOfEntry(ByteBuffer bytes) {
    int length = ENTRY - Integer.BYTES;
    return LogRecord.checksum(
        bytes.array(), bytes.arrayOffset() + bytes.position() - length, length);
  }

  /** The entries from one number to another, in order. */
  final List<SegmentEntry> range(int from, int to) throws IOException {
    List<SegmentEntry> entries = new ArrayList<>(to - from);
    for (ByteBuffer bytes = entries(from, to); bytes.hasRemaining(); ) {
      TxId id = LogRecord.id(bytes);
      long offset = Integer.toUnsignedLong(bytes.getInt());
      long position = first + bytes.getInt();
      int size = bytes.getInt();
      if (checksumOfEntry(bytes) != bytes.getInt()) {
        throw new Damaged();
      }
      entries.add(
          new SegmentEntry(
              position,
              id,
              offset,
              size & (1 << LogRecord.SIZE_BITS) - 1,
              size >>> LogRecord.SIZE_BITS));
    }
    return entries;
  }

  final SegmentEntry entry(int number) throws IOException {
    return range(number, number + 1).getFirst();
  }

  /** The newest entry of a transaction: a returned body has a later slot than its first record. */
  Optional<SegmentEntry> find(TxId id) throws IOException {
    int slots = slotsFor(count());
    int home = (int) hash.first(id);
    SegmentEntry newest = null;
    for (int probed = 0; probed < slots; probed++) {
      int number = slot(home + probed & slots - 1);
      if (number == 0) {
        break;
      }
      SegmentEntry entry = entry(Math.clamp(number - 1, 0, count() - 1));
      newest = entry.id().equals(id) ? entry : newest;
    }
    return Optional.ofNullable(newest);
  }

  /** Number of records up to a position. */
  final int countThrough(long position) throws IOException {
    int low = 0;
    int high = count();
    // Few positions are left out, so the first two reads usually suffice.
    long guess = position - first + 1;
    for (int read = 0; low < high; read++) {
      int at = Math.clamp(guess, low, high - 1);
      if (entry(at).position() <= position) {
        low = at + 1;
      } else {
        high = at;
      }
      guess = read == 0 ? high - 1 : low + (high - low) / 2;
    }
    return low;
  }
}
