package dev.sorcha.peer.sim.world;

import dev.sorcha.peer.core.peers.MembershipConfig;
import java.util.List;

/**
 * The members of a network and its fixed conditions.
 *
 * @param seed of all random numbers
 * @param command that repeats the run
 * @param lossPercent lost packets, 0 to 50 percent
 * @param membership configuration of every node's peer table
 * @param members in the order of their numbers
 */
public record Cast(
    long seed,
    String command,
    double lossPercent,
    MembershipConfig membership,
    List<Participant> members) {

  public Cast {
    members = List.copyOf(members);
  }
}
