package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.DeadLetterMatch;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.health.TopicFacts;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.sim.world.WireSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lives in which only a shop still has its sales. Each ends with the audit of all promises. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class LeafRecoveryTest {

  @Test
  void survivorOfALostHubGetsTheSalesOfMoreEpochsThanAStreamRemembers() {
    live((script, survivor, lost, shop) -> {
      script.stop(survivor);
      for (int day = 0; day < 10; day++) {
        script.restart(shop);
        script.publish(shop, 1);
      }
      script.pass(Script.EVICTION);
      script.expectEmptyOutbox(shop);
      script.stop(lost);
      script.lifetime.world.remove(lost);

      script.restart(survivor);
      script.pass(Duration.ofMinutes(1));

      assertThat(deliveries(script, survivor))
          .containsExactlyElementsOf(
              IntStream.rangeClosed(0, 10).mapToObj(Integer::toString).toList());
      assertThat(unrecovered(survivor)).isEmpty();
      // The audit needs a second member that takes the hub's transactions into custody.
      script.start();
    });
  }

  @Test
  void saleStaysAtItsShopIfTheRightToPublishItNeverReturns() {
    live((script, survivor, lost, shop) -> {
      script.stop(survivor);
      script.publish(shop, 1);
      script.pass(Script.EVICTION);
      script.stop(lost);
      script.lifetime.world.remove(lost);
      LeafRights before = shop.rights.now();
      script.lifetime.world.leaves.change(
          shop, before.with(LeafRights.Kind.PUBLISH, List.of("orders")).after(before));

      script.restart(survivor);
      script.pass(Duration.ofMinutes(1));

      assertThat(deliveries(script, survivor)).containsExactly("0");
      assertThat(unrecovered(survivor)).hasSize(1);
      script.start();
    });
  }

  @Test
  void restoredHubsGetTheSalesSinceTheirBackupAlsoInANewTopic() {
    live((script, hub, other, shop) -> {
      script.tolerate(Leniency.NEEDLESS_WARNINGS);
      restoreBothHubs(script, hub, other, shop);

      assertThat(deliveries(script, hub)).endsWith("1", "2", "3");
      assertThat(script.envelopes()).allMatch(it -> hub.holds(it.id()) && other.holds(it.id()));
    });
  }

  /** The shop leaves before the comparison, so its next sale begins the strand in a new index. */
  @ParameterizedTest
  @CsvSource({"0, true", "-1, true", "-1, false"})
  void hubThatReturnsToAnEmptyBackupGetsTheSalesBeforeTheNextOne(
      int shopClockErrorDays, boolean isCorrected) {
    Transcript life =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> {
              script.tolerate(Leniency.NEEDLESS_WARNINGS);
              Node hub = script.start();
              Node shop = script.startLeaf(hub);
              script.takeSnapshot(hub);
              script.pass(Script.EXCHANGE);
              script.bootWithClock(shop, Duration.ofDays(shopClockErrorDays));
              script.publish(shop, 2);
              if (isCorrected) {
                script.correctClock(shop);
              }
              script.pass(Script.EXCHANGE);
              script.lifetime.faults.restore(hub);
              script.publish(shop, 1);
              script.awaitAll(hub, List.of(script.envelopes().getLast()));
              script.stop(shop);
              script.restartWithoutIndex(hub);
              script.pass(Script.EXCHANGE);
              assertThat(hub.holds(script.envelopes().getFirst().id())).isFalse();

              script.restart(shop);
              script.pass(Script.EVICTION);

              assertThat(script.envelopes()).hasSize(3).allMatch(it -> hub.holds(it.id()));
            });
    assertThat(life.broken()).as(life::toString).isEmpty();
  }

  /** By their signed times, the sales are older than all that the surviving hub remembers. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void survivorGetsTheFirstSalesOfAShopWhoseClockWasSlow(boolean isCorrected) {
    Transcript life =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> {
              Node survivor = script.start();
              Node lost = script.start();
              Node shop = script.startLeaf(null);
              script.submit(survivor, 600);
              script.pass(Script.EXCHANGE);
              script.stop(survivor);
              script.bootWithClock(shop, Duration.ofDays(-1));
              script.publish(shop, 2);
              if (isCorrected) {
                script.correctClock(shop);
              }
              script.pass(Script.EVICTION);
              script.expectEmptyOutbox(shop);
              script.stop(lost);
              script.lifetime.world.remove(lost);

              script.restart(survivor);
              script.pass(Duration.ofMinutes(1));

              assertThat(script.envelopes()).hasSize(2).allMatch(it -> survivor.holds(it.id()));
              script.start();
            });
    assertThat(life.broken()).as(life::toString).isEmpty();
  }

  @Test
  void leafRepairsAnEnvelopeThatItsHubHasPrunedAndGotBack() {
    Transcript life =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> {
              Node hub = script.start();
              Node other = script.startWithRetention(4);
              Node shop = script.startLeaf(hub);
              script.publish(other, 1);
              script.pass(Script.EXCHANGE);
              Tracked sale = script.envelopes().getFirst();
              script.importHistory(140, hub);
              assertThat(hub.holds(sale.id())).isFalse();
              script.importOld(hub, other, List.of(sale));
              script.pass(Script.EXCHANGE);
              script.restartWithoutIndex(hub);
              script.stop(shop);
              script.damage(shop, sale);

              script.restart(shop);
              script.pass(Script.EVICTION);

              assertThat(shop.holds(sale.id())).isTrue();
            });
    assertThat(life.broken()).as(life::toString).isEmpty();
  }

  @Test
  void auditFindsALeafThatOffersRestoredHubsNothing() {
    Transcript life = run(Messaging.Bug.LEAF_OFFERS_NOTHING, LeafRecoveryTest::restoreBothHubs);

    assertThat(life.broken()).as(life::toString).containsKey(Promise.LEAVES_SUPPLY_THEIR_HUBS);
  }

  private static void restoreBothHubs(Script script, Node hub, Node other, Node shop) {
    script.takeSnapshot(hub);
    script.takeSnapshot(other);
    script.publish(shop, "orders", 0);
    script.publish(shop, 2);
    script.pass(Script.EXCHANGE);
    script.connectOnly(shop);
    script.lifetime.faults.restore(hub);
    script.lifetime.faults.restore(other);

    script.connectAll();
    script.pass(Script.EXCHANGE);
  }

  @Test
  void hubWithANewIndexGetsASaleWhoseRecordIsDamaged() {
    live((script, hub, other, shop) -> {
      script.tolerate(Leniency.NEEDLESS_WARNINGS);
      script.stop(other);
      script.publish(shop, 1);
      Tracked sale = script.envelopes().getLast();
      script.publish(shop, 1);
      script.pass(Script.EVICTION);
      script.expectEmptyOutbox(shop);
      script.restart(hub);
      script.submit(hub, 1);
      script.damage(hub, sale);

      script.restartWithoutIndex(hub);
      script.pass(Duration.ofMinutes(1));

      assertThat(unrecovered(hub)).isEmpty();
      assertThat(deliveries(script, hub)).endsWith("1", "2");
      script.restart(other);
    });
  }

  @Test
  void hubWithANewIndexDoesNotFetchTheSalesThatItHasPrunedAndStillKnows() {
    Transcript life =
        Script.runWithTopics(
            Scenario.small(true, 0, 10_000),
            Messaging.Bug.NONE,
            script -> {
              Node hub = script.start();
              Node other = script.start();
              Node shop = script.startLeaf(hub);
              script.submit(hub, 1);
              script.publish(shop, 1);
              Tracked first = script.envelopes().getLast();
              script.pass(Script.EXCHANGE);
              for (int i = 0; i < 400 && hub.holds(first.id()); i++) {
                script.publish(other, "orders", 7_000);
              }
              assertThat(hub.holds(first.id())).as("the first sale is stored").isFalse();
              script.publish(shop, 1);
              script.pass(Script.EXCHANGE);

              script.restartWithoutIndex(hub);
              script.pass(Duration.ofMinutes(1));

              assertThat(shop.holds(first.id())).isTrue();
              assertThat(script.lifetime.world.holdings.copies(hub, first)).hasSize(1);
              assertThat(unrecovered(hub)).isEmpty();
            });
    assertThat(life.broken()).as(life::toString).isEmpty();
  }

  /** The import leaves the log with a sale whose successor the hub has had and forgotten. */
  @Test
  void hubWithANewIndexDoesNotFetchASaleThatItHasForgotten() {
    live((script, hub, other, shop) -> {
      script.tolerate(Leniency.NEEDLESS_WARNINGS, Leniency.REPEATS);
      Tracked first = script.envelopes().getLast();
      script.publish(shop, 1);
      Tracked second = script.envelopes().getLast();
      script.pass(Script.EXCHANGE);
      script.submit(hub, 600);
      script.pass(Script.EXCHANGE);
      script.importOld(hub, shop, List.of(first));

      script.restartWithoutIndex(hub);
      script.pass(Duration.ofMinutes(1));

      assertThat(shop.holds(second.id())).isTrue();
      assertThat(hub.holds(first.id())).isTrue();
      assertThat(hub.holds(second.id())).isFalse();
    });
  }

  @Test
  void hubRepairsAnIndexedSaleFromTheShopThatLinksLater() {
    live((script, hub, other, shop) -> {
      Tracked sale = script.envelopes().getLast();
      script.publish(shop, 1);
      script.pass(Script.EVICTION);
      script.expectEmptyOutbox(shop);
      script.stop(other);
      script.stop(shop);
      script.stop(hub);
      script.damage(hub, sale);
      script.restart(hub);
      script.pass(Duration.ofMinutes(2));
      var store = hub.running().orElseThrow().store;
      assertThat(store.gaps().repairs()).isZero();

      script.restart(shop);
      script.pass(Script.EXCHANGE);

      assertThat(store.gaps().repairs()).isPositive();
      script.restart(other);
    });
  }

  @Test
  void shopThatChangesSidesInAPartitionHasNoSaleMissingOrLate() {
    live((script, hub, other, shop) -> {
      Node third = script.start();
      script.cutOff(hub, third);
      script.publish(shop, 3);
      script.pass(Script.EVICTION);
      script.expectEmptyOutbox(shop);
      script.connectOnly(hub, third);
      script.publish(shop, 1);

      script.reconnect(shop);

      assertThat(deliveries(script, hub)).containsExactly("0", "1", "2", "3", "4");
      assertThat(deliveries(script, third)).containsExactly("0", "1", "2", "3", "4");
      script.reconnect(other);
    });
  }

  @Test
  void saleThatTheShopHasPrunedRaisesAFindingUntilAnotherHubBringsIt() {
    live((script, hub, other, shop) -> {
      script.stop(hub);
      script.publish(shop, 1);
      script.pass(Script.EVICTION);
      script.skip(Duration.ofHours(1));
      assertThat(shop.holds(script.envelopes().getLast().id())).isFalse();
      script.stop(other);

      script.restart(hub);
      script.pass(Duration.ofMinutes(1));

      assertThat(unrecovered(hub))
          .containsExactly(new TopicFacts.Unrecovered(shop.name, "stock", true));
      assertThat(readerOf(script, hub).record.gaps).isEmpty();

      script.restart(other);
      script.pass(Script.EXCHANGE);

      assertThat(deliveries(script, hub)).containsExactly("0", "1");
      assertThat(unrecovered(hub)).isEmpty();
    });
  }

  @Test
  void declinedSaleRaisesAFindingAndStaysADeadLetterUntilItIsRetried() {
    live((script, hub, _, shop) -> {
      Network network = script.lifetime.world.network;
      network.onLinksOfLeaves =
          frame ->
              frame instanceof Frame.Get(var ids)
                  ? new Frame.Declined(ids, DeclineReason.OTHER)
                  : frame;
      script.connectOnly();
      script.publish(shop, 1);
      script.connectAll();
      // A hub requests an announced body once on each link.
      for (int attempt = 0;
          attempt < 10 && !shop.running().orElseThrow().outbox(1).isEmpty();
          attempt++) {
        script.skip(Duration.ofMinutes(10));
        script.restart(shop);
      }
      script.expectEmptyOutbox(shop);
      network.onLinksOfLeaves = frame -> frame;

      script.restart(shop);
      script.pass(Script.EXCHANGE);

      assertThat(deliveries(script, hub)).containsExactly("0");
      assertThat(unrecovered(hub)).hasSize(1);

      CompletableFuture<Report.Changed> _ =
          shop.running()
              .orElseThrow()
              .mailbox
              .ask(replyTo -> new Input.RetryAsked(new DeadLetterMatch(List.of(), ""), replyTo));
      script.pass(Script.EXCHANGE);

      assertThat(deliveries(script, hub)).containsExactly("0", "1");
      assertThat(unrecovered(hub)).isEmpty();
    });
  }

  @Test
  void goodDayCostsAShopOneQuestionForEachLinkAndUnderATenthMoreBytes() {
    live((script, _, _, shop) -> {
      List<Frame> comparing = new ArrayList<>();
      LongAdder otherBytes = new LongAdder();
      script.connectOnly();
      script.publish(shop, 5);
      script.lifetime.world.network.onLinksOfLeaves =
          frame -> {
            if (frame instanceof Frame.History.Compare || frame instanceof Frame.History.Compared) {
              comparing.add(frame);
            } else if (!(frame instanceof Frame.Members)) {
              otherBytes.add(WireSize.of(frame, true));
            }
            return frame;
          };

      script.connectAll();
      script.publish(shop, 5);
      script.pass(Duration.ofMinutes(5));

      assertThat(comparing).filteredOn(Frame.History.Compare.class::isInstance).hasSize(2);
      assertThat(comparing.stream().mapToLong(it -> WireSize.of(it, true)).sum())
          .isLessThan(otherBytes.sum() / 10);
    });
  }

  private interface Steps {
    void play(Script script, Node hub, Node otherHub, Node shop);
  }

  private static void live(Steps steps) {
    Transcript transcript = run(Messaging.Bug.NONE, steps);
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  /** Both hubs have the shop's first sale when the steps begin. */
  private static Transcript run(Messaging.Bug bug, Steps steps) {
    return Script.runWithTopics(
        Scenario.small(true, 0),
        bug,
        script -> {
          Node hub = script.start();
          Node other = script.start();
          Node shop = script.startLeaf(null);
          script.publish(shop, 1);
          steps.play(script, hub, other, shop);
        });
  }

  private static TopicApplication readerOf(Script script, Node node) {
    return script.lifetime.world.messaging.readersOf(node).getFirst();
  }

  private static List<String> deliveries(Script script, Node node) {
    return List.copyOf(readerOf(script, node).deliveries.values());
  }

  private static List<TopicFacts.Unrecovered> unrecovered(Node hub) {
    return hub.running().orElseThrow().topics.facts().unrecovered();
  }
}
