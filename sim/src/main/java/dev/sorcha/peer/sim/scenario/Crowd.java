package dev.sorcha.peer.sim.scenario;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.peers.MembershipConfig;
import dev.sorcha.peer.sim.world.Addresses;
import dev.sorcha.peer.sim.world.Cast;
import dev.sorcha.peer.sim.world.Digest;
import dev.sorcha.peer.sim.world.Participant;
import dev.sorcha.peer.sim.world.Party;
import dev.sorcha.peer.sim.world.Sabotage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** Collects the members of a network on the Internet. */
final class Crowd {

  private final long seed;
  private final Sabotage sabotage;
  private final Addresses addresses;
  private final List<Participant> members = new ArrayList<>();

  Crowd(long seed, Sabotage sabotage) {
    this.seed = seed;
    this.sabotage = sabotage;
    addresses = new Addresses(new SplittableRandom(Digest.mix(seed)));
  }

  private PeerAddress place(Supplier<PeerAddress> onTheInternet) {
    return sabotage.hidesNetGroups() ? addresses.inPrivateNetwork() : onTheInternet.get();
  }

  /**
   * Adds honest nodes. Every second one has a configured host. The others learn their address only
   * by dialling themselves, so that both ways are simulated.
   */
  Crowd honest(int number) {
    for (int i = 0; i < number; i++) {
      Participant member = Participant.honest(place(addresses::onTheInternet));
      members.add(members.size() % 2 == 0 ? member : member.withHostSaid());
    }
    return this;
  }

  /** Adds honest nodes that need not receive every transaction. */
  Crowd passing(int number) {
    int first = members.size();
    honest(number);
    members.subList(first, members.size()).replaceAll(Participant::passing);
    return this;
  }

  /** Adds hostile nodes in the networks of honest ones. */
  Crowd hostile(int number, Party.Maker party) {
    for (int i = 0; i < number; i++) {
      members.add(Participant.hostile(place(addresses::onTheInternet), party));
    }
    return this;
  }

  /** Adds hostile nodes, spread evenly over some networks of the attacker. */
  Crowd hostileWithin(int networks, int number, Party.Maker party) {
    for (int i = 0; i < number; i++) {
      int network = i % networks;
      members.add(Participant.hostile(place(() -> addresses.ofAttacker(network)), party));
    }
    return this;
  }

  /**
   * The complete network.
   *
   * @param refresh see {@link MembershipConfig#refreshInterval}
   */
  Cast cast(String command, Duration refresh) {
    MembershipConfig membership = MembershipConfig.DEFAULT.withRefreshInterval(refresh);
    return new Cast(seed, command, 0, membership, members);
  }
}
