package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The full sets of fixed seeds, of which {@link FaultsTest}, {@link HostileTest}, {@link
 * EclipseTest} and {@link MembershipTest} run only a few.
 */
@Tag("long")
class LongFixedSeedsTest {

  @Test
  void reachesEveryNodeThroughLossCrashesAndPartitions() {
    Runs.forSeeds(
        0,
        30,
        seed -> {
          int nodes = Runs.someNodes(seed);
          Runs.complete(
              Runs.calm(nodes, seed)
                  .withLossPercent(seed % 10)
                  .withCrashes(nodes / 5)
                  .withPartition(Duration.ofSeconds(seed)));
        });
  }

  @Test
  void reachesTheOtherOfTwoNodes() {
    Runs.forSeeds(
        0,
        20,
        seed ->
            Runs.complete(
                Runs.calm(2, seed)
                    .withLossPercent(5.0 * (seed % 4))
                    .withCrashes(seed % 2)
                    .withPartition(Duration.ofMillis(5_000 + 200L * seed))));
  }

  @Test
  void outlivesPeersThatAnnounceAndNeverServe() {
    Runs.forSeeds(
        4,
        10,
        seed -> {
          int nodes = Runs.someNodes(seed);
          Runs.complete(Runs.calm(nodes, seed).withSilent(nodes / 3));
        });
  }

  @Test
  void outlivesPeersThatServeOtherBytesAndBansThem() {
    Runs.forSeeds(
        4,
        10,
        seed -> {
          int nodes = 10 + Runs.someNodes(seed);
          assertThat(Runs.complete(Runs.calm(nodes, seed).withForgers(nodes / 5)).notes())
              .containsKeys("Offended", "Banned");
        });
  }

  @Test
  void keepsAnHonestLinkAgainstSevenNetGroups() {
    Runs.forSeeds(
        1,
        6,
        seed -> {
          int hostileBootstraps = seed % 2 == 0 ? 0 : 2;
          Runs.run(new Eclipse(200, seed, 7, 112, 5, hostileBootstraps, Duration.ofMinutes(2)));
        });
  }

  @Test
  void membershipSurvivesChurnLiesPartitionsAndRestarts() {
    Duration minute = Duration.ofMinutes(1);
    Runs.forSeeds(
        2,
        6,
        seed -> {
          ScriptReport report = Runs.run(new DiscoveryScript(200, seed, Duration.ofSeconds(10)));
          assertThat(report.number("ms until all know 50 others")).isLessThan(10_000);
          Runs.run(new Churn(50, seed, 30, 1, minute));
          Runs.run(new Lies(50, seed, 10, minute));
          Runs.run(new Halves(50, seed, minute));
          Runs.run(new Killed(50, seed, 20, 3, minute));
          Runs.run(new Restart(50, seed, 20));
        });
  }
}
