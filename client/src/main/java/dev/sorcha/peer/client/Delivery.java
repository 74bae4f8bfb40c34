package dev.sorcha.peer.client;

import java.util.Optional;

/** A transaction at its place in the node's order. */
public final class Delivery {

  private final long sequence;
  private final String hash;
  private final byte[] bytes;
  private final Optional<Gap> gap;

  Delivery(long sequence, String hash, byte[] bytes) {
    this(sequence, hash, bytes, Optional.empty());
  }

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

  /** Returns the SHA-256 of the bytes, 64 lower-case hex digits. It tells repetitions apart. */
  public String hash() {
    return hash;
  }

  /**
   * Returns the bytes of the transaction, without a copy. The array is empty if they were deleted
   * everywhere before this reader came, which only follows a suspension.
   */
  public byte[] bytes() {
    return bytes;
  }

  /** Whether the bytes are there. */
  public boolean hasBytes() {
    return bytes.length > 0;
  }

  /** Returns the gap that the reader passed before this transaction. Usually empty. */
  public Optional<Gap> gap() {
    return gap;
  }

  /** Returns this delivery with another gap, or with none. */
  Delivery after(Optional<Gap> passed) {
    return new Delivery(sequence, hash, bytes, passed);
  }

  @Override
  public String toString() {
    return sequence + " " + hash + " (" + bytes.length + " bytes)";
  }
}
