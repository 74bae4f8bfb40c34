package dev.sorcha.peer.net.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.sim.world.WireSize;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

/** The simulator measures the traffic of summaries with the sizes that the codec really writes. */
final class SummarySizeTest {

  /** gRPC's prefix and HTTP/2's DATA header. */
  private static final int AROUND = 5 + 9;

  @Test
  void simulatedSizesAreTheEncodedOnes() {
    LinkCodec codec =
        new LinkCodec(
            new OriginalMessages(new PeerId("ab".repeat(32)), InstantSource.fixed(Instant.EPOCH)),
            TrustRules.open(""),
            (_, _) -> {});

    for (Frame frame : SummaryCodecTest.FRAMES) {
      assertThat(WireSize.of(frame, true))
          .as(frame.toString())
          .isEqualTo(AROUND + codec.encode(Dialect.OURS, frame).getFirst().getSerializedSize());
    }
  }
}
