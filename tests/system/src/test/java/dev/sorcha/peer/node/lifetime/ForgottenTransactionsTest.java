package dev.sorcha.peer.node.lifetime;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader that remembers 240 IDs fetches nothing twice from neighbours that keep more. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class ForgottenTransactionsTest {

  @Test
  void furtherIdsOfALargeOpenNetworkSurviveARestart() {
    Script.check(
        Scenario.small(false, 0).with(Mode.ABOVE_MESH_LIMIT),
        script -> {
          Node sender = script.start();
          Node reader = script.start();
          List<Tracked> all = script.submit(sender, 300);
          script.expectRemembered(reader, all);

          script.restart(reader);

          script.expectRemembered(reader, all);
        });
  }

  @Test
  void backlogOfANewMemberKeepsItsAge() {
    Script.check(script -> {
      Node reader = script.start();
      Node sender = script.startWithRetention(4);
      script.submit(sender, 400);
      script.connectOnly(sender);
      Node newcomer = script.startWithRetention(4);
      script.connectOnly(reader, newcomer);
      script.expectNoRepeat(reader);
      script.connectAll();
    });
  }

  @Test
  void strangerWithAStaleCursorDoesNotFetchWhatAnArchiveStoredLaterThanItDid() {
    Script.check(
        Scenario.small(false, 2),
        script -> {
          Node hub = script.start();
          Node archive = script.startArchive();
          Node reader = script.startBehind(archive);
          script.changeHub(reader, hub);
          script.cutOff(archive);
          script.submit(hub, 80);
          script.connectAll();
          script.submit(hub, 195);
          script.pass(Script.EXCHANGE);
          script.changeHub(reader, archive);
          script.pass(Script.EXCHANGE);
          script.expectNoRepeat(reader);
        });
  }

  @Test
  void strangerWithAStaleCursorStillFetchesWhatNoNeighbourHasVouchedFor() {
    Script.check(
        Scenario.small(false, 2),
        script -> {
          Node hub = script.start();
          Node archive = script.startArchive();
          Node reader = script.startBehind(archive);
          Node sender = script.startBehind(archive);
          script.changeHub(reader, hub);
          script.submit(hub, 100);
          script.cutOff(archive, sender);
          List<Tracked> unknown = script.submit(sender, 10);
          script.submit(hub, 150);
          script.changeHub(reader, archive);
          script.connectOnly(reader, archive);
          script.expectInOrder(reader, unknown);
          script.connectAll();
        });
  }

  @Test
  void readerThatWaitsForALargeBodyDoesNotReturnToItsBacklogInAnotherLog() {
    Script.check(
        Scenario.small(false, 2).with(Mode.THIN_LINE).with(Mode.LARGE_BODIES),
        script -> {
          script.tolerate(Leniency.NEEDLESS_WARNINGS);
          Node hub = script.startArchive();
          Node other = script.startArchive();
          Node reader = script.startBehind(other);
          script.stop(reader);
          script.changeHub(reader, hub);
          script.submitLarge(hub);
          List<Tracked> backlog = script.submit(hub, 70);
          script.restart(reader);
          // These overtake the backlog, so the reader forgets them first.
          script.submit(hub, 90, Duration.ofMillis(500));
          script.submitLarge(hub);
          script.awaitAll(reader, backlog);
          script.pass(Duration.ofSeconds(10));
          script.submit(hub, 150);
          script.pass(Duration.ofSeconds(1));
          script.changeHub(reader, other);
          script.pass(Script.EVICTION);
          script.expectNoRepeat(reader);
        });
  }

  @Test
  void backlogOfAnArchiveDoesNotDisplaceWhatAShorterLogHasSupplied() {
    Script.check(
        Scenario.small(false, 2),
        script -> {
          script.tolerate(Leniency.REPEATS);
          Node hub = script.start();
          Node archive = script.startArchive();
          Node reader = script.startBehind(archive);
          script.stop(reader);
          List<Tracked> missed = script.submit(archive, 400);
          script.changeHub(reader, hub);
          script.restart(reader);
          script.awaitAll(reader, missed.subList(300, 400));

          script.changeHub(reader, archive);
          script.awaitAll(reader, missed);
          script.pass(Script.EXCHANGE);

          script.expectNoRepeat(reader);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void backlogThatExceedsAllRememberedIdsDoesNotRepeatWhatOvertookIt(boolean restarts) {
    Script.check(
        Scenario.small(false, 2).with(Mode.THIN_LINE),
        script -> {
          script.tolerate(Leniency.REPEATS);
          Node hub = script.start();
          Node archive = script.startArchive();
          Node reader = script.startBehind(archive);
          script.stop(reader);
          List<Tracked> missed = script.submit(archive, 900);
          script.changeHub(reader, hub);
          script.restart(reader);
          script.awaitAll(reader, missed.subList(800, 900));

          script.changeHub(reader, archive);
          script.awaitAll(reader, missed.subList(0, 550));
          if (restarts) {
            script.restart(reader);
          }
          script.awaitAll(reader, missed);
          script.pass(Script.EVICTION);

          script.expectNoRepeat(reader);
        });
  }

  @Test
  void olderBacklogDoesNotDisplaceNewerIdsAfterARestart() {
    Script.check(
        Scenario.small(false, 2),
        script -> {
          script.tolerate(Leniency.REPEATS);
          Node hub = script.start();
          Node archive = script.startArchive();
          Node reader = script.startBehind(archive);
          script.stop(reader);
          List<Tracked> missed = script.submit(archive, 400);
          script.changeHub(reader, hub);
          script.restart(reader);
          script.awaitAll(reader, missed.subList(300, 400));
          script.changeHub(reader, archive);
          script.awaitAll(reader, missed);
          script.pass(Script.EXCHANGE);

          script.restart(reader);
          script.submit(archive, 1);
          script.pass(Script.EXCHANGE);

          // A neighbour may still announce them as recent ones.
          script.expectRemembered(reader, missed.subList(300, 400));
        });
  }

  @Test
  void readerNoticesWhatItForgetsDuringOneRead() {
    Script.check(script -> {
      Node reader = script.start();
      Node keeper = script.startWithRetention(4);
      Node sender = script.start();
      Node other = script.startWithRetention(4);
      script.cutOff(reader, sender);
      List<Tracked> oldest = script.submit(sender, 205).subList(0, 5);
      // The keeper lists them in the middle of a backlog that displaces them on the reader.
      script.submit(other, 70);
      script.importOld(keeper, sender, oldest);
      script.submit(other, 110);
      script.connectOnly(reader, keeper);
      script.expectNoRepeat(reader);
      script.connectAll();
    });
  }

  @Test
  void prunedBodiesThatAnImportBringsBackAreNotNew() {
    Script.check(script -> {
      Node reader = script.start();
      Node keeper = script.startWithRetention(2);
      List<Tracked> pruned = script.submit(reader, 320).subList(0, 5);
      script.pass(Script.EXCHANGE);
      script.importOld(keeper, reader, pruned);
      script.pass(Script.EXCHANGE);
      script.expectNoRepeat(reader);
    });
  }

  @Test
  void oldImportDoesNotWidenWhatAReaderAsksFor() {
    Script.check(script -> {
      Node reader = script.start();
      Node sender = script.startWithRetention(4);
      script.submit(sender, 150);
      script.importHistory(20, reader);
      script.submit(sender, 150);
      script.connectOnly(sender);
      Node newcomer = script.startWithRetention(4);
      script.connectOnly(reader, newcomer);
      script.expectNoRepeat(reader);
      script.connectAll();
    });
  }

  @Test
  void lateRecordsDoNotMakeAReaderRereadARolledBackLog() {
    Script.check(script -> {
      Node reader = script.start();
      Node sender = script.startWithRetention(4);
      script.submit(sender, 150);
      script.importHistory(20, reader);
      script.submit(sender, 150);
      script.pass(Script.EXCHANGE);
      // The reader's cursor then names a run that the snapshot does not know.
      script.takeSnapshot(sender);
      script.restart(sender);
      script.pass(Script.EXCHANGE);
      script.rollBack(sender);
      script.pass(Script.EXCHANGE);
      script.expectNoRepeat(reader);
    });
  }

  @Test
  void rolledBackNeighbourDoesNotRepeatWhatItStoredLaterThanTheReader() {
    Script.check(script -> {
      Node reader = script.start();
      Node keeper = script.startWithRetention(4);
      Node sender = script.start();
      script.cutOff(keeper);
      script.submit(sender, 80);
      script.connectAll();
      script.submit(sender, 195);
      script.pass(Script.EXCHANGE);
      script.connectOnly(reader, keeper);
      script.takeSnapshot(keeper);
      script.restart(keeper);
      script.pass(Script.EXCHANGE);
      script.rollBack(keeper);
      script.pass(Script.EXCHANGE);
      script.expectNoRepeat(reader);
      script.connectAll();
    });
  }
}
