package dev.sorcha.peer.core.reconcile.sketch;

import dev.sorcha.peer.core.model.SipHash;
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

  private final long k0;
  private final long k1;

  public ShortIds(long k0, long k1) {
    this.k0 = k0;
    this.k1 = k1;
  }

  /** Returns the short ID. */
  public long of(TxId id) {
    return SipHash.hash(
        k0,
        k1,
        Long.reverseBytes(id.a()),
        Long.reverseBytes(id.b()),
        Long.reverseBytes(id.c()),
        Long.reverseBytes(id.d()),
        (long) TxId.BYTES << 56);
  }
}
