package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.reconcile.ReconcileConfig;
import dev.sorcha.peer.sim.world.ProgressBar;
import dev.sorcha.peer.sim.world.Sabotage;
import dev.sorcha.peer.sim.world.SimulationFailure;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Some honest nodes are linked only to nodes that withhold everything. */
@Tag("system")
final class WithheldTest {

  /**
   * In five minutes a node visits nine random peers, so a surrounded one finds an honest peer with
   * only about half of all seeds. A change of the core's random draws may therefore need another
   * seed; the second test shows that it has a surrounded node.
   */
  private static final Script WITHHELD = new Withheld(120, 4, 90, 3, Duration.ofMinutes(5));

  @Test
  void auditConnectionsFindWithheldTransactions() {
    WITHHELD.run(Sabotage.NONE, ProgressBar.silent());
  }

  @Test
  void withheldTransactionsStayMissingWithoutAuditConnections() {
    Sabotage staysAtHome =
        new Sabotage() {
          @Override
          public ReconcileConfig configured(ReconcileConfig defaults) {
            return defaults.withVisitInterval(Duration.ZERO);
          }
        };

    assertThatThrownBy(() -> WITHHELD.run(staysAtHome, ProgressBar.silent()))
        .isInstanceOf(SimulationFailure.class)
        .hasMessageContaining("deliveries are missing");
  }
}
