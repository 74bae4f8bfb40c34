package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.address;
import static dev.sorcha.peer.core.Samples.events;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Ban;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus.PeerView;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Reputation;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.StoredPeer;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A peer banned by an operator cannot return by any means until the ban is over. */
final class BannedPeerTest {

  private static final Optional<Duration> HOUR = Optional.of(Duration.ofHours(1));

  private final TestNode node = TestNode.alone();

  private void bans(int number, Optional<Duration> time) {
    node.happens(new Input.BanAsked(peer(number), time, "floods", new ReplyTo<>(7)));
  }

  /** Another peer names this one in a requested list. */
  private void hearsOf(int number) {
    PeerId teller = node.dialledUp(9);
    node.sends(teller, new Frame.Peers(List.of(info(number)), 1));
    node.written();
  }

  private List<PeerId> known() {
    return node.status().peers().stream().map(PeerView::info).map(it -> it.id()).toList();
  }

  @Test
  void disconnectsAndForgetsBannedPeer() {
    node.dialledUp(1);
    LinkId link = node.linkOf(peer(1));
    bans(1, HOUR);
    List<Effect> written = node.written();

    assertThat(written).contains(new Effect.Close(link, CloseReason.BANNED));
    assertThat(events(NodeEvent.PeerDown.class, written)).hasSize(1);
    assertThat(known()).isEmpty();
    assertThat(only(Effect.Tell.class, written))
        .containsExactly(
            new Effect.Tell(
                new ReplyTo<>(7),
                new Report.Bans(
                    List.of(
                        Ban.byOperator(
                            peer(1),
                            Optional.of(address(1)),
                            "floods",
                            START,
                            Optional.of(START.plus(HOUR.get())))),
                    true)));
  }

  @Test
  void ignoresLinkRegistrationAndHearsayOfBannedPeer() {
    bans(1, HOUR);
    LinkId link = node.dialledBy(1);
    node.saysHello(1);
    assertThat(node.written()).contains(new Effect.Close(link, CloseReason.BANNED));
    node.calls(1, new Request.Register(info(1)));
    assertThat(only(Effect.Respond.class, node.written()))
        .extracting(Effect.Respond::response)
        .first()
        .isInstanceOfSatisfying(
            Response.Registered.class, answer -> assertThat(answer.success()).isFalse());
    hearsOf(1);

    assertThat(known()).containsExactly(peer(9));
  }

  /** Control without a ban. */
  @Test
  void hearsayAddsPeerWithoutBan() {
    hearsOf(1);

    assertThat(known()).containsExactlyInAnyOrder(peer(1), peer(9));
  }

  @Test
  void peerReturnsAfterBanEndsOrIsLifted() {
    bans(1, HOUR);
    bans(2, Optional.empty());
    node.passes(HOUR.get());
    node.happens(new Input.UnbanAsked(peer(2), new ReplyTo<>(8)));
    node.happens(new Input.UnbanAsked(peer(3), new ReplyTo<>(9)));
    assertThat(only(Effect.Tell.class, node.written()))
        .contains(
            new Effect.Tell(new ReplyTo<>(8), new Report.Bans(List.of(), true)),
            new Effect.Tell(new ReplyTo<>(9), new Report.Bans(List.of(), false)));
    node.peerUp(1);
    node.peerUp(2);

    assertThat(known()).containsExactlyInAnyOrder(peer(1), peer(2));
  }

  private static List<StoredPeer> saved(TestNode node) {
    return only(Effect.Save.class, node.written()).stream()
        .map(Effect.Save::change)
        .filter(Change.Peers.class::isInstance)
        .flatMap(change -> ((Change.Peers) change).put().stream())
        .toList();
  }

  /** Otherwise a peer that fell back to unary calls would notice only after minutes. */
  @Test
  void dialsPeerWhenBanIsLifted() {
    node.dialledUp(1);
    bans(1, HOUR);
    node.peerDown(peer(1));
    assertThat(only(Effect.Dial.class, node.written())).isEmpty();
    node.happens(new Input.UnbanAsked(peer(1), new ReplyTo<>(8)));

    assertThat(only(Effect.Dial.class, node.written()))
        .containsExactly(new Effect.Dial(address(1), Optional.of(peer(1))));
  }

  /** The table on disk may be older than the ban. */
  @Test
  void bannedPeerStaysForgottenAfterRestart() {
    TestNode before = TestNode.alone();
    before.dialledUp(1);
    before.fired(new Timer.PeersSaveDue());
    Ban ban = Ban.byOperator(peer(1), Optional.empty(), "", START, Optional.empty());
    StoredState stored =
        new StoredState(
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            saved(before),
            Optional.of(1L),
            List.of(Reputation.ofBanned(ban)));
    TestNode next = TestNode.startedWith(stored);

    assertThat(stored.peers()).hasSize(1);
    assertThat(next.status().peers()).isEmpty();
    next.happens(new Input.BansAsked(new ReplyTo<>(1)));
    assertThat(only(Effect.Tell.class, next.written()))
        .containsExactly(new Effect.Tell(new ReplyTo<>(1), new Report.Bans(List.of(ban), true)));
  }

  /** Without the reason, the peer would blame the line and fall back to unary calls. */
  @Test
  void bannedPeerIsToldWhyItsNewLinkIsClosed() {
    bans(1, HOUR);
    node.dialledBy(1);

    assertThat(node.framesTo(peer(1), node.written()))
        .endsWith(new Frame.Goodbye(CloseReason.BANNED));
  }

  /** Such a peer stays in the table, unlike one that an operator has banned. */
  @Test
  void peerBannedForViolationsIsInNoListUntilTheBanEnds() {
    PeerId listener = node.dialledUp(2);
    node.sends(listener, new Frame.AskPeers(100));
    node.dialledUp(1);
    assertThat(listedByCall()).contains(peer(1));
    for (int i = 0; i < 3; i++) {
      node.happens(new Input.Offended(peer(1), Offence.FALSE_SENDER, "another's ID"));
    }

    assertThat(listedByCall()).containsExactly(listener);
    node.fired(new Timer.NewsDue());
    node.sends(listener, new Frame.AskPeers(100));
    assertThat(node.framesTo(listener, node.written()))
        .filteredOn(Frame.Peers.class::isInstance)
        .isNotEmpty()
        .allSatisfy(list -> assertThat(((Frame.Peers) list).peers()).isEmpty());

    node.happens(new Input.UnbanAsked(peer(1), new ReplyTo<>(8)));
    assertThat(listedByCall()).contains(peer(1));
  }

  private List<PeerId> listedByCall() {
    node.calls(3, new Request.ListPeers(100));
    var list = (Response.Peers) only(Effect.Respond.class, node.written()).getLast().response();
    return list.peers().stream().map(it -> it.id()).toList();
  }
}
