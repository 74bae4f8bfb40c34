package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A new member gets what its neighbours store, also if the first log that it reads lacks some. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class NewMemberTest {
  @Test
  void getsWhatOnlyItsSecondNeighbourHasKept() {
    Script.check(
        Scenario.small(true, 2),
        script -> {
          Node small = script.start();
          Node large = script.startWithRetention(4);
          Tracked oldest = script.submit(large, 140).getFirst();
          script.pass(Script.EXCHANGE);
          Node newcomer = script.startBehind(small);
          // The traffic makes the first hub pass on a fresh cursor in the log of the second.
          script.submit(large, 4, Script.EXCHANGE);
          newcomer.onlyHub = null;
          script.pass(Duration.ofMinutes(1));
          assertThat(script.lifetime.world.network.areLinked(newcomer, large, Script.EXCHANGE))
              .isTrue();

          assertThat(newcomer.history.hasStanding(oldest)).as("whether it has the oldest").isTrue();
        });
  }

  @Test
  void getsWhatItsHubRepairsAfterTheFirstRead() {
    Script.check(
        Scenario.small(true, 1),
        script -> {
          Node hub = script.startWithRetention(4);
          Node branch = script.startWithRetention(4);
          Tracked damaged = script.submit(branch, 140).get(5);
          script.pass(Script.EXCHANGE);
          script.stop(branch);
          script.stop(hub);
          script.damage(hub, damaged);
          script.restart(hub);
          script.pass(Script.EXCHANGE);
          Node newcomer = script.startArchive();
          script.pass(Script.EXCHANGE);
          assertThat(unservedAt(newcomer)).isOne();
          script.restart(branch);
          script.pass(Duration.ofMinutes(1));

          assertThat(List.of(hub, newcomer)).allMatch(it -> it.holds(damaged.id()));
          assertThat(unservedAt(newcomer)).isZero();
        });
  }

  @Test
  void showsWhatAnAbsentHubCouldNotServeUntilAnotherMemberSuppliesIt() {
    Script.check(
        Scenario.small(true, 2),
        script -> {
          Node hub = script.startWithRetention(4);
          Node other = script.startWithRetention(4);
          Tracked damaged = script.submit(other, 140).get(5);
          script.pass(Script.EXCHANGE);
          script.stop(other);
          script.stop(hub);
          script.damage(hub, damaged);
          script.restart(hub);
          script.pass(Script.EXCHANGE);
          Node newcomer = script.startArchive();
          script.pass(Script.EXCHANGE);
          script.stop(hub);
          script.restart(newcomer);
          assertThat(unservedAt(newcomer)).isOne();

          script.restart(other);
          script.pass(Duration.ofMinutes(1));

          assertThat(newcomer.holds(damaged.id())).isTrue();
          assertThat(unservedAt(newcomer)).isZero();
          script.restart(newcomer);
          assertThat(unservedAt(newcomer)).isZero();
        });
  }

  private static long unservedAt(Node node) {
    return node.running().orElseThrow().catchingUp().unservedTotal();
  }
}
