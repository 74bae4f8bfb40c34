package dev.sorcha.peer.core.outbox;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.id;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.Pieces;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.DeadLetterMatch;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Attempts, pauses, dead letters, and the order of announcements. */
final class CustodyQueueTest {

  private static final PeerId A = peer(1);
  private static final PeerId B = peer(2);
  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration HOUR = Duration.ofHours(1);

  private final OutboxConfig config = OutboxConfig.DEFAULT;
  private OutboxBench bench = new OutboxBench(config);
  private final Transaction t = tx("t");

  private static Transaction numbered(int i) {
    return tx("number " + i);
  }

  // Attempts.

  @Test
  void becomesDeadLetterAfterFiveFailedAttempts() {
    bench.up(A);
    bench.accepts(t);
    bench.passes(HOUR);
    List<Effect> written = bench.written();
    List<Change> saved =
        only(Effect.Save.class, written).stream().map(Effect.Save::change).toList();
    assertThat(saved).filteredOn(Change.Attempted.class::isInstance).hasSize(4);
    DeadLetter letter =
        saved.stream()
            .filter(Change.Bury.class::isInstance)
            .map(change -> ((Change.Bury) change).letter())
            .findFirst()
            .orElseThrow();
    assertThat(letter.attempts()).isEqualTo(5);
    assertThat(letter.reason()).isEqualTo("1 peer did not fetch it");
    assertThat(letter.firstAttempt()).isEqualTo(START.plusSeconds(30));
    assertThat(letter.lastAttempt()).isAfter(letter.firstAttempt().plus(Duration.ofMinutes(10)));
    assertThat(bench.status(t).stage()).isEqualTo(Report.Stage.DEAD);
    assertThat(bench.outbox.size()).isZero();
  }

  @Test
  void damagedEntryLeavesTheWindowAtOnce() {
    bench.up(A);
    bench.accepts(t);
    bench.act(out -> bench.outbox.custody().onDamaged(t.id(), START, out));

    assertThat(bench.outbox.queue().inFlight()).isZero();
    assertThat(bench.saved())
        .filteredOn(Change.Attempted.class::isInstance)
        .singleElement()
        .extracting(change -> ((Change.Attempted) change).reason())
        .isEqualTo("its bytes are damaged on this node");
  }

  private void acceptBurst() {
    bench.up(A);
    for (int i = 0; i < 110; i++) {
      bench.accepts(numbered(i));
    }
  }

  private void acknowledge(Transaction stored) {
    bench.act(out -> bench.outbox.custody().onStored(A, stored.id(), bench.now, out));
  }

  private int reannouncementsWithin(int seconds) {
    List<Outbox.Reannouncement> due = new ArrayList<>();
    for (int i = 0; i < seconds; i++) {
      bench.now = bench.now.plusSeconds(1);
      bench.act(out -> due.addAll(bench.outbox.custody().onDue(List.of(A), bench.now, out)));
    }
    return due.size();
  }

  @Test
  void burstIsAnnouncedAgainOnlyWhenAcknowledgementsStop() {
    acceptBurst();
    assertThat(reannouncementsWithin(8)).isZero();
    acknowledge(numbered(0));

    assertThat(reannouncementsWithin(9)).isZero();
    assertThat(reannouncementsWithin(1)).isEqualTo(109);
  }

  @Test
  void burstIsAnnouncedAgainWhenThePeerHasSkippedIt() {
    acceptBurst();
    assertThat(reannouncementsWithin(2)).isZero();
    bench.accepts(t);
    acknowledge(t);

    assertThat(reannouncementsWithin(1)).isEqualTo(110);
  }

  @Test
  void refusalEndsAttemptAtOnce() {
    bench.up(A);
    bench.accepts(t);
    bench.declines(A, t);
    assertThat(bench.saved())
        .filteredOn(Change.Attempted.class::isInstance)
        .singleElement()
        .extracting(change -> ((Change.Attempted) change).reason())
        .isEqualTo("1 peer refused: larger than it carries");
  }

  @Test
  void refusalByOnePeerLeavesOtherItsTime() {
    bench.up(A);
    bench.up(B);
    bench.accepts(t);
    bench.declines(A, t);
    assertThat(bench.status(t).stage()).isEqualTo(Report.Stage.OFFERED);
    bench.passes(Duration.ofSeconds(31));
    assertThat(bench.status(t).reason())
        .isEqualTo("1 peer refused: larger than it carries; 1 peer did not fetch it");
  }

  @Test
  void pausesGrowAndVary() {
    bench.up(A);
    for (int i = 0; i < 20; i++) {
      bench.accepts(numbered(i));
    }
    for (int i = 0; i < 20; i++) {
      bench.declines(A, numbered(i));
    }
    List<Duration> first =
        bench.events(NodeEvent.AttemptFailed.class).stream()
            .map(NodeEvent.AttemptFailed::pause)
            .toList();
    assertThat(first)
        .hasSize(20)
        .allSatisfy(
            pause -> assertThat(pause).isBetween(Duration.ofSeconds(4), Duration.ofSeconds(6)));
    assertThat(first.stream().distinct().count()).isGreaterThan(10);
  }

  @Test
  void dayOfflineCountsNoAttempt() {
    bench.accepts(t);
    bench.passes(DAY);
    assertThat(bench.saved()).allMatch(Change.Accept.class::isInstance);
    assertThat(bench.status(t).attempts()).isZero();
    bench.up(A);
    assertThat(bench.told).containsExactly(t.id());
  }

  @Test
  void disconnectedPeerCountsNoAttempt() {
    bench.accepts(t);
    for (int i = 0; i < 50; i++) {
      bench.up(A);
      bench.passes(Duration.ofSeconds(20));
      bench.down(A);
      bench.passes(Duration.ofSeconds(20));
    }
    assertThat(bench.status(t).attempts()).isZero();
  }

  @Test
  void silentPeerCountsNoAttempt() {
    bench.up(A);
    bench.silent(A);
    bench.accepts(t);
    bench.passes(HOUR);
    assertThat(bench.status(t).attempts()).isZero();
    assertThat(bench.status(t).stage()).isEqualTo(Report.Stage.OFFERED);
  }

  @Test
  void peerThatIsToldAtTheEndOfAnAttemptHasNotFailedIt() {
    bench.up(A);
    bench.silent(A);
    bench.accepts(t);
    bench.passes(OutboxConfig.DEFAULT.attemptTime().minusSeconds(1));
    bench.up(B);
    bench.passes(Duration.ofSeconds(5));

    assertThat(bench.status(t).attempts()).isZero();
  }

  @Test
  void suspendedNodeCountsNoAttempt() {
    bench.up(A);
    bench.accepts(t);
    bench.passes(Duration.ofSeconds(10));
    bench.now = bench.now.plusSeconds(60);
    bench.act(out -> bench.outbox.custody().onDue(bench.reachable(), bench.now, out));
    assertThat(bench.status(t).attempts()).isZero();
    bench.passes(Duration.ofSeconds(25));
    assertThat(bench.status(t).attempts()).isEqualTo(1);
  }

  @Test
  void notifiesPeerAgainWithinAttempt() {
    bench.up(A);
    bench.accepts(t);
    int nudges = 0;
    for (int second = 0; second < 29; second++) {
      bench.now = bench.now.plusSeconds(1);
      int[] nudged = new int[1];
      bench.act(out ->
          nudged[0] = bench.outbox.custody().onDue(bench.reachable(), bench.now, out).size());
      nudges += nudged[0];
    }
    assertThat(nudges).isEqualTo(3);
    assertThat(bench.status(t).attempts()).isZero();
  }

  @Test
  void notifiesFewOfManyPeersAgain() {
    for (int i = 1; i <= 20; i++) {
      bench.up(peer(i));
    }
    bench.accepts(t);
    bench.stored(peer(1), t);
    bench.now = bench.now.plusSeconds(1);
    List<Outbox.Reannouncement> nudges = new ArrayList<>();
    bench.act(
        out -> nudges.addAll(bench.outbox.custody().onDue(bench.reachable(), bench.now, out)));
    assertThat(nudges)
        .singleElement()
        .satisfies(reannouncement ->
            assertThat(reannouncement.peers())
                .doesNotHaveDuplicates()
                .hasSize(4)
                .doesNotContain(peer(1))
                .isSubsetOf(bench.reachable()));
  }

  @Test
  void newPeerEndsPause() {
    bench.up(A);
    bench.accepts(t);
    bench.declines(A, t);
    bench.told.clear();
    bench.up(B);
    assertThat(bench.told).containsExactly(t.id());
  }

  @Test
  void returningPeerThatRefusedDoesNotEndPause() {
    bench.up(A);
    bench.accepts(t);
    bench.declines(A, t);
    bench.told.clear();
    bench.down(A);
    bench.up(A);
    assertThat(bench.told).isEmpty();
  }

  // Order and window.

  @Test
  void announcesInOrderWithinWindow() {
    bench = new OutboxBench(config.withMaxInFlight(10));
    for (int i = 0; i < 100; i++) {
      bench.accepts(numbered(i));
    }
    bench.up(A);
    for (int i = 0; i < 100; i++) {
      assertThat(bench.outbox.queue().inFlight()).isLessThanOrEqualTo(10);
      bench.stored(A, numbered(i));
    }
    List<TxId> inOrder = IntStream.range(0, 100).mapToObj(i -> numbered(i).id()).toList();
    assertThat(bench.told).containsExactlyElementsOf(inOrder);
    assertThat(bench.outbox.size()).isZero();
  }

  @Test
  void announcesTransactionLargerThanWindow() {
    bench = new OutboxBench(config.withMaxInFlight(10).withMaxInFlightBytes(1));
    bench.accepts(numbered(1));
    bench.accepts(numbered(2));
    bench.up(A);
    assertThat(bench.told).containsExactly(numbered(1).id());
    bench.stored(A, numbered(1));
    assertThat(bench.told).hasSize(2);
  }

  @Test
  @Tag("system")
  void onlyRefusedTransactionsBecomeDeadLetters() {
    bench = new OutboxBench(config.withMaxInFlight(50));
    for (int i = 0; i < 1_000; i++) {
      bench.accepts(numbered(i));
    }
    bench.up(A);
    bench.up(B);
    int answered = 0;
    for (int second = 0; second < 3_600; second++) {
      while (answered < bench.told.size()) {
        TxId next = bench.told.get(answered++);
        for (int i = 0; i < 1_000; i++) {
          if (numbered(i).id().equals(next) && i % 100 != 7) {
            bench.stored(A, numbered(i));
            bench.stored(B, numbered(i));
          }
        }
      }
      if (second == 0) {
        // The ten stuck ones fill a part of the window, and all others are through.
        assertThat(bench.outbox.size()).isEqualTo(10);
      }
      bench.passes(Duration.ofSeconds(1));
    }
    assertThat(bench.events(NodeEvent.DeadLettered.class))
        .extracting(event -> event.letter().id())
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, 10).mapToObj(i -> numbered(100 * i + 7).id()).toList());
    assertThat(bench.outbox.size()).isZero();
  }

  // Dead letters that have no room.

  @Test
  void retriesWhileDeadLettersAreFull() {
    bench = new OutboxBench(config.withMaxDead(1));
    bench.up(A);
    bench.accepts(numbered(1));
    bench.accepts(numbered(2));
    bench.passes(Duration.ofHours(5));
    assertThat(bench.outbox.queue().dead()).isEqualTo(1);
    assertThat(bench.outbox.size()).isEqualTo(1);
    assertThat(bench.events(NodeEvent.DeadLettersFull.class)).hasSize(1);
    bench.act(out ->
        bench.outbox.onDiscardAsked(
            new DeadLetterMatch(List.of(), ""), new ReplyTo<>(1), bench.now, out));
    bench.passes(HOUR);
    assertThat(bench.outbox.queue().dead()).isEqualTo(1);
    assertThat(bench.outbox.size()).isZero();
  }

  // Restarts and clocks.

  private static StoredState with(StoredState.OutboxRow... rows) {
    return new StoredState(
        List.of(rows), List.of(), List.of(), List.of(), List.of(), Optional.empty());
  }

  private static StoredState.OutboxRow tried(int number, int attempts, Instant next) {
    return new StoredState.OutboxRow(
        id(number),
        10,
        number,
        START,
        attempts,
        Optional.of(START),
        Optional.of(next),
        "",
        0,
        List.of());
  }

  @Test
  void restoredEntryIsAsOldAsTheRunAfterTheClockWasSetBack() {
    bench.starts(with(new StoredState.OutboxRow(id(1), 10, 1, START.plusSeconds(20))));
    bench.passes(Duration.ofSeconds(30));

    assertThat(bench.outbox.queue().oldest()).hasValue(START);
  }

  @Test
  void resumesPauseAndAttemptsAfterRestart() {
    bench.starts(
        with(new StoredState.OutboxRow(id(1), 10, 1, START), tried(2, 4, START.plusSeconds(100))));
    bench.up(A);
    assertThat(bench.told).containsExactly(id(1));
    bench.passes(Duration.ofSeconds(101));
    assertThat(bench.told).contains(id(2));
    bench.act(out ->
        bench.outbox.custody().onDeclined(A, id(2), DeclineReason.OTHER, "", bench.now, out));
    assertThat(bench.outbox.statusOf(id(2), true).stage()).isEqualTo(Report.Stage.DEAD);
  }

  @ParameterizedTest
  @ValueSource(longs = {3_600, -3_600, 315_576_000, -315_576_000, -1_767_225_600})
  void clockJumpDuringRestartLosesNothing(long seconds) {
    bench.now = START.plusSeconds(seconds);
    bench.starts(
        with(
            new StoredState.OutboxRow(id(1), 10, 1, START),
            tried(2, 1, START.plusSeconds(5)),
            tried(3, 3, START.plusSeconds(120))));
    bench.up(A);
    for (int minute = 0; minute < 10; minute++) {
      assertThat(bench.outbox.queue().dead()).isZero();
      bench.passes(Duration.ofMinutes(1));
    }
    bench.passes(Duration.ofMinutes(1));
    assertThat(bench.told).contains(id(1), id(2), id(3));
    assertThat(bench.outbox.size() + bench.outbox.queue().dead()).isEqualTo(3);
  }

  @Test
  void smallTransactionDoesNotWaitBehindLargeOnes() {
    bench.up(A);
    Transaction film = Pieces.body(100, 1);
    Transaction longer = Pieces.body(200, 2);
    Transaction third = Pieces.body(160, 3);
    bench.accepts(film);
    bench.accepts(longer);
    bench.accepts(third);
    bench.accepts(t);
    assertThat(bench.told).containsExactly(film.id(), t.id());
    bench.stored(A, film);
    assertThat(bench.told).containsExactly(film.id(), t.id(), longer.id());
  }

  // Slow and missing peers.

  @Test
  void peerThatNeverAnswersHoldsNoSubmissionBack() {
    bench = new OutboxBench(config.withMaxInFlight(10));
    bench.up(A);
    bench.up(B);
    bench.silent(B);
    for (int i = 0; i < 100; i++) {
      bench.accepts(numbered(i));
      assertThat(bench.told).last().isEqualTo(numbered(i).id());
      bench.stored(A, numbered(i));
      bench.passes(Duration.ofSeconds(1));
    }
    assertThat(bench.outbox.size()).isEqualTo(100);
  }

  @Test
  void queueSaysThatAPeerIsMissing() {
    bench.known = 2;
    bench.up(A);
    bench.up(B);
    bench.accepts(t);
    bench.stored(A, t);
    assertThat(bench.outbox.queue().peerMissing()).isFalse();

    bench.down(B);

    assertThat(bench.outbox.queue().peerMissing()).isTrue();
    assertThat(bench.outbox.queue().inFlight()).isZero();
    assertThat(bench.waiting(0, 1).rows().getFirst().lastReason())
        .isEqualTo("stored by 1 peer; waiting for a missing peer");
  }

  @Test
  void entriesWithACopyDoNotCountAgainstTheLimit() {
    bench = new OutboxBench(config.withMaxEntries(3));
    bench.known = 2;
    bench.up(A);
    for (int i = 0; i < 33; i++) {
      assertThat(bench.outbox.queue().full()).isFalse();
      bench.accepts(numbered(i));
      bench.stored(A, numbered(i));
    }
    assertThat(bench.outbox.size()).isEqualTo(33);
    assertThat(bench.outbox.queue().counted()).isZero();

    bench.known = 1;
    bench.passes(Duration.ofSeconds(1));
    assertThat(bench.outbox.size()).isZero();
    assertThat(bench.outbox.queue().copied()).isZero();
  }

  @Test
  void returningPeerGetsTheBacklogWithinAWindow() {
    bench = new OutboxBench(config.withMaxInFlight(10));
    bench.known = 2;
    bench.up(A);
    for (int i = 0; i < 50; i++) {
      bench.accepts(numbered(i));
      bench.stored(A, numbered(i));
    }
    bench.told.clear();
    bench.up(B);
    assertThat(bench.told).hasSize(10);

    bench.accepts(t);
    assertThat(bench.told).last().isEqualTo(t.id());
    for (int i = 0; i < 50; i++) {
      bench.stored(B, numbered(i));
    }
    bench.assertInOutbox(t);
  }

  @Test
  void peerThatWorksThroughABacklogCostsNoAttempt() {
    bench.up(A);
    for (int i = 0; i < 30; i++) {
      bench.accepts(numbered(i));
    }
    for (int i = 0; i < 30; i++) {
      bench.passes(Duration.ofSeconds(10));
      bench.stored(A, numbered(i));
    }
    assertThat(bench.events(NodeEvent.AttemptFailed.class)).isEmpty();
    bench.assertInOutbox();
  }

  @Test
  void promptPeerThatSkipsOneTransactionCostsItsAttempts() {
    bench.up(A);
    bench.accepts(t);
    for (int i = 0; i < 200; i++) {
      bench.accepts(numbered(i));
      bench.stored(A, numbered(i));
      bench.passes(Duration.ofSeconds(10));
    }
    assertThat(bench.status(t).stage()).isEqualTo(Report.Stage.DEAD);
  }

  @Test
  void slowTransferCostsAttemptsOnlyOnceItStalls() {
    Transaction film = Pieces.body(20, 1);
    bench.up(A);
    bench.accepts(film);
    for (int chunkIndex = 0; chunkIndex < 20; chunkIndex++) {
      bench.outbox.custody().onChunkFetched(film.id(), chunkIndex);
      bench.passes(Duration.ofSeconds(30));
    }
    assertThat(bench.status(film).attempts()).isZero();
    bench.passes(HOUR);
    assertThat(bench.status(film).stage()).isEqualTo(Report.Stage.DEAD);
  }

  @Test
  void pagesFollowTheSequenceOfEntriesThatReturned() {
    bench.starts(
        with(
            new StoredState.OutboxRow(id(3), 10, 3, START),
            new StoredState.OutboxRow(id(1), 10, 1, START),
            new StoredState.OutboxRow(id(2), 10, 2, START)));

    assertThat(bench.waiting(0, 2).rows())
        .extracting(Report.WaitingRow::id)
        .containsExactly(id(1), id(2));
    assertThat(bench.waiting(0, 2).more()).isTrue();
    assertThat(bench.waiting(1, 2).rows())
        .extracting(Report.WaitingRow::id)
        .containsExactly(id(2), id(3));
    assertThat(bench.waiting(1, 2).more()).isFalse();
  }
}
