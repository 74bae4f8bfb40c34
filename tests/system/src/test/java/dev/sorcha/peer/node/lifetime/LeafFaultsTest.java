package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What a shop and its hubs owe each other when a hub is lost, new, away or short of space. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class LeafFaultsTest {
  private static final Scenario CHAIN = Scenario.small(true, 0);

  @Test
  void salesOfALostHubComeBackFromTheirShop() {
    check(
        CHAIN,
        script -> {
          Node survivor = script.start();
          Node lost = script.start();
          Node shop = script.startLeaf(null);
          script.publish(shop, 1);
          script.stop(survivor);
          script.publish(shop, 2);
          script.pass(Script.EVICTION);
          script.stop(lost);
          script.lifetime.world.remove(lost);
          script.restart(survivor);
          script.start();
          script.pass(Script.EVICTION);

          assertThat(readerOf(script, survivor).deliveries.values()).containsExactly("0", "1", "2");
        });
  }

  @Test
  void saleOfALostHubComesBackAlthoughTheSurvivorLosesItsIndexFirst() {
    check(
        CHAIN,
        script -> {
          Node survivor = script.start();
          Node lost = script.start();
          Node shop = script.startLeaf(null);
          script.publish(shop, 1);
          script.skip(CHAIN.ownAge().multipliedBy(2));
          script.stop(survivor);
          script.publish(shop, 1);
          script.pass(Script.EVICTION);
          script.stop(lost);
          World world = script.lifetime.world;
          world.remove(lost);
          script.publish(shop, 1);
          Tracked newest = script.envelopes().getLast();
          world.start(survivor);
          script.awaitAll(survivor, List.of(newest));
          script.restartWithoutIndex(survivor);
          script.start();
          script.pass(Script.EVICTION);

          assertThat(script.envelopes()).allMatch(survivor.history::hasStanding);
        });
  }

  @Test
  void saleIsNotMissingWhileItsShopIsLinked() {
    check(
        CHAIN,
        script -> {
          Node first = script.start();
          Node second = script.start();
          Node third = script.start();
          Node shop = script.startLeaf(null);
          script.publish(shop, 1);
          script.stop(first);
          script.stop(second);
          script.publish(shop, 2);
          script.pass(Script.EVICTION);
          script.stop(third);
          script.restart(first);
          script.restart(second);
          script.pass(Script.EXCHANGE);
          script.publish(shop, 1);
          script.pass(Script.EXCHANGE);
          script.restart(third);
          script.pass(Script.EXCHANGE);

          assertThat(readerOf(script, first).deliveries.values())
              .containsExactly("0", "1", "2", "3");
        });
  }

  @Test
  void meteredLeafLeavesAHubThatCannotStore() {
    check(
        CHAIN.with(Mode.METERED_LINE),
        script -> {
          Node low = script.start();
          Node healthy = script.start();
          Node shop = script.startLeaf(low);
          shop.onlyHub = null;
          low.disk.isLow = true;
          script.pass(Script.EXCHANGE);
          script.publish(healthy, 1);
          script.pass(Duration.ofMinutes(5));

          assertThat(readerOf(script, shop).deliveries.values()).containsExactly("0");
          low.disk.isLow = false;
        });
  }

  @Test
  void hubThatCannotStoreDoesNotKeepSalesInTheOutbox() {
    check(
        CHAIN,
        script -> {
          Node low = script.start();
          script.start();
          Node shop = script.startLeaf(null);
          low.disk.isLow = true;
          script.pass(Script.EXCHANGE);
          script.publish(shop, 2);
          script.pass(Script.EVICTION);

          assertThat(shop.running().orElseThrow().outbox(2)).isEmpty();
          low.disk.isLow = false;
        });
  }

  @Test
  void newHubGivesACompleteLeafNoGap() {
    requireNoGapAfter((script, _) -> script.start());
  }

  @Test
  void rebuildAtTheHubGivesACompleteLeafNoGap() {
    requireNoGapAfter(Script::restartWithoutIndex);
  }

  /** The shop is online and has everything, and one of its sales has expired at its hub. */
  private static void requireNoGapAfter(BiConsumer<Script, Node> change) {
    check(
        CHAIN,
        script -> {
          Node hub = script.start();
          Node shop = script.startLeaf(null);
          script.publish(shop, "orders", 0);
          script.skip(Duration.ofDays(1));
          change.accept(script, hub);
          script.pass(Script.EVICTION);

          assertThat(readerOf(script, shop).record.gaps).isEmpty();
          // The audit needs a second member that takes the hub's transactions into custody.
          script.start();
        });
  }

  private static TopicApplication readerOf(Script script, Node node) {
    return script.lifetime.world.messaging.readersOf(node).getFirst();
  }

  private static void check(Scenario scenario, Consumer<Script> steps) {
    Transcript transcript = Script.runWithTopics(scenario, Messaging.Bug.NONE, steps);
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }
}
