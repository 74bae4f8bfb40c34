package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.sim.world.Network;
import dev.sorcha.peer.sim.world.Sabotage;
import dev.sorcha.peer.sim.world.SimNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class FullMeshTest {

  private static final int NODES = 50;

  /** Shorter than the pause after which a network counts as complete. */
  private static final Duration START_INTERVAL = Duration.ofMillis(1_500);

  @Test
  void networkThatGrowsSlowlyHasAllLinksSoonAfterItsLastNodeHasStarted() {
    Network network = new Network(Runs.calm(NODES, 7).cast(), Sabotage.NONE);
    List<BootstrapNode> bootstrap =
        List.of(new BootstrapNode(network.nodes().getFirst().address(), Optional.empty()));
    for (SimNode node : network.nodes()) {
      network
          .agenda()
          .at(
              START_INTERVAL.multipliedBy(node.index()).toNanos(),
              () -> network.start(node, node.index() == 0 ? List.of() : bootstrap));
    }
    Duration end = START_INTERVAL.multipliedBy(NODES).plusSeconds(45);
    List<Long> links = new ArrayList<>();
    network
        .agenda()
        .at(end.toNanos(), () -> network.nodes().forEach(it -> links.add(linksOf(network, it))));
    network.runUntil(() -> !links.isEmpty(), end.plusSeconds(1).toNanos());

    assertThat(links).hasSize(NODES).containsOnly(NODES - 1L);
  }

  private static long linksOf(Network network, SimNode node) {
    return network.statusOf(node).peers().stream()
        .filter(peer -> peer.path().startsWith("stream"))
        .count();
  }
}
