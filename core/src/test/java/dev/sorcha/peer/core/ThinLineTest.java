package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.DialStage;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.peers.MembershipConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** One node whose line is slow, down or metered. Its timers fire, and all its dials time out. */
@NullMarked
final class ThinLineTest {

  private static final Transaction MEGABYTE = Transaction.of(new byte[1_000_000]);

  private record Due(long second, Timer timer) {}

  private final PriorityQueue<Due> timers =
      new PriorityQueue<>(Comparator.comparingLong(Due::second));
  private final List<Effect> effects = new ArrayList<>();
  private final List<Long> dialSeconds = new ArrayList<>();
  private TestNode node = TestNode.alone();
  private long second;

  private void start(MembershipConfig config, String... bootstrap) {
    node = new TestNode(NodeConfig.defaults(info(500)).withMembership(config));
    node.starts(StoredState.EMPTY, bootstrap);
    collect();
  }

  private PeerId link(int number) {
    node.dialled(number);
    node.saysHello(number);
    collect();
    return Samples.peer(number);
  }

  private void collect() {
    for (Effect effect : node.written()) {
      effects.add(effect);
      if (effect instanceof Effect.Schedule(var delay, var timer)) {
        timers.add(new Due(second + Math.max(1, Math.ceilDiv(delay.toMillis(), 1_000)), timer));
      } else if (effect instanceof Effect.Dial(var address, _, var transport, _)) {
        dialSeconds.add(second);
        Failure failure = new Failure(Failure.Kind.UNREACHABLE, "");
        node.happens(
            new Input.DialFailed(address, transport, DialStage.CONNECT, Optional.empty(), failure));
      } else if (effect instanceof Effect.Call(var to, _, _, var request)) {
        node.fails(to, request, Failure.Kind.UNREACHABLE);
      }
    }
  }

  private void run(int seconds, Runnable eachSecond) {
    for (int i = 0; i < seconds; i++) {
      second++;
      node.passes(Duration.ofSeconds(1));
      eachSecond.run();
      while (!timers.isEmpty() && timers.element().second() <= second) {
        node.fired(timers.remove().timer());
      }
      collect();
    }
  }

  private void receive(PeerId from, int seconds, int bytesPerSecond) {
    run(seconds, () -> node.happens(new Input.BytesRead(from, bytesPerSecond)));
  }

  private long longestPauseBetweenDials() {
    long longest = second - dialSeconds.getLast();
    for (int i = 1; i < dialSeconds.size(); i++) {
      longest = Math.max(longest, dialSeconds.get(i) - dialSeconds.get(i - 1));
    }
    return longest;
  }

  private <T extends NodeEvent> List<T> events(Class<T> kind) {
    return Samples.events(kind, effects);
  }

  @Test
  void bodyThatTakesFourMinutesIsRequestedOnceAndKept() {
    start(MembershipConfig.DEFAULT);
    PeerId hub = link(1);
    node.announces(hub, MEGABYTE);
    collect();

    receive(hub, 250, 4_000);
    node.serves(hub, MEGABYTE);
    collect();

    List<Frame> sent = node.framesTo(hub, effects);
    assertThat(sent).filteredOn(Frame.Get.class::isInstance).hasSize(1);
    assertThat(events(NodeEvent.Learned.class)).hasSize(1);
    assertThat(events(NodeEvent.PeerSuspected.class)).isEmpty();
    // The hub hears nothing else, and would suspect this node after 25 s.
    assertThat(sent).filteredOn(Frame.Ping.class::isInstance).hasSizeGreaterThan(250 / 20);
  }

  @Test
  void requestBehindTheOwnBacklogIsKeptOnlyWhileThatMoves() {
    start(MembershipConfig.DEFAULT);
    PeerId hub = link(1);
    node.announces(hub, Transaction.of(new byte[300]));
    collect();

    run(250, () -> node.happens(new Input.SendQueueAdvanced(hub)));

    assertThat(node.framesTo(hub, effects)).filteredOn(Frame.Get.class::isInstance).hasSize(1);
    assertThat(events(NodeEvent.PullExhausted.class)).isEmpty();
    assertThat(events(NodeEvent.PeerSuspected.class)).isEmpty();

    run(60, () -> node.sends(hub, new Frame.Ping(1)));

    assertThat(events(NodeEvent.PullExhausted.class)).isNotEmpty();
  }

  @Test
  void trickleBelowTheSlowestLineKeepsNeitherRequestNorLink() {
    start(MembershipConfig.DEFAULT);
    PeerId outsider = link(1);
    node.announces(outsider, MEGABYTE);
    collect();

    receive(outsider, 45, 500);

    assertThat(events(NodeEvent.PullExhausted.class)).hasSize(1);
    assertThat(events(NodeEvent.PeerDown.class)).hasSize(1);
  }

  @Test
  void outsiderThatSendsOtherBytesDoesNotKeepARequestFromAnotherPeer() {
    start(MembershipConfig.DEFAULT);
    PeerId outsider = link(1);
    PeerId honest = link(2);
    node.announces(outsider, MEGABYTE);
    collect();
    node.announces(honest, MEGABYTE);

    receive(outsider, 17, 4_000);

    assertThat(node.framesTo(honest, effects)).contains(new Frame.Get(List.of(MEGABYTE.id())));
  }

  @Test
  void submissionFailsNoAttemptWhileTheLineIsBusy() {
    start(MembershipConfig.DEFAULT);
    PeerId hub = link(1);
    node.accepts(MEGABYTE);
    collect();
    Runnable answers = () -> node.sends(hub, new Frame.Ping(1));

    run(
        600,
        () -> {
          answers.run();
          node.happens(new Input.LineBusy(hub));
        });
    assertThat(events(NodeEvent.AttemptFailed.class)).isEmpty();

    run(120, answers);
    assertThat(events(NodeEvent.AttemptFailed.class)).isNotEmpty();
  }

  @Test
  void redialsItsLastPeerThroughAnOutageOfAnHour() {
    start(MembershipConfig.DEFAULT);
    node.peerDown(link(1));

    run(3_600, () -> {});

    assertThat(events(NodeEvent.PeerRemoved.class)).hasSize(1);
    assertThat(longestPauseBetweenDials()).isLessThanOrEqualTo(15);
  }

  @Test
  void leafWithOneLinkRedialsItsOtherHubThroughAnOutageOfAnHour() {
    start(MembershipConfig.DEFAULT.withIsLeaf(true));
    PeerId hub = link(1);
    node.peerDown(link(2));

    run(3_600, () -> node.sends(hub, new Frame.Ping(1)));

    assertThat(node.status().reachable()).isOne();
    assertThat(longestPauseBetweenDials()).isLessThanOrEqualTo(15);
  }

  @Test
  void redialsABootstrapNodeThatHasNeverAnswered() {
    start(MembershipConfig.DEFAULT, Samples.address(1).toString());

    run(900, () -> {});

    assertThat(longestPauseBetweenDials()).isLessThanOrEqualTo(15);
  }

  @Test
  void backsOffForMinutesWithoutRedials() {
    start(
        MembershipConfig.DEFAULT.withRedialInterval(Duration.ZERO), Samples.address(1).toString());

    run(900, () -> {});

    assertThat(longestPauseBetweenDials()).isGreaterThan(180);
  }

  @Test
  void meteredNodeKeepsOneLinkAndFailsOverToAnother() {
    start(MembershipConfig.DEFAULT.withMetered(true));
    PeerId first = link(1);
    PeerId spare = link(2);
    node.sends(first, new Frame.Peers(List.of(info(3), info(4)), 4));

    run(1_800, () -> node.sends(first, new Frame.Ping(1)));

    assertThat(events(NodeEvent.PeerDown.class))
        .extracting(NodeEvent.PeerDown::peer)
        .containsExactly(spare);
    assertThat(dialSeconds).isEmpty();
    assertThat(only(Effect.Call.class, effects)).isEmpty();
    assertThat(node.framesTo(first, effects).getFirst())
        .isInstanceOfSatisfying(
            Frame.Hello.class, hello -> assertThat(hello.self().hasAddress()).isFalse());

    node.peerDown(first);
    run(15, () -> {});

    assertThat(only(Effect.Dial.class, effects))
        .extracting(Effect.Dial::address)
        .contains(Samples.address(1), Samples.address(2), Samples.address(3));
  }

  private PeerId startMeteredWithUnaryPeer() {
    start(MembershipConfig.DEFAULT.withMetered(true));
    node.peerDown(link(2));
    node.happens(new Input.DialAnswered(Samples.address(1), Transport.GRPC, Samples.peer(1)));
    collect();
    effects.clear();
    return Samples.peer(1);
  }

  private void refusesRegistration(PeerId peer, String message) {
    node.answers(peer, new Response.Registered(new Request.Register(info(500)), false, message));
    collect();
  }

  @Test
  void meteredNodeLeavesAUnaryPeerThatHasBannedIt() {
    PeerId peer = startMeteredWithUnaryPeer();
    refusesRegistration(peer, "this node is not a bootstrap node: register with one");
    assertThat(node.status().reachable()).isOne();

    refusesRegistration(peer, "banned for a while");
    assertThat(node.status().reachable()).isZero();
    run(60, () -> {});

    assertThat(only(Effect.Dial.class, effects))
        .extracting(Effect.Dial::address)
        .containsOnly(Samples.address(2));
  }

  @Test
  void meteredNodeRegistersAgainToLearnOfALaterBan() {
    startMeteredWithUnaryPeer();

    node.passes(Duration.ofMinutes(5));
    node.fired(new Timer.LinksDue());
    node.fired(new Timer.LinksDue());

    assertThat(only(Effect.Call.class, node.written()))
        .filteredOn(call -> call.request() instanceof Request.Register)
        .hasSize(1);
  }

  @Test
  void meteredNodeCallsNoPeerGoneThatItHasStoppedChecking() {
    start(MembershipConfig.DEFAULT.withMetered(true));
    node.peerDown(link(1));
    assertThat(node.status().network().absent()).hasSize(1);

    link(2);

    assertThat(node.status().network().absent()).isEmpty();
  }
}
