package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.PriorityTopics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Alarms and readings between a hub and a ship on a thin line. The audit checks every message. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class PriorityTopicsTest {
  // A leaf may publish and receive both topics.
  private static final String ALARMS = "stock.north";
  private static final String READINGS = "stock";

  /** Outboxes keep only a few entries in memory, and nodes remember 1,008 IDs. */
  private static final Scenario THIN =
      Scenario.small(true, 2, 1_008).with(Mode.THIN_LINE).with(Mode.LARGE_BODIES);

  /** A reading takes half a second on the line. */
  private static final int READING_BYTES = 10_000;

  private static final Duration PROMPTLY = Duration.ofSeconds(5);

  enum Way {
    FROM_A_LEAF,
    TO_A_LEAF,
    FROM_A_FULL_MEMBER,
    TO_A_FULL_MEMBER
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void alarmsOvertakeThroughARestartABrokenLineAndAChangeOfHub(Way way) {
    live(
        THIN,
        way,
        true,
        fleet -> {
          List<Tracked> backlog = fleet.publish(READINGS, 120, READING_BYTES);
          Tracked first = fleet.alarm();
          fleet.script.restart(fleet.sender);
          fleet.link();
          fleet.expectPromptly(first);
          fleet.expectPromptly(fleet.alarm());

          Tracked interrupted = fleet.alarm();
          fleet.script.pass(ThinLine.LATENCY.multipliedBy(2));
          fleet.unlink();
          fleet.link();
          fleet.expectPromptly(interrupted);

          fleet.unlink();
          Tracked last = fleet.alarm();
          fleet.script.changeHub(fleet.ship, fleet.otherHub);
          fleet.link();
          fleet.expectPromptly(last);

          assertThat(fleet.has(backlog.getLast())).isFalse();
          fleet.script.awaitAll(fleet.receiver, backlog);
        });
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void alarmWaitsForTheBacklogUntilTheSenderHasTheSetting(Way way) {
    live(
        THIN,
        way,
        false,
        fleet -> {
          List<Tracked> backlog = fleet.publish(READINGS, 60, READING_BYTES);
          Tracked alarm = fleet.alarm();
          fleet.link();
          fleet.script.pass(PROMPTLY.multipliedBy(2));
          assertThat(fleet.has(alarm)).isFalse();

          fleet.unlink();
          fleet.world.priorities.set(ALARMS);
          fleet.script.restart(fleet.sender);
          fleet.link();

          fleet.expectPromptly(alarm);
          assertThat(fleet.has(backlog.getLast())).isFalse();
        });
  }

  @Test
  void acknowledgedAlarmLeavesTheOutboxOnDiskForGood() {
    live(
        THIN,
        Way.FROM_A_LEAF,
        true,
        fleet -> {
          List<Tracked> backlog = fleet.publish(READINGS, 60, READING_BYTES);
          Tracked alarm = fleet.alarm();
          fleet.ship.onlyHub = null;
          fleet.link();
          fleet.script.pass(PROMPTLY.multipliedBy(3));
          fleet.unlink();
          fleet.script.restart(fleet.ship);

          assertThat(fleet.ship.running().orElseThrow().outbox(1_000))
              .map(it -> it.id())
              .contains(backlog.getLast().id())
              .doesNotContain(alarm.id());
        });
  }

  @Test
  void hubWithoutTheSettingRelaysTheAlarmOfAReturningMember() {
    live(
        THIN,
        Way.FROM_A_FULL_MEMBER,
        false,
        fleet -> {
          fleet.world.priorities.set(ALARMS);
          fleet.script.restart(fleet.ship);
          fleet.publish(READINGS, 40, READING_BYTES);
          Tracked alarm = fleet.alarm();
          fleet.link();
          fleet.expectPromptly(alarm);
          fleet.script.pass(Duration.ofMillis(400));

          assertThat(fleet.otherHub.history.hasStanding(alarm)).isTrue();
        });
  }

  @Test
  void commandPassesAFileAndIsFetchedOnceAlthoughBothHubsHintIt() {
    live(
        THIN,
        Way.TO_A_LEAF,
        true,
        fleet -> {
          fleet.ship.onlyHub = null;
          fleet.script.connectAll();
          Tracked file = fleet.publish(READINGS, 1, Frame.MAX_WHOLE).getFirst();
          fleet.script.pass(PROMPTLY);
          List<Frame> sent = new ArrayList<>();
          fleet.world.network.onLinksOfLeaves =
              frame -> {
                sent.add(frame);
                return frame;
              };

          fleet.expectPromptly(fleet.alarm());

          assertThat(fleet.has(file)).isFalse();
          fleet.script.awaitAll(fleet.ship, List.of(file));
          assertThat(sent).filteredOn(Frame.History.Hints.class::isInstance).hasSize(2);
          assertThat(sent)
              .filteredOn(it -> it instanceof Frame.Body || it instanceof Frame.History.Bodies)
              .hasSize(1);
        });
  }

  @Test
  void floodOfAlarmsLeavesReadingsTheirShare() {
    live(
        THIN,
        Way.FROM_A_LEAF,
        true,
        fleet -> {
          List<Tracked> readings = fleet.publish(READINGS, 15, READING_BYTES);
          List<Tracked> alarms = fleet.publish(ALARMS, 60, READING_BYTES);
          fleet.link();

          fleet.script.awaitAll(fleet.hub, readings);

          assertThat(fleet.has(alarms.getFirst())).isTrue();
          assertThat(fleet.has(alarms.getLast())).isFalse();
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 80})
  void restoredHubRecoversAlarmsBeforeReadings(int readingsInOutbox) {
    live(
        THIN,
        Way.FROM_A_LEAF,
        true,
        fleet -> {
          fleet.script.tolerate(Leniency.NEEDLESS_WARNINGS);
          List<Node> hubs = List.of(fleet.hub, fleet.otherHub);
          hubs.forEach(fleet.script::takeSnapshot);
          fleet.link();
          List<Tracked> readings = fleet.publish(READINGS, 20, READING_BYTES);
          Tracked lost = fleet.alarm();
          fleet.script.pass(Script.EVICTION);
          fleet.script.expectEmptyOutbox(fleet.ship);
          fleet.unlink();
          hubs.forEach(fleet.script.lifetime.faults::restore);
          List<Tracked> backlog = fleet.publish(READINGS, readingsInOutbox, READING_BYTES);
          fleet.alarm();
          fleet.link();
          assertThat(fleet.hub.holds(lost.id())).isFalse();

          fleet.world.simulation.runUntil(() -> fleet.hub.holds(lost.id()), Duration.ofMinutes(2));

          assertThat(fleet.hub.holds(lost.id())).isTrue();
          assertThat(readings).noneMatch(it -> fleet.hub.holds(it.id()));
          assertThat(backlog.reversed().stream().limit(10)).noneMatch(fleet::has);
          fleet.script.pass(Duration.ofMinutes(2));
          assertThat(readings).allMatch(it -> fleet.hub.holds(it.id()));
        });
  }

  @Test
  void alarmBehindAnOversizedOneIsDeliveredAfterIt() {
    live(
        THIN,
        Way.FROM_A_LEAF,
        true,
        fleet -> {
          fleet.publish(READINGS, 80, READING_BYTES);
          Tracked oversized =
              fleet.publish(ALARMS, 1, PriorityTopics.MAX_ENVELOPE_BYTES).getFirst();
          Tracked alarm = fleet.alarm();
          fleet.link();

          fleet.expectPromptly(alarm);
          assertThat(fleet.has(oversized)).isFalse();
          fleet.script.awaitAll(fleet.hub, List.of(oversized));
          fleet.script.pass(PROMPTLY);
          assertThat(fleet.deliveries()).endsWith("80", "81");
        });
  }

  @Test
  @Tag("long")
  void commandIsNotRepeatedAfterABacklogThatOutlastsTheLeafsMemoryOfIds() {
    live(
        Scenario.small(true, 2).with(Mode.THIN_LINE),
        Way.TO_A_LEAF,
        true,
        fleet -> {
          fleet.script.pass(Script.EVICTION);
          List<Tracked> backlog = new ArrayList<>();
          for (int i = 0; i < 30; i++) {
            backlog.addAll(fleet.publish(READINGS, 30, 1_000));
            fleet.script.pass(Duration.ofSeconds(2));
          }
          Tracked command = fleet.alarm();
          fleet.link();
          fleet.expectPromptly(command);
          // A new link lists the rest again, after the backlog has displaced the command's ID.
          fleet.script.awaitAll(fleet.ship, List.of(backlog.get(600)));
          fleet.unlink();
          fleet.link();
          fleet.script.awaitAll(fleet.ship, List.of(backlog.getLast()));
        });
  }

  private static void live(Scenario scenario, Way way, boolean hasPriority, Consumer<Fleet> steps) {
    Transcript transcript =
        Script.runWithTopics(
            scenario,
            Messaging.Bug.NONE,
            script -> {
              if (hasPriority) {
                script.lifetime.world.priorities.set(ALARMS);
              }
              var fleet = new Fleet(script, way);
              fleet.unlink();
              steps.accept(fleet);
              script.connectAll();
              fleet.world.nodes.forEach(script::expectNoRepeat);
              assertThat(fleet.deliveries()).doesNotHaveDuplicates();
            });
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  private static final class Fleet {
    final Script script;
    final World world;
    final Node hub;
    final Node otherHub;
    final Node ship;
    final Node sender;
    final Node receiver;

    Fleet(Script script, Way way) {
      this.script = script;
      world = script.lifetime.world;
      hub = script.startWithRetention(16);
      otherHub = script.startWithRetention(16);
      ship =
          way == Way.FROM_A_LEAF || way == Way.TO_A_LEAF
              ? script.startLeaf(hub)
              : script.startBehind(hub);
      boolean isUpwards = way == Way.FROM_A_LEAF || way == Way.FROM_A_FULL_MEMBER;
      sender = isUpwards ? ship : hub;
      receiver = isUpwards ? hub : ship;
    }

    List<Tracked> publish(String topic, int count, int bytes) {
      int before = script.envelopes().size();
      for (int i = 0; i < count; i++) {
        world.messaging.publish(sender.running().orElseThrow(), topic, bytes);
        world.simulation.run(Duration.ofMillis(100));
      }
      return script.envelopes().subList(before, before + count);
    }

    Tracked alarm() {
      return publish(ALARMS, 1, 0).getFirst();
    }

    void unlink() {
      script.connectOnly(hub, otherHub);
    }

    void link() {
      script.lifetime.faults.move(List.of(ship), 0);
      world.simulation.runUntil(() -> world.network.linksOf(ship) > 0, Script.EVICTION);
    }

    boolean has(Tracked envelope) {
      return receiver.history.hasStanding(envelope);
    }

    void expectPromptly(Tracked envelope) {
      world.simulation.runUntil(() -> has(envelope), PROMPTLY);
      assertThat(has(envelope)).as("whether %s has %s", receiver, envelope).isTrue();
    }

    List<String> deliveries() {
      TopicApplication reader = world.messaging.readersOf(receiver).getFirst();
      reader.readToTheEnd();
      return List.copyOf(reader.deliveries.values());
    }
  }
}
