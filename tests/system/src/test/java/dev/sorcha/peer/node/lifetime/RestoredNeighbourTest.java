package dev.sorcha.peer.node.lifetime;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a node tells its readers after a neighbour was restored. A needless warning fails a script.
 */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class RestoredNeighbourTest {

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nodeThatWasOffReportsWhatItsOnlyNeighbourHasLost(boolean isPrivate) {
    Script.check(
        Scenario.small(isPrivate, 2),
        script -> {
          Node hub = script.start();
          Node shop = script.start();
          backUp(script, hub);
          script.stop(shop);
          List<Tracked> lost = script.submit(hub, 5);
          script.lifetime.faults.restore(hub);

          script.restart(shop);
          script.pass(Script.EVICTION);

          script.expectGap(shop, lost);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nodeThatWasCutOffReportsWhatAllHoldersHaveLost(boolean isPrivate) {
    Script.check(
        Scenario.small(isPrivate, 2),
        script -> {
          Node hub = script.start();
          Node second = script.start();
          Node shop = script.start();
          backUp(script, hub, second);
          script.cutOff(shop);
          List<Tracked> lost = script.submit(hub, 5);
          script.pass(Script.EVICTION);
          script.connectOnly();
          script.lifetime.faults.restore(hub);
          script.lifetime.faults.restore(second);

          script.connectAll();
          script.pass(Script.EVICTION);

          script.expectGap(shop, lost);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nodeThatWasOffIsNotWarnedIfAnotherNeighbourIsIntact(boolean isPrivate) {
    Script.check(
        Scenario.small(isPrivate, 2),
        script -> {
          Node hub = script.start();
          script.start();
          Node shop = script.start();
          backUp(script, hub);
          script.stop(shop);
          List<Tracked> missed = script.submit(hub, 5);
          script.pass(Script.EXCHANGE);
          script.lifetime.faults.restore(hub);

          script.restart(shop);
          script.pass(Script.EVICTION);

          script.awaitAll(shop, missed);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void survivorOfAPairAndALaterNewcomerAreNotWarned(boolean isPrivate) {
    Script.check(
        Scenario.small(isPrivate, 2),
        script -> {
          Node hub = script.start();
          Node shop = script.start();
          backUp(script, hub);
          List<Tracked> later = script.submit(hub, 5);
          script.awaitAll(shop, later);

          script.lifetime.faults.restore(hub);
          script.pass(Script.EVICTION);
          script.stop(shop);
          Node newcomer = script.start();
          script.pass(Script.EVICTION);

          script.awaitAll(newcomer, script.submit(hub, 1));
        });
  }

  private static void backUp(Script script, Node... nodes) {
    script.submit(nodes[0], 3);
    script.pass(Script.EXCHANGE);
    List.of(nodes).forEach(script::takeSnapshot);
  }
}
