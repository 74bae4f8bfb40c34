package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.events;
import static dev.sorcha.peer.core.Samples.has;
import static dev.sorcha.peer.core.Samples.hello;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Limit;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.LookupFor;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Peers at their limits, and a node that is at the limit of a peer. */
final class LimitedPeersTest {

  private static final Duration PAUSE = Duration.ofSeconds(20);

  private final TestNode node = TestNode.alone();

  private static Transaction body(int number) {
    return tx("body " + number);
  }

  private List<Response> responses() {
    return Samples.responses(node.written());
  }

  private List<Request> callsTo(PeerId peer) {
    return only(Effect.Call.class, node.written()).stream()
        .filter(call -> call.to().equals(peer))
        .map(Effect.Call::request)
        .toList();
  }

  @Test
  void refusesCallsAboveTheLimitAndDoesNothingElse() {
    for (int i = 0; i < 1_000; i++) {
      node.calls(1, new Request.Ping());
    }
    assertThat(responses()).hasSize(1_000).allMatch(Response.Pong.class::isInstance);

    Request register = new Request.Register(info(1));
    node.calls(1, register);
    assertThat(responses())
        .containsExactly(new Response.Later(register, Duration.ofMillis(60_500)));
    assertThat(node.status().peers()).isEmpty();
    assertThat(node.status().limitsOf(peer(1))).containsExactly(Limit.REQUESTS);
  }

  @Test
  void refusesRegistrationsAboveTheirLimit() {
    for (int i = 0; i < 61; i++) {
      node.calls(1, new Request.Register(info(1)));
    }
    assertThat(responses().getLast()).isInstanceOf(Response.Later.class);
    node.calls(1, new Request.Ping());
    assertThat(responses()).singleElement().isInstanceOf(Response.Pong.class);
  }

  @Test
  void closesLinksAboveTheLimit() {
    for (int i = 0; i < 60; i++) {
      node.peerDown(node.peerUp(1));
    }
    assertThat(only(Effect.Close.class, node.written())).isEmpty();

    LinkId link = node.dialledBy(1);
    assertThat(node.written()).contains(new Effect.Close(link, CloseReason.FULL));
  }

  @Test
  void tooManyAnnouncementsAreReportedOnlyAfterThePeerHadTimeToServeSome() {
    PeerId peer = node.peerUp(1);
    announceThousands(peer, 0, 6);
    assertThat(node.status().limitsOf(peer)).isEmpty();

    node.passes(Duration.ofSeconds(10));
    announceThousands(peer, 6, 7);
    assertThat(node.status().limitsOf(peer)).containsExactly(Limit.ANNOUNCEMENTS);
  }

  private void announceThousands(PeerId peer, int from, int to) {
    for (int thousand = from; thousand < to; thousand++) {
      node.announces(
          peer,
          IntStream.range(thousand * 1_000, (thousand + 1) * 1_000)
              .mapToObj(LimitedPeersTest::body)
              .toArray(Transaction[]::new));
    }
    node.happens(new Input.BatchEnded());
  }

  @Test
  void meetingALimitIsNoViolation() {
    for (int i = 0; i < 10_000; i++) {
      node.calls(1, new Request.Ping());
    }
    List<Effect> written = node.written();
    assertThat(events(NodeEvent.Offended.class, written)).isEmpty();
    assertThat(events(NodeEvent.Banned.class, written)).isEmpty();
  }

  @Test
  void stopsReadingFromPeerAboveTheLimit() {
    node.happens(new Input.BytesRead(peer(1), 100_000_000));
    assertThat(only(Effect.StopReading.class, node.written())).isEmpty();
    node.happens(new Input.BytesRead(peer(1), 5_000_000));
    assertThat(only(Effect.StopReading.class, node.written()))
        .containsExactly(new Effect.StopReading(peer(1), Duration.ofSeconds(3)));
  }

  /** The control is a node that has asked for the history, and trusts an archive node with it. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void bytesOfALogCountUnlessTheNodeWantsTheHistory(boolean wantsHistory) {
    NodeConfig config = NodeConfig.defaults(info(500));
    TestNode reader =
        new TestNode(config.withHistory(config.history().withWantsFullHistory(wantsHistory)));
    reader.starts(StoredState.EMPTY);
    reader.dialledBy(1);
    PeerInfo plain = info(1);
    var archive = plain.with(plain.capabilities().withArchive(true));
    reader.sends(peer(1), hello(archive));
    reader.happens(new Input.BatchEnded());
    Announcement listed = new Announcement(body(1).id(), 1_000_000);
    var details =
        new PageDetails(1, true, List.of(), Duration.ZERO, List.of(), List.of(), Optional.empty());
    reader.sends(peer(1), new Frame.History.Page(0, List.of(listed), List.of(), 1, 1, details));
    reader.happens(new Input.MissingFound(peer(1), new LookupFor.Page(1), List.of(listed.id())));
    reader.happens(new Input.BatchEnded());

    reader.happens(new Input.BytesRead(peer(1), 100_900_000));

    assertThat(only(Effect.StopReading.class, reader.written())).hasSize(wantsHistory ? 0 : 1);
  }

  @Test
  void savesUnrequestedBodiesUpToTheLimitAndFetchesTheRest() {
    PeerId peer = node.peerUp(1);
    for (int i = 0; i < 105; i++) {
      node.serves(peer, body(i));
    }
    List<Effect> written = node.written();
    assertThat(only(Effect.Save.class, written))
        .filteredOn(save -> save.change() instanceof Change.Keep)
        .hasSize(100);
    assertThat(node.framesTo(peer, written))
        .contains(
            new Frame.Get(
                List.of(
                    body(100).id(),
                    body(101).id(),
                    body(102).id(),
                    body(103).id(),
                    body(104).id())));
  }

  @Test
  void repeatsPostponedNotificationAfterThePause() {
    PeerId peer = node.unaryPeerUp(1);
    Transaction own = body(1);
    node.accepts(own);
    Request notify = new Request.Notify(has(own));
    assertThat(callsTo(peer)).contains(notify);

    node.answers(peer, new Response.Later(notify, PAUSE));
    node.passes(PAUSE.minusSeconds(1));
    node.fired(new Timer.RetryDue());
    assertThat(callsTo(peer)).isEmpty();
    node.passes(Duration.ofSeconds(1));
    node.fired(new Timer.RetryDue());
    assertThat(callsTo(peer)).containsExactly(notify);
  }

  @Test
  void asksPostponingPeerAgainUnlessAnotherHasTheTransaction() {
    Transaction wanted = body(1);
    PeerId busy = node.unaryPeerUp(1);
    node.calls(1, new Request.Notify(has(wanted)));
    Request get = new Request.Get(wanted.id());
    assertThat(callsTo(busy)).contains(get);

    node.answers(busy, new Response.Later(get, PAUSE));
    assertThat(callsTo(busy)).isEmpty();
    node.passes(PAUSE);
    node.fired(new Timer.GossipDue());
    assertThat(callsTo(busy)).containsExactly(get);

    node.answers(busy, new Response.Later(get, PAUSE));
    PeerId other = node.unaryPeerUp(2);
    node.calls(2, new Request.Notify(has(wanted)));
    assertThat(callsTo(other)).contains(get);
  }
}
