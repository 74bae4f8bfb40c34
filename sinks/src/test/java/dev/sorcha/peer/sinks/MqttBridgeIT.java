package dev.sorcha.peer.sinks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.core.outbox.OutboxConfig;
import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.support.Command;
import dev.sorcha.peer.test.TestNetwork;
import dev.sorcha.peer.test.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The bridge between Mosquitto and a real node. */
@Timeout(300)
@Tag("system")
final class MqttBridgeIT {

  private static final String READINGS =
      "  from-broker: [{filters: 'sensors/#', topic: readings}]\n";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path root;

  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  @BeforeEach
  void requireMosquitto() throws InterruptedException {
    assumeTrue(Mosquitto.isInstalled(), "Mosquitto is not installed");
  }

  @AfterEach
  void close() throws Exception {
    while (!open.isEmpty()) {
      open.pop().close();
    }
  }

  private <T extends AutoCloseable> T keep(T resource) {
    open.push(resource);
    return resource;
  }

  private Mosquitto broker(String lines) throws Exception {
    return keep(new Mosquitto(root.resolve("broker"), lines));
  }

  private TestNode node() {
    return keep(TestNetwork.of(1).withApi().start()).node(0);
  }

  /** Returns a configuration that ends with more lines of the section {@code mqtt}. */
  private static String settings(TestNode node, String url, String lines) {
    return "data-dir: %s\nsubscriber: mqtt\nmqtt:\n  url: %s\n%s"
        .formatted(node.dataFolder(), url, lines);
  }

  private Program bridge(String settings) throws Exception {
    String name = "bridge-" + open.size();
    Path file = Files.writeString(root.resolve(name + ".yaml"), settings);
    return keep(Program.java(root.resolve(name + ".log"), Main.class.getName(), file.toString()));
  }

  private static List<String> numbers(int from, int to) {
    return IntStream.range(from, to).mapToObj(Integer::toString).toList();
  }

  private static List<String> texts(TestNode node, String topic, int count) {
    return node.awaitMessages(topic, count).stream().map(Message::text).toList();
  }

  @Test
  void exampleOfThePageCarriesBothDirectionsAndAlarmsPassGatheredReadings() throws Exception {
    Mosquitto broker = broker("");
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
    Program bridge = bridge(example.replace("linger: 1s", "linger: 1h") + "after: 0\n");
    bridge.awaitText("subscribed to", 2);

    // With QoS 1, the route would end the batch to see whether the broker holds further ones back.
    broker.publish("sensors/engine", numbers(0, 500), "-q", "0");
    broker.publish("alarms/bilge", List.of("high water"));
    node.publish("to.aurora.display", "hello");

    Message alarm = node.awaitMessages("alarm.aurora", 1).getFirst();
    assertThat(alarm.text()).isEqualTo("high water");
    assertThat(alarm.headers()).isEqualTo(Map.of("mqtt-topic", "alarms/bilge"));
    assertThat(Mosquitto.awaitLines(reader, 1)).containsExactly("shore/to/aurora/display hello");
    assertThat(node.publish("readings.aurora", "own").number()).as("none before").isOne();

    // The bridge stores what it has gathered before it stops.
    assertThat(bridge.stop()).isEqualTo(143);
    bridge(example);
    assertThat(texts(node, "readings.aurora", 501).subList(1, 501)).isEqualTo(numbers(0, 500));
  }

  @Test
  void backlogBeyondTheReceiveMaximumArrivesOnceAfterTheBrokerHasRestarted() throws Exception {
    Mosquitto broker = broker("");
    TestNode node = node();
    Program bridge = bridge(settings(node, broker.url(), READINGS));
    bridge.awaitText("subscribed to", 1);
    bridge.kill();
    broker.publish("sensors/a", numbers(0, 30_000));
    broker.server().stop();
    bridge.start();
    bridge.awaitText("cannot connect", 1);
    broker.server().start();

    assertThat(texts(node, "readings", 30_000)).isEqualTo(numbers(0, 30_000));
    assertThat(bridge.output()).doesNotContain("lost the connection");
  }

  @Test
  void messagesThatTheNodeCannotTakeAreReportedAndOnlyTheyAreSkipped() throws Exception {
    Mosquitto broker = broker("");
    TestNode node =
        keep(TestNetwork.of(1)
                .withApi()
                .with(
                    (_, changes) -> changes.gossip = changes.gossip.withMaxTransactionBytes(32_768))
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
    assertThat(bridge.output().lines().filter(line -> line.contains("skipped a message")))
        .satisfiesExactly(
            line -> assertThat(line).contains("does not fit into a header").hasSizeLessThan(500),
            line -> assertThat(line).contains("sensors/a%20b: TOO_LARGE"));
  }

  @Test
  void messagesWithInvalidPropertiesDoNotBlockTheirRoute() throws Exception {
    Mosquitto broker = broker("");
    TestNode node = node();
    String settings = settings(node, broker.url(), READINGS);
    Program first = bridge(settings);
    first.awaitText("subscribed to", 1);
    assertThat(first.stop()).isEqualTo(143);

    // The first ones then arrive together with the response to the next connection.
    broker.publish("sensors/a", List.of("0"), "-V", "5", "-D", "publish", "response-topic", "re/#");
    broker.publish(
        "sensors/a",
        List.of("1"),
        "-V",
        "5",
        "-D",
        "publish",
        "payload-format-indicator",
        "2",
        "-D",
        "publish",
        "user-property",
        "unit",
        "bar",
        "-D",
        "publish",
        "content-type",
        "text/plain");
    broker.publish("sensors/a", List.of("2"));
    bridge(settings);

    assertThat(texts(node, "readings", 3)).isEqualTo(numbers(0, 3));
  }

  @Test
  void fullOutboxAndWrongTokenMakeTheRouteWaitWithoutALoss() throws Exception {
    Mosquitto broker = broker("");
    TestNetwork network =
        keep(
            TestNetwork.of(2)
                .withApi()
                .with((_, changes) -> changes.outbox = OutboxConfig.DEFAULT.withMaxEntries(1))
                .start());
    TestNode node = network.node(0);
    network.cut(0);
    node.publish("other", "fills the outbox");
    Path token = Files.writeString(root.resolve("token"), "wrong");
    PeerClient impatient =
        keep(
            PeerClient.builder()
                .dataFolder(node.dataFolder())
                .tokenFile(token)
                .patience(Duration.ofMillis(100))
                .build());
    Path file =
        Files.writeString(root.resolve("sink.yaml"), settings(node, broker.url(), READINGS));
    Settings settings = new SettingsFile(file).read(Map.of());
    MqttImporter route = settings.importers(impatient, Secrets.of(settings)).getFirst();
    Thread thread = Thread.ofPlatform().start(route);
    keep(() -> {
      route.stop();
      thread.join();
    });
    String subscribed = "sorcha-mqtt:readings 1 sensors/#";
    broker.server().awaitText(subscribed, 1);

    broker.publish("sensors/a", numbers(0, 100));
    broker.server().awaitText(subscribed, 2);
    Files.writeString(token, Files.readString(node.dataFolder().resolve("api.token")));
    broker.server().awaitText(subscribed, broker.server().count(subscribed) + 2);
    network.heal();

    assertThat(texts(node, "readings", 100)).isEqualTo(numbers(0, 100));
  }

  @Test
  void oddHeadersAndRefusedMessagesDoNotBlockTheWayToTheBroker() throws Exception {
    Path rights =
        Files.writeString(root.resolve("acl"), "topic deny out/secret\ntopic readwrite #\n");
    Mosquitto broker = broker("acl_file " + rights);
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

    await().atMost(Mosquitto.TIMEOUT).until(() -> reader.output().contains(" last "));
    assertThat(reader.output().lines())
        .allMatch(line -> line.matches("out/orders (odd|last) .*sorcha-id:[0-9a-f]{64}.*"))
        .map(line -> line.split("sorcha-id:", -1)[1].substring(0, 64))
        .satisfies(ids -> assertThat(ids.stream().distinct()).hasSize(4));
    assertThat(bridge.output().lines().filter(line -> line.contains("rejected message")))
        .satisfiesExactly(
            line -> assertThat(line).contains("NOT_AUTHORIZED"),
            line -> assertThat(line).contains("takes at most 1000000"));
  }

  @Test
  void bridgeChecksTheBrokersCertificateAndSendsItsPassword() throws Exception {
    Path certificate = root.resolve("broker.crt");
    Path key = root.resolve("broker.key");
    Path passwords = root.resolve("passwords");
    String prepare =
        """
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 \
          -subj /CN=broker -addext subjectAltName=IP:127.0.0.1 -keyout "$1" -out "$2" &&
        mosquitto_passwd -c -b "$3" bridge hunter2
        """;
    List<String> command =
        List.of("sh", "-c", prepare, "sh", "" + key, "" + certificate, "" + passwords);
    assertThat(new Program(Command.of(command), root.resolve("prepare.log")).exitCode()).isZero();
    int port = Ports.unused();
    Mosquitto broker =
        broker(
            "listener %s 127.0.0.1\ncertfile %s\nkeyfile %s\npassword_file %s"
                .formatted(port, certificate, key, passwords));
    TestNode node = node();
    String login = "  username: bridge\n  password: hunter2\n";
    String trust = "  ca: " + certificate + "\n";
    String valid = settings(node, "mqtts://127.0.0.1:" + port, login + trust + READINGS);

    Map<String, String> refusals =
        Map.of(
            valid.replace(trust, ""), "certification path",
            valid.replace("//127.0.0.1", "//localhost"), "localhost found",
            valid.replace("hunter2", "hunter3"), "NOT_AUTHORIZED");
    for (Map.Entry<String, String> refusal : refusals.entrySet()) {
      Program refused = bridge(refusal.getKey());
      refused.awaitText(refusal.getValue(), 1);
      refused.kill();
      assertThat(refused.output()).doesNotContain("hunter", "subscribed");
    }

    bridge(valid).awaitText("subscribed to", 1);
    broker.publish("sensors/a", numbers(0, 10));
    assertThat(texts(node, "readings", 10)).isEqualTo(numbers(0, 10));
  }
}
