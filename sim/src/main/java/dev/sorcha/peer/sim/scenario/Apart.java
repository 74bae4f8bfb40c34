package dev.sorcha.peer.sim.scenario;

import dev.sorcha.peer.core.peers.MembershipConfig;
import dev.sorcha.peer.sim.world.Addresses;
import dev.sorcha.peer.sim.world.Cast;
import dev.sorcha.peer.sim.world.Digest;
import dev.sorcha.peer.sim.world.Network;
import dev.sorcha.peer.sim.world.Participant;
import dev.sorcha.peer.sim.world.ProgressBar;
import dev.sorcha.peer.sim.world.Ranges;
import dev.sorcha.peer.sim.world.Sabotage;
import dev.sorcha.peer.sim.world.SimNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Two halves of a network are partitioned, and each accepts transactions of its own. Promise: some
 * time after healing, every node has every transaction.
 *
 * @param nodes 2 to 5,000, in one private network
 * @param partition length of the partition
 * @param transactions submitted during the partition, alternately on both sides
 * @param within time to deliver everything after healing
 * @param keep age at which nodes drop bodies from peers, as if they suspected no partition; zero
 *     for never
 */
public record Apart(
    @ScriptOption(value = "30", says = "Nodes in the network") int nodes,
    long seed,
    @ScriptOption(value = "30s", says = "Length of the partition") Duration partition,
    @ScriptOption(value = "10000", says = "Transactions during the partition, on both sides")
        int transactions,
    @ScriptOption(value = "60s", says = "Time to deliver everything after healing") Duration within,
    @ScriptOption(value = "0s", says = "Time for which nodes keep bodies from peers; 0 is forever")
        Duration keep)
    implements Script {

  private static final Duration CUT_AT = Duration.ofSeconds(40);

  /** Time for the last transactions to reach all nodes of their side before the partition heals. */
  private static final Duration QUIET = Duration.ofSeconds(2);

  public Apart {
    Ranges.within("nodes", nodes, 2, 5_000);
    Ranges.within("partition", partition, Duration.ofSeconds(5), Duration.ofHours(24));
    Ranges.within("transactions", transactions, 1, 1_000_000);
  }

  @Override
  public ScriptReport run(Sabotage sabotage, ProgressBar progress) {
    Stage stage = Stage.small("apart", cast(nodes, seed, command()), sabotage, progress);
    Network network = stage.network();
    boolean[] east = network.geometry().halves();
    List<SimNode> here = network.nodes().stream().filter(node -> !east[node.index()]).toList();
    List<SimNode> there = network.nodes().stream().filter(node -> east[node.index()]).toList();
    Duration healed = CUT_AT.plus(partition);
    Duration end = healed.plus(within);
    stage.join(network.nodes(), Duration.ZERO, Duration.ofSeconds(5));
    stage.at(CUT_AT, network::cut);
    Duration pause = partition.minus(QUIET).dividedBy(transactions);
    for (int i = 0; i < transactions; i++) {
      List<SimNode> side = i % 2 == 0 ? here : there;
      stage.at(CUT_AT.plus(pause.multipliedBy(i)).plusNanos(1), () -> stage.submit(side));
    }
    if (!keep.isZero()) {
      stage.every(
          keep.dividedBy(60),
          CUT_AT,
          end,
          () -> network.nodes().forEach(node -> node.forgetBodies(keep)));
    }
    stage.at(
        healed,
        () -> {
          network.traffic().forgetLinks();
          network.heal();
        });
    stage.runUntil(healed, end);
    boolean delivered = stage.isDeliveredBy(end);
    stage.figure("ms until all is everywhere", stage.msSince(healed));
    stage.figure("reconciliation on a link, most bytes", network.traffic().maxReconOnALink());
    stage.figure("reconciliation on a link, mean bytes", network.traffic().meanReconOnALink());
    return stage.conclude(delivered);
  }

  /** Honest nodes in one private network. */
  static Cast cast(int nodes, long seed, String command) {
    Addresses addresses = new Addresses(new SplittableRandom(Digest.mix(seed)));
    List<Participant> members = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      members.add(Participant.honest(addresses.inPrivateNetwork()));
    }
    return new Cast(seed, command, 0, MembershipConfig.DEFAULT, members);
  }
}
