package dev.sorcha.peer.sinks;

import static dev.sorcha.peer.sinks.BridgeRig.numbers;
import static dev.sorcha.peer.sinks.BridgeRig.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.node.NodeServices;
import dev.sorcha.peer.test.SinkNodes;
import dev.sorcha.peer.test.TestNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The bridge converts between deadlines and MQTT's expiry intervals. */
@Timeout(300)
@Tag("system")
final class MqttExpiryIT {

  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path root;

  private static OutgoingMessage expiring(String text, Instant deadline) {
    return OutgoingMessage.of(text).withExpiry(deadline);
  }

  @Test
  void brokerGetsTheRemainingSecondsAndNothingThatExpiredWhileItWasAway() throws Exception {
    try (TestNetwork network = TestNetwork.of(1).withApi().start();
        MosquittoRig rig = new MosquittoRig(root, network, "")) {
      Program reader = rig.broker.subscribe("out/#", "%p:%E");
      rig.broker.server().stop();
      Instant soon = Instant.now().plusSeconds(3);
      rig.node.publish("orders", expiring("past", Instant.now().minus(HOUR)));
      rig.node.publish("orders", expiring("soon", soon));
      rig.node.publish("orders", expiring("hour", soon.plus(HOUR)));
      rig.node.publish("orders", expiring("far", Instant.ofEpochMilli(999_999_999_999_999L)));
      rig.node.publish("orders", "plain");
      Program bridge = rig.bridge("  to-broker: out/{name}\ntopics: orders\nafter: 0\n");
      bridge.awaitText("cannot connect", 1);
      until(() -> Instant.now().isAfter(soon));
      rig.broker.server().start();

      List<String> lines = InstalledBroker.awaitLines(reader, 3);
      assertThat(lines).map(it -> it.split(":", -1)[0]).containsExactly("hour", "far", "plain");
      assertThat(Long.parseLong(lines.getFirst().substring("hour:".length())))
          .isBetween(3_300L, 3_599L);
      assertThat(lines.getLast()).isEqualTo("plain:");
      var services = NodeServices.of(SinkNodes.running(rig.node));
      until(() -> services.subscriberControl().views().getFirst().expired() == 2);
      assertThat(services.rejections().list("mqtt", 0)).isEmpty();
    }
  }

  @Test
  void routeTurnsTheIntervalIntoADeadlineUnlessItIsToldNotTo() throws Exception {
    try (TestNetwork network = TestNetwork.of(1).withApi().start();
        MosquittoRig rig = new MosquittoRig(root, network, "")) {
      rig.bridge(
              """
                from-broker:
                - {filters: 'sensors/#', topic: timed}
                - {filters: 'sensors/#', topic: plain, expiry: false}
              """)
          .awaitText("subscribed to", 2);

      Instant before = Instant.now();
      rig.broker.publish(
          "sensors/a", List.of("1"), "-V", "5", "-D", "publish", "message-expiry-interval", "3600");
      rig.broker.publish("sensors/a", List.of("2"));

      List<Message> timed = rig.node.awaitMessages("timed", 2);
      assertThat(timed.getFirst().expiresAt().orElseThrow())
          .isBetween(before.plus(HOUR).minusSeconds(2), Instant.now().plus(HOUR));
      assertThat(timed.getLast().expiresAt()).isEmpty();
      assertThat(rig.node.awaitMessages("plain", 2)).allMatch(it -> it.expiresAt().isEmpty());
    }
  }

  @Test
  void packetThatComesAgainWithLessTimeIsStoredOnce() throws Exception {
    try (BridgeRig rig = new BridgeRig(root, new BrokerLimits().expirySeconds(3_600))) {
      Program bridge =
          rig.bridge(
              "mqtt",
              "  from-broker: [{filters: 'sensors/#', topic: readings, linger: 1h, expiry: true}]");
      MqttLossesIT.gather(rig, 1);

      rig.broker.restart();
      bridge.awaitText("subscribed to", 2);
      rig.publish(1_100, 1_101, 0);
      until(() -> rig.broker.queued() == 0);
      assertThat(bridge.stop()).isEqualTo(143);

      assertThat(rig.readings(1_101)).isEqualTo(numbers(0, 1_101));
      assertThat(rig.node.awaitMessages("readings", 1_101))
          .allMatch(it -> it.expiresAt().isPresent());
    }
  }
}
