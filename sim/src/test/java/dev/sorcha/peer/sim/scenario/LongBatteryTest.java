package dev.sorcha.peer.sim.scenario;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mixes of faults, for which {@code ./verify --long} draws new seeds. */
@Tag("long")
class LongBatteryTest {

  @Test
  @Tag("random")
  void reachesEveryNodeThroughLossCrashesAndPartitions() {
    Runs.forRandomSeeds(
        1_000,
        1_001,
        seed -> {
          int nodes = Runs.someNodes(seed);
          Runs.complete(
              Runs.calm(nodes, seed)
                  .withTransactions(10)
                  .withLossPercent(seed % 10)
                  .withCrashes(nodes / 4)
                  .withPartition(Duration.ofSeconds(seed % 90)));
        });
  }

  /**
   * Without crashes, because two liars may acknowledge a transaction that no other node has. If its
   * origin then crashes, the transaction is lost.
   */
  @Test
  @Tag("random")
  void reachesEveryNodeThroughLossPartitionsAndLiars() {
    Runs.forRandomSeeds(
        1_000,
        1_001,
        seed -> {
          int nodes = Runs.someNodes(seed);
          Runs.complete(
              Runs.calm(nodes, seed)
                  .withTransactions(10)
                  .withLossPercent(seed % 10)
                  .withPartition(Duration.ofSeconds(seed % 3 == 0 ? seed % 90 : 0))
                  .withSilent(nodes / 8)
                  .withForgers(nodes / 8));
        });
  }

  @Test
  @Tag("random")
  void reachesEveryNodeInSmallNetworks() {
    Runs.forRandomSeeds(
        1_000,
        1_001,
        seed -> {
          Runs.complete(
              Runs.calm(2 + seed % 5, seed)
                  .withLossPercent(seed % 20)
                  .withCrashes(seed % 2)
                  .withPartition(Duration.ofMillis(4_000 + seed % 3_000)));
        });
  }

  @Test
  @Tag("random")
  void outlivesAMajorityOfPeersThatNeverServe() {
    Runs.forRandomSeeds(
        1_000,
        1_001,
        seed -> {
          int nodes = Runs.someNodes(seed);
          Runs.complete(Runs.calm(nodes, seed).withTransactions(10).withSilent(nodes / 2));
        });
  }

  @Test
  @Tag("random")
  void longPartitionsOfLargeNetworksHeal() {
    Runs.forRandomSeeds(
        1_000,
        1_001,
        seed -> {
          Runs.complete(
              Runs.calm(100 + 10 * (seed % 20), seed)
                  .withTransactions(10)
                  .withLossPercent(1)
                  .withCrashes(5)
                  .withPartition(Duration.ofSeconds(60 + 20L * (seed % 20))));
        });
  }

  @Test
  void reachesAThousandNodes() {
    Runs.complete(
        Runs.calm(1_000, 7)
            .withLossPercent(2)
            .withCrashes(50)
            .withPartition(Duration.ofSeconds(30)));
  }
}
