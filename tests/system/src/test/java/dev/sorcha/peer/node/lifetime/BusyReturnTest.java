package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that remembers 240 IDs fetches a much longer backlog while new transactions arrive. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class BusyReturnTest {

  private static final int IDS = 240;
  private static final Scenario PRIVATE = Scenario.small(true, 2).with(Mode.THIN_LINE);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void liveTrafficOvertakesABacklogAndIsNotRepeated(boolean isPrivate) {
    Script.check(
        Scenario.small(isPrivate, 2).with(Mode.THIN_LINE),
        script -> {
          Node other = script.start();
          Node archive = script.startArchive();
          Node member = script.startBehind(archive);
          List<Tracked> all = returnToBacklog(script, member, archive);

          List<Tracked> live = script.submit(archive, IDS, Duration.ofMillis(50));
          script.awaitAll(member, live);

          assertThat(all).as("the backlog").anyMatch(it -> !member.history.hasStanding(it));
          expectEachOnce(script, member, all);
          script.expectNoRepeat(other);
        });
  }

  @Test
  void secondNeighbourGetsCustodyDuringABacklog() {
    Script.check(
        PRIVATE,
        script -> {
          Node sender = script.startWithRetention(8);
          Node archive = script.startArchive();
          Node member = script.start();
          List<Tracked> all = returnToBacklog(script, member, archive);

          all.addAll(script.submit(sender, 2 * IDS - 40));

          expectEachOnce(script, member, all);
          script.expectEmptyOutbox(sender);
          assertThat(sender.running().orElseThrow().deadLetters(1)).isEmpty();
        });
  }

  @Test
  void localSubmissionsNeitherWaitNorRepeat() {
    Script.check(
        PRIVATE,
        script -> {
          script.start();
          Node archive = script.startArchive();
          Node member = script.startBehind(archive);
          List<Tracked> all = returnToBacklog(script, member, archive);

          List<Tracked> own = script.submit(member, 400, Duration.ofMillis(200));

          assertThat(own).allMatch(member.history::hasStanding);
          expectEachOnce(script, member, all);
        });
  }

  @Test
  void reconciliationDoesNotBringBackWhatABacklogHasDisplaced() {
    Script.check(script -> {
      script.tolerate(Leniency.NEEDLESS_WARNINGS);
      Node archive = script.startArchive();
      Node member = script.start();
      script.stop(member);
      script.pass(Script.EVICTION);
      script.start();
      List<Tracked> missed = script.submit(archive, 3 * IDS);
      script.lifetime.world.start(member);
      script.submit(member, 3, Duration.ZERO);
      script.awaitAll(member, missed);
      script.pass(Script.EXCHANGE);
      script.restart(member);
      script.pass(Script.EXCHANGE);
      script.expectNoRepeat(member);
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void laterNeighbourDoesNotBringBackWhatABacklogHasDisplaced(boolean isPrivate) {
    Script.check(
        Scenario.small(isPrivate, 0).with(Mode.ABOVE_MESH_LIMIT),
        script -> {
          script.tolerate(Leniency.NEEDLESS_WARNINGS);
          Node archive = script.startArchive();
          Node absent = script.startArchive();
          script.startArchive();
          List<Tracked> history = script.submit(archive, 3 * IDS);
          script.stop(absent);
          script.pass(Script.EXCHANGE);
          Node newcomer = script.lifetime.world.add(false, 1);
          script.lifetime.world.start(newcomer);
          script.submit(newcomer, 3, Duration.ZERO);
          script.awaitAll(newcomer, history);
          script.pass(Script.EXCHANGE);
          script.restart(newcomer);

          script.connectOnly(archive, absent);
          script.restart(absent);
          script.pass(Script.EXCHANGE);
          script.connectOnly(absent, newcomer);
          script.submit(absent, 3, Script.EXCHANGE);
          assertThat(script.lifetime.world.network.areLinked(absent, newcomer, Duration.ZERO))
              .isTrue();
          script.expectNoRepeat(newcomer);

          script.connectAll();
          script.submit(archive, IDS);
          script.pass(Script.EVICTION);
          assertThat(DisplacedRows.count(newcomer)).isZero();
        });
  }

  @Test
  void interruptedBacklogContinuesAfterMuchLiveTrafficAndARestart() {
    Script.check(
        Scenario.small(false, 2).with(Mode.THIN_LINE),
        script -> {
          Node hub = script.start();
          Node archive = script.startArchive();
          Node member = script.startBehind(archive);
          List<Tracked> all = returnToBacklog(script, member, archive);
          script.awaitAll(member, all.subList(0, 500));

          script.changeHub(member, hub);
          all.addAll(script.submit(hub, 250, Duration.ofMillis(300)));
          script.restart(member);
          script.changeHub(member, archive);
          script.pass(Script.EVICTION);
          // The IDs stay until this log has been read too.
          script.changeHub(member, hub);

          expectEachOnce(script, member, all);
        });
  }

  @Test
  void fullTableOfAnEarlierVersionDrainsOnceTheLogsAreRead() {
    Script.check(script -> {
      Node hub = script.start();
      Node member = script.start();
      Node other = script.start();
      script.submit(hub, 3 * IDS);
      script.pass(Script.EXCHANGE);
      script.stop(member);
      script.stop(other);
      DisplacedRows.fill(member, IDS);

      script.restart(member);
      script.pass(Script.EVICTION);
      assertThat(DisplacedRows.count(member)).isEqualTo(IDS);

      script.restart(other);
      script.pass(Script.EVICTION);
      assertThat(DisplacedRows.count(member)).isZero();
    });
  }

  private static List<Tracked> returnToBacklog(Script script, Node member, Node archive) {
    script.stop(member);
    List<Tracked> missed = script.submit(archive, 5 * IDS);
    script.restart(member);
    return new ArrayList<>(missed);
  }

  private static void expectEachOnce(Script script, Node member, List<Tracked> all) {
    script.pass(Script.EVICTION.multipliedBy(2));
    script.awaitAll(member, all);
    assertThat(member.history.standing().stream().filter(it -> it.isRepeat).count())
        .as("repeats")
        .isZero();
    assertThat(DisplacedRows.count(member)).isZero();
  }
}
