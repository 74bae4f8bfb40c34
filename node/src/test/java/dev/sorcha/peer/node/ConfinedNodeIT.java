package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.base.config.AddressSettings;
import dev.sorcha.peer.base.config.ConfigOptions;
import dev.sorcha.peer.base.config.Configuration;
import dev.sorcha.peer.base.config.Exposure;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.SecuritySettings.Trust;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.support.Checkout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node deals with other machines only if it was told whom to accept. */
@Tag("system")
final class ConfinedNodeIT {

  private static final Path SPECIFICATION =
      Checkout.file(
          "adapters/base/src/test/resources/dev/sorcha/peer/base/config/original-appsettings.json");

  @TempDir Path root;

  private NodeSettings defaults(String name) {
    return NodeSettings.defaults(name, root.resolve(name))
        .with(changes -> {
          changes.anyPorts();
          changes.localListeners = false;
        });
  }

  @Test
  void defaultNodeListensOnLoopbackAndSaysHowToOpenIt() throws Exception {
    List<String> lines = new ArrayList<>();

    try (PeerNode node = PeerNode.start(defaults("elm"), (_, _, detail) -> lines.add(detail))) {
      assertThat(node.peerAddress().host()).isEqualTo("127.0.0.1");
      assertThat(lines).anyMatch(line -> line.contains(Exposure.CHOICES));
    }
  }

  @Test
  void listenAddressAloneIsRefusedUntilTheNodeIsTold() throws Exception {
    NodeSettings everywhere = defaults("elm").with(changes -> changes.listenHost = "0.0.0.0");

    try (Nodes nodes = new Nodes(root)) {
      assertThatThrownBy(() -> nodes.start(everywhere))
          .isInstanceOfSatisfying(
              StartException.class, refused -> assertThat(refused.exitCode()).isEqualTo(78))
          .hasMessageContaining(Exposure.CHOICES);

      PeerNode told =
          nodes.start(defaults("elm").with(it -> it.security = it.security.withTrust(Trust.OPEN)));
      assertThat(told.peerAddress().host()).isEqualTo("0.0.0.0");
    }
  }

  @Test
  void specificationsFileJoinsItsBootstrapNodeAndRemembersIt() throws Exception {
    try (Nodes nodes = new Nodes(root)) {
      PeerNode first = nodes.start(defaults("first"));
      ConfigOptions options = new ConfigOptions();
      options.dataDir("--data-dir", root.resolve("second"));
      options.bootstrap("--bootstrap", List.of("https://" + first.peerAddress()));
      NodeSettings specified =
          Configuration.of(SPECIFICATION, Map.of(), options)
              .settings()
              .with(changes -> {
                changes.anyPorts();
                changes.localListeners = false;
                changes.queueFile = root.resolve("tx_queue.db");
                changes.address = AddressSettings.NOBODY;
              });
      PeerNode second = nodes.start(specified);
      Nodes.awaitReachable(1, first, second);
      second.close();

      Transaction order = Nodes.transaction(100, 1);
      Nodes.submit(first, order);

      Nodes.awaitHeld(order, nodes.start(specified.with(it -> it.bootstrap = List.of())));
    }
  }
}
