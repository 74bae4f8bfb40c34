package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FaultsTest {

  /** The criterion SC-004 in virtual time, which does not depend on the machine. */
  @Test
  @Tag("system")
  void calmNetworkOfFiftyDeliversWithinHalfASecond() {
    assertThat(Runs.complete(Runs.calm(50, 1)).latencies().p99()).isLessThan(500);
  }

  @Test
  @Tag("system")
  void reachesEveryNodeThroughLossCrashesAndPartitions() {
    runWithFaults(7, 10);
  }

  @Test
  @Tag("long")
  void reachesEveryNodeWithLessLossAndShorterPartitions() {
    runWithFaults(0, 7);
  }

  /** Loss and the length of the partition grow with the seed. */
  private static void runWithFaults(int firstSeed, int endSeed) {
    Runs.forSeeds(
        firstSeed,
        endSeed,
        seed -> {
          int nodes = Runs.someNodes(seed);
          Runs.complete(
              Runs.calm(nodes, seed)
                  .withLossPercent(seed % 10)
                  .withCrashes(nodes / 5)
                  .withPartition(Duration.ofSeconds(3L * seed)));
        });
  }

  /** The longest line takes 73 ms, plus jitter and processing. */
  @Test
  void calmSmallNetworkNeedsOneHopAndOneCopy() {
    for (int nodes : new int[] {2, 7, 12}) {
      SimulationReport report = Runs.complete(Runs.calm(nodes, 7));

      assertThat(report.latencies().last()).isLessThan(77);
      assertThat(report.payloadCopies()).isLessThan(1);
    }
  }

  /** With only two nodes, no other peer can repeat a lost request or announcement. */
  @Test
  void reachesTheOtherOfTwoNodes() {
    Runs.forSeeds(
        0,
        8,
        seed -> {
          Runs.complete(
              Runs.calm(2, seed)
                  .withLossPercent(5.0 * (seed % 4))
                  .withCrashes(seed % 2)
                  .withPartition(Duration.ofMillis(5_000 + 500L * seed)));
        });
  }

  /** When the partition ends, each side has long filled its links with its own peers. */
  @Test
  @Tag("long")
  void longPartitionHeals() {
    Runs.complete(Runs.calm(150, 7).withTransactions(10).withPartition(Duration.ofMinutes(5)));
  }

  @Test
  @Tag("system")
  void survivesTheCrashOfEveryNode() {
    Runs.complete(Runs.calm(20, 3).withCrashes(20));
  }
}
