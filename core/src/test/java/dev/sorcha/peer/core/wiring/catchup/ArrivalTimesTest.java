package dev.sorcha.peer.core.wiring.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class ArrivalTimesTest {

  private final ArrivalTimes times = new ArrivalTimes(1_000_000);

  @Test
  void answersStayCloseAndErrTowardsOfferingMore() {
    for (int second = 0; second < 10_000; second++) {
      times.add(100L * (second + 1), at(second), at(second));
    }

    for (int second = 0; second < 10_000; second += 97) {
      assertThat(times.firstSince(at(second))).isBetween(100L * second - 10_000, 100L * second);
      assertThat(times.earliestFrom(100L * second)).isBetween(at(second - 100), at(second));
    }
  }

  @Test
  void longPauseStaysAnExactBoundary() {
    times.add(100, at(0), at(0));
    long later = Duration.ofDays(1).toSeconds();
    for (int second = 0; second < 10_000; second++) {
      times.add(101 + second, at(later + second), at(later + second));
    }

    assertThat(times.firstSince(at(later / 2))).isEqualTo(100);
  }

  private static Instant at(long second) {
    return Instant.ofEpochSecond(second);
  }
}
