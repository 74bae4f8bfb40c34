package dev.sorcha.peer.node.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.support.FuzzTarget;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.EnvelopeVerifier;
import dev.sorcha.peer.topics.envelope.InvalidEnvelopeException;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.envelope.TopicLimits;
import java.util.List;
import java.util.Map;

/**
 * Envelopes, which any node can submit. A parsed one keeps the limits, and one that verifies has
 * the content that was signed.
 */
final class Envelopes implements FuzzTarget {

  private static final EnvelopeHeader HEADER = new EnvelopeHeader("stock.eu", 9, 3, 7, 41, 20, 10);
  private static final List<MessageBatch> BATCHES =
      List.of(
          new MessageBatch(
              "till",
              "request-1",
              List.of(
                  new MessageContent(ByteString.copyFromUtf8("5"), Map.of("source", "Käse")),
                  new MessageContent(ByteString.EMPTY, Map.of()))));

  private final EnvelopeSigner signer =
      new EnvelopeSigner(TestKeys.pair("mill"), new KnownSignatures());
  private final EnvelopeVerifier verifier = new EnvelopeVerifier();

  @Override
  public List<byte[]> examples() {
    return List.of(Envelope.seal("acme", HEADER, BATCHES, signer).bytes());
  }

  @Override
  public void check(byte[] input) {
    try {
      Envelope envelope = Envelope.parse(input);
      assertThat(envelope.count()).isBetween(1, TopicLimits.MAX_MESSAGES);
      assertThat(envelope.header().topic()).matches("[A-Za-z0-9_.-]{1,128}");
      verifier.verify(envelope);
      assertThat(envelope.key()).isEqualTo(signer.id());
      assertThat(envelope.header()).isEqualTo(HEADER);
      assertThat(envelope.batches()).isEqualTo(BATCHES);
    } catch (InvalidEnvelopeException refused) {
      assertThat(refused.getMessage()).doesNotContainPattern("\\p{Cc}").hasSizeLessThan(500);
    }
  }
}
