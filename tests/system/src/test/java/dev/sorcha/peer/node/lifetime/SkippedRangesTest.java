package dev.sorcha.peer.node.lifetime;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a member skips in a log is a gap, unless a cursor covers it or it predates the member. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class SkippedRangesTest {

  @Test
  void membersThatWereCutOffTogetherReportAGapAboveTheMeshLimit() {
    Script.check(
        Scenario.small(true, 0).with(Mode.ABOVE_MESH_LIMIT),
        script -> {
          Node reader = script.start();
          Node companion = script.start();
          Node sender = script.start();
          Node keeper = script.start();
          script.cutOff(reader, companion);
          List<Tracked> missed = script.submit(sender, 5);
          script.pass(Duration.ofMinutes(2));
          for (int i = 0; i < 6; i++) {
            List<Tracked> file = script.submit(reader, 50);
            script.importOld(sender, reader, file);
            script.importOld(keeper, reader, file);
            script.pass(Script.EXCHANGE);
          }
          script.reconnect(reader, companion);
          script.expectGap(reader, missed);
          script.expectGap(companion, missed);
        });
  }

  @Test
  void meteredNodeOfALargeOpenNetworkReportsNoGapAtAnEarlierNeighbour() {
    Script.check(
        Scenario.small(false, 0).with(Mode.ABOVE_MESH_LIMIT).with(Mode.METERED_LINE),
        script -> {
          Node present = script.start();
          Node earlier = script.start();
          script.stop(present);
          Node metered = script.start();
          script.pass(Script.EXCHANGE);
          script.stop(earlier);
          script.restart(present);
          script.pass(Script.EXCHANGE);
          script.restart(earlier);
          // The links are too brief for a read, so no cursor in the earlier neighbour's log moves.
          for (int i = 0; i < 8; i++) {
            script.lifetime.world.network.cutLinksOf(earlier, () -> true);
            script.submit(present, 50);
          }

          script.stop(present);
          script.pass(Script.EVICTION);

          script.awaitAll(metered, script.submit(earlier, 1));
        });
  }

  /** A page has two records here, so one of these numbers puts the join inside a page. */
  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void transactionsThatWerePrunedBeforeAMemberJoinedAreNoLoss(int count) {
    Script.check(script -> {
      Node founder = script.start();
      script.start();
      script.submit(founder, count);
      script.pass(Script.EXCHANGE);
      script.pass(Duration.ofMinutes(13));
      script.connectOnly();
      Node newcomer = script.startWithRetention(4);
      List<Tracked> later = script.submit(founder, 1);
      script.connectAll();
      script.expectInOrder(newcomer, later);
    });
  }

  @Test
  void memberThatLosesItsCursorsAfterForgettingIdsCausesNoGap() {
    Script.check(script -> {
      Node founder = script.start();
      Node member = script.start();
      script.submit(founder, 300);
      script.pass(Script.EXCHANGE);
      script.stop(member);
      Folders.delete(member.disk.folder.resolve("history.json"));
      member.savedState.onFileDeleted();
      script.restart(member);
    });
  }

  @Test
  void copyOfALateCopyIsAGapAlthoughItsSourceWasReadWhenItSpread() {
    Script.check(
        Scenario.small(true, 2),
        script -> {
          script.tolerate(Leniency.NEEDLESS_WARNINGS, Leniency.PASSING_OVER);
          Node far = script.startWithRetention(4);
          Node near = script.startWithRetention(4);
          Node reader = script.startBehind(near);
          Node sender = script.startBehind(far);
          script.connectOnly(far, near, reader);
          List<Tracked> missed = script.submit(sender, 5);
          script.submit(near, 300);
          script.pass(Script.EXCHANGE);
          script.importOld(far, sender, missed);
          script.pass(Script.EXCHANGE);
          script.expectInOrder(near, missed);
          script.expectGap(reader, missed);
          script.connectAll();
        });
  }
}
