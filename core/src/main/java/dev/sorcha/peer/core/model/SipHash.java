package dev.sorcha.peer.core.model;

/** SipHash-2-4 (Aumasson, Bernstein 2012), a keyed hash for tables that attackers can fill. */
public final class SipHash {

  private SipHash() {}

  /**
   * Hashes a message under a key of 128 bits.
   *
   * @param words the padded message, whose last word has its length
   */
  public static long hash(long k0, long k1, long... words) {
    long v0 = k0 ^ 0x736f6d6570736575L;
    long v1 = k1 ^ 0x646f72616e646f6dL;
    long v2 = k0 ^ 0x6c7967656e657261L;
    long v3 = k1 ^ 0x7465646279746573L;
    for (int index = 0; index <= words.length; index++) {
      boolean isFinal = index == words.length;
      long word = isFinal ? 0 : words[index];
      v3 ^= word;
      v2 ^= isFinal ? 0xff : 0;
      for (int rounds = isFinal ? 4 : 2; rounds > 0; rounds--) {
        v0 += v1;
        v2 += v3;
        v1 = Long.rotateLeft(v1, 13) ^ v0;
        v3 = Long.rotateLeft(v3, 16) ^ v2;
        v0 = Long.rotateLeft(v0, 32) + v3;
        v2 += v1;
        v1 = Long.rotateLeft(v1, 17) ^ v2;
        v3 = Long.rotateLeft(v3, 21) ^ v0;
        v2 = Long.rotateLeft(v2, 32);
      }
      v0 ^= word;
    }
    return v0 ^ v1 ^ v2 ^ v3;
  }
}
