package dev.sorcha.peer.node.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.config.ConfigOptions;
import dev.sorcha.peer.base.config.Configuration;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartupLog;
import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.support.Checkout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Networks of five run on the specification's configuration, {@code
 * docs/examples/appsettings.json}. Each node has its own working directory.
 */
@Timeout(600)
final class SpecificationConfigIT {

  private static final Path FILE = Checkout.file("docs/examples/appsettings.json");
  private static final List<String> NAMES = List.of("alder", "birch", "cedar", "elm", "fir");

  private record EmbeddedPeer(PeerNode node, Path dataDir) implements RunningNode {
    @Override
    public void stop() {
      node.close();
    }
  }

  private final NodeApi api = new NodeApi();
  private final List<AutoCloseable> started = new ArrayList<>();
  private final List<String> accepted = new ArrayList<>();
  private int firstPort;

  @TempDir Path root;

  @BeforeEach
  void choosePort() throws Exception {
    firstPort = Ports.unused();
  }

  @AfterEach
  void stopNodes() throws Exception {
    for (AutoCloseable each : started) {
      each.close();
    }
  }

  @Test
  @Tag("system")
  void outboxSurvivesAnUpgradeAndARestoreAndReachesAHealthyNetwork() throws Exception {
    Path home = home("alder");
    Program.Node alder = launch(closing(Program.released(home)), home, firstPort);
    submit(alder, 3);
    alder.stop();

    Program current = closing(Program.shortLived(home));
    alder = launch(current, home, firstPort);
    assertThat(outbox(alder)).isEqualTo(3);
    submit(alder, 2);
    current.output("backup monday.tar");
    alder.destroy();
    DiskFiles.deleteTree(home.resolve("data"));
    current.output("restore monday.tar");
    alder = launch(current, home, firstPort);
    assertThat(outbox(alder)).isEqualTo(5);

    List<RunningNode> network = new ArrayList<>(List.of(alder));
    for (String name : NAMES.subList(1, NAMES.size())) {
      network.add(embed(name));
    }
    assertSound(network);
  }

  @Test
  @Tag("long")
  void releasedNetworkIsUpgradedBackedUpAndRestoredNodeByNode() throws Exception {
    List<RunningNode> network = new ArrayList<>();
    List<Integer> ports = new ArrayList<>();
    for (String name : NAMES) {
      Path home = home(name);
      ports.add(network.isEmpty() ? firstPort : Ports.unused());
      network.add(launch(closing(Program.released(home)), home, ports.getLast()));
    }
    for (int i = 0; i < NAMES.size(); i++) {
      api.awaitMesh(network);
      submit(network.get(i), 2);
      network.get(i).stop();
      Path home = root.resolve(NAMES.get(i));
      Program current = closing(Program.shortLived(home));
      Program.Node upgraded = launch(current, home, ports.get(i));
      submit(upgraded, 2);
      upgraded.stop();
      current.output("backup monday.tar");
      DiskFiles.deleteTree(home.resolve("peer-data"));
      DiskFiles.deleteTree(home.resolve("data"));
      current.output("restore monday.tar");
      network.set(i, launch(current, home, ports.get(i)));
    }
    assertSound(network);
  }

  /** Every node gets everything once and is healthy, and the first one measures its latency. */
  private void assertSound(List<RunningNode> network) throws Exception {
    api.awaitMesh(network);
    submit(network.getFirst(), 10);
    for (RunningNode node : network) {
      await()
          .atMost(Program.TIMEOUT)
          .untilAsserted(() -> {
            assertThat(api.deliveries(node)).containsExactlyInAnyOrderElementsOf(accepted);
            assertThat(outbox(node)).isZero();
            assertThat(api.get(node, "/status").required("state").asString()).isEqualTo("online");
            assertThat(api.get(node, "/health").required("findings"))
                .allMatch(finding -> finding.required("severity").asString().equals("info"));
          });
    }
    await()
        .atMost(NodeApi.TIMEOUT)
        .untilAsserted(() ->
            assertThat(api.get(network.getFirst(), "/scoreboard").required("criteria"))
                .filteredOn(row -> row.required("code").asString().matches("SC-00[345]"))
                .hasSize(3)
                .noneMatch(row -> row.required("verdict").asString().equals("unknown")));
  }

  private Path home(String name) throws Exception {
    Path home = Files.createDirectory(root.resolve(name));
    Files.copy(FILE, home.resolve("appsettings.json"));
    return home;
  }

  private <T extends AutoCloseable> T closing(T part) {
    started.add(part);
    return part;
  }

  private Program.Node launch(Program program, Path home, int port) throws Exception {
    String arguments =
        "run --config appsettings.json --listen-address 127.0.0.1 --port %d --api-port 0 --api-grpc-port 0 --telemetry-port 0 %s"
            .formatted(port, port == firstPort ? "" : "--bootstrap 127.0.0.1:" + firstPort);
    return new Program.Node(program.start(arguments), home.resolve("peer-data")).awaitReady(1);
  }

  /** A node in this process saves time. It has no working directory, so its paths are absolute. */
  private RunningNode embed(String name) throws Exception {
    Path home = root.resolve(name);
    Map<String, String> variables =
        Map.of(
            "PeerService__DataDir",
            home.resolve("peer-data").toString(),
            "PeerService__OfflineMode__PersistencePath",
            home + "/data/tx_queue.db",
            "PeerService__ListenAddress",
            "127.0.0.1",
            "PeerService__PeerDiscovery__BootstrapNodes",
            "127.0.0.1:" + firstPort);
    NodeSettings settings =
        Configuration.of(FILE, variables, new ConfigOptions())
            .settings()
            .with(NodeSettings.Changes::anyPorts);
    return new EmbeddedPeer(
        closing(PeerNode.start(settings, StartupLog.SILENT)), settings.dataDir());
  }

  private void submit(RunningNode node, int count) throws Exception {
    List<byte[]> bodies = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      accepted.add("transaction " + accepted.size());
      bodies.add(accepted.getLast().getBytes(UTF_8));
    }
    api.submit(node, bodies);
  }

  private long outbox(RunningNode node) throws Exception {
    return api.get(node, "/status").required("outbox").asLong();
  }
}
