package dev.sorcha.peer.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.health.TransactionRules;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.engine.OpenStore;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rate that a real store gives to the rule of {@code dedup.saturated}. */
final class FilterRateTest {

  @TempDir Path folder;

  /** The rates of these segments add up to more than twice the threshold. */
  @Test
  void growingArchiveDoesNotSaturateItsFilters() throws Exception {
    try (OpenStore open = OpenStore.in(folder, StoreConfig.DEFAULT.withMaxSegmentBytes(10_000))) {
      for (int segment = 0; segment < 50; segment++) {
        for (int i = 0; i < 100; i++) {
          open.store.save(
              new Change.Keep(OpenStore.transaction(segment + " " + i), OpenStore.ALICE));
        }
        open.store.bansWritten().join();
      }

      double rate = open.store.status().filterRate();
      assertThat(rate).isPositive();
      assertThat(TransactionRules.isSaturated(rate)).isFalse();
    }
  }
}
