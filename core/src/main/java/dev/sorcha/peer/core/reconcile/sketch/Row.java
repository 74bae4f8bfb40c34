package dev.sorcha.peer.core.reconcile.sketch;

import java.util.Arrays;

/**
 * The first coded symbols of a set, and its short IDs. A row can be extended without changing its
 * symbols. It takes 13 bytes per ID and 12 per symbol.
 */
final class Row {

  private long[] ids;

  /**
   * The steps that each ID has made, without a sign. It makes about 43 in the longest row; the
   * chance of 256 is far below that of one in all 64-bit IDs.
   */
  private byte[] steps;

  private int[] places;
  private int size;

  private long[] sums = {};
  private int[] checks = {};

  Row(int expected) {
    ids = new long[expected];
    steps = new byte[expected];
    places = new int[expected];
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

  long sum(int place) {
    return sums[place];
  }

  int check(int place) {
    return checks[place];
  }

  /** Adds or removes an ID at all its positions: both are the same operation. */
  void toggle(long id) {
    if (size == ids.length) {
      int room = Math.max(16, size * 2);
      ids = Arrays.copyOf(ids, room);
      steps = Arrays.copyOf(steps, room);
      places = Arrays.copyOf(places, room);
    }
    ids[size] = id;
    steps[size] = 0;
    places[size] = 0;
    fall(size);
    size++;
  }

  /** Extends the row. */
  void extend(int length) {
    sums = Arrays.copyOf(sums, length);
    checks = Arrays.copyOf(checks, length);
    for (int index = 0; index < size; index++) {
      fall(index);
    }
  }

  /** Adds or removes a sum of IDs at one position. */
  void toggle(int place, long sum, int check) {
    sums[place] ^= sum;
    checks[place] ^= check;
  }

  private void fall(int index) {
    int place = places[index];
    if (place >= sums.length) {
      return;
    }
    long id = ids[index];
    int check = Places.check(id);
    int made = Byte.toUnsignedInt(steps[index]);
    while (place < sums.length) {
      sums[place] ^= id;
      checks[place] ^= check;
      made++;
      place = Places.after(place, Places.stepped(id, made));
    }
    steps[index] = (byte) made;
    places[index] = place;
  }
}
