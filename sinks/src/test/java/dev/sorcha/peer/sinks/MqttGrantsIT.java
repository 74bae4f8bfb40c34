package dev.sorcha.peer.sinks;

import static dev.sorcha.peer.sinks.BridgeRig.numbers;
import static dev.sorcha.peer.sinks.BridgeRig.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.sinks.StrictBroker.Publication;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A route works with a broker that grants less than the bridge asks for. */
@Timeout(300)
@Tag("system")
final class MqttGrantsIT {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path root;

  @Test
  void routeDoesNotLingerWhileTheBrokersWindowIsFull() throws Exception {
    try (BridgeRig rig = new BridgeRig(root, new BrokerLimits().window(10))) {
      Program bridge = rig.route("sensors/#", "1h");

      rig.publish(0, 500, 1);

      // Only a last batch that does not fill the window may linger.
      assertThat(rig.readings(491)).isEqualTo(numbers(0, 491));
      assertThat(bridge.count("seems to send at most 10 unacknowledged")).isOne();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void trialOfClientIdsLeavesNoSessionAndMayBeRefused(boolean isAdmitted) throws Exception {
    List<String> ids = List.of("sorcha-mqtt:a", "sorcha-mqtt:b");
    BrokerLimits limits = new BrokerLimits().admitting(id -> isAdmitted || ids.contains(id));
    try (BridgeRig rig = new BridgeRig(root, limits)) {
      rig.bridge("mqtt", "  from-broker: [{filters: a, topic: a}, {filters: b, topic: b}]")
          .awaitText("subscribed to", 2);

      synchronized (rig.broker) {
        assertThat(rig.broker.sessions).containsOnlyKeys(ids);
      }
    }
  }

  @Test
  void shorterSessionIsReportedOnce() throws Exception {
    try (BridgeRig rig = new BridgeRig(root, new BrokerLimits().sessionSeconds(86_400))) {
      Program bridge = rig.route("sensors/#", "0s");

      rig.broker.restart();
      bridge.awaitText("subscribed to", 2);

      assertThat(bridge.count("for only 86400 s")).isOne();
    }
  }

  @Test
  void routeWorksWithQos0IfTheBrokerGrantsNoMore() throws Exception {
    try (BridgeRig rig = new BridgeRig(root, new BrokerLimits().grantedQos(0))) {
      Program bridge = rig.route("sensors/#", "0s");

      rig.publish(0, 3, 1);

      assertThat(rig.readings(3)).isEqualTo(numbers(0, 3));
      assertThat(bridge.count("grants only QoS 0")).isOne();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void renamedTopicIsImportedUnderItsNewName(boolean hasSubscriptionIds) throws Exception {
    BrokerLimits limits = new BrokerLimits().dotsToSlashes();
    limits.hasSubscriptionIds = hasSubscriptionIds;
    try (BridgeRig rig = new BridgeRig(root, limits)) {
      assertThat(rig.route("v1.2/#", "0s").stop()).isEqualTo(143);
      rig.broker.publish("v1.2/x", "queued");
      Program bridge = rig.route("v1.2/#", "0s");
      rig.broker.publish("v1.2/x", "live");

      assertThat(rig.node.awaitMessages("readings", 2))
          .map(Message::headers)
          .containsOnly(Map.of("mqtt-topic", "v1/2/x"));
      assertThat(bridge.count("such as v1/2/x")).isOne();
    }
  }

  /** An attempt needs several copies of the message, so only a pause shows what stays. */
  @Test
  void waitingRouteKeepsNoFormerConnectionOfAShortenedSession() throws Exception {
    try (BridgeRig rig = new BridgeRig(root, new BrokerLimits().sessionSeconds(86_400))) {
      rig.spoilToken();
      Program bridge = rig.route("sensors/#", "0s");

      long idleBytes = bridge.liveBytes();
      int size = 3 << 20;

      rig.broker.publish(new Publication("sensors/camera", new byte[size], 1, List.of()));

      until(() -> rig.broker.connects() >= 9 || !bridge.isAlive());
      assertThat(bridge.output()).doesNotContain("OutOfMemoryError");
      until(() -> bridge.liveBytes() < idleBytes + 3L * size);
      assertThat(rig.broker.inFlight()).isOne();
    }
  }

  @Test
  void userPropertiesTakeNoMemory() throws Exception {
    try (BridgeRig rig = new BridgeRig(root, new BrokerLimits())) {
      Program bridge = rig.route("sensors/#", "1h");
      var empty = Collections.nCopies(2_000, Map.entry("", ""));
      var repeated = Collections.nCopies(500_000, Map.entry("sorcha-id", ""));

      for (int i = 0; i < 800; i++) {
        rig.broker.publish(new Publication("sensors/a", new byte[1], 0, empty));
      }
      rig.broker.publish(new Publication("sensors/a", new byte[1], 0, repeated));
      until(() -> rig.broker.queued() == 0 || !bridge.isAlive());

      assertThat(bridge.stop()).as(bridge.output()).isEqualTo(143);
      assertThat(rig.readings(801)).hasSize(801);
    }
  }
}
