package dev.sorcha.peer.store.log;

import dev.sorcha.peer.core.model.TxId;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Two hashes of an ID, mixed with a secret: an attacker can choose the bytes behind an ID, but not
 * its slot in a table.
 */
record IdHasher(long key) {

  /** A simulation fixes the secret, which decides when a look-up first touches a damaged block. */
  static final ScopedValue<Long> FIXED_KEY = ScopedValue.newInstance();

  static IdHasher random() {
    return new IdHasher(FIXED_KEY.orElse(ThreadLocalRandom.current().nextLong()));
  }

  long first(TxId id) {
    return mix(mix(id.a() ^ key) + id.b());
  }

  /** An odd number. */
  long second(TxId id) {
    return mix(mix(id.c() ^ key) + id.d()) | 1;
  }

  /** The finalizer of SplitMix64. */
  private static long mix(long value) {
    long mixed = (value ^ value >>> 30) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
    return mixed ^ mixed >>> 31;
  }
}
