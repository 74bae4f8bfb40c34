package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.LeafRights;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The judge excuses no more than the guarantees do. Each life here has a fault that it must find.
 */
@Tag("long")
@ExtendWith(QuietNodes.class)
final class NarrowExcusesTest {

  private static final Scenario SMALL = Scenario.small(true, 0);

  /** Nodes that remember few IDs forget a transaction soon. */
  private static final Scenario FORGETFUL = Scenario.small(true, 0, 80);

  @Test
  void oneCopyIsNoCustodyWhileAnotherMemberIsOnlyDown() {
    Transcript life =
        Script.run(
            SMALL,
            PlantedBug.ONE_COPY_IS_CUSTODY,
            script -> {
              Node sender = script.start();
              script.start();
              Node absent = script.start();
              script.stop(absent);
              script.submit(sender, 1, Duration.ofSeconds(5));
              script.restart(absent);
            });

    assertBreaks(life, Promise.OUTBOX_KEEPS, "does not wait for c");
  }

  @Test
  void copyOfALeafIsNoCustody() {
    Transcript life =
        withTopics(script -> {
          Node hub = script.start();
          script.start();
          Node leaf = script.startLeaf(hub);
          script.connectOnly(hub, leaf);
          script.publish(hub, 1);
          Tracked message = script.envelopes().getLast();
          script.awaitAll(leaf, List.of(message));
          message.acknowledgementsTo(hub).put(leaf.id, script.lifetime.world.simulation.nanos());
          pretend(script, hub, new Effect.Save(new Change.Release(message.id())));
          script.connectAll();
        });

    assertBreaks(life, Promise.OUTBOX_KEEPS, "no full member");
  }

  @Test
  void timeOfflineIsNoAttempt() {
    Transcript life =
        sound(
            SMALL,
            script -> {
              Node sender = script.start();
              script.start();
              script.connectOnly();
              Tracked waiting = script.submit(sender, 1, Duration.ofSeconds(10)).getFirst();
              pretend(
                  script,
                  sender,
                  new Effect.Publish(
                      new NodeEvent.AttemptFailed(waiting.id(), 1, Duration.ZERO, "no peer")));
              script.connectAll();
            });

    assertBreaks(life, Promise.OUTBOX_KEEPS, "no reachable peer");
  }

  /** The bytes in flight can make an attempt last for minutes. */
  @Test
  void refusalJustifiesOneFailedAttemptHoweverLongAgoItCame() {
    Transcript life =
        sound(
            SMALL.with(Mode.VALIDATORS).with(Mode.LARGE_BODIES),
            script -> {
              World world = script.lifetime.world;
              Node refusing = script.start();
              Node sender = script.start();
              Node undecided = script.start();
              undecided.isValidatorDown = true;
              script.lifetime.workload.submitLarge(sender.running().orElseThrow());
              Tracked forgery = world.ledger.all.getLast();
              forgery.isForged = true;
              script.pass(Duration.ofSeconds(2));
              script.stop(refusing);
              script.pass(Duration.ofSeconds(30));
              var failed =
                  new Effect.Publish(
                      new NodeEvent.AttemptFailed(forgery.id(), 1, Duration.ZERO, "refused"));

              pretend(script, sender, failed);
              assertThat(world.transcript.broken()).isEmpty();
              pretend(script, sender, failed);

              undecided.isValidatorDown = false;
              script.restart(refusing);
            });

    assertBreaks(life, Promise.OUTBOX_KEEPS, "no reachable peer");
  }

  @Test
  void deadLetterNeedsFiveAttempts() {
    Transcript life =
        Script.run(
            SMALL,
            PlantedBug.GIVES_UP_TOO_EARLY,
            script -> {
              Node sender = script.start();
              script.start();
              script.connectOnly();
              Tracked waiting = script.submit(sender, 1, Duration.ofSeconds(5)).getFirst();
              script.damage(sender, waiting);
              script.restart(sender);
              script.connectAll();
              script.pass(Duration.ofMinutes(1));
            });

    assertBreaks(life, Promise.OUTBOX_KEEPS, "after 4 failed attempts");
  }

  @Test
  void damageFurtherOnDoesNotMakeNewsOfAGapThatARebuildRestates() {
    Transcript life =
        Script.runWithTopics(
            SMALL,
            Messaging.Bug.NONE,
            script -> {
              World world = script.lifetime.world;
              Node node = script.start();
              Tracked plain = script.submit(node, 1).getFirst();
              script.publish(node, "orders", 0);
              script.stop(node);
              script.damage(node, plain);
              world.messaging.loseIndex(node);
              script.restart(node);
              script.pass(Script.EVICTION);
              script.publish(node, "orders", 0);
              script.pass(Script.EXCHANGE);

              // These have no reader yet when the second is destroyed.
              for (String topic : List.of("orders", "stock", "returns")) {
                int count = node.history.bySequence.size();
                world.messaging.publish(node.running().orElseThrow(), topic, 0);
                world.simulation.runUntil(
                    () -> node.history.bySequence.size() > count, Script.EXCHANGE);
              }
              script.kill(node);
              script.damage(node, script.envelopes().reversed().get(1));
              world.messaging.loseIndex(node);
              script.restart(node);
              script.pass(Script.EVICTION);
              // The audit needs a second member that takes the transactions into custody.
              script.start();
            });

    assertThat(life.broken()).as(life::toString).doesNotContainKey(Promise.GAPS_ARE_REPORTED);
  }

  @Test
  void lostMemberThatOnlyARestoredAuthorityKnewIsAStranger() {
    Transcript life =
        Script.runWithTopics(
            SMALL,
            Messaging.Bug.NONE,
            script -> assertThatCode(() -> forgetAMember(script)).doesNotThrowAnyException());

    assertThat(life.broken()).as(life::toString).isEmpty();
  }

  private static void forgetAMember(Script script) throws Exception {
    World world = script.lifetime.world;
    var members = new Members(script.lifetime, () -> world.add(false, 1));
    var operators = new Operators(members);
    Member authority = members.machines.getFirst();
    script.takeSnapshot(authority.host);
    script.pass(Script.EXCHANGE);
    Node lost = operators.join(operators.invite(authority, "lost", 1)).host;
    script.publish(lost, 1);
    script.pass(Script.EXCHANGE);
    script.lifetime.faults.loseForGood(lost);
    script.rollBack(authority.host);

    script.importOld(authority.host, lost, script.envelopes());
    Node newcomer = operators.join(operators.invite(authority, "new", 1)).host;
    script.awaitAll(newcomer, script.envelopes());
    script.pass(Script.EXCHANGE);

    assertThat(world.messaging.readersOf(newcomer)).allMatch(it -> it.deliveries.isEmpty());
  }

  @Test
  void subscriberThatWasToldOfDamageMayPassTheRepairInANewIndex() {
    Transcript life =
        Script.runWithTopics(
            SMALL,
            Messaging.Bug.NONE,
            script -> {
              World world = script.lifetime.world;
              Node node = script.start();
              Node other = script.start();
              // These have no reader yet when the first is destroyed.
              for (int i = 0; i < 2; i++) {
                world.messaging.publish(node.running().orElseThrow(), "orders", 0);
                int count = i;
                world.simulation.runUntil(
                    () -> other.history.bySequence.size() > count, Script.EXCHANGE);
              }
              script.stop(node);
              script.stop(other);
              script.damage(node, script.envelopes().getFirst());
              script.restart(node);
              script.pass(Script.EVICTION);
              script.publish(node, "orders", 0);
              script.pass(Script.EXCHANGE);
              world.start(other);
              world.simulation.runUntil(
                  () -> node.holds(script.envelopes().getFirst().id()), Script.EVICTION);
              script.kill(node);
              world.messaging.loseIndex(node);
              script.restart(node);
              script.pass(Script.EVICTION);
              script.publish(node, "orders", 0);
            });

    assertThat(life.broken()).as(life::toString).isEmpty();
  }

  /** A gap also covers the messages in its range that are pruned before the reader resumes. */
  @Test
  void readerStaysToldOfAGapWhenItsNodeLosesTheDatabase() {
    Script.runWithTopics(
        SMALL,
        Messaging.Bug.NONE,
        script -> {
          World world = script.lifetime.world;
          Node node = script.start();
          IntStream.range(0, 40).forEach(_ -> script.publish(node, "orders", 30_000));
          var reader = new ReaderRecord(world, node, ReaderFilter.ALL, "a slow reader");
          script.start();
          script.pass(Script.EXCHANGE);
          reader.onGap(new Gap(0, 40, Gap.Cause.PRUNED));
          script.submit(node, 150);
          script.skip(Duration.ofDays(1));

          reader.rollBack();

          assertThat(reader.isComplete()).isTrue();
        });
  }

  @Test
  void bytesHaveReturnedEvenIfTheSameImportDisplacesTheirId() {
    sound(
        FORGETFUL,
        script -> {
          World world = script.lifetime.world;
          Node source = script.startWithRetention(8);
          Node node = script.start();
          List<Tracked> all = script.submit(source, 200, Duration.ofMillis(300));
          script.pass(Script.EXCHANGE);
          Holdings.Copy oldest =
              world.holdings.copies(node).stream()
                  .filter(it -> it.forgottenAt == Holdings.NEVER)
                  .findFirst()
                  .orElseThrow();

          script.importOld(node, source, all.subList(0, oldest.tracked.number + 1));
          script.pass(Script.EXCHANGE);

          Holdings.Copy returned = world.holdings.copies(node, oldest.tracked).getLast();
          assertThat(returned.storedAt).isEqualTo(oldest.forgottenAt);
          assertThat(node.history.bySequence).doesNotContainKey(returned.position);
          assertThat(world.lossCauses.hasReturned(returned)).isTrue();
        });
  }

  @Test
  void releaseMayOvertakeTheAnswerToAResubmission() {
    assertThat(resubmit(true).broken()).isEmpty();
  }

  @Test
  void releaseBeforeAResubmissionDoesNotCountForIt() {
    assertBreaks(resubmit(false), Promise.OUTBOX_KEEPS, "neither kept nor released");
  }

  /** Shows the judge the resubmission of a transaction that is in custody. */
  private static Transcript resubmit(boolean isReleasedMeanwhile) {
    return sound(
        SMALL,
        script -> {
          Ledger ledger = script.lifetime.world.ledger;
          Node sender = script.start();
          script.start();
          Tracked again = script.submit(sender, 1, Duration.ofSeconds(5)).getFirst();
          ledger.submitted(sender, again);
          if (isReleasedMeanwhile) {
            var release = new Effect.Save(new Change.Release(again.id()));
            ledger.stepped(sender, new Input.Stopping(), List.of(release));
          }
          long sequence = sender.history.lastSequence();
          ledger.answered(sender, again, new Report.Accepted(again.id(), sequence, true));
        });
  }

  @Test
  void fullWindowOfRefusedMessagesMayDelayOtherTopics() {
    Transcript life = publishBehindRefusedMessages(5 * SMALL.maxInFlight(), frame -> frame);

    assertThat(life.broken()).as(life::toString).isEmpty();
  }

  @Test
  void fewRefusedMessagesExcuseNoDelay() {
    Transcript life =
        publishBehindRefusedMessages(
            SMALL.maxInFlight() - 1,
            frame ->
                frame instanceof Frame.Push || frame instanceof Frame.Announce
                    ? new Frame.Pong(0)
                    : frame);

    assertBreaks(life, Promise.SPREADS_AT_ONCE, "a lacks");
  }

  private static Transcript publishBehindRefusedMessages(int count, UnaryOperator<Frame> line) {
    return withTopics(script -> {
      World world = script.lifetime.world;
      Node hub = script.start();
      Node other = script.start();
      Node leaf = script.startLeaf(hub);
      script.connectOnly(hub, other);
      script.publish(leaf, count);
      world.leaves.change(
          leaf, leaf.rights.now().with(LeafRights.Kind.PUBLISH, LeafRights.split("orders")));
      script.connectAll();
      world.network.onLinksOfLeaves = line;
      script.publish(leaf, "orders", 0);
      script.pass(Duration.ofSeconds(10));
      world.network.onLinksOfLeaves = frame -> frame;
      script.pass(Script.EVICTION);
    });
  }

  private static Transcript sound(Scenario scenario, Consumer<Script> steps) {
    return Script.run(scenario, PlantedBug.NONE, steps);
  }

  private static Transcript withTopics(Consumer<Script> steps) {
    return Script.runWithTopics(Scenario.small(true, 2), Messaging.Bug.NONE, steps);
  }

  /** Shows the judge an effect that the node's core has not had. */
  private static void pretend(Script script, Node node, Effect effect) {
    script.lifetime.world.outboxCheck.stepped(
        node.running().orElseThrow(), new Input.Stopping(), List.of(effect));
  }

  private static void assertBreaks(Transcript life, Promise promise, String words) {
    assertThat(life.broken().get(promise)).as(life::toString).contains(words);
  }
}
