package dev.sorcha.peer.core.health;

import static dev.sorcha.peer.core.health.MemberHealth.State.GONE;
import static dev.sorcha.peer.core.health.MemberHealth.State.ONLINE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Inventory;
import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.health.ArchiveAgreement.State;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Two archives compare their inventories, and a third node shows the result. */
final class ArchiveAgreementTest {
  private final World world = new World();

  private final class Archive {
    final PeerId id;
    final ArchiveMatches matches = new ArchiveMatches();
    final List<Inventory> past = new ArrayList<>(List.of(Inventory.EMPTY));
    Optional<NodeSummary.ArchiveContents> said = Optional.empty();

    Archive(int number) {
      id = World.info(number).id();
    }

    void store(long... ids) {
      for (long id : ids) {
        past.add(past.getLast().plus(new TxId(id * id, 0, 0, 0)));
      }
    }

    SharedSummary.Aged summary() {
      var figures = new NodeSummary.Figures(0, 0, 1, 2, 0, 0, Optional.empty());
      var summary =
          new NodeSummary(
              "", "", false, true, world.now, "healthy", List.of(), List.of(), figures, List.of(),
              0, said);
      return new SharedSummary.Aged(
          new SharedSummary(id, 1, summary, List.of(), false), Duration.ZERO, Duration.ZERO);
    }

    void compareWith(Archive other) {
      said =
          Optional.of(
              matches.compare(
                  world.facts().status(),
                  past.getLast(),
                  past::contains,
                  List.of(other.summary()),
                  world.now));
    }

    MemberHealth as(MemberHealth.State state) {
      return MemberHealth.of(id, state, Optional.empty(), Optional.of(summary()), true);
    }
  }

  private final Archive north = new Archive(1);
  private final Archive south = new Archive(2);

  private List<MemberHealth> after(int seconds) {
    world.now = world.now.plusSeconds(seconds);
    north.compareWith(south);
    south.compareWith(north);
    north.compareWith(south);
    return ArchiveAgreement.withProblems(List.of(north.as(ONLINE), south.as(ONLINE)));
  }

  @Test
  void busyArchivesShowTheirLastMatchWithoutAWarning() {
    north.store(1, 2, 3, 4);
    south.store(3, 2, 1);
    assertThat(ArchiveAgreement.of(after(0))).contains(new ArchiveAgreement(State.SAME, 3));

    north.store(5);
    south.store(6);
    List<MemberHealth> members = after(60);

    assertThat(ArchiveAgreement.of(members)).contains(new ArchiveAgreement(State.SAME, 3));
    assertThat(members).noneMatch(MemberHealth::needsAttention);
  }

  @Test
  void idleArchiveThatHasLessGetsTheWarning() {
    north.store(1, 2, 3);
    south.store(2, 3);
    assertThat(ArchiveAgreement.of(after(0))).contains(new ArchiveAgreement(State.UNKNOWN, 0));

    List<MemberHealth> members = after(30);

    assertThat(ArchiveAgreement.of(members)).contains(new ArchiveAgreement(State.DIFFERENT, 0));
    assertThat(members).extracting(MemberHealth::needsAttention).containsExactly(false, true);
    assertThat(ArchiveAgreement.of(List.of(north.as(ONLINE), south.as(GONE)))).isEmpty();
  }

  @Test
  void equalCountsDoNotHideOtherTransactions() {
    north.store(1, 2);
    south.store(1, 3);
    var _ = after(0);

    assertThat(after(30)).allMatch(MemberHealth::needsAttention);
  }
}
