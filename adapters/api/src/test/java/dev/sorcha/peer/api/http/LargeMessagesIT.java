package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.auth.TokenFile;
import dev.sorcha.peer.api.grpc.GrpcApi;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.publishing.BodyQuota;
import dev.sorcha.peer.api.service.publishing.Uploads;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.wire.node.v1.NewMessage;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.PublishRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeMessagesRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Large messages over both APIs, beside a slow application. */
@Tag("system")
@Timeout(180)
final class LargeMessagesIT {

  private static final String SLOW_TOKEN = TokenFile.newToken();
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** More than the buffers of a connection take. */
  private static final int SIZE = (9 << 20) + 1;

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final BodyMemory memory = new BodyMemory(10 << 20);
  private final byte[] payload = new byte[SIZE];
  private final List<Closeable> connections = new ArrayList<>();
  private final String token = node.apis.token();
  private HttpApi http;
  private GrpcApi grpc;

  @BeforeEach
  void open() throws IOException {
    new Random(1).nextBytes(payload);
    TokenFile.add(node.apis.tokenFile(), Grant.of("slow", "submit,read", SLOW_TOKEN));

    http = node.apis.http(memory);
    grpc = node.apis.grpc(memory);
  }

  @AfterEach
  void close() throws IOException {
    for (Closeable connection : connections) {
      connection.close();
    }
  }

  private ApiClient api(String token) {
    return ApiClient.at(http.uri() + "/api/v1").withToken(token).keepAlive();
  }

  private int post(String token, String path, HttpRequest.BodyPublisher body) throws Exception {
    ApiClient client = api(token);
    return client.send(client.request(path).POST(body)).statusCode();
  }

  private JsonNode read(String query) throws Exception {
    return JsonMapper.shared().readTree(api(token).get("/messages?" + query).body());
  }

  private void publish(String topic, byte[] body) throws Exception {
    long before = node.topics.lastPosition();
    assertThat(post(token, "/topics/" + topic + "/messages", BodyPublishers.ofByteArray(body)))
        .isEqualTo(202);
    awaitPosition(before + 1);
  }

  private void awaitPosition(long position) {
    await().atMost(TIMEOUT).until(() -> node.topics.lastPosition() == position);
  }

  private void assertThatOthersPublishAndRead() throws Exception {
    publish("invoices", payload);
    assertThat(
            Base64.getDecoder().decode(read("topics=invoices").at("/messages/0/data").asString()))
        .isEqualTo(payload);
  }

  /** Sends the head of a request of the slow application. */
  private Socket begin(String method, String path, int length) throws IOException {
    Socket socket = new Socket();
    connections.add(socket);
    socket.setReceiveBufferSize(64 << 10);
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), http.port()));
    String head =
        "%s /api/v1%s HTTP/1.1\r\nHost: 127.0.0.1:%d\r\n".formatted(method, path, http.port())
            + "Authorization: Bearer %s\r\nContent-Length: %d\r\n\r\n"
                .formatted(SLOW_TOKEN, length);
    socket.getOutputStream().write(head.getBytes(UTF_8));
    return socket;
  }

  private NodeServiceGrpc.NodeServiceBlockingStub client(String token) {
    ManagedChannel channel =
        node.apis.channel(
            NettyChannelBuilder.forAddress("127.0.0.1", grpc.port()).flowControlWindow(1 << 20));
    return NodeServiceGrpc.newBlockingStub(channel).withInterceptors(Bearer.of(token));
  }

  private static SubscribeMessagesRequest.Builder subscription(String topic) {
    return SubscribeMessagesRequest.newBuilder().addTopics(topic).setAfter(0);
  }

  private void receive(List<MessageContent> messages) {
    node.deliver(
        Envelope.seal(
                "",
                new EnvelopeHeader("scans", 1, 1, 0, 0, 1, 0),
                List.of(new MessageBatch("", "", messages)),
                new EnvelopeSigner(TestKeys.pair("mill"), new KnownSignatures()))
            .bytes());
    awaitPosition(messages.size());
  }

  @Test
  void slowReadersAndPublishersOverHttpHoldNoMemory() throws Exception {
    publish("scans", payload);
    for (String path : List.of("/messages", "/messages/stream?after=0")) {
      assertThat(begin("GET", path, 0).getInputStream().readNBytes(10_000)).hasSize(10_000);
      begin("POST", "/topics/scans/messages", SIZE).getOutputStream().write(payload, 0, SIZE - 1);
    }
    await().until(() -> memory.used() == 0);
    assertThatOthersPublishAndRead();
  }

  @Test
  void defaultGrpcClientPassesALargeMessageOnlyInParts() throws Exception {
    publish("scans", payload);
    publish("scans", new byte[] {1});
    assertThatThrownBy(() -> client(token).subscribeMessages(subscription("scans").build()).next())
        .hasMessageContaining("RESOURCE_EXHAUSTED");

    var parts =
        client(token)
            .subscribeMessages(
                subscription("scans").setSubscriber("viewer").setInParts(true).build());
    ByteString joined = ByteString.EMPTY;
    while (joined.size() < SIZE) {
      var part = parts.next().getGroups(0).getMessages(0);
      assertThat(List.of(part.getPosition(), part.getOffset(), part.getSize()))
          .containsExactly(1L, (long) joined.size(), (long) SIZE);
      joined = joined.concat(part.getPayload());
    }
    assertThat(joined.toByteArray()).isEqualTo(payload);
    assertThat(parts.next().getGroups(0).getMessages(0).getPosition()).isEqualTo(2);
  }

  @Test
  void stalledGrpcSubscribersUseUpOnlyTheShareOfTheirApplication() throws Exception {
    // A blocking client takes one response before anybody asks for it.
    publish("scans", new byte[] {1});
    publish("scans", payload);
    for (int i = 0; i < 4; i++) {
      var _ = client(SLOW_TOKEN).subscribeMessages(subscription("scans").build());
    }
    await().atMost(TIMEOUT).until(() -> memory.used() == 2L * SIZE);
    PublishRequest large =
        PublishRequest.newBuilder()
            .setTopic("photos")
            .addMessages(NewMessage.newBuilder().setPayload(ByteString.copyFrom(payload)))
            .build();
    assertThatThrownBy(() -> client(SLOW_TOKEN).publish(large)).hasMessageContaining("BUSY");

    assertThatOthersPublishAndRead();
    assertThat(client(token).publish(large).getCount()).isEqualTo(1);
    var whole =
        client(token)
            .withMaxInboundMessageSize(2 * SIZE)
            .subscribeMessages(subscription("photos").build());
    assertThat(whole.next().getGroups(0).getMessages(0).getPayload().toByteArray())
        .isEqualTo(payload);
  }

  @Test
  void stalledSubmissionsUseUpOnlyTheShareOfTheirApplication() throws Exception {
    for (int i = 0; i < Uploads.MAX_LARGE; i++) {
      begin("POST", "/transactions", SIZE).getOutputStream().write(1);
    }
    for (int i = 0; i < 20; i++) {
      begin("POST", "/transactions", 1 << 20).getOutputStream().write(1);
    }
    await()
        .atMost(TIMEOUT)
        .until(() ->
            http.uploads().largeCount() == Uploads.MAX_LARGE
                && memory.used() == BodyQuota.MAX_BYTES);
    var large = BodyPublishers.ofByteArray(payload, 0, 2 << 20);
    assertThat(post(SLOW_TOKEN, "/transactions", large)).isEqualTo(503);
    assertThat(post(token, "/transactions", large)).isEqualTo(202);
    assertThat(post(token, "/transactions", BodyPublishers.ofByteArray(payload, 0, 1 << 20)))
        .isEqualTo(202);
  }

  @Test
  void bodyOfUnknownLengthIsPublishedOrRefusedAndLeavesNoFile() throws Exception {
    String path = "/topics/scans/messages";
    assertThat(
            post(
                token,
                path,
                BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[11 << 20]))))
        .isEqualTo(413);
    assertThat(
            post(
                token,
                path,
                BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(payload, 0, 99_999))))
        .isEqualTo(202);
    awaitPosition(1);
    assertThat(Base64.getDecoder().decode(read("").at("/messages/0/data").asString()))
        .isEqualTo(Arrays.copyOf(payload, 99_999));
    await().atMost(TIMEOUT).ignoreExceptions().until(() -> largeFiles().isEmpty());
  }

  @Test
  void smallMessagesOfALargeEnvelopeKeepTheirTextAndHeaders() throws Exception {
    String text = "ä".repeat(50_000);
    receive(
        Collections.nCopies(
            20, new MessageContent(ByteString.copyFromUtf8(text), Map.of("kind", "page"))));
    assertThat(read("after=15").path("messages"))
        .hasSize(5)
        .allMatch(it ->
            it.path("text").asString().equals(text)
                && it.at("/headers/kind").asString().equals("page"));
  }

  private InputStream beginReading() throws Exception {
    receive(List.of(new MessageContent(ByteString.copyFrom(payload), Map.of())));
    node.deliver(new byte[] {1});
    InputStream in = begin("GET", "/messages/stream?after=0", 0).getInputStream();
    assertThat(in.readNBytes(10_000)).hasSize(10_000);
    return in;
  }

  private List<Path> largeFiles() throws IOException {
    return node.files().stream().filter(it -> it.toString().contains(".large")).toList();
  }

  @Test
  void messageThatIsPrunedWhileItIsSentIsCompleted() throws Exception {
    var lines = new BufferedReader(new InputStreamReader(beginReading(), UTF_8)).lines();
    node.pruneBefore(2);
    await().atMost(TIMEOUT).ignoreExceptions().until(() -> largeFiles().isEmpty());
    assertThat(lines.anyMatch(line -> line.endsWith("}"))).isTrue();
  }

  @Test
  void messageThatIsDestroyedWhileItIsSentBreaksTheConnection() throws Exception {
    InputStream in = beginReading();
    Files.write(largeFiles().getFirst(), new byte[0]);
    node.pruneBefore(2);
    String rest = new String(in.readAllBytes(), UTF_8);
    assertThat(List.of("}", "\n\n", "\r\n0\r\n")).noneMatch(rest::contains);
  }
}
