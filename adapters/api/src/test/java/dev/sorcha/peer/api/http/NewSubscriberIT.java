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
import dev.sorcha.peer.wire.node.v1.SubscribeMessagesRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where a new name starts, on a node that has pruned its first message. */
@Tag("system")
@Timeout(30)
final class NewSubscriberIT {

  private static final EnvelopeSigner MILL =
      new EnvelopeSigner(TestKeys.pair("mill"), new KnownSignatures());

  private final BodyMemory memory = new BodyMemory(10 << 20);
  @AutoClose private final ApiTestNode node = new ApiTestNode();

  /** Leaves the transaction with the sequence 2, and the message at position 2. */
  @BeforeEach
  void store() {
    receive(1);
    node.deliver("plain".getBytes(UTF_8));
    receive(2);
    node.pruneBefore(2);
  }

  private void receive(long number) {
    var batch = new MessageBatch("", "", List.of(new MessageContent(ByteString.EMPTY, Map.of())));
    var header = new EnvelopeHeader("sales", 1, number, 0, 0, number, number - 1);
    node.deliver(Envelope.seal("", header, List.of(batch), MILL).bytes());
    await().pollInterval(Duration.ofMillis(5)).until(() -> node.topics.lastPosition() == number);
  }

  private RawHttp open(HttpApi http, String route) throws IOException {
    return node.apis.begin(http, node.apis.token(), "GET /api/v1/" + route + " HTTP/1.1");
  }

  private long cursorOf(String name) {
    return await()
        .pollInterval(Duration.ofMillis(5))
        .until(() -> node.services().subscribers().find(name), Optional::isPresent)
        .orElseThrow()
        .acknowledged();
  }

  @ParameterizedTest
  @ValueSource(strings = {"messages/stream", "transactions/stream", "transactions/batch"})
  void startsAtTheOldestItemUnlessItSaysNewest(String route) throws Exception {
    HttpApi http = node.apis.http(memory);

    try (RawHttp all = open(http, route + "?subscriber=all");
        RawHttp _ = open(http, route + "?subscriber=news&after=newest")) {
      assertThat(cursorOf("all")).isZero();
      assertThat(all.lineFrom(route.endsWith("batch") ? "Sorcha-Gap" : "data: "))
          .contains("pruned");
      assertThat(cursorOf("news")).isEqualTo(route.startsWith("messages") ? 2 : 3);
    }
  }

  @Test
  void startsInTheSameWayOverGrpc() throws Exception {
    var stub =
        NodeServiceGrpc.newBlockingStub(node.apis.channel(node.apis.grpc(memory)))
            .withInterceptors(Bearer.of(node.apis.token()));
    var messages = SubscribeMessagesRequest.newBuilder().addTopics("*");
    var transactions = SubscribeRequest.newBuilder();

    var _ = stub.subscribeMessages(messages.setSubscriber("a").build());
    var _ = stub.subscribeMessages(messages.setSubscriber("b").setNewest(true).build());
    var _ = stub.subscribe(transactions.setSubscriber("c").build());
    var _ = stub.subscribe(transactions.setSubscriber("d").setNewest(true).build());

    assertThat(Stream.of("a", "b", "c", "d").map(this::cursorOf)).containsExactly(0L, 2L, 0L, 3L);
  }
}
