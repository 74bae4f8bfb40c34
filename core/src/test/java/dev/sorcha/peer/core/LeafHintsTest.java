package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.members.SampleStatements;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.topics.Envelopes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A hub applies its usual checks and limits to what a leaf hints. */
final class LeafHintsTest {
  private static final PeerId SHIP = peer(2);

  private Envelopes.Parsed parsed = new Envelopes.Parsed(SHIP, "alarms", () -> true);
  private final TestNode hub =
      new TestNode(
          NodeConfig.defaults(info(500))
              .withGossip(GossipConfig.DEFAULT.withLeafBytesPerSecond(10_000)),
          _ -> Optional.of(parsed));

  LeafHintsTest() {
    hub.starts(StoredState.EMPTY);
    hub.happens(
        new Input.StatementsKnown(
            List.of(SampleStatements.leaf(2, SHIP, LeafRights.parse("", "alarms")))));
    hub.happens(new Input.Vouched(SHIP, Roles.LEAF, Duration.ofDays(1), true));
    hub.dialledBy(2);
    hub.sends(SHIP, new Frame.Hello(info(2), "test", Frame.Hello.PROTOCOL, false, true));
    hub.written();
  }

  @Test
  void ownEnvelopeInAGrantedTopicIsSaved() {
    assertThat(savesHintedBody()).isTrue();
  }

  @Test
  void envelopeInAnotherTopicIsNotSaved() {
    parsed = new Envelopes.Parsed(SHIP, "prices", () -> true);
    assertThat(savesHintedBody()).isFalse();
  }

  @Test
  void envelopeWithAWrongSignatureIsNotSaved() {
    parsed = new Envelopes.Parsed(SHIP, "alarms", () -> false);
    assertThat(savesHintedBody()).isFalse();
  }

  @Test
  void hintsGetHalfOfTheRate() {
    assertThat(requestsAfterHints(50)).hasSize(5);
  }

  @Test
  void hintsPassWhileAFloodIsSlowedDown() {
    hub.happens(new Input.LeafFloods(SHIP, 1));
    List<Announcement> flood =
        IntStream.range(100, 105).mapToObj(i -> new Announcement(body(i).id(), 1)).toList();
    hub.sends(SHIP, new Frame.Announce(flood, true));
    assertThat(hub.framesTo(SHIP, hub.written())).contains(new Frame.Get(List.of(body(100).id())));

    assertThat(requestsAfterHints(2)).containsExactly(body(0).id(), body(1).id());
  }

  @Test
  void unansweredRequestLeadsToTheSameHintsAgain() {
    assertThat(requestsAfterHints(1)).hasSize(1);
    for (int second = 0; second < 31; second++) {
      hub.passes(Duration.ofSeconds(1));
      hub.sends(SHIP, new Frame.Ping(second));
    }

    assertThat(hub.framesTo(SHIP, hub.written()))
        .contains(new Frame.History.AskHints(0, Optional.empty()));
  }

  private boolean savesHintedBody() {
    assertThat(requestsAfterHints(1)).hasSize(1);
    hub.serves(SHIP, body(0));
    return hub.written().stream().anyMatch(it -> it instanceof Effect.Save(Change.Keep _));
  }

  private static Transaction body(int number) {
    return Transaction.of(new byte[] {(byte) number});
  }

  private List<TxId> requestsAfterHints(int count) {
    List<Announcement> hints =
        IntStream.range(0, count).mapToObj(i -> new Announcement(body(i).id(), 1)).toList();
    hub.sends(SHIP, new Frame.History.Hints(0, count, List.of(), hints));
    for (Effect effect : hub.written()) {
      if (effect instanceof Effect.FindMissing(var peer, var requester, var ids)) {
        hub.happens(new Input.MissingFound(peer, requester, ids));
      }
    }
    return hub.framesTo(SHIP, hub.written()).stream()
        .flatMap(frame -> frame instanceof Frame.Get(var ids) ? ids.stream() : Stream.empty())
        .toList();
  }
}
