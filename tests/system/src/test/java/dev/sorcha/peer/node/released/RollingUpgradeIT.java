package dev.sorcha.peer.node.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.node.released.Program.Node;
import dev.sorcha.peer.ports.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A private network of the current release is upgraded node by node, without new invitations. In
 * this order, each kind of link has the release at either end.
 */
@Tag("system")
final class RollingUpgradeIT {
  private static final List<String> HUBS = List.of("office", "depot");
  private static final List<String> LEAVES = List.of("shop", "kiosk");

  /** Above 1 MiB, a transaction travels in chunks. */
  private static final int[] TRANSACTION_BYTES = {200, 3 << 19};

  private final NodeApi api = new NodeApi();
  private final Random random = new Random(38);
  private final Map<String, Node> running = new LinkedHashMap<>();
  private final Map<String, List<String>> published = new LinkedHashMap<>();

  @TempDir Path folder;

  @Test
  void hubsAndLeavesLoseNothingRepeatNothingAndReportNoGap() throws Exception {
    try (Program released = Program.released(folder);
        Program current = Program.cached(folder)) {
      released.output("network create acme --name office --data-dir office");
      running.put("office", released.startNode("office", Ports.unused(), "").awaitReady(1));
      join(released, "depot");
      join(released, "shop");
      running.values().forEach(node -> node.awaitReady(1));
      exchange();

      upgrade("shop", current);
      upgrade("office", current);
      join(released, "kiosk").awaitReady(1);
      exchange();
      upgrade("depot", current);
      upgrade("kiosk", current);

      for (Node node : running.values()) {
        await()
            .atMost(NodeApi.TIMEOUT)
            .until(() -> api.get(node, "/queue").required("waiting").asInt() == 0);
        assertThat(api.get(node, "/health").findValuesAsString("code"))
            .doesNotContain("history.lost", "delivery.gap", "delivery.uncertain");
      }
      for (String leaf : LEAVES) {
        assertThat(api.get(node(leaf), "/topics").toString()).doesNotContain("wages");
      }
      api.post(node("office"), "/network/members/depot/remove", "");
      api.awaitRemoved(node("depot"));
    }
  }

  private Node join(Program program, String name) throws Exception {
    String role =
        LEAVES.contains(name)
            ? ",\"role\":\"leaf\",\"receive\":[\"prices.*\"],\"publish\":[\"sales.*\"]"
            : "";
    String invitation =
        api.post(
                node("office"), "/network/invitations", "{\"name\":\"%s\"%s}".formatted(name, role))
            .required("invitation")
            .asString();
    running.put(name, program.startNode(name, Ports.unused(), "--join " + invitation));
    return node(name);
  }

  /** Kills a node that has just published, and starts it as this version after others have too. */
  private void upgrade(String name, Program current) throws Exception {
    int port = PeerAddress.parse(node(name).fact("peer")).port();
    publishEverywhere();
    node(name).run().process().destroyForcibly().onExit().join();
    running.remove(name);
    publishEverywhere();
    running.put(name, current.startNode(name, port, "").awaitReady(1));
    exchange();
  }

  private void publishEverywhere() throws Exception {
    for (String name : running.keySet()) {
      publish(name, (HUBS.contains(name) ? "prices." : "sales.") + name);
    }
  }

  private void publish(String name, String topic) throws Exception {
    List<String> texts = published.computeIfAbsent(topic, _ -> new ArrayList<>());
    texts.add("message " + texts.size());
    api.post(node(name), "/topics/" + topic + "/messages", texts.getLast());
  }

  /** Sends new data in every direction, and waits until each node has all that it may read. */
  private void exchange() throws Exception {
    publishEverywhere();
    publish("office", "wages");
    for (String hub : HUBS) {
      for (int size : TRANSACTION_BYTES) {
        byte[] body = new byte[size];
        random.nextBytes(body);
        api.post(node(hub), "/transactions", body);
        HUBS.forEach(receiver -> api.awaitBytes(node(receiver), body));
      }
    }
    for (String name : running.keySet()) {
      published.forEach((topic, texts) -> {
        if (HUBS.contains(name) || topic.startsWith("prices.")) {
          awaitMessages(name, topic, texts);
        }
      });
    }
  }

  private void awaitMessages(String reader, String topic, List<String> texts) {
    await()
        .atMost(NodeApi.TIMEOUT)
        .untilAsserted(() ->
            assertThat(
                    api.get(node(reader), "/messages?after=0&topics=" + topic).required("messages"))
                .as("%s at %s", topic, reader)
                .allMatch(it -> it.path("order").asString().equals("next") && !it.hasNonNull("gap"))
                .map(it -> it.path("text").asString())
                .isEqualTo(texts));
  }

  private Node node(String name) {
    return Objects.requireNonNull(running.get(name));
  }
}
