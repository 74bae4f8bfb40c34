package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.members.SampleStatements;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How a leaf learns of a hub that was missing from the first peer list that it got. */
final class HubDiscoveryTest {
  private static final Frame ASK = new Frame.AskPeers(Frame.MAX_PEERS);

  @Test
  void leafIsToldOfAHubThatReturnsByDiallingIn() {
    TestNode hub = TestNode.alone();
    PeerId second = hub.dialledUp(1);
    hub.peerDown(second);
    hub.passes(Duration.ofSeconds(1));
    hub.fails(second, new Request.Ping(), Failure.Kind.NOT_LISTENING);
    hub.happens(
        new Input.StatementsKnown(List.of(SampleStatements.leaf(1, peer(2), LeafRights.NONE))));
    hub.happens(new Input.Vouched(peer(2), Roles.LEAF, Duration.ofDays(1), true));
    PeerId leaf = hub.peerUp(2);
    hub.sends(leaf, ASK);
    assertThat(hub.framesTo(leaf, hub.written())).contains(new Frame.Peers(List.of(), 1));

    hub.peerUp(1);
    hub.fired(new Timer.NewsDue());

    assertThat(hub.framesTo(leaf, hub.written())).contains(new Frame.Peers(List.of(info(1)), 1));
  }

  @Test
  void leafAsksAgainOnlyWhileItLacksASecondHubThatTheMemberListOffers() {
    TestNode leaf = leafWithOneHub();
    assertThat(nextRound(leaf)).doesNotContain(ASK);

    admit(leaf, 2);
    admit(leaf, 3);
    assertThat(nextRound(leaf)).contains(ASK);

    leaf.sends(peer(1), new Frame.Peers(List.of(info(2)), 1));
    assertThat(nextRound(leaf)).doesNotContain(ASK);
  }

  @Test
  void refreshAsksAHubThatSendsNews() {
    TestNode leaf = leafWithOneHub();

    leaf.happens(new Input.RefreshAsked(Optional.empty(), new ReplyTo<>(1)));

    assertThat(leaf.framesTo(peer(1), leaf.written())).contains(ASK);
  }

  private static TestNode leafWithOneHub() {
    NodeConfig config = NodeConfig.defaults(info(500));
    TestNode leaf = new TestNode(config.withMembership(config.membership().withIsLeaf(true)));
    leaf.starts(StoredState.EMPTY);
    leaf.happens(
        new Input.StatementsKnown(
            List.of(SampleStatements.leaf(9, TestNode.SELF, LeafRights.NONE))));
    admit(leaf, 1);
    leaf.sends(leaf.dialledUp(1), new Frame.Peers(List.of(), 0));
    return leaf;
  }

  private static void admit(TestNode node, int hub) {
    node.happens(
        new Input.StatementsKnown(
            List.of(SampleStatements.admission(hub, peer(hub), peer(hub), "hub-" + hub))));
  }

  private static List<Frame> nextRound(TestNode leaf) {
    leaf.passes(Duration.ofHours(1));
    leaf.fired(new Timer.DiscoveryDue());
    return leaf.framesTo(peer(1), leaf.written());
  }
}
