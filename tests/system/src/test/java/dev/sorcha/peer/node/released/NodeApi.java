package dev.sorcha.peer.node.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.support.ApiClient;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Calls the HTTP API of launched nodes, which is much cheaper than starting a command. */
final class NodeApi {

  static final Duration TIMEOUT = Duration.ofMinutes(1);

  JsonNode get(RunningNode node, String path) throws Exception {
    return JsonMapper.shared().readTree(bytes(node, path));
  }

  /** Returns the response, which must be a success. */
  byte[] postForBytes(RunningNode node, String path, byte[] body) throws Exception {
    ApiClient api = client(node);
    HttpResponse<byte[]> response = api.send(api.posting(path, body), BodyHandlers.ofByteArray());
    assertThat(response.statusCode())
        .as("%s: %s", path, new String(response.body(), StandardCharsets.UTF_8))
        .isBetween(200, 299);
    return response.body();
  }

  JsonNode post(RunningNode node, String path, byte[] body) throws Exception {
    return JsonMapper.shared().readTree(postForBytes(node, path, body));
  }

  JsonNode post(RunningNode node, String path, String json) throws Exception {
    return post(node, path, json.getBytes(StandardCharsets.UTF_8));
  }

  /** Waits until the node serves this transaction. */
  void awaitBytes(RunningNode node, byte[] body) {
    String path = "/transactions/" + TxId.hash(body).hex();
    // A failed assertion would format megabytes at every poll, and stall the proxies in this JVM.
    await(path + " on " + node.dataDir().getFileName())
        .atMost(TIMEOUT)
        .until(() -> Arrays.equals(bytes(node, path), body));
  }

  /** Returns the bodies of the node's deliveries as text, in their order. */
  List<String> deliveries(RunningNode node) throws Exception {
    List<String> bodies = new ArrayList<>();
    forEachDelivery(node, body -> bodies.add(new String(body, StandardCharsets.UTF_8)));
    return bodies;
  }

  void forEachDelivery(RunningNode node, Consumer<byte[]> action) throws Exception {
    long after = 0;
    while (true) {
      ByteBuffer page =
          ByteBuffer.wrap(bytes(node, "/transactions/batch?envelopes=true&after=" + after));
      if (!page.hasRemaining()) {
        return;
      }
      while (page.hasRemaining()) {
        after = page.getLong();
        byte[] body = new byte[page.position(page.position() + TxId.BYTES).getInt()];
        page.get(body);
        action.accept(body);
      }
    }
  }

  /** Submits these bodies in one batch, and returns their IDs. */
  List<TxId> submit(RunningNode node, List<byte[]> bodies) throws Exception {
    ByteBuffer batch =
        ByteBuffer.allocate(bodies.stream().mapToInt(body -> Integer.BYTES + body.length).sum());
    bodies.forEach(body -> batch.putInt(body.length).put(body));
    assertThat(post(node, "/transactions/batch", batch.array())).allMatch(it -> it.has("sequence"));
    return bodies.stream().map(TxId::hash).toList();
  }

  long lastSequence(RunningNode node) throws Exception {
    return get(node, "/status").required("lastSequence").asLong();
  }

  /**
   * Waits until the node's stream delivers exactly these transactions after a cursor, without a
   * gap.
   */
  void awaitDeliveries(RunningNode node, long after, Set<TxId> expected) throws Exception {
    Queue<JsonNode> events = new ConcurrentLinkedQueue<>();
    HttpResponse<Stream<String>> response =
        client(node)
            .get("/transactions/stream?envelopes=true&after=" + after, BodyHandlers.ofLines());
    try (var threads = Executors.newVirtualThreadPerTaskExecutor();
        Stream<String> lines = response.body()) {
      assertThat(response.statusCode()).isEqualTo(200);
      var _ =
          threads.submit(() ->
              lines
                  .filter(line -> line.startsWith("data:"))
                  .map(line -> JsonMapper.shared().readTree(line.substring("data:".length())))
                  .filter(event -> event.has("hash"))
                  .forEach(events::add));
      try {
        await("deliveries on " + node.dataDir().getFileName())
            .atMost(Program.TIMEOUT)
            .until(events::size, count -> count >= expected.size());
      } finally {
        // The reader holds the stream's lock until it is interrupted.
        threads.shutdownNow();
      }
    }
    Set<TxId> missing = new HashSet<>(expected);
    assertThat(events)
        .filteredOn(it ->
            !missing.remove(TxId.parse(it.required("hash").asString())) || it.hasNonNull("gap"))
        .as("deliveries that are unexpected, repeated or after a gap")
        .isEmpty();
  }

  /** Waits until each of the nodes has a link to all the others. */
  void awaitMesh(List<? extends RunningNode> nodes) {
    for (RunningNode node : nodes) {
      List<String> others =
          nodes.stream()
              .filter(other -> !other.equals(node))
              .map(other -> other.fact("id"))
              .toList();
      await().atMost(TIMEOUT).untilAsserted(() -> assertThat(linked(node)).containsAll(others));
    }
  }

  /** Returns the IDs of the peers to which the node has a link. */
  List<String> linked(RunningNode node) throws Exception {
    return get(node, "/peers")
        .required("peers")
        .valueStream()
        .filter(peer -> !peer.required("path").asString().isEmpty())
        .map(peer -> peer.required("id").asString())
        .toList();
  }

  /** Waits until each of the nodes lists exactly these current members. */
  void awaitMembers(List<? extends RunningNode> nodes, String... names) {
    for (RunningNode node : nodes) {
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
  void awaitRemoved(RunningNode node) {
    await()
        .atMost(TIMEOUT)
        .until(() -> get(node, "/events?code=removed-from-network").path("events").has(0));
  }

  private static byte[] bytes(RunningNode node, String path) throws Exception {
    return client(node).get(path, BodyHandlers.ofByteArray()).body();
  }

  private static ApiClient client(RunningNode node) throws IOException {
    return ApiClient.ofNode(node.fact("api"), node.dataDir()).withTimeout(TIMEOUT).keepAlive();
  }
}
