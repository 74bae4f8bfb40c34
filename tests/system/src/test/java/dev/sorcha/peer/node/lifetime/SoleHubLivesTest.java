package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.sorcha.peer.core.boundary.Report;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The life of an office that is the only hub of its shop, with most of its outbox on disk. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class SoleHubLivesTest {
  @Test
  void soleHubPublishesMoreThanItsOutboxHoldsAndAnAbsentLeafGetsItAll() {
    Transcript transcript =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> assertThatCode(() -> live(script)).doesNotThrowAnyException());

    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  @Test
  void leafThatJoinedALostHubFollowsTheSurvivorToItsNewKey() {
    Transcript transcript =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> assertThatCode(() -> changeKeyOfSurvivor(script)).doesNotThrowAnyException());
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  @Test
  void leafThatMissedTwoChangesOfKeyLinksToTheSurvivorAndAwaitsNoOtherKey() {
    Transcript transcript =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> assertThatCode(() -> missChangesOfKey(script)).doesNotThrowAnyException());
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  @Test
  void rebuildIsNoGapForAnUpToDateLeafThatThenChangesItsKey() {
    Transcript transcript =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script ->
                assertThatCode(() -> changeKeyAfterRebuild(script)).doesNotThrowAnyException());
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  @Test
  void hubThatReturnsToABackupFromBeforeTheSecondHubIsASoleHubUntilTheyLink() {
    Transcript transcript =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> assertThatCode(() -> forgetSecondHub(script)).doesNotThrowAnyException());
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  private static void forgetSecondHub(Script script) throws Exception {
    World world = script.lifetime.world;
    var members =
        new Members(
            script.lifetime, () -> world.nodes.size() == 1 ? world.addLeaf() : world.add(false, 1));
    var operators = new Operators(members);
    Member office = members.machines.getFirst();
    Node shop = operators.join(operators.inviteLeaf(office, "shop")).host;
    script.stop(shop);
    script.takeSnapshot(office.host);
    script.pass(Script.EXCHANGE);
    Node second = operators.join(operators.invite(office, "second", 1)).host;
    script.stop(second);
    script.rollBack(office.host);

    List<Tracked> submitted = script.submit(office.host, world.scenario.ids() / 4);

    assertThat(submitted.getFirst().releasedAt).containsExactly(office.host);
    script.restart(second);
    script.restart(shop);
    script.awaitAll(second, submitted);
  }

  private static void changeKeyAfterRebuild(Script script) throws Exception {
    World world = script.lifetime.world;
    var members =
        new Members(
            script.lifetime, () -> world.nodes.size() == 1 ? world.addLeaf() : world.add(false, 1));
    var operators = new Operators(members);
    Member office = members.machines.getFirst();
    Member shop = operators.join(operators.inviteLeaf(office, "shop"));
    script.publish(office.host, 1);
    script.submit(office.host, world.scenario.ids());
    script.skip(Duration.ofDays(1));
    assertThat(office.host.holds(script.envelopes().getFirst().id())).as("pruned").isFalse();
    script.stop(shop.host);
    script.restartWithoutIndex(office.host);
    script.pass(Script.EXCHANGE);

    world.start(shop.host);
    operators.changeKey(shop, false);
    script.pass(Script.EVICTION);

    assertThat(shop.host.running().orElseThrow().catchingUp().losses()).isEmpty();
  }

  private static void missChangesOfKey(Script script) throws Exception {
    World world = script.lifetime.world;
    var members =
        new Members(
            script.lifetime, () -> world.nodes.size() == 1 ? world.addLeaf() : world.add(false, 1));
    var operators = new Operators(members);
    Member founder = members.machines.getFirst();
    Node shop = operators.join(operators.inviteLeaf(founder, "shop")).host;
    Member survivor = operators.join(operators.invite(founder, "second", 1));
    survivor.host.isBootstrapNode = false;
    script.pass(Duration.ofMinutes(1));
    script.stop(shop);
    for (int i = 0; i < 2; i++) {
      operators.changeKey(survivor, false);
      script.pass(Script.EXCHANGE);
    }
    script.lifetime.faults.loseForGood(founder.host);
    operators.takeOver(survivor);
    operators.remove(survivor, "founder");

    script.restart(shop);
    script.publish(shop, 1);
    script.awaitAll(survivor.host, script.envelopes());
  }

  private static void changeKeyOfSurvivor(Script script) throws Exception {
    World world = script.lifetime.world;
    var members =
        new Members(
            script.lifetime, () -> world.nodes.size() == 1 ? world.addLeaf() : world.add(false, 1));
    var operators = new Operators(members);
    Member founder = members.machines.getFirst();
    Node shop = operators.join(operators.inviteLeaf(founder, "shop")).host;
    Member survivor = operators.join(operators.invite(founder, "second", 1));
    script.pass(Duration.ofMinutes(1));
    script.lifetime.faults.loseForGood(founder.host);
    operators.takeOver(survivor);
    operators.remove(survivor, "founder");
    script.pass(Script.EXCHANGE);

    operators.changeKey(survivor, false);
    script.stop(survivor.host);
    script.pass(Script.EVICTION);
    script.restart(survivor.host);
    script.publish(shop, 1);
    script.awaitAll(survivor.host, script.envelopes());
  }

  private static void live(Script script) throws Exception {
    World world = script.lifetime.world;
    var members =
        new Members(
            script.lifetime, () -> world.nodes.size() == 1 ? world.addLeaf() : world.add(false, 1));
    var operators = new Operators(members);
    Member office = members.machines.getFirst();
    Node shop = operators.join(operators.inviteLeaf(office, "shop")).host;
    int capacity = world.scenario.ids() / 4;
    script.pass(Script.EXCHANGE);

    script.publish(office.host, capacity);
    script.stop(shop);
    script.restart(office.host);
    script.publish(office.host, capacity);
    script.skip(Duration.ofDays(7));
    script.restart(shop);
    script.pass(Script.EXCHANGE);

    assertThat(script.envelopes()).hasSize(2 * capacity).allMatch(shop.history::hasStanding);
    script.publish(office.host, capacity / 2);
    assertThat(office.host.holds(script.envelopes().getFirst().id())).as("expired").isFalse();
    assertThat(office.host.running().orElseThrow().outbox(capacity))
        .map(Report.WaitingRow::id)
        .containsExactlyElementsOf(
            script.envelopes().stream().skip(2L * capacity).map(Tracked::id).toList());

    // The audit requires that the rest of the outbox reaches a second hub.
    operators.join(operators.invite(office, "second", 1));
  }
}
