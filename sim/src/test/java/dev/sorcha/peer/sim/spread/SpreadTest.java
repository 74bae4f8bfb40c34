package dev.sorcha.peer.sim.spread;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.sim.scenario.Runs;
import dev.sorcha.peer.sim.spread.SpreadScenario.Kind;
import dev.sorcha.peer.sim.spread.SpreadScenario.Links;
import dev.sorcha.peer.sim.spread.SpreadScenario.Protocol;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class SpreadTest {

  private static SpreadReport run(
      Kind kind, Protocol protocol, Links links, int nodes, int transactions, int warmup) {
    return new SpreadScenario(kind, protocol, links, nodes, 7, transactions, warmup, 1_024, 0)
        .run(Runs.silent());
  }

  @Test
  @Tag("system")
  void needsLessThanHalfTheBodiesOfGossipsubOnTheSameLinks() {
    SpreadReport ours = run(Kind.SPREAD, Protocol.OURS, Links.NEAR, 300, 10, 32);
    SpreadReport gossipsub = run(Kind.SPREAD, Protocol.GOSSIPSUB, Links.NEAR, 300, 10, 0);

    assertThat(ours.coverage()).isEqualTo(1);
    assertThat(gossipsub.coverage()).isEqualTo(1);
    // The saving costs at most a tenth in latency.
    assertThat(ours.latencies().p99()).isLessThan(1.1 * gossipsub.latencies().p99());
    assertThat(ours.payloadCopies()).isLessThan(gossipsub.payloadCopies() / 2);
  }

  @Test
  void infectAndDieMissesNodesUnlikeTheOriginalProtocol() {
    assertThat(run(Kind.SPREAD, Protocol.PUSH3, Links.RANDOM, 1_000, 10, 0).coverage())
        .isBetween(0.90, 0.97);
    assertThat(run(Kind.SPREAD, Protocol.SEED, Links.RANDOM, 1_000, 10, 0).coverage()).isEqualTo(1);
  }

  @Test
  void smallNetworkNeedsOneHop() {
    for (int nodes = 2; nodes <= 12; nodes++) {
      SpreadReport report = run(Kind.SPREAD, Protocol.OURS, Links.NEAR, nodes, 5, 2);

      assertThat(report.coverage()).isEqualTo(1);
      assertThat(report.latencies().last()).isLessThan(77);
      assertThat(report.payloadCopies()).isLessThan(1);
    }
  }

  @Test
  void reachesAllLivingNodesWithAFifthDead() {
    SpreadReport report = run(Kind.DEAD, Protocol.OURS, Links.NEAR, 300, 3, 16);
    assertThat(report.coverage()).isEqualTo(1);
    assertThat(report.latencies().last()).isLessThan(1_000);
  }

  @Test
  void reachesAllHonestNodesWithThreeOfTenSilent() {
    SpreadReport ours = run(Kind.SILENT, Protocol.OURS, Links.NEAR, 300, 3, 0);
    assertThat(ours.coverage()).isEqualTo(1);
    assertThat(ours.latencies().last()).isLessThan(2_500);
    // A node that asks only the first announcer is not reached.
    SpreadReport seed = run(Kind.SILENT, Protocol.SEED, Links.NEAR, 300, 3, 0);
    assertThat(seed.coverage()).isLessThan(0.9);
  }

  /**
   * Their one honest peer has the transaction. Nine other peers announce it, too, but never serve.
   */
  @Test
  void reachesBesiegedNodes() {
    // Larger than the bodies that are pushed to all neighbours.
    SpreadReport report =
        new SpreadScenario(Kind.SIEGE, Protocol.OURS, Links.NEAR, 150, 7, 5, 0, 8 << 10, 0)
            .run(Runs.silent());
    assertThat(report.coverage()).isEqualTo(1);
    assertThat(report.latencies().last()).isBetween(150.0, 1_000.0);
  }

  @Test
  @Tag("system")
  void reachesNodesBehindNatNearlyAsSoon() {
    SpreadReport open = run(Kind.SPREAD, Protocol.OURS, Links.NEAR, 300, 5, 32);
    SpreadReport nat = run(Kind.NAT, Protocol.OURS, Links.NEAR, 300, 5, 32);
    assertThat(nat.coverage()).isEqualTo(1);
    assertThat(nat.latencies().p99()).isLessThan(1.3 * open.latencies().p99());
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    SpreadReport one = run(Kind.SPREAD, Protocol.OURS, Links.NEAR, 60, 5, 5);
    SpreadReport other = run(Kind.SPREAD, Protocol.OURS, Links.NEAR, 60, 5, 5);
    assertThat(other.digest()).isEqualTo(one.digest());
  }

  @Test
  @Tag("long")
  void gossipsubMatchesEarlierSimulation() {
    SpreadReport report = run(Kind.SPREAD, Protocol.GOSSIPSUB, Links.RANDOM, 10_000, 8, 0);
    assertThat(report.latencies().p99()).isBetween(217 * 0.85, 217 * 1.15);
    assertThat(report.payloadCopies()).isBetween(6.97 * 0.85, 6.97 * 1.15);
  }

  @Test
  @Tag("long")
  void reachesThousandNodesInAnEighthOfASecond() {
    SpreadReport report = run(Kind.SPREAD, Protocol.OURS, Links.NEAR, 1_000, 20, 64);
    assertThat(report.coverage()).isEqualTo(1);
    assertThat(report.latencies().p99()).isLessThanOrEqualTo(125);
    assertThat(report.payloadCopies()).isLessThanOrEqualTo(2.9);
  }
}
