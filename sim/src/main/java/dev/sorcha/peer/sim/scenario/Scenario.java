package dev.sorcha.peer.sim.scenario;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.peers.MembershipConfig;
import dev.sorcha.peer.sim.hostile.Liar;
import dev.sorcha.peer.sim.world.Addresses;
import dev.sorcha.peer.sim.world.Cast;
import dev.sorcha.peer.sim.world.Digest;
import dev.sorcha.peer.sim.world.Participant;
import dev.sorcha.peer.sim.world.Ranges;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * A network in which transactions spread. Everything else follows from the seed.
 *
 * @param nodes 2 to 65,000
 * @param seed of all random numbers
 * @param transactions submitted, each at a random honest node
 * @param sizeBytes of each transaction, 8 bytes to 10 MiB
 * @param lossPercent lost packets, 0 to 50 percent
 * @param crashes nodes that crash and restart while transactions spread
 * @param partition time without packets between the western and the eastern half, while both sides
 *     submit transactions; zero for never
 * @param silent hostile nodes that announce transactions before they have them, and serve nothing
 * @param forgers hostile nodes that announce likewise, and serve other bytes
 * @param settling from the last start to the first submission, at least 1 s
 */
@RecordBuilder
public record Scenario(
    int nodes,
    long seed,
    int transactions,
    int sizeBytes,
    double lossPercent,
    int crashes,
    Duration partition,
    int silent,
    int forgers,
    Duration settling)
    implements ScenarioBuilder.With {

  /** From the last start to the first submission; peer tables are then near their final size. */
  public static final Duration SETTLING = Duration.ofSeconds(30);

  public Scenario {
    Ranges.within("nodes", nodes, 2, 65_000);
    Ranges.within("transactions", transactions, 1, 1_000_000);
    Ranges.within("size", sizeBytes, 8, 10 << 20);
    Ranges.within("crashes", crashes, 0, nodes);
    Ranges.within("silent", silent, 0, nodes - 1);
    Ranges.within("forgers", forgers, 0, nodes - 1 - silent);
    if (!(lossPercent >= 0 && lossPercent <= 50)) {
      throw new IllegalArgumentException("loss: " + lossPercent + " (expected: 0..50)");
    }
    if (settling.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new IllegalArgumentException("settling: " + settling + " (expected: >= 1s)");
    }
    if (partition.isNegative()) {
      throw new IllegalArgumentException("partition: " + partition + " (expected: >= 0)");
    }
  }

  int hostile() {
    return silent + forgers;
  }

  /**
   * The members. Node 0 is the bootstrap node of all others. Hostile nodes come last. All are in
   * one private network.
   */
  Cast cast() {
    Addresses addresses = new Addresses(new SplittableRandom(Digest.mix(seed)));
    List<Participant> members = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      PeerAddress address = addresses.inPrivateNetwork();
      int fromTheEnd = nodes - 1 - i;
      if (fromTheEnd < silent) {
        members.add(Participant.hostile(address, Liar.thatServe(Liar.Service.SILENCE)));
      } else if (fromTheEnd < hostile()) {
        members.add(Participant.hostile(address, Liar.thatServe(Liar.Service.FORGERY)));
      } else {
        members.add(Participant.honest(address));
      }
    }
    return new Cast(seed, command(), lossPercent, MembershipConfig.DEFAULT, members);
  }

  /** The command that repeats this scenario. */
  String command() {
    StringBuilder command = new StringBuilder("./sorcha-peer simulate");
    command.append(" --nodes ").append(nodes).append(" --seed ").append(seed);
    command.append(" --transactions ").append(transactions).append(" --size ").append(sizeBytes);
    if (lossPercent > 0) {
      command.append(String.format(Locale.ROOT, " --loss %s", lossPercent));
    }
    if (crashes > 0) {
      command.append(" --crashes ").append(crashes);
    }
    if (!partition.isZero()) {
      command.append(" --partition ").append(partition);
    }
    if (silent > 0) {
      command.append(" --silent ").append(silent);
    }
    if (forgers > 0) {
      command.append(" --forgers ").append(forgers);
    }
    if (!settling.equals(SETTLING)) {
      command.append(" --settling ").append(settling);
    }
    return command.toString();
  }
}
