package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.gossip.PushConfig;
import dev.sorcha.peer.core.reconcile.ReconcileConfig;
import dev.sorcha.peer.sim.world.Sabotage;
import dev.sorcha.peer.sim.world.SimulationFailure;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("system")
class HostileTest {

  /** Grants no credit, because pushed bodies need no request. */
  private static final PushConfig PUSHES_NOTHING =
      new PushConfig(
          0,
          0,
          0,
          0,
          0,
          0,
          0,
          Duration.ZERO,
          Duration.ZERO,
          Duration.ofMillis(500),
          1,
          Duration.ZERO,
          Duration.ZERO,
          PushConfig.DEFAULT.leastPatience());

  @Test
  void outlivesPeersThatAnnounceAndNeverServe() {
    Runs.forSeeds(
        0,
        4,
        seed -> {
          int nodes = Runs.someNodes(seed);
          Runs.complete(Runs.calm(nodes, seed).withSilent(nodes / 3));
        });
  }

  /** Without request timeouts. */
  private static final Sabotage PATIENT =
      new Sabotage() {
        @Override
        public GossipConfig configured(GossipConfig defaults) {
          return defaults
              .withPullTimeout(Duration.ofDays(1))
              .withPush(PUSHES_NOTHING.withLeastPatience(Duration.ofDays(1)));
        }

        // The log reader has timeouts of its own, and would fetch the transactions.
        @Override
        public ReconcileConfig configured(ReconcileConfig defaults) {
          return defaults.withOn(false);
        }
      };

  @Test
  void losesTransactionsWithoutRequestTimeouts() {
    assertThatThrownBy(() -> Runs.run(Runs.calm(30, 1).withSilent(10), PATIENT))
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining("deliveries are missing");
  }

  private static Script sybils(int percent, Duration arrival) {
    return new Sybils(40, 3, percent, arrival, 10, Duration.ofSeconds(60));
  }

  /** The last two have four sybils per honest node, which arrive at once in the second one. */
  @ParameterizedTest
  @CsvSource({"20, PT0S", "30, PT0S", "45, PT0S", "80, PT0S", "80, PT63S"})
  void deliversEverythingDespiteSybils(int percent, Duration arrival) {
    ScriptReport report = Runs.run(sybils(percent, arrival));

    assertThat(report.number("ms, p99")).isLessThan(1_000);
    assertThat(report.notes()).containsKeys("Offended", "Banned");
  }

  @Test
  void sybilsStopTransactionsWithoutRequestTimeouts() {
    assertThatThrownBy(() -> sybils(45, Duration.ZERO).run(PATIENT, Runs.silent()))
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining("deliveries are missing");
  }

  @Test
  void outlivesPeersThatServeOtherBytesAndBansThem() {
    Runs.forSeeds(
        0,
        4,
        seed -> {
          // In a full mesh, no node requests anything from hostile ones.
          int nodes = 10 + Runs.someNodes(seed);
          SimulationReport report = Runs.complete(Runs.calm(nodes, seed).withForgers(nodes / 5));

          // Proves that the attack took place.
          assertThat(report.notes()).containsKeys("Offended", "Banned");
        });
  }

  /** Sixteen announcers can fill every place, so that honest ones come too late. */
  @ParameterizedTest
  @CsvSource({"60, 231", "52, 248", "48, 260", "54, 288", "54, 314", "54, 324"})
  void fetchesFromHonestPeersDespiteManyFalseAnnouncers(int nodes, int seed) {
    Runs.complete(Runs.calm(nodes, seed).withTransactions(10).withSilent(nodes / 3));
  }
}
