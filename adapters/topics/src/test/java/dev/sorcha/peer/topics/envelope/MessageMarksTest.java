package dev.sorcha.peer.topics.envelope;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.wire.envelope.v1.Content;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MessageMarksTest {

  private static final EnvelopeSigner MILL =
      new EnvelopeSigner(TestKeys.pair("mill"), new KnownSignatures());
  private static final EnvelopeHeader HEADER = new EnvelopeHeader("stock", 1, 1, 0, 0, 1_000, 0);
  private static final ByteString TEA = ByteString.copyFromUtf8("tea");

  private static MessageBatch batch(MessageMarks marks) {
    return new MessageBatch("", "", List.of(new MessageContent(TEA, Map.of("till", "3"), marks)));
  }

  private static byte[] seal(List<MessageBatch> batches) {
    return Envelope.seal("", HEADER, batches, MILL).bytes();
  }

  private static List<MessageMarks> marksOf(EnvelopeOutline outline) {
    return outline.slots().stream().map(slot -> slot.body().get().marks()).toList();
  }

  /** Returns the marks in an envelope, which the parser and the scan must agree on. */
  private static List<MessageMarks> read(byte[] bytes) throws InvalidEnvelopeException {
    List<MessageMarks> parsed = marksOf(EnvelopeOutline.of(Envelope.parse(bytes)));
    assertThat(marksOf(EnvelopeOutline.scan(Payload.of(ByteString.copyFrom(bytes)))))
        .isEqualTo(parsed);
    return parsed;
  }

  /** Stored idempotency keys have fingerprints of that version. */
  @Test
  void messageWithoutMarksKeepsItsStoredFingerprint() {
    assertThat(batch(MessageMarks.NONE).releasedFingerprint()).isEqualTo(0x05ab266c044c4a4aL);
  }

  /** It is stored, so it must not change. */
  @Test
  void fingerprintIsTheCrc32cFollowedByTheCrc32() {
    assertThat(batch(MessageMarks.NONE).fingerprint()).isEqualTo(0xde55207941384a7dL);
  }

  @Test
  void eachMarkChangesTheFingerprint() {
    assertThat(
            Stream.of(
                    MessageMarks.NONE,
                    new MessageMarks(5, 0, 0),
                    new MessageMarks(6, 0, 0),
                    new MessageMarks(0, 5, 0),
                    new MessageMarks(0, 5, 4))
                .map(marks -> batch(marks).fingerprint()))
        .doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @ValueSource(
      longs = {Long.MIN_VALUE, -1, 1, MessageMarks.MAX, MessageMarks.MAX + 1, Long.MAX_VALUE})
  void noValueMakesAnEnvelopeInvalidAndAnUnreadableDeadlineHasPassed(long value) throws Exception {
    var marks = new MessageMarks(value, value, value);
    byte[] sealed = seal(List.of(batch(marks)));

    var _ = new EnvelopeVerifier().verify(Envelope.parse(sealed));
    assertThat(read(sealed))
        .containsExactly(new MessageMarks(value == MessageMarks.MAX ? value : 1, value, value));
    assertThat(marks.addTo(Content.newBuilder()).build().getSerializedSize())
        .isLessThanOrEqualTo(marks.sizeBytes());
  }

  /** Changed bytes make unknown, repeated and mistyped marks, which a foreign signer may send. */
  @Test
  void scanAgreesWithTheParserOnTheMarksOfEveryEnvelopeThatItAccepts() {
    byte[] sealed = seal(List.of(batch(new MessageMarks(2_000, 7, 6))));
    List<MessageMarks> seen = new ArrayList<>();
    for (int bit = 0; bit < 8 * sealed.length; bit++) {
      byte[] changed = sealed.clone();
      changed[bit / 8] ^= (byte) (1 << (bit % 8));
      try {
        seen.addAll(read(changed));
      } catch (InvalidEnvelopeException refused) {
        // Only indexed envelopes are scanned.
      }
    }
    assertThat(seen).contains(new MessageMarks(2_000, 7, 6), new MessageMarks(0, 7, 6));
  }

  /** Nodes of every version limit the number of fields, and count the unknown ones too. */
  @Test
  void fullestEnvelopeHasRoomForAllMarks() throws Exception {
    Map<String, String> headers = new HashMap<>();
    while (headers.size() < TopicLimits.MAX_HEADERS) {
      headers.put("h" + headers.size(), "v");
    }
    var message = new MessageContent(TEA, headers, new MessageMarks(2_000, 7, 6));
    var batch = new MessageBatch("till", "key", List.of(message));

    assertThat(Envelope.parse(seal(Collections.nCopies(TopicLimits.MAX_MESSAGES, batch))).batches())
        .hasSize(TopicLimits.MAX_MESSAGES);
  }

  @Test
  void headersAreNoMarks() throws Exception {
    var message = new MessageContent(TEA, Map.of("sorcha-expires", "5", "sorcha-values", "7"));

    assertThat(read(seal(List.of(new MessageBatch("", "", List.of(message))))))
        .containsExactly(MessageMarks.NONE);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    // case, signed time, deadline, the reader's time, whether it is expired
    "no deadline, 1000, 0, 9000, false",
    "just in time, 1000, 1600, 1599, false",
    "at the deadline, 1000, 1600, 1600, true",
    "reader behind by the lifetime, 1000, 1600, 400, false",
    "reader behind by more, 1000, 1600, 399, true",
    "late retry at a slow reader, 1000, 900, 800, true",
    "latest signed time, 9223372036854775807, 1600, 1000, true",
  })
  void messageExpiresAtItsDeadlineOrIfAClockIsWrongByMoreThanItsLifetime(
      String name, long publishedAt, long deadline, long now, boolean isExpired) {
    assertThat(new MessageMarks(deadline, 0, 0).isExpired(publishedAt, now)).isEqualTo(isExpired);
  }

  @ParameterizedTest
  @ValueSource(
      longs = {-1, 0, 600_000, 1_800_000_000, 1_800_000_000_000_000L, MessageMarks.MAX + 1})
  void callersDeadlineOutOfRangeIsRefused(long millis) {
    assertThatThrownBy(() -> MessageMarks.expiringAt(millis))
        .hasMessageStartingWith("expiresAt: " + millis + " looks like ");
  }
}
