package dev.sorcha.peer.client;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/** A transaction at its place in the node's order, or a {@linkplain #message message}. */
public final class Delivery {

  private static final byte[] ENVELOPE_PREFIX = {(byte) 0x89, 'S', 'O', 'R', 'C', 'H', 'A', 1};

  private final Optional<Message> message;
  private final long sequence;
  private final String hash;
  private final byte[] bytes;
  private final Optional<Gap> gap;
  private final Optional<String> from;
  private final Optional<Instant> receivedAt;
  private final boolean isRetry;
  private final boolean followsMove;
  private final long rewoundAt;

  private Delivery(
      long sequence,
      String hash,
      byte[] bytes,
      Optional<Gap> gap,
      Optional<String> from,
      Optional<Instant> receivedAt,
      Optional<Message> message,
      boolean isRetry,
      boolean followsMove,
      long rewoundAt) {
    this.rewoundAt = rewoundAt;
    this.isRetry = isRetry;
    this.followsMove = followsMove;
    this.message = message;
    this.sequence = sequence;
    this.hash = hash;
    this.bytes = bytes;
    this.gap = gap;
    this.from = from;
    this.receivedAt = receivedAt;
  }

  /** Creates a delivery of these bytes, for example to test a handler. It computes the hash. */
  public static Delivery of(long sequence, byte[] bytes) {
    return of(sequence, HexFormat.of().formatHex(newDigest().digest(bytes)), bytes);
  }

  static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Creates a delivery with a known hash. It does not copy the bytes. */
  public static Delivery of(long sequence, String hash, byte[] bytes) {
    return new Delivery(
        sequence,
        hash,
        bytes,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        false,
        0);
  }

  /** Creates the delivery of a message. Its position is the sequence, and its ID the hash. */
  public static Delivery of(Message message) {
    return new Delivery(
        message.position(),
        message.id(),
        message.bytes(),
        message.gap(),
        Optional.empty(),
        Optional.of(message.receivedAt()),
        Optional.of(message),
        message.isRetry(),
        false,
        0);
  }

  /** Returns the message, if the subscriber reads {@linkplain NamedSubscriber#topics topics}. */
  public Optional<Message> message() {
    return message;
  }

  /** Whether this transaction begins like an envelope, which carries the messages of a topic. */
  public boolean isEnvelope() {
    int length = ENVELOPE_PREFIX.length;
    return message.isEmpty()
        && bytes.length >= length
        && Arrays.equals(bytes, 0, length, ENVELOPE_PREFIX, 0, length);
  }

  /** Returns a copy that follows a gap. */
  public Delivery withGap(Gap passed) {
    return after(Optional.of(passed));
  }

  /**
   * Returns a copy with the peer that passed it on, and a time.
   *
   * @param peer the ID of that peer; empty for the node's own submission
   */
  public Delivery withOrigin(String peer, Instant time) {
    return new Delivery(
        sequence,
        hash,
        bytes,
        gap,
        Optional.of(peer).filter(id -> !id.isEmpty()),
        Optional.of(time),
        message,
        isRetry,
        followsMove,
        rewoundAt);
  }

  /** Returns a copy that is, or is not, a {@linkplain #isRetry retry}. */
  public Delivery withRetry(boolean retry) {
    return retry == isRetry
        ? this
        : new Delivery(
            sequence, hash, bytes, gap, from, receivedAt, message, retry, followsMove, rewoundAt);
  }

  /**
   * Whether an operator has asked for this rejected item again. It is out of order, and only an
   * acknowledgement of its own sequence counts for it.
   */
  public boolean isRetry() {
    return isRetry;
  }

  /**
   * Whether this is the first delivery since an operator has moved the connected subscriber. A
   * reader that filters out repeats forgets here what it has seen.
   */
  public boolean followsMove() {
    return followsMove;
  }

  /**
   * Returns the time of the rewind that has asked for this item again, in Unix milliseconds, or 0.
   * Unlike {@link #followsMove}, it also reaches a reader that was not connected. A reader that
   * filters out repeats forgets what it has seen when it gets a new time.
   */
  public long rewoundAt() {
    return rewoundAt;
  }

  /** Returns a copy with another value of {@link #rewoundAt}. */
  public Delivery withRewoundAt(long millis) {
    return millis == rewoundAt
        ? this
        : new Delivery(
            sequence, hash, bytes, gap, from, receivedAt, message, isRetry, followsMove, millis);
  }

  Delivery afterMove() {
    return new Delivery(
        sequence, hash, bytes, gap, from, receivedAt, message, isRetry, true, rewoundAt);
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
    return bytes.length > 0 || message.isPresent();
  }

  /** Returns the gap that the reader passed before this transaction. Usually empty. */
  public Optional<Gap> gap() {
    return gap;
  }

  /**
   * Returns the ID of the peer that sent the bytes, which need not be the node where they were
   * submitted. It is empty for the node's own submissions, and where {@link #receivedAt} is empty.
   */
  public Optional<String> from() {
    return from;
  }

  /**
   * Returns when the node stored the transaction. Named subscribers always get it; {@link
   * PeerClient#deliveriesAfter} does not.
   */
  public Optional<Instant> receivedAt() {
    return receivedAt;
  }

  /** Returns this delivery with another gap, or with none. */
  Delivery after(Optional<Gap> passed) {
    return new Delivery(
        sequence, hash, bytes, passed, from, receivedAt, message, isRetry, followsMove, rewoundAt);
  }

  @Override
  public String toString() {
    return sequence
        + " "
        + message().map(Message::shortId).orElse(hash)
        + " ("
        + bytes.length
        + " bytes)";
  }
}
