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

final class NearLinksTest {

  private static final int NODES = 100;

  @Test
  @Tag("system")
  void halfOfDialledLinksBecomeNearOnes() {
    Network network = new Network(Runs.calm(NODES, 7).cast(), Sabotage.NONE);
    List<BootstrapNode> bootstrap =
        List.of(new BootstrapNode(network.nodes().getFirst().address(), Optional.empty()));
    for (SimNode node : network.nodes()) {
      after(
          network,
          Duration.ofMillis(50).multipliedBy(node.index()),
          () -> network.start(node, node.index() == 0 ? List.of() : bootstrap));
    }
    List<Double> means = new ArrayList<>();
    after(network, Duration.ofSeconds(30), () -> means.add(meanNanos(network)));
    after(network, Duration.ofMinutes(10), () -> means.add(meanNanos(network)));
    network.runUntil(() -> means.size() == 2, Duration.ofMinutes(11).toNanos());

    assertThat(means.getLast()).isLessThan(0.75 * means.getFirst());
  }

  private static void after(Network network, Duration time, Runnable event) {
    network.agenda().at(time.toNanos(), event);
  }

  /** Mean latency in one direction from each node to the peers that it dialled. */
  private static double meanNanos(Network network) {
    return network.nodes().stream()
        .flatMapToLong(node ->
            dialled(network, node).stream()
                .mapToLong(other -> network.geometry().oneWayNanos(node.index(), other.index())))
        .average()
        .orElseThrow();
  }

  private static List<SimNode> dialled(Network network, SimNode node) {
    return network.statusOf(node).peers().stream()
        .filter(peer -> peer.path().equals("stream out"))
        .flatMap(peer -> network.nodeOf(peer.info().id()).stream())
        .toList();
  }
}
