package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.tls.OpenTrust;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the original services' routes on the peer port with an independent HTTP/1.1 client. */
@Tag("system")
final class RestRoutesIT {

  @TempDir Path root;
  private Nodes nodes;
  private PeerNode node;
  private NodeIdentity identity;
  private HttpClient client;

  @BeforeEach
  void begin() throws Exception {
    nodes = new Nodes(root);
    node = nodes.start("alder");
    identity = NodeIdentity.loadOrCreate(Files.createDirectories(root.resolve("client")));
    client = client(LegacyRestPeer.tls(identity));
  }

  @AfterEach
  void end() {
    client.close();
    nodes.close();
  }

  private static HttpClient client(SSLContext context) {
    return HttpClient.newBuilder().sslContext(context).version(HttpClient.Version.HTTP_1_1).build();
  }

  private HttpRequest.Builder to(String path) {
    return HttpRequest.newBuilder(URI.create("https://" + node.peerAddress() + path));
  }

  private HttpResponse<byte[]> send(HttpRequest.Builder request) throws Exception {
    return client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
  }

  private HttpResponse<byte[]> get(String path) throws Exception {
    return send(to(path));
  }

  private HttpResponse<byte[]> post(String path, String json) throws Exception {
    return send(
        to(path)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(json)));
  }

  private static JsonNode json(HttpResponse<byte[]> response) {
    return JsonMapper.shared().readTree(response.body());
  }

  @Test
  void registersPingsAndLists() throws Exception {
    JsonNode pong = json(get("/api/v1/peers/ping?peerId=" + identity.id().hex()));
    assertThat(pong.path("peerId").asString()).isEqualTo(node.id().hex());
    JsonNode registered =
        json(post("/api/v1/peers/register", "{\"peerInfo\":{\"peer_id\":\"\",\"port\":0}}"));
    assertThat(registered.path("success").asBoolean()).isTrue();
    JsonNode list = json(get("/api/v1/peers/list?maxPeers=10"));
    assertThat(list.path("totalPeers").asInt()).isEqualTo(1);
  }

  @Test
  void servesATransactionAsJsonBytesOrGzip() throws Exception {
    Transaction text = Transaction.of("sorcha ".repeat(1_000).getBytes(StandardCharsets.UTF_8));
    Nodes.submit(node, text);
    String url =
        "/api/v1/transactions/" + text.id().base64().replace("/", "%2F").replace("+", "%2B");
    JsonNode message = json(get(url));
    assertThat(message.path("found").asBoolean()).isTrue();
    assertThat(Base64.getDecoder().decode(message.path("transactionData").asString()))
        .isEqualTo(text.bytes());

    HttpResponse<byte[]> bytes =
        send(
            to("/api/v1/transactions/" + text.id().hex())
                .header("Accept", "application/octet-stream"));
    assertThat(bytes.body()).isEqualTo(text.bytes());

    HttpResponse<byte[]> gzip =
        send(
            to("/api/v1/transactions/" + text.id().hex())
                .header("Accept", "application/octet-stream")
                .header("Accept-Encoding", "gzip"));
    assertThat(gzip.headers().firstValue("content-encoding")).contains("gzip");
    assertThat(gzip.body().length).isLessThan(text.size() / 10);
    assertThat(new GZIPInputStream(new ByteArrayInputStream(gzip.body())).readAllBytes())
        .isEqualTo(text.bytes());
  }

  @ParameterizedTest
  @ValueSource(strings = {"bytes=-500", "bytes=100-", "bytes=0-1,5-9", "lines=1-2", "bytes=9-3"})
  void unusualRangeIsIgnoredWithoutAnOffence(String range) throws Exception {
    Transaction body = Nodes.transaction(3_000, 4);
    Nodes.submit(node, body);
    for (int i = 0; i < 4; i++) {
      HttpResponse<byte[]> whole = octets(body, "Range", range);
      assertThat(whole.statusCode()).isEqualTo(200);
      assertThat(whole.body()).isEqualTo(body.bytes());
    }
  }

  /** A person with curl, or a client of another version. */
  @Test
  void refusedRequestsDoNotBanButFalseSendersDo() throws Exception {
    String registration = "{\"peerInfo\":{\"peer_id\":\"\",\"port\":0}}";
    for (int i = 0; i < 4; i++) {
      assertThat(get("/api/v1/transactions/no-hash").statusCode()).isEqualTo(400);
      assertThat(get("/api/v1/peers/list?maxPeers=many").statusCode()).isEqualTo(400);
      assertThat(post("/api/v1/transactions/notify", "{").statusCode()).isEqualTo(400);
      assertThat(get("/api/v2/anything").statusCode()).isEqualTo(404);
    }
    assertThat(json(post("/api/v1/peers/register", registration)).path("success").asBoolean())
        .isTrue();

    for (int i = 0; i < 3; i++) {
      assertThat(get("/api/v1/peers/ping?peerId=" + "a".repeat(64)).statusCode()).isEqualTo(403);
    }
    assertThat(json(post("/api/v1/peers/register", registration)).path("success").asBoolean())
        .isFalse();
  }

  @Test
  void rangeWithinAChunkReturnsItsBytes() throws Exception {
    Transaction body = Nodes.transaction(3_000, 4);
    Nodes.submit(node, body);
    HttpResponse<byte[]> part = octets(body, "Range", "bytes=0-1023");
    assertThat(part.statusCode()).isEqualTo(206);
    assertThat(part.headers().firstValue("content-range")).contains("bytes 0-1023/3000");
    assertThat(part.body()).isEqualTo(Arrays.copyOf(body.bytes(), 1_024));
    assertThat(octets(body, "Range", "bytes=0-").body()).isEqualTo(body.bytes());
  }

  private HttpResponse<byte[]> octets(Transaction body, String header, String value)
      throws Exception {
    return send(
        to("/api/v1/transactions/" + body.id().hex())
            .header("Accept", "application/octet-stream")
            .header(header, value));
  }

  @Test
  void bodyAboveOneMebibyteIsServedWhole() throws Exception {
    Transaction large = Nodes.transaction(2_000_000, 5);
    Nodes.submit(node, large);
    assertThat(octets(large, "X-Any", "1").body()).isEqualTo(large.bytes());
    JsonNode message = json(get("/api/v1/transactions/" + large.id().hex()));
    assertThat(Base64.getDecoder().decode(message.path("transactionData").asString()))
        .isEqualTo(large.bytes());
  }

  @Test
  void headReturnsTheHeadersOfGet() throws Exception {
    HttpResponse<byte[]> head =
        send(to("/api/v1/peers/ping").method("HEAD", HttpRequest.BodyPublishers.noBody()));
    assertThat(head.statusCode()).isEqualTo(200);
    assertThat(head.headers().firstValue("date")).isPresent();
    assertThat(head.body()).isEmpty();
    assertThat(get("/nowhere").headers().firstValue("date")).isPresent();
  }

  @Test
  void comparesEncodingsByHttpRules() throws Exception {
    Transaction text = Transaction.of("sorcha ".repeat(1_000).getBytes(StandardCharsets.UTF_8));
    Nodes.submit(node, text);
    assertThat(octets(text, "Accept-Encoding", "gzip;q=0").body()).isEqualTo(text.bytes());
    assertThat(encoded("x-gzip").statusCode()).isEqualTo(200);
    assertThat(encoded("GZIP").statusCode()).isEqualTo(200);
    assertThat(encoded("br").statusCode()).isEqualTo(415);
  }

  private HttpResponse<byte[]> encoded(String encoding) throws Exception {
    ByteArrayOutputStream small = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(small)) {
      gzip.write("{\"peerInfo\":{}}".getBytes(StandardCharsets.US_ASCII));
    }
    return send(
        to("/api/v1/peers/register")
            .header("Content-Encoding", encoding)
            .POST(HttpRequest.BodyPublishers.ofByteArray(small.toByteArray())));
  }

  /** Control for compression: incompressible bytes are sent unchanged. */
  @Test
  void randomBytesAreNotCompressed() throws Exception {
    Transaction noise = Nodes.transaction(8_000, 1);
    Nodes.submit(node, noise);
    HttpResponse<byte[]> response =
        send(
            to("/api/v1/transactions/" + noise.id().hex())
                .header("Accept", "application/octet-stream")
                .header("Accept-Encoding", "gzip"));
    assertThat(response.headers().firstValue("content-encoding")).isEmpty();
    assertThat(response.body()).isEqualTo(noise.bytes());
  }

  /** A node of 0.5.0 stops polling after such a status, and counts no failure of the peer. */
  @Test
  void pollOfAnEarlierReleaseIsRefusedAtOnceWithoutAPenalty() throws Exception {
    String registration = "{\"peerInfo\":{}}";
    post("/api/v1/peers/register", registration);

    for (int i = 0; i < 4; i++) {
      assertThat(get("/api/v1/transactions/announcements?after=0").statusCode()).isEqualTo(400);
      assertThat(post("/api/v1/transactions/" + "0".repeat(64), "x").statusCode()).isEqualTo(405);
    }

    assertThat(Nodes.status(node).reachable()).isZero();
    assertThat(json(post("/api/v1/peers/register", registration)).path("success").asBoolean())
        .isTrue();
  }

  @Test
  void invalidRequestsReturnProblemJson() throws Exception {
    HttpResponse<byte[]> nothing = get("/api/v1/transactions/" + "0".repeat(64));
    assertThat(nothing.statusCode()).isEqualTo(404);
    assertThat(nothing.headers().firstValue("content-type")).contains("application/problem+json");
    assertThat(json(nothing).path("title").asString()).isEqualTo("Not Found");
    assertThat(get("/nowhere").statusCode()).isEqualTo(404);
    HttpResponse<byte[]> method = get("/api/v1/peers/register");
    assertThat(method.statusCode()).isEqualTo(405);
    assertThat(method.headers().firstValue("allow")).contains("POST");
    assertThat(get("/api/v1/peers/list?maxPeers=many").statusCode()).isEqualTo(400);
    assertThat(get("/api/v1/peers/ping?peerId=" + "ab".repeat(32)).statusCode()).isEqualTo(403);
  }

  @Test
  void anErrorAfterAHeadRequestHasItsBody() throws Exception {
    send(to("/api/v1/peers/ping").HEAD());
    JsonNode error = json(send(to("/api/v1/peers/ping").header("x", "y".repeat(9_000))));
    assertThat(error.path("status").asInt()).isEqualTo(431);
  }

  @Test
  void aRequestOverALimitIsRefused() throws Exception {
    assertThat(get("/" + "a".repeat(5_000)).statusCode()).isEqualTo(414);
    assertThat(send(to("/api/v1/peers/ping").header("x", "y".repeat(9_000))).statusCode())
        .isEqualTo(431);
    HttpResponse<byte[]> large =
        send(
            to("/api/v1/transactions/notify")
                .expectContinue(true)
                .POST(HttpRequest.BodyPublishers.ofByteArray(new byte[4 << 20])));
    assertThat(large.statusCode()).isEqualTo(413);
  }

  @Test
  void inflatingStopsAtTheMessageLimit() throws Exception {
    HttpResponse<byte[]> bomb = gzipped(64 << 20);
    assertThat(bomb.statusCode()).isBetween(400, 413);
    assertThat(new String(bomb.body(), StandardCharsets.UTF_8)).contains("inflates to more than");
    assertThat(bomb.headers().firstValue("Connection")).hasValue("close");
    HttpResponse<byte[]> control = gzipped(100_000);
    assertThat(new String(control.body(), StandardCharsets.UTF_8))
        .doesNotContain("inflates to more than");
  }

  /** Sends this number of spaces, compressed to a thousandth. */
  private HttpResponse<byte[]> gzipped(int spaces) throws Exception {
    ByteArrayOutputStream small = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(small)) {
      gzip.write(" ".repeat(spaces).getBytes(StandardCharsets.US_ASCII));
    }
    return send(
        to("/api/v1/transactions/notify")
            .header("Content-Type", "application/json")
            .header("Content-Encoding", "gzip")
            .POST(HttpRequest.BodyPublishers.ofByteArray(small.toByteArray())));
  }

  @Test
  void clientWithoutACertificateIsRefused() throws Exception {
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(new KeyManager[0], new TrustManager[] {new OpenTrust(Optional.empty())}, null);
    try (HttpClient nobody = client(context)) {
      assertThatThrownBy(() ->
              nobody.send(to("/api/v1/peers/ping").build(), HttpResponse.BodyHandlers.ofString()))
          .isInstanceOf(IOException.class);
    }
  }

  /** System.Text.Json keeps the names of C# properties, and writes times in ISO 8601. */
  @ParameterizedTest
  @ValueSource(strings = {"{\"PeerInfo\":%s}", "%s"})
  void registrationOfACSharpServiceKeepsItsPort(String request) throws Exception {
    String info =
        """
        {"PeerId":"node-7","Address":"127.0.0.1","Port":%d,"SupportedProtocols":["REST"],
         "LastSeen":"2026-01-01T00:00:00+00:00","Capabilities":null}
        """
            .formatted(node.peerAddress().port());

    JsonNode registered = json(post("/api/v1/peers/register", request.formatted(info)));

    assertThat(registered.path("message").asString()).isEqualTo("known at " + node.peerAddress());
  }

  @Test
  void notificationsAndParametersMayBeInPascalCase() throws Exception {
    Transaction held = Nodes.transaction(100, 1);
    Nodes.submit(node, held);
    String notification =
        "{\"TransactionHash\":\"%s\",\"Timestamp\":\"2026-01-01T00:00:00Z\",\"TransactionSize\":100}"
            .formatted(held.id().base64());

    JsonNode ack = json(post("/api/v1/transactions/notify", notification));

    assertThat(ack.path("alreadyKnown").asBoolean()).isTrue();
    assertThat(get("/api/v1/peers/list?MaxPeers=many").statusCode()).isEqualTo(400);
    assertThat(get("/api/v1/peers/list?max_peers=many").statusCode()).isEqualTo(400);
    assertThat(get("/api/v1/peers/ping?PeerId=" + "ab".repeat(32)).statusCode()).isEqualTo(403);
  }
}
