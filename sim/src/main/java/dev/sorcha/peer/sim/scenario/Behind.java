package dev.sorcha.peer.sim.scenario;

import dev.sorcha.peer.sim.world.Network;
import dev.sorcha.peer.sim.world.ProgressBar;
import dev.sorcha.peer.sim.world.Ranges;
import dev.sorcha.peer.sim.world.Sabotage;
import dev.sorcha.peer.sim.world.SimNode;
import java.time.Duration;
import java.util.List;

/**
 * A node joins a network that has accepted transactions for a long time, and still accepts 100 per
 * second. Promise: within a minute the node has everything, and latencies elsewhere stay the same.
 *
 * @param nodes 2 to 1,000, with the late one
 * @param transactions that exist when it joins
 */
public record Behind(
    @ScriptOption(value = "12", says = "Nodes in the network") int nodes,
    long seed,
    @ScriptOption(value = "360000", says = "Transactions that exist when it joins")
        int transactions)
    implements Script {

  private static final Duration JOINS_AT = Duration.ofSeconds(40);
  private static final Duration MAX = Duration.ofSeconds(60);
  private static final Duration BETWEEN = Duration.ofMillis(10);

  /** Period of new submissions, once before and once after the join. */
  private static final Duration GOES_ON = Duration.ofSeconds(5);

  public Behind {
    Ranges.within("nodes", nodes, 2, 1_000);
    Ranges.within("transactions", transactions, 1, 900_000);
  }

  @Override
  public ScriptReport run(Sabotage sabotage, ProgressBar progress) {
    Stage stage = Stage.small("behind", Apart.cast(nodes, seed, command()), sabotage, progress);
    Network network = stage.network();
    List<SimNode> others = network.nodes().subList(0, nodes - 1);
    SimNode late = network.nodes().getLast();
    Duration end = JOINS_AT.plus(MAX);
    stage.at(
        Duration.ofNanos(1),
        () -> {
          for (int i = 0; i < transactions; i++) {
            stage.putOnDisk(others);
          }
        });
    stage.join(others, Duration.ofNanos(2), Duration.ofSeconds(2));
    // The same figures before and after the node joins, for comparison.
    for (Duration from : List.of(JOINS_AT.minus(GOES_ON), JOINS_AT)) {
      for (Duration at = from; at.compareTo(from.plus(GOES_ON)) < 0; at = at.plus(BETWEEN)) {
        stage.at(at.plusNanos(1), () -> stage.submit(others));
      }
    }
    stage.at(JOINS_AT, () -> network.traffic().forgetLinks());
    stage.at(JOINS_AT, () -> stage.start(late));
    stage.runUntil(JOINS_AT.plus(GOES_ON), end);
    boolean delivered = stage.isDeliveredBy(end);
    stage.figure("ms until it has everything", stage.msSince(JOINS_AT));
    stage.figure(
        "ms until the others have what is new, p99, before",
        p99(network, others, JOINS_AT.minus(GOES_ON), JOINS_AT));
    stage.figure(
        "ms until the others have what is new, p99, meanwhile",
        p99(network, others, JOINS_AT, JOINS_AT.plus(GOES_ON)));
    stage.figure("reconciliation on a link, most bytes", network.traffic().maxReconOnALink());
    stage.figure("reconciliation on a link, mean bytes", network.traffic().meanReconOnALink());
    return stage.conclude(delivered);
  }

  static double p99(Network network, List<SimNode> nodes, Duration from, Duration until) {
    long[] latencies = network.ledger().latenciesNanos(nodes, from.toNanos(), until.toNanos());
    return latencies.length == 0
        ? 0
        : Math.round(latencies[(latencies.length - 1) * 99 / 100] / 1e5) / 10.0;
  }
}
