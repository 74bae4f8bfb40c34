package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.reconcile.ReconcileConfig;
import dev.sorcha.peer.sim.world.Sabotage;
import dev.sorcha.peer.sim.world.SimulationFailure;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reconciliation finds lost transactions in small networks. */
class ReconcileTest {

  private static final Sabotage WITHOUT =
      new Sabotage() {
        @Override
        public ReconcileConfig configured(ReconcileConfig defaults) {
          return defaults.withOn(false).withVisitInterval(Duration.ZERO);
        }
      };

  @ParameterizedTest
  @ValueSource(ints = {1, 5, 20, 50, 100})
  @Tag("system")
  void lostAnnouncementsOnlyDelayTransactions(int percent) {
    ScriptReport report = Runs.run(new Lost(16, 7, percent, 10));

    assertThat(report.number("coverage")).isEqualTo(1.0);
  }

  /** The control: the same loss without reconciliation. */
  @Test
  void lostTransactionsStayLostWithoutReconciliation() {
    assertThatThrownBy(() -> new Lost(16, 7, 100, 10).run(WITHOUT, Runs.silent()))
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining("deliveries are missing");
  }

  @Test
  @Tag("system")
  void partitionHeals() {
    ScriptReport report = apart(Duration.ofSeconds(30), 2_500, 10);

    assertThat(report.number("ms until all is everywhere")).isLessThan(10_000);
    assertThat(report.number("reconciliation on a link, most bytes")).isLessThan(350_000);
  }

  /** Peers keep only the IDs of these transactions, so each body must come from its origin. */
  @Test
  @Tag("system")
  void partitionHealsAlthoughBodiesWerePruned() {
    Duration minute = Duration.ofMinutes(1);
    Apart apart = new Apart(10, 7, minute.multipliedBy(10), 200, minute, minute);

    assertThat(Runs.run(apart).number("ms until all is everywhere")).isLessThan(60_000);
  }

  /**
   * The control: without reconciliation, a new link announces only the newest 1,000 transactions.
   */
  @Test
  @Tag("system")
  void partitionDoesNotHealWithoutReconciliation() {
    Apart apart =
        new Apart(6, 7, Duration.ofSeconds(60), 2_500, Duration.ofSeconds(60), Duration.ZERO);

    assertThatThrownBy(() -> apart.run(WITHOUT, Runs.silent()))
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining("deliveries are missing");
  }

  /** Finds 3,000 transactions by slices, and 13,000 by the delivery logs of peers. */
  @ParameterizedTest
  @ValueSource(ints = {3_000, 13_000})
  @Tag("system")
  void lateJoinerCatchesUpWithoutSlowingOthers(int missed) {
    ScriptReport report = Runs.run(new Behind(5, 7, missed));

    assertThat(report.number("ms until it has everything")).isLessThan(60_000);
    assertThat(report.number("ms until the others have what is new, p99, meanwhile"))
        .isLessThan(1.5 * report.number("ms until the others have what is new, p99, before"));
  }

  @Test
  @Tag("system")
  void lateNodeGetsHistoryAlthoughAnArchiveCrashes() {
    ScriptReport report = Runs.run(new Archives(6, 7, 5_000));

    assertThat(report.number("coverage")).isEqualTo(1);
    assertThat(report.number("old transactions at nodes that did not ask")).isZero();
    assertThat(report.number("old transactions sent per node that lacked them")).isLessThan(1.1);
    assertThat(report.number("ms until the others have what is new, p99, meanwhile"))
        .isLessThan(1.5 * report.number("ms until the others have what is new, p99, before"));
  }

  @Test
  @Tag("long")
  void reconcilesTenThousandDifferencesWithinSeconds() {
    assertThat(apart(Duration.ofSeconds(30), 10_000, 20).number("ms until all is everywhere"))
        .isLessThan(10_000);
    assertThat(apart(Duration.ofMinutes(10), 10_000, 20).number("ms until all is everywhere"))
        .isLessThan(15_000);
  }

  private static ScriptReport apart(Duration cut, int transactions, int nodes) {
    return Runs.run(new Apart(nodes, 7, cut, transactions, Duration.ofSeconds(60), Duration.ZERO));
  }
}
