package dev.sorcha.peer.net.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.wire.discovery.PeerStatus;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The fields of the original services' responses. */
final class OriginalMessagesTest {

  private final OriginalMessages messages =
      new OriginalMessages(new PeerId("a".repeat(64)), InstantSource.system());

  @Test
  void peerListHasTheTimeOfTheLastContact() {
    PeerInfo peer =
        new PeerInfo(
            new PeerId("b".repeat(64)),
            "192.0.2.1",
            5001,
            List.of(),
            new Capabilities(true, true, 1));
    Response.Peers list =
        new Response.Peers(
            new Request.ListPeers(10),
            List.of(peer),
            1,
            List.of(),
            Map.of(peer.id(), Instant.ofEpochSecond(1_700_000_000)));

    assertThat(messages.peerList(list).getPeers(0).getLastSeen())
        .isBetween(1_699_999_990L, 1_700_000_010L);
  }

  @ParameterizedTest
  @CsvSource({
    "ONLINE, false, ONLINE",
    "STANDALONE, false, ONLINE",
    "DEGRADED, true, BUSY",
    "OFFLINE, true, OFFLINE"
  })
  void pongHasTheStatusOfTheNode(NetworkState state, boolean busy, PeerStatus status) {
    assertThat(messages.pong(new Response.Pong(new Request.Ping(), state, busy)).getStatus())
        .isEqualTo(status);
  }
}
