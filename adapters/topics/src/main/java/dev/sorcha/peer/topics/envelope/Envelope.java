package dev.sorcha.peer.topics.envelope;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.wire.envelope.v1.Content;
import dev.sorcha.peer.wire.envelope.v1.EnvelopeBody;
import dev.sorcha.peer.wire.envelope.v1.Publication;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * A transaction with messages of one topic, well-formed but not necessarily verified:
 *
 * <pre>
 *   prefix (8 bytes)  length (4 bytes, big-endian)  EnvelopeBody (so many bytes)  signature
 * </pre>
 *
 * <p>The signature covers all that precedes it. Payloads share the transaction's array.
 */
public final class Envelope {

  /** No UTF-8 text begins like this. The last byte is the version. */
  private static final byte[] PREFIX = {(byte) 0x89, 'S', 'O', 'R', 'C', 'H', 'A', 1};

  static final int BODY_OFFSET = PREFIX.length + Integer.BYTES;

  /** Enough for an RSA key of 8,192 bits, and for its signature. */
  static final int MAX_KEY_BYTES = 1_100;

  /** An upper bound for everything but the batches. */
  public static final int MAX_OVERHEAD_BYTES = 2 * MAX_KEY_BYTES + 360;

  private final byte[] bytes;
  private final int signedBytes;
  private final IntFunction<TxId> hashOfFirst;
  private final String network;
  private final ByteString publicKey;
  private final EnvelopeHeader header;
  private final EnvelopeLayout layout;

  private Envelope(
      byte[] bytes, int signedBytes, IntFunction<TxId> hashOfFirst, EnvelopeLayout layout) {
    this.hashOfFirst = hashOfFirst;
    this.bytes = bytes;
    this.signedBytes = signedBytes;
    this.layout = layout;
    EnvelopeBody head = layout.head();
    this.network = head.getNetwork();
    this.publicKey = head.getPublicKey();
    this.header = headerOf(head);
  }

  static EnvelopeHeader headerOf(EnvelopeBody body) {
    return new EnvelopeHeader(
        body.getTopic(),
        body.getEpoch(),
        body.getFirstNumber(),
        body.getFollowsEpoch(),
        body.getFollowsNumber(),
        body.getTime(),
        body.getPreviousTime(),
        body.getClockSetbacks());
  }

  /** Whether a transaction, or its first chunk, claims to be an envelope. */
  public static boolean hasPrefix(byte[] bytes) {
    return bytes.length >= PREFIX.length
        && Arrays.equals(bytes, 0, PREFIX.length, PREFIX, 0, PREFIX.length);
  }

  /** Parses a transaction without checking its signature. */
  public static Envelope parse(byte[] bytes) throws InvalidEnvelopeException {
    return parse(bytes, length -> TxId.hash(bytes, 0, length));
  }

  /** Parses a transaction whose hash also yields the {@link #identity}. */
  public static Envelope parse(Transaction transaction) throws InvalidEnvelopeException {
    return parse(transaction.bytes(), transaction::hashOfFirst);
  }

  private static Envelope parse(byte[] bytes, IntFunction<TxId> hashOfFirst)
      throws InvalidEnvelopeException {
    if (!hasPrefix(bytes)) {
      throw new InvalidEnvelopeException("it does not begin like an envelope of version 1");
    }
    int length = bytes.length < BODY_OFFSET ? -1 : ByteBuffer.wrap(bytes).getInt(PREFIX.length);
    if (length < 0 || length >= bytes.length - BODY_OFFSET) {
      throw new InvalidEnvelopeException("it is cut off");
    }
    ByteString body = UnsafeByteOperations.unsafeWrap(bytes, BODY_OFFSET, length);
    try {
      return new Envelope(bytes, BODY_OFFSET + length, hashOfFirst, EnvelopeLayout.of(body));
    } catch (IOException | IllegalArgumentException malformed) {
      throw new InvalidEnvelopeException("it is malformed: " + malformed.getMessage());
    }
  }

  /** Returns the topic that a transaction names in its first chunk, without verifying anything. */
  public static Optional<String> topicOf(byte[] head) {
    if (!hasPrefix(head) || head.length < BODY_OFFSET) {
      return Optional.empty();
    }
    CodedInputStream in =
        CodedInputStream.newInstance(head, BODY_OFFSET, head.length - BODY_OFFSET);
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (WireFormat.getTagFieldNumber(tag) == EnvelopeBody.TOPIC_FIELD_NUMBER) {
          return Optional.of(in.readString());
        }
        in.skipField(tag);
      }
      return Optional.empty();
    } catch (IOException malformed) {
      return Optional.empty();
    }
  }

  /** Returns a signed envelope. */
  public static Transaction seal(
      String network, EnvelopeHeader header, List<MessageBatch> batches, EnvelopeSigner signer) {
    EnvelopeBody.Builder builder =
        EnvelopeBody.newBuilder()
            .setNetwork(network)
            .setPublicKey(signer.publicKey())
            .setTopic(header.topic())
            .setEpoch(header.epoch())
            .setFirstNumber(header.firstNumber())
            .setFollowsEpoch(header.followsEpoch())
            .setFollowsNumber(header.followsNumber())
            .setTime(header.time())
            .setPreviousTime(header.previousTime())
            .setClockSetbacks(header.clockSetbacks());
    batches.forEach(batch -> builder.addPublications(publicationOf(batch)));
    EnvelopeBody body = builder.build();
    byte[] signed = new byte[BODY_OFFSET + body.getSerializedSize()];
    ByteBuffer.wrap(signed).put(PREFIX).putInt(body.getSerializedSize());
    try {
      body.writeTo(CodedOutputStream.newInstance(signed, BODY_OFFSET, body.getSerializedSize()));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return signer.sign(Transaction.owning(signed));
  }

  private static Publication publicationOf(MessageBatch batch) {
    Publication.Builder publication =
        Publication.newBuilder()
            .setApplication(batch.application())
            .setRequestId(batch.requestId());
    for (MessageContent message : batch.messages()) {
      Content.Builder content = Content.newBuilder().setPayload(message.payload());
      message.headers().forEach(content::putHeaders);
      publication.addMessages(message.marks().addTo(content).build());
    }
    return publication.build();
  }

  public String network() {
    return network;
  }

  /** The peer ID of the key that it names. */
  public PeerId key() {
    return keyOf(publicKey);
  }

  static PeerId keyOf(ByteString publicKey) {
    return new PeerId(TxId.hash(publicKey.toByteArray()).hex());
  }

  public EnvelopeHeader header() {
    return header;
  }

  /** Parses all messages, anew at each call. Only those who read them need that. */
  public List<MessageBatch> batches() {
    return layout.batches();
  }

  /** The number of messages. */
  public int count() {
    return layout.count();
  }

  /** The number of {@link #batches}. */
  public int batchCount() {
    return layout.requests().size();
  }

  EnvelopeLayout layout() {
    return layout;
  }

  /**
   * Hashes the signed bytes. Anyone can alter an ECDSA signature, so one envelope can arrive as
   * several transactions, but it has one identity.
   */
  public TxId identity() {
    return hashOfFirst.apply(signedBytes);
  }

  /** Returns the ID of a message, which is the same on every node. The index counts from 0. */
  public static TxId messageId(TxId identity, int index) {
    return TxId.hash(
        ByteBuffer.allocate(TxId.BYTES + Integer.BYTES)
            .put(identity.toBytes())
            .putInt(index)
            .array());
  }

  ByteString publicKey() {
    return publicKey;
  }

  ByteBuffer signedBytes() {
    return ByteBuffer.wrap(bytes, 0, signedBytes);
  }

  byte[] signature() {
    return Arrays.copyOfRange(bytes, signedBytes, bytes.length);
  }
}
