package dev.sorcha.peer.core.topics;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.has;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.LookupFor;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.history.LocalNode;
import dev.sorcha.peer.core.history.reading.LogReader;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Inquiries with the real reader, against scripted members. */
final class InquiriesTest {
  private static final PeerId HUB = peer(1);
  private static final PeerId OTHER = peer(2);
  private static final PeerId OUTSIDER = peer(4);
  private static final PeerId LEAF = peer(5);
  private static final Transaction BODY = tx("missed");
  private static final List<StrandMark> MARKS =
      List.of(new StrandMark(peer(9), "orders", 1, 0, 0, 5));

  private final HistoryState state =
      new HistoryState(peer(0), HistoryConfig.DEFAULT, _ -> List.of());
  private boolean isSending;
  private boolean isArriving;
  private final LocalNode node = new LocalNode();
  private final LogReader reader =
      new LogReader(
          HistoryConfig.DEFAULT, node, (_, _) -> isSending, state, new SplittableRandom(1));
  private final Inquiries inquiries =
      new Inquiries(
          HistoryConfig.DEFAULT,
          reader,
          (_, _) -> isSending,
          origin -> Optional.of(origin).filter(LEAF::equals));
  private final Effects out = new Effects(it -> new Router.Route.Stream(linkTo(it), Dialect.OURS));
  private Instant now = START;

  InquiriesTest() {
    node.isMember = peer -> !peer.equals(OUTSIDER);
    node.isArriving = _ -> isArriving;
    state.onStarted(StoredState.History.NONE, START);
  }

  @Test
  void answerCountsWhenEveryMembersLogIsReadAndStored() {
    link(HUB, OTHER, OUTSIDER);
    inquire(false);
    answer(HUB, 7);
    page(HUB);
    page(OTHER, has(BODY));
    reader.onBodies(OTHER, List.of(BODY), now, out);
    endBatch();
    assertThat(results()).isEmpty();

    reader.onStored(BODY.id(), now);
    endBatch();

    assertResult(7);
    assertThat(sent(OUTSIDER, Frame.History.AskStrands.class)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void leafHearsOnlyOfItsOwnStrandsAndSettlesThemUnlessAllOtherHubsAreAway(boolean isOnlyLog) {
    StrandMark own = new StrandMark(LEAF, "sales", 1, 0, 0, 3);
    List<StrandMark> marks = List.of(MARKS.getFirst(), own);
    inquiries.onAsked(
        new Input.InquiryAsked(marks, false, isOnlyLog, new ReplyTo<>(1)), _ -> false, now, out);
    answer(LEAF, 9);

    assertThat(sent(LEAF, Frame.History.AskStrands.class).getFirst().marks()).containsExactly(own);
    assertThat(results()).containsExactly(Optional.of(List.of(0L, 9L)).filter(_ -> isOnlyLog));
  }

  @Test
  void leafThatSendsOtherBytesGetsNoMoreTime() {
    List<StrandMark> marks = List.of(new StrandMark(LEAF, "sales", 1, 0, 0, 3));
    isSending = true;
    inquiries.onAsked(
        new Input.InquiryAsked(marks, false, true, new ReplyTo<>(1)), _ -> false, now, out);
    pass(60);

    assertResult(0);
  }

  @Test
  void readThatStallsOnAThinLineSettlesNothingUntilItHasEnded() {
    link(HUB, OTHER);
    inquire(false);
    answer(HUB, 7);
    page(HUB);
    isSending = true;
    page(OTHER, new Announcement(BODY.id(), Frame.MAX_WHOLE));
    pass(30 * 60);
    assertThat(results()).containsExactly(Optional.empty());

    reader.onBodies(OTHER, List.of(BODY), now, out);
    reader.onStored(BODY.id(), now);
    inquire(false);
    answer(HUB, 7);
    page(HUB);
    page(OTHER);

    assertThat(results().getLast()).contains(List.of(7L));
  }

  @Test
  void uselessAnswerCausesNoRead() {
    link(HUB);
    inquire(false);
    answer(HUB, 4);

    assertResult(0);
    assertThat(sent(HUB, Frame.History.Ask.class)).hasSize(1);
  }

  @Test
  void readThatBeganBeforeTheAnswerDoesNotCount() {
    link(HUB);
    reader.plan(HUB, now);
    inquire(false);
    answer(HUB, 7);
    page(HUB);
    assertThat(results()).isEmpty();

    page(HUB);
    assertResult(7);
  }

  @Test
  void roundThatEndsDuringTheReadDoesNotShortenIt() {
    link(HUB);
    inquire(false);
    answer(HUB, 7);
    reader.onRoundEnded(HUB, 3, now);
    page(HUB, false, List.of());

    assertThat(sent(HUB, Frame.History.Ask.class))
        .extracting(it -> it.query().agreedRound())
        .containsExactly(0L, 0L, 0L);
  }

  @Test
  void deferredBodyIsAwaited() {
    link(HUB);
    inquire(false);
    answer(HUB, 7);
    page(HUB, has(BODY));
    for (int i = 0; i < 100; i++) {
      reader.onUnavailable(HUB, new Frame.History.Unavailable(List.of(), List.of(BODY.id())));
      pass(1);
    }

    assertThat(results()).isEmpty();
  }

  @Test
  void largeBodyIsAwaitedForAsLongAsItArrives() {
    link(HUB);
    inquire(false);
    answer(HUB, 7);
    page(HUB, new Announcement(BODY.id(), 5 << 20));
    isArriving = true;
    pass(2_000);
    assertThat(results()).isEmpty();

    reader.onStored(BODY.id(), now);
    endBatch();
    assertResult(7);
  }

  @Test
  void logWithALargeBodyThatNeverArrivesCountsOnceThatIsGivenUp() {
    link(HUB);
    inquire(false);
    answer(HUB, 7);
    page(HUB, new Announcement(BODY.id(), 5 << 20));

    pass(11 * 60);
    assertThat(results()).containsExactly(Optional.empty());

    inquire(false);
    answer(HUB, 7);
    page(HUB);
    // The read asks for the body once more, but does not wait long for it.
    var find = only(Effect.FindMissing.class, out.written()).getLast();
    findBodyMissing(HUB, (LookupFor.Page) find.requester());
    pass(10);
    assertThat(results().getLast()).contains(List.of(7L));
  }

  @Test
  void failedSaveLeavesNoResult() {
    link(HUB, OTHER);
    inquire(false);
    answer(HUB, 7);
    page(HUB);
    page(OTHER, has(BODY));
    reader.onSaveFailed(BODY.id(), "full", now, out);
    endBatch();

    assertThat(results()).containsExactly(Optional.empty());
  }

  @Test
  void neighbourThatUnlinksBeforeItsReadLeavesTheResultToTheNextInquiry() {
    link(HUB, OTHER);
    inquire(false);
    answer(OTHER, 2);
    answer(HUB, 7);
    inquiries.onPeerDown(HUB);
    reader.onPeerDown(HUB, now, out);
    page(OTHER);
    assertThat(results()).containsExactly(Optional.empty());

    inquire(true);
    answer(OTHER, 2);
    page(OTHER);
    assertThat(results().getLast()).contains(List.of(2L));
  }

  @Test
  void slowAnswerDelaysNoUsefulOneAndIsNotTakenForTheNext() {
    link(HUB, OTHER);
    inquire(false);
    answer(HUB, 7);
    page(HUB);
    page(OTHER);
    assertResult(7);

    inquire(false);
    assertThat(sent(OTHER, Frame.History.AskStrands.class)).hasSize(1);
    answer(HUB, 0);
    answer(OTHER, 9);
    answer(OTHER, 0);
    assertThat(results().getLast()).contains(List.of(0L));
  }

  @Test
  void silentNeighbourLeavesNoResult() {
    link(HUB, OTHER);
    inquire(true);
    answer(HUB, 4);
    pass(32);
    page(HUB);
    pass(32);

    assertThat(results()).containsExactly(Optional.empty());
  }

  @Test
  void neighbourThatSendsOtherBytesDropsOutLater() {
    link(HUB);
    isSending = true;
    inquire(true);
    pass(1_200);
    assertThat(results()).isEmpty();

    pass(40);
    assertThat(results()).containsExactly(Optional.empty());
  }

  @Test
  void neighbourThatKeepsRefusingLeavesNoResult() {
    link(HUB, OTHER);
    inquire(false);
    answer(HUB, 7);
    page(HUB);
    for (int i = 0; i < 6; i++) {
      assertThat(results()).isEmpty();
      reader.onRefused(OTHER, now, out);
      pass(6);
    }

    assertThat(results()).containsExactly(Optional.empty());
  }

  @Test
  void silentNeighbourDoesNotKeepAHubFromAskingItsLeaf() {
    List<Optional<List<Long>>> ended = new ArrayList<>();
    link(HUB, OTHER);
    inquiries.askMembers(MARKS, ended::add, now, out);
    answer(HUB, 7);
    page(HUB);
    pass(64);

    assertThat(ended).containsExactly(Optional.of(List.of(7L)));
  }

  @Test
  void pageAfterAnAbandonedReadIsNotTrusted() {
    link(HUB);
    reader.plan(HUB, now);
    pass(33);
    inquire(false);
    answer(HUB, 7);
    page(HUB);
    assertThat(results()).isEmpty();

    page(HUB);
    assertResult(7);
  }

  @Test
  void nodeWithoutALinkGetsNoResultIfReadsAreDue() {
    inquire(false);
    inquire(true);

    assertThat(results()).containsExactly(Optional.of(List.of(0L)), Optional.empty());
  }

  private void link(PeerId... peers) {
    for (PeerId peer : peers) {
      reader.onPeerUp(peer, false, now);
      page(peer);
    }
  }

  private void inquire(boolean alwaysReads) {
    inquiries.onAsked(
        new Input.InquiryAsked(MARKS, alwaysReads, false, new ReplyTo<>(1)), _ -> false, now, out);
    endBatch();
  }

  private void answer(PeerId from, long passed) {
    long question = sent(from, Frame.History.AskStrands.class).getLast().question();
    inquiries.onAnswer(from, new Frame.History.StrandsPassed(question, List.of(passed)));
    endBatch();
  }

  private void page(PeerId from, Announcement... entries) {
    page(from, true, List.of(entries));
  }

  private void page(PeerId from, boolean isLast, List<Announcement> entries) {
    pass(1);
    long after = sent(from, Frame.History.Ask.class).getLast().after();
    var details =
        new PageDetails(
            1, isLast, List.of(), Duration.ZERO, List.of(), List.of(), Optional.empty());
    reader.onPage(
        from,
        new Frame.History.Page(after, entries, List.of(), after + 1, after + 1, details),
        now,
        out);
    findBodyMissing(from, new LookupFor.Page(after + 1));
    endBatch();
  }

  private void findBodyMissing(PeerId from, LookupFor.Page page) {
    reader.onPageChecked(
        new Input.MissingFound(from, page, List.of(BODY.id())), page.through(), now, out);
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      now = now.plusSeconds(1);
      reader.onTick(now, out);
      inquiries.onTick(now);
      endBatch();
    }
  }

  private void endBatch() {
    inquiries.advance(now, out);
    reader.onBatchEnded(now, out);
    inquiries.advance(now, out);
    reader.checkInvariants();
  }

  private <F extends Frame> List<F> sent(PeerId to, Class<F> kind) {
    return only(Effect.Send.class, out.written()).stream()
        .filter(it -> it.link().equals(linkTo(to)))
        .map(Effect.Send::frame)
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }

  private List<Optional<List<Long>>> results() {
    return only(Effect.Tell.class, out.written()).stream()
        .map(it -> ((Report.Inquired) it.report()).passed())
        .toList();
  }

  private void assertResult(long passed) {
    assertThat(results()).containsExactly(Optional.of(List.of(passed)));
  }

  private static LinkId linkTo(PeerId peer) {
    return new LinkId(List.of(HUB, OTHER, OUTSIDER, LEAF).indexOf(peer) + 1L);
  }
}
