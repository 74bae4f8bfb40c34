package dev.sorcha.peer.node.lifetime;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node has missed transactions for good, and something makes it look complete. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class HiddenLossTest {

  @Test
  void cursorOfANewMemberCarriesNoOlderOneOverALoss() {
    Script.check(script -> {
      Node reader = script.startWithRetention(4);
      Node witness = script.startWithRetention(4);
      Node sender = script.start();
      Node keeper = script.start();
      script.connectOnly(sender, keeper);
      script.pass(Script.EVICTION);
      List<Tracked> pruned = script.submit(sender, 160).subList(0, 5);
      script.pass(Script.EXCHANGE);
      script.connectOnly(sender, keeper, witness);
      script.submit(witness, 1);
      script.connectOnly(witness);
      Node newcomer = script.startWithRetention(4);
      script.pass(Script.EXCHANGE);
      script.connectOnly(reader, newcomer);
      script.connectAll();
      script.expectGap(reader, pruned);
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rolledBackNodeSharesANeighboursLossInItsOwnLog(boolean isPrivate) {
    Script.check(
        isPrivate ? Scenario.small(true, 1) : Scenario.small(false, 1).with(Mode.ABOVE_MESH_LIMIT),
        script -> {
          script.tolerate(Leniency.NEEDLESS_WARNINGS);
          Node hub = script.start();
          Node witness = script.startWithRetention(4);
          Node sender = script.start();
          script.takeSnapshot(hub);
          script.cutOff(witness);
          List<Tracked> pruned = script.submit(sender, 160).subList(0, 5);
          script.pass(Script.EXCHANGE);
          script.connectAll();
          script.connectOnly(hub, witness);
          script.rollBack(hub);
          script.pass(Script.EXCHANGE);
          script.connectAll();
          script.expectGap(hub, pruned);
        });
  }

  @Test
  void nodeThatCrashesAndRestartsWithoutANewRecordSharesNoLossInItsOwnLog() {
    Script.check(script -> {
      Node hub = script.start();
      Node witness = script.start();
      Node sender = script.start();
      script.cutOff(witness);
      List<Tracked> pruned = script.submit(sender, 160).subList(0, 5);
      script.pass(Script.EXCHANGE);
      script.stop(sender);
      script.kill(hub);
      script.restart(hub);
      script.reconnect(witness);

      script.restart(hub);
      script.pass(Script.EXCHANGE);

      script.expectGap(witness, pruned);
    });
  }

  @Test
  void membersThatWereCutOffTogetherLearnWhatANewOneHasForgotten() {
    Script.check(script -> {
      Node reader = script.startWithRetention(2);
      Node keeper = script.start();
      Node companion = script.startWithRetention(2);
      script.cutOff(reader, companion);
      Node newcomer = script.start();
      List<Tracked> missed = script.submit(newcomer, 5);
      script.pass(Script.EXCHANGE);
      script.connectOnly();
      script.importHistory(280, newcomer, keeper, reader, companion);
      script.connectOnly(reader, companion);
      script.moveTo(newcomer, reader);
      script.connectAll();
      script.expectGap(reader, missed);
      script.expectGap(companion, missed);
    });
  }

  @Test
  void archiveWithoutACursorLearnsWhatABranchHasForgotten() {
    Script.check(
        Scenario.small(true, 2),
        script -> {
          script.tolerate(Leniency.REPEATS);
          Node archive = script.startArchive();
          Node hub = script.start();
          Node branch = script.startBehind(hub);
          Node sender = script.startBehind(hub);
          script.submit(branch, 1);
          script.pass(Script.EXCHANGE);
          script.connectOnly(archive, hub);
          List<Tracked> missed = script.submit(sender, 5);
          script.importOld(branch, sender, missed);
          script.importHistory(300, branch, archive);
          script.pass(Script.EXCHANGE);
          script.changeHub(branch, archive);
          script.moveTo(branch, archive);
          script.expectGap(archive, missed);
          script.connectAll();
        });
  }
}
