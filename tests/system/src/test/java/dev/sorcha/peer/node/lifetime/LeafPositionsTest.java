package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.LeafRights;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a shop gets when its rights change, and which of its hubs' warnings it must pass on. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class LeafPositionsTest {
  private static final Scenario CHAIN = Scenario.small(true, 0);
  private static final Duration DAY = Duration.ofDays(1);

  /** More transactions than a hub keeps bodies. */
  private static final int BEYOND_RETENTION = 150;

  @Test
  void returnedRightResumesWhereItWasWithdrawn() {
    live((script, hub, shop) -> {
      script.publish(hub, 1);
      receive(script, shop, "stock.*");
      script.publish(hub, 1);
      script.publish(hub, "stock.north", 0);
      script.pass(Script.EXCHANGE);
      script.restart(shop);
      script.restart(hub);
      script.pass(Script.EXCHANGE);
      receive(script, shop, "stock,stock.*");

      expect(script, shop, 0, "0", "2", "1");
    });
  }

  @Test
  void withdrawalDuringTheFetchOfALargeEnvelopeIsNoLossAndDelaysNoOtherTopic() {
    live(
        CHAIN.with(Mode.LARGE_BODIES),
        1,
        (script, hub, shop) -> {
          World world = script.lifetime.world;
          var isRequested = new AtomicBoolean();
          world.network.onSent =
              (from, frame) ->
                  isRequested.compareAndSet(
                      false, from == shop && frame instanceof Frame.Large.AskPieces);
          world.messaging.publish(hub.running().orElseThrow(), "stock", Frame.MAX_WHOLE);
          world.simulation.runUntil(isRequested::get, Script.EXCHANGE);
          assertThat(isRequested).isTrue();
          receive(script, shop, "stock.*");
          script.publish(hub, "stock.north", 0);
          script.pass(Script.EXCHANGE);
          expect(script, shop, 0, "1");

          script.pass(Script.EVICTION);
          receive(script, shop, "stock,stock.*");
          script.pass(Script.EXCHANGE);
          expect(script, shop, 0, "1", "0");
        });
  }

  @Test
  void addedTopicStartsAtTheRetentionOfTheLeaf() {
    live(
        CHAIN,
        10,
        (script, hub, shop) -> {
          Duration retention = CHAIN.ownAge();
          script.publish(hub, "orders", 0);
          script.skip(retention.dividedBy(2));
          script.publish(hub, "orders", 0);
          script.skip(retention.multipliedBy(3).dividedBy(4));
          receive(script, shop, "stock,orders");

          assertThat(script.envelopes()).allMatch(it -> hub.holds(it.id()));
          expect(script, shop, 0, "1");
        });
  }

  @Test
  void envelopeWhoseBytesReturnAfterPruningStaysAGap() {
    live((script, hub, shop) -> {
      World world = script.lifetime.world;
      script.stop(shop);
      script.publish(hub, 1);
      script.submit(hub, BEYOND_RETENTION);
      script.pass(Script.EXCHANGE);
      Tracked envelope = script.envelopes().getFirst();
      assertThat(hub.holds(envelope.id())).isFalse();
      script.importOld(hub, world.nodes.get(1), List.of(envelope));
      script.restart(shop);
      script.pass(Script.EVICTION);

      assertThat(world.holdings.holds(hub, envelope)).isTrue();
      expect(script, hub, 0, "0");
      expect(script, shop, 1);
      assertThat(world.lossCauses.of(shop, envelope)).contains(Cause.PRUNED_BEFORE_FETCHING);
    });
  }

  @Test
  void addedTopicBringsItsStoredMessages() {
    live((script, hub, shop) -> {
      script.publish(hub, "orders", 0);
      script.publish(hub, 1);
      receive(script, shop, "stock,orders");

      expect(script, shop, 0, "1", "0");
    });
  }

  @Test
  void hubWhoseClockIsBehindTheGrantListsTheAddedTopic() {
    live((script, hub, shop) -> {
      script.restartWithClock(hub, DAY.negated());
      script.pass(Script.EXCHANGE);
      receive(script, shop, "stock,orders");
      script.publish(hub, "orders", 0);
      script.pass(Script.EXCHANGE);

      expect(script, shop, 0, "0");
    });
  }

  @Test
  void messageWaitsForAnEarlierOneThatItsLeafMayNoLongerReceive() {
    live((script, hub, shop) -> {
      script.stop(shop);
      script.publish(hub, 2);
      grant(script, shop, "orders");
      script.restart(shop);
      script.pass(Script.EXCHANGE);

      script.importOld(shop, hub, script.envelopes().subList(1, 2));
      script.pass(Script.EXCHANGE);

      assertThat(shop.history.hasStanding(script.envelopes().getLast())).isTrue();
      expect(script, shop, 0);
    });
  }

  @Test
  void grantThatIsDatedTooLateBringsNoEarlierMessages() {
    live((script, hub, shop) -> {
      script.tolerate(Leniency.PASSING_OVER);
      script.publish(hub, "orders", 0);
      script.bootWithClock(hub, DAY);
      script.pass(Script.EXCHANGE);
      LeafRights rights =
          shop.rights.now().with(LeafRights.Kind.RECEIVE, List.of("stock", "orders"));
      script.lifetime.world.leaves.change(shop, rights, DAY);
      script.pass(Script.EXCHANGE);
      script.publish(hub, "orders", 0);
      script.pass(Script.EXCHANGE);

      expect(script, shop, 0, "1");
    });
  }

  @Test
  void leafWhoseClockJumpsAheadMayTakeAnOlderHubForYounger() {
    Transcript transcript =
        Script.runWithTopics(
            CHAIN,
            Messaging.Bug.NONE,
            script -> {
              script.tolerate(Leniency.NEEDLESS_WARNINGS);
              Node first = script.start();
              script.start();
              script.submit(first, 2 * BEYOND_RETENTION);
              Node shop = script.startLeaf(script.start());
              script.pass(Script.EXCHANGE);

              script.restartWithClock(shop, Duration.ofHours(3));
              script.pass(Script.EVICTION);

              assertThat(shop.running().orElseThrow().catchingUp().losses()).hasSize(1);
            });
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  @Test
  void addedTopicIncludesWhatAHubStoredBeforeItsRunningClockWasCorrected() {
    live((script, hub, shop) -> {
      script.stop(shop);
      receive(script, shop, "stock,orders");
      script.bootWithClock(hub, DAY.negated());
      script.publish(hub, "orders", 0);
      script.correctClock(hub);
      script.restart(hub);
      script.restart(shop);
      script.pass(Script.EXCHANGE);

      expect(script, shop, 0, "0");
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void leafWithoutACursorGetsWhatAHubStoredBeforeItsRunningClockWasCorrected(boolean bootsWrong) {
    live((script, hub, shop) -> {
      Node second = script.lifetime.world.nodes.get(1);
      script.stop(shop);
      if (bootsWrong) {
        script.bootWithClock(second, DAY.negated());
      } else {
        script.stepClock(second, DAY.negated());
      }
      script.publish(second, 1);
      script.correctClock(second);
      script.changeHub(shop, second);
      script.restart(shop);
      script.pass(Script.EXCHANGE);

      expect(script, shop, 0, "0");
    });
  }

  @Test
  void leafWithoutACursorGetsWhatAHubStoredWithASlowClockThatWasRightAtTheNextStart() {
    live((script, hub, shop) -> {
      script.stop(shop);
      script.bootWithClock(hub, DAY.multipliedBy(-400));
      script.publish(hub, 2);
      script.bootWithClock(hub, Duration.ZERO);
      script.restartWithoutIndex(hub);
      script.restart(shop);
      script.pass(Script.EVICTION);

      expect(script, shop, 0, "0", "1");
    });
  }

  @Test
  void correctedClockAddsNothingThatIsOlderThanTheRetentionOfTheLeaf() {
    live(
        CHAIN,
        10,
        (script, hub, shop) -> {
          script.stop(shop);
          script.publish(hub, "orders", 0);
          script.skip(CHAIN.ownAge().multipliedBy(2));
          receive(script, shop, "stock,orders");
          script.bootWithClock(hub, CHAIN.ownAge().multipliedBy(-5));
          script.publish(hub, "orders", 0);
          script.correctClock(hub);
          script.restart(shop);
          script.pass(Script.EXCHANGE);

          assertThat(script.envelopes()).allMatch(it -> hub.holds(it.id()));
          expect(script, shop, 0, "1");
        });
  }

  @Test
  void whatWasPrunedBeforeTheGrantIsNeitherAGapNorMissing() {
    live((script, hub, shop) -> {
      script.publish(hub, "orders", 0);
      prune(script, hub);
      receive(script, shop, "stock,orders");
      script.publish(hub, "orders", 0);
      script.pass(Script.EXCHANGE);

      expect(script, shop, 0, "1");
    });
  }

  @Test
  void whatASlowClockDatedBeforeTheGrantIsAGapIfItIsPrunedWithEarlierMessages() {
    live((script, hub, shop) -> {
      script.publish(hub, "orders", 0);
      script.pass(Script.EXCHANGE);
      script.stop(shop);
      receive(script, shop, "stock,orders");
      script.bootWithClock(hub, DAY.multipliedBy(-400));
      script.publish(hub, "orders", 0);
      script.correctClock(hub);
      script.submit(hub, 600);
      prune(script, hub);
      script.restart(shop);
      script.pass(Script.EVICTION);

      expect(script, shop, 1);
    });
  }

  /** The start shows that the clock was behind, but not how long the hub had been silent before. */
  @Test
  void whatASlowClockHasPrunedIsAGapAlsoIfOnlyTheNextStartCorrectsIt() {
    live((script, hub, shop) -> {
      script.publish(hub, 1);
      script.pass(Script.EXCHANGE);
      script.stop(shop);
      script.skip(Duration.ofMinutes(20));
      receive(script, shop, "stock,orders");
      script.bootWithClock(hub, DAY.multipliedBy(-20));
      script.publish(hub, "orders", 0);
      script.submit(hub, 600);
      assertThat(hub.holds(script.envelopes().getLast().id())).isFalse();
      script.bootWithClock(hub, Duration.ZERO);
      script.restart(shop);
      script.pass(Script.EVICTION);

      expect(script, shop, 1, "0");
    });
  }

  /** The index learns of pruning up to a second after the log. */
  @Test
  void whatWasPrunedJustBeforeTheGrantIsNoGap() {
    live((script, hub, shop) -> {
      script.publish(hub, "orders", 0);
      script.pass(Script.EXCHANGE);
      Tracked order = script.envelopes().getFirst();
      for (int i = 0; i < BEYOND_RETENTION && hub.holds(order.id()); i++) {
        script.submit(hub, 1, Duration.ofMillis(20));
      }
      assertThat(hub.holds(order.id())).isFalse();
      grant(script, shop, "stock,orders");
      script.publish(hub, 1);
      script.pass(Script.EVICTION);

      expect(script, shop, 0, "1");
    });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void whatIsPrunedWhileTheLeafFetchesItIsAGapOnlyIfItFollowsTheGrant(int losses) {
    live(
        CHAIN.with(Mode.THIN_LINE),
        1,
        (script, hub, shop) -> {
          for (int i = 0; i < 8; i++) {
            script.publish(hub, "orders", 10_000);
          }
          script.stop(shop);
          receive(script, shop, "stock,orders");
          for (int i = 0; i < losses; i++) {
            script.publish(hub, "orders", 10_000);
          }
          List<Tracked> orders = script.envelopes();
          script.restart(shop);
          script.awaitAll(shop, orders.subList(0, 1));
          script.submit(hub, BEYOND_RETENTION, Duration.ofMillis(5));
          script.pass(Script.EXCHANGE);

          assertThat(shop.history.hasStanding(orders.get(7))).isFalse();
          assertThat(shop.running().orElseThrow().catchingUp().losses()).hasSize(losses);
          assertThat(shop.running().orElseThrow().catchingUp().unserved()).isEmpty();
        });
  }

  @Test
  void whatWasPrunedAfterTheGrantIsAGap() {
    live((script, hub, shop) -> {
      script.stop(shop);
      receive(script, shop, "stock,orders");
      script.publish(hub, "orders", 0);
      prune(script, hub);
      script.restart(shop);
      script.publish(hub, "orders", 0);
      script.pass(Script.EXCHANGE);

      expect(script, shop, 1, "1 after 1 missing");
    });
  }

  @Test
  void whatWasPrunedDuringAWithdrawalIsAGap() {
    live((script, hub, shop) -> {
      receive(script, shop, "stock.*");
      script.publish(hub, 1);
      prune(script, hub);
      receive(script, shop, "stock,stock.*");

      expect(script, shop, 1);
    });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void rebuildIsAGapForAnAbsentLeafOnlyIfItMissedWhatIsPruned(int missed) {
    live((script, hub, shop) -> {
      script.stop(shop);
      script.publish(hub, missed == 0 ? "orders" : "stock", 0);
      prune(script, hub);
      script.restartWithoutIndex(hub);
      script.pass(Script.EXCHANGE);
      script.restart(hub);
      script.restart(shop);
      script.pass(Script.EXCHANGE);

      expect(script, shop, missed);
    });
  }

  @Test
  void rebuildIsAPossibleGapForALeafWhoseCrashTookItsLatestProgress() {
    // With a long retention, a leaf takes its time to write its progress.
    live(
        CHAIN.withAges(Duration.ofDays(7)),
        1,
        (script, hub, shop) -> {
          script.tolerate(Leniency.NEEDLESS_WARNINGS);
          script.publish(hub, 1);
          script.submit(hub, BEYOND_RETENTION);
          script.pass(Script.EVICTION);
          script.restart(shop);
          script.pass(Duration.ofSeconds(5));
          script.publish(hub, 1);
          script.pass(Duration.ofSeconds(5));
          script.kill(shop);
          script.pass(Script.EXCHANGE);
          script.restartWithoutIndex(hub);
          script.restart(shop);
          script.pass(Script.EXCHANGE);

          expect(script, shop, 1, "0", "1");
        });
  }

  @Test
  void rebuildIsAGapForALeafThatWasRolledBack() {
    live((script, hub, shop) -> {
      script.tolerate(Leniency.NEEDLESS_WARNINGS);
      script.takeSnapshot(shop);
      script.publish(hub, 1);
      prune(script, hub);
      script.cutOff(shop);
      script.rollBack(shop);
      script.restartWithoutIndex(hub);
      script.reconnect(shop);

      expect(script, shop, 1);
    });
  }

  @Test
  void restoreIsAGapEvenIfTheHubAlsoRebuildsItsIndex() {
    live((script, hub, shop) -> {
      script.tolerate(Leniency.NEEDLESS_WARNINGS);
      script.publish(hub, 1);
      prune(script, hub);
      script.stop(shop);
      script.takeSnapshot(hub);
      script.lifetime.faults.restore(hub);
      script.restartWithoutIndex(hub);
      script.restart(shop);
      script.pass(Script.EXCHANGE);

      assertThat(shop.running().orElseThrow().catchingUp().losses()).isNotEmpty();
      // The log reports the restore itself with its next delivery.
      script.submit(hub, 1);
    });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void newHubIsAGapOnlyIfTheLeafReadTheOlderOneWithFewerRights(int withdrawn) {
    live((script, hub, shop) -> {
      receive(script, shop, withdrawn == 0 ? "stock" : "stock.*");
      script.publish(hub, 1);
      prune(script, hub);
      Node younger = script.start();
      script.pass(Script.EVICTION);
      script.stop(shop);
      script.changeHub(shop, younger);
      receive(script, shop, "stock");
      script.restart(shop);
      script.pass(Script.EVICTION);

      assertThat(shop.running().orElseThrow().catchingUp().losses()).hasSize(withdrawn);
    });
  }

  @Test
  void newHubIsAGapIfTheOlderOneWasCutOff() {
    Transcript transcript =
        Script.runWithTopics(
            CHAIN,
            Messaging.Bug.NONE,
            script -> assertThatCode(() -> readCutOffHub(script)).doesNotThrowAnyException());
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  /** The older hub calls itself behind until it has read the new one, which the leaf meets then. */
  @Test
  void newHubIsNoGapWhileTheOlderOneReadsIt() {
    Transcript transcript =
        Script.runWithTopics(
            CHAIN,
            Messaging.Bug.NONE,
            script -> assertThatCode(() -> addHub(script)).doesNotThrowAnyException());
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  private static void addHub(Script script) throws Exception {
    World world = script.lifetime.world;
    var members =
        new Members(
            script.lifetime, () -> world.nodes.size() == 1 ? world.addLeaf() : world.add(false, 1));
    var operators = new Operators(members);
    Member older = members.machines.getFirst();
    Node shop = operators.join(operators.inviteLeaf(older, "shop")).host;
    script.publish(shop, 1);
    prune(script, older.host);
    script.submit(older.host, 50);

    operators.join(operators.invite(older, "younger", 1));
    script.pass(Script.EVICTION);

    assertThat(shop.running().orElseThrow().catchingUp().losses()).isEmpty();
  }

  /** Only a real member list tells a hub that there are others. */
  private static void readCutOffHub(Script script) throws Exception {
    World world = script.lifetime.world;
    var members =
        new Members(
            script.lifetime, () -> world.nodes.size() == 3 ? world.addLeaf() : world.add(false, 1));
    var operators = new Operators(members);
    Member authority = members.machines.getFirst();
    operators.join(operators.invite(authority, "second", 1));
    Node older = operators.join(operators.invite(authority, "older", 1)).host;
    Node shop = operators.join(operators.inviteLeaf(authority, "shop")).host;
    script.pass(Script.EXCHANGE);
    script.cutOff(older, shop);
    script.publish(authority.host, 1);
    prune(script, authority.host);
    Node younger = operators.join(operators.invite(authority, "younger", 1)).host;
    script.pass(Script.EVICTION);
    script.stop(shop);
    script.changeHub(shop, younger);
    script.moveTo(shop, younger);
    script.restart(shop);
    script.pass(Script.EVICTION);

    expect(script, shop, 1);
    script.reconnect(older);
    assertThat(older.running().orElseThrow().catchingUp().losses())
        .as("the losses of the older hub, which the younger one cannot have supplied")
        .isNotEmpty();
  }

  private static void receive(Script script, Node shop, String patterns) {
    grant(script, shop, patterns);
    script.pass(Duration.ofSeconds(10));
  }

  private static void grant(Script script, Node shop, String patterns) {
    script.lifetime.world.leaves.change(
        shop, shop.rights.now().with(LeafRights.Kind.RECEIVE, LeafRights.split(patterns)));
  }

  private static void prune(Script script, Node hub) {
    script.submit(hub, BEYOND_RETENTION);
    script.skip(DAY);
    assertThat(script.envelopes()).noneMatch(it -> hub.holds(it.id()));
  }

  private static void expect(Script script, Node shop, int losses, String... deliveries) {
    World world = script.lifetime.world;
    assertThat(world.messaging.readersOf(shop).getFirst().deliveries.values())
        .containsExactly(deliveries);
    assertThat(shop.running().orElseThrow().catchingUp().losses()).hasSize(losses);
  }

  private interface Steps {
    void play(Script script, Node hub, Node shop);
  }

  /** The shop reaches only the first of two hubs. */
  private static void live(Steps steps) {
    live(CHAIN, 1, steps);
  }

  private static void live(Scenario scenario, int hubRetentionFactor, Steps steps) {
    Transcript transcript =
        Script.runWithTopics(
            scenario,
            Messaging.Bug.NONE,
            script -> {
              Node hub = script.startWithRetention(hubRetentionFactor);
              script.start();
              steps.play(script, hub, script.startLeaf(hub));
            });
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }
}
