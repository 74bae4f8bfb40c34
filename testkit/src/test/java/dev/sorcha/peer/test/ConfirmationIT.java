package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.RepeatInterval;
import dev.sorcha.peer.base.config.TopicSettings;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.ValueTable;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches a table that its owner repeats every second. */
@Tag("system")
@Timeout(120)
final class ConfirmationIT {

  @RegisterExtension
  static final TestNetwork network =
      TestNetwork.of(2)
          .withApi()
          .with((_, changes) -> {
            TopicSettings usual = changes.topics;
            changes.topics =
                new TopicSettings(
                    usual.maxWait(),
                    usual.retryWindow(),
                    usual.priority(),
                    List.of("prices.*"),
                    RepeatInterval.of(Duration.ofSeconds(1)));
          });

  private static Peer open(TestNode node, boolean isEmbedded) throws Exception {
    return isEmbedded
        ? node.connect()
        : PeerClient.builder()
            .api(node.api().orElseThrow())
            .tokenFile(node.dataFolder().resolve("api.token"))
            .build();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void watchReportsAConfirmationAndThenAChangeAsWholeTables(boolean isEmbedded) throws Exception {
    String topic = "prices." + isEmbedded;
    BlockingQueue<ValueTable> tables = new LinkedBlockingQueue<>();
    try (Peer owner = open(network.node(0), isEmbedded);
        Peer reader = open(network.node(1), isEmbedded)) {
      owner.values(topic).replace(Map.of("milk", "1", "tea", "2")).toCompletableFuture().get();
      var _ = reader.values(topic, network.node(0).id()).watch(tables::add);

      ValueTable first = tables.take();
      ValueTable confirmed = tables.take();
      assertThat(confirmed.confirmedAt()).isAfter(first.confirmedAt());
      assertThat(confirmed.etag()).isEqualTo(first.etag());
      assertThat(confirmed.texts()).isEqualTo(Map.of("milk", "1", "tea", "2"));

      Map<String, @Nullable String> changes = new HashMap<>(Map.of("jam", "3"));
      changes.put("milk", null);
      long version = owner.values(topic).update(changes).toCompletableFuture().get().version();
      ValueTable changed = tables.take();
      while (changed.version() < version) {
        changed = tables.take();
      }
      assertThat(changed.texts()).hasToString("{jam=3, tea=2}");
    }
  }
}
