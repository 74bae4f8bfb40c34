package dev.sorcha.peer.sinks;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.sinks.Settings.ConfigException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An address at which the bridge cannot serve its metrics is a mistake in its configuration. */
final class MqttMetricsTest {

  @TempDir Path root;

  private void serve(String address) throws Exception {
    Path file = Files.writeString(root.resolve("sink.yaml"), "mqtt: {metrics: '" + address + "'}");
    MqttMetrics.serveIfAsked(new SettingsFile(file).read(Map.of()), List.of());
  }

  @ParameterizedTest
  @ValueSource(strings = {"5005", ":5005", "127.0.0.1:0", "127.0.0.1:70000", "http://127.0.0.1:1"})
  void malformedAddressIsRefused(String address) {
    assertThatThrownBy(() -> serve(address))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("HOST:PORT");
  }

  @Test
  void portInUseIsReported() throws Exception {
    try (ServerSocket other = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"))) {
      assertThatThrownBy(() -> serve("127.0.0.1:" + other.getLocalPort()))
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining("cannot listen");
    }
  }
}
