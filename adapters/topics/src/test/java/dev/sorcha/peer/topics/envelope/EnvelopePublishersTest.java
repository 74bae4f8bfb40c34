package dev.sorcha.peer.topics.envelope;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.support.TestKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class EnvelopePublishersTest {
  private long nanos;
  private long stepNanos;
  private final EnvelopePublishers publishers = new EnvelopePublishers(() -> nanos += stepNanos);

  private static Transaction envelope(String origin, String topic, String... applications) {
    var message = new MessageContent(ByteString.copyFromUtf8("secret"), Map.of());
    return Envelope.seal(
        "acme",
        new EnvelopeHeader(topic, 1, 1, 0, 0, 1_000, 0),
        Stream.of(applications).map(it -> new MessageBatch(it, "", List.of(message))).toList(),
        new EnvelopeSigner(TestKeys.pair(origin), new KnownSignatures()));
  }

  @Test
  void publisherIsTheOriginAndTheApplicationInAnyTopic() {
    Optional<String> first = publishers.publisherOf(envelope("ship", "sensor.1", "engine"));

    assertThat(first)
        .isPresent()
        .isEqualTo(publishers.publisherOf(envelope("ship", "sensor.2", "engine", "engine")))
        .isNotEqualTo(publishers.publisherOf(envelope("ship", "sensor.1", "guest")))
        .isNotEqualTo(publishers.publisherOf(envelope("mill", "sensor.1", "engine")));
  }

  @Test
  void plainTransactionsAndSharedEnvelopesHaveNone() {
    assertThat(publishers.publisherOf(Transaction.owning(new byte[100]))).isEmpty();
    assertThat(publishers.publisherOf(envelope("ship", "log", "engine", "guest"))).isEmpty();
  }

  @Test
  void imitationOfAnEnvelopeHasNone() {
    String genuine = new String(envelope("ship", "log", "engine").bytes(), ISO_8859_1);
    byte[] guess = genuine.replace("secret", "guess1").getBytes(ISO_8859_1);

    assertThat(publishers.publisherOf(Transaction.owning(guess))).isEmpty();
  }

  @Test
  void burstOfChecksUsesTheTimeThatWasSavedUpToALimit() {
    nanos += TimeUnit.HOURS.toNanos(1);
    stepNanos = TimeUnit.MILLISECONDS.toNanos(50);

    // Each check takes 50 ms, and the 100 ms from one to the next save 25 ms.
    assertThat(envelopes(50).takeWhile(it -> publishers.publisherOf(it).isPresent())).hasSize(40);
  }

  @Test
  void checksTakeAQuarterOfTheTimeInTheLongRun() {
    Transaction first = envelope("ship", "sensor.1", "engine");
    Transaction second = envelope("ship", "sensor.2", "engine");
    stepNanos = 2 * EnvelopePublishers.MAX_SAVED_NANOS;
    assertThat(publishers.publisherOf(first)).isPresent();
    stepNanos = 0;

    nanos += 2 * EnvelopePublishers.MAX_SAVED_NANOS;
    assertThat(publishers.publisherOf(second)).isEmpty();
    assertThat(publishers.publisherOf(first)).as("remembered").isPresent();

    nanos += TimeUnit.MILLISECONDS.toNanos(1);
    assertThat(publishers.publisherOf(second)).isPresent();
  }

  private static Stream<Transaction> envelopes(int count) {
    return IntStream.range(0, count).mapToObj(it -> envelope("ship", "sensor." + it, "engine"));
  }
}
