package dev.sorcha.peer.sim.scenario;

import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.sim.world.Cast;
import dev.sorcha.peer.sim.world.Graph;
import dev.sorcha.peer.sim.world.Network;
import dev.sorcha.peer.sim.world.ProgressBar;
import dev.sorcha.peer.sim.world.Ranges;
import dev.sorcha.peer.sim.world.Sabotage;
import dev.sorcha.peer.sim.world.SimNode;
import java.time.Duration;
import java.util.List;

/**
 * A partition separates the western half of a network from the eastern one for hours. All bootstrap
 * nodes die before it heals. Promise: within a minute of healing, transactions of both sides are
 * everywhere, and links connect all nodes.
 *
 * @param nodes 10 to 5,000
 * @param partition length of the partition
 */
public record Halves(
    @ScriptOption(value = "200", says = "Nodes in the network") int nodes,
    long seed,
    @ScriptOption(value = "120m", says = "Length of the partition") Duration partition)
    implements Script {

  private static final int BOOTSTRAPS = 3;
  private static final Duration CUT_AT = Duration.ofSeconds(60);
  private static final Duration DEAD_BEFORE_HEALING = Duration.ofSeconds(30);
  private static final Duration MAX = Duration.ofSeconds(60);

  public Halves {
    Ranges.within("nodes", nodes, 10, 5_000);
    Ranges.within("partition", partition, Duration.ofMinutes(1), Duration.ofHours(24));
  }

  @Override
  public ScriptReport run(Sabotage sabotage, ProgressBar progress) {
    Cast cast =
        new Crowd(seed, sabotage)
            .passing(BOOTSTRAPS)
            .honest(nodes - BOOTSTRAPS)
            .cast(command(), Duration.ofMinutes(15));
    Stage stage = new Stage("halves", cast, BOOTSTRAPS, sabotage, progress);
    Network network = stage.network();
    List<SimNode> all = network.nodes();
    List<SimNode> stay = all.subList(BOOTSTRAPS, nodes);
    boolean[] east = network.geometry().halves();
    Duration healed = CUT_AT.plus(partition);
    Duration end = healed.plus(MAX);

    // Only the dead bootstrap nodes refuse connections; silent peers are on the other side.
    int[] removed = new int[1];
    network
        .trace()
        .listen((event, node) -> {
          if (event instanceof NodeEvent.PeerRemoved(var peer, var reason)) {
            removed[0] += network.nodeOf(peer).filter(stay::contains).isPresent() ? 1 : 0;
          }
        });
    stage.join(all, Duration.ZERO, Duration.ofSeconds(10));
    stage.at(CUT_AT, network::cut);
    stage.at(
        healed.minus(DEAD_BEFORE_HEALING), () -> all.subList(0, BOOTSTRAPS).forEach(stage::crash));
    stage.at(
        healed,
        () -> {
          stage.figure("links across before healing", Graph.across(network, east));
          stage.figure("rows removed while cut", removed[0]);
          network.heal();
          stage.submit(stay.stream().filter(node -> east[node.index()]).toList());
          stage.submit(stay.stream().filter(node -> !east[node.index()]).toList());
        });
    stage.runUntil(healed, end);
    boolean connected = false;
    boolean delivered = false;
    for (Duration now = healed; now.compareTo(end) < 0 && !(connected && delivered); ) {
      now = now.plusMillis(100);
      stage.runUntil(now, end);
      if (!connected && Graph.of(network).isConnected(stay)) {
        connected = true;
        stage.figure("ms until connected", stage.msSince(healed));
      }
      if (!delivered && network.ledger().isComplete(2)) {
        delivered = true;
        stage.figure("ms until delivered to all", stage.msSince(healed));
      }
    }
    stage.figure("links across at the end", Graph.across(network, east));
    stage.figure("coverage", network.ledger().coverage());
    if (!connected || !delivered) {
      throw stage.broken("two networks " + MAX.toSeconds() + " s after healing");
    }
    return stage.report();
  }
}
