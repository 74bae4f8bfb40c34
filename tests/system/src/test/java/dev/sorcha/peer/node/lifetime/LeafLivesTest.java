package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.net.network.Invitation;
import dev.sorcha.peer.topics.index.TopicBacklog;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lives of a shop that is a leaf. Each ends with the audit of all promises. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class LeafLivesTest {

  private static final Duration WEEK = Duration.ofDays(7);

  /** More transactions than a hub keeps bodies. */
  private static final int BEYOND_RETENTION = 150;

  @Test
  void leafGetsItsTopicAtOnceAndSendsItsOwnMessages() {
    live((script, hub, other) -> {
      Node shop = script.startLeaf(null);
      script.publish(hub, "orders", 0);
      script.submit(hub, 5);
      script.publish(other, 2);
      script.publish(shop, "orders", 0);

      expect(script, shop, "1", "2", "3");
      expect(script, other, "0", "1", "2", "3");
      assertThat(shop.history.standing()).hasSize(3);
    });
  }

  @Test
  void longAndLargeMessagesArriveInOrder() {
    live((script, hub, _) -> {
      Node shop = script.startLeaf(null);
      script.stop(shop);
      script.publish(hub, "stock", Frame.MAX_WHOLE);
      script.publish(hub, "stock", Frame.MAX_PUSHED_BYTES);
      script.publish(hub, 1);
      script.restart(shop);
      script.pass(Script.EXCHANGE);

      expect(script, shop, "0", "1", "2");
    });
  }

  @Test
  void hubKeepsWhatALeafLacksForAWeekAndPrunesTheRestWithoutAGap() {
    live((script, hub, _) -> {
      Node shop = script.startLeaf(hub);
      script.cutOff(shop);
      script.publish(hub, "orders", 0);
      script.submit(hub, BEYOND_RETENTION);
      script.publish(hub, 2);
      script.publish(shop, 2);
      script.skip(WEEK);
      script.restart(hub);
      script.skip(WEEK);
      assertThat(hub.holds(script.envelopes().getFirst().id())).isFalse();
      assertThat(hub.running().orElseThrow().topics.leaves().backlogs().values())
          .extracting(TopicBacklog::messages)
          .containsExactly(2L);
      script.reconnect(shop);

      expect(script, shop, "3", "4", "1", "2");
      expect(script, hub, "0", "1", "2", "3", "4");
      assertThat(losses(shop)).isZero();
      script.skip(WEEK);
      assertThat(hub.holds(script.envelopes().get(1).id())).as("kept after it was read").isFalse();
    });
  }

  @Test
  void pruningInItsTopicIsAGapForAnAbsentLeafButNotForANewOne() {
    live((script, hub, _) -> {
      Node shop = script.startLeaf(hub);
      script.publish(hub, 1);
      script.cutOff(shop);
      script.publish(hub, 2);
      script.submit(hub, BEYOND_RETENTION);
      script.skip(WEEK);
      script.reconnect(shop);
      assertThat(losses(shop)).isOne();
      Node newShop = script.startLeaf(hub);
      script.publish(hub, 1);
      script.pass(Script.EXCHANGE);

      expect(script, shop, "0", "3 after 2 missing");
      expect(script, newShop, "3");
      assertThat(losses(newShop)).isZero();
    });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void changeOfHubIsAGapOnlyIfTheLeafLacksWhatWasPruned(int missed) {
    live((script, hub, other) -> {
      Node shop = script.startLeaf(hub);
      script.publish(hub, 2);
      script.stop(shop);
      script.publish(other, missed);
      script.submit(hub, BEYOND_RETENTION);
      script.skip(WEEK);
      assertThat(script.envelopes()).noneMatch(it -> other.holds(it.id()));
      script.publish(hub, 1);
      script.changeHub(shop, other);
      script.restart(shop);
      script.pass(Duration.ofMinutes(1));

      expect(script, shop, "0", "1", Integer.toString(2 + missed));
      assertThat(losses(shop)).isEqualTo(missed);
    });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void abandonedBranchThatOnlyTheNewHubHadIsAGap(int abandoned) {
    live((script, hub, other) -> {
      Node shop = script.startLeaf(hub);
      script.publish(hub, 1);
      script.stop(shop);
      script.takeSnapshot(hub);
      script.publish(hub, abandoned);
      script.connectOnly(hub, shop);
      script.rollBack(hub);
      script.restart(shop);
      script.publish(hub, 1);
      script.pass(Script.EVICTION);
      expect(script, shop, "0", Integer.toString(1 + abandoned));
      script.stop(shop);
      script.connectAll();
      script.submit(hub, BEYOND_RETENTION);
      script.skip(WEEK);
      assertThat(script.envelopes()).noneMatch(it -> other.holds(it.id()));
      script.changeHub(shop, other);
      script.restart(shop);
      script.pass(Duration.ofMinutes(1));
      assertThat(losses(shop)).isEqualTo(abandoned);
    });
  }

  @Test
  void envelopeThatWaitedAtTheHubBeyondItsRetentionArrivesWithoutAGap() {
    live((script, hub, _) -> {
      Node mill = script.start();
      Node shop = script.startLeaf(hub);
      script.cutOff(mill);
      script.publish(mill, 2);
      Tracked waiting = script.envelopes().getLast();
      script.importOld(hub, mill, List.of(waiting));
      script.importHistory(BEYOND_RETENTION, hub);
      script.pass(Script.EXCHANGE);
      assertThat(hub.holds(waiting.id())).isFalse();
      expect(script, shop);
      script.importOld(hub, mill, script.envelopes().subList(0, 1));
      script.pass(Script.EXCHANGE);
      expect(script, shop, "0", "1");
      assertThat(losses(shop)).isZero();
      script.reconnect(mill);
    });
  }

  @Test
  void hubThatBeganAfterThePruningWarnsAnOlderLeafOnce() {
    live((script, hub, _) -> {
      Node shop = script.startLeaf(hub);
      script.stop(shop);
      script.publish(hub, 1);
      script.submit(hub, BEYOND_RETENTION);
      script.skip(WEEK);
      script.changeHub(shop, script.start());
      script.restart(shop);
      script.pass(Script.EVICTION);

      assertThat(losses(shop)).isOne();
    });
  }

  @Test
  void rolledBackHubUsesPositionsAgainAndItsLeafSkipsNothing() {
    live((script, hub, other) -> {
      Node shop = script.startLeaf(hub);
      script.takeSnapshot(hub);
      script.publish(other, 2);
      script.pass(Script.EXCHANGE);
      script.connectOnly(hub);
      script.rollBack(hub);
      script.publish(hub, 3);
      script.connectAll();

      expect(script, shop, "0", "1", "2", "3", "4");
      script.expectNoRepeat(shop);
    });
  }

  @Test
  void restoredHubPassesItsGapOnAndRepeatsNothing() {
    live((script, hub, other) -> {
      script.tolerate(Leniency.NEEDLESS_WARNINGS);
      Node shop = script.startLeaf(hub);
      script.publish(other, 1);
      script.takeSnapshot(hub);
      script.publish(other, 1);
      script.publish(shop, 1);
      script.lifetime.faults.restore(hub);
      script.pass(Script.EXCHANGE);
      script.publish(other, 1);
      script.pass(Script.EXCHANGE);

      expect(script, shop, "0", "1", "2", "3");
      assertThat(losses(shop)).isOne();
      script.expectNoRepeat(shop);
    });
  }

  @Test
  void leafFillsAHoleThatBothHubsHaveInItsStream() {
    live((script, hub, other) -> {
      Node shop = script.startLeaf(null);
      script.publish(shop, 1);
      script.takeSnapshot(hub);
      script.takeSnapshot(other);
      script.publish(shop, 1);
      script.pass(Script.EXCHANGE);
      script.connectOnly(shop);
      script.rollBack(hub);
      script.rollBack(other);
      script.connectAll();
      script.publish(shop, 1);
      script.pass(Script.EXCHANGE);

      expect(script, hub, "0", "1", "2");
    });
  }

  @Test
  void leafRepairsItsDamagedLogFromAHub() {
    live((script, hub, _) -> {
      Node shop = script.startLeaf(null);
      script.publish(hub, 1);
      script.publish(shop, "orders", 0);
      script.publish(hub, 3);
      script.envelopes().subList(0, 2).forEach(it -> script.damage(shop, it));
      script.pass(Script.EVICTION);

      assertThat(script.envelopes()).allMatch(it -> shop.holds(it.id()));
    });
  }

  @Test
  void newMachineOfALeafGetsWhatWasHeldForTheLostOneBeyondRetention() {
    Transcript transcript =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> assertThatCode(() -> replaceMachine(script)).doesNotThrowAnyException());
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  private static void replaceMachine(Script script) throws Exception {
    World world = script.lifetime.world;
    var members =
        new Members(
            script.lifetime, () -> world.nodes.size() < 2 ? world.add(false, 1) : world.addLeaf());
    var operators = new Operators(members);
    Member hub = members.machines.getFirst();
    operators.join(operators.invite(hub, "other", 1));
    Member lost = operators.join(operators.inviteLeaf(hub, "shop"));
    script.pass(Script.EXCHANGE);
    script.publish(lost.host, 1);
    script.pass(Script.EXCHANGE);
    operators.destroy(lost);
    world.remove(lost.host);

    script.publish(hub.host, 1);
    script.skip(WEEK);
    Invitation invitation = operators.inviteReplacement(hub, "shop");
    script.skip(WEEK);
    Node shop = operators.join(invitation, Optional.of(lost)).host;
    script.pass(Script.EXCHANGE);
    script.publish(shop, 1);
    expect(script, shop, "1", "2");
    expect(script, hub.host, "0", "1", "2");
    assertThat(losses(shop)).isZero();

    script.skip(WEEK);
    assertThat(hub.host.holds(script.envelopes().get(1).id()))
        .as("kept after it was read")
        .isFalse();
  }

  private interface Steps {
    void play(Script script, Node hub, Node otherHub);
  }

  private static void live(Steps steps) {
    Transcript transcript =
        Script.runWithTopics(
            Scenario.small(true, 0).with(Mode.LARGE_BODIES),
            Messaging.Bug.NONE,
            script -> steps.play(script, script.start(), script.start()));
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  private static void expect(Script script, Node node, String... deliveries) {
    World world = script.lifetime.world;
    world.messaging.read();
    assertThat(world.messaging.readersOf(node).getLast().deliveries.values())
        .as(world.transcript::toString)
        .containsExactly(deliveries);
  }

  private static int losses(Node node) {
    NodeRun run = node.running().orElseThrow();
    CompletableFuture<Report.Status> asked = run.mailbox.ask(Input.NodeAsked::new);
    return run.await(asked).join().status().catchingUp().losses().size();
  }
}
