package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node makes of a peer's reports about its disk. */
final class PeerConditionTest {

  private static final NodeCondition CANNOT_STORE = new NodeCondition(true, false, false, false);

  /**
   * The first attempt ends while the peer cannot store, and puts its entry behind a later one. That
   * one would wait for the peer to fetch the first, which it has dropped.
   */
  @Test
  void peerThatCanStoreAgainIsOfferedTheBacklogAtOnceAndInOrder() {
    NodeConfig config = NodeConfig.defaults(Samples.info(500));
    TestNode node = new TestNode(config.withOutbox(config.outbox().withMaxInFlight(1)));
    node.starts(StoredState.EMPTY);
    Transaction first = tx("first");
    node.accepts(first);
    node.accepts(tx("second"));
    node.written();
    PeerId low = node.peerUp(1);
    node.written();
    node.sends(low, new Frame.Condition(CANNOT_STORE));
    node.sends(low, new Frame.Credit(true, Frame.MAX_CREDIT));
    for (long i = 0; i <= config.outbox().attemptTime().toSeconds(); i++) {
      node.passes(Duration.ofSeconds(1));
      node.fired(new Timer.ReannounceDue());
      node.written();
    }

    node.sends(low, new Frame.Condition(NodeCondition.CURRENT));

    assertThat(node.framesTo(low, node.written())).contains(TestNode.announce(true, first));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void recoveryThatAPeerReportsOutlastsItsLinkIfAHalfOpenOneRemains(boolean hasRecovered) {
    TestNode node = TestNode.alone();
    PeerId low = node.peerUp(1);
    PeerId other = node.peerUp(2);
    node.sends(low, new Frame.Condition(CANNOT_STORE));
    node.passes(Duration.ofSeconds(7));
    node.peerUp(1);
    node.sends(low, new Frame.Condition(hasRecovered ? NodeCondition.CURRENT : CANNOT_STORE));
    node.happens(new Input.LinkDown(node.linkOf(low), "connection reset"));

    Transaction own = tx("own");
    node.accepts(own);
    node.written();
    node.sends(other, new Frame.Stored(List.of(own.id())));

    assertThat(node.written().contains(new Effect.Save(new Change.Release(own.id()))))
        .isEqualTo(!hasRecovered);
  }
}
