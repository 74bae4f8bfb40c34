package dev.sorcha.peer.core.link;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.address;
import static dev.sorcha.peer.core.Samples.events;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.DialStage;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.StoredPeer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class LadderTest {

  private static final PeerId A = peer(1);

  private Links links = with(LadderConfig.DEFAULT);
  private Effects out = new Effects(links);
  private Instant now = START;
  private long numbers;

  private Links with(LadderConfig ladder) {
    return new Links(
        LinkConfig.DEFAULT.withLadder(ladder), peer(500), LeafLinks.NONE, new SplittableRandom(1));
  }

  private void configured(LadderConfig ladder) {
    links = with(ladder);
    out = new Effects(links);
  }

  private List<Effect> written() {
    List<Effect> written = out.written();
    out = new Effects(links);
    return written;
  }

  /** The transports dialled since the last call. */
  private List<Transport> dialled() {
    return only(Effect.Dial.class, written()).stream().map(Effect.Dial::transport).toList();
  }

  private void dial() {
    links.dial(address(1), Optional.of(A), now, out);
  }

  private Links.DialEnd fails(Transport transport, DialStage stage, Failure.Kind kind) {
    return links
        .dials()
        .onFailed(
            new Input.DialFailed(
                address(1), transport, stage, Optional.of(A), new Failure(kind, "")),
            now,
            out);
  }

  /** The peer answers single calls. Over REST, it first declines the upgrade. */
  private void answers(Transport transport) {
    if (transport == Transport.REST) {
      declinesUpgrade();
    }
    links.dials().onAnswered(address(1), A, transport, now, out);
    links.addUnary(A, address(1), transport);
  }

  private Links.DialEnd declinesUpgrade() {
    return fails(Transport.REST, DialStage.TALK, Failure.Kind.UNIMPLEMENTED);
  }

  private LinkId opens(Transport transport) {
    LinkId link = new LinkId(++numbers);
    links.onLinkUp(
        new Input.LinkUp(
            link, A, "198.51.100.1", Direction.OUTBOUND, Optional.of(address(1)), transport),
        info(500),
        now,
        out);
    return link;
  }

  private LinkId links(Transport transport) {
    LinkId link = opens(transport);
    links.onHello(link, false, out);
    return link;
  }

  private LinkId streams() {
    return links(Transport.GRPC_STREAM);
  }

  private LinkId streamsWithoutHello() {
    LinkId link = opens(Transport.GRPC_STREAM);
    links.onHelloExpired(link, out);
    return link;
  }

  private static Effect.Dial upgrade() {
    return new Effect.Dial(address(1), Optional.of(A), Transport.REST, true);
  }

  private static Effect.Dial plain(Transport transport) {
    return new Effect.Dial(address(1), Optional.of(A), transport);
  }

  private List<Effect.Dial> dials() {
    return only(Effect.Dial.class, written());
  }

  private NodeStatus.Connection connection() {
    return links.connectionOf(A, now);
  }

  private void becomesLeaf(LadderConfig ladder) {
    links =
        new Links(
            LinkConfig.DEFAULT.withLadder(ladder),
            peer(500),
            new LeafLinks(true, _ -> false, 0),
            new SplittableRandom(1));
    out = new Effects(links);
  }

  private NodeEvent.TransportChosen chosen() {
    return events(NodeEvent.TransportChosen.class, written()).getLast();
  }

  @Test
  void triesTransportsInOrderAndReportsReasons() {
    dial();
    assertThat(dialled()).containsExactly(Transport.GRPC_STREAM);
    fails(Transport.GRPC_STREAM, DialStage.TALK, Failure.Kind.UNIMPLEMENTED);
    assertThat(dialled()).containsExactly(Transport.GRPC);
    now = now.plusSeconds(5);
    fails(Transport.GRPC, DialStage.TALK, Failure.Kind.TIMED_OUT);
    assertThat(dialled()).containsExactly(Transport.REST);
    declinesUpgrade();
    assertThat(dials()).containsExactly(plain(Transport.REST));
    now = now.plusMillis(40);
    links.dials().onAnswered(address(1), A, Transport.REST, now, out);
    links.addUnary(A, address(1), Transport.REST);
    NodeEvent.TransportChosen event = chosen();
    assertThat(event.transport()).isEqualTo(Transport.REST);
    assertThat(event.reason())
        .isEqualTo(
            "stream refused: UNIMPLEMENTED; unary timed out after 5.0 s; link over REST refused:"
                + " UNIMPLEMENTED; REST in use after 0.0 s");
    assertThat(links.route(A)).isEqualTo(new Router.Route.Unary(address(1), Transport.REST));
    assertThat(links.pathOf(A)).isEqualTo("rest");
    assertThat(links.ladder().view(A))
        .containsExactly(
            new NodeStatus.TransportTries(Transport.GRPC_STREAM, 1, 0, Optional.empty()),
            new NodeStatus.TransportTries(Transport.GRPC, 1, 0, Optional.empty()),
            new NodeStatus.TransportTries(
                Transport.REST, 1, 1, Optional.of(Duration.ofMillis(40))));
  }

  @ParameterizedTest
  @EnumSource(
      value = Failure.Kind.class,
      names = {"IDENTITY", "TLS", "BUSY"})
  void wrongKeyOrRefusedHandshakeEndsDial(Failure.Kind kind) {
    for (DialStage stage : DialStage.values()) {
      dial();
      assertThat(dialled()).containsExactly(Transport.GRPC_STREAM);
      assertThat(fails(Transport.GRPC_STREAM, stage, kind))
          .isEqualTo(new Links.DialEnd.Failed(Optional.of(A), new Failure(kind, "")));
      assertThat(dialled()).isEmpty();
    }
  }

  @Test
  void failedConnectionEndsDial() {
    dial();
    fails(Transport.GRPC_STREAM, DialStage.CONNECT, Failure.Kind.TIMED_OUT);
    assertThat(dialled()).containsExactly(Transport.GRPC_STREAM);
    assertThat(links.isEngaged(A)).isFalse();
  }

  @Test
  void skipsUnaryCallsWithoutHttp2() {
    dial();
    fails(Transport.GRPC_STREAM, DialStage.HANDSHAKE, Failure.Kind.UNIMPLEMENTED);
    assertThat(dialled()).containsExactly(Transport.GRPC_STREAM, Transport.REST);
  }

  @Test
  void startsAtPreferredTransport() {
    configured(LadderConfig.DEFAULT.withPreferred(Transport.GRPC));
    dial();
    assertThat(dialled()).containsExactly(Transport.GRPC);
    answers(Transport.GRPC);
    now = now.plusSeconds(3_600);
    links.onClimbDue(now, out);
    assertThat(dialled()).isEmpty();
  }

  @Test
  void retriesTimedOutTransportWithinSecondsAndThenLessOften() {
    dial();
    fails(Transport.GRPC_STREAM, DialStage.TALK, Failure.Kind.TIMED_OUT);
    fails(Transport.GRPC, DialStage.TALK, Failure.Kind.REFUSED);
    answers(Transport.REST);
    assertThat(nextTry()).isBetween(Duration.ofSeconds(4), Duration.ofSeconds(8));
    now = now.plusSeconds(8);
    links.onClimbDue(now, out);
    fails(Transport.GRPC_STREAM, DialStage.HANDSHAKE, Failure.Kind.TIMED_OUT);
    declinesUpgrade();
    assertThat(nextTry()).isBetween(Duration.ofSeconds(48), Duration.ofSeconds(72));
    now = now.plusSeconds(80);
    links.onClimbDue(now, out);
    fails(Transport.GRPC_STREAM, DialStage.TALK, Failure.Kind.TIMED_OUT);
    fails(Transport.GRPC, DialStage.TALK, Failure.Kind.REFUSED);
    declinesUpgrade();
    assertThat(nextTry()).isBetween(Duration.ofMinutes(8), Duration.ofMinutes(12));
  }

  @Test
  void returnsToAStreamWithinSecondsIfARestartingHubHasCutTheHandshake() {
    dial();
    fails(Transport.GRPC_STREAM, DialStage.HANDSHAKE, Failure.Kind.UNREACHABLE);
    answers(Transport.REST);
    assertThat(chosen().transport()).isEqualTo(Transport.REST);

    links.onClimbDue(now.plusSeconds(8), out);

    assertThat(dialled()).containsExactly(Transport.GRPC_STREAM);
  }

  @Test
  void retriesRefusedTransportAfterTenMinutes() {
    dial();
    fails(Transport.GRPC_STREAM, DialStage.TALK, Failure.Kind.UNIMPLEMENTED);
    answers(Transport.GRPC);
    assertThat(nextTry()).isBetween(Duration.ofMinutes(8), Duration.ofMinutes(12));
  }

  private Duration nextTry() {
    return Duration.between(now, chosen().nextTry().orElseThrow());
  }

  @Test
  void keepsCurrentTransportWhileTryingBetterOnes() {
    onRest();
    now = now.plus(Duration.ofMinutes(13));
    links.onClimbDue(now, out);
    assertThat(dialled()).containsExactly(Transport.GRPC_STREAM);
    fails(Transport.GRPC_STREAM, DialStage.TALK, Failure.Kind.REFUSED);
    assertThat(dialled()).containsExactly(Transport.GRPC);
    assertThat(links.route(A)).isEqualTo(new Router.Route.Unary(address(1), Transport.REST));
    fails(Transport.GRPC, DialStage.TALK, Failure.Kind.REFUSED);
    assertThat(dials()).containsExactly(upgrade());
    assertThat(declinesUpgrade()).isEqualTo(new Links.DialEnd.Goes());
    assertThat(chosen().reason())
        .isEqualTo(
            "stream refused: REFUSED; unary refused: REFUSED; link over REST refused:"
                + " UNIMPLEMENTED; REST stays in use");
    links.onClimbDue(now.plusSeconds(60), out);
    assertThat(dialled()).isEmpty();
  }

  @Test
  void switchesToStreamOnceItWorks() {
    onRest();
    links.ladder().onNetworkChanged(now, out);
    links.onClimbDue(now, out);
    assertThat(dialled()).containsExactly(Transport.GRPC_STREAM);
    streams();
    NodeEvent.TransportChosen event = chosen();
    assertThat(event.transport()).isEqualTo(Transport.GRPC_STREAM);
    assertThat(event.nextTry()).isEmpty();
    assertThat(links.pathOf(A)).isEqualTo("stream out");
  }

  private void onRest() {
    dial();
    fails(Transport.GRPC_STREAM, DialStage.TALK, Failure.Kind.UNIMPLEMENTED);
    fails(Transport.GRPC, DialStage.TALK, Failure.Kind.UNIMPLEMENTED);
    answers(Transport.REST);
    written();
  }

  private void restartsWithRest() {
    StoredPeer stored =
        new StoredPeer(
            info(1),
            StoredPeer.Standing.TRIED,
            true,
            "",
            START,
            Optional.empty(),
            Optional.empty(),
            0,
            false,
            0,
            Optional.empty(),
            Optional.of(Transport.REST));
    links.onStarted(List.of(stored), now, out);
  }

  @Test
  void startsAtTransportFromDiskUntilItFails() {
    restartsWithRest();
    dial();
    assertThat(dialled()).containsExactly(Transport.REST);
    fails(Transport.REST, DialStage.TALK, Failure.Kind.TIMED_OUT);
    dial();
    assertThat(dialled()).containsExactly(Transport.GRPC_STREAM);
  }

  @Test
  void startsAtUnaryAfterThreeShortLivedStreamsWithoutAHello() {
    for (int i = 0; i < 3; i++) {
      dial();
      LinkId link = streamsWithoutHello();
      now = now.plusSeconds(2);
      links.onLinkDown(link, now, out);
    }
    assertThat(chosen().reason())
        .isEqualTo("3 streams in a row died within 10.0 s; unary is tried first");
    dial();
    assertThat(dialled()).containsExactly(Transport.GRPC);
  }

  @Test
  void retriesWithinSecondsAfterShortLivedStreamsAndThenLessOften() {
    for (Duration pause :
        List.of(Duration.ofSeconds(6), Duration.ofMinutes(1), Duration.ofMinutes(10))) {
      for (int i = 0; i < 3; i++) {
        dial();
        links.onLinkDown(streamsWithoutHello(), now, out);
      }
      dial();
      answers(Transport.GRPC);

      assertThat(links.ladder().due(now.plus(pause.dividedBy(2)))).isEmpty();
      now = now.plus(pause.multipliedBy(2));
      assertThat(links.ladder().due(now)).hasSize(1);
      links.onClimbDue(now, out);
    }
  }

  @Test
  void restartsOfAPeerAreNoRunOfShortLinksAlthoughEachCutsARedial() {
    for (int i = 0; i < 5; i++) {
      dial();
      LinkId orderly = streams();
      links.streams().onGoodbye(orderly);
      links.onLinkDown(orderly, now, out);
      dial();
      links.onLinkDown(streams(), now, out);
    }
    assertThat(connection().isCutOften()).isFalse();
  }

  @Test
  void longLivedStreamsKeepStreamPreferred() {
    for (int i = 0; i < 5; i++) {
      dial();
      LinkId link = streamsWithoutHello();
      now = now.plusSeconds(11);
      links.onLinkDown(link, now, out);
    }
    dial();
    assertThat(dialled()).doesNotContain(Transport.GRPC);
  }

  @Test
  void redialsAStreamThatIsCutAgainAndAgainAndReportsThatUntilOneLasts() {
    for (int i = 1; i <= 10; i++) {
      dial();
      LinkId link = streams();
      now = now.plusSeconds(5);
      links.onLinkDown(link, now, out);
      assertThat(connection().isCutOften()).isEqualTo(i >= 3);
    }
    dial();
    streams();

    assertThat(dialled()).hasSize(11).containsOnly(Transport.GRPC_STREAM);
    assertThat(connection().isCutOften()).isTrue();
    now = now.plusSeconds(10);
    assertThat(connection().isCutOften()).isFalse();
  }

  @Test
  void cutDuringARedialDoesNotLeadToUnaryCalls() {
    dial();
    links.onLinkDown(streams(), now, out);
    dial();
    written();

    fails(Transport.GRPC_STREAM, DialStage.TALK, Failure.Kind.UNREACHABLE);

    assertThat(dials()).containsExactly(upgrade());
  }

  @Test
  void cutDuringAnUpgradeDoesNotLeadToPlainRest() {
    dial();
    links.onLinkDown(streams(), now, out);
    dial();
    fails(Transport.GRPC_STREAM, DialStage.TALK, Failure.Kind.UNREACHABLE);

    assertThat(fails(Transport.REST, DialStage.TALK, Failure.Kind.UNREACHABLE))
        .isInstanceOf(Links.DialEnd.Failed.class);
  }

  private LinkId linksOverRest(Failure.Kind streamFailure) {
    dial();
    fails(Transport.GRPC_STREAM, DialStage.HANDSHAKE, streamFailure);
    assertThat(dials()).containsExactly(plain(Transport.GRPC_STREAM), upgrade());
    return links(Transport.REST);
  }

  @Test
  void rejectedHttp2LeadsToALinkOverRestWhereLaterDialsBegin() {
    LinkId link = linksOverRest(Failure.Kind.UNREACHABLE);

    assertThat(chosen().reason()).endsWith("link over REST in use after 0.0 s");
    assertThat(links.pathOf(A)).isEqualTo("rest");
    assertThat(connection().isLinked()).isTrue();
    assertThat(links.route(A)).isEqualTo(new Router.Route.Stream(link, Dialect.OURS));
    links.onLinkDown(link, now, out);
    dial();
    assertThat(dials()).containsExactly(upgrade());
  }

  @Test
  void streamReplacesALinkOverRestOnceItWorks() {
    LinkId upgraded = linksOverRest(Failure.Kind.UNREACHABLE);
    now = now.plusSeconds(8);
    links.onClimbDue(now, out);
    assertThat(dials()).containsExactly(plain(Transport.GRPC_STREAM));

    assertThat(links.onHello(opens(Transport.GRPC_STREAM), false, out))
        .isEqualTo(LinkOutcome.RENEWED);

    assertThat(written()).contains(new Effect.Close(upgraded, CloseReason.DUPLICATE));
    assertThat(links.pathOf(A)).isEqualTo("stream out");
  }

  @Test
  void linkOverRestIsNeverGivenUpForUnaryCalls() {
    linksOverRest(Failure.Kind.UNREACHABLE);
    now = now.plusSeconds(8);
    links.onClimbDue(now, out);
    written();

    fails(Transport.GRPC_STREAM, DialStage.TALK, Failure.Kind.REFUSED);

    List<Effect> written = written();
    assertThat(only(Effect.Dial.class, written)).isEmpty();
    assertThat(events(NodeEvent.TransportChosen.class, written).getLast().reason())
        .endsWith("link over REST stays in use");
  }

  @Test
  void redialsOverRestDoNotPostponeTheNextTryOfAStream() {
    LinkId link = linksOverRest(Failure.Kind.UNREACHABLE);
    now = now.plusSeconds(3);
    links.onLinkDown(link, now, out);
    dial();
    links(Transport.REST);
    written();

    links.onClimbDue(now.plusSeconds(5), out);

    assertThat(dialled()).containsExactly(Transport.GRPC_STREAM);
  }

  @Test
  void transportFromDiskIsReconsideredWithinSecondsOrAfterASlowFirstDial() {
    restartsWithRest();
    dial();
    now = now.plusSeconds(8);
    links.onClimbDue(now, out);
    links(Transport.REST);
    assertThat(dials()).containsExactly(upgrade());

    links.onClimbDue(now.plusSeconds(1), out);

    assertThat(dialled()).containsExactly(Transport.GRPC_STREAM);
  }

  @ParameterizedTest
  @CsvSource({
    "TALK, UNIMPLEMENTED, true",
    "TALK, UNREACHABLE, true",
    "TALK, TIMED_OUT, false",
    "TALK, TLS, false",
    "TALK, IDENTITY, false",
    "HANDSHAKE, UNREACHABLE, false"
  })
  void plainRestFollowsAnUpgradeThatThePeerHasDeclinedOrClosed(
      DialStage stage, Failure.Kind kind, boolean follows) {
    configured(LadderConfig.DEFAULT.withPreferred(Transport.REST));
    dial();
    assertThat(dials()).containsExactly(upgrade());

    fails(Transport.REST, stage, kind);

    assertThat(dials()).isEqualTo(follows ? List.of(plain(Transport.REST)) : List.of());
  }

  @Test
  void nodeThatPrefersRestAsksAgainForAnUpgradeButNeverForAStream() {
    configured(LadderConfig.DEFAULT.withPreferred(Transport.REST));
    dial();
    answers(Transport.REST);
    written();
    now = now.plus(Duration.ofMinutes(13));

    links.onClimbDue(now, out);
    assertThat(dials()).containsExactly(upgrade());
    links(Transport.REST);

    assertThat(chosen().nextTry()).isEmpty();
    assertThat(connection().isLinked()).isTrue();
  }

  @Test
  void leafTriesOnlyLinks() {
    becomesLeaf(LadderConfig.DEFAULT.withPreferred(Transport.GRPC));
    dial();
    fails(Transport.GRPC_STREAM, DialStage.TALK, Failure.Kind.UNIMPLEMENTED);

    assertThat(declinesUpgrade()).isInstanceOf(Links.DialEnd.Failed.class);
    assertThat(dials()).containsExactly(plain(Transport.GRPC_STREAM), upgrade());
  }

  @Test
  void leafThatPrefersRestStillReachesAHubThatCannotUpgrade() {
    becomesLeaf(LadderConfig.DEFAULT.withPreferred(Transport.REST));
    dial();
    declinesUpgrade();

    assertThat(dials()).containsExactly(upgrade(), plain(Transport.GRPC_STREAM));
  }

  @Test
  void leafMakesNoRestCalls() {
    becomesLeaf(LadderConfig.DEFAULT);
    links.onLinkDown(linksOverRest(Failure.Kind.UNREACHABLE), now, out);

    assertThat(links.transport(A)).isEqualTo(Transport.GRPC);
  }

  @Test
  void callsAreOneWayUntilThePeerCallsBack() {
    dial();
    fails(Transport.GRPC_STREAM, DialStage.TALK, Failure.Kind.UNIMPLEMENTED);
    answers(Transport.GRPC);
    assertThat(connection()).isEqualTo(new NodeStatus.Connection(false, false, true, true));

    links.onCalledBy(A);

    assertThat(connection().isOneWay()).isFalse();
  }

  @Test
  void restIsOneWayUntilThePeerCallsBack() {
    onRest();

    assertThat(connection().isOneWay()).isTrue();
  }

  @Test
  void fiveFailuresOpenBreakerUntilResetTime() {
    for (int i = 0; i < 5; i++) {
      assertThat(links.ladder().permits(A, now)).isTrue();
      dial();
      fails(Transport.GRPC_STREAM, DialStage.CONNECT, Failure.Kind.TIMED_OUT);
    }
    assertThat(events(NodeEvent.BreakerOpened.class, written()))
        .containsExactly(new NodeEvent.BreakerOpened(A, 5, now.plus(Duration.ofMinutes(5))));
    assertThat(links.ladder().permits(A, now)).isFalse();
    now = now.plus(Duration.ofMinutes(5));
    assertThat(links.ladder().permits(A, now)).isTrue();
    dial();
    assertThat(links.ladder().permits(A, now)).isFalse();
    fails(Transport.GRPC_STREAM, DialStage.CONNECT, Failure.Kind.TIMED_OUT);
    assertThat(links.ladder().permits(A, now)).isFalse();
    now = now.plus(Duration.ofMinutes(5));
    dial();
    written();
    streams();
    assertThat(events(NodeEvent.BreakerClosed.class, written()))
        .containsExactly(new NodeEvent.BreakerClosed(A));
    assertThat(links.ladder().permits(A, now)).isTrue();
  }

  @Test
  void failedProxyOpensNoBreaker() {
    for (int i = 0; i < 9; i++) {
      dial();
      fails(Transport.GRPC_STREAM, DialStage.CONNECT, Failure.Kind.PROXY);
    }
    assertThat(events(NodeEvent.BreakerOpened.class, written())).isEmpty();
    assertThat(links.ladder().permits(A, now)).isTrue();
  }

  @Test
  void repeatsUnansweredRegistrationWithBackoff() {
    onRest();
    Request register = new Request.Register(info(500));
    Failure silence = new Failure(Failure.Kind.TIMED_OUT, "");
    Duration pause = Duration.ofSeconds(5);
    for (int i = 0; i < 3; i++) {
      assertThat(links.retry(A, register, silence, now, out)).isTrue();
      links.onRetryDue(now.plus(pause.multipliedBy(7).dividedBy(10)), out);
      assertThat(only(Effect.Call.class, written())).isEmpty();
      now = now.plus(pause.multipliedBy(12).dividedBy(10));
      links.onRetryDue(now, out);
      assertThat(only(Effect.Call.class, written()))
          .containsExactly(new Effect.Call(A, address(1), Transport.REST, register));
      pause = pause.multipliedBy(2);
    }
    assertThat(links.retry(A, register, silence, now, out)).isFalse();
  }

  @Test
  void doesNotRepeatAnsweredCall() {
    onRest();
    Request register = new Request.Register(info(500));
    assertThat(links.retry(A, register, new Failure(Failure.Kind.REFUSED, "no"), now, out))
        .isFalse();
    links.retry(A, register, new Failure(Failure.Kind.BUSY, ""), now, out);
    links.onAnswered(A, register, out);
    links.onRetryDue(now.plusSeconds(60), out);
    assertThat(only(Effect.Call.class, written())).isEmpty();
  }
}
