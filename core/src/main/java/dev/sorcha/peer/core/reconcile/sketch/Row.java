package dev.sorcha.peer.core.reconcile.sketch;

import java.util.Arrays;

/**
 * The first coded symbols of a set, and its short IDs. A row can be extended without changing its
 * symbols. It takes 13 bytes per ID and 12 per symbol.
 */
final class Row {

  /** The number of IDs that are processed together, so that their computations overlap. */
  private static final int BLOCK = 256;

  private long[] ids;

  /**
   * The steps that each ID has made, without a sign. It makes about 43 in the longest row; the
   * chance of 256 is far below that of one in all 64-bit IDs.
   */
  private byte[] steps;

  private int[] nextSymbols;
  private int size;

  private long[] sums = {};
  private int[] checks = {};

  Row(int expected) {
    ids = new long[expected];
    steps = new byte[expected];
    nextSymbols = new int[expected];
  }

  int length() {
    return sums.length;
  }

  int size() {
    return size;
  }

  long id(int index) {
    return ids[index];
  }

  long sum(int symbolIndex) {
    return sums[symbolIndex];
  }

  int check(int symbolIndex) {
    return checks[symbolIndex];
  }

  /** Adds or removes an ID at all its positions: both are the same operation. */
  void toggle(long id) {
    if (size == ids.length) {
      int room = Math.max(16, size * 2);
      ids = Arrays.copyOf(ids, room);
      steps = Arrays.copyOf(steps, room);
      nextSymbols = Arrays.copyOf(nextSymbols, room);
    }
    ids[size] = id;
    steps[size] = 0;
    nextSymbols[size] = 0;
    while (nextSymbols[size] < sums.length) {
      step(size);
    }
    size++;
  }

  /** Extends the row. */
  void extend(int length) {
    sums = Arrays.copyOf(sums, length);
    checks = Arrays.copyOf(checks, length);
    int[] inside = new int[BLOCK];
    for (int from = 0; from < size; from += BLOCK) {
      int count = Math.min(BLOCK, size - from);
      for (int i = 0; i < count; i++) {
        inside[i] = from + i;
      }
      for (count = keepInside(inside, count); count > 0; count = keepInside(inside, count)) {
        for (int i = 0; i < count; i++) {
          step(inside[i]);
        }
      }
    }
  }

  /** Keeps the IDs whose next position is in the row, without a branch. Returns their number. */
  private int keepInside(int[] indexes, int count) {
    int kept = 0;
    for (int i = 0; i < count; i++) {
      int index = indexes[i];
      indexes[kept] = index;
      kept += (nextSymbols[index] - sums.length) >>> 31;
    }
    return kept;
  }

  /** Adds or removes a sum of IDs at one position. */
  void toggle(int symbolIndex, long sum, int check) {
    sums[symbolIndex] ^= sum;
    checks[symbolIndex] ^= check;
  }

  /** Toggles an ID at its next position, and finds the one after it. */
  private void step(int index) {
    long id = ids[index];
    int symbolIndex = nextSymbols[index];
    toggle(symbolIndex, id, SymbolIndexes.check(id));
    int made = Byte.toUnsignedInt(++steps[index]);
    nextSymbols[index] = SymbolIndexes.after(symbolIndex, SymbolIndexes.stepped(id, made));
  }
}
