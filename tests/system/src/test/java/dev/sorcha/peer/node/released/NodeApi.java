package dev.sorcha.peer.node.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.released.Program.Node;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Calls the HTTP API of launched nodes, which is much cheaper than starting a command. */
final class NodeApi implements AutoCloseable {

  static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final HttpClient http = HttpClient.newHttpClient();

  JsonNode get(Node node, String path) throws Exception {
    return JsonMapper.shared().readTree(send(request(node, path)).body());
  }

  /** Returns the response, which must be a success. */
  JsonNode post(Node node, String path, byte[] body) throws Exception {
    HttpResponse<byte[]> response =
        send(request(node, path).POST(BodyPublishers.ofByteArray(body)));
    JsonNode json = JsonMapper.shared().readTree(response.body());
    assertThat(response.statusCode()).as("%s: %s", path, json).isBetween(200, 299);
    return json;
  }

  JsonNode post(Node node, String path, String json) throws Exception {
    return post(node, path, json.getBytes(StandardCharsets.UTF_8));
  }

  /** Waits until the node serves this transaction. */
  void awaitBytes(Node node, byte[] body) {
    String path = "/transactions/" + TxId.hash(body).hex();
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(send(request(node, path)).body()).isEqualTo(body));
  }

  /** Returns the bodies of the node's deliveries as text, in their order. */
  List<String> deliveries(Node node) throws Exception {
    List<String> bodies = new ArrayList<>();
    long after = 0;
    while (true) {
      ByteBuffer page =
          ByteBuffer.wrap(send(request(node, "/transactions/batch?after=" + after)).body());
      if (!page.hasRemaining()) {
        return bodies;
      }
      while (page.hasRemaining()) {
        after = page.getLong();
        byte[] body = new byte[page.position(page.position() + TxId.BYTES).getInt()];
        page.get(body);
        bodies.add(new String(body, StandardCharsets.UTF_8));
      }
    }
  }

  /** Waits until each of the nodes has a link to all the others. */
  void awaitMesh(List<Node> nodes) {
    for (Node node : nodes) {
      List<String> others =
          nodes.stream()
              .filter(other -> !other.equals(node))
              .map(other -> other.fact("id"))
              .toList();
      await().atMost(TIMEOUT).untilAsserted(() -> assertThat(linked(node)).containsAll(others));
    }
  }

  /** Returns the IDs of the peers to which the node has a link. */
  List<String> linked(Node node) throws Exception {
    return get(node, "/peers")
        .required("peers")
        .valueStream()
        .filter(peer -> !peer.required("path").asString().isEmpty())
        .map(peer -> peer.required("id").asString())
        .toList();
  }

  /** Waits until each of the nodes lists exactly these current members. */
  void awaitMembers(List<Node> nodes, String... names) {
    for (Node node : nodes) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(get(node, "/network/members").required("members"))
                  .as("the members on %s", node.dataDir().getFileName())
                  .filteredOn(member -> member.required("removed").isNull())
                  .map(member -> member.required("name").asString())
                  .containsExactlyInAnyOrder(names));
    }
  }

  /** Waits until the node has learned of its own removal. */
  void awaitRemoved(Node node) {
    await()
        .atMost(TIMEOUT)
        .until(() -> get(node, "/events?code=removed-from-network").path("events").has(0));
  }

  private HttpResponse<byte[]> send(HttpRequest.Builder request) throws Exception {
    return http.send(request.build(), BodyHandlers.ofByteArray());
  }

  private static HttpRequest.Builder request(Node node, String path) throws Exception {
    return HttpRequest.newBuilder(URI.create(node.fact("api") + "/api/v1" + path))
        .header("Authorization", node.bearer())
        .timeout(TIMEOUT);
  }

  @Override
  public void close() {
    http.close();
  }
}
