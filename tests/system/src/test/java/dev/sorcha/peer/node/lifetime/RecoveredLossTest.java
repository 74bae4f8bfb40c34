package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member that remembers 240 IDs fetches what it has reported as lost, and nothing else. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class RecoveredLossTest {

  @ParameterizedTest
  @CsvSource({"0, 200, 0", "600, 200, 300", "300, 900, 0"})
  void lossIsFetchedFromAnArchiveThatReturns(int before, int missedCount, int after) {
    Script.check(script -> {
      Node hub = script.start();
      Node archive = script.startArchive();
      Node shop = script.start();
      script.start();
      script.submit(hub, before);
      List<Tracked> missed = loseWhileArchiveIsDown(script, archive, missedCount, shop);
      script.submit(hub, after);
      script.restart(shop);

      script.restart(archive);
      script.awaitAll(shop, missed);
      script.pass(Script.EXCHANGE);

      script.expectNoRepeat(shop);
    });
  }

  @Test
  void nodeThatReturnsToALargeOpenNetworkFetchesItsLossToo() {
    Script.check(
        Scenario.small(false, 2).with(Mode.ABOVE_MESH_LIMIT),
        script -> {
          Node hub = script.start();
          Node archive = script.startArchive();
          Node shop = script.start();
          script.submit(hub, 100);
          List<Tracked> missed = loseWhileArchiveIsDown(script, archive, 400, shop);
          script.submit(hub, 110);

          script.restart(archive);
          script.awaitAll(shop, missed);

          script.expectNoRepeat(shop);
        });
  }

  @Test
  void lossIsNoLongerReportedOnceItIsFetched() {
    Script.check(script -> {
      script.start();
      Node archive = script.startArchive();
      Node shop = script.start();
      loseWhileArchiveIsDown(script, archive, 200, shop);
      assertThat(lossesOf(shop)).hasSize(1);

      script.restart(archive);
      script.pass(Script.EVICTION);

      assertThat(lossesOf(shop)).isEmpty();
    });
  }

  @Test
  void restoredNodeKnowsWhenTheLogsHaveShownThatItLacksNothing() {
    Script.check(script -> {
      Node hub = script.start();
      Node shop = script.start();
      script.takeSnapshot(shop);
      List<Tracked> later = script.submit(hub, 10);
      script.connectOnly(hub);
      script.lifetime.faults.restore(shop);
      script.pass(Script.EXCHANGE);
      assertThat(shop.running().orElseThrow().catchingUp().areLogsRead()).isFalse();

      script.connectAll();

      assertThat(later).allMatch(shop.history::hasStanding);
      assertThat(shop.running().orElseThrow().catchingUp().areLogsRead()).isTrue();
      assertThat(lossesOf(shop)).isEmpty();
    });
  }

  @Test
  void memberThatHasPrunedItTooNeitherEndsNorRepeatsTheReport() {
    Script.check(script -> {
      script.start();
      Node archive = script.startArchive();
      Node shop = script.start();
      Node other = script.start();
      script.stop(shop);
      script.submit(archive, 200);
      script.pass(Script.EXCHANGE);
      script.stop(archive);
      script.stop(other);
      script.restart(shop);
      script.pass(Script.EXCHANGE);
      var reported = lossesOf(shop);

      script.restart(other);
      script.pass(Script.EVICTION);

      assertThat(lossesOf(shop)).hasSize(1).isEqualTo(reported);
    });
  }

  @Test
  void newcomerThatHasPassedOverTheLossDoesNotEndTheReport() {
    Script.check(script -> {
      Node hub = script.start();
      Node source = script.start();
      Node archive = script.startArchive();
      Node shop = script.start();
      script.pass(Script.EXCHANGE);
      script.stop(shop);
      script.submit(archive, 200);
      script.pass(Script.EXCHANGE);
      script.stop(archive);
      script.stop(hub);
      script.restart(shop);
      script.pass(Script.EVICTION);
      var reported = lossesOf(shop);
      script.restart(hub);
      script.skip(Duration.ofHours(1));

      // It learns its cursor in the source's log from the hub, and reads that log only afterwards.
      script.stop(source);
      script.start();
      script.restart(source);
      script.pass(Script.EVICTION);
      script.submit(hub, 20);
      script.pass(Script.EVICTION);

      assertThat(lossesOf(shop)).hasSize(1).isEqualTo(reported);
    });
  }

  @Test
  void branchGetsWhatItsHubHasRecovered() {
    Script.check(
        Scenario.small(true, 3),
        script -> {
          Node far = script.start();
          Node near = script.start();
          Node archive = script.startArchive();
          Node branch = script.startBehind(near);
          script.submit(far, 300);
          List<Tracked> missed = loseWhileArchiveIsDown(script, archive, 200, near, branch);
          script.submit(far, 150);

          script.restart(archive);
          script.awaitAll(branch, missed.subList(0, 80));
          script.pass(Script.EXCHANGE);

          script.expectNoRepeat(near);
          script.expectNoRepeat(branch);
        });
  }

  @Test
  void searchThatOutlastsItsLimitEndsWithoutARepeat() {
    Script.check(script -> {
      script.tolerate(Leniency.PASSING_OVER);
      Node hub = script.start();
      Node archive = script.startArchive();
      Node shop = script.start();
      script.start();
      script.submit(hub, 300);
      loseWhileArchiveIsDown(script, archive, 200, shop);
      script.submit(hub, 250);
      assertThat(DisplacedRows.count(shop)).isPositive();
      script.submit(hub, 250);
      script.pass(Script.EXCHANGE);
      assertThat(DisplacedRows.count(shop)).isZero();

      script.restart(archive);
      script.pass(Script.EVICTION);

      script.expectNoRepeat(shop);
      assertThat(lossesOf(shop)).isNotEmpty();
    });
  }

  /** The absent nodes return when only the archive has the oldest transactions, and it is down. */
  private static List<Tracked> loseWhileArchiveIsDown(
      Script script, Node archive, int count, Node... absent) {
    script.pass(Script.EXCHANGE);
    List.of(absent).forEach(script::stop);
    script.pass(Script.EVICTION);
    List<Tracked> missed = script.submit(archive, count);
    script.pass(Script.EXCHANGE);
    script.stop(archive);
    List.of(absent).forEach(script::restart);
    script.pass(Script.EVICTION);
    List.of(absent).forEach(node -> script.expectGap(node, missed.subList(0, 50)));
    return missed;
  }

  private static List<CatchUpState.RecordedLoss> lossesOf(Node node) {
    NodeRun run = node.running().orElseThrow();
    return run.await(run.mailbox.<Report.Status>ask(Input.NodeAsked::new))
        .join()
        .status()
        .catchingUp()
        .losses();
  }
}
