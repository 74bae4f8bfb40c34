package dev.sorcha.peer.store.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.store.RetentionLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RetentionForecastTest {

  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir Path folder;

  /** Stores transactions of 1,000 bytes, and returns when the first one arrived. */
  private static Instant receive(OpenStore open, int count) throws Exception {
    long before = open.store.lastSequence();
    for (int i = 0; i < count; i++) {
      open.keep(OpenStore.transaction("%1000d".formatted(before + i)), OpenStore.ALICE);
    }
    open.settle();
    return open.store.deliveriesAfter(before, 1).getFirst().receivedAt();
  }

  @ParameterizedTest
  @CsvSource({"2000000, 100, 25", "2000000, 100000, 500"})
  void tighterOfSizeAndNumberDecides(long maxBytes, long maxRows, int hours) throws Exception {
    try (OpenStore open = OpenStore.in(folder, OpenStore.bounded(maxBytes, maxRows))) {
      Instant first = receive(open, 4);

      assertThat(RetentionForecast.capacity(open.store, first.plus(HOUR)))
          .contains(Duration.ofHours(hours));
    }
  }

  @Test
  void onlyTheLastDayCounts() throws Exception {
    try (OpenStore open = OpenStore.in(folder, OpenStore.bounded(2_000_000, 100))) {
      Instant _ = receive(open, 8);
      long yesterday = System.currentTimeMillis();
      await().until(() -> System.currentTimeMillis() > yesterday);
      Instant today = receive(open, 2);

      assertThat(RetentionForecast.capacity(open.store, today.plus(DAY)))
          .contains(Duration.ofDays(50));
      assertThat(RetentionForecast.capacity(open.store, today.plus(DAY).plus(HOUR))).isEmpty();
    }
  }

  @Test
  void emptyStoreFirstMinuteEarlierClockAndArchiveHaveNoEstimate() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(RetentionForecast.capacity(open.store, Instant.now())).isEmpty();
      Instant first = receive(open, 1);
      assertThat(RetentionForecast.capacity(open.store, first.plusSeconds(59))).isEmpty();
      assertThat(RetentionForecast.capacity(open.store, first.minus(DAY))).isEmpty();
      assertThat(RetentionForecast.capacity(open.store, first.plus(HOUR))).isPresent();

      open.store.setRetention(RetentionLimits.ALL, RetentionLimits.ALL);

      assertThat(RetentionForecast.capacity(open.store, first.plus(HOUR))).isEmpty();
    }
  }
}
