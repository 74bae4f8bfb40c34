package dev.sorcha.peer.net.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

final class TcpModelTest {

  private static double[] millis(TcpModel tcp) {
    SplittableRandom random = new SplittableRandom(41);
    return DoubleStream.generate(() -> tcp.transitNanos(random) / 1e6).limit(10_000).toArray();
  }

  @Test
  void jitterIsDrawnEvenlyAroundTheLatency() {
    assertThat(DoubleStream.of(millis(new TcpModel(40, 10, 0))))
        .allMatch(it -> it >= 30 && it <= 50);
    assertThat(DoubleStream.of(millis(new TcpModel(40, 10, 0))).average().orElseThrow())
        .isBetween(39.5, 40.5);
  }

  @Test
  void lossOfOnePercentDelaysEveryHundredthSegment() {
    double[] late =
        DoubleStream.of(millis(new TcpModel(40, 0, 0.01))).filter(it -> it > 40).toArray();

    assertThat(late.length).isBetween(60, 150);
    assertThat(DoubleStream.of(late)).allMatch(it -> it >= 40 + 200 + 80);
  }

  @Test
  void timeoutsDoubleUpToTwoMinutes() {
    TcpModel tcp = new TcpModel(0, 0, 0);
    assertThat(tcp.timeoutNanos(0)).isEqualTo(200_000_000);
    assertThat(tcp.timeoutNanos(3)).isEqualTo(1_600_000_000);
    assertThat(tcp.timeoutNanos(100)).isEqualTo(120_000_000_000L);
    assertThat(TcpModel.synTimeoutNanos(2)).isEqualTo(4_000_000_000L);
  }
}
