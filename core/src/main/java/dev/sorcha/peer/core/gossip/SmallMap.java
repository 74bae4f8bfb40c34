package dev.sorcha.peer.core.gossip;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An insertion-ordered map with a few entries, which it searches linearly.
 *
 * <p>Rationale: each announced transaction has two of them. One with a single entry takes 24 bytes;
 * a {@link java.util.LinkedHashMap} takes 180.
 */
final class SmallMap<K, V> {

  private static final Object[] EMPTY = {};

  /** The first entry; null in an empty map. */
  private @Nullable K firstKey;

  private @Nullable V firstValue;

  /** Further entries: keys at even places, each followed by its value. */
  private Object[] pairs = EMPTY;

  int size() {
    return isEmpty() ? 0 : 1 + pairs.length / 2;
  }

  boolean isEmpty() {
    return firstKey == null;
  }

  private int placeOf(K key) {
    for (int place = 0; place < pairs.length; place += 2) {
      if (pairs[place].equals(key)) {
        return place;
      }
    }
    return -1;
  }

  boolean containsKey(K key) {
    return key.equals(firstKey) || placeOf(key) >= 0;
  }

  @SuppressWarnings("unchecked")
  private K key(Object[] of, int place) {
    return (K) of[place];
  }

  @SuppressWarnings("unchecked")
  private V value(int place) {
    return (V) pairs[place + 1];
  }

  Optional<V> get(K key) {
    if (key.equals(firstKey)) {
      return Optional.ofNullable(firstValue);
    }
    int place = placeOf(key);
    return place < 0 ? Optional.empty() : Optional.of(value(place));
  }

  /** Sets the value of a key, which keeps its place if it is present. */
  void put(K key, V value) {
    if (isEmpty() || key.equals(firstKey)) {
      firstKey = key;
      firstValue = value;
      return;
    }
    int place = placeOf(key);
    if (place < 0) {
      place = pairs.length;
      pairs = Arrays.copyOf(pairs, place + 2);
      pairs[place] = key;
    }
    pairs[place + 1] = value;
  }

  void remove(K key) {
    boolean isFirst = key.equals(firstKey);
    if (isFirst && pairs.length == 0) {
      firstKey = null;
      firstValue = null;
    } else if (isFirst) {
      firstKey = key(pairs, 0);
      firstValue = value(0);
      removeAt(0);
    } else {
      removeAt(placeOf(key));
    }
  }

  private void removeAt(int place) {
    if (place >= 0) {
      Object[] left = Arrays.copyOf(pairs, pairs.length - 2);
      System.arraycopy(pairs, place + 2, left, place, left.length - place);
      pairs = left.length == 0 ? EMPTY : left;
    }
  }

  /** The keys at this moment, in the order of insertion. */
  List<K> keys() {
    K first = firstKey;
    Object[] further = pairs;
    int size = size();
    return new AbstractList<>() {
      @Override
      public K get(int index) {
        Objects.checkIndex(index, size);
        return index == 0 ? Objects.requireNonNull(first) : key(further, 2 * index - 2);
      }

      @Override
      public int size() {
        return size;
      }
    };
  }
}
