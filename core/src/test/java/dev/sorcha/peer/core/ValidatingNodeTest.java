package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.changes;
import static dev.sorcha.peer.core.Samples.events;
import static dev.sorcha.peer.core.Samples.has;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.reports;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.HopState;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Reputation;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A validating node gives peers nothing before its commit. One that does not is the control. */
final class ValidatingNodeTest {

  private static final Transaction BODY = tx("transfer");
  private static final String REASON = "bad signature";

  private TestNode node = started(true);

  private static TestNode started(boolean validates) {
    var started =
        new TestNode(
            NodeConfig.defaults(info(500))
                .withGossip(GossipConfig.DEFAULT.withValidates(validates)));
    started.starts(StoredState.EMPTY);
    return started;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void bodyIsNeitherRelayedNorServedNorReplayedBeforeItsCommit(boolean validates) {
    node = started(validates);
    PeerId other = node.peerUp(2);
    node.sends(other, new Frame.Credit(false, 1 << 20));
    fetches(node.peerUp(1), false);

    assertThat(announcedTo(other).isEmpty()).isEqualTo(validates);
    node.sends(other, new Frame.Get(List.of(BODY.id())));
    assertThat(sentTo(other, Frame.Body.class).isEmpty()).isEqualTo(validates);
    node.dialledBy(3);
    node.saysHello(3);
    assertThat(announcedTo(peer(3)).isEmpty()).isEqualTo(validates);
  }

  @Test
  void validBodyIsRelayedToThePeersThatHaveNotAnnouncedIt() {
    PeerId lacking = node.peerUp(2);
    PeerId informed = node.peerUp(3);
    node.sends(lacking, new Frame.Credit(false, 1 << 20));
    node.sends(informed, new Frame.Credit(false, 1 << 20));
    fetches(node.peerUp(1), false);
    node.announces(informed, BODY);

    node.happens(new Input.Kept(BODY.id()));

    List<Effect> effects = settle();
    assertThat(node.framesTo(lacking, effects)).contains(TestNode.announce(false, BODY));
    assertThat(node.framesTo(informed, effects)).noneMatch(Frame.Announce.class::isInstance);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void bodyThatCouldNotBeSavedIsNotServedFromMemory(boolean validates) {
    node = started(validates);
    PeerId other = node.peerUp(2);
    Change.Keep keep = fetches(node.peerUp(1), false);
    node.happens(new Input.SaveFailed(keep, "disk"));

    node.sends(other, new Frame.Get(List.of(BODY.id())));

    assertThat(sentTo(other, Frame.Body.class).isEmpty()).isEqualTo(validates);
  }

  @Test
  void originGetsTheReasonEachTimeThatItAsksForCustody() {
    PeerId origin = node.peerUp(1);
    node.pruned.add(BODY.id());
    for (int attempt = 0; attempt < 2; attempt++) {
      fetches(origin, true);
      rejects(BODY);
      node.happens(new Input.Flushed());

      assertThat(node.framesTo(origin, settle()))
          .contains(new Frame.Declined(List.of(BODY.id()), DeclineReason.INVALID, REASON))
          .noneMatch(Frame.Stored.class::isInstance);
    }
  }

  @Test
  void originOfALargeBodyGetsTheReason() {
    Transaction film = Pieces.body(17, 1);
    PeerId origin = node.peerUp(1);
    node.sends(origin, TestNode.announce(true, film));
    node.written();
    node.sends(origin, new Frame.Large.Contents(film.id(), Pieces.manifest(film)));
    for (int index = 0; index < Chunk.countOf(film.size()); index++) {
      node.happens(new Input.BatchEnded());
      node.sends(origin, new Frame.Large.Piece(film.id(), index, Pieces.of(film, index)));
      node.happens(new Input.Staged(film.id(), index));
    }

    rejects(film);

    assertThat(sentTo(origin, Frame.Declined.class))
        .containsExactly(new Frame.Declined(List.of(film.id()), DeclineReason.INVALID, REASON));
  }

  @Test
  void rejectedBodyIsNotOfferedAndNotFetchedAgainUntilARetry() {
    PeerId relay = node.peerUp(1);
    fetches(relay, false);
    rejects(BODY);
    assertThat(sentTo(relay, Frame.Declined.class)).isEmpty();
    assertThat(node.offersInRound(node.peerUp(2), List.of(BODY.id()))).isEmpty();
    node.announces(relay, BODY);
    assertThat(sentTo(relay, Frame.Get.class)).isEmpty();
    node.sends(relay, new Frame.Trace.Ask(BODY.id()));
    assertThat(sentTo(relay, Frame.Trace.Told.class))
        .extracting(Frame.Trace.Told::state)
        .containsExactly(HopState.INVALID);

    node.happens(new Input.InvalidRetried());
    node.announces(relay, BODY);

    assertThat(sentTo(relay, Frame.Get.class)).hasSize(1);
  }

  @Test
  void onlyValidBodiesRaiseTheScoreOfTheirSender() {
    PeerId sender = node.peerUp(1);
    for (boolean areValid : List.of(false, true)) {
      for (int i = 0; i < Reputation.ENOUGH; i++) {
        Transaction next = tx(areValid + " " + i);
        node.announces(sender, next);
        node.written();
        node.serves(sender, next);
        if (areValid) {
          node.happens(new Input.Kept(next.id()));
        } else {
          rejects(next);
        }
      }

      assertThat(node.status().peers().getFirst().score() > 0).isEqualTo(areValid);
    }
  }

  @Test
  void importCountsForgeriesAndAnnouncesOnlyWhatItHasStored() {
    Transaction forgery = tx("forgery");
    PeerId old = node.unaryPeerUp(1);
    node.answers(
        old, new Response.Ack(new Request.Notify(has(tx("x"))), true, false, Optional.of(true)));
    node.happens(
        new Input.Imported(List.of(forgery, BODY), peer(9), Optional.empty(), new ReplyTo<>(7)));
    assertThat(notified(settle())).isEmpty();

    rejects(forgery);
    node.happens(new Input.Kept(BODY.id()));

    List<Effect> effects = settle();
    assertThat(notified(effects)).containsExactly(has(BODY));
    assertThat(reports(Report.Imported.class, effects))
        .containsExactly(new Report.Imported(1, 0, 1, Optional.empty(), ""));
  }

  @Test
  void nodeCanStoreOnlyWhileBothItsDiskAndItsValidatorWork() {
    node.happens(new Input.ValidatorChanged(false));
    node.happens(new Input.StorageChanged(false));
    node.happens(new Input.StorageChanged(true));
    assertThat(node.status().catchingUp().condition().cannotStore()).isTrue();

    node.happens(new Input.ValidatorChanged(true));

    assertThat(node.status().catchingUp().condition().cannotStore()).isFalse();
  }

  @Test
  void legacyStreamIsAskedAgainWhenTheValidatorReturns() {
    PeerId old = node.legacyPeerUp(1);
    node.sendsAsLegacy(old, TestNode.announce(false, BODY));
    node.written();
    node.sendsAsLegacy(old, new Frame.Body(BODY.id(), BODY));
    Change.Keep keep = changes(Change.Keep.class, node.written()).getFirst();
    node.happens(new Input.ValidatorChanged(false));
    node.happens(new Input.SaveRefused(keep, Report.Refusal.VALIDATOR_ABSENT, "absent"));
    assertThat(events(NodeEvent.StorageFailed.class, node.written())).isEmpty();

    node.happens(new Input.ValidatorChanged(true));

    assertThat(sentTo(old, Frame.Get.class)).containsExactly(new Frame.Get(List.of(BODY.id())));
  }

  @Test
  void peerWithoutALogIsAskedAgainIfTheQueueWasFull() {
    PeerId old = node.unaryPeerUp(1);
    var get = new Request.Get(BODY.id());
    node.calls(1, new Request.Notify(has(BODY)));
    node.written();
    node.answers(old, new Response.Found(get, BODY));
    Change.Keep keep = changes(Change.Keep.class, node.written()).getFirst();
    node.happens(new Input.SaveRefused(keep, Report.Refusal.QUEUE_FULL, "full"));

    node.fired(new Timer.RefetchDue());
    node.passes(Duration.ofSeconds(5));
    node.fired(new Timer.RefetchDue());

    assertThat(only(Effect.Call.class, node.written()))
        .extracting(Effect.Call::request)
        .contains(get);
  }

  private Change.Keep fetches(PeerId from, boolean wantsCustody) {
    node.sends(from, TestNode.announce(wantsCustody, BODY));
    node.written();
    node.serves(from, BODY);
    return new Change.Keep(BODY, from);
  }

  private void rejects(Transaction body) {
    node.happens(new Input.Dropped(body.id(), body.size(), Optional.of(REASON)));
  }

  /** The effects until the delayed lists have left. */
  private List<Effect> settle() {
    List<Effect> effects = new ArrayList<>(node.written());
    node.passes(Duration.ofSeconds(1));
    node.fired(new Timer.RoundDue());
    effects.addAll(node.written());
    return effects;
  }

  private <F extends Frame> List<F> sentTo(PeerId peer, Class<F> kind) {
    return node.framesTo(peer, settle()).stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  private List<Announcement> announcedTo(PeerId peer) {
    return sentTo(peer, Frame.Announce.class).stream()
        .flatMap(it -> it.entries().stream())
        .toList();
  }

  private static List<Announcement> notified(List<Effect> effects) {
    return only(Effect.Call.class, effects).stream()
        .map(Effect.Call::request)
        .filter(Request.Notify.class::isInstance)
        .map(it -> ((Request.Notify) it).announcement())
        .toList();
  }
}
