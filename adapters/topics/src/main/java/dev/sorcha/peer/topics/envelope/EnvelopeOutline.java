package dev.sorcha.peer.topics.envelope;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.wire.envelope.v1.Content;
import dev.sorcha.peer.wire.envelope.v1.EnvelopeBody;
import dev.sorcha.peer.wire.envelope.v1.Publication;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What a reader needs of an envelope: its signer, its header, and the place of each message. */
public record EnvelopeOutline(PeerId key, EnvelopeHeader header, List<Slot> slots) {

  /** A tag, and a number or a length. */
  private static final int MAX_FIELD_HEAD_BYTES = 20;

  /**
   * No valid name, key or header is longer. So a longer field is unknown, or a later one overrides
   * it.
   */
  private static final int MAX_VALUE_BYTES = 8 << 10;

  /**
   * A message, and the request that published it.
   *
   * @param requestIndex its place in that request, from 0
   */
  public record Slot(String application, String requestId, int requestIndex, Supplier<Body> body) {}

  /**
   * The content of a message.
   *
   * @param sizeBytes see {@link MessageContent#sizeBytes}
   */
  public record Body(
      Map<String, String> headers, MessageMarks marks, Payload payload, int sizeBytes) {

    static Body of(MessageContent content) {
      return new Body(
          content.headers(), content.marks(), Payload.of(content.payload()), content.sizeBytes());
    }

    /** Returns the same content with its payload in memory. */
    public Body loaded() {
      return new Body(headers, marks, Payload.of(payload.readAll()), sizeBytes);
    }
  }

  /** Returns the outline of an envelope that is in memory. */
  public static EnvelopeOutline of(Envelope envelope) {
    List<Slot> slots = new ArrayList<>(envelope.count());
    EnvelopeLayout layout = envelope.layout();
    for (EnvelopeLayout.Request request : layout.requests()) {
      for (int i = 0; i < request.count(); i++) {
        int index = request.first() + i;
        Supplier<Body> body = () -> Body.of(layout.message(index));
        slots.add(new Slot(request.application(), request.requestId(), i, body));
      }
    }
    return new EnvelopeOutline(envelope.key(), envelope.header(), slots);
  }

  /**
   * Finds the messages without loading them.
   *
   * @param envelope bytes that {@link Envelope#parse} has accepted
   */
  public static EnvelopeOutline scan(Payload envelope) {
    int length =
        envelope
            .read(Envelope.BODY_OFFSET - Integer.BYTES, Integer.BYTES)
            .asReadOnlyByteBuffer()
            .getInt();
    EnvelopeBody.Builder head = EnvelopeBody.newBuilder();
    List<Slot> slots = new ArrayList<>();
    split(
        envelope.slice(Envelope.BODY_OFFSET, length),
        EnvelopeBody.PUBLICATIONS_FIELD_NUMBER,
        publication -> addSlots(publication, slots),
        head);
    return new EnvelopeOutline(
        Envelope.keyOf(head.getPublicKey()), Envelope.headerOf(head.build()), slots);
  }

  private static void addSlots(Payload publication, List<Slot> slots) {
    Publication.Builder request = Publication.newBuilder();
    List<Payload> messages = new ArrayList<>();
    split(publication, Publication.MESSAGES_FIELD_NUMBER, messages::add, request);
    for (int i = 0; i < messages.size(); i++) {
      Payload content = messages.get(i);
      slots.add(
          new Slot(request.getApplication(), request.getRequestId(), i, () -> bodyOf(content)));
    }
  }

  private static Body bodyOf(Payload content) {
    Map<String, String> headers = new HashMap<>();
    Content.Builder numbers = Content.newBuilder();
    forEachField(
        content,
        field -> {
          if (field.isNested(Content.HEADERS_FIELD_NUMBER)) {
            // An entry of a map has its key in field 1, and its value in field 2.
            headers.put(textOf(last(field.value(), 1)), textOf(last(field.value(), 2)));
          } else if (!hasLength(field.tag())) {
            numbers
                .mergeFrom(field.encoded().readAll())
                .setUnknownFields(UnknownFieldSet.getDefaultInstance());
          }
        });
    Payload payload = last(content, Content.PAYLOAD_FIELD_NUMBER);
    var rest = new MessageContent(ByteString.EMPTY, headers, MessageMarks.of(numbers.build()));
    return new Body(rest.headers(), rest.marks(), payload, rest.sizeBytes() + payload.size());
  }

  private static String textOf(Payload value) {
    return value.read(0, MAX_VALUE_BYTES).toStringUtf8();
  }

  /** If a single field is given several times, the last value counts. */
  private static Payload last(Payload message, int number) {
    Payload[] found = {Payload.of(ByteString.EMPTY)};
    forEachField(
        message,
        field -> {
          if (field.isNested(number)) {
            found[0] = field.value();
          }
        });
    return found[0];
  }

  /** Passes the values of one field on unread, and parses the other fields. */
  private static void split(
      Payload message, int number, Consumer<Payload> values, Message.Builder rest) {
    forEachField(
        message,
        field -> {
          if (field.isNested(number)) {
            values.accept(field.value());
          } else if (field.value().size() <= MAX_VALUE_BYTES) {
            rest.mergeFrom(field.encoded().readAll())
                .setUnknownFields(UnknownFieldSet.getDefaultInstance());
          }
        });
  }

  /** A protobuf field. Its value is empty unless it is length-delimited. */
  private record Field(int tag, Payload encoded, Payload value) {

    boolean isNested(int number) {
      return WireFormat.getTagFieldNumber(tag) == number && hasLength(tag);
    }
  }

  private static boolean hasLength(int tag) {
    return WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
  }

  private interface FieldVisitor {
    void visit(Field field) throws IOException;
  }

  private static void forEachField(Payload message, FieldVisitor visitor) {
    try {
      for (int offset = 0; offset < message.size(); ) {
        CodedInputStream in = message.read(offset, MAX_FIELD_HEAD_BYTES).newCodedInput();
        int tag = in.readTag();
        int length = 0;
        if (hasLength(tag)) {
          length = in.readRawVarint32();
        } else {
          in.skipField(tag);
        }
        int head = in.getTotalBytesRead();
        visitor.visit(
            new Field(
                tag, message.slice(offset, head + length), message.slice(offset + head, length)));
        offset += head + length;
      }
    } catch (IOException malformed) {
      throw new UncheckedIOException(malformed);
    }
  }
}
