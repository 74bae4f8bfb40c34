package dev.sorcha.peer.core.history.reading;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.events;
import static dev.sorcha.peer.core.Samples.has;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.sorcha.peer.core.ListedLog;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.CatchUpState.Cursor;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LeafScope;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.LookupFor;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.history.Backlogs;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.history.LocalNode;
import dev.sorcha.peer.core.history.serving.CursorFrames;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The reader against scripted members. Whole networks are in the lifetime tests. */
final class LogReaderTest {

  private static final PeerId HUB = peer(1);
  private static final PeerId OTHER = peer(2);
  private static final PeerId REKEYED_HUB = peer(99);
  private static final Transaction BODY = tx("missed");
  private static final Duration FOREVER = Duration.between(Instant.EPOCH, START);

  private final HistoryState state =
      new HistoryState(
          peer(0),
          HistoryConfig.DEFAULT,
          key -> this.knowsNewKey && key.equals(REKEYED_HUB) ? List.of(HUB) : List.of());
  private final LocalNode node = new LocalNode();
  private final LogReader reader =
      new LogReader(HistoryConfig.DEFAULT, node, (_, _) -> false, state, new SplittableRandom(1));
  private final Effects out = effects();
  private boolean knowsNewKey = true;
  private int handled;
  private boolean canLookUp = true;
  private Instant now = START;

  LogReaderTest() {
    state.onStarted(StoredState.History.NONE, START);
  }

  @Test
  void bodyThatComesBeforeAnyRequestMayAnswerAnEarlierProcessAndIsNoFault() {
    link(HUB);

    assertThat(reader.onBodies(HUB, List.of(tx("for the last run")), now, out)).isEmpty();

    page(HUB, List.of(has(BODY)), List.of());
    reader.onBodies(HUB, List.of(BODY), now, out);
    assertThat(node.saved).containsExactly(BODY);
  }

  @Test
  void bodyThatWasNotRequestedIsAFaultAndIsNotSaved() {
    link(HUB);
    page(HUB, List.of(has(BODY)), List.of());
    Transaction other = tx("other");

    assertThat(reader.onBodies(HUB, List.of(BODY, other), now, out)).contains(other.id());
    assertThat(node.saved).containsExactly(BODY);
  }

  @Test
  void bodyThatWasRequestedOnAReplacedLinkIsNoFault() {
    link(HUB);
    page(HUB, List.of(has(BODY)), List.of());
    reader.onPeerDown(HUB, now, out);
    link(HUB);

    assertThat(reader.onBodies(HUB, List.of(BODY), now, out)).isEmpty();
  }

  @Test
  void pageWhoseLookUpFailsIsReadAgainBeforeAnythingIsFetched() {
    link(HUB);
    canLookUp = false;
    page(HUB, List.of(has(BODY)), List.of());
    pass(10);
    assertThat(sent(Frame.History.Get.class)).isZero();
    assertThat(hasCursorAt(HUB, 1)).isFalse();

    canLookUp = true;
    page(HUB, List.of(has(BODY)), List.of());

    assertThat(sent(Frame.History.Get.class)).isOne();
  }

  @Test
  void cursorMovesOnlyWhenThePageIsStored() {
    link(HUB);
    page(HUB, List.of(has(BODY)), List.of());
    reader.onBodies(HUB, List.of(BODY), now, out);
    pass(1);
    assertThat(hasCursorAt(HUB, 1)).isFalse();

    reader.onStored(BODY.id(), now);
    pass(1);

    assertThat(hasCursorAt(HUB, 1)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void logIsReadAgainFromItsBeginningAndWhatItHasPrunedSinceIsNoLoss(boolean isLinked) {
    Transaction pruned = tx("pruned");
    node.saved.addAll(List.of(BODY, pruned));
    link(HUB);
    page(HUB, List.of(has(BODY), has(pruned)), List.of());
    node.saved.clear();
    if (!isLinked) {
      reader.onPeerDown(HUB, now, out);
    }

    reader.readAgain();
    endBatch();
    link(HUB);

    assertThat(lastAskTo(HUB).after()).isZero();
    page(HUB, List.of(has(BODY)), List.of(pruned.id()));
    supply(HUB, BODY);
    pass(40);
    assertThat(node.saved).containsExactly(BODY);
    assertThat(hasCursorAt(HUB, 2)).isTrue();
    assertThat(losses()).isEmpty();
  }

  @Test
  void logOfAMemberWithANewKeyIsReadFromTheCursorOfItsEarlierKey() {
    node.saved.add(BODY);
    link(HUB);
    page(HUB, List.of(has(BODY)), List.of());
    reader.onPeerDown(HUB, now, out);
    state.remove(HUB);

    link(REKEYED_HUB);

    assertThat(lastAskTo(REKEYED_HUB).after()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void forgottenRecordIsNoLossOnceANewKeyIsKnownToContinueItsLog(boolean learnsOfIt) {
    node.saved.add(BODY);
    link(HUB);
    page(HUB, List.of(has(BODY)), List.of());
    reader.onPeerDown(HUB, now, out);
    node.saved.clear();
    knowsNewKey = false;
    link(REKEYED_HUB);
    page(REKEYED_HUB, List.of(), List.of(BODY.id()));

    knowsNewKey = learnsOfIt;
    reader.onKeyChanged(REKEYED_HUB, now, out);
    pass(40);

    assertThat(losses()).hasSize(learnsOfIt ? 0 : 1);
    assertThat(hasCursorAt(REKEYED_HUB, 1)).isTrue();
  }

  @Test
  void longBodyIsLeftToGossipForAsLongAsThatFetchesIt() {
    Announcement what = new Announcement(BODY.id(), 200_000);
    link(HUB);
    var details =
        new PageDetails(1, true, List.of(), Duration.ZERO, List.of(), List.of(), Optional.empty());
    send(HUB, 0, List.of(), List.of(what), 1, 1, details);

    pass(60);
    assertThat(node.withGossip).containsExactly(BODY.id());
    assertThat(sent(Frame.History.Get.class)).isZero();

    node.withGossip.clear();
    pass(60);
    assertThat(sent(Frame.History.Get.class)).isEqualTo(1);
  }

  @Test
  void timeLeftOfAResumedDownloadFollowsTheBytesOfThisRead() {
    node.saved.add(BODY);
    node.arrivedBytes = 1_340_000;
    link(HUB);
    page(HUB, List.of(has(BODY), new Announcement(tx("file").id(), 5_000_000)), List.of());
    pass(20);
    assertThat(reader.progress().backlog(now).orElseThrow().timeLeft()).isEmpty();

    node.arrivedBytes = 1_500_000;

    assertThat(reader.progress().backlog(now).orElseThrow().remainingBytes()).isEqualTo(3_500_000);
    assertThat(reader.progress().backlog(now).orElseThrow().timeLeft())
        .hasValue(Duration.ofSeconds(438));
  }

  @Test
  void timeLeftShrinksWhileALongBodyCrossesTheLine() {
    Transaction first = Transaction.owning(new byte[100_000]);
    link(HUB);
    page(HUB, List.of(has(first), new Announcement(tx("second").id(), 100_000)), List.of());
    pass(15);
    supply(HUB, first);
    assertThat(reader.progress().backlog(now).orElseThrow().timeLeft())
        .hasValue(Duration.ofSeconds(15));

    pass(10);
    assertThat(reader.progress().backlog(now).orElseThrow().timeLeft())
        .hasValue(Duration.ofSeconds(5));

    pass(10);
    assertThat(reader.progress().backlog(now).orElseThrow().timeLeft())
        .as("once the body is overdue")
        .hasValue(Duration.ofSeconds(35));
  }

  @Test
  void timeLeftDoesNotIncludeTheListingAgain() {
    Transaction first = Transaction.owning(new byte[20_000]);
    link(HUB);
    pass(8);
    page(HUB, List.of(has(first), new Announcement(tx("second").id(), 60_000)), List.of());
    pass(1);
    supply(HUB, first);

    assertThat(reader.progress().backlog(now).orElseThrow().timeLeft())
        .hasValue(Duration.ofSeconds(3));
  }

  @Test
  void loggedTotalsIncludeTheLargeBodiesThatGossipFetches() {
    Announcement large = new Announcement(tx("file").id(), 2_000_000);
    link(HUB);
    page(HUB, List.of(has(BODY), large), List.of());
    supply(HUB, BODY);
    reader.onStored(large.id(), now);
    endBatch();

    assertThat(events(NodeEvent.HistoryEnded.class, out.written()))
        .extracting(NodeEvent.HistoryEnded::transactions, NodeEvent.HistoryEnded::bytes)
        .containsExactly(tuple(2L, BODY.size() + large.sizeBytes()));
    assertThat(events(NodeEvent.OrderRead.class, out.written()))
        .containsExactly(new NodeEvent.OrderRead(HUB, 2, 2));
  }

  @Test
  void timeLeftIsUnknownUntilTheLastRecordIsListed() {
    link(HUB);
    var first = new PageDetails.FirstContact(0, 0, Duration.between(Instant.EPOCH, now));
    var details =
        new PageDetails(
            1, false, List.of(), Duration.ZERO, List.of(), List.of(), Optional.of(first));
    List<Announcement> listed = List.of(new Announcement(BODY.id(), 2_000_000));
    send(HUB, 0, listed, List.of(), 1, 2, details);
    endBatch();
    pass(10);
    node.arrivedBytes = 1_900_000;

    assertThat(reader.progress().backlog(now).orElseThrow().timeLeft()).isEmpty();
    assertThat(reader.progress().backlog(now).orElseThrow().remainingBytes()).isEqualTo(100_000);
  }

  @Test
  void singleDownloadOnAnEstablishedLinkIsShownOnceItIsSlow() {
    link(HUB);
    page(HUB, List.of(), List.of());
    reader.plan(HUB, now);
    pass(2);
    page(HUB, List.of(new Announcement(BODY.id(), 5_000_000)), List.of());
    assertThat(reader.progress().backlog(now)).isEmpty();

    pass(10);

    assertThat(reader.progress().backlog(now).orElseThrow().remaining()).isOne();
    assertThat(reader.progress().hasBacklog()).isFalse();
  }

  @Test
  void largeBodyIsNotGivenUpAtTheFirstCheckThatFindsItsTransferResting() {
    link(HUB);
    page(HUB, List.of(new Announcement(BODY.id(), Frame.MAX_WHOLE + 1)), List.of());
    pass(60);

    now = now.plus(HistoryConfig.DEFAULT.stallTimeout());
    node.withGossip.clear();
    pass(60);

    assertThat(losses()).isEmpty();
    assertThat(node.withGossip).containsExactly(BODY.id());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void largeBodyThatItsLogKeepsDenyingIsGivenUpAtOnceUnlessAnotherPeerSendsIt(boolean isSent) {
    link(HUB);
    page(HUB, List.of(new Announcement(BODY.id(), Frame.MAX_WHOLE + 1)), List.of());
    pass(65);

    node.isDenied = _ -> true;
    node.isArriving = _ -> isSent;
    pass(5);

    assertThat(losses()).hasSize(isSent ? 0 : 1);
  }

  @Test
  void idsAreKeptWhileTheFirstPageOfABacklogIsStillOpen() {
    link(HUB);
    pageOfLongLog(HUB, 0, BODY);
    pass(1);

    assertThat(state.idHolds().keepsSince()).isPresent();
  }

  @Test
  void unservedBodyIsAskedForAsLongAsTheSearchKeepsEveryId() {
    link(HUB);
    page(HUB, List.of(has(BODY)), List.of());
    reader.onUnavailable(HUB, new Frame.History.Unavailable(List.of(BODY.id()), List.of()));
    pass(5);
    measure(new LogMemory(1_500, 1_000, Optional.empty(), 500, 1_000, 500));
    var retries = new BodyRetries(HUB, HistoryConfig.DEFAULT, state);
    assertThat(retries.askable(now)).hasSize(1);

    state.searches().endAll();

    assertThat(retries.askable(now)).isEmpty();
  }

  @Test
  void recentEndOfALongBacklogDoesNotEndItsHold() {
    beginEndlessBacklog(true, 0);
    Backlogs backlogs = state.backlogs();
    var horizon = new LogMemory.Horizon(now.plusSeconds(1), Instant.EPOCH, now.plusSeconds(2));
    var filled = new LogMemory(9_000, 8_500, Optional.of(horizon), 8_000, 1_000, 10);

    backlogs.onOvertaken(800, 1_000);
    backlogs.onPassed(HUB, filled);
    assertThat(backlogs.state()).containsKey(HUB);

    backlogs.onOvertaken(200, 1_000);
    backlogs.onPassed(HUB, filled);
    assertThat(backlogs.state()).isEmpty();
  }

  @Test
  void peerThatSendsNoPageDelaysNobody() {
    link(HUB);
    link(OTHER);

    page(OTHER, List.of(), List.of());

    assertThat(reader.isUpToDate()).isTrue();
  }

  @Test
  void peerThatSendsNoBodiesLosesItsTurn() {
    link(HUB);
    page(HUB, List.of(has(BODY)), List.of());
    link(OTHER);
    assertThat(sent(Frame.History.Ask.class)).isEqualTo(1);

    pass((int) HistoryConfig.DEFAULT.silence().toSeconds() + 1);
    page(OTHER, List.of(has(BODY)), List.of());

    assertThat(sent(Frame.History.Get.class)).isEqualTo(2);
  }

  /** The log remembers 1,000 IDs, and a request leaves a tenth of them as a reserve. */
  @ParameterizedTest
  @ValueSource(longs = {100, 101})
  void pageIsRequestedAgainIfAnotherReadHasUsedUpTheReserveMeanwhile(long growth) {
    var horizon = Optional.of(new LogMemory.Horizon(START, START, START));
    measure(new LogMemory(1_000, 500, horizon, 0, 1_000, 0));
    link(OTHER);
    link(HUB);
    page(HUB, List.of(), List.of());
    measure(new LogMemory(1_000 + growth, 500 + growth, horizon, growth, 1_000, 0));

    page(OTHER, List.of(has(BODY)), List.of());
    endBatch();

    assertThat(sent(Frame.History.Get.class)).isEqualTo(growth > 100 ? 0 : 1);
    assertThat(sent(Frame.History.Ask.class)).isEqualTo(growth > 100 ? 3 : 2);
  }

  @Test
  void prunedTransactionIsACertainLoss() {
    link(HUB);
    page(HUB, List.of(), List.of(BODY.id()));

    pass(5);

    assertThat(losses()).containsExactly(new NodeEvent.TransactionsLost(HUB, 1, false));
  }

  @Test
  void reportedLossIsSavedWithoutWaitingForTheNextRegularSave() {
    link(HUB);
    page(HUB, List.of(), List.of(BODY.id()));
    measure(LogMemory.EMPTY);
    pass(5);

    state.saveIfUrgent(now, out);

    assertThat(out.written().getLast())
        .isInstanceOfSatisfying(
            Effect.SaveCatchUp.class, save -> assertThat(save.state().losses()).hasSize(1));
  }

  @Test
  void logThatLacksALossDoesNotRecoverItUnderANewKey() {
    link(HUB);
    page(HUB, List.of(), List.of(BODY.id()));
    pass(5);
    reader.onPeerDown(HUB, now, out);

    link(REKEYED_HUB);
    var earlier = new Frame.History.SharedCursor(HUB, new LogPosition(1, 1), 0, Duration.ZERO);
    reader.onCursors(
        REKEYED_HUB, new Frame.History.Cursors(1, FOREVER, List.of(earlier), List.of()), now);
    var details =
        new PageDetails(1, true, List.of(), Duration.ZERO, List.of(), List.of(), Optional.empty());
    send(REKEYED_HUB, 1, List.of(), List.of(), 1, 1, details);
    pass(5);

    assertThat(state.losses().all()).hasSize(1);
  }

  @Test
  void prunedTransactionThatAnotherNeighbourSuppliesIsNoLoss() {
    link(HUB);
    link(OTHER);
    page(HUB, List.of(), List.of(BODY.id()));
    page(OTHER, List.of(has(BODY)), List.of());
    pass(20);
    supply(OTHER, BODY);

    pass(5);

    assertThat(losses()).isEmpty();
    assertThat(hasCursorAt(HUB, 1)).isTrue();
  }

  @Test
  void cursorOfANewHubIsAdoptedWithoutAGapIfItHasPassedOverNothing() {
    returnToANewHubThatHasPassedOver(0);

    assertThat(losses()).isEmpty();
    assertThat(hasCursorAt(OTHER, 500)).isTrue();
  }

  @Test
  void cursorOfANewHubThatBeganAfterThisNodeStoppedIsAPossibleLoss() {
    returnToANewHubThatHasPassedOver(200);

    assertThat(losses()).containsExactly(new NodeEvent.TransactionsLost(OTHER, 0, true));
    // That log may still have what is lost.
    assertThat(hasCursorAt(OTHER, 500)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatAMemberHasForgottenIsAPossibleLossUnlessACursorCoversIt(boolean isCovered) {
    node.isLargeNetwork = true;
    now = now.plus(Duration.ofDays(2));
    link(OTHER);
    var vouched =
        new Frame.History.SharedCursor(
            HUB, new LogPosition(1, isCovered ? 500 : 499), 0, Duration.ZERO);
    reader.onCursors(
        OTHER, new Frame.History.Cursors(0, FOREVER, List.of(), List.of(vouched)), now);
    page(OTHER, List.of(), List.of());
    reader.onPeerDown(OTHER, now, out);
    state.onComplete(now);

    link(HUB);
    var first = Optional.of(new PageDetails.FirstContact(500, 0, Duration.ofDays(1)));
    var details = new PageDetails(1, true, List.of(), Duration.ZERO, List.of(), List.of(), first);
    send(HUB, 0, List.of(), List.of(), 500, 500, details);
    pass(40);

    assertThat(losses()).hasSize(isCovered ? 0 : 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatAMemberStoredBeforeItsUpgradeIsNoLossIfItWasLinkedThen(boolean wasLinked) {
    now = now.plus(Duration.ofDays(2));
    // Migrated data has such a cursor for a linked member that served no log.
    Cursor untracked = Cursor.indirect(LogPosition.NONE, 0, OptionalInstant.of(now));
    state.cursors().vouch(wasLinked ? HUB : OTHER, untracked);

    link(HUB);
    lastPage(
        0, 500, List.of(), Optional.of(new PageDetails.FirstContact(500, 0, Duration.ofDays(1))));
    pass(40);

    assertThat(losses()).hasSize(wasLinked ? 0 : 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void neighbourThatBeganWhileThisNodeWasAwayIsAPossibleLossUnlessItsLogIsKnown(boolean isKnown) {
    PeerId earlier = isKnown ? HUB : OTHER;
    link(earlier);
    page(earlier, List.of(), List.of());
    reader.onPeerDown(earlier, now, out);
    now = now.plus(Duration.ofDays(2));

    link(HUB);
    var first = Optional.of(new PageDetails.FirstContact(0, 0, Duration.ofDays(1)));
    var details = new PageDetails(2, true, List.of(), Duration.ZERO, List.of(), List.of(), first);
    send(HUB, 0, List.of(), List.of(), 3, 3, details);
    pass(40);

    assertThat(losses()).hasSize(isKnown ? 0 : 1);
  }

  @ParameterizedTest
  @CsvSource({"10, false", "4, true"})
  void restoredLogIsPassedOverOnlyWhereItWasNotReadBefore(long read, boolean isPassedOver) {
    link(HUB);
    lastPage(0, read, List.of(), Optional.of(new PageDetails.FirstContact(0, 10, FOREVER)));
    reader.onPeerDown(HUB, now, out);

    link(HUB);
    var first = Optional.of(new PageDetails.FirstContact(5, 5, Duration.ofHours(1)));
    var details = new PageDetails(2, true, List.of(), Duration.ZERO, List.of(), List.of(), first);
    send(HUB, read, List.of(), List.of(), 5, 5, details);
    pass(40);

    assertThat(state.times().completeSince().isPresent()).isEqualTo(isPassedOver);
  }

  /** Older nodes doubt a member that says it has passed over transactions, so that must be true. */
  @ParameterizedTest
  @CsvSource({"500, 0", "498, 1"})
  void memberThatHasCaughtUpPassesOverNothingThatALaterLogLeavesOut(long covered, int losses) {
    link(HUB);
    var vouched =
        new Frame.History.SharedCursor(OTHER, new LogPosition(1, covered), 0, Duration.ZERO);
    reader.onCursors(HUB, new Frame.History.Cursors(0, FOREVER, List.of(), List.of(vouched)), now);
    page(HUB, List.of(), List.of());
    assertThat(state.times().hasCaughtUp()).isTrue();
    reader.onPeerDown(HUB, now, out);

    link(OTHER);
    var first = new PageDetails.FirstContact(500, 500, Duration.ofSeconds(10));
    var details =
        new PageDetails(
            1, true, List.of(), Duration.ZERO, List.of(), List.of(), Optional.of(first));
    send(OTHER, 0, List.of(), List.of(), 500, 500, details);
    pass(40);

    assertThat(state.times().completeSince().isPresent()).isFalse();
    assertThat(losses()).hasSize(losses);
  }

  @Test
  void memberThatHasPassedOverNothingIsNoLossToANodeThatHasForgottenItsDates() {
    state.onStarted(savedAt(START.plus(Duration.ofDays(1))), now);
    link(HUB);
    // "Never" travels as the age of 1970, and the page's time on the line makes that look younger.
    Duration age = Duration.between(Instant.EPOCH, now).minusMillis(20);
    var first = Optional.of(new PageDetails.FirstContact(0, 0, age));
    var details = new PageDetails(2, true, List.of(), Duration.ZERO, List.of(), List.of(), first);
    send(HUB, 0, List.of(), List.of(), 3, 3, details);
    pass(40);

    assertThat(losses()).isEmpty();
  }

  private static StoredState.History savedAt(Instant time) {
    return new StoredState.History(
        Optional.of(CatchUpState.initial(time)), LogMemory.EMPTY, 0, List.of(), Optional.empty());
  }

  @Test
  void hubThatIsCompleteSince1970IsNoLossToALeafThatHasForgottenItsDates() {
    state.onStarted(StoredState.History.NONE, Instant.EPOCH);
    state.hubs().enable(() -> Optional.of(List.of()), _ -> Optional.empty(), _ -> true);
    link(HUB);
    // The page's time on the line makes the hub look that much younger.
    Duration age = Duration.between(Instant.EPOCH, now).minusMillis(20);
    var first = Optional.of(new PageDetails.FirstContact(0, 0, age));
    var scope = new LeafScope(TopicPatterns.digest(List.of()), Optional.empty(), Optional.empty());
    var details =
        new PageDetails(
            2,
            true,
            List.of(),
            Duration.ZERO,
            List.of(),
            List.of(),
            first,
            Optional.of(scope),
            false,
            Optional.empty());
    send(HUB, 0, List.of(), List.of(), 3, 3, details);
    pass(40);

    assertThat(losses()).isEmpty();
  }

  @Test
  void pageThatSpansTheJoinCountsOnlyItsLaterRecordsAsLost() {
    link(HUB);
    List<TxId> pruned = List.of(tx("first").id(), tx("second").id(), BODY.id());

    lastPage(0, 3, pruned, Optional.of(new PageDetails.FirstContact(0, 2, FOREVER)));
    assertThat(lastAskTo(HUB).after()).isEqualTo(2);
    lastPage(2, 3, List.of(BODY.id()), Optional.empty());
    pass(5);

    assertThat(losses()).containsExactly(new NodeEvent.TransactionsLost(HUB, 1, false));
    assertThat(state.cursors().of(HUB).orElseThrow().passedOver()).isEqualTo(2);
  }

  @Test
  void cursorsInSeveralFramesAreAllAdopted() {
    HistoryState ofHub = new HistoryState(HUB, HistoryConfig.DEFAULT, _ -> List.of());
    List<PeerId> members = IntStream.range(2, 200).mapToObj(it -> peer(it)).toList();
    members.forEach(it ->
        ofHub
            .cursors()
            .put(
                it,
                CatchUpState.Cursor.indirect(new LogPosition(1, 9), 4, OptionalInstant.of(now))));
    ofHub.save(now, out);
    ofHub.onSaved(Optional.of(LogMemory.EMPTY));
    link(HUB);

    for (Frame.History.Cursors frame : new CursorFrames(ofHub).forReader(true, true, now)) {
      assertThat(frame.cursors()).hasSizeLessThanOrEqualTo(Frame.History.Cursors.MAX);
      reader.onCursors(HUB, frame, now);
    }
    page(HUB, List.of(), List.of());

    assertThat(members)
        .allMatch(
            it -> hasCursorAt(it, 9) && state.cursors().of(it).orElseThrow().passedOver() == 4);
  }

  @Test
  void cursorFromBeforeARollbackIsNotAdopted() {
    link(OTHER);
    page(OTHER, List.of(), List.of());

    link(HUB);
    var stale =
        new Frame.History.SharedCursor(OTHER, new LogPosition(7, 500), 0, Duration.ofHours(1));
    reader.onCursors(HUB, new Frame.History.Cursors(0, FOREVER, List.of(stale), List.of()), now);
    page(HUB, List.of(), List.of());

    assertThat(state.cursors().of(OTHER).orElseThrow().position()).isEqualTo(new LogPosition(1, 0));
  }

  @Test
  void lossThatACursorHasCoveredStaysCoveredWhenItIsListedAgain() {
    var loss = new Loss(7, OTHER, new LogPosition(9, 5), 3, 1);
    var details =
        new PageDetails(
            1, true, List.of(), Duration.ZERO, List.of(), List.of(loss), Optional.empty());
    link(HUB);
    send(HUB, 0, List.of(), List.of(), 0, 0, details);
    pass(1);
    link(OTHER);
    var end =
        new PageDetails(1, true, List.of(), Duration.ZERO, List.of(), List.of(), Optional.empty());
    send(OTHER, 0, List.of(), List.of(), 10, 10, end);
    pass(1);
    reader.onPeerDown(OTHER, now, out);
    reader.onPeerDown(HUB, now, out);
    pass(40);
    assertThat(losses()).as("at first").isEmpty();

    link(HUB);
    send(HUB, 0, List.of(), List.of(), 0, 0, details);
    pass(40);

    assertThat(losses()).isEmpty();
  }

  @Test
  void cursorFromBeforeARollbackHidesNoLoss() {
    readHubThatHasReadOtherThrough(500);
    reader.onPeerDown(HUB, now, out);
    pass(1);

    link(OTHER);
    pageWithOmission(OTHER, 500, Optional.empty());
    pass(40);

    assertThat(losses()).containsExactly(new NodeEvent.TransactionsLost(OTHER, 0, false));
  }

  @ParameterizedTest
  @CsvSource({"60, false", "61, true", "0, true"})
  void omittedRecordsAreJudgedByTheirEndAndNotByThatOfTheirPage(long through, boolean isLoss) {
    state.times().onCaughtUp();
    link(OTHER);
    page(OTHER, List.of(), List.of());
    state.cursors().vouch(OTHER, Cursor.indirect(new LogPosition(1, 60), 0, OptionalInstant.NONE));
    reader.plan(OTHER, now);
    pass(1);

    var omitted = List.of(new PageDetails.Omission(Duration.ZERO, Optional.empty(), through));
    var details =
        new PageDetails(1, true, List.of(), Duration.ZERO, omitted, List.of(), Optional.empty());
    send(OTHER, 0, List.of(), List.of(), 100, 100, details);
    pass(40);

    assertThat(losses()).hasSize(isLoss ? 1 : 0);
    assertThat(hasCursorAt(OTHER, 100)).isTrue();
  }

  @Test
  void omittedRecordsAreNoLossOnceTheLogThatTheyCameFromIsRead() {
    link(HUB);
    pageWithOmission(HUB, 0, Optional.of(OTHER));
    pass(1);

    link(OTHER);
    page(OTHER, List.of(), List.of());
    pass(1);
    page(OTHER, List.of(), List.of());
    pass(40);

    assertThat(losses()).isEmpty();
    assertThat(hasCursorAt(HUB, 100)).isTrue();
  }

  @Test
  void omittedRecordsFromALogThatIsNotReadAreAPossibleLoss() {
    link(HUB);
    pageWithOmission(HUB, 0, Optional.of(OTHER));
    pass(40);

    assertThat(losses()).containsExactly(new NodeEvent.TransactionsLost(HUB, 0, false));
  }

  @Test
  void waitingReadMovesToAnAdoptedCursor() {
    link(OTHER);
    pageOfLongLog(OTHER, 0, BODY);
    reader.onUnavailable(OTHER, new Frame.History.Unavailable(List.of(), List.of(BODY.id())));
    pageOfLongLog(OTHER, 1, tx("second"));
    pageOfLongLog(OTHER, 2, tx("third"));

    readHubThatHasReadOtherThrough(500);

    assertThat(lastAskTo(OTHER).after()).isEqualTo(500);
  }

  @Test
  void readThatAwaitsAPageKeepsItsOwnCursor() {
    link(OTHER);

    readHubThatHasReadOtherThrough(500);

    assertThat(state.cursors().of(OTHER)).isEmpty();
    page(OTHER, List.of(has(BODY)), List.of());
    assertThat(sent(Frame.History.Get.class)).isEqualTo(1);
  }

  @Test
  void cursorGrowsOldWhileItsReadTrailsWhatOthersSupply() {
    link(OTHER);

    for (int i = 0; i < 3; i++) {
      growLogTo(400L * (i + 1));
      Transaction known = tx("known " + i);
      node.saved.add(known);
      pageOfLongLog(OTHER, i, known);
    }
    pageOfLongLog(OTHER, 3, BODY);

    assertThat(lastAskTo(OTHER).query().isCursorRecent()).isFalse();
  }

  @Test
  void cursorStaysRecentWhileItsOwnReadFillsTheLog() {
    link(OTHER);

    for (int i = 0; i < 4; i++) {
      growLogTo(400L * (i + 1));
      Transaction missed = tx("missed " + i);
      pageOfLongLog(OTHER, i, missed);
      supply(OTHER, missed);
      endBatch();
    }

    assertThat(lastAskTo(OTHER).query().isCursorRecent()).isTrue();
  }

  @Test
  void cursorStaysRecentWhileItsReadKeepsPaceWithWhatOthersSupply() {
    link(OTHER);

    for (int i = 0; i < 4; i++) {
      growLogTo(499L + i);
      Transaction known = tx("known " + i);
      node.saved.add(known);
      pageOfLongLog(OTHER, i, known);
    }

    assertThat(lastAskTo(OTHER).query().isCursorRecent()).isTrue();
  }

  @Test
  void nodeWhoseDiskFailsIsUpToDateOnlyUntilItsLastFinishedRead() {
    link(HUB);
    page(HUB, List.of(), List.of());
    pass(60);
    reader.plan(HUB, now);
    endBatch();
    page(HUB, List.of(has(BODY)), List.of());
    reader.onBodies(HUB, List.of(BODY), now, out);

    reader.onSaveFailed(BODY.id(), "Input/output error", now, out);

    assertThat(reader.completeAt(now)).contains(START);
  }

  @Test
  void saveThatKeepsFailingIsRetriedLessAndLessOften() {
    link(HUB);
    int downloads = 0;
    for (int second = 0; second < 600; second++) {
      if (reader.isReading()) {
        downloads++;
        page(HUB, List.of(has(BODY)), List.of());
        reader.onSaveFailed(BODY.id(), "File too large", now, out);
      }
      reader.plan(HUB, now);
      pass(1);
    }

    assertThat(downloads).isBetween(5, 10);
  }

  /** A node that was behind may have fetched the same backlog from another neighbour. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void backlogIsReadBeyondTheCertainMemoryOnlyByANodeThatWasUpToDate(boolean wasUpToDate) {
    now = START.plus(Duration.ofDays(3));
    Instant certain = now.minus(Duration.ofDays(1));
    var horizon = new LogMemory.Horizon(certain, START, certain);
    measure(new LogMemory(1_000, 500, Optional.of(horizon)));
    state.onComplete(wasUpToDate ? now : START);
    link(OTHER);
    state.onComplete(now);

    for (int i = 0; i < 4; i++) {
      Transaction missed = tx("missed " + i);
      pageOfLongLog(OTHER, i, missed);
      supply(OTHER, missed);
      endBatch();
    }

    assertThat(lastAskTo(OTHER).query().maxAge()).contains(Duration.ofDays(wasUpToDate ? 3 : 1));
  }

  @ParameterizedTest
  @CsvSource({"false, 800, true", "true, 0, true", "true, 800, false"})
  void cursorBeforeTheJoinGrowsOldIfAnotherLogHasSuppliedLaterRecords(
      boolean isOtherAhead, long joinPosition, boolean staysRecent) {
    link(OTHER);
    fetchFirstRecord(OTHER, Duration.ofHours(isOtherAhead ? 1 : 3), joinPosition, true);
    growLogTo(400);
    link(HUB);
    fetchFirstRecord(HUB, Duration.ofHours(2), joinPosition, false);

    growLogTo(600);
    reader.onPeerDown(HUB, now, out);
    link(HUB);

    assertThat(lastAskTo(HUB).query().isCursorRecent()).isEqualTo(staysRecent);
  }

  /** A crash has made the positions of that log jump to 700. */
  private void fetchFirstRecord(PeerId from, Duration age, long joinPosition, boolean isLast) {
    Transaction body = tx("first of " + from);
    var first = new PageDetails.FirstContact(0, joinPosition, FOREVER);
    var details =
        new PageDetails(1, isLast, List.of(), age, List.of(), List.of(), Optional.of(first));
    send(from, 0, List.of(has(body)), List.of(), 700, 900, details);
    endBatch();
    supply(from, body);
    endBatch();
  }

  /** The log counts an age from the request's arrival, and would omit what follows the cursor. */
  @Test
  void limitThatANeighboursCursorSetsAllowsForTheTimeOnTheWay() {
    now = START.plus(Duration.ofDays(3));
    var horizon = new LogMemory.Horizon(START, START, now.minus(Duration.ofHours(1)));
    measure(new LogMemory(1_000, 500, Optional.of(horizon)));
    state.onComplete(now);
    Duration age = Duration.ofHours(2);
    var vouched = Cursor.indirect(new LogPosition(1, 60), 0, OptionalInstant.of(now.minus(age)));
    state.cursors().vouch(OTHER, vouched);

    link(OTHER);

    assertThat(lastAskTo(OTHER).query().maxAge().orElseThrow())
        .isBetween(age.plusSeconds(1), age.plusMinutes(1));
  }

  /** The neighbour may come from the other side of a partition that nobody has noticed. */
  @Test
  void upToDateNodeOfALargeOpenNetworkAsksAsFarBackAsItRemembers() {
    node.isLargeNetwork = true;
    node.isMember = _ -> false;
    now = START.plus(Duration.ofDays(3));
    var horizon = new LogMemory.Horizon(START, START, now.minus(Duration.ofDays(1)));
    measure(new LogMemory(1_000, 500, Optional.of(horizon)));
    state.onComplete(now);

    link(OTHER);

    assertThat(lastAskTo(OTHER).query().maxAge()).contains(Duration.ofDays(3));
  }

  /** A neighbour may have stored a transaction much later than this node, as after a restore. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nodeKeepsMoreIdsThanItAsksForWhereNoCursorsAreExchanged(boolean areMembers) {
    node.isLargeNetwork = true;
    node.isMember = _ -> areMembers;
    link(OTHER);
    page(OTHER, List.of(), List.of());

    state.save(now, out);

    assertThat(only(Effect.SaveCatchUp.class, out.written()).getLast().holdsIds())
        .isEqualTo(!areMembers);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nodeKeepsMoreIdsThanItAsksForWhileACursorIsStale(boolean isStale) {
    link(OTHER);
    page(OTHER, List.of(), List.of());
    growLogTo(isStale ? 600 : 400);

    state.onLogGrown();
    state.save(now, out);

    assertThat(only(Effect.SaveCatchUp.class, out.written()).getLast().holdsIds())
        .isEqualTo(isStale);
  }

  /** Nobody else may be reading that log, and it forgets old records while it catches up. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void returningNeighbourInALargeNetworkIsReadAtOnceUnlikeAVisitor(boolean wasNeighbour) {
    if (wasNeighbour) {
      link(OTHER);
      page(OTHER, List.of(), List.of());
      reader.onPeerDown(OTHER, now, out);
    }
    node.isLargeNetwork = true;
    readHubThatHasReadOtherThrough(5);
    long asked = sent(Frame.History.Ask.class);

    link(OTHER);

    assertThat(sent(Frame.History.Ask.class) - asked).isEqualTo(wasNeighbour ? 1 : 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void endlessBacklogKeepsIdsUntilTwiceTheMemoryHasOvertakenIt(boolean isMember) {
    beginEndlessBacklog(isMember, 0);
    state.onStored(1_999, 0);
    assertThat(state.idHolds().backlogs()).containsKey(HUB);

    state.onStored(1, 0);

    assertThat(state.idHolds().backlogs()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAMembersEndlessBacklogKeepsIdsBeyondTheLimit(boolean isMember) {
    beginEndlessBacklog(isMember, 4_000);

    reader.releaseIds(_ -> false, now);

    assertThat(state.idHolds().keepsSince().isPresent()).isEqualTo(isMember);
    assertThat(state.idHolds().releasedThrough())
        .as("the newest 2,000 IDs wait for the reads in progress")
        .isEqualTo(isMember ? 0 : 6_000);
  }

  @Test
  void backlogThatHasJustBegunKeepsIdsThatAnotherLogDatesSlightlyEarlier() {
    beginEndlessBacklog(true, 0);

    assertThat(state.idHolds().keepsSince().orElseThrow()).isBefore(now.minusSeconds(1));
  }

  /** This node's log remembers 1,000 IDs. */
  private void beginEndlessBacklog(boolean isMember, long displaced) {
    node.isMember = _ -> isMember;
    measure(new LogMemory(9_000, 0, Optional.empty(), 8_000, 1_000, displaced));
    link(HUB);
    pageOfLongLog(HUB, 0, BODY);
    supply(HUB, BODY);
    endBatch();
  }

  /** A cursor is recent for 500 records. */
  private void growLogTo(long end) {
    measure(
        new LogMemory(
            end, Math.max(0, end - 500), Optional.of(new LogMemory.Horizon(START, START, START))));
  }

  private void readHubThatHasReadOtherThrough(long position) {
    link(HUB);
    var shared =
        new Frame.History.SharedCursor(OTHER, new LogPosition(1, position), 0, Duration.ZERO);
    reader.onCursors(HUB, new Frame.History.Cursors(0, FOREVER, List.of(shared), List.of()), now);
    page(HUB, List.of(), List.of());
  }

  private void returnToANewHubThatHasPassedOver(long position) {
    link(OTHER);
    page(OTHER, List.of(), List.of());
    reader.onPeerDown(OTHER, now, out);
    now = now.plus(Duration.ofDays(10));
    link(HUB);
    var shared =
        new Frame.History.SharedCursor(OTHER, new LogPosition(1, 500), position, Duration.ZERO);
    // The position decides, whatever the hub's clock says.
    reader.onCursors(HUB, new Frame.History.Cursors(0, FOREVER, List.of(shared), List.of()), now);
    page(HUB, List.of(), List.of());
    pass(40);
  }

  private boolean hasCursorAt(PeerId log, long position) {
    return state.cursors().of(log).filter(it -> it.position().position() >= position).isPresent();
  }

  private void lastPage(
      long after, long end, List<TxId> pruned, Optional<PageDetails.FirstContact> first) {
    var details = new PageDetails(1, true, pruned, Duration.ZERO, List.of(), List.of(), first);
    send(HUB, after, List.of(), List.of(), end, end, details);
    endBatch();
  }

  private void send(
      PeerId from,
      long after,
      List<Announcement> old,
      List<Announcement> recent,
      long next,
      long end,
      PageDetails details) {
    var page = new Frame.History.Page(after, old, recent, next, end, details);
    reader.onPage(from, page, now, out);
  }

  private void supply(PeerId from, Transaction body) {
    reader.onBodies(from, List.of(body), now, out);
    reader.onStored(body.id(), now);
  }

  private void measure(LogMemory memory) {
    state.onLogGrown();
    state.save(now, out);
    state.onSaved(Optional.of(memory));
  }

  private void link(PeerId peer) {
    reader.onPeerUp(peer, false, now);
    endBatch();
  }

  /** The only page of a log that has never passed anything over. */
  private void page(PeerId from, List<Announcement> entries, List<TxId> pruned) {
    var first = new PageDetails.FirstContact(0, 0, Duration.between(Instant.EPOCH, now));
    var details =
        new PageDetails(1, true, pruned, Duration.ZERO, List.of(), List.of(), Optional.of(first));
    int end = entries.size() + pruned.size();
    send(from, 0, entries, List.of(), end, end, details);
    endBatch();
  }

  /** The last page of a log in its second run, which ends at position 100. */
  private void pageWithOmission(PeerId from, long after, Optional<PeerId> source) {
    var omitted = List.of(new PageDetails.Omission(Duration.ZERO, source, 0));
    var details =
        new PageDetails(2, true, List.of(), Duration.ZERO, omitted, List.of(), Optional.empty());
    send(from, after, List.of(), List.of(), 100, 100, details);
    endBatch();
  }

  /** A page with one transaction, which many others follow. */
  private void pageOfLongLog(PeerId from, long after, Transaction body) {
    var details =
        new PageDetails(1, false, List.of(), Duration.ZERO, List.of(), List.of(), Optional.empty());
    send(from, after, List.of(has(body)), List.of(), after + 1, 1_000, details);
    endBatch();
    endBatch();
  }

  private Frame.History.Ask lastAskTo(PeerId peer) {
    return only(Effect.Send.class, out.written()).stream()
        .filter(it -> it.link().equals(linkTo(peer)))
        .map(Effect.Send::frame)
        .filter(Frame.History.Ask.class::isInstance)
        .map(Frame.History.Ask.class::cast)
        .toList()
        .getLast();
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      now = now.plusSeconds(1);
      reader.onTick(now, out);
      endBatch();
    }
  }

  /** Responds to the look-ups in the store. */
  private void endBatch() {
    for (; handled < out.written().size(); handled++) {
      if (out.written().get(handled) instanceof Effect.FindMissing find) {
        var found =
            canLookUp
                ? (Input.MissingFound) new ListedLog(node.saved, now).handle(find, now)
                : new Input.MissingFound(find.peer(), find.requester(), find.ids(), true);
        if (find.requester() instanceof LookupFor.Page(var through)) {
          reader.onPageChecked(found, through, now, out);
        } else {
          reader.onShortfallChecked(found.missing(), now, out);
        }
      }
    }
    reader.onBatchEnded(now, out);
    reader.checkInvariants();
    state.checkInvariants();
  }

  private long sent(Class<? extends Frame> kind) {
    return only(Effect.Send.class, out.written()).stream()
        .filter(it -> kind.isInstance(it.frame()))
        .count();
  }

  private List<NodeEvent.TransactionsLost> losses() {
    return events(NodeEvent.TransactionsLost.class, out.written());
  }

  private static Effects effects() {
    return new Effects(peer -> new Router.Route.Stream(linkTo(peer), Dialect.OURS));
  }

  private static LinkId linkTo(PeerId peer) {
    return new LinkId(peer.equals(HUB) ? 1 : 2);
  }
}
