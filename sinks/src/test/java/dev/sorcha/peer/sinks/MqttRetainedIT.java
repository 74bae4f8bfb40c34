package dev.sorcha.peer.sinks;

import static dev.sorcha.peer.sinks.BridgeRig.until;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.client.Values;
import dev.sorcha.peer.sinks.StrictBroker.Publication;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.test.SinkNodes;
import dev.sorcha.peer.test.TestNetwork;
import dev.sorcha.peer.test.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bridge between tables of values and a broker's retained messages. */
@Timeout(300)
@Tag("system")
final class MqttRetainedIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String IMPORT =
      "  from-broker: [{filters: '#', topic: state, retain: true}]\n";

  @RegisterExtension
  final TestNetwork network = TestNetwork.of(1).withApi().set("Topics.Values", "prices,state");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path root;

  private Values table(String topic) {
    return network.node(0).connect().values(topic);
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private String mirror() {
    return "  retain-at-broker: [{topic: prices, origin: '%s', prefix: out}]\n"
        .formatted(network.node(0).id());
  }

  private static void awaitRetained(MosquittoRig rig, String... lines) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(rig.broker.retained("out/#")).containsExactlyInAnyOrder(lines));
  }

  private static void awaitRetained(StrictBroker broker, Map<String, String> texts) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(broker.retainedTexts()).isEqualTo(texts));
  }

  private static void awaitTable(Values table, Map<String, String> values) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(get(table.get()).orElseThrow().texts()).isEqualTo(values));
  }

  @Test
  void brokerRetainsTheTableThroughRestartsAndKeepsTheMessagesOfOthers() throws Exception {
    String rights = "topic deny out/secret\ntopic readwrite #\n";
    String acl = "acl_file " + Files.writeString(root.resolve("acl"), rights);
    try (MosquittoRig rig = new MosquittoRig(root, network, acl)) {
      Values prices = table("prices");
      rig.broker.publish(
          "out/device", List.of("own"), "-r", "-V", "5", "-D", "publish", "response-topic", "re/#");
      Program bridge = rig.bridge(mirror());
      bridge.awaitText("retaining the table", 1);

      get(
          prices.replace(
              Map.of(
                  "tea", "250", "milk/1l", "120", "salt", "90", "a+b", "1", "secret", "2", "void",
                  "")));
      awaitRetained(rig, "out/device own", "out/tea 250", "out/milk/1l 120", "out/salt 90");
      bridge.awaitText("left out", 1);

      get(prices.update(Collections.singletonMap("salt", null)));
      awaitRetained(rig, "out/device own", "out/tea 250", "out/milk/1l 120");

      bridge.kill();
      get(prices.replace(Map.of("tea", "270")));
      bridge.start();
      awaitRetained(rig, "out/device own", "out/tea 270");

      // The broker comes back without its database while the node is away.
      network.kill(0);
      rig.broker.server().kill();
      Files.deleteIfExists(root.resolve("broker/mosquitto.db"));
      rig.broker.server().start();
      rig.broker.server().awaitText(" running", 2);
      awaitRetained(rig, "out/tea 270");

      network.restart(0);
      get(prices.update(Map.of("tea", "280")));
      awaitRetained(rig, "out/tea 280");
    }
  }

  @Test
  void routeWaitsForItsTableAndTakesOnlyTheRetainedMessagesOfDevices() throws Exception {
    try (MosquittoRig rig = new MosquittoRig(root, network, "")) {
      Values state = table("state");
      get(table("prices").replace(Map.of("tea", "250")));
      rig.broker.publish("pump/1", List.of("on"), "-r");
      rig.broker.publish("pump/2", List.of("on"), "-r");
      Program bridge = rig.bridge(IMPORT + mirror());
      bridge.awaitText("NOT_OWNER", 3);
      assertThat(get(state.get())).isEmpty();

      get(state.replace(Map.of("site", "aurora")));
      awaitTable(state, Map.of("site", "aurora", "pump/1", "on", "pump/2", "on"));

      rig.broker.publish("pump/3", List.of("not retained"));
      rig.broker.publish("x".repeat(1_025), List.of("long key"), "-r");
      rig.broker.publish("pump/1", List.of("off"), "-r");
      rig.broker.clear("pump/2");
      awaitTable(state, Map.of("site", "aurora", "pump/1", "off"));

      // The broker queues the deletion, but has only its retained copy of a message with QoS 0.
      assertThat(bridge.stop()).isEqualTo(143);
      rig.broker.server().stop();
      rig.broker.server().start();
      rig.broker.server().awaitText(" running", 2);
      rig.broker.clear("pump/1");
      rig.broker.publish("pump/4", List.of("on"), "-r", "-q", "0");
      bridge.start();
      awaitTable(state, Map.of("site", "aurora", "pump/4", "on"));
      awaitRetained(rig, "out/tea 250");
      assertThat(bridge.output()).contains("(loop)", "(not-retained)", "no valid key");
    }
  }

  @Test
  void idleRouteNoticesAPauseAndFetchesTheRetainedMessagesAgainAfterIt() throws Exception {
    try (MosquittoRig rig = new MosquittoRig(root, network, "")) {
      Values state = table("state");
      get(state.replace(Map.of()));
      rig.broker.publish("pump", List.of("new"), "-r");
      Program bridge = rig.bridge(IMPORT);
      awaitTable(state, Map.of("pump", "new"));

      // The loss of this file pauses the table, as a restore does.
      SinkNodes.running(network.node(0)).close();
      for (String suffix : List.of("", "-wal", "-shm")) {
        Files.deleteIfExists(rig.node.dataFolder().resolve("values.db" + suffix));
      }
      network.restart(0);
      bridge.awaitText("NOT_OWNER", 1);
      get(state.replace(Map.of("pump", "from the backup")));

      awaitTable(state, Map.of("pump", "new"));
    }
  }

  @Test
  void fullTableSkipsOnlyTheMessagesThatDoNotFitAndDropsTheirOldValues() throws Exception {
    try (MosquittoRig rig = new MosquittoRig(root, network, "")) {
      Values state = table("state");
      Map<String, String> values = new HashMap<>(Map.of("pump/1", "on", "pump/2", "old"));
      for (int i = 0; i < 8; i++) {
        values.put("ballast/" + i, "x".repeat((1 << 20) - 1_000));
      }
      get(state.replace(values));
      rig.broker.publish("pump/1", List.of("off"), "-r");
      rig.broker.publish("pump/2", List.of("x".repeat(20_000)), "-r");
      rig.broker.publish("pump/3", List.of("on"), "-r");

      rig.bridge(IMPORT.replace("retain: true", "retain: true, linger: 500ms"))
          .awaitText("skipped a message of pump/2: TOO_LARGE", 1);

      until(() -> get(state.get("pump/3")).orElseThrow().text("pump/3").isPresent());
      assertThat(get(state.get("pump/1")).orElseThrow().text("pump/1")).hasValue("off");
      assertThat(get(state.get("pump/2")).orElseThrow().text("pump/2")).isEmpty();
    }
  }

  @Test
  void valueAboveTheLimitOfAnyTableDeletesTheOldOne() throws Exception {
    try (MosquittoRig rig = new MosquittoRig(root, network, "max_packet_size 2000000")) {
      Values state = table("state");
      get(state.replace(Map.of("camera", "old", "pump", "on")));
      rig.broker.publish("camera", List.of("x".repeat((1 << 20) + 1)), "-r");

      rig.bridge(IMPORT).awaitText("skipped a message of camera: TOO_LARGE", 1);

      assertThat(get(state.get()).orElseThrow().texts()).containsOnlyKeys("pump");
    }
  }

  @Test
  void queuedValueDoesNotStayInPlaceOfTheNewerOneThatOvertookIt() throws Exception {
    Values state = table("state");
    get(state.replace(Map.of()));
    try (StrictBroker broker = new StrictBroker(new BrokerLimits().window(1));
        Program bridge = start(broker, IMPORT)) {
      bridge.awaitText("subscribed to", 1);
      bridge.kill();
      BridgeRig.numbers(0, 50).forEach(it -> broker.retain(new Publication("counter", it, 1)));
      broker.retain(new Publication("pump", "offline", 1));
      broker.publish("end", "of the queue");
      synchronized (broker) {
        // Mosquitto does not queue a message with QoS 0 for a client that is away.
        broker.retained.put("pump", new Publication("pump", "online", 0));
      }

      bridge.start();

      bridge.awaitText("such as end", 1);
      awaitTable(state, Map.of("counter", "49", "pump", "online"));
    }
  }

  @Test
  void keysThatAnotherClientClearsOrOverwritesComeBack() throws Exception {
    try (MosquittoRig rig = new MosquittoRig(root, network, "")) {
      get(table("prices").replace(Map.of("tea", "250", "milk", "120")));
      Program bridge = rig.bridge(mirror());
      awaitRetained(rig, "out/tea 250", "out/milk 120");

      rig.broker.clear("out/tea");
      rig.broker.publish("out/milk", List.of("0"), "-r");

      awaitRetained(rig, "out/tea 250", "out/milk 120");
      bridge.awaitText("differed from the table", 1);
    }
  }

  @Test
  void keysOfADroppedTableAreNeitherRestoredNorCleared() throws Exception {
    try (MosquittoRig rig = new MosquittoRig(root, network, "")) {
      get(table("prices").replace(Map.of("tea", "250", "milk", "120")));
      Program bridge = rig.bridge(mirror());
      awaitRetained(rig, "out/tea 250", "out/milk 120");
      TestNode node = network.node(0);
      ApiClient api = ApiClient.ofNode(node.api().orElseThrow(), node.dataFolder());
      assertThat(api.call("DELETE", "/values/prices", "").statusCode()).isEqualTo(200);

      rig.broker.clear("out/tea");

      await()
          .atMost(TIMEOUT)
          .failFast(() -> rig.broker.retained("out/#").contains("out/tea 250"))
          .until(() -> bridge.count("leaves its retained messages alone") == 1);
      awaitRetained(rig, "out/milk 120");
    }
  }

  /** Each of these brokers stands for one with a rate limit, and takes two messages in three. */
  @ParameterizedTest
  @ValueSource(strings = {"drops silently", "drops and has only QoS 0", "answers QUOTA_EXCEEDED"})
  void brokerEndsUpWithTheTableOverOneConnectionAlthoughIt(String behaviour) throws Exception {
    AtomicInteger count = new AtomicInteger();
    BrokerLimits limits =
        behaviour.startsWith("drops")
            ? new BrokerLimits().storing(_ -> count.incrementAndGet() % 3 != 0)
            : new BrokerLimits().answering(_ -> count.incrementAndGet() % 3 != 0 ? 0 : 0x97);
    Values prices = table("prices");
    get(prices.replace(numbered("", 12, "old")));
    try (StrictBroker broker =
            new StrictBroker(behaviour.endsWith("0") ? limits.onlyQos0() : limits);
        Program _ = start(broker, mirror())) {
      awaitRetained(broker, numbered("out/", 12, "old"));

      get(prices.replace(numbered("", 6, "new")));

      awaitRetained(broker, numbered("out/", 6, "new"));
      assertThat(broker.connects()).isOne();
    }
  }

  private static Map<String, String> numbered(String prefix, int count, String value) {
    return BridgeRig.numbers(0, count).stream().collect(toMap(it -> prefix + it, _ -> value));
  }

  @Test
  void keysPassOneThatTheBrokerDeniesByClosingTheConnection() throws Exception {
    BrokerLimits limits = new BrokerLimits().denying("out/b"::equals).silently();
    get(table("prices").replace(Map.of("a", "1", "b", "2", "c", "3")));
    try (StrictBroker broker = new StrictBroker(limits);
        Program bridge = start(broker, mirror())) {
      bridge.awaitText("left out 1 keys", 1);

      until(() -> broker.received().stream().anyMatch(it -> it.topic().equals("out/c")));
      assertThat(broker.received()).map(Publication::text).containsOnly("1", "3");
    }
  }

  @Test
  void brokerWithoutRetainedMessagesGetsNoneAndIsNamedInTheLog() throws Exception {
    get(table("prices").replace(Map.of("a", "1")));
    try (StrictBroker broker = new StrictBroker(new BrokerLimits().withoutRetain());
        Program bridge = start(broker, mirror())) {
      bridge.awaitText("supports no retained messages", 2);

      assertThat(broker.received()).isEmpty();
    }
  }

  private Program start(StrictBroker broker, String lines) throws Exception {
    TestNode node = network.node(0);
    String settings = BridgeContract.settings(node, broker.url(), lines);
    Path file = Files.writeString(root.resolve("bridge.yaml"), settings);
    return Program.java(root.resolve("bridge.log"), Main.class.getName(), file.toString());
  }
}
