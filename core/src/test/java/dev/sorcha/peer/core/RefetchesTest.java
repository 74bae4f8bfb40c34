package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.has;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.tx;
import static dev.sorcha.peer.core.Samples.txOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A peer without a log announces a transaction only once, so a failed fetch must not be final. */
final class RefetchesTest {

  private static final Transaction SALE = tx("sale");
  private static final Request.Get GET = new Request.Get(SALE.id());

  private record Due(int second, Timer timer) {}

  private final TestNode node = TestNode.alone();
  private final List<Due> timers = new ArrayList<>();
  private final List<Effect> effects = new ArrayList<>();

  /** The seconds at which the node has called for a body. */
  private final List<Integer> calledAt = new ArrayList<>();

  private Consumer<Effect.Call> peers = _ -> {};
  private int second;

  private PeerId announcer(int number, Transaction... bodies) {
    PeerId peer = node.unaryPeerUp(number);
    List.of(bodies).forEach(body -> node.calls(number, new Request.Notify(has(body))));
    return peer;
  }

  /** Lets time pass, and fires only the timers that concern fetching. */
  private void run(int seconds) {
    settle();
    for (int i = 0; i < seconds; i++) {
      second++;
      node.passes(Duration.ofSeconds(1));
      List<Due> due = timers.stream().filter(it -> it.second() <= second).toList();
      timers.removeAll(due);
      due.forEach(it -> node.fired(it.timer()));
      settle();
    }
  }

  private void settle() {
    for (List<Effect> written = node.written(); !written.isEmpty(); written = node.written()) {
      effects.addAll(written);
      for (Effect effect : written) {
        if (effect instanceof Effect.Schedule(var delay, var timer) && isOfFetching(timer)) {
          timers.add(new Due(second + (int) Math.ceilDiv(delay.toMillis(), 1_000), timer));
        } else if (effect instanceof Effect.Call call
            && (call.request() instanceof Request.Get
                || call.request() instanceof Request.Stream)) {
          calledAt.add(second);
          peers.accept(call);
        }
      }
    }
  }

  private static boolean isOfFetching(Timer timer) {
    return timer instanceof Timer.PullExpired
        || timer instanceof Timer.PullsSwept
        || timer instanceof Timer.TransfersDue
        || timer instanceof Timer.RefetchDue;
  }

  private void peersFail(Failure.Kind kind) {
    peers = call -> node.fails(call.to(), call.request(), kind);
  }

  private void peersServe() {
    peers = call -> node.answers(call.to(), new Response.Found(GET, SALE));
  }

  private List<NodeEvent.TransactionsMissed> reports() {
    return Samples.events(NodeEvent.TransactionsMissed.class, effects);
  }

  private List<TxId> missed() {
    return reports().stream().flatMap(it -> it.ids().stream()).toList();
  }

  @Test
  void failedFetchIsRepeatedUntilItSucceeds() {
    peersFail(Failure.Kind.UNREACHABLE);
    announcer(1, SALE);
    run(1);
    peersServe();
    run(1_000);

    assertThat(calledAt).containsExactly(0, 6);
    assertThat(missed()).isEmpty();
  }

  /** The node notices each failure at its next check, a second later. */
  @Test
  void pausesDoubleAndGivingUpIsReported() {
    peersFail(Failure.Kind.BUSY);
    announcer(1, SALE);
    run(60);
    assertThat(calledAt).containsExactly(0, 6, 17, 38);
    assertThat(missed()).isEmpty();

    run(1_000);
    assertThat(calledAt).hasSize(4);
    assertThat(missed()).containsExactly(SALE.id());
    assertThat(timers).isEmpty();
  }

  @Test
  void silenceIsRepeatedAndALateAnswerIsNoLoss() {
    PeerId peer = announcer(1, SALE);
    run(50);
    assertThat(calledAt).hasSize(4);

    node.answers(peer, new Response.Found(GET, SALE));
    run(1_000);
    assertThat(missed()).isEmpty();
  }

  @Test
  void peerThatLacksTheBodyIsNotAskedAgainButTheLossIsReported() {
    peers = call -> node.answers(call.to(), new Response.NotFound(GET));
    announcer(1, SALE);
    run(100);

    assertThat(calledAt).containsExactly(0);
    assertThat(missed()).containsExactly(SALE.id());
  }

  @Test
  void wrongBytesAreNeitherRepeatedNorReported() {
    peers = call -> node.answers(call.to(), new Response.Found(GET, tx("other")));
    announcer(1, SALE);
    run(1_000);

    assertThat(calledAt).containsExactly(0);
    assertThat(missed()).isEmpty();
  }

  @Test
  void anotherAnnouncerMakesARepeatNeedless() {
    peersFail(Failure.Kind.BUSY);
    announcer(1, SALE);
    run(2);
    peersServe();
    announcer(2, SALE);
    run(1_000);

    assertThat(calledAt).containsExactly(0, 2);
    assertThat(missed()).isEmpty();
  }

  @Test
  void peerThatReconcilesIsNotAskedAgain() {
    PeerId peer = node.peerUp(1);
    node.announces(peer, SALE);
    run(1_000);

    assertThat(node.framesTo(peer, effects)).filteredOn(Frame.Get.class::isInstance).hasSize(1);
    assertThat(missed()).isEmpty();
  }

  @Test
  void smallAndLargeBodiesAreRequestedWhenALostRouteReturns() {
    Transaction large = txOf(Frame.MAX_WHOLE + 1);
    peersFail(Failure.Kind.UNREACHABLE);
    announcer(1, SALE, tx("second"), large);
    run(120);
    assertThat(Samples.events(NodeEvent.PeerDown.class, effects)).hasSize(1);
    assertThat(missed()).isEmpty();

    effects.clear();
    peers = _ -> {};
    node.unaryPeerUp(1);
    run(1);
    assertThat(only(Effect.Call.class, effects))
        .extracting(Effect.Call::request)
        .contains(GET, new Request.Stream(large.id(), large.size()));
  }

  @Test
  void peerThatStaysAwayLeavesAGap() {
    peersFail(Failure.Kind.IDENTITY);
    announcer(1, SALE);
    run(590);
    assertThat(missed()).isEmpty();

    run(100);
    assertThat(missed()).containsExactly(SALE.id());
    assertThat(timers).isEmpty();
  }

  @Test
  void bannedPeerLeavesNoGap() {
    PeerId peer = announcer(1, SALE);
    node.happens(new Input.BanAsked(peer, Optional.empty(), "floods", new ReplyTo<>(7)));
    run(1_000);

    assertThat(missed()).isEmpty();
  }

  @Test
  void inventedAnnouncementsCauseOneReportInFiveMinutes() {
    peersFail(Failure.Kind.REFUSED);
    for (int i = 0; i < 30; i++) {
      announcer(1, tx("invented " + i));
      run(10);
    }

    assertThat(reports()).hasSize(1);
  }

  @Test
  void floodOfOnePeerDoesNotDisplaceTheAnnouncementOfAnother() {
    peersFail(Failure.Kind.BUSY);
    PeerId honest = announcer(1, SALE);
    PeerId flooder = node.unaryPeerUp(2);
    for (int page = 0; page < 20; page++) {
      List<Announcement> invented =
          IntStream.range(page * 1_000, (page + 1) * 1_000)
              .mapToObj(number -> new Announcement(Samples.id(number), 100))
              .toList();
      node.unaryPeerUp(2);
      invented.forEach(what -> node.calls(2, new Request.Notify(what)));
      node.passes(Duration.ofMinutes(1));
      node.fails(flooder, new Request.Ping(), Failure.Kind.IDENTITY);
    }
    run(6);

    assertThat(only(Effect.Call.class, effects))
        .filteredOn(call -> call.to().equals(honest) && call.request().equals(GET))
        .hasSize(2);
  }
}
