package dev.sorcha.peer.store.log;

import dev.sorcha.peer.core.model.TxId;

/**
 * A blocked Bloom filter in memory. All bits of an ID lie in one word, so a look-up reads memory
 * once. When it is full, it errs for about one unknown ID in a hundred.
 *
 * <p>One thread adds IDs. Others may ask at any time, because bits are never cleared.
 */
final class IdFilter {

  private static final int BITS_PER_ID = 12;
  private static final int HASHES = 5;
  private static final int BITS_PER_HASH = 6;

  private final IdHasher hasher = IdHasher.random();
  private final long[] words;

  IdFilter(int capacity) {
    words = new long[Math.toIntExact(Math.ceilDiv((long) capacity * BITS_PER_ID, Long.SIZE))];
  }

  void add(TxId id) {
    long hash = hasher.first(id);
    words[wordOf(hash)] |= bitsOf(hash);
  }

  /** Returns false only if the ID was never added. */
  boolean mightContain(TxId id) {
    long hash = hasher.first(id);
    long bits = bitsOf(hash);
    return (words[wordOf(hash)] & bits) == bits;
  }

  /** The high bits of a hash select the word, and the low ones the bits in it. */
  private int wordOf(long hash) {
    return (int) Math.unsignedMultiplyHigh(hash, words.length);
  }

  private static long bitsOf(long hash) {
    long bits = 0;
    for (int i = 0; i < HASHES; i++) {
      bits |= 1L << (hash >>> (i * BITS_PER_HASH));
    }
    return bits;
  }
}
