package dev.sorcha.peer.topics.envelope;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.sun.management.ThreadMXBean;
import dev.sorcha.peer.wire.envelope.v1.EnvelopeBody;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Nodes must agree on every envelope, so the one pass must agree with the generated parser. */
final class EnvelopeLayoutTest {

  private static final ByteString NO_UTF8 = hex("c328");

  private final Random random = new Random(1);

  private record Parsed(EnvelopeBody head, List<MessageBatch> batches) {}

  @Test
  void agreesWithTheParserOnUnusualAndDamagedBodies() throws IOException {
    int accepted = 0;
    for (int round = 0; round < 20_000; round++) {
      byte[] bytes = randomBody().toByteArray();
      if (round % 2 == 1) {
        bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
      }
      ByteString body = ByteString.copyFrom(bytes);
      try {
        assertThat(Optional.of(byLayout(body))).as("round " + round).isEqualTo(byParser(body));
        accepted++;
      } catch (IOException | InvalidEnvelopeException | IllegalArgumentException refused) {
        // Envelopes allow neither groups nor an unfinished number of ten bytes, unlike the parser.
        if (!String.valueOf(refused.getMessage()).matches("groups .*|.* malformed varint.")) {
          assertThat(byParser(body)).as("round " + round).isEmpty();
        }
      }
    }
    assertThat(accepted).isBetween(4_000, 16_000);
  }

  @Test
  void makesNoObjectForAMessage() throws Exception {
    ByteString message = field(3, field(1, text("tea")).concat(header("unit", text("kg"))));
    ByteString body = field(10, repeated(TopicLimits.MAX_MESSAGES, message));
    ByteString flat = ByteString.copyFrom(body.toByteArray());
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    var _ = EnvelopeLayout.of(flat);

    long before = threads.getCurrentThreadAllocatedBytes();
    EnvelopeLayout layout = EnvelopeLayout.of(flat);
    long bytes = threads.getCurrentThreadAllocatedBytes() - before;

    // The growing array of places takes 16 bytes for each message, and an object at least 16 more.
    assertThat(bytes).isLessThan(24L * layout.count());
  }

  private static Parsed byLayout(ByteString body) throws IOException, InvalidEnvelopeException {
    EnvelopeLayout layout = EnvelopeLayout.of(body);
    try {
      return new Parsed(layout.head(), layout.batches());
    } catch (RuntimeException late) {
      throw new AssertionError("a message of an accepted body is invalid", late);
    }
  }

  private static Optional<Parsed> byParser(ByteString bytes) {
    try {
      EnvelopeBody body = EnvelopeBody.parseFrom(bytes);
      List<MessageBatch> batches =
          body.getPublicationsList().stream()
              .map(request ->
                  new MessageBatch(
                      request.getApplication(),
                      request.getRequestId(),
                      request.getMessagesList().stream()
                          .map(it ->
                              new MessageContent(
                                  it.getPayload(), it.getHeadersMap(), MessageMarks.of(it)))
                          .toList()))
              .toList();
      int count = batches.stream().mapToInt(it -> it.messages().size()).sum();
      return Optional.of(new Parsed(body.toBuilder().clearPublications().build(), batches))
          .filter(_ -> count >= 1 && count <= TopicLimits.MAX_MESSAGES);
    } catch (IOException | IllegalArgumentException refused) {
      return Optional.empty();
    }
  }

  private ByteString randomBody() throws IOException {
    ByteString body = field(3, usually(text("stock"), NO_UTF8));
    for (int requests = random.nextInt(1, 3); requests > 0; requests--) {
      ByteString request = field(1, randomId()).concat(field(random.nextInt(1, 3), randomId()));
      for (int messages = random.nextInt(1, 3); messages > 0; messages--) {
        request = request.concat(field(3, randomMessage())).concat(oddField());
      }
      if (random.nextInt(100) == 0) {
        request = request.concat(repeated(random.nextInt(1_021, 1_025), hex("1a00")));
      }
      body = body.concat(field(10, usually(request, ByteString.EMPTY))).concat(oddField());
    }
    return body;
  }

  private ByteString randomId() {
    return usually(text("till"), NO_UTF8, text("ü"), text("a".repeat(128)), text("a".repeat(129)));
  }

  private ByteString randomMessage() throws IOException {
    ByteString name =
        usually(
            text("a-1"),
            ByteString.EMPTY,
            NO_UTF8,
            text("-a"),
            text("A"),
            text("a".repeat(64)),
            text("a".repeat(65)));
    ByteString value =
        usually(
            text("kg"),
            ByteString.EMPTY,
            NO_UTF8,
            text("Käse"),
            text("\n"),
            hex("7f"),
            hex("c285"),
            text("v".repeat(2_045)),
            text("v".repeat(2_046)));
    ByteString entry = field(1, name).concat(field(2, value));
    ByteString header =
        field(2, usually(entry, field(2, value), field(1, name)).concat(oddField()));
    ByteString many = ByteString.EMPTY;
    for (int i = random.nextInt(20) == 0 ? random.nextInt(15, 17) : 0; i > 0; i--) {
      many = many.concat(header("h" + i, value));
    }
    return field(1, text("tea"))
        .concat(usually(header, ByteString.EMPTY, repeated(17, header)))
        .concat(usually(many, header("a-1", text("last"))))
        .concat(oddField());
  }

  /** Unknown, repeated and mistyped fields, and numbers and tags with too many bytes. */
  private ByteString oddField() {
    return usually(
        ByteString.EMPTY,
        hex("0a00"),
        hex("0a0161"),
        hex("120161"),
        hex("0801"),
        hex("1001"),
        hex("7a0161"),
        hex("7d01020304"),
        hex("18ffffffffffffffffff01"),
        hex("18ffffffffffffffffff7f"),
        hex("18ffffffffffffffffffff01"),
        hex("8a8080801000"),
        hex("0a8080808010"),
        hex("0affffffff0f"),
        hex("0000"),
        hex("0e"));
  }

  private ByteString usually(ByteString usual, ByteString... others) {
    return random.nextInt(16) > 0 ? usual : others[random.nextInt(others.length)];
  }

  private static ByteString header(String name, ByteString value) throws IOException {
    return field(2, field(1, text(name)).concat(field(2, value)));
  }

  private static ByteString field(int number, ByteString value) throws IOException {
    byte[] bytes = new byte[CodedOutputStream.computeBytesSize(number, value)];
    CodedOutputStream.newInstance(bytes).writeBytes(number, value);
    return ByteString.copyFrom(bytes);
  }

  private static ByteString repeated(int times, ByteString part) {
    return ByteString.copyFrom(Collections.nCopies(times, part));
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static ByteString hex(String digits) {
    return ByteString.copyFrom(HexFormat.of().parseHex(digits));
  }
}
