package dev.sorcha.peer.store.log;

import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/** The index of the segment that is being written, in memory: some 60 bytes per record. */
final class OpenIndex extends SegmentIndex {

  /** Begins with 65 entries: doubling then fits a full segment and the group that exceeds it. */
  private ByteBuffer entries = ByteBuffer.allocate(65 * ENTRY);

  private int[] slots = new int[slotsFor(0)];

  /** The hash of each entry's ID, so that probing and growing need not decode entries. */
  private int[] hashes = new int[65];

  private LogSums sums = LogSums.NONE;

  OpenIndex(long first) {
    super(first, IdHasher.random());
  }

  synchronized void add(SegmentEntry entry) {
    if (!entries.hasRemaining()) {
      entries = ByteBuffer.allocate(2 * entries.capacity()).put(entries.flip());
      hashes = Arrays.copyOf(hashes, 2 * hashes.length);
    }
    put(entry, entries);
    sums = sums.plus(entry);
    int count = count();
    int placed = count - 1;
    hashes[placed] = (int) hash.first(entry.id());
    if (slots.length < slotsFor(count)) {
      slots = new int[slotsFor(count)];
      placed = 0;
    }
    while (placed < count) {
      int at = hashes[placed];
      while (slots[at & slots.length - 1] != 0) {
        at++;
      }
      slots[at & slots.length - 1] = ++placed;
    }
  }

  @Override
  synchronized boolean mightContain(TxId id) {
    int wanted = (int) hash.first(id);
    int mask = slots.length - 1;
    for (int at = wanted; slots[at & mask] != 0; at++) {
      if (hashes[slots[at & mask] - 1] == wanted) {
        return true;
      }
    }
    return false;
  }

  synchronized TxId id(int number) {
    return TxId.at(entries.array(), number * ENTRY);
  }

  /** The bytes of all slots. */
  synchronized ByteBuffer slots() {
    ByteBuffer bytes = ByteBuffer.allocate(slots.length * Integer.BYTES);
    bytes.asIntBuffer().put(slots);
    return bytes;
  }

  @Override
  synchronized int count() {
    return entries.position() / ENTRY;
  }

  @Override
  synchronized LogSums sums() {
    return sums;
  }

  @Override
  synchronized ByteBuffer entries(int from, int to) {
    return entries.slice(from * ENTRY, (to - from) * ENTRY);
  }

  @Override
  synchronized int slot(int number) {
    return slots[number];
  }

  @Override
  synchronized Optional<SegmentEntry> find(TxId id) throws IOException {
    return super.find(id);
  }
}
