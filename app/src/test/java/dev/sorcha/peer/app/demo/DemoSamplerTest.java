package dev.sorcha.peer.app.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeStatus.Presence;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which nodes a demo counts as healthy. */
final class DemoSamplerTest {

  private static final PeerId AWAY = new PeerId("b".repeat(64));

  private static NodeStatus online(List<String> signs, List<NodeStatus.Absent> absent) {
    return new NodeStatus(
        new PeerId("a".repeat(64)),
        NetworkState.ONLINE,
        "",
        NodeStatus.Queue.EMPTY,
        0,
        0,
        new NodeStatus.Network(
            5, 5, 0, signs, Optional.empty(), 0, absent, List.of(), Optional.empty(), 0),
        new NodeStatus.Discovery(
            NodeStatus.Phase.ACTIVE, 1, Optional.empty(), Optional.empty(), Optional.empty()),
        List.of());
  }

  @Test
  void nodeWithoutALivingPeerIsNotHealthy() {
    NodeStatus cut =
        online(
            List.of(),
            List.of(
                new NodeStatus.Absent(
                    new PeerInfo(
                        AWAY, "192.0.2.7", 5001, List.of(), new Capabilities(true, true, 0)),
                    Presence.GONE,
                    Instant.EPOCH,
                    1,
                    Optional.empty())));

    assertThat(DemoSampler.isHealthy(cut, AWAY::equals)).isFalse();
    assertThat(DemoSampler.isHealthy(cut, _ -> false)).as("the peer was killed").isTrue();
  }

  @Test
  void nodeWithSignsOfAPartitionIsNotHealthy() {
    assertThat(DemoSampler.isHealthy(online(List.of(), List.of()), _ -> true)).isTrue();
    assertThat(DemoSampler.isHealthy(online(List.of("links fell silent"), List.of()), _ -> true))
        .isFalse();
  }
}
