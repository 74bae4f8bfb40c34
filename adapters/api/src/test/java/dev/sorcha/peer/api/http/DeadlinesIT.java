package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.wire.node.v1.ExpiringMessage;
import dev.sorcha.peer.wire.node.v1.NewMessage;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.PublishRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeMessagesRequest;
import dev.sorcha.peer.wire.node.v1.TopicMessage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the deadlines of messages over both APIs, on a real store. */
@Tag("system")
@Timeout(60)
final class DeadlinesIT {

  /** The beginning of the year 2100. */
  private static final long FUTURE = 4_102_444_800_000L;

  private final BodyMemory memory = new BodyMemory(10 << 20);
  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private HttpApi http;

  @BeforeEach
  void open() throws IOException {
    http = node.apis.http(memory);
  }

  private ApiClient client(String... headers) {
    return ApiClient.at(http.uri() + "/api/v1").withToken(node.apis.token()).withHeaders(headers);
  }

  private JsonNode post(String path, byte[] body, String... headers) throws Exception {
    return JsonMapper.shared().readTree(client(headers).post(path, body).body());
  }

  private JsonNode post(String path, String body, String... headers) throws Exception {
    return post(path, body.replace('\'', '"').getBytes(UTF_8), headers);
  }

  private JsonNode get(String path) throws Exception {
    return JsonMapper.shared().readTree(client().get(path).body());
  }

  private RawHttp stream(String query) throws IOException {
    return node.apis.begin(
        http,
        node.apis.token(),
        "GET /api/v1/messages/stream?after=0&accept=expired&" + query + " HTTP/1.1");
  }

  private void awaitPosition(long position) {
    await().pollInterval(Duration.ofMillis(10)).until(() -> node.topics.lastPosition() == position);
  }

  /** Returns the deadline and the flag of a message, with a dash for a member that it lacks. */
  private static String expiryOf(JsonNode message) {
    return message.path("expiresAt").asString("-") + " " + message.path("expired").asString("-");
  }

  private List<String> page() throws Exception {
    return get("/messages?accept=expired")
        .path("messages")
        .valueStream()
        .map(DeadlinesIT::expiryOf)
        .toList();
  }

  /** One empty message in the topic "a", with a deadline and the header "b". */
  private static byte[] bulk(long deadline) {
    ByteBuffer body = ByteBuffer.allocate(64);
    body.putShort((short) 1).put((byte) 'a').putShort((short) 1);
    body.putShort((short) 0).putShort((short) 1);
    body.putShort((short) 0x8001).putLong(deadline);
    body.putShort((short) 1).put((byte) 'b').putShort((short) 0).putInt(0);
    return Arrays.copyOf(body.array(), body.position());
  }

  @Test
  void deadlineOfEveryRouteIsDeliveredAndFlaggedOnceTheNodesClockReachesIt() throws Exception {
    post("/topics/a/expiring?expiresAt=" + FUTURE, "raw");
    post(
        "/topics/a/batch",
        "{'messages':[{'text':'late','expiresAt':1000000000005},{'text':'lasting'}]}");
    post("/messages", bulk(FUTURE + 1));
    awaitPosition(4);

    assertThat(page())
        .containsExactly(FUTURE + " -", "1000000000005 true", "- -", (FUTURE + 1) + " -");
    node.monitor.setLatestTime(Instant.ofEpochMilli(FUTURE));
    assertThat(page())
        .containsExactly(FUTURE + " true", "1000000000005 true", "- -", (FUTURE + 1) + " -");
  }

  @Test
  void publisherLearnsThatItsDeadlineHasPassedByTheNodesTime() throws Exception {
    String path = "/topics/a/expiring?expiresAt=" + FUTURE;
    assertThat(post(path, "x").has("expired")).isFalse();

    node.monitor.setLatestTime(Instant.ofEpochMilli(FUTURE));

    assertThat(post(path, "x").path("expired").asBoolean()).isTrue();
    String batch = "{'messages':[{'text':''},{'text':'','expiresAt':" + FUTURE + "}]}";
    assertThat(post("/topics/a/batch", batch).path("expired").asBoolean()).isTrue();
    assertThat(post("/topics/a/messages", "x").has("expired")).isFalse();
  }

  @Test
  void messageThatStaysOnTheDiskHasItsDeadline() throws Exception {
    post("/topics/a/expiring?expiresAt=1000000000005", new byte[(1 << 20) + 1]);
    awaitPosition(1);

    assertThat(page()).containsExactly("1000000000005 true");
  }

  @Test
  void headerIsNoDeadline() throws Exception {
    post("/topics/a/messages", "", "Sorcha-Header-Sorcha-Expires", "5");
    awaitPosition(1);

    assertThat(page()).containsExactly("- -");
  }

  @Test
  void retryMustRepeatTheDeadline() throws Exception {
    String[] key = {"Idempotency-Key", "k"};
    post("/topics/a/expiring?expiresAt=1000000000005", "x", key);

    assertThat(
            post("/topics/a/batch", "{'messages':[{'text':'x','expiresAt':1000000000005}]}", key)
                .toString())
        .contains("\"already\":true");
    assertThat(post("/topics/a/expiring?expiresAt=1000000000006", "x", key).toString())
        .contains("KEY_REUSED");
    assertThat(post("/topics/a/messages", "x", key).toString()).contains("KEY_REUSED");
  }

  @Test
  void invalidOrMisplacedDeadlineIsRefusedAndNeverDropped() throws Exception {
    List<JsonNode> responses = new ArrayList<>();
    for (String value :
        List.of(
            "0",
            "-1",
            "1.5",
            "'soon'",
            "600000",
            "1800000000",
            "1800000000000000",
            "9007199254740992")) {
      responses.add(post("/topics/a/expiring?expiresAt=" + value, "x"));
      responses.add(
          post("/topics/a/batch", "{'messages':[{'text':'','expiresAt':" + value + "}]}"));
    }
    responses.add(post("/topics/a/expiring", "x"));
    responses.add(post("/topics/a/expiring?expiresAt=1000000000005&expiresAt=1000000000006", "x"));
    responses.add(post("/topics/a/messages?expiresAt=1000000000005", "x"));
    responses.add(post("/topics/a/batch?expiresAt=1000000000005", "{'messages':[{'text':''}]}"));
    responses.add(post("/messages?expiresAt=1000000000005", bulk(FUTURE)));
    responses.add(post("/messages", bulk(0)));
    responses.add(post("/messages", bulk(FUTURE / 1_000)));
    responses.add(post("/messages", bulk(FUTURE * 1_000)));
    responses.add(post("/messages", bulk(-1)));

    assertThat(responses)
        .allSatisfy(it -> assertThat(it.toString()).contains("BAD_PARAMETER", "expiresAt"));
    assertThat(post("/topics/a/messages", "x").path("firstNumber").asLong()).isEqualTo(1);
  }

  @Test
  void rejectedMessageIsJudgedAgainWhenItIsListedOrRetried() throws Exception {
    post("/topics/a/expiring?expiresAt=" + FUTURE, "x");
    try (RawHttp stream = stream("subscriber=valve")) {
      assertThat(stream.lineFrom("data: ")).doesNotContain("expired");
      post("/subscribers/valve/rejections", "{'position':1}");
      post("/subscribers/valve/ack", "{'sequence':1}");
      node.monitor.setLatestTime(Instant.ofEpochMilli(FUTURE));

      assertThat(expiryOf(get("/subscribers/valve/rejections").at("/rejections/0/message")))
          .isEqualTo(FUTURE + " true");
      assertThat(post("/subscribers/valve/rejections/retry", "{'all':true}").toString())
          .contains("1 message has expired");
      assertThat(stream.lineFrom("data: ")).contains("\"retry\":true", "\"expired\":true");
    }
  }

  @Test
  void grpcCarriesADeadlineForEachMessageAndRefusesAMixOfBothLists() throws Exception {
    var stub =
        NodeServiceGrpc.newBlockingStub(node.apis.channel(node.apis.grpc(memory)))
            .withInterceptors(Bearer.of(node.apis.token()));
    var message = ExpiringMessage.newBuilder().setPayload(ByteString.copyFromUtf8("x"));
    var request = PublishRequest.newBuilder().setTopic("a");
    assertThatThrownBy(() -> stub.publish(request.clone().addExpiringMessages(message).build()))
        .hasMessageContaining("expiresAt: 0");
    var inSeconds = request.clone().addExpiringMessages(message.setExpiresAt(FUTURE / 1_000));
    assertThatThrownBy(() -> stub.publish(inSeconds.build())).hasMessageContaining("seconds");
    request.addExpiringMessages(message.setExpiresAt(1_000_000_000_005L));
    request.addExpiringMessages(message.setExpiresAt(FUTURE));
    assertThatThrownBy(
            () -> stub.publish(request.clone().addMessages(NewMessage.newBuilder()).build()))
        .hasMessageContaining("both given");

    var _ = stub.publish(request.build());
    awaitPosition(2);

    var all =
        SubscribeMessagesRequest.newBuilder()
            .addTopics("a")
            .setAfter(0)
            .addAccept("expired")
            .build();
    assertThat(stub.subscribeMessages(all).next().getGroups(0).getMessagesList())
        .extracting(TopicMessage::getExpiresAt, TopicMessage::getExpired)
        .containsExactly(tuple(1_000_000_000_005L, true), tuple(FUTURE, false));
  }
}
