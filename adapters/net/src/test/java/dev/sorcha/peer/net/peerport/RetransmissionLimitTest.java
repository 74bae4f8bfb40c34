package dev.sorcha.peer.net.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RetransmissionLimitTest {

  @ParameterizedTest
  @CsvSource({"0, 1000", "300, 2400", "1600, 4000", "3000, 6000", "60000, 10000"})
  void limitIsShortButLeavesRoomForTheRoundTrip(long roundTripMillis, int limitMillis) {
    assertThat(RetransmissionLimit.limitMillis(roundTripMillis)).isEqualTo(limitMillis);
  }
}
