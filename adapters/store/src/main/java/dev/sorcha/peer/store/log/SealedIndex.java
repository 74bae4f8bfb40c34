package dev.sorcha.peer.store.log;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.disk.BadBlocks;
import dev.sorcha.peer.store.disk.DiskFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.Optional;

/**
 * The index of a complete segment, behind its records in the same file. Only a Bloom filter is in
 * memory.
 *
 * <pre>
 *   file = …, all entries, all slots, the filter, sums, magic number, first position, key of the hashes, end of
 *          the records, number of records, words of the filter, crc32c of the slots, crc32c from the filter on
 * </pre>
 *
 * <p>The filter has 20 bits per ID and five hashes, so it errs for less than one new ID in a
 * thousand. Older files have 32 bits and the first three of the hashes.
 */
public final class SealedIndex extends SegmentIndex {

  private static final int FILTER_BITS = 20;
  private static final int HASHES = 5;
  private static final int OLDER_HASHES = 3;
  private static final long MAGIC = 0x5350_6c6f_6731_0a00L; // SPlog1
  private static final int FOOTER = 6 * Long.BYTES + LogSums.BYTES + 2 * Integer.BYTES;

  private record Footer(
      LogSums sums,
      long magic,
      long first,
      long key,
      long end,
      int count,
      int words,
      long slotsSum) {

    static Footer read(ByteBuffer in) {
      return new Footer(
          LogSums.read(in),
          in.getLong(),
          in.getLong(),
          in.getLong(),
          in.getLong(),
          in.getInt(),
          in.getInt(),
          in.getLong());
    }

    void put(ByteBuffer out) {
      sums.put(out);
      out.putLong(magic).putLong(first).putLong(key).putLong(end);
      out.putInt(count).putInt(words).putLong(slotsSum);
    }

    long slotsAt() {
      return end + (long) count * ENTRY;
    }

    long filterAt() {
      return slotsAt() + (long) slotsFor(count) * Integer.BYTES;
    }
  }

  private final FileChannel channel;
  private final Footer footer;
  private final long[] filter;
  private final int hashes;
  private final double rate;
  private volatile boolean areSlotsChecked;

  private SealedIndex(FileChannel channel, Footer footer, long[] filter) {
    super(footer.first(), new IdHasher(footer.key()));
    this.channel = channel;
    this.footer = footer;
    this.filter = filter;
    // A filter for few IDs has bits to spare, and three hashes suffice.
    this.hashes = filter.length * 64L > footer.count() * (FILTER_BITS + 8L) ? OLDER_HASHES : HASHES;
    this.rate =
        Math.pow(Arrays.stream(filter).map(Long::bitCount).sum() / (filter.length * 64.0), hashes);
  }

  /** Writes an index behind the records, which end at this offset. */
  static SealedIndex write(FileChannel channel, OpenIndex from, long end) throws IOException {
    int count = from.count();
    long[] filter = new long[Math.max(1, Math.ceilDiv(count * FILTER_BITS, 64))];
    for (int number = 0; number < count; number++) {
      TxId id = from.id(number);
      long start = from.hash.first(id);
      long step = from.hash.second(id);
      for (int i = 0; i < HASHES; i++) {
        long bit = bit(start + i * step, filter);
        filter[(int) (bit >> 6)] |= 1L << bit;
      }
    }
    ByteBuffer slots = from.slots();
    long slotsSum = checksum(slots, slots.limit());
    Footer footer =
        new Footer(
            from.sums(), MAGIC, from.first, from.hash.key(), end, count, filter.length, slotsSum);
    ByteBuffer rest = ByteBuffer.allocate(filter.length * Long.BYTES + FOOTER);
    rest.asLongBuffer().put(filter);
    footer.put(rest.position(filter.length * Long.BYTES));
    rest.putLong(checksum(rest, rest.position()));
    DiskFiles.write(channel, from.entries(0, count), end);
    DiskFiles.write(channel, slots, footer.slotsAt());
    channel.truncate(DiskFiles.drain(channel, rest, footer.filterAt()));
    return new SealedIndex(channel, footer, filter);
  }

  private static long checksum(ByteBuffer bytes, int length) {
    return Integer.toUnsignedLong(LogRecord.checksum(bytes.array(), bytes.arrayOffset(), length));
  }

  /** Opens the index of a file; empty if the segment was not completed, or the index is damaged. */
  static Optional<SealedIndex> open(FileChannel channel, long first) throws IOException {
    long size = channel.size();
    Footer footer = Footer.read(BadBlocks.read(channel, Math.max(0, size - FOOTER), FOOTER));
    long length = (long) footer.words() * Long.BYTES + FOOTER;
    if (footer.magic() != MAGIC
        || footer.first() != first
        || footer.count() < 0
        || footer.words() < 1
        || footer.end() < 0
        || footer.filterAt() + length != size) {
      return Optional.empty();
    }
    ByteBuffer rest = BadBlocks.read(channel, footer.filterAt(), (int) length);
    long[] filter = new long[footer.words()];
    rest.asLongBuffer().get(filter);
    int summed = rest.limit() - Long.BYTES;
    return rest.getLong(summed) == checksum(rest, summed)
        ? Optional.of(new SealedIndex(channel, footer, filter))
        : Optional.empty();
  }

  /** The same index in a copy of the file. */
  SealedIndex in(FileChannel copy) {
    return new SealedIndex(copy, footer, filter);
  }

  /** Whether the file still has this footer, filter and slots. Entries have their own checksums. */
  boolean isIntact() throws IOException {
    return open(channel, first).filter(it -> it.footer.equals(footer)).isPresent()
        && areSlotsIntact();
  }

  private boolean areSlotsIntact() throws IOException {
    int length = slotsFor(count()) * Integer.BYTES;
    return checksum(BadBlocks.read(channel, footer.slotsAt(), length), length) == footer.slotsSum();
  }

  /** Where the records end. */
  long end() {
    return footer.end();
  }

  /** Estimated share of unknown IDs that cost a read from disk. */
  double falsePositiveRate() {
    return rate;
  }

  @Override
  int count() {
    return footer.count();
  }

  @Override
  LogSums sums() {
    return footer.sums();
  }

  @Override
  ByteBuffer entries(int from, int to) throws IOException {
    return BadBlocks.read(channel, end() + (long) from * ENTRY, (to - from) * ENTRY);
  }

  @Override
  int slot(int number) throws IOException {
    ByteBuffer slot = ByteBuffer.allocate(Integer.BYTES);
    if (!BadBlocks.read(channel, slot, footer.slotsAt() + number * 4L)) {
      // A slot has no checksum of its own, and zeros would say that the ID is unknown.
      throw new Damaged();
    }
    return slot.getInt(0);
  }

  @Override
  boolean mightContain(TxId id) {
    long start = hash.first(id);
    long step = hash.second(id);
    for (int i = 0; i < hashes; i++) {
      long bit = bit(start + i * step, filter);
      if ((filter[(int) (bit >> 6)] & 1L << bit) == 0) {
        return false;
      }
    }
    return true;
  }

  /** The bit of a filter that a hash selects. */
  private static long bit(long hashed, long[] filter) {
    return Long.remainderUnsigned(hashed, filter.length * 64L);
  }

  @Override
  Optional<SegmentEntry> find(TxId id) throws IOException {
    if (!mightContain(id)) {
      return Optional.empty();
    }
    Optional<SegmentEntry> found = super.find(id);
    // The filter has the ID and the slots do not: once in a thousand unknown IDs, or after damage.
    if (found.isEmpty() && !areSlotsChecked) {
      if (!areSlotsIntact()) {
        throw new Damaged();
      }
      areSlotsChecked = true;
    }
    return found;
  }
}
