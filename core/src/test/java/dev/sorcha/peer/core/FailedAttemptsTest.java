package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.BodiesFor;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FailedAttemptsTest {

  /** A peer ignores a transaction that it has asked for in vain, such as a damaged one. */
  @Test
  void retryThatThePeerIgnoresDoesNotDelayLaterSubmissions() {
    NodeConfig config = NodeConfig.defaults(info(500));
    TestNode node = new TestNode(config.withOutbox(config.outbox().withWindow(2, 1 << 20)));
    node.starts(StoredState.EMPTY);
    Transaction stuck = tx("stuck");
    node.accepts(stuck);
    PeerId peer = node.peerUp(1);
    node.sends(peer, new Frame.Credit(true, 1 << 20));
    node.sends(peer, new Frame.Declined(List.of(stuck.id()), DeclineReason.OTHER));
    node.passes(Duration.ofMinutes(1));
    node.fired(new Timer.ReannounceDue());
    assertThat(node.framesTo(peer, node.written())).contains(TestNode.announce(true, stuck));

    Transaction beyondTheWindow = tx("e");
    Stream.of("a", "b", "c", "d").forEach(text -> node.accepts(tx(text)));
    node.accepts(beyondTheWindow);
    node.sends(
        peer, new Frame.Stored(Stream.of("a", "b", "c", "d").map(text -> tx(text).id()).toList()));

    assertThat(only(Effect.LoadBodies.class, node.written()))
        .containsExactly(
            new Effect.LoadBodies(List.of(beyondTheWindow.id()), new BodiesFor.Offers()));
  }
}
