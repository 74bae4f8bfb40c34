package dev.sorcha.peer.core.model;

import java.security.MessageDigest;

/** Computes the ID of a transaction whose bytes arrive in parts, in order. */
public final class RunningHash {

  private final MessageDigest digest;

  public RunningHash() {
    digest = Sha256.newDigest();
  }

  private RunningHash(MessageDigest digest) {
    this.digest = digest;
  }

  /** Returns a hash that continues independently of this one. */
  RunningHash copy() {
    try {
      return new RunningHash((MessageDigest) digest.clone());
    } catch (CloneNotSupportedException unsupported) {
      throw new IllegalStateException("the provider of SHA-256 cannot copy a hash", unsupported);
    }
  }

  void add(byte[] bytes, int from, int to) {
    digest.update(bytes, from, to - from);
  }

  /** Adds the next chunk. */
  public void add(Chunk chunk) {
    digest.update(chunk.buffer());
  }

  /** The ID of all added bytes. May be called only once, at the end. */
  public TxId end() {
    return TxId.ofDigest(digest.digest());
  }
}
