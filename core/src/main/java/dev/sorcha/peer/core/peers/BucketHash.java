package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.model.SipHash;

/**
 * A keyed hash of texts. Without the key, an attacker cannot predict the bucket of a peer, and so
 * cannot choose addresses that share one.
 */
final class BucketHash {

  private final long k0;
  private final long k1;

  /**
   * @param key 64 secret bits, spread over the 128 bits that the function takes; enough against an
   *     attacker that sees no output
   */
  BucketHash(long key) {
    this.k0 = key;
    this.k1 = Long.rotateLeft(key, 32) ^ 0x9e3779b97f4a7c15L;
  }

  /** A number of 0 to {@code bound - 1} for this text and this salt. */
  int of(String text, int salt, int bound) {
    return (int) Long.remainderUnsigned(hash(text, salt), bound);
  }

  private long hash(String text, int salt) {
    // The salt is the first word. Then come words of four characters, then the length.
    long[] words = new long[(text.length() + 3) / 4 + 2];
    words[0] = salt;
    for (int i = 0; i < text.length(); i++) {
      words[1 + i / 4] |= (long) text.charAt(i) << (16 * (i % 4));
    }
    words[words.length - 1] = ((long) text.length() << 56) | 0xff;
    return SipHash.hash(k0, k1, words);
  }
}
