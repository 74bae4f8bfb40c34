package dev.sorcha.peer.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.boundary.StoredPeer;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transport;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExposureTest {

  private static final Exposure CONFINED = new Exposure("127.0.0.1", true);
  private static final Exposure OPEN = new Exposure("0.0.0.0", false);

  private static NodeSettings settings(String key, String value) throws ConfigException {
    return Configuration.of(Map.of("PeerService__" + key, value), new ConfigOptions()).settings();
  }

  private static Exposure ofNewFolder(NodeSettings settings) throws ConfigException {
    return Exposure.of(settings, false, List.of(), List.of());
  }

  private static Exposure remembering(StoredPeer... peers) throws ConfigException {
    return Exposure.of(settings("NodeId", "elm"), false, List.of(), List.of(peers));
  }

  private static StoredPeer peer(String host, boolean isBootstrap) {
    return new StoredPeer(
        new PeerInfo(
            new PeerId("a".repeat(64)),
            host,
            5001,
            List.of(Transport.GRPC),
            new Capabilities(true, true, 1)),
        StoredPeer.Standing.TRIED,
        true,
        "",
        Instant.EPOCH,
        Optional.empty(),
        Optional.empty(),
        0,
        isBootstrap,
        0,
        Optional.empty());
  }

  @ParameterizedTest
  @CsvSource({
    "NodeId, elm",
    "Network, acme",
    "ListenAddress, 127.0.0.1",
    "NetworkAddress__ExternalAddress, localhost:6001",
    "PeerDiscovery__BootstrapNodes, 127.0.0.1:6001",
    "PeerDiscovery__BootstrapNodes, localhost:6001"
  })
  void nodeThatWasNotToldWhomToAcceptStaysOnLoopback(String key, String value) throws Exception {
    assertThat(ofNewFolder(settings(key, value))).isEqualTo(CONFINED);
  }

  @ParameterizedTest
  @CsvSource({
    "Security__Trust, open",
    "Security__AllowedPeers, peers.txt",
    "Security__TrustedCAs, ca.pem",
    "Security__InvitationFile, invitation",
    "PeerDiscovery__BootstrapNodes, 192.0.2.7:5001"
  })
  void nodeThatWasToldListensOnAllAddresses(String key, String value) throws Exception {
    assertThat(ofNewFolder(settings(key, value))).isEqualTo(OPEN);
  }

  @Test
  void memberKeepsItsListenAddress() throws Exception {
    assertThat(Exposure.of(settings("ListenAddress", "192.0.2.7"), true, List.of(), List.of()))
        .isEqualTo(new Exposure("192.0.2.7", false));
  }

  @Test
  void specificationsFileJoinsAnOpenNetwork() throws Exception {
    Path file = Path.of("src/test/resources/dev/sorcha/peer/base/config/original-appsettings.json");
    NodeSettings settings = Configuration.of(file, Map.of(), new ConfigOptions()).settings();

    assertThat(ofNewFolder(settings)).isEqualTo(OPEN);
    assertThat(settings.address().portMapping()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "ListenAddress, 0.0.0.0",
    "ListenAddress, 192.0.2.7",
    "NetworkAddress__ExternalAddress, wss://hub.example.org/peer"
  })
  void addressForOtherMachinesNeedsAChoice(String key, String value) {
    assertThatThrownBy(() -> ofNewFolder(settings(key, value)))
        .hasMessageContainingAll(key.replace("__", "."), value, Exposure.CHOICES);
  }

  @Test
  void rememberedBootstrapNodeCounts() throws Exception {
    List<BootstrapNode> pins = List.of(BootstrapNode.parse("hub.example.org:5001"));

    assertThat(Exposure.of(settings("NodeId", "elm"), false, pins, List.of())).isEqualTo(OPEN);
    assertThat(remembering(peer("192.0.2.8", false), peer("192.0.2.7", true))).isEqualTo(OPEN);
    assertThat(remembering(peer("127.0.0.1", true))).isEqualTo(CONFINED);
  }

  @Test
  void firstNodeOfAnOpenNetworkIsNotCutOffInSilence() {
    assertThatThrownBy(() -> remembering(peer("127.0.0.1", true), peer("192.0.2.7", false)))
        .hasMessageContainingAll("192.0.2.7:5001", "Security.Trust: open");
  }
}
