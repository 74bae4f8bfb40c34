package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.peers.MembershipConfig;
import dev.sorcha.peer.core.reconcile.ReconcileConfig;
import dev.sorcha.peer.sim.world.Addresses;
import dev.sorcha.peer.sim.world.Cast;
import dev.sorcha.peer.sim.world.Participant;
import dev.sorcha.peer.sim.world.Sabotage;
import dev.sorcha.peer.sim.world.SimNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * One of four nodes is away while the others go on. Nodes keep 400 IDs in memory and compare 32 in
 * a round. The simulated store fails the run if a node saves a transaction twice.
 */
@Tag("system")
final class LongAbsenceTest {

  private static final int REMEMBERED = 400;
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration SETTLES = Duration.ofSeconds(60);

  private static final Sabotage SMALL_LIMITS =
      new Sabotage() {
        @Override
        public GossipConfig configured(GossipConfig defaults) {
          return defaults.withSeenCapacity(REMEMBERED).withPoolBytes(0);
        }

        @Override
        public ReconcileConfig configured(ReconcileConfig defaults) {
          return defaults.withWindow(32);
        }
      };

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 2", "false, 3", "true, 4"})
  void nodeThatMissedLittleCatchesUpAndRepeatsNothing(boolean isArchive, long seed) {
    Stage stage = stage(isArchive, seed);

    absence(stage, REMEMBERED, 150);

    assertThat(stage.network().ledger().coverage()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 2", "false, 3", "true, 4"})
  void nodeThatMissedMoreThanFitsInMemoryGetsEverythingOnce(boolean isArchive, long seed) {
    Stage stage = stage(isArchive, seed);

    absence(stage, 100, 2 * REMEMBERED);

    assertThat(delivered(stage, stage.node(3))).isEqualTo(100 + 2 * REMEMBERED);
    assertThat(delivered(stage, stage.node(0))).isEqualTo(100 + 2 * REMEMBERED);
  }

  @Test
  void withoutTheLogItGetsOnlyAPart() {
    Stage stage = stage(false, 1);
    stage.network().lose(frame -> frame instanceof Frame.History);

    absence(stage, 100, 2 * REMEMBERED);

    assertThat(delivered(stage, stage.node(3))).isLessThan(100 + REMEMBERED);
  }

  @Test
  void nodeThatJoinedMeanwhileGetsEverythingOnce() {
    Stage stage = stage(false, 5, 5);

    absence(stage, 100, 2 * REMEMBERED);

    assertThat(delivered(stage, stage.node(4))).isEqualTo(100 + 2 * REMEMBERED);
  }

  /**
   * The fourth node leaves and returns. A fifth one, if there is one, joins shortly before that.
   */
  private static void absence(Stage stage, int before, int meanwhile) {
    List<SimNode> all = stage.network().nodes().subList(0, 4);
    stage.join(all, Duration.ofNanos(1), Duration.ofSeconds(1));
    passes(stage, Duration.ofSeconds(20));
    submit(stage, all, before);
    passes(stage, Duration.ofSeconds(20));
    stage.crash(all.getLast());
    passes(stage, SETTLES);
    submit(stage, all.subList(0, 3), meanwhile);
    passes(stage, Duration.ofSeconds(5));
    if (stage.network().nodes().size() > all.size()) {
      stage.start(stage.node(4));
      passes(stage, SETTLES);
    }
    stage.start(all.getLast());
    passes(stage, SETTLES);
  }

  private static void submit(Stage stage, List<SimNode> at, int count) {
    for (int i = 0; i < count; i++) {
      stage.at(now(stage).plusNanos(1), () -> stage.submit(at));
      passes(stage, PAUSE);
    }
  }

  private static void passes(Stage stage, Duration time) {
    Duration until = now(stage).plus(time);
    stage.runUntil(until, until);
  }

  private static Duration now(Stage stage) {
    return Duration.ofNanos(stage.network().agenda().nowNanos());
  }

  private static int delivered(Stage stage, SimNode node) {
    return stage.network().ledger().latenciesNanos(List.of(node), 0, Long.MAX_VALUE).length;
  }

  private static Stage stage(boolean isArchive, long seed) {
    return stage(isArchive, seed, 4);
  }

  private static Stage stage(boolean isArchive, long seed, int nodes) {
    Addresses addresses = new Addresses(new SplittableRandom(seed));
    List<Participant> members = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      members.add(Participant.honest(addresses.inPrivateNetwork()));
    }
    members.add(
        Participant.honest(addresses.inPrivateNetwork())
            .with(HistoryConfig.DEFAULT.withServes(isArchive).withWantsFullHistory(isArchive)));
    while (members.size() < nodes) {
      members.add(Participant.honest(addresses.inPrivateNetwork()));
    }
    Cast cast = new Cast(seed, "long absence", 0, MembershipConfig.DEFAULT, members);
    return Stage.small("absence", cast, SMALL_LIMITS, Runs.silent());
  }
}
