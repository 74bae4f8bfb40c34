package dev.sorcha.peer.core.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.IdHolds;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.history.serving.CursorFrames;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.topics.LeafPages;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CursorsTest {

  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final PeerId SELF = new PeerId("a".repeat(64));
  private static final PeerId SOURCE = new PeerId("b".repeat(64));
  private static final IdHolds.Backlog BACKLOG =
      new IdHolds.Backlog(
          0,
          OptionalInstant.of(NOW.minusSeconds(60)),
          OptionalInstant.of(NOW.minusSeconds(60)),
          10);

  private final HistoryState state = new HistoryState(SELF, HistoryConfig.DEFAULT, _ -> List.of());

  @ParameterizedTest
  @CsvSource({
    "2, 700, -60, true",
    "2, 699, 60, false",
    // This run may have ended in a rollback, after which other records got the same positions.
    "1, 900, -60, false",
    "3, 900, 60, true"
  })
  void cursorOfAnotherRunCoversALossOnlyIfItIsNewer(
      long run, long position, int seconds, boolean covers) {
    state.cursors().put(SOURCE, cursor(new LogPosition(run, position), NOW.plusSeconds(seconds)));

    assertThat(state.cursors().covers(new Loss(1, SOURCE, new LogPosition(2, 700), 5, 10), NOW))
        .isEqualTo(covers);
  }

  @ParameterizedTest
  @CsvSource({"false, 100", "true, 300"})
  void adoptedCursorIsAsOldAsTheLiveRecordsThatFollowedIt(boolean wasBacklog, long ownPosition) {
    for (int step = 1; step <= 3; step++) {
      state.onLogGrown();
      state.save(
          NOW.plusSeconds(10L * step),
          new Effects(_ -> new Router.Route.Stream(new LinkId(1), Dialect.OURS)));
      state.onSaved(Optional.of(new LogMemory(100L * step, 0, Optional.empty())));
    }
    if (wasBacklog) {
      state.onFetchedOld();
    }

    state
        .cursors()
        .adopt(SOURCE, cursor(new LogPosition(1, 9), NOW.plusSeconds(11)), NOW.plusSeconds(31));

    assertThat(state.cursors().of(SOURCE).orElseThrow().ownPosition()).isEqualTo(ownPosition);
  }

  /** A clock that was set back makes a log's old records look newer than this node. */
  @ParameterizedTest
  @CsvSource({"false, false", "true, true"})
  void newNodeThatLacksHistoryAdoptsNoCursorInALogThatItHasYetToReadToItsEnd(
      boolean hasReachedTheEnd, boolean isAdopted) {
    state.onStarted(StoredState.History.NONE, NOW);
    state.times().onPassedOver(NOW.minusSeconds(150));
    OptionalInstant asOf = hasReachedTheEnd ? OptionalInstant.of(NOW) : OptionalInstant.NONE;
    state.cursors().put(SOURCE, cursor(new LogPosition(1, 6), NOW).withAsOf(asOf));

    CatchUpState.Cursor offered = cursor(new LogPosition(1, 900), NOW.plusSeconds(1));

    assertThat(state.cursors().adopt(SOURCE, offered, NOW.plusSeconds(1))).isEqualTo(isAdopted);
  }

  @ParameterizedTest
  @CsvSource({"60, true", "0, false"})
  void idsThatABacklogHasDisplacedStayWhenItsSourceIsRemoved(int backlogAge, boolean areKept) {
    state.backlogs().onStarted(Map.of(SOURCE, BACKLOG));
    var horizon = new LogMemory.Horizon(NOW, NOW.minusSeconds(backlogAge), NOW);
    state.onLogGrown();
    state.save(NOW, new Effects(_ -> new Router.Route.None()));
    state.onSaved(Optional.of(new LogMemory(900, 800, Optional.of(horizon), 600, 300, 0)));

    state.remove(SOURCE);

    assertThat(state.idHolds().keepsSince().isPresent()).isEqualTo(areKept);
  }

  @Test
  void backlogContinuesUnderTheNewKeyOfItsSource() {
    PeerId newKey = new PeerId("c".repeat(64));
    HistoryState following = new HistoryState(SELF, HistoryConfig.DEFAULT, _ -> List.of(SOURCE));
    following.backlogs().onStarted(Map.of(SOURCE, BACKLOG));

    following.cursors().inherit(newKey);

    assertThat(following.idHolds().backlogs()).containsExactly(Map.entry(newKey, BACKLOG));
  }

  @Test
  void afterARollbackTheOwnPastCountsOnlyAsFarAsTheNodeIsComplete() {
    state.onComplete(NOW.minusSeconds(60));
    assertThat(state.times().hasOwnRecords(NOW.minusSeconds(30))).isTrue();

    state.times().onRollbackShown(NOW);

    assertThat(state.times().hasOwnRecords(NOW.minusSeconds(90))).isTrue();
    assertThat(state.times().hasOwnRecords(NOW.minusSeconds(30))).isFalse();
    assertThat(state.times().hasOwnRecords(NOW.plusSeconds(1))).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"1, true", "-11, false"})
  void savedTimesExcuseNothingAfterTheClockWasSetBack(int hours, boolean areKept) {
    CatchUpState saved =
        new CatchUpState(
            Map.of(SOURCE, cursor(new LogPosition(1, 9), NOW)),
            Map.of(),
            Map.of(),
            Map.of(),
            Map.of(),
            List.of(),
            OptionalInstant.of(NOW.minusSeconds(600)),
            OptionalInstant.NONE,
            OptionalInstant.of(NOW),
            OptionalInstant.of(NOW),
            OptionalInstant.NONE,
            false,
            IdHolds.NONE,
            List.of(),
            Map.of(),
            CatchUpState.HistoryRead.NONE);
    Instant started = NOW.plus(Duration.ofHours(hours));

    state.onStarted(
        new StoredState.History(
            Optional.of(saved), LogMemory.EMPTY, 0, List.of(), Optional.empty()),
        started);

    Instant dayBefore = NOW.minus(Duration.ofDays(1));
    assertThat(state.cursors().of(SOURCE).orElseThrow().asOf().isAfter(dayBefore))
        .isEqualTo(areKept);
    assertThat(state.times().firstStartTime().isAfter(dayBefore)).isEqualTo(areKept);
    assertThat(state.times().completeUntil().isAfter(dayBefore)).isEqualTo(areKept);
    assertThat(state.cursors().untrackedUntil(SOURCE).isAfter(dayBefore)).isEqualTo(areKept);
    assertThat(state.cursors().of(SOURCE).orElseThrow().position())
        .isEqualTo(new LogPosition(1, 9));
  }

  @Test
  void clockThatWasSetBackALittleExcusesNothingOfTheLastMinute() {
    state.cursors().put(SOURCE, cursor(new LogPosition(1, 9), NOW));
    CatchUpState saved = CatchUpState.initial(NOW);

    state.onStarted(
        new StoredState.History(
            Optional.of(saved), LogMemory.EMPTY, 0, List.of(), Optional.empty()),
        NOW.minusSeconds(20));

    assertThat(state.times().completeUntil()).isEqualTo(OptionalInstant.of(NOW.minusSeconds(80)));
    assertThat(state.cursors().of(SOURCE).orElseThrow().asOf().isAfter(NOW.minusSeconds(70)))
        .isFalse();
    assertThat(state.cursors().of(SOURCE).orElseThrow().asOf().isAfter(NOW.minusSeconds(90)))
        .isTrue();
  }

  @ParameterizedTest
  @CsvSource({"-1, 8", "1, 7"})
  void lossAfterTheLastRecordCountsWithItForAReaderThatJoinedLater(int seconds, long position) {
    state.losses().onServed(7);
    state.losses().record(new Loss(1, SOURCE, new LogPosition(1, 3), 2, 0), NOW, false);

    assertThat(state.losses().between(0, 9, OptionalInstant.of(NOW.plusSeconds(seconds))))
        .extracting(Loss::position)
        .containsExactly(position);
  }

  @Test
  void logUnderThisNodesEarlierKeyIsItsOwn() {
    HistoryState rekeyed =
        new HistoryState(
            SELF, HistoryConfig.DEFAULT, key -> key.equals(SELF) ? List.of(SOURCE) : List.of());
    Loss loss = new Loss(1, SOURCE, new LogPosition(1, 9), 0, 1);

    assertThat(rekeyed.cursors().covers(loss, NOW)).isTrue();
    assertThat(state.cursors().covers(loss, NOW)).isFalse();
  }

  @Test
  void cursorOfARemovedMemberStillCoversItsLog() {
    state.cursors().put(SOURCE, cursor(new LogPosition(1, 9), NOW));

    state.remove(SOURCE);

    assertThat(state.cursors().covers(new Loss(1, SOURCE, new LogPosition(1, 9), 0, 1), NOW))
        .isTrue();
    assertThat(state.cursors().neighbours()).isEmpty();
  }

  @Test
  void nodeThatWithholdsTransactionsOnlyVouchesForItsCursors() {
    state.cursors().put(SOURCE, cursor(new LogPosition(1, 9), NOW));
    state.save(NOW, new Effects(_ -> new Router.Route.Stream(new LinkId(1), Dialect.OURS)));
    state.onSaved(Optional.of(LogMemory.EMPTY));

    for (boolean isMember : new boolean[] {true, false}) {
      var frame = new CursorFrames(state).forReader(isMember, false, NOW).getFirst();

      assertThat(frame.cursors()).isEmpty();
      assertThat(frame.vouched())
          .extracting(Frame.History.SharedCursor::log)
          .containsExactly(SOURCE);
    }
  }

  private static CatchUpState.Cursor cursor(LogPosition position, Instant asOf) {
    return new CatchUpState.Cursor(position, 0, 0, 0, OptionalInstant.of(asOf), true);
  }

  @Test
  void hubThatHasPassedOverNothingGivesNoGapToALeafWithAWrongClock() {
    Instant joinedAt = Instant.EPOCH.minusSeconds(60);
    state.onStarted(StoredState.History.NONE, NOW);
    LeafPages pages = new LeafPages(state);
    assertThat(pages.passedOverUntil(joinedAt).time()).isEmpty();

    state.times().onPassedOver(NOW);
    assertThat(pages.passedOverUntil(joinedAt).time()).isPresent();
  }
}
