package dev.sorcha.peer.client;

import java.util.Objects;

/** A transaction that the node stores only if its {@link Validator} accepts it. */
public final class Candidate {

  /** How a transaction has reached the node. */
  public enum Source {
    /** An application has submitted it to this node, and waits for the verdict. */
    SUBMITTED,
    /** It comes from a peer or an import, and may be old. */
    RECEIVED
  }

  private final String hash;
  private final byte[] bytes;
  private final Source source;

  Candidate(String hash, byte[] bytes, Source source) {
    this.hash = hash;
    this.bytes = bytes;
    this.source = Objects.requireNonNull(source);
  }

  /** Creates a candidate, for example to test a validator. It computes the hash. */
  public static Candidate of(byte[] bytes, Source source) {
    return new Candidate(Delivery.of(0, bytes).hash(), bytes, source);
  }

  /** Returns the SHA-256 of the bytes, 64 lower-case hex digits. */
  public String hash() {
    return hash;
  }

  /** Returns the bytes, without a copy. */
  public byte[] bytes() {
    return bytes;
  }

  /** Returns how the transaction has reached the node. */
  public Source source() {
    return source;
  }

  @Override
  public String toString() {
    return hash + " (" + bytes.length + " bytes)";
  }
}
