package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.sorcha.peer.base.config.AddressSettings;
import dev.sorcha.peer.base.config.NodeSettings;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeKeysTest {

  private static final Path FOLDER = Path.of("alder").toAbsolutePath();

  private final NodeKeys keys = new NodeKeys();

  @Test
  void nodeWithoutKeysHasTheDefaults() {
    assertThat(keys.settingsOf("alder", FOLDER)).isEqualTo(NodeSettings.defaults("alder", FOLDER));
  }

  @Test
  void keyTakesEffectAndTheNodeStillAsksNoPublicServer() {
    keys.set("Topics.Values", "prices,stock");

    NodeSettings settings = keys.settingsOf("alder", FOLDER);

    assertThat(settings.topics().values()).containsExactly("prices", "stock");
    assertThat(settings.address()).isEqualTo(AddressSettings.NOBODY);
  }

  @ParameterizedTest
  @CsvSource({
    "Topics.Valuse, prices, Valuse",
    "OfflineMode.MaxQueueSize, many, many",
    "NodeId, alder, chooses",
    "DataDir, data, chooses",
    "listenport, 5001, chooses",
    "PeerDiscovery.BootstrapNodes, 127.0.0.1:1, chooses",
    "OfflineMode.PersistencePath, queue.db, chooses"
  })
  void wrongOrReservedKeyIsRefusedAtOnce(String key, String value, String reason) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TestNetwork.of(1).set(key, value))
        .withMessageContaining(reason);
  }
}
