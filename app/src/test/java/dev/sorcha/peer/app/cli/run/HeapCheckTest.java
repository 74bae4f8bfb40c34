package dev.sorcha.peer.app.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class HeapCheckTest {

  @Test
  void defaultHeapFitsTheDefaultLimits() {
    assertThat(HeapCheck.warning(256L << 20, 10 << 20)).isEmpty();
    assertThat(HeapCheck.warning(244L << 20, 1 << 20)).isEmpty();
  }

  @Test
  void smallHeapGetsTheMemoryThatItNeeds() {
    assertThat(HeapCheck.warning(128L << 20, 10 << 20).orElseThrow())
        .contains("heap of 128 MiB", "memory limit of 512 MiB")
        .doesNotContain("MaxTransactionSize");
  }

  @Test
  void largerTransactionsNeedALargerHeap() {
    assertThat(HeapCheck.warning(256L << 20, 64 << 20).orElseThrow())
        .contains("MaxTransactionSize", "-Xmx688m");
    assertThat(HeapCheck.warning(688L << 20, 64 << 20)).isEmpty();
  }
}
