package dev.sorcha.peer.node.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class AbsenceDetectorTest {

  private static final PeerId PEER = new PeerId("a".repeat(64));
  private static final PeerId UNARY = new PeerId("b".repeat(64));
  private static final Duration HOUR = Duration.ofHours(1);

  private final List<Instant> saved = new ArrayList<>();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private Duration retention = HOUR;
  private int reports;
  private boolean canStore = true;
  private AbsenceDetector watch = started();

  @Test
  void firstPeerOfANewNodeEndsNoAbsence() {
    now = now.plus(HOUR.multipliedBy(9));
    peerUp();

    assertThat(reports).isZero();
  }

  @Test
  void restartIsReportedOnlyAfterMoreThanTheRetention() {
    peerUp();
    ticks(HOUR.multipliedBy(2));
    now = now.plus(Duration.ofMinutes(58));
    watch = started();
    peerUp();
    assertThat(reports).isZero();

    now = now.plus(Duration.ofMinutes(61));
    watch = started();
    peerUp();
    ticks(HOUR);
    assertThat(reports).isEqualTo(1);
  }

  @Test
  void shortAbsenceIsReportedIfOnlyUnaryCallsEndIt() {
    publish(new NodeEvent.PeerUp(PEER, "unary"));
    assertThat(reports).isZero();

    publish(new NodeEvent.PeerDown(PEER, "gone"));
    ticks(Duration.ofSeconds(30));
    publish(new NodeEvent.PeerUp(PEER, "unary"));
    ticks(Duration.ofSeconds(30));
    assertThat(reports).isEqualTo(1);
  }

  @Test
  void absenceIsNotReportedIfAStreamWithALogFollowsTheCalls() {
    peerUp();
    now = now.plusSeconds(90);
    watch = started();
    publish(new NodeEvent.PeerUp(UNARY, "unary"));
    learnsFrom(UNARY);

    var self = new PeerInfo(UNARY, "", 0, List.of(), new Capabilities(true, true, 1, false));
    Frame.Hello hello = new Frame.Hello(self, "");
    watch.stepped(new Input.FrameArrived(new LinkId(1), hello, true), List.of());
    ticks(Duration.ofMinutes(1));

    assertThat(reports).isZero();
  }

  @Test
  void shortAbsenceIsReportedIfThePeerReturnsOverPlainRest() {
    peerUp();
    publish(new NodeEvent.PeerDown(PEER, "gone"));
    ticks(Duration.ofSeconds(30));

    publish(new NodeEvent.PeerUp(PEER, "rest", false));
    ticks(Duration.ofMinutes(1));

    assertThat(reports).isEqualTo(1);
  }

  @Test
  void absenceIsNotReportedIfThePeerReturnsWithALinkOverRest() {
    peerUp();
    publish(new NodeEvent.PeerDown(PEER, "gone"));
    ticks(Duration.ofSeconds(30));

    publish(new NodeEvent.PeerUp(PEER, "polled", true));
    ticks(Duration.ofMinutes(1));

    assertThat(reports).isZero();
  }

  @Test
  void peerThatHasBannedTheNodeEndsNoAbsence() {
    peerUp();
    publish(new NodeEvent.PeerDown(PEER, "gone"));
    publish(new NodeEvent.PeerUp(UNARY, "unary"));
    var self = new PeerInfo(PEER, "", 0, List.of(), new Capabilities(true, true, 1, false));
    var refusal = new Response.Registered(new Request.Register(self), false, "banned for a while");
    watch.stepped(
        new Input.Answered(UNARY, refusal),
        List.of(new Effect.Publish(new NodeEvent.PeerDown(UNARY, "banned"))));
    ticks(Duration.ofMinutes(2));
    assertThat(reports).isZero();

    publish(new NodeEvent.PeerUp(PEER, "unary"));
    ticks(Duration.ofSeconds(30));
    assertThat(reports).isEqualTo(1);
  }

  @Test
  void peerThatTurnsOutToBeRemovedEndsNoAbsence() {
    peerUp();
    publish(new NodeEvent.PeerDown(PEER, "gone"));
    publish(new NodeEvent.PeerUp(UNARY, "unary"));
    publish(new NodeEvent.MemberRemoved(new Removal(UNARY, "lab", "closed", now, "signed"), false));
    publish(new NodeEvent.PeerDown(UNARY, "removed from the network"));
    ticks(Duration.ofMinutes(2));
    assertThat(reports).isZero();

    publish(new NodeEvent.PeerUp(PEER, "unary"));
    ticks(Duration.ofSeconds(30));
    assertThat(reports).isEqualTo(1);
  }

  @Test
  void backlogOfAUnaryPeerIsReportedAlthoughAStreamLinksFirst() {
    returnsWithBothPeers();
    learnsFrom(PEER);
    assertThat(reports).isZero();

    learnsFrom(UNARY);
    learnsFrom(UNARY);
    ticks(Duration.ofSeconds(30));
    assertThat(reports).isEqualTo(1);
  }

  @Test
  void laterNewsOfAUnaryPeerIsNoBacklog() {
    returnsWithBothPeers();
    ticks(Duration.ofMinutes(1));
    learnsFrom(UNARY);
    ticks(Duration.ofSeconds(30));

    assertThat(reports).isZero();
  }

  @Test
  void newNodeHasMissedNoBacklogOfAUnaryPeer() {
    peerUp();
    publish(new NodeEvent.PeerUp(UNARY, "unary"));
    learnsFrom(UNARY);
    ticks(Duration.ofSeconds(30));

    assertThat(reports).isZero();
  }

  private void returnsWithBothPeers() {
    peerUp();
    now = now.plusSeconds(90);
    watch = started();
    peerUp();
    publish(new NodeEvent.PeerUp(UNARY, "unary"));
  }

  private void learnsFrom(PeerId peer) {
    publish(new NodeEvent.Learned(Transaction.of(new byte[1]).id(), peer, 1));
  }

  @Test
  void runningWithoutPeersIsAnAbsence() {
    peerUp();
    publish(new NodeEvent.PeerDown(PEER, "gone"));
    ticks(HOUR.multipliedBy(2));
    assertThat(reports).isZero();

    peerUp();
    assertThat(reports).isEqualTo(1);
  }

  @Test
  void runningWithOnlyLeavesIsAnAbsence() {
    peerUp();
    PeerId leaf = new PeerId("c".repeat(64));
    var self = new PeerInfo(leaf, "", 0, List.of(), new Capabilities(true, true, 1, false));
    watch.stepped(new Input.Vouched(leaf, Roles.LEAF, Duration.ofDays(1), true), List.of());
    watch.stepped(
        new Input.FrameArrived(new LinkId(1), new Frame.Hello(self, ""), true),
        List.of(new Effect.Publish(new NodeEvent.PeerUp(leaf, "stream"))));
    publish(new NodeEvent.PeerDown(PEER, "gone"));
    ticks(HOUR.multipliedBy(2));

    peerUp();

    assertThat(reports).isEqualTo(1);
  }

  @Test
  void reloadedRetentionDecidesWhatIsAnAbsence() {
    peerUp();
    retention = HOUR.multipliedBy(3);
    now = now.plus(HOUR.multipliedBy(2));
    ticks(Duration.ofSeconds(30));
    assertThat(reports).isZero();

    retention = Duration.ofMinutes(5);
    publish(new NodeEvent.PeerDown(PEER, "gone"));
    ticks(Duration.ofMinutes(6));
    peerUp();
    assertThat(reports).isEqualTo(1);
  }

  @Test
  void sleepOfTheMachineIsAnAbsence() {
    peerUp();
    now = now.plus(HOUR.multipliedBy(2));
    ticks(Duration.ofSeconds(30));

    assertThat(reports).isEqualTo(1);
  }

  @Test
  void lowDiskIsAnAbsenceAlthoughPeersAreLinked() {
    peerUp();
    canStore = false;
    ticks(HOUR.multipliedBy(2));
    assertThat(reports).isZero();

    canStore = true;
    ticks(Duration.ofSeconds(30));
    assertThat(reports).isEqualTo(1);
  }

  private AbsenceDetector started() {
    Optional<Instant> last = saved.isEmpty() ? Optional.empty() : Optional.of(saved.getLast());
    return new AbsenceDetector(
        () -> retention, () -> canStore, () -> now, last, saved::add, () -> reports++);
  }

  private void peerUp() {
    publish(new NodeEvent.PeerUp(PEER, "stream"));
  }

  private void publish(NodeEvent event) {
    watch.stepped(new Input.BatchEnded(), List.of(new Effect.Publish(event)));
  }

  private void ticks(Duration time) {
    for (Instant end = now.plus(time); now.isBefore(end); now = now.plusSeconds(10)) {
      watch.stepped(new Input.TimerFired(new Timer.LinksDue()), List.of());
    }
  }
}
