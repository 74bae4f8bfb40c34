package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.events;
import static dev.sorcha.peer.core.Samples.has;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Limit;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.guard.LimitsConfig;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.outbox.OutboxConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Submissions for whose copies an application waits. */
final class UrgentTest {

  private final TestNode node =
      new TestNode(
          NodeConfig.defaults(info(500))
              .withLimits(LimitsConfig.DEFAULT.withFlushes(2).withKnownFactor(1)));
  private PeerId peer = TestNode.SELF;

  @BeforeEach
  void connect() {
    node.starts(StoredState.EMPTY);
    peer = node.peerUp(1);
    node.sends(peer, new Frame.Credit(false, 1 << 20));
    node.written();
  }

  private void pushes(boolean urgent, Transaction... bodies) {
    node.sends(
        peer,
        new Frame.Push(
            List.of(bodies).stream()
                .map(body -> new Pushed(body.id(), body, 1, 1, urgent))
                .toList(),
            true));
  }

  private List<Change.Keep> kept() {
    return Samples.changes(Change.Keep.class, node.written());
  }

  private List<List<TxId>> acks() {
    return node.framesTo(peer, node.written()).stream()
        .filter(Frame.Stored.class::isInstance)
        .map(frame -> ((Frame.Stored) frame).ids())
        .toList();
  }

  private void flushed(Transaction... bodies) {
    for (Transaction body : bodies) {
      node.happens(new Input.Kept(body.id(), false, false));
    }
    node.happens(new Input.Flushed());
  }

  @Test
  void urgentBodiesAreFlushedAndAcknowledgedAtOnce() {
    pushes(true, tx("first"));
    assertThat(kept()).containsExactly(new Change.Keep(tx("first"), peer, true));
    flushed(tx("first"));
    assertThat(acks()).containsExactly(List.of(tx("first").id()));

    pushes(true, tx("a"), tx("b"));
    flushed(tx("a"), tx("b"));
    assertThat(acks()).containsExactly(List.of(tx("a").id(), tx("b").id()));
  }

  @Test
  void ordinaryAcksWaitForTheirList() {
    pushes(false, tx("first"));
    assertThat(kept()).containsExactly(new Change.Keep(tx("first"), peer, false));
    flushed(tx("first"));
    assertThat(acks()).hasSize(1);

    pushes(false, tx("second"));
    flushed(tx("second"));
    assertThat(acks()).isEmpty();
  }

  @Test
  void urgentAnnouncementIsFetchedFlushedAndAcknowledged() {
    node.sends(peer, new Frame.Announce(List.of(has(tx("first")), has(tx("second"))), true, true));
    node.written();
    for (Transaction body : List.of(tx("first"), tx("second"))) {
      node.serves(peer, body);
      assertThat(kept()).containsExactly(new Change.Keep(body, peer, true));
      flushed(body);
      assertThat(acks()).containsExactly(List.of(body.id()));
    }
  }

  @Test
  void bodiesAboveTheLimitWaitForTheRegularFlush() {
    for (String name : List.of("1", "2")) {
      pushes(true, tx(name));
      assertThat(kept()).containsExactly(new Change.Keep(tx(name), peer, true));
      flushed(tx(name));
    }
    pushes(true, tx("3"));

    List<Effect> written = node.written();
    assertThat(written).contains(new Effect.Save(new Change.Keep(tx("3"), peer, false)));
    assertThat(events(NodeEvent.Offended.class, written)).isEmpty();
    assertThat(node.status().limitsOf(peer)).containsExactly(Limit.FLUSHES);
  }

  @Test
  void bodiesThatShareAFlushCountOnce() {
    for (int i = 0; i < 10; i++) {
      pushes(true, tx("body " + i));
    }
    assertThat(kept()).hasSize(10).allMatch(Change.Keep::urgent);
  }

  @Test
  void submissionIsUrgentOnlyIfSomebodyWaits() {
    node.happens(new Input.Submitted(tx("awaited"), "", true, new ReplyTo<>(71)));
    node.happens(new Input.Accepted(tx("awaited").id(), 1, true));
    assertThat(pushed()).extracting(Pushed::urgent).containsExactly(true);

    node.accepts(tx("ordinary"));
    assertThat(pushed()).extracting(Pushed::urgent).containsExactly(false);
  }

  @Test
  void busyNodeMarksAnOccasionalPushAsUrgent() {
    List<Boolean> urgent = new ArrayList<>();
    int quarter = OutboxConfig.DEFAULT.maxInFlight() / 4;
    for (int i = 0; i < quarter; i++) {
      node.accepts(tx("number " + i));
      pushed().forEach(push -> urgent.add(push.urgent()));
    }
    assertThat(urgent).hasSize(quarter).endsWith(true).containsOnlyOnce(true);
  }

  private List<Pushed> pushed() {
    return node.framesTo(peer, node.written()).stream()
        .filter(Frame.Push.class::isInstance)
        .flatMap(frame -> ((Frame.Push) frame).entries().stream())
        .toList();
  }

  @Test
  void urgentBodyBeyondCreditIsAnnouncedAsUrgent() {
    Transaction large = Samples.txOf(100_000);
    node.happens(new Input.Submitted(large, "", true, new ReplyTo<>(71)));
    node.happens(new Input.Accepted(large.id(), 1, true));
    assertThat(node.framesTo(peer, node.written()))
        .containsExactly(new Frame.Announce(List.of(has(large)), true, true));
  }
}
