package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Lives in which the nodes are right, and the checks of messages must know why. */
@Tag("long")
@ExtendWith(QuietNodes.class)
final class HoleCausesTest {
  private static final Scenario MESH = Scenario.small(true, 0);

  @Test
  void envelopeThatNeverLeftItsPublisherIsNotSubmittedAgain() {
    check(
        MESH,
        script -> {
          Node mill = script.start();
          Node shop = script.start();
          mill.disk.isLow = true;
          script.pass(Script.EXCHANGE);
          script.publish(mill, 1);
          assertThat(script.envelopes()).singleElement().matches(it -> it.isRefused);
          script.lifetime.workload.resubmit(shop.running().orElseThrow());
          mill.disk.isLow = false;
          script.pass(Script.EXCHANGE);
          script.repeatRequest(mill);

          assertThat(deliveries(script, shop)).containsExactly("0");
        });
  }

  @Test
  void importedMessageFromBeforeANewNodesRetentionMayBeLate() {
    check(
        MESH,
        script -> {
          Node mill = script.startArchive();
          script.startArchive();
          script.publish(mill, 1);
          script.skip(MESH.cacheTtl().plusMinutes(1));
          script.publish(mill, 1);
          Node shop = script.start();
          script.importOld(shop, mill, script.envelopes());
          script.pass(Duration.ofSeconds(3));

          assertThat(deliveries(script, shop)).containsExactly("1", "0 late");
        });
  }

  @Test
  void pruningAtAHubRemainsACauseAfterItsRollback() {
    check(
        Scenario.small(true, 1),
        script -> {
          script.tolerate(Leniency.NEEDLESS_WARNINGS);
          Node hub = script.start();
          Node mill = script.startWithRetention(4);
          Node shop = script.startWithRetention(4);
          script.publish(mill, 1);
          script.takeSnapshot(hub);
          script.connectOnly(hub, mill);
          script.publish(mill, 1);
          script.importHistory(140, hub);
          script.publish(mill, 1);
          script.connectOnly(hub, shop);
          script.rollBack(hub);
          script.importOld(shop, mill, script.envelopes());
          script.connectAll();

          assertThat(deliveries(script, shop)).containsExactly("0", "2 after 1 missing", "1 late");
        });
  }

  @Test
  void bytesThatReturnAfterPruningDoNotFillAHoleOfANewIndex() {
    check(
        MESH,
        script -> {
          Node mill = script.startWithRetention(4);
          Node shop = script.start();
          script.connectOnly();
          script.publish(mill, 3);
          Tracked returning = script.envelopes().get(1);
          script.importOld(shop, mill, List.of(returning));
          script.importHistory(140, shop);
          assertThat(shop.holds(returning.id())).isFalse();
          script.importOld(shop, mill, script.envelopes());
          script.pass(Duration.ofSeconds(3));
          script.restartWithoutIndex(shop);
          script.connectAll();

          assertThat(deliveries(script, shop)).containsExactly("1 after 1 missing", "0 late", "2");
        });
  }

  @Test
  void hubIsAWitnessOfBytesThatReturnedBeforeItsIndexWasRebuilt() {
    check(
        Scenario.small(true, 1),
        script -> {
          Node hub = script.start();
          Node mill = script.start();
          script.takeSnapshot(hub);
          script.publish(mill, 2);
          script.rollBack(hub);
          script.pass(Script.EXCHANGE);
          script.importHistory(140, hub);
          script.importOld(hub, mill, script.envelopes().subList(1, 2));
          script.pass(Script.EXCHANGE);
          script.restartWithoutIndex(hub);

          Node shop = script.startArchive();
          script.pass(Script.EVICTION);

          assertThat(shop.history.hasStanding(script.envelopes().getLast())).isTrue();
          assertThat(deliveries(script, shop)).containsExactly("1");
        });
  }

  @Test
  void gapCoversAMessageInItsRangeThatIsPrunedAfterwards() {
    check(
        MESH,
        script -> {
          Messaging messaging = script.lifetime.world.messaging;
          Node mill = script.start();
          Node shop = script.start();
          messaging.publish(shop.running().orElseThrow(), "stock");
          script.submit(mill, 10);
          messaging.publish(mill.running().orElseThrow(), "stock");
          script.submit(mill, 150);
          messaging.read();
          assertThat(shop.holds(script.envelopes().getFirst().id())).isTrue();
          script.submit(shop, 150);
          messaging.read();

          assertThat(deliveries(script, shop)).isEmpty();
        });
  }

  @Test
  void newNodeThatPrunesTheFirstEnvelopeOfAStrandWaitsOnlyAsLongAsForEarlierHistory() {
    Transcript life = Folders.inTemporary(root -> Lifetime.run(7_310_647, root, PlantedBug.NONE));

    assertThat(life.broken()).as(life::toString).isEmpty();
  }

  private static List<String> deliveries(Script script, Node node) {
    return List.copyOf(
        script.lifetime.world.messaging.readersOf(node).getFirst().deliveries.values());
  }

  private static void check(Scenario scenario, Consumer<Script> steps) {
    Transcript transcript = Script.runWithTopics(scenario, Messaging.Bug.NONE, steps);
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }
}
