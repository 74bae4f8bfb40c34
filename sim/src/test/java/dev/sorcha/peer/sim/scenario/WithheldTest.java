package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.link.LinkConfig;
import dev.sorcha.peer.core.reconcile.ReconcileConfig;
import dev.sorcha.peer.sim.hostile.Withholder;
import dev.sorcha.peer.sim.world.Cast;
import dev.sorcha.peer.sim.world.Sabotage;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three honest nodes live among seven that withhold everything. There is no full mesh, and each
 * dials only the hostile bootstrap node and one other, so most seeds cut an honest node off.
 */
@Tag("system")
final class WithheldTest {

  private static final int SEEDS = 10;
  private static final Duration SUBMISSION = Duration.ofSeconds(10);

  /**
   * Time for 25 visits by each node. Those of a surrounded node and of the other two honest ones
   * all miss with a probability of about (3/4)^25 * (7/8)^50, or one in a million.
   */
  private static final Duration DEADLINE = Duration.ofMinutes(15);

  @Test
  void auditConnectionsFindAWithheldTransactionWithEverySeed() {
    assertThat(seedsWithoutDelivery(ReconcileConfig.DEFAULT)).isEmpty();
  }

  @Test
  void withheldTransactionStaysMissingWithoutAuditConnections() {
    ReconcileConfig withoutAudits = ReconcileConfig.DEFAULT.withVisitInterval(Duration.ZERO);

    assertThat(seedsWithoutDelivery(withoutAudits).findFirst()).isPresent();
  }

  private static IntStream seedsWithoutDelivery(ReconcileConfig reconcile) {
    return IntStream.rangeClosed(1, SEEDS).filter(seed -> !isDelivered(seed, reconcile));
  }

  private static boolean isDelivered(int seed, ReconcileConfig reconcile) {
    Sabotage sparse =
        new Sabotage() {
          @Override
          public LinkConfig configured(LinkConfig defaults) {
            return defaults.withLinkAllUpTo(0).withLinkAllAtRestUpTo(0).withOutbound(2);
          }

          @Override
          public ReconcileConfig configured(ReconcileConfig defaults) {
            return reconcile;
          }
        };
    Cast cast =
        new Crowd(seed, sparse)
            .hostile(7, Withholder.maker())
            .honest(3)
            .cast("WithheldTest", Duration.ofMinutes(15));
    Stage stage = Stage.small("withheld", cast, sparse, Runs.silent());
    stage.join(stage.network().nodes(), Duration.ZERO, Duration.ofSeconds(1));
    stage.at(SUBMISSION, () -> stage.submit(stage.honestUp()));
    stage.runUntil(SUBMISSION, DEADLINE);
    return stage.isDeliveredBy(DEADLINE);
  }
}
