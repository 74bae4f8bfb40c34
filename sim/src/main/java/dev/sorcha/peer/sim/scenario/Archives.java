package dev.sorcha.peer.sim.scenario;

import dev.sorcha.peer.core.history.HistoryConfig;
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
 * A node joins a network with two archive nodes and wants the whole history. Each archive node
 * lacks a part of it. The first one crashes when it has sent a third.
 *
 * <p>Promises: the late node and both archive nodes end with the whole history. No other node
 * receives any of it, and live transactions stay as fast as before.
 *
 * @param nodes 4 to 1,000, with both archive nodes and the late one
 * @param transactions in the history
 */
public record Archives(
    @ScriptOption(value = "12", says = "Nodes in the network") int nodes,
    long seed,
    @ScriptOption(value = "50000", says = "Old transactions") int transactions)
    implements Script {

  private static final HistoryConfig ARCHIVE =
      HistoryConfig.DEFAULT.withServes(true).withWantsFullHistory(true);

  private static final Duration JOINS_AT = Duration.ofSeconds(40);
  private static final Duration MAX = Duration.ofMinutes(4);
  private static final Duration GOES_ON = Duration.ofSeconds(15);
  private static final Duration BETWEEN = Duration.ofMillis(20);

  /** Time for its neighbours to compare their transactions with a restarted node. */
  private static final Duration RESTARTED = Duration.ofSeconds(15);

  private static final Duration DOWN_FOR = Duration.ofSeconds(20);

  /** Every so many transactions, each archive node lacks one. */
  private static final int LACKED = 10;

  public Archives {
    Ranges.within("nodes", nodes, 4, 1_000);
    Ranges.within("transactions", transactions, 100, 900_000);
  }

  @Override
  public ScriptReport run(Sabotage sabotage, ProgressBar progress) {
    Stage stage = Stage.small("archives", cast(), sabotage, progress);
    Network network = stage.network();
    SimNode late = network.nodes().getLast();
    SimNode first = stage.node(nodes - 3);
    SimNode second = stage.node(nodes - 2);
    List<SimNode> plain = network.nodes().subList(0, nodes - 3);
    List<SimNode> others = network.nodes().subList(0, nodes - 1);
    Duration end = JOINS_AT.plus(MAX);
    stage.at(
        Duration.ofNanos(1),
        () -> {
          for (int i = 0; i < transactions; i++) {
            stage.putOnDisk(
                switch (i % LACKED) {
                  case 0 -> List.of(first);
                  case 1 -> List.of(second);
                  default -> List.of(first, second);
                });
          }
          first.growOld();
          second.growOld();
        });
    stage.join(others, Duration.ofNanos(2), Duration.ofSeconds(2));
    for (Duration from : List.of(JOINS_AT.minus(GOES_ON), JOINS_AT)) {
      for (Duration at = from; at.compareTo(from.plus(GOES_ON)) < 0; at = at.plus(BETWEEN)) {
        stage.at(at.plusNanos(1), () -> stage.submit(plain));
      }
    }
    stage.at(JOINS_AT, () -> stage.start(late));
    stage.runUntil(JOINS_AT, end);
    while (oldOnesAt(network, late) < transactions / 3) {
      Duration next = Duration.ofNanos(network.agenda().nowNanos()).plusMillis(20);
      if (next.compareTo(end) > 0) {
        throw stage.broken("the late node does not receive a third of the history");
      }
      stage.runUntil(next, end);
    }
    stage.crash(first);
    Duration crashedAt = Duration.ofNanos(network.agenda().nowNanos());
    stage.at(crashedAt.plus(DOWN_FOR), () -> stage.start(first));
    stage.runUntil(crashedAt.plus(DOWN_FOR), end);
    boolean delivered = stage.isDeliveredBy(end);
    stage.figure("ms until it has everything", stage.msSince(JOINS_AT));
    // After a restart the node knows only from its disk which transactions are old.
    stage.crash(late);
    stage.start(late);
    stage.runUntil(Duration.ofNanos(network.agenda().nowNanos()).plus(RESTARTED), end);
    long leaked = network.ledger().latenciesNanos(plain, 0, Duration.ofSeconds(1).toNanos()).length;
    stage.figure(
        "ms until the others have what is new, p99, before",
        Behind.p99(network, plain, JOINS_AT.minus(GOES_ON), JOINS_AT));
    stage.figure(
        "ms until the others have what is new, p99, meanwhile",
        Behind.p99(network, plain, JOINS_AT, JOINS_AT.plus(GOES_ON)));
    stage.figure("old transactions at nodes that did not ask", leaked);
    stage.figure(
        "old transactions sent per node that lacked them", sentPerLacking(network, crashedAt));
    return stage.conclude(delivered);
  }

  /**
   * The late node lacks all, and each archive node a tenth. The logs also bring the live
   * transactions from before the late node's start, and those after the crash.
   */
  private double sentPerLacking(Network network, Duration crashedAt) {
    long live =
        (GOES_ON.toMillis() + Math.max(0, JOINS_AT.plus(GOES_ON).minus(crashedAt).toMillis()))
            / BETWEEN.toMillis();
    double lacking = transactions * (1 + 2.0 / LACKED) + live;
    return Math.round(network.traffic().historyBodies() / lacking * 100) / 100.0;
  }

  private static int oldOnesAt(Network network, SimNode node) {
    return network
        .ledger()
        .latenciesNanos(List.of(node), 0, Duration.ofSeconds(1).toNanos())
        .length;
  }

  private Cast cast() {
    Addresses addresses = new Addresses(new SplittableRandom(Digest.mix(seed)));
    List<Participant> members = new ArrayList<>();
    for (int i = 0; i < nodes - 3; i++) {
      members.add(Participant.honest(addresses.inPrivateNetwork()).passing());
    }
    members.add(Participant.honest(addresses.inPrivateNetwork()).with(ARCHIVE));
    members.add(Participant.honest(addresses.inPrivateNetwork()).with(ARCHIVE));
    members.add(
        Participant.honest(addresses.inPrivateNetwork())
            .with(HistoryConfig.DEFAULT.withWantsFullHistory(true)));
    return new Cast(seed, command(), 0, MembershipConfig.DEFAULT, members);
  }
}
