package dev.sorcha.peer.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.DialStage;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.peerport.link.ClockOffset;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class PeerObservationsTest {

  private static final PeerId PEER = new PeerId("b".repeat(64));
  private static final PeerInfo INFO =
      new PeerInfo(
          PEER, "192.0.2.7", 5001, List.of(Transport.GRPC), new Capabilities(true, true, 1));

  private static final PeerId OTHER = new PeerId("c".repeat(64));
  private static final PeerAddress AT = new PeerAddress("192.0.2.7", 5001);
  private static final Failure TLS = new Failure(Failure.Kind.TLS, "broken off");

  private Instant now = Instant.parse("2026-03-01T10:00:00Z");
  private final PeerObservations sightings =
      new PeerObservations("sorcha-peer/1", false, () -> now, () -> now);

  private void happened(NodeEvent event) {
    sightings.stepped(new Input.BatchEnded(), List.of(new Effect.Publish(event)));
  }

  private Facts.Sightings facts() {
    return sightings.facts(new ClockOffset(Optional.empty(), 0));
  }

  @Test
  void countsVersionsOfLinkedPeers() {
    for (int link = 1; link <= 3; link++) {
      String agent = link < 3 ? "sorcha-peer/1" : "sorcha-peer/2";
      sightings.stepped(
          new Input.FrameArrived(new LinkId(link), new Frame.Hello(INFO, agent), true), List.of());
    }
    assertThat(facts().agents())
        .containsEntry("sorcha-peer/1", 2)
        .containsEntry("sorcha-peer/2", 1);

    sightings.stepped(new Input.LinkDown(new LinkId(3), "gone"), List.of());
    assertThat(facts().agents()).containsOnlyKeys("sorcha-peer/1");
  }

  @Test
  void reportsAPeerThatIsTooOldUntilItIsUpgradedOrLongGone() {
    var old = new Frame.Hello(INFO, "sorcha-peer/0.4.0", 0, false, false);
    sightings.stepped(new Input.FrameArrived(new LinkId(1), old, true), List.of());
    assertThat(facts().tooOld()).containsExactly(new Facts.OldPeer(INFO.id(), old.agent(), now));
    assertThat(facts().agents()).isEmpty();

    sightings.stepped(
        new Input.FrameArrived(new LinkId(2), new Frame.Hello(INFO, "agent"), true), List.of());
    assertThat(facts().tooOld()).isEmpty();

    sightings.stepped(new Input.FrameArrived(new LinkId(3), old, true), List.of());
    now = now.plusSeconds(16 * 60);
    assertThat(facts().tooOld()).isEmpty();
  }

  @Test
  void greetingOfAPeerEndsTheReportOfItsRefusal() {
    happened(new NodeEvent.Excluded(PEER, true, Exclusion.EXPIRED, "the certificate has ended"));
    happened(new NodeEvent.Excluded(OTHER, true, Exclusion.EXPIRED, "the certificate has ended"));
    assertThat(facts().refusedBy()).isEqualTo(2);

    sightings.stepped(
        new Input.FrameArrived(new LinkId(1), new Frame.Hello(INFO, "agent"), true), List.of());

    assertThat(facts().refusedBy()).isEqualTo(1);
  }

  @Test
  void reportsAWrongKeyForTenMinutes() {
    happened(new NodeEvent.DialFailed(AT, new Failure(Failure.Kind.IDENTITY, "another key")));
    happened(new NodeEvent.DialFailed(AT, new Failure(Failure.Kind.IDENTITY, "another key")));
    happened(new NodeEvent.DialFailed(AT, new Failure(Failure.Kind.TIMED_OUT, "")));
    assertThat(facts().refusedKeys()).isEqualTo(1);
    assertThat(facts().lastRefusal()).isEqualTo("192.0.2.7:5001, IDENTITY: another key");

    now = now.plus(Duration.ofMinutes(11));
    assertThat(facts().refusedKeys()).isZero();
  }

  private void dialFails(Failure failure, boolean shared) {
    sightings.stepped(
        new Input.DialFailed(
            AT, Transport.GRPC_STREAM, DialStage.HANDSHAKE, Optional.of(OTHER), failure, shared),
        List.of(
            new Effect.Publish(new NodeEvent.DialFailed(AT, failure)),
            new Effect.Publish(new NodeEvent.CheckFailed(PEER, 1, failure))));
  }

  static List<Input> acceptances() {
    return List.of(
        new Input.DialAnswered(AT, Transport.GRPC, OTHER),
        new Input.LinkUp(new LinkId(1), OTHER, AT.host(), Direction.OUTBOUND, Optional.of(AT)),
        new Input.RemovalAsked(PEER, new ReplyTo<>(1)),
        new Input.BanAsked(PEER, Optional.empty(), "", new ReplyTo<>(1)));
  }

  @ParameterizedTest
  @MethodSource("acceptances")
  void acceptedKeyEndsTheReportOfAWrongOne(Input acceptance) {
    dialFails(new Failure(Failure.Kind.IDENTITY, "another key"), false);
    assertThat(facts().refusedKeys()).isEqualTo(1);

    sightings.stepped(acceptance, List.of());
    assertThat(facts().refusedKeys()).isZero();
  }

  @Test
  void otherMachineOfASharedNameHasNoWrongKey() {
    dialFails(new Failure(Failure.Kind.IDENTITY, "another key"), true);
    assertThat(facts().refusedKeys()).isZero();
  }

  @Test
  void linkOfAKnownPeerEndsTheReportOfFailedHandshakes() {
    dialFails(TLS, false);
    now = now.plusSeconds(60);
    dialFails(TLS, false);
    assertThat(facts().failedHandshakes()).isEqualTo(1);

    sightings.stepped(
        new Input.LinkUp(new LinkId(1), PEER, AT.host(), Direction.INBOUND, Optional.empty()),
        List.of());
    assertThat(facts().failedHandshakes()).isZero();
  }

  @Test
  void ignoresABrokenHandshakeOfAStoppingPeer() {
    happened(new NodeEvent.DialFailed(AT, TLS));
    now = now.plusSeconds(5);
    happened(new NodeEvent.DialFailed(AT, TLS));
    assertThat(facts().refusedKeys()).isZero();
    assertThat(facts().failedHandshakes()).isZero();

    happened(new NodeEvent.DialFailed(AT, new Failure(Failure.Kind.NOT_LISTENING, "")));
    now = now.plusSeconds(90);
    happened(new NodeEvent.DialFailed(AT, TLS));
    assertThat(facts().failedHandshakes()).isZero();
  }

  @Test
  void countsHandshakesThatFailForAMinute() {
    happened(new NodeEvent.DialFailed(AT, TLS));
    now = now.plusSeconds(60);
    happened(new NodeEvent.DialFailed(AT, TLS));
    assertThat(facts().failedHandshakes()).isEqualTo(1);
    assertThat(facts().lastHandshake()).isEqualTo("192.0.2.7:5001, TLS: broken off");

    sightings.stepped(new Input.DialAnswered(AT, Transport.GRPC, PEER), List.of());
    assertThat(facts().failedHandshakes()).isZero();
  }

  @Test
  void theFirstAddressIsNoChange() {
    happened(new NodeEvent.AddressChanged("203.0.113.7:5001", "STUN"));
    assertThat(facts().addressChange()).isEmpty();

    happened(new NodeEvent.AddressChanged("203.0.113.8:5001", "STUN"));
    assertThat(facts().addressChange()).contains(new Facts.AddressChange(now, "203.0.113.8:5001"));
  }

  @Test
  void countsIgnoredAnnouncementsOfTheLastMinute() {
    for (int i = 0; i < 700; i++) {
      happened(new NodeEvent.Offended(PEER, Offence.WRONG_BYTES, "", -10));
    }
    now = now.plusSeconds(30);
    happened(new NodeEvent.Offended(PEER, Offence.WRONG_BYTES, "", -10));
    assertThat(facts().passedOver()).isEqualTo(701);

    now = now.plusSeconds(31);
    assertThat(facts().passedOver()).isEqualTo(1);
    now = now.plusSeconds(600);
    assertThat(facts().passedOver()).isZero();
  }

  @Test
  void reportsAFailedProxyUntilADialPassesIt() {
    happened(new NodeEvent.DialFailed(AT, new Failure(Failure.Kind.PROXY, "wrong password")));
    assertThat(facts().proxyProblem()).isEqualTo("wrong password");

    happened(new NodeEvent.DialFailed(AT, TLS));
    assertThat(facts().proxyProblem()).isEmpty();
  }

  @Test
  void refusedDirectConnectionDoesNotHideTheAuthenticationOfTheProxy() {
    String both = "proxy: the proxy %s (http://proxy:3128, status: %d); direct: Connection refused";
    happened(
        new NodeEvent.DialFailed(
            AT, new Failure(Failure.Kind.NOT_LISTENING, both.formatted("requires NTLM", 407))));
    assertThat(facts().proxyProblem()).contains("NTLM");

    happened(
        new NodeEvent.DialFailed(
            AT,
            new Failure(
                Failure.Kind.NOT_LISTENING, both.formatted("did not open the connection", 502))));
    assertThat(facts().proxyProblem()).isEmpty();
  }

  @Test
  void remembersWhyTheLastDialFailed() {
    happened(new NodeEvent.DialFailed(AT, new Failure(Failure.Kind.UNREACHABLE, "HTTP 502")));
    assertThat(facts().failedDial()).startsWith(AT.toString()).endsWith("HTTP 502");
  }
}
