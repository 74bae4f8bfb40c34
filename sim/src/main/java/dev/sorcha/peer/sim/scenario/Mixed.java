package dev.sorcha.peer.sim.scenario;

import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.peers.MembershipConfig;
import dev.sorcha.peer.sim.world.Addresses;
import dev.sorcha.peer.sim.world.Cast;
import dev.sorcha.peer.sim.world.Digest;
import dev.sorcha.peer.sim.world.Network;
import dev.sorcha.peer.sim.world.Participant;
import dev.sorcha.peer.sim.world.ProgressBar;
import dev.sorcha.peer.sim.world.Ranges;
import dev.sorcha.peer.sim.world.Sabotage;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Current nodes and legacy peers, both with applications. Promise: every node receives every
 * transaction.
 *
 * @param nodes 2 to 100, because a legacy peer knows no more
 * @param percent of the nodes that are legacy peers
 * @param transactions submitted, one each half second, each at any node
 */
public record Mixed(
    @ScriptOption(value = "100", says = "Nodes in the network") int nodes,
    long seed,
    @ScriptOption(value = "50", says = "Nodes that are legacy peers", unit = "PERCENT") int percent,
    @ScriptOption(value = "20", says = "Transactions to submit") int transactions)
    implements Script {

  public Mixed {
    Ranges.within("nodes", nodes, 2, 100);
    Ranges.within("percent", percent, 0, 99);
    Ranges.within("transactions", transactions, 1, 10_000);
  }

  @Override
  public ScriptReport run(Sabotage sabotage, ProgressBar progress) {
    Stage stage = new Stage("mixed", cast(), 1, sabotage, progress);
    return stage.spread(transactions);
  }

  private Cast cast() {
    Addresses addresses = new Addresses(new SplittableRandom(Digest.mix(seed)));
    List<Participant> members = new ArrayList<>();
    PeerAddress first = addresses.inPrivateNetwork();
    members.add(Participant.honest(first).withHostSaid());
    PeerInfo bootstrap =
        new PeerInfo(
            Network.idOf(seed, 0),
            first.host(),
            first.port(),
            List.of(Transport.GRPC),
            new Capabilities(false, true, GossipConfig.DEFAULT.maxTransactionBytes()));
    for (int i = 1; i < nodes; i++) {
      PeerAddress address = addresses.inPrivateNetwork();
      members.add(
          Participant.isAmong(percent, i)
              ? Participant.legacy(address, LegacyNode.knowing(bootstrap))
              : Participant.honest(address).withHostSaid());
    }
    return new Cast(seed, command(), 0, MembershipConfig.DEFAULT, members);
  }
}
