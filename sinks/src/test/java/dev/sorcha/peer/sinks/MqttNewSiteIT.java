package dev.sorcha.peer.sinks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.config.RepeatInterval;
import dev.sorcha.peer.base.config.RetentionSettings;
import dev.sorcha.peer.base.config.TopicSettings;
import dev.sorcha.peer.test.SinkNodes;
import dev.sorcha.peer.test.TestNetwork;
import dev.sorcha.peer.test.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The bridge at a site that joins after every other node has pruned the write of a value. */
@Timeout(300)
@Tag("system")
final class MqttNewSiteIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration RETENTION = Duration.ofSeconds(3);
  private static final RepeatInterval REPEAT = RepeatInterval.of(Duration.ofSeconds(1));
  private static final String TOPIC = "all.setpoints";

  @RegisterExtension
  final TestNetwork network =
      SinkNodes.network(
              1,
              (_, changes) -> {
                TopicSettings usual = changes.topics;
                changes.topics =
                    new TopicSettings(
                        usual.maxWait(),
                        usual.retryWindow(),
                        usual.priority(),
                        List.of(TOPIC),
                        REPEAT);
                changes.cacheTtl = RETENTION;
                changes.retention = RetentionSettings.DEFAULT.withOwnAge(RETENTION);
              })
          .withApi();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path root;

  @Test
  void subscriberAtANewSiteGetsASetPointFromBeforeTheRetention() throws Exception {
    // While the office is alone, its outbox keeps the message.
    TestNode office = network.node(0);
    office.connect().values(TOPIC).replace(Map.of("boiler/max", "80")).toCompletableFuture().join();
    String original = office.awaitMessages(TOPIC, 1).getFirst().envelope();
    assertThat(office.find(original)).isPresent();
    TestNode hub = network.join();
    await("pruning")
        .atMost(TIMEOUT)
        .until(() -> office.find(original).isEmpty() && hub.find(original).isEmpty());

    try (MosquittoRig rig = new MosquittoRig(root, network.join(), "")) {
      rig.bridge(
          "  retain-at-broker: [{topic: %s, origin: '%s', prefix: shore}]\n"
              .formatted(TOPIC, office.id()));

      await()
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(rig.broker.retained("shore/#")).containsExactly("shore/boiler/max 80"));
    }
  }
}
