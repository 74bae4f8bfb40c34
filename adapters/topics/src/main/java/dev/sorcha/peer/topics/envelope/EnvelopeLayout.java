package dev.sorcha.peer.topics.envelope;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.sorcha.peer.wire.envelope.v1.Content;
import dev.sorcha.peer.wire.envelope.v1.EnvelopeBody;
import dev.sorcha.peer.wire.envelope.v1.Publication;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The places of the messages in a valid {@link EnvelopeBody}. One pass finds them and checks the
 * body. It accepts nothing that the generated parser or {@link TopicLimits} refuse, and makes no
 * object for a message unless its headers are unusual.
 */
final class EnvelopeLayout {

  /** The limit for the fields of an envelope, and so for the objects that parsing creates. */
  private static final int MAX_FIELDS =
      3 * TopicLimits.MAX_MESSAGES * (TopicLimits.MAX_HEADERS + 3);

  private static final int DELIMITED = WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final int PUBLICATION = (EnvelopeBody.PUBLICATIONS_FIELD_NUMBER << 3) | DELIMITED;
  private static final int APPLICATION = (Publication.APPLICATION_FIELD_NUMBER << 3) | DELIMITED;
  private static final int REQUEST_ID = (Publication.REQUEST_ID_FIELD_NUMBER << 3) | DELIMITED;
  private static final int MESSAGE = (Publication.MESSAGES_FIELD_NUMBER << 3) | DELIMITED;
  private static final int HEADER = (Content.HEADERS_FIELD_NUMBER << 3) | DELIMITED;

  /** An entry of a map has its key in field 1, and its value in field 2. */
  private static final int HEADER_NAME = (1 << 3) | DELIMITED;

  private static final int HEADER_VALUE = (2 << 3) | DELIMITED;

  /** The size that stands for a header which only the parser can judge. */
  private static final int UNUSUAL = TopicLimits.MAX_HEADER_BYTES + 1;

  /**
   * The messages of one request.
   *
   * @param first the index of its first message in the envelope
   */
  record Request(String application, String requestId, int first, int count) {}

  private final ByteString body;
  private final CodedInputStream in;
  private final EnvelopeBody.Builder head = EnvelopeBody.newBuilder();
  private final List<Request> requests = new ArrayList<>();

  /** The start and the end of each message. */
  private int[] bounds = new int[2];

  private int count;
  private int fields;

  private EnvelopeLayout(ByteString body) {
    this.body = body;
    this.in = body.newCodedInput();
  }

  /**
   * @throws IOException if the body is malformed
   * @throws IllegalArgumentException if it breaks {@link TopicLimits}
   */
  static EnvelopeLayout of(ByteString body) throws IOException, InvalidEnvelopeException {
    EnvelopeLayout layout = new EnvelopeLayout(body);
    layout.readBody();
    for (Request request : layout.requests) {
      MessageBatch.requireValid(request.application(), request.requestId(), request.count());
    }
    if (layout.count == 0) {
      throw new IllegalArgumentException("it has 0 messages");
    }
    return layout;
  }

  /** Returns the body without its publications. */
  EnvelopeBody head() {
    return head.build();
  }

  List<Request> requests() {
    return requests;
  }

  int count() {
    return count;
  }

  /** Parses all messages. */
  List<MessageBatch> batches() {
    return requests.stream().map(this::batchOf).toList();
  }

  private MessageBatch batchOf(Request request) {
    IntStream indexes = IntStream.range(request.first(), request.first() + request.count());
    return new MessageBatch(
        request.application(), request.requestId(), indexes.mapToObj(this::message).toList());
  }

  /** Parses a message. Its payload shares the body's array. */
  MessageContent message(int index) {
    try {
      return parse(bounds[2 * index], bounds[2 * index + 1]);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  private MessageContent parse(int start, int end) throws IOException {
    Content content = Content.parseFrom(slice(start, end));
    return new MessageContent(
        content.getPayload(),
        content.getHeadersCount() == 0 ? Map.of() : content.getHeadersMap(),
        MessageMarks.of(content));
  }

  private CodedInputStream slice(int start, int end) {
    CodedInputStream slice = body.substring(start, end).newCodedInput();
    slice.enableAliasing(true);
    return slice;
  }

  private void readBody() throws IOException, InvalidEnvelopeException {
    while (!in.isAtEnd()) {
      int start = in.getTotalBytesRead();
      int tag = readTag();
      if (tag == PUBLICATION) {
        readPublication();
      } else {
        in.skipField(tag);
        head.mergeFrom(slice(start, in.getTotalBytesRead()));
      }
    }
  }

  private void readPublication() throws IOException, InvalidEnvelopeException {
    int outer = in.pushLimit(in.readRawVarint32());
    String application = "";
    String requestId = "";
    int first = count;
    while (!in.isAtEnd()) {
      int tag = readTag();
      switch (tag) {
        case APPLICATION -> application = in.readStringRequireUtf8();
        case REQUEST_ID -> requestId = in.readStringRequireUtf8();
        case MESSAGE -> readMessage();
        default -> in.skipField(tag);
      }
    }
    in.popLimit(outer);
    requests.add(new Request(application, requestId, first, count - first));
  }

  private void readMessage() throws IOException, InvalidEnvelopeException {
    int outer = in.pushLimit(in.readRawVarint32());
    int start = in.getTotalBytesRead();
    int headers = 0;
    long headerBytes = 0;
    while (!in.isAtEnd()) {
      int tag = readTag();
      if (tag == HEADER) {
        headers++;
        headerBytes += readHeader();
      } else {
        in.skipField(tag);
      }
    }
    in.popLimit(outer);
    // Such headers may still be valid, because a later one replaces an earlier one of its name.
    if (headers > TopicLimits.MAX_HEADERS || headerBytes > TopicLimits.MAX_HEADER_BYTES) {
      var _ = parse(start, in.getTotalBytesRead());
    }
    add(start, in.getTotalBytesRead());
  }

  private void add(int start, int end) {
    if (count == TopicLimits.MAX_MESSAGES) {
      throw new IllegalArgumentException("it has more than " + count + " messages");
    }
    if (2 * count == bounds.length) {
      bounds = Arrays.copyOf(bounds, 2 * bounds.length);
    }
    bounds[2 * count] = start;
    bounds[2 * count + 1] = end;
    count++;
  }

  /** Returns the size of a header with a valid name and a value in ASCII, or {@link #UNUSUAL}. */
  private int readHeader() throws IOException, InvalidEnvelopeException {
    int outer = in.pushLimit(in.readRawVarint32());
    int bytes = 0;
    boolean hasName = false;
    boolean isUsual = true;
    while (!in.isAtEnd()) {
      int tag = readTag();
      if (tag != HEADER_NAME && tag != HEADER_VALUE) {
        in.skipField(tag);
        continue;
      }
      int length = in.readRawVarint32();
      int start = in.getTotalBytesRead();
      in.skipRawBytes(length);
      bytes += length;
      hasName = tag == HEADER_NAME ? length > 0 : hasName;
      for (int i = 0; isUsual && i < length; i++) {
        byte next = body.byteAt(start + i);
        isUsual =
            tag == HEADER_NAME
                ? TopicLimits.fitsHeaderName(next, i)
                : TopicLimits.isPrintableAscii(next);
      }
    }
    in.popLimit(outer);
    return hasName && isUsual ? bytes : UNUSUAL;
  }

  private int readTag() throws IOException, InvalidEnvelopeException {
    int tag = in.readTag();
    if (++fields > MAX_FIELDS) {
      throw new InvalidEnvelopeException("it has too many fields");
    }
    int type = WireFormat.getTagWireType(tag);
    if (type == WireFormat.WIRETYPE_START_GROUP || type == WireFormat.WIRETYPE_END_GROUP) {
      throw new IOException("groups are not allowed");
    }
    return tag;
  }
}
