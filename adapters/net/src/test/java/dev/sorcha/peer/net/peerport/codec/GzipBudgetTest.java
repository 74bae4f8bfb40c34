package dev.sorcha.peer.net.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class GzipBudgetTest {
  private static final ByteString FRAME = ByteString.copyFrom(new byte[64 << 10]);

  private final GzipBudget budget = new GzipBudget();

  private static long compressedBytes(GzipBudget.Share link, long nowNanos) {
    return FRAME.size()
        * IntStream.range(0, 100)
            .filter(_ -> link.decide(FRAME, () -> GzipSections.ONE, nowNanos).isPresent())
            .count();
  }

  @Test
  void fastLinkCompressesOnlyItsShareOfEachSecond() {
    GzipBudget.Share fast = budget.newShare();

    assertThat(compressedBytes(fast, 0)).isEqualTo(GzipBudget.LINK_BYTES);
    assertThat(budget.newShare().decide(FRAME, () -> GzipSections.ONE, 0)).isPresent();
    assertThat(compressedBytes(fast, 1_000_000_000)).isEqualTo(GzipBudget.LINK_BYTES);
  }

  @Test
  void linksShareTheLimitOfTheirNode() {
    assertThat(IntStream.range(0, 10).mapToLong(_ -> compressedBytes(budget.newShare(), 0)).sum())
        .isEqualTo(GzipBudget.NODE_BYTES);
  }
}
