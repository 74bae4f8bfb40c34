package dev.sorcha.peer.sinks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.test.TestNetwork;
import dev.sorcha.peer.test.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** What the bridge must do between a real node and every real broker. */
@Timeout(300)
abstract class BridgeContract {

  static final String READINGS = "  from-broker: [{filters: 'sensors/#', topic: readings}]\n";

  private static final String LOGIN = "  username: bridge\n  password: hunter2\n";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path root;

  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  /** Starts a broker that takes packets of 1,000,000 bytes, and denies the topic out/secret. */
  abstract InstalledBroker broker() throws Exception;

  /** Starts a broker with a second listener, which has TLS and the user bridge. */
  abstract InstalledBroker broker(int tlsPort, BridgeCertificates files, boolean needsCertificate)
      throws Exception;

  /** Returns the topic with which the broker delivers a message of this one. */
  abstract String delivered(String topic);

  /** Returns far more messages than the broker sends the bridge without an acknowledgement. */
  abstract int backlog();

  /** Returns what the bridge learns when the broker denies a topic. */
  abstract String denial();

  /** Returns the broker's reason code for a wrong password. */
  abstract String wrongLogin();

  @AfterEach
  void close() throws Exception {
    while (!open.isEmpty()) {
      open.pop().close();
    }
  }

  final <T extends AutoCloseable> T keep(T resource) {
    open.push(resource);
    return resource;
  }

  final TestNode node() {
    return keep(TestNetwork.of(1).withApi().start()).node(0);
  }

  /** Returns a configuration that ends with more lines of the section {@code mqtt}. */
  static String settings(TestNode node, String url, String lines) {
    return "data-dir: %s\nsubscriber: mqtt\nmqtt:\n  url: %s\n%s"
        .formatted(node.dataFolder(), url, lines);
  }

  final Program bridge(String settings) throws Exception {
    String name = "bridge-" + open.size();
    Path file = Files.writeString(root.resolve(name + ".yaml"), settings);
    return keep(Program.java(root.resolve(name + ".log"), Main.class.getName(), file.toString()));
  }

  static List<String> numbers(int from, int to) {
    return IntStream.range(from, to).mapToObj(Integer::toString).toList();
  }

  static List<String> texts(TestNode node, String topic, int count) {
    return node.awaitMessages(topic, count).stream().map(Message::text).toList();
  }

  @Test
  void exampleOfThePageCarriesBothDirectionsAndAlarmsPassGatheredReadings() throws Exception {
    InstalledBroker broker = broker();
    TestNode node = node();
    broker.publish("alarms/old", List.of("retained"), "-r");
    Program reader = broker.subscribe("shore/#", "%t %p");
    String example =
        Pattern.compile("```yaml\\n(.*?)```", Pattern.DOTALL)
            .matcher(Files.readString(Path.of("../docs/develop/mqtt.md")))
            .results()
            .findFirst()
            .orElseThrow()
            .group(1)
            .replace("/var/lib/sorcha-peer", node.dataFolder().toString())
            .replace("mqtt://127.0.0.1", broker.url())
            .replace("origins: [hub]", "origins: [" + node.id() + "]");
    Program bridge =
        bridge(example.replace("linger: 1s", "linger: 1h").replace("after: newest", "after: 0"));
    bridge.awaitText("subscribed to", 2);

    // With QoS 1, the route would end the batch to see whether the broker holds further ones back.
    broker.publish("sensors/engine", numbers(0, 500), "-q", "0");
    broker.publish("alarms/bilge", List.of("high water"));
    node.publish("to.aurora.display", "hello");

    Message alarm = node.awaitMessages("alarm.aurora", 1).getFirst();
    assertThat(alarm.text()).isEqualTo("high water");
    assertThat(alarm.headers()).isEqualTo(Map.of("mqtt-topic", "alarms/bilge"));
    assertThat(InstalledBroker.awaitLines(reader, 1))
        .containsExactly("shore/to/aurora/display hello");
    assertThat(node.publish("readings.aurora", "own").number()).as("none before").isOne();

    // The bridge stores what it has gathered before it stops.
    assertThat(bridge.stop()).isEqualTo(143);
    bridge(example.replace("after: newest", ""));
    assertThat(texts(node, "readings.aurora", 501).subList(1, 501)).isEqualTo(numbers(0, 500));
  }

  @Test
  void backlogBeyondTheWindowArrivesOnceAfterTheBrokerHasRestarted() throws Exception {
    InstalledBroker broker = broker();
    TestNode node = node();
    Program bridge = bridge(settings(node, broker.url(), READINGS));
    bridge.awaitText("subscribed to", 1);
    bridge.kill();
    broker.publish("sensors/a", numbers(0, backlog()));
    broker.server().stop();
    bridge.start();
    bridge.awaitText("cannot connect", 1);
    broker.server().start();

    assertThat(texts(node, "readings", backlog())).isEqualTo(numbers(0, backlog()));
    assertThat(bridge.output()).doesNotContain("lost the connection");
  }

  @Test
  void messagesThatTheNodeCannotTakeAreReportedAndOnlyTheyAreSkipped() throws Exception {
    InstalledBroker broker = broker();
    TestNode node =
        keep(TestNetwork.of(1)
                .withApi()
                .set("TransactionDistribution.MaxTransactionSize", "32768")
                .start())
            .node(0);
    Program bridge = bridge(settings(node, broker.url(), READINGS));
    bridge.awaitText("subscribed to", 1);
    bridge.kill();
    List<String> payloads = new ArrayList<>(numbers(0, 200));
    payloads.add(100, "x".repeat(40_000));
    broker.publish("sensors/" + "y".repeat(3_000), List.of("long name"));
    broker.publish("sensors/a b", payloads);
    bridge.start();

    assertThat(texts(node, "readings", 200)).isEqualTo(numbers(0, 200));
    assertThat(node.awaitMessages("readings", 200))
        .filteredOn(it -> it.gap().isPresent())
        .map(it -> it.gap().orElseThrow().cause() + " before " + it.text())
        .containsExactly("too_large before 0", "too_large before 100");
    assertThat(bridge.output().lines().filter(line -> line.contains("skipped a message")))
        .satisfiesExactly(
            line -> assertThat(line).contains("does not fit into a header").hasSizeLessThan(500),
            line -> assertThat(line).contains("sensors/a%20b: TOO_LARGE"));
  }

  @Test
  void oddHeadersAndRefusedMessagesDoNotBlockTheWayToTheBroker() throws Exception {
    InstalledBroker broker = broker();
    TestNode node = node();
    Program reader = broker.subscribe("#", "%t %p %P");
    List<String> names = List.of("a/#", "a\uFFFF", "a/".repeat(300), "secret");
    for (String name : names) {
      node.publish("orders", OutgoingMessage.of("odd").withHeader("mqtt-topic", name));
    }
    // Without its properties, this one would fit into the broker's limit.
    node.publish("orders", "x".repeat(999_900));
    node.publish("orders", "last");
    String lines = "  to-broker: out/{name}\ntopics: orders\nafter: 0\nmax-attempts: 1\n";
    Program bridge = bridge(settings(node, broker.url(), lines));

    bridge.awaitText("rejected message", 2);
    await().atMost(InstalledBroker.TIMEOUT).until(() -> reader.output().contains(" last "));
    assertThat(reader.output().lines())
        .allMatch(line -> line.matches("out/orders (odd|last) .*sorcha-id:[0-9a-f]{64}.*"))
        .map(line -> line.split("sorcha-id:", -1)[1].substring(0, 64))
        .satisfies(ids -> assertThat(ids.stream().distinct()).hasSize(4));
    assertThat(bridge.output().lines().filter(line -> line.contains("rejected message")))
        .satisfiesExactly(
            line -> assertThat(line).contains(denial()),
            line -> assertThat(line).contains("takes at most 1000000"));
  }

  @Test
  void lingeringRouteDoesNotWaitAtAFullWindow() throws Exception {
    InstalledBroker broker = broker();
    TestNode node = node();
    String route = READINGS.replace("readings", "readings, linger: 5s");
    bridge(settings(node, broker.url(), route)).awaitText("subscribed to", 1);

    // At ten messages in each linger time, these would take over eight minutes.
    broker.publish("sensors/a", numbers(0, 1_000));

    assertThat(texts(node, "readings", 1_000)).isEqualTo(numbers(0, 1_000));
  }

  @Test
  void topicWithADotIsImportedUnderTheNameThatTheBrokerGivesIt() throws Exception {
    InstalledBroker broker = broker();
    TestNode node = node();
    Program reader = broker.subscribe("#", "%t");
    bridge(settings(node, broker.url(), READINGS.replace("sensors", "v1.2")))
        .awaitText("subscribed to", 1);

    broker.publish("v1.2/x", List.of("reading"));

    String name = InstalledBroker.awaitLines(reader, 1).getFirst();
    assertThat(name).isEqualTo(delivered("v1.2/x"));
    assertThat(node.awaitMessages("readings", 1).getFirst().headers())
        .isEqualTo(Map.of("mqtt-topic", name));
  }

  @Test
  void runsOfDeniedAndLargeMessagesDoNotStopAnotherTopic() throws Exception {
    InstalledBroker broker = broker();
    TestNode node = node();
    Program reader = broker.subscribe("#", "%t %p");
    for (int i = 0; i < 5; i++) {
      node.publish("orders", OutgoingMessage.of("denied").withHeader("mqtt-topic", "secret"));
    }
    for (int i = 0; i < 4; i++) {
      node.publish("orders", "x".repeat(999_900));
    }
    node.publish("alarm", "high water");
    String lines = "  to-broker: out/{name}\ntopics: [orders, alarm]\nafter: 0\n";

    bridge(settings(node, broker.url(), lines)).awaitText("rejected message", 9);

    node.publish("orders", "last");
    await().atMost(InstalledBroker.TIMEOUT).until(() -> reader.output().contains("last\n"));
    assertThat(reader.output().lines().distinct())
        .containsExactly("out/alarm high water", "out/orders last");
  }

  @Test
  void bridgeChecksTheBrokersCertificateAndSendsItsPassword() throws Exception {
    BridgeCertificates files = BridgeCertificates.create(root.resolve("tls"));
    int port = Ports.unused();
    InstalledBroker broker = broker(port, files, false);
    TestNode node = node();
    String trust = "  ca: " + files.file("ca.crt") + "\n";
    String valid = settings(node, "mqtts://127.0.0.1:" + port, LOGIN + trust + READINGS);

    assertRefused(valid.replace(trust, ""), "certification path");
    assertRefused(valid.replace("//127.0.0.1", "//localhost"), "localhost found");
    assertRefused(valid.replace("hunter2", "hunter3"), "the broker answered " + wrongLogin());

    bridge(valid).awaitText("subscribed to", 1);
    broker.publish("sensors/a", numbers(0, 10));
    assertThat(texts(node, "readings", 10)).isEqualTo(numbers(0, 10));
  }

  @Test
  void bridgeLogsInWithAClientCertificateInEveryUsualForm() throws Exception {
    BridgeCertificates files = BridgeCertificates.create(root.resolve("tls"));
    int port = Ports.unused();
    InstalledBroker broker = broker(port, files, true);
    TestNode node = node();
    Program reader = broker.subscribe("out/#", "%p");
    String lines =
        "  to-broker: out/{name}\n  ca: " + files.file("ca.crt") + "\n" + LOGIN + READINGS;
    String common =
        "topics: orders\nafter: 0\n" + settings(node, "mqtts://127.0.0.1:" + port, lines);

    assertRefused(common, "set mqtt.certificate");
    assertRefused(
        common + files.settings("stranger.crt", "stranger.key"), "accepts mqtt.certificate");
    assertRefused(common + files.settings("expired.crt", "expired.key"), "certificate expired at");

    List<String> forms =
        List.of(
            files.settings("pkcs1.crt", "pkcs1.key"),
            files.settings("chain.crt", "sec1.key"),
            files.settings("ed25519.crt", "ed25519.key"),
            files.settings("both.pem", ""));
    for (int i = 0; i < forms.size(); i++) {
      Program bridge = bridge(common + forms.get(i));
      bridge.awaitText("subscribed to", 1);
      String text = "form " + i;
      broker.publish("sensors/a", List.of(text));
      node.publish("orders", text);

      assertThat(texts(node, "readings", i + 1)).endsWith(text);
      await().atMost(InstalledBroker.TIMEOUT).until(() -> reader.output().contains(text));
      assertThat(bridge.stop()).isEqualTo(143);
    }
  }

  private void assertRefused(String settings, String reason) throws Exception {
    Program refused = bridge(settings);
    refused.awaitText(reason, 1);
    refused.kill();
    assertThat(refused.output()).doesNotContain("hunter", "subscribed");
  }
}
