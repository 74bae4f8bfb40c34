package dev.sorcha.peer.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.Reloaded;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LiveConfigurationTest {

  private static final Map<String, String> ENVIRONMENT =
      Map.of("PeerService__PeerDiscovery__MinHealthyPeers", "4");

  @TempDir private Path folder = Path.of("");

  private Path write(String text) throws IOException {
    return Files.writeString(folder.resolve("peer.yaml"), text);
  }

  private LiveConfiguration live(String text) throws Exception {
    ConfigOptions options = new ConfigOptions();
    options.port("--port", 7);
    return new LiveConfiguration(Optional.of(write(text)), ENVIRONMENT, options);
  }

  @Test
  void liveSettingsChangeAndOthersWaitForARestart() throws Exception {
    LiveConfiguration live = live("gossip-protocol: {fanout-factor: 3}\nnode-id: elm");
    Path file = write("gossip-protocol: {fanout-factor: 4}\nnode-id: oak");

    Reloaded result = live.reload();

    assertThat(result.changed())
        .containsExactly(
            new Reloaded.Change("TransactionDistribution.FanoutFactor", "3", "4", file + ":1"));
    assertThat(result.needRestart())
        .containsExactly(new Reloaded.Change("NodeId", "elm", "oak", file + ":2"));
    assertThat(live.current().settings().gossip().fanout()).isEqualTo(4);
    assertThat(live.current().settings().name()).isEqualTo("elm");
    assertThat(live.reload().changed()).isEmpty();
    assertThat(live.reload().needRestart()).hasSize(1);
  }

  @Test
  void mistakeLeavesEverythingAsItWas() throws Exception {
    LiveConfiguration live = live("gossip-protocol: {fanout-factor: 3}");
    Path file = write("gossip-protocol: {fanout-factor: 4}\nnode-idd: oak");

    Reloaded result = live.reload();

    assertThat(result.mistakes()).singleElement().asString().startsWith(file + ":2: node-idd");
    assertThat(result.changed()).isEmpty();
    assertThat(live.current().settings().gossip().fanout()).isEqualTo(3);
  }

  @Test
  void missingFileIsAMistake() throws Exception {
    LiveConfiguration live = live("node-id: elm");
    Files.delete(folder.resolve("peer.yaml"));

    assertThat(live.reload().mistakes()).singleElement().asString().contains("no such file");
  }

  @Test
  void optionsAndEnvironmentStillOverrideTheFile() throws Exception {
    LiveConfiguration live = live("node-id: elm");
    write("node-id: elm\nlisten-port: 9\npeer-discovery: {min-healthy-peers: 9}");

    assertThat(live.reload()).isEqualTo(Reloaded.refused(List.of()));
    assertThat(live.current().settings().membership().minHealthyPeers()).isEqualTo(4);
  }

  @Test
  void removedKeyReturnsToItsDefault() throws Exception {
    LiveConfiguration live = live("offline-mode: {max-queue-size: 3}");
    write("{}");

    assertThat(live.reload().changed())
        .containsExactly(new Reloaded.Change("OfflineMode.MaxQueueSize", "3", "10000", "default"));
  }

  /** Another spelling of the same time is no change. */
  @Test
  void equalValuesAreNoChange() throws Exception {
    LiveConfiguration live = live("peer-discovery: {refresh-interval-minutes: 15}");
    write("peer-discovery: {refresh-interval-minutes: 900s}");

    assertThat(live.reload().needRestart()).isEmpty();
  }

  @Test
  void passwordsStayHidden() throws Exception {
    LiveConfiguration live = live("security: {certificate-password: hunter2}");
    write("security: {certificate-password: hunter3}");

    Reloaded result = live.reload();

    assertThat(result.needRestart()).hasSize(1);
    assertThat(result.toString()).doesNotContain("hunter");
  }

  @Test
  void fileThatHasBecomeEmptyIsRefused() throws Exception {
    LiveConfiguration live = live("offline-mode: {max-queue-size: 3}");

    for (String empty : List.of("", "\n  \n", "# generated\n")) {
      write(empty);
      assertThat(live.reload().mistakes()).singleElement().asString().contains("is empty");
    }
    assertThat(live.current().settings().outbox().maxEntries()).isEqualTo(3);
  }

  @Test
  void fileThatWasEmptyAtTheStartMayStayEmpty() throws Exception {
    assertThat(live("# nothing yet").reload().mistakes()).isEmpty();
  }

  @Test
  void reloadThatDropsAPurposeIsRefused() throws Exception {
    LiveConfiguration live = live("retention: {archive: true}\nsecurity: {allowed-peers: peers}");
    write("offline-mode: {max-queue-size: 3}");

    assertThat(live.reload().mistakes())
        .satisfiesExactly(
            first -> assertThat(first).contains("--drop archive"),
            second -> assertThat(second).contains("--drop allow-list"));
    assertThat(live.current().settings().outbox().maxEntries()).isEqualTo(10_000);
  }
}
