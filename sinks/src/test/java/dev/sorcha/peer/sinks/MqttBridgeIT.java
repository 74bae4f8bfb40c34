package dev.sorcha.peer.sinks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.support.Command;
import dev.sorcha.peer.test.TestNetwork;
import dev.sorcha.peer.test.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The bridge between Mosquitto and a real node. */
@Tag("system")
final class MqttBridgeIT extends BridgeContract {

  @BeforeEach
  void requireMosquitto() throws InterruptedException {
    assumeTrue(Mosquitto.isInstalled(), "Mosquitto is not installed");
  }

  private Mosquitto broker(String lines) throws Exception {
    return keep(new Mosquitto(root.resolve("broker"), lines));
  }

  @Override
  InstalledBroker broker() throws Exception {
    String rights = "topic deny out/secret\ntopic readwrite #\n";
    return broker("acl_file " + Files.writeString(root.resolve("acl"), rights));
  }

  @Override
  InstalledBroker broker(int tlsPort, BridgeCertificates files, boolean needsCertificate)
      throws Exception {
    Path passwords = root.resolve("passwords");
    Command.of("mosquitto_passwd", "-c", "-b", passwords, "bridge", "hunter2").succeed();
    return broker(
        """
        listener %s 127.0.0.1
        cafile %s
        certfile %s
        keyfile %s
        require_certificate %s
        password_file %s
        """
            .formatted(
                tlsPort,
                files.file("ca.crt"),
                files.file("broker.crt"),
                files.file("broker.key"),
                needsCertificate,
                passwords));
  }

  @Override
  String delivered(String topic) {
    return topic;
  }

  @Override
  int backlog() {
    return 30_000;
  }

  @Override
  String denial() {
    return "NOT_AUTHORIZED";
  }

  @Override
  String wrongLogin() {
    return "NOT_AUTHORIZED";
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
        keep(TestNetwork.of(2).withApi().set("OfflineMode.MaxQueueSize", "1").start());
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
    Thread thread = Thread.ofPlatform().start(() -> assertThatNoException().isThrownBy(route::run));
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
  void bridgeWhoseConnectionsWouldShareASessionEndsAndLeavesTheQueue() throws Exception {
    Mosquitto broker = broker("use_username_as_clientid true");
    TestNode node = node();
    String alone = settings(node, broker.url(), "  username: bridge\n" + READINGS);
    Program route = bridge(alone);
    route.awaitText("subscribed to", 1);
    route.kill();
    broker.publish("sensors/a", numbers(0, 100), "-u", "device");

    for (String several :
        List.of(
            alone + "  to-broker: out/{name}\ntopics: orders\nafter: 0\n",
            alone.replace("readings}", "readings}, {filters: 'alarms/#', topic: alarms}"))) {
      Program bridge = bridge(several);
      assertThat(bridge.exitCode()).isEqualTo(78);
      assertThat(bridge.output()).contains("use_username_as_clientid");
    }

    route.start();
    assertThat(texts(node, "readings", 100)).isEqualTo(numbers(0, 100));
  }

  @Test
  void brokersNameMayHaveAnUnderscore() throws Exception {
    Mosquitto broker = broker("");
    TestNode node = node();
    Path hosts = Files.writeString(root.resolve("hosts"), "127.0.0.1 site_broker localhost\n");
    String settings = settings(node, "mqtt://site_broker:" + broker.port(), READINGS);
    Command command =
        Command.smallJvm(
            "-Djdk.net.hosts.file=" + hosts,
            "-cp",
            Command.CLASS_PATH,
            Main.class.getName(),
            Files.writeString(root.resolve("bridge.yaml"), settings));
    keep(new Program(command, root.resolve("bridge.log"))).awaitText("subscribed to", 1);

    broker.publish("sensors/a", numbers(0, 10));

    assertThat(texts(node, "readings", 10)).isEqualTo(numbers(0, 10));
  }
}
