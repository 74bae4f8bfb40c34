package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Change;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A pruned copy does not stall an outbox, and a damaged one is repaired. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class MissingCopiesTest {

  @Test
  void acknowledgementMayLeaveAfterItsCopyWasPrunedAndSavedAgain() {
    Script.check(script -> {
      World world = script.lifetime.world;
      Node sender = script.start();
      Node holder = script.start();
      Tracked tracked = script.submit(sender, 1).getFirst();
      script.pass(Script.EXCHANGE);
      script.importHistory(125, holder);
      world.simulation.runUntil(() -> world.holdings.wasPruned(holder, tracked), Script.EXCHANGE);
      holder.running().orElseThrow().store.save(new Change.Keep(tracked.transaction, sender.id));
      world.simulation.run(Duration.ofMillis(10));

      world.ledger.acknowledged(holder, sender, tracked.id());
    });
  }

  @Test
  void meteredNodeWaitsForNoPeerWhoseLinkItCloses() {
    Script.check(
        Scenario.small(true, 0).with(Mode.METERED_LINE),
        script -> {
          Node first = script.start();
          Node second = script.start();
          Node metered = script.start();
          for (Node silent : List.of(first, second)) {
            script.connectOnly(first, second);
            script.submit(metered, 1);
            script.stop(metered);
            script.connectAll();
            // The outbox now checks its entries at the very moment at which a link is closed.
            script.lifetime.world.start(metered);
            script.pass(Duration.ofMillis(30));
            script.lifetime.faults.move(List.of(silent), 1);
            script.pass(Script.EXCHANGE);
            script.connectAll();
          }

          script.expectEmptyOutbox(metered);
        });
  }

  @Test
  void backlogWaitsOnlyOnceForAMemberThatHasPrunedIt() {
    Script.check(
        Scenario.small(true, 1),
        script -> {
          Node hub = script.start();
          Node branch = script.start();
          script.start();
          // The branch stops before it asks the other one for its copies.
          script.submit(branch, 50, Duration.ofMillis(10));
          script.pass(Duration.ofSeconds(1));
          script.stop(branch);
          script.submit(hub, 130);
          script.restart(branch);
          script.pass(Duration.ofSeconds(100));
          script.expectEmptyOutbox(branch);
        });
  }

  @Test
  void waitForAPrunedCopyEndsAfterTheClockWasSetBack() {
    Script.check(
        Scenario.small(true, 1),
        script -> {
          Node hub = script.start();
          Node branch = script.start();
          script.start();
          script.submit(branch, 1);
          script.pass(Duration.ofMillis(1_500));
          script.stop(branch);
          script.submit(hub, 150);
          script.restartWithClock(branch, Duration.ofDays(-1));
          script.pass(Duration.ofSeconds(100));
          script.expectEmptyOutbox(branch);
        });
  }

  @Test
  void largeBodyThatWaitsBehindOthersOnAThinLineIsNotGivenUp() {
    Script.check(
        Scenario.small(true, 1).with(Mode.THIN_LINE).with(Mode.LARGE_BODIES),
        script -> {
          Node hub = script.start();
          script.start();
          Node branch = script.start();
          script.stop(branch);
          IntStream.range(0, 4).forEach(_ -> script.submitLarge(hub));
          // These make the large ones old, so that only the log offers them.
          script.submit(hub, 100);

          // The closing audit requires all of them, and no gap.
          script.restart(branch);
          script.pass(Script.EVICTION.multipliedBy(3));
        });
  }

  @Test
  void peerRepairsATransactionThatOnlyItsDiskRemembers() {
    Script.check(script -> {
      Node sender = script.startWithRetention(4);
      Node keeper = script.startWithRetention(4);
      Tracked oldest = script.submit(sender, 200).getFirst();
      script.pass(Script.EXCHANGE);
      // The closing audit requires the repair.
      script.damage(keeper, oldest);
    });
  }

  @Test
  void memberThatIsLinkedOnlyBrieflyRepairsOldDamage() {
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
          // The hub asks this member in vain, until it pauses for a minute between its requests.
          script.start();
          script.pass(Duration.ofSeconds(65));
          assertThat(hub.holds(damaged.id())).isFalse();

          script.restart(branch);
          script.pass(Duration.ofSeconds(5));
          script.stop(branch);

          assertThat(hub.holds(damaged.id())).as("whether it is repaired").isTrue();
        });
  }
}
