package dev.sorcha.peer.core.gossip;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.events;
import static dev.sorcha.peer.core.Samples.has;
import static dev.sorcha.peer.core.Samples.id;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static dev.sorcha.peer.core.Samples.txOf;
import static dev.sorcha.peer.core.gossip.Streams.announce;
import static dev.sorcha.peer.core.gossip.Streams.effects;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LoadFor;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GossipTest {

  private static final PeerId A = peer(1);
  private static final PeerId B = peer(2);
  private static final PeerId C = peer(3);
  private static final PeerId D = peer(4);
  private static final ReplyTo<Response> CALLER = new ReplyTo<>(7);

  private final GossipConfig config = GossipConfig.DEFAULT;
  private int known = 3;
  private final Gossip gossip = new Gossip(config, () -> known, new SplittableRandom(1));
  private Instant now = START;
  private Effects out = effects();

  private void up(PeerId... peers) {
    for (PeerId peer : peers) {
      gossip.onPeerUp(peer, true, false, List.of(), id -> false);
    }
  }

  private void announces(PeerId peer, Transaction transaction) {
    gossip.onAnnounce(peer, List.of(has(transaction)), false, now, out);
  }

  private void announcesAsItsOwn(PeerId peer, Transaction transaction) {
    gossip.onAnnounce(peer, List.of(has(transaction)), true, now, out);
  }

  private BodyVerdict sends(PeerId peer, TxId claimed, Transaction body) {
    return gossip.onBody(peer, claimed, body, now, out);
  }

  private BodyVerdict serves(PeerId peer, Transaction body) {
    return sends(peer, body.id(), body);
  }

  private void accepted(Transaction transaction) {
    gossip.onAccepted(transaction);
    gossip.broadcast().onOffered(has(transaction), List.of(), now, out);
  }

  /** The store verifies the bytes that the node asks about. */
  private void verified(TxId id) {
    gossip.onBatchEnded(now, out);
    assertThat(out.written()).contains(new Effect.CheckStored(List.of(id)));
    gossip.storeChecks().onChecked(List.of(id), now, out);
  }

  /** Ends the batch, and returns the effects since the last call. */
  private List<Effect> written() {
    gossip.onBatchEnded(now, out);
    List<Effect> written = out.written();
    out = effects();
    return written;
  }

  private List<Frame> framesTo(PeerId peer) {
    return Streams.framesTo(peer, written());
  }

  /** Peers that are being asked for the transaction. */
  private List<PeerId> asked(TxId id) {
    List<Effect> written = written();
    return List.of(A, B, C, D).stream()
        .filter(peer -> Streams.framesTo(peer, written).contains(new Frame.Get(List.of(id))))
        .toList();
  }

  // Transactions that this node has caught up on.

  @Test
  void overdueTransactionIsAnnouncedOnlyToPeersThatCannotReconcile() {
    up(A, B, C);
    gossip.broadcast().setDependents(C::equals);
    Transaction overdue = tx("overdue");
    gossip.onOverdue(A, List.of(has(overdue)), now, out);
    written();

    serves(A, overdue);

    List<Effect> written = written();
    assertThat(Streams.framesTo(B, written)).isEmpty();
    assertThat(Streams.framesTo(C, written)).containsExactly(announce(false, overdue));
  }

  @Test
  void largeTransactionIsRelayedAlthoughARoundFoundItDuringItsTransfer() {
    up(A, B, C);
    Announcement large = new Announcement(tx("large").id(), 1_200_000);
    gossip.onAnnounce(A, List.of(large), true, now, out);
    gossip.onOverdue(A, List.of(large), now, out);

    gossip.bodies().onLargeLearned(large, List.of(A), false, now, out);

    assertThat(framesTo(B)).containsExactly(new Frame.Announce(List.of(large), false));
  }

  @Test
  void largeTransactionFromALogIsAnnouncedToDependentsUnlessItIsOld() {
    up(A, B);
    gossip.broadcast().setDependents(B::equals);
    Announcement old = new Announcement(tx("old").id(), 1_200_000);
    Announcement recent = new Announcement(tx("recent").id(), 1_200_000);
    gossip.bodies().onListed(A, List.of(old, recent), now, out);

    gossip.bodies().onLargeLearned(old, List.of(A), true, now, out);
    gossip.bodies().onLargeLearned(recent, List.of(A), false, now, out);

    assertThat(framesTo(B)).containsExactly(new Frame.Announce(List.of(recent), false));
  }

  // Own submissions.

  /** The body is on disk, after an fsync. */
  private void kept(TxId id) {
    gossip.onKept(id);
    gossip.acks().onFlushed();
  }

  @Test
  void requestsPauseWhileManyBytesWaitForTheDisk() {
    up(A);
    List<Transaction> saving = new ArrayList<>();
    for (long bytes = 0; bytes < BodyIntake.MAX_SAVING_BYTES; bytes += saving.getLast().size()) {
      Transaction body = txOf(1_000_000 - saving.size());
      announces(A, body);
      assertThat(asked(body.id())).containsExactly(A);
      serves(A, body);
      saving.add(body);
    }
    Transaction next = tx("next");
    announces(A, next);
    assertThat(asked(next.id())).isEmpty();

    kept(saving.getFirst().id());

    assertThat(asked(next.id())).containsExactly(A);
  }

  @Test
  void announcesAndServesAnAcceptedTransaction() {
    Transaction t = tx("t");
    up(A, B);
    accepted(t);
    List<Effect> written = written();
    assertThat(Streams.framesTo(A, written)).containsExactly(announce(true, t));
    assertThat(Streams.framesTo(B, written)).containsExactly(announce(true, t));
    assertThat(gossip.server().onGet(A, List.of(t.id()), out)).containsExactly(t.id());
    assertThat(framesTo(A)).containsExactly(new Frame.Body(t.id(), t));
  }

  @Test
  void announcesOutboxAndRecentTransactionsToNewPeer() {
    Transaction own = tx("own");
    Transaction recent = tx("recent");
    up(A);
    announces(A, recent);
    written();
    serves(A, recent);
    written();
    gossip.onPeerUp(B, true, false, List.of(has(own)), own.id()::equals);
    assertThat(framesTo(B)).containsExactly(announce(false, recent), announce(true, own));
  }

  @Test
  void acknowledgementOfARequestedBodySaysHowLongAgoItArrived() {
    Transaction t = tx("t");
    up(A);
    announcesAsItsOwn(A, t);
    written();
    now = now.plusMillis(30);
    serves(A, t);
    now = now.plusMillis(700);
    kept(t.id());

    assertThat(framesTo(A)).containsExactly(new Frame.Stored(List.of(t.id()), List.of(700)));
  }

  @Test
  void originLearnsTheTimeOfABodyThatAnotherPeerServed() {
    Transaction t = tx("t");
    up(A, B);
    announces(B, t);
    written();
    announcesAsItsOwn(A, t);
    serves(B, t);
    now = now.plusMillis(700);
    kept(t.id());

    assertThat(framesTo(A)).containsExactly(new Frame.Stored(List.of(t.id()), List.of(700)));
  }

  @Test
  void acknowledgesOwnSubmissionToEarlierAnnouncer() {
    Transaction t = tx("t");
    up(A, B);
    announcesAsItsOwn(A, t);
    accepted(t);
    List<Effect> written = written();
    assertThat(Streams.framesTo(A, written)).contains(new Frame.Stored(List.of(t.id())));
    assertThat(Streams.framesTo(A, written)).doesNotContain(new Frame.Get(List.of(t.id())));
    assertThat(Streams.framesTo(B, written)).containsExactly(announce(true, t));
  }

  // Announcements.

  @Test
  void requestsUnknownTransactionOnceWithTimeout() {
    Transaction t = tx("t");
    up(A, B);
    announces(A, t);
    announces(B, t);
    List<Effect> written = written();
    assertThat(Streams.framesTo(A, written)).containsExactly(new Frame.Get(List.of(t.id())));
    assertThat(Streams.framesTo(B, written)).isEmpty();
    assertThat(only(Effect.Schedule.class, written))
        .extracting(Effect.Schedule::timer)
        .contains(new Timer.PullExpired(t.id(), A), new Timer.PullsSwept());
  }

  @Test
  void manyAnnouncementsBecomeOneRequest() {
    up(A);
    List<Announcement> many = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      many.add(new Announcement(id(i), 10));
    }
    gossip.onAnnounce(A, many, false, now, out);
    assertThat(framesTo(A)).hasSize(1);
  }

  @Test
  void asksTheNextAnnouncerWhenTheFirstIsSilent() {
    Transaction t = tx("t");
    up(A, B);
    announces(A, t);
    announces(B, t);
    assertThat(asked(t.id())).containsExactly(A);
    gossip.bodies().onNotServed(A, t.id(), out);
    assertThat(asked(t.id())).containsExactly(B);
    gossip.bodies().onNotServed(B, t.id(), out);
    assertThat(events(NodeEvent.PullExhausted.class, written()))
        .containsExactly(new NodeEvent.PullExhausted(t.id(), 2));
  }

  @Test
  void announcementAloneMakesNothingKnown() {
    Transaction t = tx("t");
    Request.Notify notify = new Request.Notify(has(t));
    up(A, B);
    gossip.announcements().onNotify(A, notify, CALLER, now, out);
    gossip.announcements().onNotify(B, notify, CALLER, now, out);
    assertThat(only(Effect.Respond.class, written()))
        .containsExactly(
            new Effect.Respond(CALLER, new Response.Ack(notify, false, true, Optional.of(false))),
            new Effect.Respond(CALLER, new Response.Ack(notify, false, true, Optional.of(false))));
    assertThat(gossip.holdings().isSeen(t.id())).isFalse();
  }

  @Test
  void alreadyKnownIsAnsweredOnlyAfterTheSave() {
    Transaction t = tx("t");
    Request.Notify notify = new Request.Notify(has(t));
    up(A, B);
    announces(A, t);
    written();
    serves(A, t);
    gossip.announcements().onNotify(B, notify, CALLER, now, out);
    assertThat(only(Effect.Respond.class, written()))
        .containsExactly(
            new Effect.Respond(CALLER, new Response.Ack(notify, false, true, Optional.of(false))));
    kept(t.id());
    gossip.announcements().onNotify(B, notify, CALLER, now, out);
    verified(t.id());
    assertThat(only(Effect.Respond.class, written()))
        .containsExactly(
            new Effect.Respond(CALLER, new Response.Ack(notify, true, false, Optional.of(true))));
  }

  @Test
  void ignoresAnnouncementAboveSizeLimit() {
    up(A);
    Announcement huge = new Announcement(id(1), config.maxTransactionBytes() + 1L);
    gossip.onAnnounce(A, List.of(huge), false, now, out);
    List<Effect> written = written();
    assertThat(Streams.framesTo(A, written)).isEmpty();
    assertThat(events(NodeEvent.AnnouncementIgnored.class, written)).hasSize(1);
  }

  @Test
  void largeBodySavedInSameBatchIsNotWanted() {
    up(A, B);
    Announcement large = new Announcement(id(99), 2 << 20);
    gossip.onAnnounce(A, List.of(large), true, now, out);
    gossip.onAnnounce(B, List.of(large), false, now, out);
    gossip.onLargeHeld(large, List.of());
    assertThat(gossip.announcements().takeLarge()).isEmpty();
    verified(large.id());
    List<Effect> written = written();
    assertThat(Streams.framesTo(A, written)).containsExactly(new Frame.Stored(List.of(large.id())));
    assertThat(Streams.framesTo(B, written)).isEmpty();
  }

  @Test
  void missingLargeBodyIsWantedOnce() {
    up(A);
    Announcement large = new Announcement(id(99), 2 << 20);
    gossip.onAnnounce(A, List.of(large), true, now, out);
    assertThat(gossip.announcements().takeLarge())
        .containsExactly(new LargeAnnouncement(A, large, true));
    assertThat(gossip.announcements().takeLarge()).isEmpty();
  }

  @Test
  void largeBodiesHaveMoreTime() {
    up(A);
    gossip.onAnnounce(A, List.of(new Announcement(id(1), 640 << 10)), false, now, out);
    assertThat(only(Effect.Schedule.class, written()))
        .contains(
            new Effect.Schedule(
                Duration.ofMillis(150).plusSeconds(10), new Timer.PullExpired(id(1), A)));
  }

  // Requests.

  @Test
  void announcesAndServesBodyWhileSavingIt() {
    Transaction t = tx("t");
    up(A, B, C);
    announces(A, t);
    written();
    assertThat(serves(A, t)).isEqualTo(BodyVerdict.NEW);
    List<Effect> written = written();
    assertThat(only(Effect.Save.class, written))
        .containsExactly(new Effect.Save(new Change.Keep(t, A)));
    assertThat(Streams.framesTo(B, written)).containsExactly(announce(false, t));
    assertThat(Streams.framesTo(A, written)).isEmpty();
    assertThat(gossip.holdings().isSeen(t.id())).isFalse();
    assertThat(gossip.server().onGet(B, List.of(t.id()), out)).containsExactly(t.id());
    kept(t.id());
    assertThat(gossip.holdings().isSeen(t.id())).isTrue();
  }

  @Test
  void acknowledgesCustodyAfterSaveToPeersThatAsked() {
    Transaction t = tx("t");
    up(A, B);
    announcesAsItsOwn(A, t);
    announces(B, t);
    written();
    serves(A, t);
    assertThat(framesTo(A)).isEmpty();
    kept(t.id());
    List<Effect> written = written();
    assertThat(Streams.framesTo(A, written))
        .containsExactly(new Frame.Stored(List.of(t.id()), List.of(1)));
    assertThat(Streams.framesTo(B, written)).isEmpty();
    announcesAsItsOwn(B, t);
    verified(t.id());
    assertThat(framesTo(B)).containsExactly(new Frame.Stored(List.of(t.id())));
  }

  @Test
  void asksNextAnnouncerAfterWrongBytes() {
    Transaction t = tx("t");
    up(A, B);
    announces(A, t);
    announces(B, t);
    assertThat(asked(t.id())).containsExactly(A);
    assertThat(sends(A, t.id(), tx("something else"))).isEqualTo(BodyVerdict.WRONG_BYTES);
    assertThat(asked(t.id())).containsExactly(B);
    assertThat(serves(B, t)).isEqualTo(BodyVerdict.NEW);
  }

  @Test
  void discardsWrongBytes() {
    Transaction t = tx("t");
    Transaction other = tx("other");
    up(A);
    announces(A, t);
    written();
    sends(A, t.id(), other);
    assertThat(only(Effect.Save.class, written())).isEmpty();
    assertThat(gossip.server().onGet(A, List.of(other.id()), out)).isEmpty();
  }

  @Test
  void acceptsLateAnswer() {
    Transaction t = tx("t");
    up(A, B);
    announces(A, t);
    announces(B, t);
    assertThat(asked(t.id())).containsExactly(A);
    gossip.bodies().onNotServed(A, t.id(), out);
    assertThat(asked(t.id())).containsExactly(B);
    assertThat(serves(A, t)).isEqualTo(BodyVerdict.NEW);
    assertThat(serves(B, t)).isEqualTo(BodyVerdict.DUPLICATE);
    kept(t.id());
    assertThat(serves(B, t)).isEqualTo(BodyVerdict.DUPLICATE);
    assertThat(only(Effect.Save.class, written())).hasSize(1);
  }

  @Test
  void unrequestedBodyCountsAsAnnouncement() {
    Transaction t = tx("t");
    up(A);
    assertThat(serves(A, t)).isEqualTo(BodyVerdict.UNSOLICITED);
    List<Effect> written = written();
    assertThat(only(Effect.Save.class, written)).isEmpty();
    assertThat(Streams.framesTo(A, written)).containsExactly(new Frame.Get(List.of(t.id())));
    assertThat(serves(A, t)).isEqualTo(BodyVerdict.NEW);
  }

  @Test
  void refusesBodyAboveSizeLimit() {
    Transaction huge = txOf(config.maxTransactionBytes() + 1);
    up(A);
    gossip.onAnnounce(A, List.of(new Announcement(huge.id(), 10)), false, now, out);
    written();
    assertThat(serves(A, huge)).isEqualTo(BodyVerdict.UNSOLICITED);
    assertThat(only(Effect.Save.class, written())).isEmpty();
  }

  @Test
  void savesUnsavedBodyAgainAtNextAnnouncement() {
    Transaction t = tx("t");
    up(A, B);
    announces(A, t);
    written();
    serves(A, t);
    written();
    gossip.onSaveFailed(t.id(), "disk full", out);
    assertThat(events(NodeEvent.StorageFailed.class, written())).hasSize(1);
    assertThat(gossip.holdings().isSeen(t.id())).isFalse();

    announces(B, t);
    List<Effect> written = written();
    assertThat(only(Effect.Save.class, written))
        .containsExactly(new Effect.Save(new Change.Keep(t, B)));
    kept(t.id());
    assertThat(gossip.holdings().isSeen(t.id())).isTrue();
  }

  @Test
  void announcesAndServesBodyThatCouldNotBeSaved() {
    Transaction t = tx("t");
    for (int i = 1; i <= 40; i++) {
      up(peer(i));
    }
    announces(A, t);
    written();
    serves(A, t);
    written();
    gossip.onSaveFailed(t.id(), "disk full", out);
    assertThat(gossip.server().onGet(B, List.of(t.id()), out)).containsExactly(t.id());
    written();
    now = now.plus(config.roundInterval());
    known = 40;
    gossip.onRoundDue(now, out);
    gossip.onBatchEnded(now, out);
    assertThat(only(Effect.Send.class, written())).isNotEmpty();
  }

  @Test
  void announcesUnsavedBodyToNewPeer() {
    Transaction t = tx("t");
    up(A);
    announces(A, t);
    written();
    serves(A, t);
    written();
    gossip.onSaveFailed(t.id(), "disk full", out);
    written();
    gossip.onPeerUp(B, true, false, List.of(), id -> false);
    assertThat(framesTo(B)).containsExactly(announce(false, t));
  }

  @Test
  void failedSaveIsNotAcknowledged() {
    Transaction t = tx("t");
    up(A);
    announcesAsItsOwn(A, t);
    written();
    serves(A, t);
    written();
    gossip.onSaveFailed(t.id(), "disk full", out);
    gossip.onBatchEnded(now, out);
    assertThat(only(Effect.Send.class, written()))
        .noneMatch(send -> send.frame() instanceof Frame.Stored);
  }

  @Test
  void saveMayEndAfterAnnouncerHasLeft() {
    Transaction t = tx("t");
    up(A);
    announcesAsItsOwn(A, t);
    written();
    serves(A, t);
    gossip.onPeerDown(A);
    kept(t.id());
    assertThat(gossip.holdings().isSeen(t.id())).isTrue();
    assertThat(only(Effect.Send.class, written())).isEmpty();
  }

  // Serving.

  @Test
  void answersNotFoundForUnknownTransaction() {
    up(A);
    assertThat(gossip.server().onGet(A, List.of(id(1), id(2)), out)).isEmpty();
    gossip.server().onLoaded(id(1), Optional.empty(), new LoadFor.Peer(A), out);
    gossip.server().onLoaded(id(2), Optional.empty(), new LoadFor.Peer(A), out);
    assertThat(framesTo(A)).containsExactly(new Frame.NotFound(List.of(id(1), id(2))));
    Request.Get get = new Request.Get(id(1));
    assertThat(gossip.server().onGet(A, get, CALLER, out)).isFalse();
    gossip.server().onLoaded(id(1), Optional.empty(), new LoadFor.Call(A, CALLER, get), out);
    assertThat(only(Effect.Respond.class, written()))
        .containsExactly(new Effect.Respond(CALLER, new Response.NotFound(get)));
  }

  @Test
  void servesBodyFromDisk() {
    Transaction t = tx("t");
    gossip.onStarted(List.of(new Announcement(t.id(), t.size())));
    up(A);
    assertThat(gossip.server().onGet(A, List.of(t.id()), out)).isEmpty();
    assertThat(only(Effect.Load.class, written()))
        .containsExactly(new Effect.Load(t.id(), new LoadFor.Peer(A)));
    gossip.server().onLoaded(t.id(), Optional.of(t), new LoadFor.Peer(A), out);
    assertThat(framesTo(A)).containsExactly(new Frame.Body(t.id(), t));
  }

  @Test
  void announcesNewestOnDiskAfterRestart() {
    List<Announcement> held = new ArrayList<>();
    for (int i = 0; i < GossipConfig.DEFAULT.recentOnLinkUp() + 5; i++) {
      held.add(new Announcement(id(i), 10 + i));
    }
    gossip.onStarted(held);
    up(A);
    gossip.onBatchEnded(now, out);
    List<Announcement> newest = new ArrayList<>(held.subList(5, held.size()).reversed());
    assertThat(framesTo(A)).containsExactly(new Frame.Announce(newest, false));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replayWaitsUntilAnOfflineBacklogHasLeftTheDiskOrForAMinute(boolean staysOnDisk) {
    Announcement received = new Announcement(id(1), 10);
    gossip.onStarted(List.of(received, new Announcement(id(2), 10)));
    gossip.onOutboxChecked(true, _ -> false, now);
    up(A);
    gossip.onOutboxChecked(true, _ -> false, now);
    gossip.onBatchEnded(now, out);
    assertThat(framesTo(A)).isEmpty();

    gossip.onOutboxChecked(staysOnDisk, id(2)::equals, now.plusSeconds(staysOnDisk ? 61 : 1));
    gossip.onBatchEnded(now, out);
    assertThat(framesTo(A)).containsExactly(new Frame.Announce(List.of(received), false));
  }

  @Test
  void answersNotFoundForPrunedBody() {
    Transaction t = tx("t");
    Request.Get get = new Request.Get(t.id());
    LoadFor call = new LoadFor.Call(A, CALLER, get);
    gossip.onStarted(List.of(new Announcement(t.id(), t.size())));
    up(A);
    gossip.server().onGet(A, List.of(t.id()), out);
    gossip.server().onGet(A, get, CALLER, out);
    assertThat(only(Effect.Load.class, written())).hasSize(2);
    gossip.server().onLoaded(t.id(), Optional.empty(), new LoadFor.Peer(A), out);
    gossip.server().onLoaded(t.id(), Optional.empty(), call, out);
    List<Effect> written = written();
    assertThat(Streams.framesTo(A, written)).containsExactly(new Frame.NotFound(List.of(t.id())));
    assertThat(only(Effect.Respond.class, written))
        .containsExactly(new Effect.Respond(CALLER, new Response.NotFound(get)));
  }

  @Test
  void damagedOutboxEntryIsLookedUpButNotClaimedUntilItsRepair() {
    Announcement pending = new Announcement(id(1), 10);
    up(A);
    gossip.onPending(pending, true);
    long number = gossip.seen().numberOf(id(1));
    assertThat(gossip.seen().numbered(number)).isEmpty();

    gossip.server().onGet(A, List.of(id(1)), out);
    assertThat(only(Effect.Load.class, written())).hasSize(1);

    gossip.onRepaired(pending);
    assertThat(gossip.seen().numbered(number)).contains(pending);
  }

  @Test
  void limitsReadsFromDisk() {
    Transaction t = tx("t");
    gossip.onStarted(List.of(new Announcement(t.id(), t.size())));
    up(A, B);
    written();
    for (int i = 0; i < 1_000; i++) {
      gossip.server().onGet(A, List.of(t.id()), out);
    }
    List<Effect> written = written();
    assertThat(only(Effect.Load.class, written)).hasSize(256);
    assertThat(Streams.framesTo(A, written)).isEmpty();
    int served = 0;
    int reading = 256;
    while (reading > 0) {
      gossip.server().onLoaded(t.id(), Optional.of(t), new LoadFor.Peer(A), out);
      written = written();
      reading += only(Effect.Load.class, written).size() - 1;
      assertThat(reading).isLessThanOrEqualTo(256);
      served++;
    }
    assertThat(served).isEqualTo(1_000);
  }

  @Test
  void bodiesFromTheDiskWaitOnlyForTheNextOfTheSamePeer() {
    Transaction t = tx("t");
    Frame body = new Frame.Body(t.id(), t);
    gossip.onStarted(List.of(new Announcement(t.id(), t.size())));
    up(A, B);
    gossip.server().onGet(A, List.of(t.id(), t.id()), out);
    gossip.server().onGet(B, List.of(t.id(), t.id()), out);
    written();

    gossip.server().onLoadedForSharing(t, new LoadFor.Peer(A), out);
    assertThat(Streams.framesTo(A, written())).isEmpty();
    gossip.server().onLoadedForSharing(t, new LoadFor.Peer(A), out);
    assertThat(Streams.framesTo(A, written())).containsExactly(body, body);

    gossip.server().onLoadedForSharing(t, new LoadFor.Peer(B), out);
    gossip.server().onLoadFailed(t.id(), new LoadFor.Peer(B), out);
    assertThat(Streams.framesTo(B, written())).containsOnlyOnce(body);
  }

  @Test
  void limitsBytesOfReadsFromDisk() {
    Transaction large = Transaction.of(new byte[1 << 20]);
    gossip.onStarted(List.of(new Announcement(large.id(), large.size())));
    up(A);
    written();
    for (int i = 0; i < 10; i++) {
      gossip.server().onGet(A, List.of(large.id()), out);
    }
    gossip.server().onGet(A, new Request.Get(large.id()), CALLER, out);
    assertThat(only(Effect.Load.class, written())).hasSize(4);

    int read = 4;
    for (int ended = 0; ended < read; ended++) {
      gossip.server().onLoadFailed(large.id(), new LoadFor.Peer(A), out);
      read += only(Effect.Load.class, written()).size();
    }

    assertThat(read).as("the unary call waited, too").isEqualTo(11);
  }

  @Test
  void limitsWaitingReads() {
    Transaction t = tx("t");
    gossip.onStarted(List.of(new Announcement(t.id(), t.size())));
    up(A, B);
    written();
    for (int i = 0; i < 256 + 12_500; i++) {
      gossip.server().onGet(A, List.of(t.id()), out);
    }
    gossip.onBatchEnded(now, out);
    assertThat(Streams.framesTo(A, written())).isEmpty();
    gossip.server().onGet(A, List.of(t.id()), out);
    gossip.onBatchEnded(now, out);
    assertThat(Streams.framesTo(A, written())).containsExactly(new Frame.NotFound(List.of(t.id())));
  }

  @Test
  void servesBodiesBeingSavedWithFullPool() {
    Gossip small =
        new Gossip(config.withMaxTransactionBytes(1 << 20), () -> known, new SplittableRandom(1));
    int bodies = (int) (config.poolBytes() >> 20) + 2;
    Optional<Transaction> first = Optional.empty();
    for (int i = 0; i < bodies; i++) {
      byte[] bytes = new byte[1 << 20];
      bytes[0] = (byte) i;
      Transaction body = Transaction.of(bytes);
      PeerId peer = peer(1 + i);
      small.onPeerUp(peer, true, false, List.of(), id -> false);
      small.onAnnounce(peer, List.of(has(body)), false, now, out);
      small.onBatchEnded(now, out);
      assertThat(small.onBody(peer, body.id(), body, now, out)).isEqualTo(BodyVerdict.NEW);
      if (i == 0) {
        first = Optional.of(body);
      }
    }
    assertThat(small.server().onGet(A, List.of(first.orElseThrow().id()), out)).hasSize(1);
  }

  @Test
  void doesNotAnnounceFetchedBodyToItsFetcher() {
    Transaction t = tx("t");
    for (int i = 1; i <= 40; i++) {
      up(peer(i));
    }
    accepted(t);
    List<Effect> first = written();
    PeerId curious =
        IntStream.rangeClosed(1, 40)
            .mapToObj(i -> peer(i))
            .filter(peer -> Streams.framesTo(peer, first).isEmpty())
            .findFirst()
            .orElseThrow();
    gossip.server().onGet(curious, List.of(t.id()), out);
    written();
    now = now.plus(config.roundInterval());
    known = 40;
    gossip.onRoundDue(now, out);
    List<Effect> second = written();
    assertThat(Streams.framesTo(curious, second)).isEmpty();
    assertThat(only(Effect.Send.class, second)).hasSize(31);
  }

  @Test
  void notifiesPeerWithNewStreamInSecondRound() {
    Transaction t = tx("t");
    for (int i = 1; i <= 40; i++) {
      gossip.onPeerUp(peer(i), false, false, List.of(), id -> false);
    }
    accepted(t);
    written();
    for (int i = 1; i <= 40; i++) {
      gossip.onStreamOpened(peer(i));
    }
    now = now.plus(config.roundInterval());
    known = 40;
    gossip.onRoundDue(now, out);
    assertThat(only(Effect.Send.class, written())).hasSize(32);
  }
}
