package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Pruned bodies that an application wants to read. */
final class RefillTest {

  private static final Transaction ONE = tx("one");
  private static final TxId ID = ONE.id();
  private static final Frame GET = new Frame.Get(List.of(ID));

  private final TestNode node = new TestNode(NodeConfig.defaults(info(500)));

  private List<PeerId> linked(int peers) {
    node.starts(StoredState.EMPTY);
    List<PeerId> linked = new ArrayList<>();
    for (int i = 1; i <= peers; i++) {
      linked.add(node.peerUp(i));
    }
    node.written();
    return linked;
  }

  private void asks() {
    node.happens(new Input.RefillAsked(ID, new ReplyTo<>(7)));
  }

  private PeerId asked(List<PeerId> linked) {
    List<Effect> written = node.written();
    List<PeerId> asked =
        linked.stream().filter(peer -> node.framesTo(peer, written).contains(GET)).toList();
    assertThat(asked).hasSize(1);
    return asked.getFirst();
  }

  private List<Report.Refilled> told(List<Effect> written) {
    return Samples.reports(Report.Refilled.class, written);
  }

  @Test
  void returnsBodyOfPeerWithoutStoringIt() {
    List<PeerId> linked = linked(3);
    asks();
    PeerId first = asked(linked);
    node.sends(first, new Frame.Body(ID, ONE));
    List<Effect> written = node.written();
    assertThat(told(written)).containsExactly(new Report.Refilled(ID, Optional.of(ONE)));
    assertThat(only(Effect.Save.class, written)).isEmpty();
  }

  @Test
  void asksNextPeerAfterRefusalOrSilence() {
    List<PeerId> linked = linked(3);
    asks();
    PeerId first = asked(linked);
    node.sends(first, new Frame.NotFound(List.of(ID)));
    PeerId second = asked(linked);
    node.passes(Duration.ofSeconds(5));
    node.fired(new Timer.RefillExpired(1, second));
    PeerId third = asked(linked);
    assertThat(List.of(first, second, third)).doesNotHaveDuplicates();
    // Too late: the next peer has been asked.
    node.fired(new Timer.RefillExpired(1, second));
    node.sends(third, new Frame.NotFound(List.of(ID)));
    assertThat(told(node.written())).containsExactly(new Report.Refilled(ID, Optional.empty()));
  }

  @Test
  void reportsWrongBytesAndAsksNextPeer() {
    List<PeerId> linked = linked(2);
    asks();
    PeerId first = asked(linked);
    node.sends(first, new Frame.Body(ID, tx("forged")));
    List<Effect> written = node.written();
    assertThat(told(written)).isEmpty();
    assertThat(Samples.events(NodeEvent.Offended.class, written)).hasSize(1);
    PeerId second = linked.get(1 - linked.indexOf(first));
    assertThat(node.framesTo(second, written)).contains(GET);
    node.sends(second, new Frame.Body(ID, ONE));
    assertThat(told(node.written())).containsExactly(new Report.Refilled(ID, Optional.of(ONE)));
  }

  @Test
  void lateBodyOfASlowPeerStillReachesTheReader() {
    List<PeerId> linked = linked(2);
    asks();
    PeerId slow = asked(linked);
    node.fired(new Timer.RefillExpired(1, slow));

    node.sends(slow, new Frame.Body(ID, ONE));

    assertThat(told(node.written())).containsExactly(new Report.Refilled(ID, Optional.of(ONE)));
  }

  @Test
  void bodyThatArrivesAfterTheReaderHasGivenUpIsNotTakenForANewTransaction() {
    List<PeerId> linked = linked(1);
    asks();
    PeerId slow = asked(linked);
    node.fired(new Timer.RefillExpired(1, slow));

    node.sends(slow, new Frame.Body(ID, ONE));

    List<Effect> written = node.written();
    assertThat(only(Effect.Save.class, written)).isEmpty();
    assertThat(node.framesTo(slow, written)).doesNotContain(GET);
  }

  @Test
  void bodyThatGossipAwaitsIsStoredAlthoughAReaderAskedForItToo() {
    PeerId slow = linked(1).getFirst();
    asks();
    node.announces(slow, ONE);
    node.fired(new Timer.RefillExpired(1, slow));
    node.written();

    node.serves(slow, ONE);

    assertThat(only(Effect.Save.class, node.written())).hasSize(1);
  }

  @Test
  void readerSharesTheRequestOfGossip() {
    PeerId slow = linked(1).getFirst();
    node.announces(slow, ONE);
    assertThat(node.framesTo(slow, node.written())).contains(GET);
    asks();

    node.serves(slow, ONE);

    List<Effect> written = node.written();
    assertThat(node.framesTo(slow, written)).doesNotContain(GET);
    assertThat(told(written)).containsExactly(new Report.Refilled(ID, Optional.of(ONE)));
    assertThat(only(Effect.Save.class, written)).hasSize(1);
  }

  @Test
  void bodyThatIsBeingSavedIsNotRequestedAgain() {
    PeerId peer = linked(1).getFirst();
    node.announces(peer, ONE);
    node.written();
    node.sends(peer, new Frame.Body(ID, ONE));

    asks();

    List<Effect> written = node.written();
    assertThat(node.framesTo(peer, written)).doesNotContain(GET);
    assertThat(told(written)).containsExactly(new Report.Refilled(ID, Optional.of(ONE)));
  }

  @Test
  void readerThatPollsPutsOneCopyOnASlowLine() {
    PeerId slow = linked(1).getFirst();
    for (int poll = 1; poll <= 10; poll++) {
      asks();
      node.passes(Duration.ofSeconds(5));
      node.happens(new Input.BytesRead(slow, 20_000));
      node.fired(new Timer.RefillExpired(poll, slow));
    }
    asks();
    assertThat(node.framesTo(slow, node.written())).containsOnlyOnce(GET);

    node.serves(slow, ONE);

    assertThat(told(node.written())).containsExactly(new Report.Refilled(ID, Optional.of(ONE)));
  }

  @Test
  void requestIsRepeatedOnASilentLineAndOnANewLink() {
    List<PeerId> linked = linked(1);
    asks();
    PeerId peer = asked(linked);
    node.fired(new Timer.RefillExpired(1, peer));
    asks();
    assertThat(asked(linked)).isEqualTo(peer);

    node.peerDown(peer);
    node.peerUp(1);
    node.happens(new Input.BytesRead(peer, 20_000));
    asks();

    assertThat(asked(linked)).isEqualTo(peer);
  }

  @Test
  void failsWithoutPeers() {
    linked(0);
    asks();
    assertThat(told(node.written())).containsExactly(new Report.Refilled(ID, Optional.empty()));
  }

  @Test
  void limitsConcurrentRequestsTo64() {
    linked(1);
    for (int i = 0; i < 65; i++) {
      asks();
    }
    assertThat(told(node.written())).hasSize(1);
  }

  /** A body from a peer that was not asked counts as unrequested. */
  @Test
  void ignoresBodyFromAnotherPeer() {
    List<PeerId> linked = linked(2);
    asks();
    PeerId first = asked(linked);
    PeerId other = linked.get(1 - linked.indexOf(first));
    node.sends(other, new Frame.Body(ID, ONE));
    assertThat(told(node.written())).isEmpty();
  }
}
