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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * A transaction with messages of one topic, parsed but not necessarily verified:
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

  /** The limit for the fields of an envelope, and so for the objects that parsing creates. */
  private static final int MAX_FIELDS =
      3 * TopicLimits.MAX_MESSAGES * (TopicLimits.MAX_HEADERS + 3);

  private final byte[] bytes;
  private final int signedBytes;
  private final IntFunction<TxId> hashOfFirst;
  private final String network;
  private final ByteString publicKey;
  private final EnvelopeHeader header;
  private final List<MessageBatch> batches;
  private final int count;

  private Envelope(
      byte[] bytes, int signedBytes, IntFunction<TxId> hashOfFirst, EnvelopeBody body) {
    this.hashOfFirst = hashOfFirst;
    this.bytes = bytes;
    this.signedBytes = signedBytes;
    this.network = body.getNetwork();
    this.publicKey = body.getPublicKey();
    this.header = headerOf(body);
    List<MessageBatch> parsed = new ArrayList<>(body.getPublicationsCount());
    int messages = 0;
    for (Publication publication : body.getPublicationsList()) {
      parsed.add(batchOf(publication));
      messages += publication.getMessagesCount();
    }
    this.batches = List.copyOf(parsed);
    this.count = messages;
    if (count < 1 || count > TopicLimits.MAX_MESSAGES) {
      throw new IllegalArgumentException("it has " + count + " messages");
    }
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

  private static MessageBatch batchOf(Publication publication) {
    List<MessageContent> messages = new ArrayList<>(publication.getMessagesCount());
    for (Content content : publication.getMessagesList()) {
      messages.add(
          new MessageContent(
              content.getPayload(),
              content.getHeadersCount() == 0 ? Map.of() : content.getHeadersMap(),
              MessageMarks.of(content)));
    }
    return new MessageBatch(publication.getApplication(), publication.getRequestId(), messages);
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
      if (countFields(body.newCodedInput(), 0) > MAX_FIELDS) {
        throw new InvalidEnvelopeException("it has too many fields");
      }
      CodedInputStream in = body.newCodedInput();
      in.enableAliasing(true);
      return new Envelope(bytes, BODY_OFFSET + length, hashOfFirst, EnvelopeBody.parseFrom(in));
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

  /** Counts without allocating, because two bytes of input can become an object. */
  private static int countFields(CodedInputStream in, int depth) throws IOException {
    int nested =
        switch (depth) {
          case 0 -> EnvelopeBody.PUBLICATIONS_FIELD_NUMBER;
          case 1 -> Publication.MESSAGES_FIELD_NUMBER;
          case 2 -> Content.HEADERS_FIELD_NUMBER;
          default -> 0;
        };
    int fields = 0;
    for (int tag = in.readTag(); tag != 0 && ++fields <= MAX_FIELDS; tag = in.readTag()) {
      int type = WireFormat.getTagWireType(tag);
      if (type == WireFormat.WIRETYPE_START_GROUP || type == WireFormat.WIRETYPE_END_GROUP) {
        throw new IOException("groups are not allowed");
      } else if (type == WireFormat.WIRETYPE_LENGTH_DELIMITED
          && WireFormat.getTagFieldNumber(tag) == nested) {
        int outer = in.pushLimit(in.readRawVarint32());
        fields += countFields(in, depth + 1);
        in.popLimit(outer);
      } else {
        in.skipField(tag);
      }
    }
    return fields;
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

  public List<MessageBatch> batches() {
    return batches;
  }

  /** The number of messages. */
  public int count() {
    return count;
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
