package dev.sorcha.peer.node.embed;

import java.util.Optional;

/** A transaction at its place in the node's order. */
public final class Delivery {

  private final long sequence;
  private final String hash;
  private final byte[] bytes;
  private final Optional<Gap> gap;

  Delivery(long sequence, String hash, byte[] bytes, Optional<Gap> gap) {
    this.gap = gap;
    this.sequence = sequence;
    this.hash = hash;
    this.bytes = bytes;
  }

  /**
   * Returns the cursor after this transaction. It rises, may skip numbers, and belongs to one node.
   */
  public long sequence() {
    return sequence;
  }

  /** Returns the SHA-256 of the bytes, 64 lower-case hex digits. */
  public String hash() {
    return hash;
  }

  /** Returns the bytes of the transaction. The array belongs to the caller. */
  public byte[] bytes() {
    return bytes;
  }

  /** Returns the gap before this transaction, in which the node may lack some. Usually empty. */
  public Optional<Gap> gap() {
    return gap;
  }

  @Override
  public String toString() {
    return sequence + " " + hash + " (" + bytes.length + " bytes)";
  }
}
