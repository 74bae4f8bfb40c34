package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A clock that jumps between two starts or during a run hides neither a transaction nor its loss.
 */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class WrongClockTest {

  @Test
  void readerWithAFullMemoryCatchesUpAfterItsSlowClockWasCorrected() {
    Script.check(script -> {
      Node reader = script.start();
      Node sender = script.startWithRetention(4);
      script.bootWithClock(reader, Duration.ofDays(-2));
      script.correctClock(reader);
      script.submit(sender, 300);
      script.pass(Script.EXCHANGE);
      script.cutOff(reader);
      Node newcomer = script.startWithRetention(4);
      List<Tracked> missed = script.submit(sender, 50);
      script.pass(Script.EXCHANGE);
      script.connectOnly(reader, newcomer);
      script.expectInOrder(reader, missed);
      script.connectAll();
    });
  }

  @Test
  void slowClockThatIsCorrectedWhileItsNodeIsStoppedHidesNoGap() {
    Script.check(script -> {
      script.tolerate(Leniency.NEEDLESS_WARNINGS, Leniency.PASSING_OVER);
      Node reader = script.start();
      Node sender = script.start();
      script.pass(Script.EXCHANGE);
      script.connectOnly(sender);
      Node newcomer = script.startWithClock(Duration.ofHours(-10));
      List<Tracked> missed = script.submit(sender, 50).subList(0, 5);
      script.pass(Script.EXCHANGE);
      script.restartWithClock(newcomer, Duration.ZERO);
      script.connectOnly(reader, newcomer);
      script.pass(Script.EVICTION);
      script.expectGap(reader, missed);
      script.connectAll();
    });
  }

  @Test
  void newMemberMayMissHistoryThatItsFirstHubDatesTooEarly() {
    Script.check(
        Scenario.small(true, 2),
        script -> {
          script.tolerate(Leniency.PASSING_OVER);
          Node first = script.start();
          Node second = script.start();
          script.stop(first);
          script.pass(Duration.ofMinutes(10));
          script.restartWithClock(first, Duration.ofMinutes(-9));
          List<Tracked> history = script.submit(second, 5);
          script.pass(Duration.ofMinutes(2));
          // Reconciliation offers only the newest ones.
          script.submit(second, 105);
          script.restartWithClock(first, Duration.ZERO);
          Node newcomer = script.startBehind(first);
          script.submit(second, 1);
          script.pass(Script.EVICTION);

          script.changeHub(newcomer, second);
          script.pass(Script.EVICTION);

          assertThat(history).noneMatch(newcomer.history::hasStanding);
        });
  }

  @Test
  void readerWithoutACursorGetsWhatWasStoredBeforeARunningClockWasCorrected() {
    Script.check(script -> {
      Node reader = script.start();
      Node sender = script.start();
      script.connectOnly(sender);
      Node newcomer = script.start();
      script.bootWithClock(newcomer, Duration.ofHours(-10));
      script.pass(Script.EXCHANGE);
      List<Tracked> backlog = script.submit(sender, 50);
      script.correctClock(newcomer);
      script.submit(sender, 1);
      script.pass(Script.EXCHANGE);
      script.restart(newcomer);
      script.connectOnly(reader, newcomer);
      script.expectInOrder(reader, backlog);
      script.connectAll();
    });
  }

  @Test
  void readerThatAsksRightAfterAClockWasCorrectedGetsWhatWasStoredBefore() {
    Script.check(script -> {
      Node holder = script.start();
      Node sender = script.start();
      script.bootWithClock(holder, Duration.ofHours(-10));
      List<Tracked> backlog = script.submit(sender, 50);
      script.pass(Script.EXCHANGE);
      script.connectOnly(holder);
      script.pass(Script.EVICTION.plusMillis(300));
      holder.clock.setBootError(script.lifetime.world.simulation.nanos(), Duration.ZERO);
      script.expectInOrder(script.start(), backlog);
      script.connectAll();
    });
  }

  @Test
  void readerWithoutACursorGetsABacklogThatWasFetchedAfterARunningClockWasCorrected() {
    Script.check(script -> {
      Node reader = script.startWithRetention(4);
      Node sender = script.startWithRetention(4);
      Node keeper = script.startWithRetention(4);
      script.connectOnly(sender, keeper);
      Node newcomer = script.startWithRetention(4);
      script.bootWithClock(newcomer, Duration.ofHours(-10));
      script.correctClock(newcomer);
      script.connectOnly(sender, keeper);
      List<Tracked> backlog = script.submit(sender, 150);
      script.pass(Script.EXCHANGE);
      script.connectOnly(keeper, newcomer);
      script.awaitAll(newcomer, backlog);
      script.connectOnly(reader, newcomer);
      script.expectInOrder(reader, backlog);
      script.connectAll();
    });
  }

  @Test
  void neighbourThatBootsIn1970IsNotTakenForYounger() {
    Script.check(script -> {
      Node till = script.start();
      Node sender = script.start();
      script.submit(sender, 5);
      script.pass(Script.EXCHANGE);
      script.stop(till);
      Node reader = script.start();
      script.pass(Script.EXCHANGE);
      script.connectOnly(reader, till);
      script.bootWithClock(
          till,
          Duration.between(Simulation.EPOCH, Instant.EPOCH)
              .minusNanos(script.lifetime.world.simulation.nanos()));
      script.pass(Script.EXCHANGE);
      script.correctClock(till);
      script.connectAll();
    });
  }

  @Test
  void readerWhoseClockWasSetBackGetsWhatANeighbourStoresLate() {
    Script.check(script -> {
      Node reader = script.start();
      Node keeper = script.start();
      Node sender = script.start();
      script.connectOnly(reader, keeper);
      script.restartWithClock(reader, Duration.ofDays(-1));
      List<Tracked> file = script.submit(sender, 5);
      script.pass(Script.EXCHANGE);
      script.importOld(keeper, sender, file);
      script.pass(Script.EXCHANGE);
      script.expectInOrder(reader, file);
      script.connectAll();
    });
  }

  @Test
  void newMemberWhoseClockJumpsAheadHidesNothingThatItPassedOver() {
    Script.check(script -> {
      Node reader = script.startWithRetention(4);
      Node sender = script.start();
      script.start();
      script.cutOff(reader);
      List<Tracked> pruned = script.submit(sender, 160).subList(0, 5);
      script.pass(Script.EXCHANGE);
      Node newcomer = script.startWithRetention(4);
      script.restartWithClock(newcomer, Duration.ofDays(1));
      script.pass(Script.EXCHANGE);
      script.connectOnly(reader, newcomer);
      script.connectAll();
      script.expectGap(reader, pruned);
    });
  }

  @Test
  void readerWithoutACursorGetsWhatWasStoredBeforeAClockJumpedAhead() {
    Script.check(script -> {
      Node reader = script.start();
      Node sender = script.start();
      script.connectOnly(sender);
      Node newcomer = script.start();
      List<Tracked> backlog = script.submit(sender, 50);
      script.restartWithClock(newcomer, Duration.ofDays(1));
      script.connectOnly(reader, newcomer);
      script.expectInOrder(reader, backlog);
      script.connectAll();
    });
  }

  @Test
  void readerWithoutACursorGetsWhatWasStoredBeforeASlowClockWasPartlyCorrected() {
    Script.check(script -> {
      Node reader = script.start();
      Node sender = script.start();
      script.connectOnly(sender);
      Node newcomer = script.start();
      script.submit(sender, 1);
      script.restartWithClock(newcomer, Duration.ofHours(-10));
      script.pass(Script.EXCHANGE);
      List<Tracked> backlog = script.submit(sender, 50);
      script.restartWithClock(newcomer, Duration.ofHours(-1));
      script.connectOnly(reader, newcomer);
      script.expectInOrder(reader, backlog);
      script.connectAll();
    });
  }

  @Test
  void clockThatWasSetBackByLessThanAMinuteHidesNoLoss() {
    Script.check(script -> {
      script.tolerate(Leniency.NEEDLESS_WARNINGS);
      Node reader = script.startWithRetention(2);
      Node sender = script.start();
      script.pass(Duration.ofMinutes(2));
      script.submit(sender, 1);
      script.pass(Duration.ofSeconds(10));
      script.connectOnly(sender);
      Node newcomer = script.start();
      List<Tracked> missed = script.submit(sender, 5);
      script.stop(sender);
      script.importHistory(280, newcomer, reader);
      script.restartWithClock(reader, Duration.ofSeconds(-59));
      script.connectAll();
      script.expectGap(reader, missed);
      script.restart(sender);
    });
  }
}
