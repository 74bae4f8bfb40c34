package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.events;
import static dev.sorcha.peer.core.Samples.has;
import static dev.sorcha.peer.core.Samples.id;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node says about a transaction that it has seen depends on the bytes in its store. */
final class StoredBytesTest {

  private static final Transaction T = tx("t");
  private static final Announcement LARGE = new Announcement(id(7), 2 << 20);

  private final TestNode node = TestNode.startedWith(stored(List.of(), List.of(has(T), LARGE)));

  private static StoredState stored(List<StoredState.OutboxRow> outbox, List<Announcement> seen) {
    return new StoredState(outbox, List.of(), seen, List.of(), List.of(), Optional.empty());
  }

  private List<Frame> sentTo(PeerId peer) {
    return node.framesTo(peer, node.written());
  }

  @Test
  void storedBytesAreAcknowledgedWithoutAFetch() {
    PeerId origin = node.peerUp(1);
    node.sends(origin, TestNode.announce(true, T));

    assertThat(sentTo(origin)).containsExactly(new Frame.Stored(List.of(T.id()), List.of()));
  }

  @Test
  void prunedBytesAreFetchedAgainAndAcknowledgedAfterTheirFsync() {
    PeerId origin = node.peerUp(1);
    PeerId other = node.peerUp(2);
    node.pruned.add(T.id());
    node.sends(origin, TestNode.announce(true, T));
    assertThat(sentTo(origin)).containsExactly(new Frame.Get(List.of(T.id())));

    node.serves(origin, T);
    node.happens(new Input.Kept(T.id(), false, false));
    List<Effect> saved = node.written();
    assertThat(saved)
        .contains(new Effect.Save(new Change.Keep(T, origin, false, Change.Purpose.COPY)));
    assertThat(events(NodeEvent.Learned.class, saved)).isEmpty();
    assertThat(node.framesTo(origin, saved)).isEmpty();
    assertThat(node.framesTo(other, saved)).isEmpty();

    node.happens(new Input.Flushed());
    assertThat(sentTo(origin)).containsExactly(new Frame.Stored(List.of(T.id()), List.of()));
  }

  @Test
  void prunedLargeBodyIsFetchedAgain() {
    PeerId origin = node.peerUp(1);
    node.pruned.add(LARGE.id());
    node.sends(origin, new Frame.Announce(List.of(LARGE), true));

    assertThat(sentTo(origin)).containsExactly(new Frame.Large.AskContents(LARGE.id()));
  }

  @Test
  void ordinaryAnnouncementOfPrunedBytesCostsNeitherCheckNorFetch() {
    PeerId relay = node.peerUp(1);
    node.pruned.add(T.id());
    node.announces(relay, T);

    assertThat(node.written())
        .noneMatch(it -> it instanceof Effect.CheckStored || it instanceof Effect.Send);
  }

  @Test
  void notificationIsAlreadyKnownOnlyWhileTheBytesAreStored() {
    node.unaryPeerUp(1);
    Request.Notify notify = new Request.Notify(has(T));
    ReplyTo<Response> first = node.calls(1, notify);
    assertThat(node.written()).contains(new Effect.Respond(first, ack(notify, true, false, true)));

    node.pruned.add(T.id());
    ReplyTo<Response> second = node.calls(1, notify);
    List<Effect> written = node.written();
    assertThat(written).contains(new Effect.Respond(second, ack(notify, false, true, false)));
    assertThat(only(Effect.Call.class, written))
        .extracting(Effect.Call::request)
        .contains(new Request.Get(T.id()));
  }

  private static Response.Ack ack(
      Request.Notify notify, boolean known, boolean wanted, boolean durable) {
    return new Response.Ack(notify, known, wanted, Optional.of(durable));
  }

  @Test
  void notificationIsConfirmedAsDurableOnlyAfterTheFsync() {
    PeerId relay = node.peerUp(2);
    node.unaryPeerUp(1);
    Transaction fresh = tx("fresh");
    Request.Notify notify = new Request.Notify(has(fresh));
    node.announces(relay, fresh);
    node.written();
    node.serves(relay, fresh);
    node.happens(new Input.Kept(fresh.id(), false, false));

    ReplyTo<Response> early = node.calls(1, notify);
    assertThat(node.written()).contains(new Effect.Respond(early, ack(notify, true, false, false)));

    node.happens(new Input.Flushed());
    ReplyTo<Response> late = node.calls(1, notify);
    assertThat(node.written()).contains(new Effect.Respond(late, ack(notify, true, false, true)));
  }

  @Test
  void fetchByCallIsNoCustodyUntilThePeerConfirmsItsCopy() {
    PeerId peer = node.unaryPeerUp(1);
    Transaction own = tx("own");
    Request.Notify notify = new Request.Notify(has(own));
    node.accepts(own);
    node.written();
    node.answers(peer, ack(notify, false, true, false));
    node.calls(1, new Request.Get(own.id()));
    node.written();
    assertThat(node.status().outbox()).isEqualTo(1);

    node.passes(Duration.ofSeconds(1));
    node.fired(new Timer.ReannounceDue());
    assertThat(only(Effect.Call.class, node.written()))
        .extracting(Effect.Call::request)
        .contains(notify);
    node.answers(peer, ack(notify, true, false, false));
    assertThat(node.status().outbox()).isEqualTo(1);
    node.answers(peer, ack(notify, true, false, true));
    assertThat(node.status().outbox()).isZero();
  }

  @Test
  void fetchByCallIsCustodyIfThePeerCannotConfirm() {
    PeerId peer = node.unaryPeerUp(1);
    Transaction own = tx("own");
    node.accepts(own);
    node.written();
    node.answers(peer, new Response.Ack(new Request.Notify(has(own)), false, true));
    node.calls(1, new Request.Get(own.id()));

    assertThat(node.status().outbox()).isZero();
  }

  @Test
  void fetchByCallIsNoCustodyWhileAPeerThatConfirmsIsUnreachable() {
    PeerId peer = node.peerUp(1);
    Transaction own = tx("own");
    node.accepts(own);
    node.written();
    node.peerDown(peer);
    node.calls(1, new Request.Get(own.id()));

    assertThat(node.status().outbox()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "false, true", "false, false"})
  void fetchThatOvertakesThePeersFirstResponseIsJudgedByThatResponse(
      boolean canConfirm, boolean willRequest) {
    PeerId peer = node.unaryPeerUp(1);
    Transaction own = tx("own");
    Request.Notify notify = new Request.Notify(has(own));
    node.accepts(own);
    node.written();
    node.calls(1, new Request.Get(own.id()));
    node.answers(
        peer,
        canConfirm
            ? ack(notify, false, willRequest, false)
            : new Response.Ack(notify, false, willRequest));

    assertThat(node.status().outbox()).isEqualTo(canConfirm ? 1 : 0);
  }

  private boolean isHeld() {
    node.happens(new Input.StatusAsked(T.id(), new ReplyTo<>(1)));
    Report report = only(Effect.Tell.class, node.written()).getFirst().report();
    return ((Report.TransactionStatus) report).held();
  }

  @Test
  void statusSaysHeldOnlyWhileTheBytesAreStored() {
    assertThat(isHeld()).isTrue();
    node.pruned.add(T.id());
    assertThat(isHeld()).isFalse();
  }

  @Test
  void outboxEntryOlderThanTheSeenSetIsServed() {
    TestNode origin =
        TestNode.startedWith(
            stored(
                List.of(new StoredState.OutboxRow(T.id(), T.size(), 1, Samples.START)), List.of()));
    PeerId peer = origin.peerUp(1);
    origin.sends(peer, new Frame.Get(List.of(T.id())));

    assertThat(only(Effect.Load.class, origin.written()))
        .extracting(Effect.Load::id)
        .containsExactly(T.id());
  }

  private List<NodeEvent.TransactionTooLarge> announcesOversized(PeerId peer, int count) {
    node.sends(
        peer,
        new Frame.Announce(
            IntStream.range(100, 100 + count)
                .mapToObj(i -> new Announcement(id(i), 11_000_000))
                .toList(),
            false));
    return events(NodeEvent.TransactionTooLarge.class, node.written());
  }

  @Test
  void oversizedTransactionsAreReportedOnceAndTenAMinute() {
    PeerId peer = node.peerUp(1);
    assertThat(announcesOversized(peer, 1))
        .containsExactly(new NodeEvent.TransactionTooLarge(id(100), peer, 11_000_000, 10 << 20));
    assertThat(announcesOversized(peer, 1)).isEmpty();
    assertThat(announcesOversized(peer, 15)).hasSize(9);
    node.passes(Duration.ofMinutes(1));
    assertThat(announcesOversized(peer, 15)).hasSize(5);
  }
}
