package dev.sorcha.peer.app.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartupLog;
import dev.sorcha.peer.ports.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
final class DemoDiscoveryIT {

  @TempDir Path folder;

  @Test
  void linkedNodesAreReadyEvenIfTheCheckOfAnAddressFails() throws Exception {
    String closedAddress = "127.0.0.1:" + Ports.unused();
    try (PeerNode first = PeerNode.start(settings("first"), StartupLog.SILENT);
        PeerNode second =
            PeerNode.start(
                settings("second")
                    .with(changes -> {
                      changes.externalHost = closedAddress;
                      changes.bootstrap =
                          List.of(new BootstrapNode(first.peerAddress(), Optional.of(first.id())));
                    }),
                StartupLog.SILENT)) {

      Optional<DemoDiscovery> discovery =
          DemoDiscovery.await(
              List.of(first, second),
              1,
              System.nanoTime(),
              Duration.ofMinutes(1),
              StartProgress.silent());

      assertThat(discovery).map(DemoDiscovery::checked).contains(-1L);
    }
  }

  private NodeSettings settings(String name) {
    return NodeSettings.defaults(name, folder.resolve(name))
        .with(changes -> {
          changes.listenHost = "127.0.0.1";
          changes.anyPorts();
          changes.localListeners = false;
        });
  }
}
