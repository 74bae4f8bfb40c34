package dev.sorcha.peer.store.log;

import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * A set of positions in the log, kept as ranges, so that a lost segment takes a single entry. Not
 * thread-safe.
 */
public final class PositionSet {

  /** Separate ranges that the set can hold, in about 5 MB. */
  private static final int MAX_RANGES = 1 << 16;

  /** The last position of each range, by its first. */
  private final NavigableMap<Long, Long> ranges = new TreeMap<>();

  private long size;

  long size() {
    return size;
  }

  boolean has(long position) {
    Map.Entry<Long, Long> range = ranges.floorEntry(position);
    return range != null && range.getValue() >= position;
  }

  /** The lowest position after another. */
  public OptionalLong after(long position) {
    if (has(position + 1)) {
      return OptionalLong.of(position + 1);
    }
    Long next = ranges.higherKey(position);
    return next == null ? OptionalLong.empty() : OptionalLong.of(next);
  }

  /** Adds a position; returns false if the set has it already, or is full. */
  public boolean add(long position) {
    Map.Entry<Long, Long> before = ranges.floorEntry(position);
    boolean extendsRange = before != null && before.getValue() == position - 1;
    if (has(position) || (!extendsRange && ranges.size() >= MAX_RANGES)) {
      return false;
    }
    Long through = ranges.remove(position + 1);
    ranges.put(
        before != null && extendsRange ? before.getKey() : position,
        through == null ? position : through);
    size++;
    return true;
  }

  /** Removes a position; returns whether the set had it. */
  public boolean remove(long position) {
    Map.Entry<Long, Long> range = ranges.floorEntry(position);
    if (range == null || range.getValue() < position) {
      return false;
    }
    ranges.remove(range.getKey());
    if (range.getKey() < position) {
      ranges.put(range.getKey(), position - 1);
    }
    if (range.getValue() > position) {
      ranges.put(position + 1, range.getValue());
    }
    size--;
    return true;
  }
}
