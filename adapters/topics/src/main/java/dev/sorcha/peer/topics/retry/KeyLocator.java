package dev.sorcha.peer.topics.retry;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/**
 * Says which blocks may have a key, so that a new key needs no read from the disk. It takes under
 * six bytes for each key.
 *
 * <p>It is a series of hash tables with linear probing, each for consecutive blocks. A slot has 20
 * bits of the key and the block's place in its table. Nothing is removed from a table: it is
 * dropped with its last block.
 */
final class KeyLocator {
  private static final int BLOCK_MASK = (1 << 12) - 1;
  private static final int MIN_SLOTS = 1 << 10;

  /** With its header, the array stays below 4 MiB, and so wastes no region of the heap. */
  private static final int MAX_SLOTS = 1_048_000;

  private static final class Table {
    final int[] slots;
    final long firstBlock;
    long lastBlock;
    int size;

    Table(int capacity, long firstBlock) {
      this.slots = new int[capacity];
      this.firstBlock = firstBlock;
    }

    boolean hasRoomFor(long block) {
      return size < slots.length / 4 * 3 && block - firstBlock <= BLOCK_MASK;
    }

    int after(int slot) {
      return slot + 1 == slots.length ? 0 : slot + 1;
    }
  }

  private final ArrayDeque<Table> tables = new ArrayDeque<>();
  private final long multiplier;

  /** The seed keeps an application from choosing keys that crowd one part of a table. */
  KeyLocator(long seed) {
    this.multiplier = seed | 1;
  }

  /**
   * Adds a key of the newest block.
   *
   * @param keys the number of all keys, by which a new table is sized
   */
  void add(UUID id, long block, int keys) {
    if (tables.isEmpty() || !tables.getLast().hasRoomFor(block)) {
      tables.add(new Table(Math.clamp(keys, MIN_SLOTS, MAX_SLOTS), block));
    }
    Table table = tables.getLast();
    int at = firstSlot(id, table);
    while (table.slots[at] != 0) {
      at = table.after(at);
    }
    table.slots[at] = tag(id) | (int) (block - table.firstBlock);
    table.lastBlock = block;
    table.size++;
  }

  /** Returns all blocks that have the key, and rarely another or a deleted one, newest first. */
  List<Long> candidates(UUID id) {
    List<Long> blocks = new ArrayList<>();
    int tag = tag(id);
    for (Table table : tables) {
      for (int at = firstSlot(id, table); table.slots[at] != 0; at = table.after(at)) {
        if ((table.slots[at] & ~BLOCK_MASK) == tag) {
          blocks.add(table.firstBlock + (table.slots[at] & BLOCK_MASK));
        }
      }
    }
    blocks.sort(Comparator.reverseOrder());
    return blocks;
  }

  void dropThrough(long block) {
    tables.removeIf(table -> table.lastBlock <= block);
  }

  private int firstSlot(UUID id, Table table) {
    return (int)
        Math.unsignedMultiplyHigh(id.getMostSignificantBits() * multiplier, table.slots.length);
  }

  /** Never 0, which marks a free slot. */
  private static int tag(UUID id) {
    int tag = (int) id.getLeastSignificantBits() & ~BLOCK_MASK;
    return tag == 0 ? ~BLOCK_MASK : tag;
  }
}
