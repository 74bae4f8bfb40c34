package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.link.LinkConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills two of five nodes at once. Their machine still refuses connections, so the others remove
 * them although they are more than 30 % of the network.
 */
@Tag("system")
final class MassKillIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @TempDir Path root;
  private final List<PeerNode> rest = new ArrayList<>();

  @Test
  void nodesRemoveEightKilledPeersOfTwenty() throws Exception {
    killTwoOfFive(12, 8);
  }

  @Test
  @Tag("long")
  void nodesRemoveFortyKilledPeersOfAHundred() throws Exception {
    killTwoOfFive(60, 40);
  }

  private void killTwoOfFive(int staying, int dying) throws Exception {
    Duration refresh = Crowd.refreshInterval(staying + dying);
    PeerNode first = begin("first", List.of(), refresh);
    List<BootstrapNode> bootstrap =
        List.of(new BootstrapNode(first.peerAddress(), Optional.of(first.id())));
    try (Crowd crowd = Crowd.start(dying, root, first, refresh)) {
      for (int i = 1; i < staying; i++) {
        begin("rest-" + i, bootstrap, refresh);
      }
      for (PeerNode node : rest) {
        await()
            .atMost(TIMEOUT)
            .untilAsserted(() ->
                assertThat(known(node)).hasSize(staying - 1 + dying).containsAll(crowd.ids()));
      }
      // Only the loss of a link tells a node at once that a peer has crashed.
      int others = staying - 1 + dying;
      int links = LinkConfig.DEFAULT.linksAmong(others);
      Nodes.awaitReachable(links, rest.toArray(PeerNode[]::new));

      crowd.kill();

      // So many absent peers concern an operator. In a large network a node has links to only few.
      if (links == others) {
        for (PeerNode node : rest) {
          await()
              .atMost(Duration.ofSeconds(10))
              .until(() -> Nodes.status(node).state() == NetworkState.DEGRADED);
        }
      }
      for (PeerNode node : rest) {
        await()
            .atMost(TIMEOUT)
            .untilAsserted(() -> assertThat(known(node)).doesNotContainAnyElementsOf(crowd.ids()));
        assertThat(known(node)).hasSize(staying - 1);
        assertThat(Nodes.status(node).network().departed()).isEqualTo(dying);
      }
    } finally {
      rest.forEach(PeerNode::close);
    }
  }

  private PeerNode begin(String name, List<BootstrapNode> bootstrap, Duration refresh)
      throws StartException {
    PeerNode node =
        PeerNode.start(Crowd.settings(root, name, bootstrap, refresh), StartupLog.SILENT);
    rest.add(node);
    return node;
  }

  private static Set<PeerId> known(PeerNode node) {
    return Nodes.status(node).peers().stream()
        .map(NodeStatus.PeerView::info)
        .map(info -> info.id())
        .collect(Collectors.toSet());
  }
}
