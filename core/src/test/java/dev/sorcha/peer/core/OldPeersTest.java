package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.address;
import static dev.sorcha.peer.core.Samples.events;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which protocol versions a node links to. */
final class OldPeersTest {

  private static final PeerId PEER = peer(1);

  private static Frame.Hello helloOf(int protocol) {
    return new Frame.Hello(info(1), "test", protocol, false, false);
  }

  @ParameterizedTest
  @ValueSource(ints = {Frame.Hello.OLDEST_PROTOCOL, Frame.Hello.PROTOCOL, 99})
  void supportedOrNewerPeerIsLinkedAndItsLogIsRead(int protocol) {
    TestNode node = TestNode.alone();
    node.dialledBy(1);

    node.sends(PEER, helloOf(protocol));

    List<Effect> written = node.written();
    assertThat(events(NodeEvent.PeerUp.class, written)).hasSize(1);
    assertThat(node.framesTo(PEER, written)).anyMatch(Frame.History.Ask.class::isInstance);
  }

  @Test
  void olderPeerGetsOnlyAGoodbyeAndIsNotBlamed() {
    TestNode node = TestNode.alone();
    node.dialledBy(1);
    node.written();

    node.sends(PEER, helloOf(0));
    node.sends(PEER, new Frame.Ping(1));
    node.sends(PEER, helloOf(Frame.Hello.PROTOCOL));
    node.fired(new Timer.HelloExpired(node.linkOf(PEER)));

    List<Effect> written = node.written();
    assertThat(node.framesTo(PEER, written))
        .containsExactly(new Frame.Goodbye(CloseReason.PROTOCOL));
    assertThat(events(NodeEvent.PeerUp.class, written)).isEmpty();
    assertThat(events(NodeEvent.Offended.class, written)).isEmpty();
  }

  @Test
  void olderBootstrapNodeIsNotDialledAgainAtOnce() {
    TestNode node = TestNode.startedWith(StoredState.EMPTY, address(1).toString());
    node.fired(new Timer.BootstrapDue());
    assertThat(only(Effect.Dial.class, node.written())).hasSize(1);
    node.dialled(1);
    node.sends(PEER, helloOf(0));
    node.peerDown(PEER);

    node.passes(Duration.ofMillis(100));
    node.fired(new Timer.DialDue());
    node.fired(new Timer.BootstrapDue());

    assertThat(only(Effect.Dial.class, node.written())).isEmpty();
  }

  @Test
  void logOfAPeerThatReconnectsWithoutAHelloIsNotAwaited() {
    TestNode node = TestNode.alone();
    node.listsLog(node.peerUp(2), List.of());
    node.peerUp(1);
    assertThat(node.status().catchingUp().areLogsRead()).isFalse();
    node.sends(PEER, helloOf(0));

    node.legacyPeerUp(1);

    assertThat(node.status().catchingUp().areLogsRead()).isTrue();
  }

  @Test
  void olderPeerIsShownAsRefusedUntilItIsUpgraded() {
    TestNode node = TestNode.alone();
    node.dialled(1);
    node.sends(PEER, helloOf(0));
    node.peerDown(PEER);
    assertThat(node.status().peers().getFirst().presence().word()).isEqualTo("refused");
    assertThat(node.status().network().active()).isZero();

    node.peerUp(1);
    node.peerDown(PEER);
    assertThat(node.status().peers().getFirst().presence().word()).isNotEqualTo("refused");
  }
}
