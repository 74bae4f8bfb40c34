package dev.sorcha.peer.store.log;

import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * One transaction in the {@link TransactionLog}: a head of {@value #HEAD} bytes, then the content.
 *
 * <pre>
 *   crc32c of the rest of the head : 4, crc32c of the content : 4, flags : 1, size : 4, position : 8, sequence : 8,
 *   received at, ms : 8, hash : 32, sender : 32, content
 * </pre>
 *
 * <p>The sender is the key of the peer. For a submission it is the account : 8, and then zeros.
 *
 * @param flags sum of {@link #OWN} and the others
 * @param position ascending within the log
 * @param sequence the same as the position; for a body that returned after it was pruned, the first
 *     one
 * @param sizeBytes size of the transaction
 * @param from empty for a submission to this node
 * @param firstSeen when an old transaction reached the peer that it was fetched from. It is no
 *     returned body, so the head has this time in place of the sequence, and the flag {@link #LATE}
 * @param content the transaction. For a large one, the stage of its file and the hashes of its
 *     chunks; for a pruned one nothing
 */
@SuppressWarnings("ArrayRecordComponent") // Records of the log are never compared.
public record LogRecord(
    int flags,
    long position,
    long sequence,
    TxId id,
    int sizeBytes,
    Instant at,
    Optional<PeerId> from,
    Optional<Instant> firstSeen,
    byte[] content,
    OutboxAccount account) {

  /** A record that was not fetched late. */
  public LogRecord(
      int flags,
      long position,
      long sequence,
      TxId id,
      int sizeBytes,
      Instant at,
      Optional<PeerId> from,
      byte[] content) {
    this(
        flags,
        position,
        sequence,
        id,
        sizeBytes,
        at,
        from,
        Optional.empty(),
        content,
        OutboxAccount.NONE);
  }

  /** A submission to this node. */
  public static final int OWN = 1;

  /** The bytes are in a file of {@code LargeFiles}. */
  public static final int LARGE = 2;

  /** The body was pruned before and came again. It is no delivery. */
  public static final int RETURNED = 4;

  /** The body was pruned. */
  public static final int PRUNED = 8;

  /** The head has {@link #firstSeen}. Neither {@link #flags} nor the index has this flag. */
  private static final int LATE = 16;

  public static final int HEAD = 4 + 4 + 1 + 4 + 8 + 8 + 8 + TxId.BYTES + TxId.BYTES;

  /** Size and flags share a number in the index, so sizes stay below 2^28. */
  static final int SIZE_BITS = 28;

  public boolean is(int flag) {
    return (flags & flag) != 0;
  }

  /** The content's size in the file. */
  static int contentBytes(int sizeBytes, int flags) {
    if ((flags & PRUNED) != 0) {
      return 0;
    }
    return (flags & LARGE) == 0 ? sizeBytes : Long.BYTES + TxId.BYTES * Chunk.countOf(sizeBytes);
  }

  /** The content of a large transaction. */
  public static byte[] largeContent(long stage, Manifest contents) {
    ByteBuffer content =
        ByteBuffer.allocate(contentBytes(contents.sizeBytes(), LARGE)).putLong(stage);
    contents.digests().forEach(digest -> content.put(digest.toBytes()));
    return content.array();
  }

  /** The stage of a large transaction's file. */
  public long stage() {
    return ByteBuffer.wrap(content).getLong();
  }

  /** The chunks of a large transaction. */
  public Manifest manifest() {
    List<TxId> digests = new ArrayList<>();
    for (ByteBuffer rest = ByteBuffer.wrap(content).position(Long.BYTES); rest.hasRemaining(); ) {
      digests.add(id(rest));
    }
    return new Manifest(sizeBytes, digests);
  }

  /** The hash of one chunk of a large transaction. */
  public TxId digest(int chunk) {
    return id(ByteBuffer.wrap(content).position(Long.BYTES + chunk * TxId.BYTES));
  }

  public Delivery delivery() {
    return new Delivery(sequence, id, sizeBytes, at, from);
  }

  /** This record as a body that came again after it was pruned. */
  public LogRecord returned(long firstSequence) {
    return new LogRecord(
        flags | RETURNED,
        position,
        firstSequence,
        id,
        sizeBytes,
        at,
        from,
        Optional.empty(),
        content,
        account);
  }

  /** Whether the transaction had spread long before this record brought it from a peer. */
  public boolean isLate() {
    return firstSeen.isPresent() || (is(RETURNED) && !is(OWN));
  }

  /** This record without its body. */
  public LogRecord pruned() {
    return new LogRecord(
        flags | PRUNED,
        position,
        sequence,
        id,
        sizeBytes,
        at,
        from,
        firstSeen,
        new byte[0],
        account);
  }

  /** This record of a transaction that reached its peer long ago. */
  public LogRecord late(Optional<Instant> seenAt) {
    return new LogRecord(
        flags, position, sequence, id, sizeBytes, at, from, seenAt, content, account);
  }

  /** This record of a submission with the account of its application. */
  public LogRecord chargedTo(OutboxAccount owner) {
    return new LogRecord(
        flags, position, sequence, id, sizeBytes, at, from, firstSeen, content, owner);
  }

  /** The head in the file. */
  ByteBuffer head() {
    return head(senderKey());
  }

  /** The sender as the head has it. */
  byte[] senderKey() {
    return from.map(peer -> HexFormat.of().parseHex(peer.hex()))
        .orElseGet(() -> ByteBuffer.allocate(TxId.BYTES).putLong(account.number()).array());
  }

  boolean hasSenderOf(LogRecord other) {
    return from.equals(other.from) && account.equals(other.account);
  }

  /** The head, with a {@link #senderKey} that the records of a batch can share. */
  ByteBuffer head(byte[] senderKey) {
    ByteBuffer head = ByteBuffer.allocate(HEAD).position(Integer.BYTES);
    head.putInt(checksum(content, 0, content.length))
        .put((byte) (flags | (firstSeen.isPresent() ? LATE : 0)))
        .putInt(sizeBytes);
    head.putLong(position)
        .putLong(firstSeen.isPresent() ? firstSeen.get().toEpochMilli() : sequence)
        .putLong(at.toEpochMilli())
        .put(id.toBytes());
    head.put(senderKey);
    return head.putInt(0, checksum(head.array(), Integer.BYTES, HEAD - Integer.BYTES)).flip();
  }

  /** The bytes of the record that begins with this head; 0 if the head is not valid. */
  static int length(byte[] bytes, int offset) {
    ByteBuffer head = ByteBuffer.wrap(bytes, offset, HEAD);
    if (head.getInt() != checksum(bytes, offset + Integer.BYTES, HEAD - Integer.BYTES)) {
      return 0;
    }
    head.getInt();
    int flags = head.get();
    int sizeBytes = head.getInt();
    return sizeBytes >>> SIZE_BITS == 0 ? HEAD + contentBytes(sizeBytes, flags) : 0;
  }

  /** Reads a head without its content; empty if its checksum is wrong. */
  static Optional<LogRecord> head(byte[] bytes, int offset) {
    if (length(bytes, offset) == 0) {
      return Optional.empty();
    }
    ByteBuffer head = ByteBuffer.wrap(bytes).position(offset + 2 * Integer.BYTES);
    int flags = head.get();
    int sizeBytes = head.getInt();
    long position = head.getLong();
    long sequence = head.getLong();
    Instant at = Instant.ofEpochMilli(head.getLong());
    TxId id = id(head);
    Optional<PeerId> from =
        (flags & OWN) != 0 ? Optional.empty() : Optional.of(new PeerId(id(head).hex()));
    boolean isLate = (flags & LATE) != 0;
    Optional<Instant> firstSeen =
        isLate ? Optional.of(Instant.ofEpochMilli(sequence)) : Optional.empty();
    return Optional.of(
        new LogRecord(
            flags & ~LATE,
            position,
            isLate ? position : sequence,
            id,
            sizeBytes,
            at,
            from,
            firstSeen,
            new byte[0],
            from.isEmpty() ? new OutboxAccount(head.getLong()) : OutboxAccount.NONE));
  }

  /** Reads a head with its content; empty if either checksum is wrong. */
  static Optional<LogRecord> whole(byte[] bytes, int offset, int length) {
    byte[] content = Arrays.copyOfRange(bytes, offset + HEAD, offset + length);
    int checksum = ByteBuffer.wrap(bytes).getInt(offset + Integer.BYTES);
    return head(bytes, offset)
        .filter(head -> contentBytes(head.sizeBytes(), head.flags()) == content.length)
        .filter(_ -> checksum(content, 0, content.length) == checksum)
        .map(head -> head.with(content));
  }

  /** This record with a content. */
  public LogRecord with(byte[] bytes) {
    return new LogRecord(
        flags, position, sequence, id, sizeBytes, at, from, firstSeen, bytes, account);
  }

  /** Reads the 32 bytes of a hash. */
  static TxId id(ByteBuffer in) {
    return new TxId(in.getLong(), in.getLong(), in.getLong(), in.getLong());
  }

  public static int checksum(byte[] bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }
}
