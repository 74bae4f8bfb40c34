package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One seed of each membership scenario, with 200 nodes, or with 50 if every node checks every other
 * one often. {@link LongFixedSeedsTest} and {@link LongMembershipTest} have more.
 */
@Tag("system")
class MembershipTest {

  private static final int NODES = 200;
  private static final int FEWER = 50;

  @Test
  void everyNodeFindsFiftyPeersThroughOneBootstrapNode() {
    ScriptReport report = Runs.run(new DiscoveryScript(NODES, 1, Duration.ofSeconds(10)));

    assertThat(report.number("ms until all know 50 others"))
        .as(report.command())
        .isLessThan(10_000);
  }

  /**
   * The case of one machine or a private network. Without a fix, the last node took minutes to
   * learn of the last peer in two of these runs: no link led there, or the table had no place.
   */
  @Test
  @Tag("long")
  void hundredPrivateNodesKnowEachOtherWithinTenSeconds() {
    LongStream.of(4, 12, 16, 23)
        .parallel()
        .forEach(seed -> {
          Script script = new DiscoveryScript(100, seed, Duration.ofSeconds(10));
          ScriptReport report = script.run(PlantedAttackTest.ONE_NETWORK, Runs.silent());

          assertThat(report.number("ms until all know all others"))
              .as("seed " + seed)
              .isLessThanOrEqualTo(10_000);
        });
  }

  @Test
  void deliversEverythingAndLinksNewNodesDuringChurn() {
    Runs.run(new Churn(FEWER, 1, 30, 1, Duration.ofMinutes(1)));
  }

  /** Six peers have vanished and the applications have stopped, but 49 links work. */
  @Test
  void quietNetworkAfterChurnSuspectsNoPartition() {
    Runs.run(new Churn(FEWER, 1_007, 30, 2, Duration.ofMinutes(1)));
  }

  @Test
  void outlivesLiesAboutPeers() {
    Runs.run(new Lies(FEWER, 1, 10, Duration.ofMinutes(1)));
  }

  @Test
  void partitionHealsWithoutBootstrapNodes() {
    Runs.run(new Halves(FEWER, 1, Duration.ofMinutes(1)));
  }

  @Test
  void forgetsDeadPeersThatLiarsKeepNaming() {
    Runs.run(new Killed(FEWER, 1, 20, 3, Duration.ofMinutes(1)));
  }

  @Test
  void linksAfterRestartWithoutBootstrapNodes() {
    Runs.run(new Restart(FEWER, 1, 20));
  }

  @Test
  void removedMembersLoseAllLinksAndTheOthersNoTransaction() {
    ScriptReport report =
        Runs.run(new MembersScript(40, 3, 8, Duration.ofSeconds(31), Duration.ofSeconds(93)));

    assertThat(report.number("members whose certificate has expired")).isPositive();
    assertThat(report.number("ms until all do after the halves have met, most"))
        .isLessThanOrEqualTo(1_000);
  }

  @Test
  void givesTheSameDigestTwice() {
    Script script = new Churn(20, 3, 30, 1, Duration.ofMinutes(1));

    assertThat(Runs.run(script).digest()).isEqualTo(Runs.run(script).digest());
  }
}
