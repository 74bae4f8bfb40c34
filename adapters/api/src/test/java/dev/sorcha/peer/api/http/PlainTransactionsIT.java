package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Readers of transactions in a log whose sequences 1, 3 and 4 are envelopes. */
@Tag("system")
@Timeout(30)
final class PlainTransactionsIT {

  private static final EnvelopeSigner MILL =
      new EnvelopeSigner(TestKeys.pair("mill"), new KnownSignatures());

  private final BodyMemory memory = new BodyMemory(10 << 20);
  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private HttpApi http;

  @BeforeEach
  void store() throws IOException {
    http = node.apis.http(ApiTestNode.loopback(0), Duration.ofMillis(50));
    node.deliver(List.of(envelope(1), "transfer".getBytes(UTF_8), envelope(2), envelope(3)));
  }

  private static byte[] envelope(long number) {
    var batch = new MessageBatch("", "", List.of(new MessageContent(ByteString.EMPTY, Map.of())));
    var header = new EnvelopeHeader("sales", 1, number, 0, 0, number, number - 1);
    return Envelope.seal("", header, List.of(batch), MILL).bytes();
  }

  private RawHttp open(String route) throws IOException {
    return node.apis.begin(
        http, node.apis.token(), "GET /api/v1/transactions/" + route + " HTTP/1.1");
  }

  private void awaitCursor(long cursor) {
    await()
        .pollInterval(Duration.ofMillis(5))
        .until(() ->
            node.services().subscribers().find("ledger").orElseThrow().acknowledged() == cursor);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void cursorPassesEnvelopesButNoUnacknowledgedTransaction(boolean isShared) throws Exception {
    try (RawHttp stream = open("stream?subscriber=ledger&shared=" + isShared)) {
      assertThat(stream.lineFrom("data: ")).contains("\"sequence\":2");
      awaitCursor(1);

      var acknowledgements = node.services().acknowledgements();
      if (isShared) {
        acknowledgements.acknowledge("ledger", List.of(2L), OptionalLong.empty());
      } else {
        acknowledgements.acknowledge("ledger", 2, OptionalLong.empty());
      }
      awaitCursor(4);
    }
  }

  @Test
  void readerWithItsOwnCursorLearnsHowFarItHasCome() throws Exception {
    try (RawHttp stream = open("stream?after=2");
        RawHttp first = open("batch?limit=1");
        RawHttp last = open("batch?after=2")) {
      assertThat(List.of(stream.lineFrom("id: "), stream.line())).containsExactly("id: 4", "");
      assertThat(first.lineFrom("Content-Length")).endsWith(" " + (44 + "transfer".length()));
      assertThat(last.lineFrom("Sorcha-Next")).endsWith(" 4");
    }
  }

  @Test
  void gapBeforeAnEnvelopeComesWithTheNextTransaction() throws Exception {
    node.pruneBefore(3);
    node.deliver("later".getBytes(UTF_8));

    try (RawHttp stream = open("stream?after=0")) {
      assertThat(stream.lineFrom("data: ")).contains("\"sequence\":5", "pruned");
    }
  }

  @Test
  void readerThatAsksGetsEnvelopes() throws Exception {
    var stub =
        NodeServiceGrpc.newBlockingStub(node.apis.channel(node.apis.grpc(memory)))
            .withInterceptors(Bearer.of(node.apis.token()));
    var request = SubscribeRequest.newBuilder();

    assertThat(stub.subscribe(request.build()).next().getSequence()).isEqualTo(2);
    assertThat(stub.subscribe(request.setEnvelopes(true).build()).next().getSequence()).isOne();
    try (RawHttp stream = open("stream?after=0&envelopes=true")) {
      assertThat(stream.lineFrom("data: ")).contains("\"envelope\":true");
    }
  }
}
