package dev.sorcha.peer.sinks;

import static dev.sorcha.peer.sinks.BridgeRig.numbers;
import static dev.sorcha.peer.sinks.BridgeRig.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.sinks.StrictBroker.Publication;
import dev.sorcha.peer.sinks.packets.MqttLoopMark;
import dev.sorcha.peer.support.ApiClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A route stores or counts every message that it has taken from the broker. */
@Timeout(300)
@Tag("system")
final class MqttLossesIT {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path root;

  /**
   * Leaves the numbers up to 1,099 stored or gathered, after the broker has shown a large window.
   */
  static void gather(BridgeRig rig, int qos) {
    rig.publish(0, 1_000, 1);
    until(() -> rig.broker.queued() == 0 && rig.broker.inFlight() < 500);
    rig.publish(1_000, 1_100, qos);
    until(() -> rig.broker.queued() == 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void gatheredMessagesAreStoredOnceWhenTheBridgeStops(int qos) throws Exception {
    try (BridgeRig rig = new BridgeRig(root, new BrokerLimits())) {
      Program bridge = rig.route("sensors/#", "1h");
      gather(rig, qos);

      assertThat(bridge.stop()).isEqualTo(143);
      rig.route("sensors/#", "0s");
      rig.publish(1_100, 1_101, 1);

      assertThat(rig.readings(1_101)).isEqualTo(numbers(0, 1_101));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {0, BrokerLimits.FOREVER})
  void gatheredMessagesAreStoredOnceWhenTheBrokerRestarts(long sessionSeconds) throws Exception {
    try (BridgeRig rig = new BridgeRig(root, new BrokerLimits().sessionSeconds(sessionSeconds))) {
      Program bridge = rig.route("sensors/#", "1h");
      gather(rig, 1);
      rig.publish(1_100, 1_200, 0);
      until(() -> rig.broker.queued() == 0);

      rig.broker.restart();
      bridge.awaitText("subscribed to", 2);
      assertThat(rig.readings(1_200)).isEqualTo(numbers(0, 1_200));
      rig.publish(1_200, 1_201, 0);
      until(() -> rig.broker.queued() == 0);
      assertThat(bridge.stop()).isEqualTo(143);

      assertThat(rig.readings(1_201)).isEqualTo(numbers(0, 1_201));
      assertThat(rig.broker.inFlight()).isZero();
    }
  }

  @Test
  void routeThatTheNodeRefusesKeepsWhatTheBrokerCannotSendAgain() throws Exception {
    try (BridgeRig rig = new BridgeRig(root, new BrokerLimits())) {
      rig.spoilToken();
      Program bridge = rig.route("sensors/#", "500ms");
      rig.publish(0, 100, 0);
      rig.publish(100, 200, 1);
      bridge.awaitText("trying again", 3);

      rig.restoreToken();

      assertThat(rig.readings(200)).isEqualTo(numbers(0, 200));
    }
  }

  @Test
  void messagesThatARefusedRouteCannotKeepAreCounted() throws Exception {
    try (BridgeRig rig = new BridgeRig(root, new BrokerLimits())) {
      rig.spoilToken();
      Program bridge = rig.route("sensors/#", "0s");
      int count = 0;
      while (bridge.count("overflow") == 0 && count < 100) {
        rig.broker.publish(new Publication("sensors/a", new byte[1 << 20], 0, List.of()));
        until(() -> rig.broker.queued() == 0);
        count++;
      }

      assertThat(bridge.stop()).isEqualTo(143);

      assertThat(bridge.output())
          .contains("and skipped " + count + " in", "(overflow " + (count - 2) + ", stopped 2)");
    }
  }

  @Test
  void readersGetAGapWhereARefusedRouteHadNoRoom() throws Exception {
    try (BridgeRig rig = new BridgeRig(root, new BrokerLimits())) {
      rig.spoilToken();
      Program bridge = rig.route("sensors/#", "0s");
      for (int i = 0; bridge.count("overflow") == 0 && i < 100; i++) {
        rig.broker.publish(new Publication("sensors/a", new byte[800_000], 0, List.of()));
        until(() -> rig.broker.queued() == 0);
      }

      rig.restoreToken();
      rig.broker.publish("sensors/a", "after the gap");

      assertThat(rig.node.awaitMessages("readings", 4))
          .map(it -> it.gap().isPresent())
          .containsExactly(false, false, false, true);
    }
  }

  @Test
  void gatheredMessagesAreCountedIfTheNodeIsAwayAtTheStop() throws Exception {
    try (BridgeRig rig = new BridgeRig(root, new BrokerLimits())) {
      Program bridge = rig.route("sensors/#", "1h");
      rig.publish(0, 100, 0);
      until(() -> rig.broker.queued() == 0);
      rig.killNode();

      assertThat(bridge.stop()).isEqualTo(143);

      assertThat(bridge.output()).contains("(stopped 100)");
    }
  }

  @Test
  void stopInAFloodLosesNothingThatTheBrokerHasSent() throws Exception {
    try (BridgeRig rig = new BridgeRig(root, new BrokerLimits())) {
      Program bridge = rig.route("sensors/#", "1s");
      int count = 8_000;
      rig.publish(0, count, 0);
      until(() -> rig.broker.queued() == 0);

      assertThat(bridge.stop()).isEqualTo(143);

      assertThat(rig.readings(count)).as(bridge.output()).isEqualTo(numbers(0, count));
    }
  }

  @Test
  void loopGuardSkipsWhatAnyBridgeWroteAndLetsRepliesPass() throws Exception {
    try (BridgeRig rig = new BridgeRig(root, new BrokerLimits().dotsToSlashes())) {
      Program importer = rig.route("#", "0s");
      rig.bridge(
          "other",
          """
            to-broker: shore/{topic}
            from-broker: [{filters: none, topic: none}]
          topics: to.lamp
          after: 0
          """);
      rig.node.publish("to.lamp", "on");
      until(() -> rig.broker.received().size() == 1);
      List<Map.Entry<String, String>> copied = rig.broker.received().getFirst().properties();
      var id = copied.stream().filter(it -> it.getKey().equals("sorcha-id")).toList();

      publish(rig, "site-2/shore/to.lamp", "on", copied);
      publish(rig, "replies/lamp", "done", copied);
      publish(rig, "shore/to.lamp/state", "on", copied);
      publish(rig, "shore/to.lamp", "in the same topic", copied);
      publish(rig, "replies/lamp", "only the ID", id);

      assertThat(rig.readings(4)).containsExactly("done", "on", "in the same topic", "only the ID");
      assertThat(importer.stop()).isEqualTo(143);
      assertThat(importer.output()).contains("published 4 messages", "(loop 2)");
    }
  }

  /** RabbitMQ checks no topic that it passes on, and turns each asterisk into a plus sign. */
  @Test
  void invalidTopicOrMarkDoesNotBlockTheRoute() throws Exception {
    BrokerLimits limits = new BrokerLimits();
    limits.renaming = name -> name.replace('*', '+');
    try (BridgeRig rig = new BridgeRig(root, limits)) {
      Program bridge = rig.route("#", "0s");
      String mark = MqttLoopMark.of("shore/*", "on".getBytes(UTF_8));

      publish(rig, "sensors/2*3", "renamed", List.of());
      publish(rig, "shore/*", "on", List.of(Map.entry(MqttLoopMark.NAME, mark)));
      List.of("sensors/#", "sensors/\0", "").forEach(it -> publish(rig, it, "unfit", List.of()));
      publish(rig, "sensors/a", "last", List.of(Map.entry(MqttLoopMark.NAME, "\0")));
      until(() -> rig.broker.queued() + rig.broker.inFlight() == 0 || bridge.count("failed") > 0);

      assertThat(bridge.stop()).isEqualTo(143);
      assertThat(bridge.output()).doesNotContain("failed").contains("(unfit-topic 3, loop 1)");
      assertThat(rig.node.awaitMessages("readings", 2))
          .map(it -> it.headers().get("mqtt-topic") + " " + it.text())
          .containsExactly("sensors/2*3 renamed", "sensors/a last");
    }
  }

  private static void publish(
      BridgeRig rig, String topic, String text, List<Map.Entry<String, String>> properties) {
    rig.broker.publish(new Publication(topic, text.getBytes(UTF_8), 1, properties));
  }

  @Test
  void skippedMessagesAreCountedByReasonInTheMetricsAndTheLog() throws Exception {
    try (BridgeRig rig = new BridgeRig(root, new BrokerLimits())) {
      assertThat(rig.route("former/#", "0s").stop()).isEqualTo(143);
      String address = "127.0.0.1:" + Ports.unused();
      Program bridge =
          rig.bridge(
              "mqtt",
              "  metrics: " + address + "\n  from-broker: [{filters: 'a/#', topic: readings}]");

      rig.broker.publish("former/x", "skipped");
      rig.broker.publish("former/y", "skipped");
      rig.broker.publish("a/" + "x".repeat(3_000), "skipped");
      rig.broker.publish("a/x", "stored");
      until(() -> rig.broker.queued() + rig.broker.inFlight() == 0);

      ApiClient metrics = ApiClient.at("http://" + address);
      assertThat(metrics.get("/metrics").body().lines())
          .contains(
              "mqtt_messages_imported_total{topic=\"readings\"} 1",
              "mqtt_messages_skipped_total{topic=\"readings\",reason=\"former-filter\"} 2",
              "mqtt_messages_skipped_total{topic=\"readings\",reason=\"unfit-topic\"} 1",
              "mqtt_messages_skipped_total{topic=\"readings\",reason=\"loop\"} 0");
      assertThat(metrics.get("/other").statusCode()).isEqualTo(404);
      assertThat(bridge.stop()).isEqualTo(143);
      assertThat(bridge.output()).contains("(unfit-topic 1, former-filter 2)");
    }
  }
}
