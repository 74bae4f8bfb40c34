package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node makes of a peer's reports about its disk. */
final class PeerConditionTest {

  private static final NodeCondition CANNOT_STORE = new NodeCondition(true, false, false, false);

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
