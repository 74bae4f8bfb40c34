package dev.sorcha.peer.core.link;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.address;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class LinksTest {

  private static final PeerId A = peer(1);

  private final Links links =
      new Links(LinkConfig.DEFAULT, peer(500), LeafLinks.NONE, new SplittableRandom(1));
  private Effects out = new Effects(links);
  private Instant now = START;

  private List<Effect> written() {
    List<Effect> written = out.written();
    out = new Effects(links);
    return written;
  }

  private LinkId up(int number, PeerId peer, Direction direction) {
    LinkId link = new LinkId(number);
    links.onLinkUp(
        new Input.LinkUp(
            link,
            peer,
            "198.51.100.1",
            direction,
            direction == Direction.OUTBOUND ? Optional.of(address(number)) : Optional.empty()),
        info(500),
        now,
        out);
    return link;
  }

  private void fails(PeerId peer, Failure.Kind kind, LinkOutcome outcome) {
    assertThat(links.onCallFailed(peer, new Failure(kind, ""))).isEqualTo(outcome);
  }

  @Test
  void sendsOnlyHelloBeforePeersHello() {
    LinkId link = up(1, A, Direction.OUTBOUND);
    assertThat(written())
        .containsExactly(
            new Effect.Send(
                link,
                Dialect.OURS,
                new Frame.Hello(info(500), "sorcha-peer", Frame.Hello.PROTOCOL, true, false)),
            new Effect.Schedule(LinkConfig.DEFAULT.helloTimeout(), new Timer.HelloExpired(link)));
    assertThat(links.route(A)).isEqualTo(new Router.Route.None());
    assertThat(links.onHello(link, false, out)).isEqualTo(LinkOutcome.UP);
    assertThat(links.route(A)).isEqualTo(new Router.Route.Stream(link, Dialect.OURS));
    assertThat(links.pathOf(A)).isEqualTo("stream out");
  }

  @Test
  void originalMessageOrSilenceMeansLegacyDialect() {
    LinkId link = up(1, A, Direction.INBOUND);
    assertThat(links.onOtherFrame(link, false, out)).isEqualTo(LinkOutcome.UP);
    assertThat(links.onHelloExpired(link, out)).isEqualTo(LinkOutcome.UNCHANGED);
    LinkId silent = up(2, peer(2), Direction.INBOUND);
    assertThat(links.onHelloExpired(silent, out)).isEqualTo(LinkOutcome.UP);
    assertThat(links.route(peer(2))).isEqualTo(new Router.Route.Stream(silent, Dialect.LEGACY));
  }

  @Test
  void peerIsEngagedUntilItsLastLinkEnds() {
    LinkId first = up(1, A, Direction.INBOUND);
    LinkId second = up(2, A, Direction.INBOUND);

    links.onLinkDown(first, now, out);
    assertThat(links.isEngaged(A)).isTrue();
    links.onLinkDown(second, now, out);
    assertThat(links.isEngaged(A)).isFalse();
  }

  @Test
  void fifthLinkOfOnePeerIsClosed() {
    for (int i = 1; i <= 4; i++) {
      up(i, A, Direction.INBOUND);
    }
    written();
    LinkId fifth = up(5, A, Direction.INBOUND);
    assertThat(written()).contains(new Effect.Close(fifth, CloseReason.FULL));
  }

  @Test
  void lateHelloUpgradesLink() {
    LinkId link = up(1, A, Direction.INBOUND);
    links.onHelloExpired(link, out);
    assertThat(links.onHello(link, false, out)).isEqualTo(LinkOutcome.UNCHANGED);
    assertThat(links.streams().speaksOurs(A)).isTrue();
  }

  @Test
  void earlyFramesAreViolationsAndTooManyHellosAreNot() {
    LinkId link = up(1, A, Direction.INBOUND);
    assertThat(links.onOtherFrame(link, true, out)).isEqualTo(LinkOutcome.VIOLATION);
    links.onHello(link, false, out);
    assertThat(links.onOtherFrame(link, true, out)).isEqualTo(LinkOutcome.UNCHANGED);
    // A peer that has found its address sends another hello.
    for (int i = 0; i < 4; i++) {
      assertThat(links.streams().takesHello(link)).isTrue();
      assertThat(links.onHello(link, false, out)).isEqualTo(LinkOutcome.UNCHANGED);
    }
    assertThat(links.streams().takesHello(link)).isFalse();
  }

  @Test
  void closesLinkToItselfWithoutHello() {
    LinkId link = up(1, peer(500), Direction.INBOUND);
    assertThat(written()).containsExactly(new Effect.Close(link, CloseReason.SELF));
    assertThat(links.onHelloExpired(link, out)).isEqualTo(LinkOutcome.UNCHANGED);
  }

  @Test
  void boundsOnlyInboundLinks() {
    for (int i = 1; i <= 64; i++) {
      assertThat(links.onHello(up(i, peer(i), Direction.INBOUND), false, out))
          .isEqualTo(LinkOutcome.UP);
    }
    assertThat(links.onHello(up(65, peer(65), Direction.INBOUND), false, out))
        .isEqualTo(LinkOutcome.FULL);
    assertThat(links.onHello(up(66, peer(66), Direction.OUTBOUND), false, out))
        .isEqualTo(LinkOutcome.UP);
    links.streams().close(new LinkId(65), CloseReason.FULL, out);
    links.onLinkDown(new LinkId(65), START, out);
    links.onLinkDown(new LinkId(1), START, out);
    assertThat(links.onHello(up(67, peer(67), Direction.INBOUND), false, out))
        .isEqualTo(LinkOutcome.UP);
  }

  @Test
  void sendsGoodbyeOnlyToPeersThatUnderstandIt() {
    LinkId ours = up(1, A, Direction.INBOUND);
    LinkId seed = up(2, peer(2), Direction.INBOUND);
    links.onHello(ours, false, out);
    links.onHelloExpired(seed, out);
    written();
    links.streams().closeAll(CloseReason.SHUTDOWN, out);
    links.streams().closeAll(CloseReason.SHUTDOWN, out);
    assertThat(written())
        .containsExactly(
            new Effect.Send(ours, Dialect.OURS, new Frame.Goodbye(CloseReason.SHUTDOWN)),
            new Effect.Close(ours, CloseReason.SHUTDOWN),
            new Effect.Close(seed, CloseReason.SHUTDOWN));
  }

  @Test
  void disconnectedPeerIsReportedDownOnce() {
    LinkId link = up(1, A, Direction.INBOUND);
    links.onHello(link, false, out);
    assertThat(links.cutOff(A, CloseReason.BANNED, out)).isEqualTo(LinkOutcome.DOWN);
    assertThat(links.cutOff(A, CloseReason.BANNED, out)).isEqualTo(LinkOutcome.UNCHANGED);
    assertThat(links.onLinkDown(link, START, out)).isEqualTo(LinkOutcome.UNCHANGED);
  }

  @Test
  void redialWithinSecondsRenewsThePeerAlthoughThisEndHasNotNoticedTheCut() {
    LinkId cut = up(1, A, Direction.INBOUND);
    links.onHello(cut, false, out);
    now = now.plusSeconds(6);
    LinkId anew = up(2, A, Direction.INBOUND);

    assertThat(links.onHello(anew, false, out)).isEqualTo(LinkOutcome.RENEWED);
    assertThat(links.route(A)).isEqualTo(new Router.Route.Stream(anew, Dialect.OURS));
    assertThat(links.onLinkDown(cut, now, out)).isEqualTo(LinkOutcome.UNCHANGED);
  }

  @Test
  void anotherReadyLinkBecomesPrimary() {
    LinkId first = up(1, A, Direction.INBOUND);
    LinkId second = up(2, A, Direction.INBOUND);
    links.onHello(first, false, out);
    links.onHello(second, false, out);
    assertThat(links.onLinkDown(second, START, out)).isEqualTo(LinkOutcome.UNCHANGED);
    assertThat(links.route(A)).isEqualTo(new Router.Route.Stream(first, Dialect.OURS));
    assertThat(links.onLinkDown(first, START, out)).isEqualTo(LinkOutcome.DOWN);
  }

  @Test
  void closingLinkSparesNewOne() {
    // By the smaller id, so it would stay.
    LinkId old = up(1, A, Direction.INBOUND);
    links.onHello(old, false, out);
    links.streams().close(old, CloseReason.FULL, out);
    staysInsteadOf(old, LinkOutcome.RENEWED);
  }

  @Test
  void linkClosedByPeerSparesNewOne() {
    LinkId old = up(1, A, Direction.INBOUND);
    links.onHello(old, false, out);
    links.streams().onGoodbye(old);
    staysInsteadOf(old, LinkOutcome.UNCHANGED);
  }

  /** Checks the outcome when this node's own dial opens another link. */
  private void staysInsteadOf(LinkId old, LinkOutcome outcome) {
    LinkId own = up(2, A, Direction.OUTBOUND);
    written();
    assertThat(links.onHello(own, false, out)).isEqualTo(outcome);
    assertThat(written()).isEmpty();
    assertThat(links.route(A)).isEqualTo(new Router.Route.Stream(own, Dialect.OURS));
    assertThat(links.onLinkDown(old, START, out)).isEqualTo(LinkOutcome.UNCHANGED);
    assertThat(links.route(A)).isEqualTo(new Router.Route.Stream(own, Dialect.OURS));
  }

  @Test
  void evictedPeerNeedsRoomToReturn() {
    for (int i = 1; i <= 64; i++) {
      links.onHello(up(i, peer(i), Direction.INBOUND), false, out);
    }
    links.onHello(up(65, peer(65), Direction.INBOUND), true, out);
    PeerId gone =
        only(Effect.Close.class, written()).stream()
            .map(close -> links.streams().peerOf(close.link()).orElseThrow())
            .findFirst()
            .orElseThrow();
    // The old link has not gone down.
    assertThat(links.onHello(up(66, gone, Direction.INBOUND), false, out))
        .isEqualTo(LinkOutcome.FULL);
  }

  @Test
  void usedNewLinkBecomesPrimary() {
    // By the smaller id, so it would stay.
    PeerId large = peer(900);
    LinkId old = up(1, large, Direction.OUTBOUND);
    links.onHello(old, false, out);
    now = now.plusSeconds(60);
    LinkId anew = up(2, large, Direction.INBOUND);
    assertThat(links.onHello(anew, false, out)).isEqualTo(LinkOutcome.UNCHANGED);
    assertThat(links.route(large)).isEqualTo(new Router.Route.Stream(old, Dialect.OURS));
    assertThat(links.streams().onUsed(anew, out)).isEqualTo(LinkOutcome.RENEWED);
    assertThat(links.streams().onUsed(anew, out)).isEqualTo(LinkOutcome.UNCHANGED);
    assertThat(links.route(large)).isEqualTo(new Router.Route.Stream(anew, Dialect.OURS));
    assertThat(links.onLinkDown(old, now, out)).isEqualTo(LinkOutcome.UNCHANGED);
  }

  @Test
  void unusedNewLinkRenewsThePeerWhenTheLostOneEnds() {
    PeerId large = peer(900);
    LinkId old = up(1, large, Direction.OUTBOUND);
    links.onHello(old, false, out);
    now = now.plusSeconds(60);
    LinkId anew = up(2, large, Direction.INBOUND);
    links.onHello(anew, false, out);

    assertThat(links.onLinkDown(old, now, out)).isEqualTo(LinkOutcome.RENEWED);
    assertThat(links.route(large)).isEqualTo(new Router.Route.Stream(anew, Dialect.OURS));
    assertThat(links.streams().onUsed(anew, out)).isEqualTo(LinkOutcome.UNCHANGED);
  }

  @Test
  void acceptsPeerThatReconnectsRepeatedly() {
    for (int i = 1; i <= 9; i++) {
      LinkId anew = up(i, A, Direction.INBOUND);
      assertThat(links.onHello(anew, true, out)).isNotEqualTo(LinkOutcome.FULL);
      assertThat(links.route(A)).isEqualTo(new Router.Route.Stream(anew, Dialect.OURS));
      now = now.plusSeconds(30);
    }
  }

  @Test
  void streamReplacesUnaryRoute() {
    assertThat(links.addUnary(A, address(1), Transport.GRPC)).isEqualTo(LinkOutcome.UP);
    assertThat(links.addUnary(A, address(1), Transport.GRPC)).isEqualTo(LinkOutcome.UNCHANGED);
    assertThat(links.route(A)).isEqualTo(new Router.Route.Unary(address(1), Transport.GRPC));
    LinkId link = up(1, A, Direction.INBOUND);
    assertThat(links.onHello(link, false, out)).isEqualTo(LinkOutcome.REROUTED);
    assertThat(links.addUnary(A, address(1), Transport.GRPC)).isEqualTo(LinkOutcome.UNCHANGED);
    assertThat(links.reachable()).containsExactly(A);
    fails(A, Failure.Kind.IDENTITY, LinkOutcome.UNCHANGED);
  }

  @Test
  void threeTimeoutsEndUnaryRoute() {
    links.addUnary(A, address(1), Transport.GRPC);
    fails(A, Failure.Kind.TIMED_OUT, LinkOutcome.UNCHANGED);
    fails(A, Failure.Kind.UNREACHABLE, LinkOutcome.UNCHANGED);
    links.onAnswered(A, new Request.Ping(), out);
    fails(A, Failure.Kind.TIMED_OUT, LinkOutcome.UNCHANGED);
    fails(A, Failure.Kind.BUSY, LinkOutcome.UNCHANGED);
    fails(A, Failure.Kind.TIMED_OUT, LinkOutcome.UNCHANGED);
    fails(A, Failure.Kind.MALFORMED, LinkOutcome.DOWN);
    fails(A, Failure.Kind.TIMED_OUT, LinkOutcome.UNCHANGED);
  }

  @Test
  void unimplementedCallsEndUnaryRoute() {
    links.addUnary(A, address(1), Transport.GRPC);
    fails(A, Failure.Kind.UNIMPLEMENTED, LinkOutcome.UNCHANGED);
    fails(A, Failure.Kind.UNIMPLEMENTED, LinkOutcome.UNCHANGED);
    fails(A, Failure.Kind.UNIMPLEMENTED, LinkOutcome.DOWN);
  }

  @Test
  void allowsOneDialPerAddress() {
    links.dial(address(1), Optional.of(A), START, out);
    links.dial(address(1), Optional.empty(), START, out);
    assertThat(written()).containsExactly(new Effect.Dial(address(1), Optional.of(A)));
    assertThat(links.isEngaged(A)).isTrue();
    assertThat(links.isEngaged(address(1))).isTrue();
    links
        .dials()
        .onFailed(
            new Input.DialFailed(
                address(1), Optional.empty(), new Failure(Failure.Kind.NOT_LISTENING, "")),
            START,
            out);
    assertThat(links.isEngaged(A)).isFalse();
    links.dial(address(1), Optional.empty(), START, out);
    assertThat(written()).hasSize(1);
  }

  @Test
  void limitsDialsInLargeNetwork() {
    assertThat(links.dials().wanted(true, 0)).isEqualTo(8);
    assertThat(links.dials().wanted(false, 0)).isEqualTo(8);
    for (int i = 1; i <= 5; i++) {
      links.onHello(up(i, peer(i), Direction.OUTBOUND), false, out);
    }
    links.dial(address(9), Optional.empty(), START, out);
    assertThat(links.dials().wanted(false, links.dialledAddresses().size())).isEqualTo(2);
  }

  /**
   * Two nodes dial each other, and everything between them, hellos and ends, arrives in every
   * possible order.
   */
  @Test
  @Tag("system")
  void crossingDialsLeaveOneLinkAtBothEnds() {
    assertThat(runs(Integer.MAX_VALUE, true, false)).isLessThan(50_000);
    // Three streams have too many orders, so this covers only the first ones.
    runs(10_000, true, true);
    runs(10_000, true, true, false);
    runs(10_000, true, false, false);
  }

  /**
   * The same, but one node evicts the link for another peer at any moment. If that happens before
   * the other link was closed as a duplicate, the other link stays.
   */
  @Test
  void evictedCrossingLinkLeavesOtherOne() {
    SplittableRandom random = new SplittableRandom(1);
    int stayed = 0;
    for (int run = 0; run < 5_000; run++) {
      Pair pair = new Pair(new boolean[] {true, false});
      pair.makesRoom(new LinkId(random.nextInt(2)));
      List<Integer> choices = new ArrayList<>();
      pair.runAll(open -> draw(choices, random.nextInt(open)));
      assertThat(pair.large.route(peer(1))).as("%s", choices).isEqualTo(pair.small.route(peer(2)));
      if (pair.otherStays) {
        stayed++;
        assertThat(pair.small.route(peer(2)))
            .as("%s", choices)
            .isInstanceOf(Router.Route.Stream.class);
      }
    }
    assertThat(stayed).isGreaterThan(100);
  }

  private static int draw(List<Integer> choices, int drawn) {
    choices.add(drawn);
    return drawn;
  }

  private static int runs(int max, boolean... dialledBySmall) {
    List<Integer> choices = new ArrayList<>();
    int runs = 0;
    do {
      new Pair(dialledBySmall).run(choices);
      runs++;
    } while (next(choices) && runs < max);
    return runs;
  }

  /** Counts up the last choice that has an alternative; false when all were tried. */
  private static boolean next(List<Integer> choices) {
    while (!choices.isEmpty()) {
      int last = choices.removeLast();
      if (last % 100 + 1 < last / 100) {
        choices.add(last + 1);
        return true;
      }
    }
    return false;
  }

  /**
   * Two link state machines and the streams between them. Every stream keeps its order in each
   * direction.
   */
  private static final class Pair {
    final Links small =
        new Links(LinkConfig.DEFAULT, peer(1), LeafLinks.NONE, new SplittableRandom(1));
    final Links large =
        new Links(LinkConfig.DEFAULT, peer(2), LeafLinks.NONE, new SplittableRandom(1));
    final Map<String, Queue<Runnable>> ways = new LinkedHashMap<>();
    final boolean[] dialledBySmall;

    /** Whether a link was evicted while the other one was open. */
    boolean otherStays;

    private boolean hasDuplicate;

    Pair(boolean[] dialledBySmall) {
      this.dialledBySmall = dialledBySmall;
      for (int i = 0; i < dialledBySmall.length; i++) {
        LinkId link = new LinkId(i);
        for (boolean atSmall : List.of(true, false)) {
          boolean dialler = dialledBySmall[i] == atSmall;
          way(link, atSmall)
              .add(() ->
                  act(
                      atSmall,
                      (links, out) ->
                          links.onLinkUp(
                              new Input.LinkUp(
                                  link,
                                  peer(atSmall ? 2 : 1),
                                  "198.51.100.1",
                                  dialler ? Direction.OUTBOUND : Direction.INBOUND,
                                  Optional.empty()),
                              info(atSmall ? 1 : 2),
                              START,
                              out)));
        }
      }
    }

    /**
     * Has the end that did not dial this link evict it at some time, if the link is ready by then.
     */
    void makesRoom(LinkId link) {
      boolean atSmall = !dialledBySmall[(int) link.value()];
      ways.put(
          "room",
          new ArrayDeque<>(
              List.of(() ->
                  act(
                      atSmall,
                      (links, out) -> {
                        if (links.streams().find(link).filter(Link::isReady).isPresent()) {
                          otherStays = !hasDuplicate;
                          links.streams().close(link, CloseReason.FULL, out);
                        }
                      }))));
    }

    interface Act {
      void on(Links links, Effects out);
    }

    /** The messages in flight to one end of a stream. */
    Queue<Runnable> way(LinkId link, boolean toSmall) {
      return ways.computeIfAbsent(link.value() + (toSmall ? "s" : "l"), any -> new ArrayDeque<>());
    }

    void act(boolean atSmall, Act act) {
      Links links = atSmall ? small : large;
      Effects out = new Effects(links);
      act.on(links, out);
      for (Effect effect : out.written()) {
        switch (effect) {
          case Effect.Send(var link, var dialect, var frame, _) -> {
            if (frame instanceof Frame.Hello) {
              way(link, !atSmall)
                  .add(
                      () -> act(!atSmall, (other, written) -> other.onHello(link, false, written)));
            } else if (frame instanceof Frame.Goodbye) {
              way(link, !atSmall)
                  .add(() -> act(!atSmall, (other, written) -> other.streams().onGoodbye(link)));
            }
          }
          case Effect.Close(var link, var reason) -> {
            hasDuplicate |= reason == CloseReason.DUPLICATE;
            way(link, !atSmall)
                .add(() ->
                    act(!atSmall, (other, written) -> other.onLinkDown(link, START, written)));
            way(link, atSmall)
                .add(() -> act(atSmall, (own, written) -> own.onLinkDown(link, START, written)));
          }
          default -> {}
        }
      }
    }

    /** Delivers all messages. The function chooses the next one among those that may come next. */
    void runAll(IntUnaryOperator choice) {
      while (true) {
        List<Queue<Runnable>> open = ways.values().stream().filter(way -> !way.isEmpty()).toList();
        if (open.isEmpty()) {
          break;
        }
        open.get(choice.applyAsInt(open.size())).remove().run();
      }
    }

    void run(List<Integer> choices) {
      Iterator<Integer> before = List.copyOf(choices).iterator();
      runAll(open -> {
        if (!before.hasNext()) {
          choices.add(open * 100);
          return 0;
        }
        return before.next() % 100;
      });
      assertThat(small.route(peer(2))).as("%s", choices).isInstanceOf(Router.Route.Stream.class);
      assertThat(large.route(peer(1))).as("%s", choices).isEqualTo(small.route(peer(2)));
    }
  }
}
