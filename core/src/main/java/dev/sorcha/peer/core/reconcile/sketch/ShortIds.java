package dev.sorcha.peer.core.reconcile.sketch;

import dev.sorcha.peer.core.model.TxId;

/**
 * The 64-bit IDs of transactions in one round: SipHash-2-4 (Aumasson, Bernstein 2012) of the 32
 * bytes, under a key of 128 bits that one end draws for the round.
 *
 * <p>Two IDs with the same short ID hide each other, and IDs that fall on the same positions
 * prevent decoding. An attacker that mints transactions would have to find such IDs before the key
 * is drawn, and the next round has another key. The end that draws the key can find them, but harms
 * only itself.
 */
public final class ShortIds {

  /** The four words of an ID, and one for its length. */
  private static final int WORDS = 5;

  private final long k0;
  private final long k1;

  public ShortIds(long k0, long k1) {
    this.k0 = k0;
    this.k1 = k1;
  }

  /**
   * Returns the short ID. The state is in local variables, because a round hashes thousands of IDs
   * at once.
   */
  public long of(TxId id) {
    long v0 = k0 ^ 0x736f6d6570736575L;
    long v1 = k1 ^ 0x646f72616e646f6dL;
    long v2 = k0 ^ 0x6c7967656e657261L;
    long v3 = k1 ^ 0x7465646279746573L;
    for (int index = 0; index <= WORDS; index++) {
      boolean isFinal = index == WORDS;
      long word = word(id, index);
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

  /** Returns a word of the padded message, or zero after its end. */
  private static long word(TxId id, int index) {
    return switch (index) {
      case 0 -> Long.reverseBytes(id.a());
      case 1 -> Long.reverseBytes(id.b());
      case 2 -> Long.reverseBytes(id.c());
      case 3 -> Long.reverseBytes(id.d());
      case 4 -> (long) TxId.BYTES << 56;
      default -> 0;
    };
  }
}
