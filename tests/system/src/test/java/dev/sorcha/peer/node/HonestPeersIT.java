package dev.sorcha.peer.node;

import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.guard.LimitsConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.support.Blamed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The control of {@link HonestPeers}: it notices an honest node that meets a limit. */
@Tag("system")
final class HonestPeersIT {

  @TempDir Path root;

  @Test
  void noticesLimitOfNodeInThisProcess() throws Exception {
    try (Nodes nodes = new Nodes(root)) {
      PeerNode strict =
          nodes.start(
              nodes
                  .settings("alder")
                  .with(changes ->
                      changes.limits = LimitsConfig.DEFAULT.withBytes(LimitsConfig.MIN_BYTES)));
      awaitNoticed(nodes.start("birch", strict));
    }
  }

  @Test
  void noticesLimitOfNodeInAnotherProcess() throws Exception {
    Path config =
        Files.writeString(
            root.resolve("peer.yaml"),
            """
            Limits:
              BytesPerMinute: 4 MiB
            NetworkAddress:
              StunServers: []
              HttpLookupServices: []
              PortMapping: false
            """);
    try (NodeProcess strict =
            NodeProcess.run(root.resolve("alder"), "--config", config.toString());
        Nodes nodes = new Nodes(root)) {
      List<BootstrapNode> bootstrap = List.of(BootstrapNode.parse(strict.peerAddress()));
      awaitNoticed(
          nodes.start(nodes.settings("birch").with(changes -> changes.bootstrap = bootstrap)));
    }
  }

  private static void awaitNoticed(PeerNode honest) {
    Nodes.awaitReachable(1, honest);
    for (int i = 0; i < 6; i++) {
      Nodes.submit(honest, Nodes.transaction(1_000_000, i));
    }
    await()
        .atMost(Nodes.SOON)
        .until(() -> Blamed.takeNodes().contains("limit-reached " + honest.id().hex()));
  }
}
