package dev.sorcha.peer.net.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.wire.link.Hello;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HelloCodecTest {

  private static final PeerId PEER = new PeerId("a".repeat(64));
  private static final PeerInfo INFO =
      new PeerInfo(PEER, "", 5001, List.of(), new Capabilities(true, true, 1));

  private final Hello own =
      HelloCodec.encode(
          new Frame.Hello(INFO, "test"),
          new OriginalMessages(PEER, InstantSource.fixed(Instant.EPOCH)));

  @ParameterizedTest
  @CsvSource({
    "sorcha-peer/0.1.0-SNAPSHOT, 0, true",
    "sorcha-peer/0.4.0, 0, true",
    "sorcha-peer/0.5.0, 0, false",
    "sorcha-peer/0.10.0, 0, false",
    "another/0.1.0, 0, false",
    "sorcha-peer/0.4.0, 2, false"
  })
  void agentDecidesOnlyWithoutAProtocolVersion(String agent, int protocol, boolean isTooOld)
      throws Exception {
    Hello hello = own.toBuilder().setAgent(agent).setProtocol(protocol).build();

    assertThat(HelloCodec.decode(hello, PEER).isTooOld()).isEqualTo(isTooOld);
  }

  @Test
  void helloHasItsVersionAndTheFlagsThatTheLastReleaseReads() {
    assertThat(own.getProtocol()).isEqualTo(Frame.Hello.PROTOCOL);
    assertThat(own.getServesLog()).isTrue();
    assertThat(own.getAnswersStrands()).isTrue();
    assertThat(own.getWaitsForBacklog()).isTrue();
    assertThat(own.getComparesStrands()).isTrue();
  }
}
