package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Frame.Tunnel;
import dev.sorcha.peer.core.boundary.Frame.Tunnel.Purpose;
import dev.sorcha.peer.core.boundary.Frame.Tunnel.Reason;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that relays between two linked members, and opens tunnels of its own. */
final class TunnelsTest {

  private static final ByteBuffer FULL = ByteBuffer.allocate(Tunnel.Data.MAX_BYTES);

  private final TestNode node = TestNode.alone();
  private final PeerId caller = member(1);
  private final PeerId target = member(2);
  private List<Effect> last = List.of();

  private PeerId member(int number, PeerId... linked) {
    node.happens(new Input.Vouched(peer(number), Roles.DEFAULT, Duration.ofDays(1)));
    node.peerUp(number);
    node.sends(peer(number), new Frame.Linked(List.of(linked)));
    node.written();
    return peer(number);
  }

  private void sends(PeerId from, Tunnel frame) {
    node.sends(from, frame);
    last = node.written();
  }

  private void adapterSends(Tunnel frame) {
    node.happens(new Input.FromTunnel(frame));
    last = node.written();
  }

  private void passes(Duration time) {
    node.passes(time);
    node.fired(new Timer.TunnelsDue());
    last = node.written();
  }

  private List<Frame> to(PeerId peer) {
    return node.framesTo(peer, last).stream().filter(Tunnel.class::isInstance).toList();
  }

  private List<Tunnel> toAdapter() {
    return only(Effect.ToTunnel.class, last).stream().map(Effect.ToTunnel::frame).toList();
  }

  /** Opens a tunnel with the number 7 at the caller, and 1 at the target. */
  private void open() {
    sends(caller, new Tunnel.Open(7, target, Purpose.MEMBER));
    assertThat(to(target)).containsExactly(new Tunnel.Open(1, target, Purpose.MEMBER));
    sends(target, new Tunnel.Accept(-1));
    assertThat(to(caller)).containsExactly(new Tunnel.Accept(-7));
  }

  @Test
  void bytesPassUnchangedInBothDirectionsUntilALinkEnds() {
    open();
    ByteBuffer bytes = ByteBuffer.wrap(new byte[] {1, 2, 3});

    sends(caller, new Tunnel.Data(7, bytes));
    assertThat(to(target)).containsExactly(new Tunnel.Data(1, bytes));
    sends(target, new Tunnel.Data(-1, bytes));
    assertThat(to(caller)).containsExactly(new Tunnel.Data(-7, bytes));

    node.peerDown(target);
    last = node.written();
    assertThat(to(caller)).containsExactly(new Tunnel.Close(-7, Reason.NOT_LINKED));
  }

  @Test
  void relayReachesOnlyItsOwnLinksToMembersThatTakeTunnels() {
    PeerId outsider = node.peerUp(3);
    node.sends(outsider, new Frame.Linked(List.of()));
    node.happens(new Input.Vouched(peer(4), Roles.DEFAULT, Duration.ofDays(1)));
    PeerId release = node.peerUp(4);
    member(5, peer(6));

    for (PeerId other : List.of(outsider, release, peer(6), peer(99))) {
      sends(caller, new Tunnel.Open(9, other, Purpose.MEMBER));
      assertThat(to(caller)).containsExactly(new Tunnel.Close(-9, Reason.NOT_LINKED));
      assertThat(only(Effect.Dial.class, last)).isEmpty();
    }
    open();
  }

  @Test
  void peerWithoutACertificateIsNotRelayed() {
    sends(node.peerUp(3), new Tunnel.Open(7, target, Purpose.MEMBER));

    assertThat(to(target)).isEmpty();
    open();
  }

  @Test
  void thirdMemberCannotWriteIntoATunnel() {
    open();

    PeerId other = member(3);
    for (long id : List.of(7L, -7L, 1L, -1L)) {
      sends(other, new Tunnel.Data(id, FULL));
      assertThat(to(target)).isEmpty();
      assertThat(to(caller)).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void senderMayExceedItsFirstWindowOnlyAfterTheReceiverHasRead(boolean hasRead) {
    open();
    for (int i = 0; i < 3; i++) {
      sends(caller, new Tunnel.Data(7, FULL));
    }
    if (hasRead) {
      sends(target, new Tunnel.More(-1));
    }

    sends(caller, new Tunnel.Data(7, FULL));

    assertThat(to(target))
        .containsExactly(
            hasRead ? new Tunnel.Data(1, FULL) : new Tunnel.Close(1, Reason.VIOLATION));
  }

  @Test
  void receiverCannotGrantMoreThanOneWindow() {
    open();

    sends(target, new Tunnel.More(-1));

    assertThat(to(caller)).containsExactly(new Tunnel.Close(-7, Reason.VIOLATION));
  }

  @ParameterizedTest
  @EnumSource(names = {"GUEST", "MEMBER"})
  void onlyAGuestIsLimitedToOneWindow(Purpose purpose) {
    adapterSends(new Tunnel.Open(5, target, purpose));
    sends(target, new Tunnel.Accept(-1));
    for (int i = 0; i < 3; i++) {
      adapterSends(new Tunnel.Data(5, FULL));
    }
    sends(target, new Tunnel.More(-1));

    adapterSends(new Tunnel.Data(5, FULL));

    assertThat(to(target).getFirst())
        .isInstanceOf(purpose == Purpose.GUEST ? Tunnel.Close.class : Tunnel.Data.class);
  }

  @ParameterizedTest
  @EnumSource(names = {"GUEST", "MEMBER"})
  void guestHasHalfAMinuteAndAnUnusedTunnelThreeMinutes(Purpose purpose) {
    adapterSends(new Tunnel.Open(5, target, purpose));
    sends(target, new Tunnel.Accept(-1));

    passes(Duration.ofSeconds(purpose == Purpose.GUEST ? 29 : 179));
    assertThat(toAdapter()).isEmpty();
    passes(Duration.ofSeconds(1));

    assertThat(toAdapter()).containsExactly(new Tunnel.Close(-5, Reason.TIMEOUT));
    assertThat(to(target)).containsExactly(new Tunnel.Close(1, Reason.TIMEOUT));
    assertThat(only(Effect.Schedule.class, last))
        .noneMatch(it -> it.timer() instanceof Timer.TunnelsDue);
  }

  @Test
  void guestIsNotPassedToASecondRelay() {
    sends(caller, new Tunnel.Open(7, target, Purpose.GUEST));
    assertThat(to(caller)).containsExactly(new Tunnel.Close(-7, Reason.NOT_LINKED));

    sends(caller, new Tunnel.Open(8, TestNode.SELF, Purpose.GUEST));
    assertThat(toAdapter()).containsExactly(new Tunnel.Open(1, TestNode.SELF, Purpose.GUEST));
  }

  @Test
  void guestsLeaveRoomForMembers() {
    for (int id = 1; id <= 17; id++) {
      sends(caller, new Tunnel.Open(id, TestNode.SELF, Purpose.GUEST));
    }
    assertThat(to(caller)).containsExactly(new Tunnel.Close(-17, Reason.BUSY));

    sends(caller, new Tunnel.Open(18, TestNode.SELF, Purpose.MEMBER));
    assertThat(toAdapter()).singleElement().isInstanceOf(Tunnel.Open.class);
  }

  @Test
  void oneMemberCannotTakeTheTunnelsOfOthers() {
    for (int id = 1; id <= 17; id++) {
      sends(caller, new Tunnel.Open(id, target, Purpose.MEMBER));
    }
    assertThat(to(caller)).containsExactly(new Tunnel.Close(-17, Reason.BUSY));

    sends(member(3), new Tunnel.Open(1, target, Purpose.MEMBER));
    assertThat(to(target)).singleElement().isInstanceOf(Tunnel.Open.class);
  }

  @Test
  void memberMayRequestSixtyTunnelsAMinute() {
    for (int id = 1; id <= 60; id++) {
      sends(caller, new Tunnel.Open(id, target, Purpose.MEMBER));
      assertThat(to(target)).hasSize(1);
      sends(caller, new Tunnel.Close(id, Reason.DONE));
    }
    sends(caller, new Tunnel.Open(61, target, Purpose.MEMBER));
    assertThat(to(target)).isEmpty();

    passes(Duration.ofMinutes(1));
    sends(caller, new Tunnel.Open(62, target, Purpose.MEMBER));
    assertThat(to(target)).hasSize(1);
  }

  @Test
  void probeCostsTheTargetNoTraffic() {
    sends(caller, new Tunnel.Open(7, target, Purpose.PROBE));

    assertThat(to(caller)).containsExactly(new Tunnel.Close(-7, Reason.DONE));
    assertThat(to(target)).isEmpty();
  }

  @Test
  void ownTunnelTriesTheRelayThatNamesTheTargetAndThenTheOthers() {
    PeerId far = peer(9);
    PeerId naming = member(3, far);

    adapterSends(new Tunnel.Open(5, far, Purpose.MEMBER));
    assertThat(to(naming)).hasSize(1);
    passes(Duration.ofSeconds(10));
    assertThat(to(caller)).containsExactly(new Tunnel.Open(2, far, Purpose.MEMBER));
    sends(caller, new Tunnel.Close(-2, Reason.NOT_LINKED));
    sends(target, new Tunnel.Accept(-3));

    assertThat(toAdapter()).containsExactly(new Tunnel.Accept(-5));
  }

  @Test
  void memberThatComesAndGoesAmongFiftyIsReportedToFewOfThem() {
    IntStream.rangeClosed(3, 50).forEach(this::member);

    node.peerDown(peer(25));

    assertThat(only(Effect.Send.class, node.written()))
        .filteredOn(send -> send.frame() instanceof Frame.Linked)
        .hasSizeBetween(1, 8);
    passes(Duration.ofHours(1));
    assertThat(only(Effect.Send.class, last))
        .noneMatch(send -> send.frame() instanceof Frame.Linked);
  }
}
