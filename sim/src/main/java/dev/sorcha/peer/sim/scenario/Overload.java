package dev.sorcha.peer.sim.scenario;

import dev.sorcha.peer.sim.world.Cast;
import dev.sorcha.peer.sim.world.Network;
import dev.sorcha.peer.sim.world.ProgressBar;
import dev.sorcha.peer.sim.world.Ranges;
import dev.sorcha.peer.sim.world.Sabotage;
import java.time.Duration;

/**
 * For a while, applications submit more than the nodes can process. Promise: all transactions are
 * everywhere soon after the nodes could have processed them. This requires that nodes do not waste
 * time on repeated requests for late bodies.
 *
 * @param nodes 2 to 1,000
 * @param carries bodies per second that a node can process
 * @param rate transactions per second, all nodes together
 * @param time length of the overload
 */
public record Overload(
    @ScriptOption(value = "20", says = "Nodes in the network") int nodes,
    long seed,
    @ScriptOption(value = "200", says = "Bodies per second that a node can process") int carries,
    @ScriptOption(value = "400", says = "Transactions per second, all nodes together") int rate,
    @ScriptOption(value = "10s", says = "Length of the overload", option = "for") Duration time)
    implements Script {

  private static final Duration BEGINS_AT = Duration.ofSeconds(40);

  public Overload {
    Ranges.within("nodes", nodes, 2, 1_000);
    Ranges.within("carries", carries, 1, 100_000);
    Ranges.within("rate", rate, 1, 100_000);
    Ranges.within("for", time, Duration.ofSeconds(1), Duration.ofMinutes(10));
  }

  @Override
  public ScriptReport run(Sabotage sabotage, ProgressBar progress) {
    Cast cast = Apart.cast(nodes, seed, command());
    Stage stage = new Stage("overload", cast, 1, sabotage, progress);
    Network network = stage.network();
    stage.join(network.nodes(), Duration.ZERO, Duration.ofSeconds(5));
    long transactions = rate * time.toMillis() / 1_000;
    Duration between = time.dividedBy(transactions);
    stage.at(BEGINS_AT, () -> network.limit(Duration.ofSeconds(1).dividedBy(carries)));
    for (int i = 0; i < transactions; i++) {
      Duration at = BEGINS_AT.plus(between.multipliedBy(i)).plusNanos(1);
      stage.at(at, () -> stage.submit(network.nodes()));
    }
    Duration min = Duration.ofSeconds(transactions).dividedBy(carries);
    Duration end = BEGINS_AT.plus(min.multipliedBy(10)).plusSeconds(60);
    stage.runUntil(BEGINS_AT, end);
    long before = network.traffic().bodies();
    stage.runUntil(BEGINS_AT.plus(time), end);
    boolean delivered = stage.isDeliveredBy(end);
    double took = stage.msSince(BEGINS_AT);
    stage.figure("times as long as it takes at least", rounded(took / min.toMillis()));
    long bodies = network.traffic().bodies() - before;
    stage.figure("bodies per node", rounded((double) bodies / transactions / (nodes - 1)));
    long[] latencies = network.ledger().latenciesNanos();
    stage.figure("ms, p50", latencies.length == 0 ? 0 : latencies[latencies.length / 2] / 1e6);
    return stage.conclude(delivered);
  }

  private static double rounded(double figure) {
    return Math.round(figure * 100) / 100.0;
  }
}
