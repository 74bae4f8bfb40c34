package dev.sorcha.peer.sim.scenario;

import java.time.Duration;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The membership scenarios with new seeds, and in their largest networks. */
@Tag("long")
class LongMembershipTest {

  private static final int NODES = 100;

  /** For scenarios in which every node checks every other one often. */
  private static final int FEWER = 50;

  private static void battery(IntFunction<Script> scripts) {
    Runs.forRandomSeeds(1_000, 1_001, seed -> Runs.run(scripts.apply(seed)));
  }

  @Test
  @Tag("random")
  void deliversEverythingAndLinksNewNodesDuringChurn() {
    battery(seed -> new Churn(FEWER, seed, 30, 2, Duration.ofMinutes(1)));
  }

  @Test
  @Tag("random")
  void outlivesLiesAboutPeers() {
    battery(seed -> new Lies(FEWER, seed, 10, Duration.ofMinutes(2)));
  }

  @Test
  @Tag("random")
  void keepsAnHonestLinkAgainstUpToSevenNetGroups() {
    battery(seed -> {
      int groups = seed % 3 == 0 ? 1 : seed % 3 == 1 ? 4 : 7;
      int hostileBootstraps = 2 * (seed % 2);
      return new Eclipse(
          NODES, seed, groups, 32 * groups, 5, hostileBootstraps, Duration.ofMinutes(5));
    });
  }

  @Test
  @Tag("random")
  void partitionHealsWithoutBootstrapNodes() {
    battery(seed -> new Halves(NODES, seed, Duration.ofMinutes(5)));
  }

  @Test
  void removedMembersLoseAllLinksInANetworkOfAThousand() {
    Runs.run(new MembersScript(1_000, 7, 100, Duration.ofSeconds(31), Duration.ofSeconds(93)));
  }

  @Test
  @Tag("random")
  void deliversEverythingDespiteFourSybilsPerNode() {
    battery(seed -> {
      Duration arrival = Duration.ofSeconds(seed % 2 == 0 ? 0 : 65);
      return new Sybils(5 * FEWER, seed, 80, arrival, 20, Duration.ofSeconds(60));
    });
  }

  @Test
  void partitionOfTwoHoursHeals() {
    Runs.forSeeds(1, 3, seed -> Runs.run(new Halves(60, seed, Duration.ofHours(2))));
  }

  @Test
  @Tag("random")
  void forgetsDeadPeersThatLiarsKeepNaming() {
    battery(seed -> new Killed(FEWER, seed, 20, 3, Duration.ofMinutes(1)));
  }

  @Test
  @Tag("random")
  void linksAfterRestartWithoutBootstrapNodes() {
    battery(seed -> new Restart(NODES, seed, 30));
  }

  @Test
  void findsFiftyOthersInANetworkOfAThousand() {
    Runs.run(new DiscoveryScript(1_000, 7, Duration.ofMinutes(1)));
  }

  @Test
  void findsFiftyOthersInANetworkOfTenThousand() {
    Runs.run(new DiscoveryScript(10_000, 7, Duration.ofSeconds(30)));
  }
}
