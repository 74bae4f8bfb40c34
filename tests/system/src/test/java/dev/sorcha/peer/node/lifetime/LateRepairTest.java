package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader gets a record that was damaged when it read the log, and was repaired afterwards. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class LateRepairTest {
  @Test
  void returningMemberGetsItAfterBothSidesHaveRestarted() {
    Script.check(
        Scenario.small(true, 1),
        script -> {
          Node hub = script.startWithRetention(4);
          Node origin = script.startWithRetention(4);
          Node reader = script.startWithRetention(4);
          script.stop(reader);
          Tracked damaged = script.submit(origin, 140).get(5);
          readWhileDamaged(script, origin, hub, reader, damaged);
          assertThat(lostAt(reader)).containsExactly(1L);
          script.stop(reader);
          script.restart(origin);
          script.pass(Duration.ofMinutes(1));
          script.restart(hub);
          script.restart(reader);

          script.awaitAll(reader, List.of(damaged));
          script.lifetime.world.nodes.forEach(script::expectNoRepeat);
          assertThat(lostAt(reader)).isEmpty();
        });
  }

  @Test
  void lossShrinksWithEachRepairAndEndsWithTheLast() {
    Script.check(
        Scenario.small(true, 1),
        script -> {
          Node hub = script.start();
          Node origin = script.start();
          Node reader = script.start();
          script.stop(reader);
          List<Tracked> sales = script.submit(origin, 10);
          readWhileDamaged(script, origin, hub, reader, sales.get(2), sales.get(5));
          assertThat(lostAt(reader)).containsExactly(2L);

          script.importOld(hub, origin, List.of(sales.get(2)));
          script.awaitAll(reader, List.of(sales.get(2)));
          assertThat(lostAt(reader)).containsExactly(1L);

          script.restart(origin);
          script.awaitAll(reader, sales);
          assertThat(lostAt(reader)).isEmpty();
        });
  }

  @Test
  void repairLeavesALossThatAlsoHasPrunedTransactions() {
    Script.check(
        Scenario.small(true, 1),
        script -> {
          Node hub = script.start();
          Node origin = script.startWithRetention(4);
          Node reader = script.start();
          script.stop(reader);
          Tracked damaged = script.submit(origin, 140).get(100);
          readWhileDamaged(script, origin, hub, reader, damaged);
          script.restart(origin);
          script.awaitAll(reader, List.of(damaged));

          assertThat(lostAt(reader)).isNotEmpty();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void archiveNodeWaitsForTheRepairUnlessItsOpenNetworkIsLarge(boolean isLarge) {
    Scenario open = Scenario.small(false, 1);
    Script.check(
        isLarge ? open.with(Mode.ABOVE_MESH_LIMIT) : open,
        script -> {
          Node hub = script.startArchive();
          Node origin = script.startArchive();
          Node reader = script.startArchive();
          script.stop(reader);
          Tracked damaged = script.submit(origin, 300).get(5);
          readWhileDamaged(script, origin, hub, reader, damaged);

          script.importOld(hub, origin, List.of(damaged));
          script.pass(Duration.ofMinutes(1));

          assertThat(hub.holds(damaged.id())).isTrue();
          assertThat(reader.holds(damaged.id())).isEqualTo(!isLarge);
          assertThat(lostAt(reader)).hasSize(isLarge ? 1 : 0);
        });
  }

  @Test
  void leafGetsItFromItsHub() {
    Transcript transcript =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> {
              Node hub = script.start();
              Node origin = script.start();
              Node leaf = script.startLeaf(hub);
              script.stop(leaf);
              script.publish(origin, 3);
              Tracked damaged = script.envelopes().get(1);
              readWhileDamaged(script, origin, hub, leaf, damaged);
              script.restart(leaf);
              script.pass(Script.EXCHANGE);
              script.restart(origin);
              script.awaitAll(leaf, List.of(damaged));
              script.pass(Script.EXCHANGE);

              var application = script.lifetime.world.messaging.readersOf(leaf).getFirst();
              assertThat(application.deliveries.values())
                  .containsExactly("0", "2 after 1 missing", "1 late");
              assertThat(lostAt(leaf)).isEmpty();
            });
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"runs on", "stops", "is killed"})
  void indexThatPassedItBeforeARestartReadsItAfterTheRepair(String atTheRepair) {
    Transcript transcript =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> {
              Node node = script.start();
              Node origin = script.start();
              script.publish(origin, 2);
              script.submit(origin, 3);
              script.pass(Script.EXCHANGE);
              script.stop(origin);
              script.damage(node, script.envelopes().get(1));
              script.restartWithoutIndex(node);
              script.pass(Script.EXCHANGE);
              script.restart(node);
              script.lifetime.world.start(origin);
              if (!atTheRepair.equals("runs on")) {
                var store = node.running().orElseThrow().store;
                for (int i = 0; i < 6_000 && store.gaps().repairs() == 0; i++) {
                  script.pass(Duration.ofMillis(10));
                }
                if (atTheRepair.equals("is killed")) {
                  crash(script, node, /* losesPower= */ false);
                } else {
                  script.restart(node);
                }
              }
              script.pass(Script.EXCHANGE);
              script.publish(origin, 1);
              script.pass(Script.EXCHANGE);

              var application = script.lifetime.world.messaging.readersOf(node).getFirst();
              assertThat(application.deliveries.values()).last().isEqualTo("2");
            });
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  @Test
  void restartWhileASecondScanAwaitsARepairIsNoGapForWhatIsIndexedAndPruned() {
    Duration cacheTtl = Duration.ofMinutes(10);
    var ownOutlastOthers =
        new Scenario(
            0,
            0,
            true,
            0,
            240,
            8_000,
            cacheTtl,
            Duration.ofDays(1),
            1 << 20,
            0,
            Set.of(),
            Set.of());
    Transcript transcript =
        Script.runWithTopics(
            ownOutlastOthers,
            Messaging.Bug.NONE,
            script -> {
              Node node = script.start();
              Node other = script.start();
              List<Tracked> own = script.submit(node, 2);
              script.publish(other, 1);
              script.submit(other, 100);
              script.skip(cacheTtl.multipliedBy(3));
              script.publish(other, 1);
              assertThat(node.holds(script.envelopes().getFirst().id())).as("pruned").isFalse();
              script.stop(other);
              script.stop(node);
              own.forEach(it -> script.damage(node, it));
              script.restart(node);
              script.pass(Script.EXCHANGE);
              script.restart(node);
              script.importOld(node, other, List.of(own.getLast()));
              script.pass(Duration.ofSeconds(2));

              script.restart(node);
              script.pass(Script.EVICTION);

              assertThat(node.running().orElseThrow().topics.index().resultNow().notices())
                  .isEmpty();
              script.restart(other);
            });
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  @Test
  void idOfADamagedRecordSurvivesPowerCutsUntilTheRepair() {
    Script.check(script -> {
      Node node = script.start();
      Node origin = script.start();
      Tracked tracked = script.submit(origin, 3).get(1);
      script.pass(Script.EXCHANGE);
      script.stop(origin);
      Path segment = node.disk.segments().getLast();
      String id = Folders.text(tracked.id().toBytes());
      node.disk.overwrite(segment, Folders.read(segment).replace(id, "\0".repeat(id.length())));
      script.lifetime.world.ledger.destroyed(node, tracked);
      crash(script, node, /* losesPower= */ false);

      // Each cut takes a drawn part of what was not flushed.
      for (int cut = 0; cut < 5; cut++) {
        crash(script, node, /* losesPower= */ true);
      }
      script.restart(origin);
      script.pass(Script.EXCHANGE);

      assertThat(node.holds(tracked.id())).isTrue();
      assertThat(node.running().orElseThrow().store.gaps().all()).isEmpty();
    });
  }

  private static void crash(Script script, Node node, boolean losesPower) {
    NodeRun run = node.running().orElseThrow();
    run.kill(losesPower);
    run.bury();
    script.restart(node);
  }

  /** The number of transactions in each loss behind {@code history.lost}. */
  private static List<Long> lostAt(Node node) {
    return node.running().orElseThrow().catchingUp().losses().stream()
        .map(it -> it.outstanding().count())
        .toList();
  }

  private static void readWhileDamaged(
      Script script, Node origin, Node hub, Node reader, Tracked... damaged) {
    script.pass(Script.EVICTION);
    script.stop(origin);
    script.stop(hub);
    List.of(damaged).forEach(it -> script.damage(hub, it));
    script.restart(hub);
    script.restart(reader);
    script.pass(Duration.ofMinutes(1));
    assertThat(damaged).noneMatch(reader.history::hasStanding);
  }
}
