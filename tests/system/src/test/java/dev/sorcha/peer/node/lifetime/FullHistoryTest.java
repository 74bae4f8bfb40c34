package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeStatus.HistoryPhase;
import dev.sorcha.peer.core.boundary.Report;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** When nodes that want the full history say that they have it. The others remember 240 IDs. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class FullHistoryTest {
  @Test
  void firstArchiveIsCompleteAndStaysSoAloneAfterARestart() {
    Script.check(script -> {
      Node archive = script.startArchive();
      Node hub = script.start();
      script.submit(hub, 300);
      script.pass(Script.EXCHANGE);
      assertThat(phaseOf(archive)).isEqualTo(HistoryPhase.COMPLETE);

      script.stop(hub);
      script.restart(archive);

      assertThat(phaseOf(archive)).isEqualTo(HistoryPhase.COMPLETE);
      script.restart(hub);
    });
  }

  @Test
  void newArchivesDoNotVouchForEachOtherButCompleteFromAnOlderOne() {
    Script.check(script -> {
      Node hub = script.start();
      Node first = script.startArchive();
      List<Tracked> history = script.submit(hub, 300);
      script.pass(Script.EXCHANGE);
      script.stop(first);
      Node second = script.startArchive();
      Node third = script.startArchive();
      script.pass(Script.EVICTION);
      assertThat(List.of(second, third))
          .extracting(FullHistoryTest::phaseOf)
          .containsOnly(HistoryPhase.PARTIAL);

      script.restart(first);
      script.awaitAll(third, history);
      script.pass(Script.EVICTION);

      assertThat(List.of(first, second, third))
          .extracting(FullHistoryTest::phaseOf)
          .containsOnly(HistoryPhase.COMPLETE);
    });
  }

  @Test
  void archiveWithALossIsPartialUntilAnotherOneSuppliesIt() {
    Script.check(script -> {
      script.start();
      Node supplier = script.startArchive();
      Node archive = script.startArchive();
      script.pass(Script.EXCHANGE);
      script.stop(archive);
      script.pass(Script.EVICTION);
      script.submit(supplier, 200);
      script.pass(Script.EXCHANGE);
      script.stop(supplier);
      script.restart(archive);
      script.pass(Script.EVICTION);
      assertThat(phaseOf(archive)).isEqualTo(HistoryPhase.PARTIAL);

      script.restart(supplier);
      script.pass(Script.EVICTION);

      assertThat(phaseOf(archive)).isEqualTo(HistoryPhase.COMPLETE);
    });
  }

  @Test
  void restoredArchiveIsPartialUntilItHasReadAMemberThatItKnew() {
    Script.check(script -> {
      script.tolerate(Leniency.NEEDLESS_WARNINGS);
      Node archive = script.startArchive();
      Node other = script.startArchive();
      script.pass(Script.EXCHANGE);
      script.takeSnapshot(archive);
      script.submit(other, 20);
      script.stop(other);
      script.lifetime.faults.restore(archive);
      script.start();
      script.pass(Script.EXCHANGE);
      assertThat(phaseOf(archive)).isEqualTo(HistoryPhase.PARTIAL);

      script.restart(other);
      script.pass(Script.EVICTION);

      assertThat(phaseOf(archive)).isEqualTo(HistoryPhase.COMPLETE);
    });
  }

  @Test
  void restoredArchivesVouchNeitherForEachOtherNorForANewcomer() {
    Script.check(script -> {
      script.tolerate(Leniency.NEEDLESS_WARNINGS);
      Node first = script.startArchive();
      Node second = script.startArchive();
      Node intact = script.startArchive();
      script.submit(intact, 5);
      script.pass(Script.EXCHANGE);
      script.takeSnapshot(first);
      script.takeSnapshot(second);
      List<Tracked> later = script.submit(intact, 20);
      script.pass(Script.EXCHANGE);
      script.stop(intact);
      script.connectOnly();
      script.lifetime.faults.restore(first);
      script.lifetime.faults.restore(second);
      script.connectAll();
      Node newcomer = script.startArchive();
      script.pass(Script.EVICTION);
      List<Node> lacking = List.of(first, second, newcomer);
      assertThat(lacking).noneMatch(it -> it.holds(later.getFirst().id()));
      assertThat(lacking)
          .extracting(FullHistoryTest::phaseOf)
          .doesNotContain(HistoryPhase.COMPLETE);

      script.restart(intact);
      script.pass(Script.EVICTION);

      lacking.forEach(it -> script.awaitAll(it, later));
      assertThat(lacking).extracting(FullHistoryTest::phaseOf).containsOnly(HistoryPhase.COMPLETE);
    });
  }

  @Test
  void archiveIsPartialWhileItCannotStoreOrLooksForWhatALogHasPruned() {
    Script.check(script -> {
      Node archive = script.startArchive();
      Node hub = script.start();
      Node absent = script.start();
      script.pass(Script.EXCHANGE);
      script.stop(absent);
      script.lifetime.faults.setLowDisk(archive, true);
      script.submit(hub, 1, Script.EXCHANGE);
      assertThat(phaseOf(archive)).isEqualTo(HistoryPhase.PARTIAL);
      script.restart(absent);
      script.submit(hub, 200);
      script.stop(absent);

      script.lifetime.faults.setLowDisk(archive, false);

      for (int second = 0; second < 60; second++) {
        script.pass(Duration.ofSeconds(1));
        assertThat(phaseOf(archive)).isNotEqualTo(HistoryPhase.COMPLETE);
      }
      script.restart(absent);
    });
  }

  private static HistoryPhase phaseOf(Node node) {
    NodeRun run = node.running().orElseThrow();
    return run.await(run.mailbox.<Report.Status>ask(Input.NodeAsked::new))
        .join()
        .status()
        .history()
        .phase();
  }
}
