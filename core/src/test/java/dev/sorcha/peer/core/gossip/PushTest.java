package dev.sorcha.peer.core.gossip;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.events;
import static dev.sorcha.peer.core.Samples.has;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static dev.sorcha.peer.core.Samples.txOf;
import static dev.sorcha.peer.core.gossip.Streams.announce;
import static dev.sorcha.peer.core.gossip.Streams.effects;
import static dev.sorcha.peer.core.gossip.Streams.framesTo;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.Samples;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PushTest {

  private static final PeerId A = peer(1);
  private static final PeerId B = peer(2);
  private static final PeerId C = peer(3);

  private final PushConfig config = PushConfig.DEFAULT;

  /** Known peers; 0 means that every one of them is linked. */
  private int known;

  private Gossip gossip = new Gossip(GossipConfig.DEFAULT, () -> known, new SplittableRandom(1));

  private Instant now = START;
  private Effects out = effects();

  /** Current peers come up and grant credit. */
  private void up(PeerId... peers) {
    for (PeerId peer : peers) {
      gossip.onPeerUp(peer, true, false, List.of(), id -> false);
      gossip.onOurs(peer);
      gossip.onCredit(peer, false, config.window());
    }
    written();
  }

  private void submitted(Transaction transaction) {
    gossip.onAccepted(transaction);
    gossip.broadcast().onOffered(has(transaction), List.of(), now, out);
  }

  private BodyVerdict pushes(PeerId from, Transaction body) {
    return gossip.bodies().onPushed(from, new Pushed(body.id(), body, 1, 2), false, now, out);
  }

  /** A push by the origin, which pushed to this many peers. */
  private void pushes(PeerId from, Transaction body, int told) {
    gossip.bodies().onPushed(from, new Pushed(body.id(), body, 1, told), false, now, out);
  }

  private void announces(PeerId from, Transaction body) {
    gossip.onAnnounce(from, List.of(has(body)), false, now, out);
  }

  private List<Effect> written() {
    gossip.onBatchEnded(now, out);
    List<Effect> written = out.written();
    out = effects();
    return written;
  }

  private static Frame.Push push(boolean own, int hops, Transaction... bodies) {
    return new Frame.Push(
        List.of(bodies).stream().map(body -> new Pushed(body.id(), body, hops, 0)).toList(), own);
  }

  private static Frame.Get get(Transaction... transactions) {
    return new Frame.Get(List.of(transactions).stream().map(Transaction::id).toList());
  }

  // Credit.

  /** The body is on disk, after an fsync. */
  private void kept(TxId id) {
    gossip.onKept(id);
    gossip.acks().onFlushed();
  }

  @Test
  void grantsCreditOnceToCurrentPeer() {
    gossip.onPeerUp(A, true, false, List.of(), id -> false);
    assertThat(framesTo(A, written())).isEmpty();
    gossip.onOurs(A);
    assertThat(framesTo(A, written()))
        .containsExactly(new Frame.Credit(false, config.creditShared() / 2));
    gossip.onOurs(A);
    assertThat(framesTo(A, written())).isEmpty();
  }

  @Test
  void choosesSomeEagerPeersAmongMany() {
    known = 1_000;
    for (int i = 1; i <= 8; i++) {
      gossip.onPeerUp(peer(i), true, false, List.of(), id -> false);
      gossip.onOurs(peer(i));
    }
    List<Effect> written = written();
    assertThat(only(Effect.Send.class, written))
        .extracting(Effect.Send::frame)
        .filteredOn(new Frame.Credit(true, config.providerWindow())::equals)
        .hasSize(config.providers());
    assertThat(only(Effect.Send.class, written)).hasSize(8);
  }

  @Test
  void announcesToPeerWithoutCredit() {
    gossip.onPeerUp(A, true, false, List.of(), id -> false);
    gossip.onOurs(A);
    written();
    submitted(tx("t"));
    assertThat(framesTo(A, written())).containsExactly(announce(true, tx("t")));
  }

  @Test
  void announcesInRoundTwoToPeersThatGrantedCreditLate() {
    known = 20;
    for (int i = 1; i <= known; i++) {
      gossip.onPeerUp(peer(i), true, false, List.of(), id -> false);
      gossip.onOurs(peer(i));
    }
    Transaction body = tx("x");
    submitted(body);
    List<Effect> written = new ArrayList<>(written());
    for (int i = 1; i <= known; i++) {
      gossip.onCredit(peer(i), false, config.window());
    }
    now = now.plus(GossipConfig.DEFAULT.roundInterval());
    gossip.onRoundDue(now, out);
    written.addAll(written());
    for (int i = 1; i <= known; i++) {
      assertThat(framesTo(peer(i), written)).as("peer %d", i).contains(announce(true, body));
    }
  }

  @Test
  void anExplicitFanOutPushesNothing() {
    gossip = new Gossip(GossipConfig.DEFAULT.withFanout(3), () -> known, new SplittableRandom(1));
    up(A);
    submitted(tx("t"));
    assertThat(framesTo(A, written())).containsExactly(announce(true, tx("t")));
  }

  @Test
  void announcesBodiesBeyondCredit() {
    up(A);
    List<TxId> told = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      submitted(tx("a transaction of some bytes " + i + " " + "-".repeat(1_000)));
    }
    List<Frame> frames = framesTo(A, written());
    long cost = 0;
    for (Frame frame : frames) {
      if (frame instanceof Frame.Push(var entries, var own)) {
        assertThat(entries.size()).isLessThanOrEqualTo(Frame.MAX_PUSHED);
        for (Pushed entry : entries) {
          told.add(entry.claimed());
          cost += Frame.Push.cost(entry.transaction().size());
        }
      } else if (frame instanceof Frame.Announce(var entries, var own, _)) {
        entries.forEach(entry -> told.add(entry.id()));
      }
    }
    assertThat(cost).isBetween(config.window() / 2, config.window());
    assertThat(told).hasSize(100).doesNotHaveDuplicates();
  }

  @Test
  void restoresCreditAfterSaving() {
    up(A);
    List<Transaction> bodies = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      bodies.add(Transaction.of(("-".repeat(1_000) + i).getBytes(UTF_8)));
      assertThat(pushes(A, bodies.getLast())).isEqualTo(BodyVerdict.NEW);
    }
    assertThat(framesTo(A, written())).isEmpty();
    bodies.forEach(body -> kept(body.id()));
    long cost = bodies.stream().mapToLong(body -> Frame.Push.cost(body.size())).sum();
    List<Frame> frames = framesTo(A, written());
    assertThat(frames).hasSize(1);
    assertThat(((Frame.Credit) frames.getFirst()).bytes())
        .isBetween(config.providerWindow() / 2, cost);
  }

  @Test
  void pushBeyondCreditCountsAsAnnouncement() {
    up(A);
    assertThat(pushes(A, txOf(Frame.MAX_WHOLE - 1))).isEqualTo(BodyVerdict.NEW);
    written();
    Transaction large = txOf(Frame.MAX_WHOLE);
    assertThat(pushes(A, large)).isEqualTo(BodyVerdict.UNSOLICITED);
    List<Effect> written = written();
    assertThat(only(Effect.Save.class, written)).isEmpty();
    assertThat(framesTo(A, written)).containsExactly(get(large));
  }

  @Test
  void bodyThatNeedsChunksIsNotTakenAsAPush() {
    up(A);
    assertThat(pushes(A, txOf(Frame.MAX_WHOLE + 1))).isEqualTo(BodyVerdict.UNSOLICITED);
    assertThat(only(Effect.Save.class, written())).isEmpty();
  }

  // Bodies.

  @Test
  void ownBodiesArePushedToAllInASmallNetwork() {
    up(A, B, C);
    submitted(tx("t"));
    List<Effect> written = written();
    Pushed toThree = new Pushed(tx("t").id(), tx("t"), 1, 3);
    for (PeerId peer : List.of(A, B, C)) {
      assertThat(framesTo(peer, written)).containsExactly(new Frame.Push(List.of(toThree), true));
    }
  }

  @Test
  void savesPushedBodyAndAnnouncesItToOthers() {
    up(A, B, C);
    gossip.onCredit(C, true, 0);
    announces(B, tx("t"));
    assertThat(pushes(A, tx("t"))).isEqualTo(BodyVerdict.NEW);
    List<Effect> written = written();
    assertThat(only(Effect.Save.class, written))
        .containsExactly(new Effect.Save(new Change.Keep(tx("t"), A)));
    assertThat(framesTo(A, written)).isEmpty();
    assertThat(framesTo(B, written)).isEmpty();
    assertThat(framesTo(C, written)).containsExactly(push(false, 2, tx("t")));
  }

  @Test
  void acknowledgesCustodyOfDuplicatePush() {
    up(A, B);
    pushes(A, tx("t"));
    kept(tx("t").id());
    written();
    Pushed again = new Pushed(tx("t").id(), tx("t"), 1, 0);
    assertThat(gossip.bodies().onPushed(B, again, true, now, out)).isEqualTo(BodyVerdict.DUPLICATE);
    gossip.onBatchEnded(now, out);
    now = now.plus(config.gap());
    gossip.storeChecks().onChecked(List.of(tx("t").id()), now, out);
    List<Effect> written = written();
    assertThat(events(NodeEvent.DuplicateBody.class, written)).hasSize(1);
    assertThat(framesTo(B, written))
        .contains(new Frame.Stored(List.of(tx("t").id()), List.of(100)));
  }

  @Test
  void acknowledgesPushFromPeerAtAnnouncementLimit() {
    up(A, B);
    announcesAllItMay(A);
    Transaction body = tx("p");
    gossip.bodies().onPushed(A, new Pushed(body.id(), body, 1, 0), true, now, out);
    assertThat(framesTo(A, written())).isEmpty();
    gossip.onKept(body.id());
    assertThat(framesTo(A, written())).isEmpty();
    gossip.acks().onFlushed();
    assertThat(framesTo(A, written()))
        .containsExactly(new Frame.Stored(List.of(body.id()), List.of(1)));
  }

  @Test
  void acknowledgesCustodyRequestedDuringSave() {
    int max = GossipConfig.DEFAULT.announcersKept();
    Transaction body = tx("s");
    for (int i = 1; i <= max + 1; i++) {
      up(peer(i));
    }
    announcesAllItMay(B);
    pushes(A, body);
    for (int i = 2; i <= max + 1; i++) {
      gossip.onAnnounce(peer(i), List.of(has(body)), true, now, out);
    }
    written();
    kept(body.id());
    now = now.plusSeconds(1);
    List<Effect> written = written();
    for (int i = 2; i <= max + 1; i++) {
      assertThat(framesTo(peer(i), written))
          .as("peer %d", i)
          .contains(new Frame.Stored(List.of(body.id())));
    }
  }

  /** Reaches the peer's limit for announcements. */
  private void announcesAllItMay(PeerId peer) {
    for (int i = 0; i < GossipConfig.DEFAULT.announcedPerPeer(); i++) {
      gossip.onAnnounce(peer, List.of(new Announcement(Samples.id(i), 9)), false, now, out);
    }
    written();
  }

  @Test
  void reportsPushWithWrongBytes() {
    up(A);
    Pushed forged = new Pushed(tx("t").id(), tx("other"), 1, 0);
    assertThat(gossip.bodies().onPushed(A, forged, false, now, out))
        .isEqualTo(BodyVerdict.WRONG_BYTES);
    assertThat(only(Effect.Save.class, written())).isEmpty();
  }

  @Test
  void fullyLinkedOriginPushesMediumBodiesToAll() {
    Transaction medium = txOf(config.smallBytes() + 1);
    known = 2;
    up(A, B);
    submitted(medium);
    assertThat(framesTo(A, written()))
        .containsExactly(new Frame.Push(List.of(new Pushed(medium.id(), medium, 1, 2)), true));

    known = 3;
    Transaction next = txOf(config.smallBytes() + 2);
    submitted(next);
    assertThat(framesTo(A, written())).contains(announce(true, next));
  }

  @Test
  void announcesLargeBodiesEvenToPeersThatWantAll() {
    up(A);
    gossip.onCredit(A, true, 1 << 20);
    Transaction large = txOf(config.pushBytes() + 1);
    submitted(large);
    assertThat(framesTo(A, written())).containsExactly(announce(true, large));
  }

  // Waits.

  @Test
  void requestsAnnouncedBodyIfNoPushArrives() {
    up(A, B);
    announces(A, tx("t"));
    List<Effect> written = written();
    assertThat(framesTo(A, written)).isEmpty();
    assertThat(only(Effect.Schedule.class, written))
        .contains(new Effect.Schedule(Duration.ofMillis(40), new Timer.GossipDue()));
    now = now.plusMillis(40);
    gossip.onGossipDue(now);
    assertThat(framesTo(A, written())).containsExactly(get(tx("t")));
  }

  @Test
  void doesNotRequestBodyPushedInTime() {
    up(A, B);
    announces(A, tx("t"));
    written();
    pushes(B, tx("t"));
    now = now.plusMillis(40);
    gossip.onGossipDue(now);
    assertThat(framesTo(A, written())).doesNotContain(get(tx("t")));
  }

  @Test
  void requestsUnpushableBodyAtOnce() {
    up(A);
    announces(A, txOf(config.pushBytes() + 1));
    assertThat(framesTo(A, written())).hasSize(1);
    gossip.onAnnounce(A, List.of(has(tx("own"))), true, now, out);
    assertThat(framesTo(A, written())).containsExactly(get(tx("own")));
  }

  @Test
  void underLoadAnnouncementsBecomeLists() {
    List<Integer> lists = listsToB(1);
    assertThat(lists).hasSizeBetween(18, 30);
    assertThat(lists.stream().mapToInt(size -> size).sum()).isBetween(890, 1_000);
  }

  @Test
  void onlyOriginSendsMessagesInFullMesh() {
    assertThat(listsToB(2)).isEmpty();
  }

  private List<PeerId> many() {
    List<PeerId> peers = IntStream.rangeClosed(1, 40).mapToObj(Samples::peer).toList();
    up(peers.toArray(PeerId[]::new));
    return peers;
  }

  private List<PeerId> toldOf(Transaction transaction, List<PeerId> peers) {
    List<Effect> written = written();
    return peers.stream()
        .filter(peer -> framesTo(peer, written).contains(announce(false, transaction)))
        .toList();
  }

  @Test
  void announcesRecentPushesOfDisconnectedOriginToFew() {
    List<PeerId> peers = many();
    known = peers.size();
    pushes(A, tx("t"), peers.size());
    kept(tx("t").id());
    assertThat(toldOf(tx("t"), peers)).isEmpty();
    gossip.onPeerDown(A);
    assertThat(toldOf(tx("t"), peers)).hasSize(8).doesNotContain(A);
  }

  /** The peer had time to push all of them. */
  @Test
  void doesNotAnnounceOlderPushesOfDisconnectedOrigin() {
    List<PeerId> peers = many();
    known = peers.size();
    pushes(A, tx("t"), peers.size());
    for (int i = 0; i < 2; i++) {
      now = now.plus(config.spareTime());
      assertThat(toldOf(tx("t"), peers)).isEmpty();
    }
    gossip.onPeerDown(A);
    assertThat(toldOf(tx("t"), peers)).isEmpty();
  }

  /** The control: behind NAT an origin may have one link, to a node linked to all peers. */
  @Test
  void announcesToAllAfterPushToOnePeer() {
    List<PeerId> peers = many();
    known = peers.size();
    pushes(A, tx("t"), 1);
    assertThat(toldOf(tx("t"), peers)).hasSize(39).doesNotContain(A);
  }

  /** One unreachable peer must not make all others behave as in a sparse network. */
  @Test
  void oneMissingLinkOfFortyHasNoEffect() {
    List<PeerId> peers = many();
    known = peers.size();
    pushes(A, tx("t"), peers.size() - 1);
    assertThat(toldOf(tx("t"), peers)).hasSizeBetween(7, 8);
  }

  /** A has pushed a submission to so many peers. Returns those that hear of one that A serves. */
  private List<PeerId> toldOfRequested(int told, boolean isOwn) {
    List<PeerId> peers = many();
    known = peers.size();
    gossip.bodies().onPushed(A, new Pushed(tx("s").id(), tx("s"), 1, told), true, now, out);
    written();
    now = now.plusSeconds(1);
    gossip.onAnnounce(A, List.of(has(tx("t"))), isOwn, now, out);
    now = now.plus(config.mostWait());
    assertThat(framesTo(A, written())).contains(get(tx("t")));
    gossip.onBody(A, tx("t").id(), tx("t"), now, out);
    return toldOf(tx("t"), peers);
  }

  /** An origin without credit announces its submissions. */
  @Test
  void doesNotAnnounceBodyFromOriginWithLinksToAll() {
    assertThat(toldOfRequested(40, true)).isEmpty();
  }

  @Test
  void announcesBodyFromOriginWithOneLink() {
    assertThat(toldOfRequested(1, true)).hasSize(39);
  }

  @Test
  void announcesRequestedBodyOfAnotherOrigin() {
    assertThat(toldOfRequested(40, false)).hasSize(39);
  }

  /** No peer requests it, and the garbage collector would copy it. */
  @Test
  void keepsNoBodyInMemoryThatItsOriginPushedToAll() {
    known = many().size();
    pushes(A, tx("t"), known);
    pushes(B, tx("u"), 1);
    kept(tx("t").id());
    kept(tx("u").id());
    assertThat(gossip.server().onGet(C, List.of(tx("u").id(), tx("t").id()), out))
        .containsExactly(tx("u").id());
  }

  /** Bodies of origins behind NAT reach a node that knows only A and B, and is linked to both. */
  private List<Frame> askedOfA(int bodies) {
    known = 2;
    up(A, B);
    List<Frame> toA = new ArrayList<>();
    for (int i = 0; i < bodies; i++) {
      Transaction t = tx("t" + i);
      announces(A, t);
      now = now.plusMillis(200);
      gossip.onGossipDue(now);
      toA.addAll(framesTo(A, written()));
      gossip.onBody(A, t.id(), t, now, out);
      kept(t.id());
      toA.addAll(framesTo(A, written()));
    }
    return toA;
  }

  @Test
  void choosesEagerPeersWithoutPushesFromOrigins() {
    assertThat(askedOfA(16)).anyMatch(frame -> frame instanceof Frame.Credit(var all, _) && all);
  }

  @Test
  void toleratesFewBodiesFromOtherPeers() {
    assertThat(askedOfA(8)).noneMatch(frame -> frame instanceof Frame.Credit(var all, _) && all);
  }

  @Test
  void countsLatePushOfOrigin() {
    known = 2;
    up(A, B);
    List<Frame> toA = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      Transaction t = tx("t" + i);
      announces(B, t);
      now = now.plusMillis(200);
      gossip.onGossipDue(now);
      written();
      gossip.onBody(B, t.id(), t, now, out);
      kept(t.id());
      pushes(A, t);
      toA.addAll(framesTo(A, written()));
    }
    assertThat(toA).noneMatch(frame -> frame instanceof Frame.Credit(var all, _) && all);
  }

  @Test
  void custodyIsConfirmedAfterTheFsync() {
    up(A, B);
    gossip.bodies().onPushed(A, new Pushed(tx("t").id(), tx("t"), 1, 0), true, now, out);
    var _ = written();
    gossip.onKept(tx("t").id());
    gossip.onAnnounce(B, List.of(has(tx("t"))), true, now, out);
    List<Effect> committed = written();
    assertThat(framesTo(A, committed)).isEmpty();
    assertThat(framesTo(B, committed)).isEmpty();

    gossip.acks().onFlushed();

    List<Effect> flushed = written();
    assertThat(framesTo(A, flushed))
        .containsExactly(new Frame.Stored(List.of(tx("t").id()), List.of(1)));
    assertThat(framesTo(B, flushed)).containsExactly(new Frame.Stored(List.of(tx("t").id())));
  }

  /**
   * Acknowledgements to one of this many peers in ten seconds, in which it submits 100 transactions
   * a second.
   */
  private int confirmationsAmong(int peers) {
    for (int i = 1; i <= peers; i++) {
      up(peer(i));
    }
    List<TxId> confirmed = new ArrayList<>();
    int frames = 0;
    for (int i = 0; i < 1_000; i++) {
      now = now.plusMillis(10);
      gossip.onGossipDue(now);
      Transaction t = tx("t" + i);
      gossip.bodies().onPushed(A, new Pushed(t.id(), t, 1, peers), true, now, out);
      kept(t.id());
      for (Frame frame : framesTo(A, written())) {
        if (frame instanceof Frame.Stored(var ids, var held)) {
          frames++;
          confirmed.addAll(ids);
        }
      }
    }
    assertThat(confirmed).doesNotHaveDuplicates().hasSizeGreaterThan(750);
    return frames;
  }

  @Test
  void acknowledgesTwiceASecondWithFewNeighbours() {
    assertThat(confirmationsAmong(5)).isBetween(19, 21);
  }

  @Test
  void acknowledgesInFewerMessagesWithManyNeighbours() {
    assertThat(confirmationsAmong(40)).isBetween(14, 17);
  }

  /**
   * Lengths of the lists sent to B in ten seconds with 100 transactions each.
   *
   * @param told number of peers that the origin pushes to
   */
  private List<Integer> listsToB(int told) {
    up(A, B);
    List<Integer> lists = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      now = now.plusMillis(10);
      gossip.onGossipDue(now);
      Transaction pushed = txOf(1 + i);
      pushes(A, pushed, told);
      kept(pushed.id());
      for (Frame frame : framesTo(B, written())) {
        if (frame instanceof Frame.Announce(var list, var own, _)) {
          lists.add(list.size());
        }
      }
    }
    return lists;
  }

  @Test
  void asksUnreliablePeerLast() {
    up(A, B);
    int asked = 0;
    for (int i = 0; i < 40; i++) {
      Transaction t = tx("t" + i);
      announces(A, t);
      announces(B, t);
      now = now.plusMillis(200);
      gossip.onGossipDue(now);
      List<Effect> written = written();
      if (framesTo(A, written).contains(get(t))) {
        asked++;
        gossip.bodies().onNotServed(A, t.id(), out);
        written();
      }
      gossip.onBody(B, t.id(), t, now, out);
      kept(t.id());
      written();
    }
    assertThat(asked).isBetween(1, 2);
  }

  @Test
  void silentAnnouncersCostAboutHalfASecond() {
    PeerId honest = peer(10);
    for (int i = 1; i <= 10; i++) {
      up(peer(i));
    }
    Duration first = Duration.ZERO;
    Duration all = Duration.ZERO;
    for (int i = 0; i < 20; i++) {
      Transaction t = tx("t" + i);
      for (int peer = 1; peer <= 10; peer++) {
        announces(peer(peer), t);
      }
      now = now.plusMillis(200);
      gossip.onGossipDue(now);
      Instant begin = now;
      List<Effect> written = written();
      while (!framesTo(honest, written).contains(get(t))) {
        Effect.Schedule expiry =
            only(Effect.Schedule.class, written).stream()
                .filter(timer -> timer.timer() instanceof Timer.PullExpired)
                .findFirst()
                .orElseThrow();
        now = now.plus(expiry.delay());
        gossip.bodies().onNotServed(((Timer.PullExpired) expiry.timer()).peer(), t.id(), out);
        written = written();
      }
      Duration delay = Duration.between(begin, now);
      first = i == 0 ? delay : first;
      all = all.plus(delay);
      now = now.plusMillis(80);
      gossip.onBody(honest, t.id(), t, now, out);
      kept(t.id());
      written();
    }
    assertThat(first).isLessThan(Duration.ofMillis(600));
    assertThat(all.dividedBy(20)).isLessThan(Duration.ofMillis(100));
  }

  @Test
  void reportsPeerAboveAnnouncementLimit() {
    GossipConfig d = GossipConfig.DEFAULT;
    up(A);
    for (int i = 0; i < d.announcedPerPeer() + 1; i++) {
      announces(A, tx("t" + i));
    }
    assertThat(gossip.takeOverflowed()).containsExactly(A);
    assertThat(gossip.takeOverflowed()).isEmpty();
  }

  @Test
  void originPushesLongBodyOnlyOnFastLineWithCredit() {
    up(A, B, C);
    gossip.onCredit(A, false, 1 << 20);
    gossip.onCredit(B, false, 1 << 20);
    gossip.onLineMeasured(A, true);
    gossip.onLineMeasured(C, true);
    Transaction body = txOf(config.pushBytes() + 1);

    submitted(body);

    List<Effect> written = written();
    assertThat(framesTo(A, written))
        .containsExactly(new Frame.Push(List.of(new Pushed(body.id(), body, 1, 1)), true));
    assertThat(framesTo(B, written)).containsExactly(announce(true, body));
    assertThat(framesTo(C, written)).containsExactly(announce(true, body));
  }

  @Test
  void lineThatHasSlowedDownGetsAnnouncementsAgain() {
    up(A);
    gossip.onCredit(A, false, 1 << 20);
    gossip.onLineMeasured(A, true);
    gossip.onLineMeasured(A, false);
    Transaction body = txOf(config.pushBytes() + 1);

    submitted(body);

    assertThat(framesTo(A, written())).containsExactly(announce(true, body));
  }

  @Test
  void receiverAnnouncesLongBodyUnlessAllPeersGotThePush() {
    up(A, B);
    pushes(A, txOf(config.pushBytes() + 1), 2);
    assertThat(framesTo(B, written())).isEmpty();

    Transaction body = txOf(config.pushBytes() + 2);
    pushes(A, body, 1);
    assertThat(framesTo(B, written())).containsExactly(announce(false, body));
  }
}
