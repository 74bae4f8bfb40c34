package dev.sorcha.peer.net.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Legacy peers store an address and dial it, so an empty one is useless to them. */
final class OwnHostTest {

  private static final PeerId PEER = new PeerId("a".repeat(64));

  private final OwnHost host = new OwnHost();

  private static PeerInfo claim(String host, int port) {
    return new PeerInfo(PEER, host, port, List.of(), new Capabilities(true, true, 1));
  }

  @Test
  void onlyLegacyPeersNeedAHost() {
    assertThat(host.isNeeded(PEER, claim("", 5001))).isTrue();
    host.onPong(PEER, PEER.hex());
    assertThat(host.isNeeded(PEER, claim("", 5001))).isFalse();
    host.onPong(PEER, "node-7");
    assertThat(host.isNeeded(PEER, claim("", 5001))).isTrue();
  }

  @Test
  void keepsAKnownHostAndAMissingPort() {
    assertThat(host.isNeeded(PEER, claim("192.0.2.7", 5001))).isFalse();
    assertThat(host.isNeeded(PEER, claim("", 0))).isFalse();
  }

  @Test
  void findsTheLocalAddressForAPeer() {
    assertThat(OwnHost.towards(new PeerAddress("127.0.0.1", 5001))).isEqualTo("127.0.0.1");
  }
}
