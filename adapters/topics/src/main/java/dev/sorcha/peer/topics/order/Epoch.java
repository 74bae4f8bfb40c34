package dev.sorcha.peer.topics.order;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The delivered numbers of one epoch of a strand. */
final class Epoch {

  /** Beyond this number, the oldest holes merge. A replay in between is then late, not reused. */
  private static final int MAX_HOLES = 16;

  /** The last number of each undelivered range below the highest, by its first. */
  private final TreeMap<Long, Long> holes = new TreeMap<>();

  private long highest;
  private long lastTime;

  /** The highest number that was delivered or given up. */
  long highest() {
    return highest;
  }

  /** When the origin signed that number. */
  long lastTime() {
    return lastTime;
  }

  boolean hasDelivered() {
    return holes.getOrDefault(1L, 0L) < highest;
  }

  /** Gives up the undelivered numbers up to one that was signed at a time. */
  void skipThrough(long number, long time) {
    if (number > highest) {
      addHole(highest + 1, number);
      highest = number;
      lastTime = time;
    }
  }

  /** Records delivered numbers. Returns false if any of them was delivered before. */
  boolean add(long first, long last, long time) {
    if (first > highest) {
      addHole(highest + 1, first - 1);
      highest = last;
      lastTime = time;
      return true;
    }
    highest = Math.max(highest, last);
    Map.Entry<Long, Long> hole = holes.floorEntry(first);
    if (hole == null || hole.getValue() < last) {
      return false;
    }
    holes.remove(hole.getKey());
    addHole(hole.getKey(), first - 1);
    addHole(last + 1, hole.getValue());
    return true;
  }

  private void addHole(long first, long last) {
    if (first <= last) {
      holes.put(first, last);
    }
    if (holes.size() > MAX_HOLES) {
      long lowest = holes.pollFirstEntry().getKey();
      holes.put(lowest, holes.pollFirstEntry().getValue());
    }
  }

  /** The ranges between the holes. If a hole ends the epoch, an empty range follows it. */
  List<NumberRange> delivered(long id) {
    List<NumberRange> ranges = new ArrayList<>();
    long next = 1;
    for (Map.Entry<Long, Long> hole : holes.entrySet()) {
      if (next < hole.getKey()) {
        ranges.add(new NumberRange(id, next, hole.getKey() - 1));
      }
      next = hole.getValue() + 1;
    }
    ranges.add(new NumberRange(id, next, highest));
    return ranges;
  }

  int encodedBytes() {
    return 2 * Long.BYTES * (1 + holes.size()) + Short.BYTES + 1;
  }

  /** The two zero bytes held flags in version 1 of the index. */
  void writeTo(ByteBuffer out) {
    out.putLong(highest).putLong(lastTime).putShort((short) 0).put((byte) holes.size());
    holes.forEach((first, last) -> out.putLong(first).putLong(last));
  }

  static Epoch readFrom(ByteBuffer in) {
    Epoch epoch = new Epoch();
    epoch.highest = in.getLong();
    epoch.lastTime = in.getLong();
    in.getShort();
    for (int holes = in.get(); holes > 0; holes--) {
      epoch.addHole(in.getLong(), in.getLong());
    }
    return epoch;
  }
}
