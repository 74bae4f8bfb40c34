package dev.sorcha.peer.sim.scenario;

import dev.sorcha.peer.core.peers.MembershipConfig;
import dev.sorcha.peer.sim.world.Addresses;
import dev.sorcha.peer.sim.world.Cast;
import dev.sorcha.peer.sim.world.Digest;
import dev.sorcha.peer.sim.world.Participant;
import dev.sorcha.peer.sim.world.ProgressBar;
import dev.sorcha.peer.sim.world.Ranges;
import dev.sorcha.peer.sim.world.Sabotage;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Most nodes are behind NAT: they can dial, but not be dialled or called. Promise: every node
 * receives every transaction.
 *
 * @param nodes 2 to 5,000; the first one can be dialled
 * @param percent of the nodes that are behind NAT
 * @param transactions submitted, one each half second
 */
public record Hidden(
    @ScriptOption(value = "100", says = "Nodes in the network") int nodes,
    long seed,
    @ScriptOption(value = "90", says = "Nodes behind NAT", unit = "PERCENT") int percent,
    @ScriptOption(value = "20", says = "Transactions to submit") int transactions)
    implements Script {

  public Hidden {
    Ranges.within("nodes", nodes, 2, 5_000);
    Ranges.within("percent", percent, 0, 99);
    Ranges.within("transactions", transactions, 1, 10_000);
  }

  @Override
  public ScriptReport run(Sabotage sabotage, ProgressBar progress) {
    Stage stage = new Stage("hidden", cast(), 1, sabotage, progress);
    return stage.spread(transactions);
  }

  private Cast cast() {
    Addresses addresses = new Addresses(new SplittableRandom(Digest.mix(seed)));
    List<Participant> members = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      Participant open = Participant.honest(addresses.inPrivateNetwork());
      members.add(Participant.isAmong(percent, i) ? open.behindNat() : open);
    }
    return new Cast(seed, command(), 0, MembershipConfig.DEFAULT, members);
  }
}
