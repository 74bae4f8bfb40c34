package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.only;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A node whose peers have no free link. */
final class FullPeersTest {

  private final TestNode node = TestNode.alone();

  private void closesAsFull(PeerId peer) {
    node.sends(peer, new Frame.Goodbye(CloseReason.FULL));
    node.peerDown(peer);
    node.written();
  }

  @Test
  void nodeIsOfflineAndKnowsWhyUntilItGetsALink() {
    closesAsFull(node.dialledUp(1));

    assertThat(node.status().state()).isEqualTo(NetworkState.OFFLINE);
    assertThat(node.status().network().full()).isEqualTo(1);

    node.dialledUp(1);

    assertThat(node.status().network().full()).isZero();
  }

  @Test
  void nodeAsksOnlyForALinkAgain() {
    closesAsFull(node.dialledUp(1));

    node.passes(Duration.ofMinutes(1));
    node.fired(new Timer.DialDue());
    assertThat(only(Effect.Dial.class, node.written())).isEmpty();

    node.passes(Duration.ofMinutes(10));
    node.fired(new Timer.DialDue());
    assertThat(only(Effect.Dial.class, node.written()))
        .extracting(Effect.Dial::transport)
        .containsExactly(Transport.GRPC_STREAM);
  }

  @Test
  void peerThatClosesItsOwnSpareLinkIsNotFull() {
    closesAsFull(node.peerUp(1));

    assertThat(node.status().network().full()).isZero();
  }
}
