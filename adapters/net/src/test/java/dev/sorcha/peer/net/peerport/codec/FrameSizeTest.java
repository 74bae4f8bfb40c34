package dev.sorcha.peer.net.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.net.tls.TrustRules;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The sizes that the simulator assumes: its {@code WireSizeTest} has the same values. */
@NullMarked
final class FrameSizeTest {

  /** gRPC's prefix and HTTP/2's DATA header. */
  private static final int AROUND = 5 + 9;

  private static final Transaction BODY = Transaction.of(new byte[1_024]);

  private final LinkCodec codec =
      new LinkCodec(
          new OriginalMessages(new PeerId("ab".repeat(32)), InstantSource.fixed(Instant.EPOCH)),
          TrustRules.open(""),
          (_, _) -> {});

  private int sizeOf(Frame frame) {
    return AROUND + codec.encode(Dialect.OURS, frame).getFirst().getSerializedSize();
  }

  @Test
  void relayFramesHaveTheSimulatedSizes() {
    Announcement one = new Announcement(BODY.id(), BODY.size());

    assertThat(sizeOf(new Frame.Announce(List.of(one), false))).isEqualTo(58);
    assertThat(sizeOf(new Frame.Announce(List.of(one, one, one), false))).isEqualTo(126);
    assertThat(sizeOf(new Frame.Get(List.of(BODY.id())))).isEqualTo(54);
    assertThat(sizeOf(new Frame.Body(BODY.id(), BODY))).isEqualTo(1_083);
    assertThat(sizeOf(new Frame.Push(List.of(new Pushed(BODY.id(), BODY, 2, 64)), false)))
        .isEqualTo(1_091);
    assertThat(sizeOf(new Frame.Credit(true, 1 << 20))).isEqualTo(27);
  }
}
