package dev.sorcha.peer.api.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.ApiSamples;
import dev.sorcha.peer.api.service.admin.PeerState;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeStatus.Presence;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The status of a peer with a long round trip. */
final class SlowPeerTest {

  @ParameterizedTest
  @CsvSource({
    "ANSWERS, 45, 120, online",
    "ANSWERS, 120, 120, slow",
    "ANSWERS, 120, 5, online",
    "SILENT, 120, 120, silent"
  })
  void answeringPeerIsSlowAbove100MillisAfterItsFirstMinute(
      Presence presence, int latencyMillis, int knownSeconds, String status) {
    Optional<Duration> latency = Optional.of(Duration.ofMillis(latencyMillis));
    Optional<Instant> now = Optional.of(Instant.EPOCH.plusSeconds(knownSeconds));
    NodeStatus.PeerView peer =
        new NodeStatus.PeerView(
            ApiSamples.linked().info(),
            "stream out",
            false,
            true,
            "",
            Instant.EPOCH,
            now,
            now,
            latency,
            0,
            "",
            Optional.empty(),
            List.of(),
            new NodeStatus.Signs(presence, Optional.empty(), latency, now),
            0);

    assertThat(PeerJson.status(PeerState.ONLINE, peer)).isEqualTo(status);
  }
}
