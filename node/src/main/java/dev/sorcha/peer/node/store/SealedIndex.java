package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The index of a complete segment, behind its records in the same file. Only a Bloom filter is in
 * memory: 20 bits per record.
 *
 * <pre>
 *   record = hash : 32, offset : 4, place - first : 4, size and flags : 4, crc32c : 4
 *   slot   = number of a record + 1 : 4; a hash table, at most half full
 *   file   = …, all records, all slots, the filter, sums, magic number, first place, key of the hashes, end of
 *            the records, number of records, words of the filter, crc32c of the slots, crc32c from the filter on
 * </pre>
 *
 * <p>The filter has 20 bits per ID and five hashes, so it errs for less than one new ID in a
 * thousand. Older files have 32 bits and the first three of the hashes. Hashes are keyed: nobody
 * can choose IDs that all fall into one slot.
 */
final class SealedIndex implements SegmentIndex {

  private static final int ENTRY = TxId.BYTES + 4 * Integer.BYTES;
  private static final int FILTER_BITS = 20;
  private static final int HASHES = 5;
  private static final int OLDER_HASHES = 3;
  private static final long MAGIC = 0x5350_6c6f_6731_0a00L; // SPlog1
  private static final int FOOTER = 6 * Long.BYTES + LogSums.BYTES + 2 * Integer.BYTES;

  /** Slots per read. */
  private static final int PROBED = 16;

  private static final int BLOCK = 1 << 16;

  /** A checksum is wrong. The records can be read without the index. */
  static final class Damaged extends IOException {
    private static final long serialVersionUID = 1;

    Damaged() {
      super("the index of a segment is damaged");
    }
  }

  private final FileChannel channel;
  private final long first;
  private final KeyedHash hash;
  private final int count;
  private final long entriesAt;
  private final int slots;
  private final long[] filter;
  private final int hashes;
  private final LogSums sums;
  private final double rate;
  private final long slotsChecksum;
  private volatile boolean areSlotsChecked;

  private SealedIndex(
      FileChannel channel,
      long first,
      KeyedHash hash,
      int count,
      long entriesAt,
      long[] filter,
      LogSums sums,
      long slotsChecksum) {
    this.slotsChecksum = slotsChecksum;
    this.channel = channel;
    this.first = first;
    this.hash = hash;
    this.count = count;
    this.entriesAt = entriesAt;
    this.slots = slotsFor(count);
    this.filter = filter;
    // A filter for few IDs has bits to spare, and three hashes suffice.
    this.hashes = filter.length * 64L > count * (FILTER_BITS + 8L) ? OLDER_HASHES : HASHES;
    this.sums = sums;
    long set = 0;
    for (long word : filter) {
      set += Long.bitCount(word);
    }
    this.rate = Math.pow((double) set / (filter.length * 64L), hashes);
  }

  private static int slotsFor(int count) {
    return Integer.highestOneBit(Math.max(count, 1)) * 4;
  }

  /**
   * Writes the index behind the records.
   *
   * @param first lowest place of the segment
   * @param end where the records end
   */
  static SealedIndex write(FileChannel channel, long first, OpenIndex from, long end)
      throws IOException {
    int count = from.count();
    KeyedHash hash = from.hash();
    int[] slots = new int[slotsFor(count)];
    long[] filter = new long[Math.max(1, Math.ceilDiv(count * FILTER_BITS, 64))];
    ByteBuffer out = ByteBuffer.allocate(BLOCK);
    long at = end;
    for (int begin = 0; begin < count; begin += BLOCK / ENTRY) {
      int number = begin;
      for (SegmentEntry entry : from.range(begin, Math.min(count, begin + BLOCK / ENTRY))) {
        int begins = out.position();
        out.put(entry.id().toBytes()).putInt((int) entry.offset());
        out.putInt((int) (entry.place() - first));
        out.putInt(entry.sizeBytes() | entry.flags() << OpenIndex.SIZE_BITS);
        out.putInt((int) checksum(out, begins, out.position()));
        // A returned body comes later than its first record, and is found before it.
        int slot = (int) hash.first(entry.id()) & slots.length - 1;
        while (slots[slot] != 0) {
          slot = slot + 1 & slots.length - 1;
        }
        slots[slot] = ++number;
        set(filter, entry.id(), hash);
      }
      at = DiskFiles.drain(channel, out, at);
    }
    CRC32C slotsSum = new CRC32C();
    for (int begin = 0; begin < slots.length; begin += BLOCK / Integer.BYTES) {
      for (int i = begin; i < Math.min(slots.length, begin + BLOCK / Integer.BYTES); i++) {
        out.putInt(slots[i]);
      }
      slotsSum.update(out.duplicate().flip());
      at = DiskFiles.drain(channel, out, at);
    }
    ByteBuffer rest = ByteBuffer.allocate(filter.length * Long.BYTES + FOOTER);
    rest.asLongBuffer().put(filter);
    rest.position(filter.length * Long.BYTES);
    from.sums().put(rest);
    rest.putLong(MAGIC).putLong(first).putLong(hash.key()).putLong(end).putInt(count);
    rest.putInt(filter.length).putLong(slotsSum.getValue());
    rest.putLong(checksum(rest, 0, rest.position()));
    at = DiskFiles.drain(channel, rest, at);
    channel.truncate(at);
    return new SealedIndex(
        channel, first, hash, count, end, filter, from.sums(), slotsSum.getValue());
  }

  private static long checksum(ByteBuffer bytes, int from, int to) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate().limit(to).position(from));
    return crc.getValue();
  }

  /** Opens the index of a file; empty if the segment was not completed, or the index is damaged. */
  static Optional<SealedIndex> open(FileChannel channel, long first) throws IOException {
    long size = channel.size();
    if (size < FOOTER) {
      return Optional.empty();
    }
    ByteBuffer footer = read(channel, size - FOOTER, FOOTER);
    LogSums sums = LogSums.read(footer);
    long magic = footer.getLong();
    long named = footer.getLong();
    KeyedHash hash = new KeyedHash(footer.getLong());
    long end = footer.getLong();
    int count = footer.getInt();
    int words = footer.getInt();
    long slotsChecksum = footer.getLong();
    long length = count * (long) ENTRY + slotsFor(count) * 4L + words * 8L + FOOTER;
    if (magic != MAGIC || named != first || count < 0 || words < 1 || end + length != size) {
      return Optional.empty();
    }
    ByteBuffer rest = read(channel, size - FOOTER - words * 8L, words * Long.BYTES + FOOTER);
    long checksum = footer.getLong();
    if (checksum != checksum(rest, 0, rest.limit() - Long.BYTES)) {
      return Optional.empty();
    }
    long[] filter = new long[words];
    rest.asLongBuffer().get(filter);
    return Optional.of(
        new SealedIndex(channel, first, hash, count, end, filter, sums, slotsChecksum));
  }

  private static ByteBuffer read(FileChannel channel, long at, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    if (!DiskFiles.read(channel, bytes, at)) {
      throw new IOException("the file ends at " + channel.size() + " bytes");
    }
    return bytes.flip();
  }

  /** Where the records end. */
  long end() {
    return entriesAt;
  }

  @Override
  public int count() {
    return count;
  }

  @Override
  public LogSums sums() {
    return sums;
  }

  @Override
  public double falsePositiveRate() {
    return rate;
  }

  @Override
  public List<SegmentEntry> range(int from, int to) throws IOException {
    ByteBuffer bytes = read(channel, entriesAt + from * (long) ENTRY, (to - from) * ENTRY);
    List<SegmentEntry> entries = new ArrayList<>(to - from);
    byte[] digest = new byte[TxId.BYTES];
    while (bytes.hasRemaining()) {
      int begins = bytes.position();
      bytes.get(digest);
      long offset = Integer.toUnsignedLong(bytes.getInt());
      long place = first + bytes.getInt();
      int size = bytes.getInt();
      if ((int) checksum(bytes, begins, bytes.position()) != bytes.getInt()) {
        throw new Damaged();
      }
      entries.add(
          new SegmentEntry(
              place,
              TxId.ofDigest(digest),
              offset,
              size & (1 << OpenIndex.SIZE_BITS) - 1,
              size >>> OpenIndex.SIZE_BITS));
    }
    return entries;
  }

  @Override
  public Optional<SegmentEntry> find(TxId id) throws IOException {
    if (!mayHold(id)) {
      return Optional.empty();
    }
    long slotsAt = entriesAt + count * (long) ENTRY;
    int slot = (int) hash.first(id) & slots - 1;
    Optional<SegmentEntry> newest = Optional.empty();
    for (int probed = 0; probed < slots; probed += PROBED) {
      int most = Math.min(PROBED, slots - slot);
      ByteBuffer some = read(channel, slotsAt + slot * 4L, most * Integer.BYTES);
      while (some.hasRemaining()) {
        int number = some.getInt();
        if (number == 0) {
          if (newest.isEmpty()) {
            checkSlots();
          }
          return newest;
        }
        if (number > 0 && number <= count) {
          SegmentEntry entry = range(number - 1, number).getFirst();
          newest = entry.id().equals(id) ? Optional.of(entry) : newest;
        }
      }
      slot = slot + most & slots - 1;
    }
    return newest;
  }

  /**
   * Called if the filter has an ID and the slots do not: once in a thousand unknown IDs, or after
   * damage.
   */
  private void checkSlots() throws IOException {
    if (!areSlotsChecked) {
      CRC32C crc = new CRC32C();
      crc.update(read(channel, entriesAt + count * (long) ENTRY, slots * Integer.BYTES));
      if (crc.getValue() != slotsChecksum) {
        throw new Damaged();
      }
      areSlotsChecked = true;
    }
  }

  @Override
  public int countThrough(long place) throws IOException {
    int low = 0;
    int high = count;
    // Few places are left out, so the first two reads usually suffice.
    long guess = place - first + 1;
    for (int read = 0; low < high; read++) {
      int at = Math.clamp(guess, low, high - 1);
      if (range(at, at + 1).getFirst().place() <= place) {
        low = at + 1;
      } else {
        high = at;
      }
      guess = read == 0 ? high - 1 : low + (high - low) / 2;
    }
    return low;
  }

  private boolean mayHold(TxId id) {
    long at = hash.first(id);
    long step = hash.second(id);
    for (int i = 0; i < hashes; i++) {
      long bit = Long.remainderUnsigned(at, filter.length * 64L);
      if ((filter[(int) (bit >> 6)] & 1L << bit) == 0) {
        return false;
      }
      at += step;
    }
    return true;
  }

  private static void set(long[] filter, TxId id, KeyedHash hash) {
    long at = hash.first(id);
    long step = hash.second(id);
    for (int i = 0; i < HASHES; i++) {
      long bit = Long.remainderUnsigned(at, filter.length * 64L);
      filter[(int) (bit >> 6)] |= 1L << bit;
      at += step;
    }
  }
}
