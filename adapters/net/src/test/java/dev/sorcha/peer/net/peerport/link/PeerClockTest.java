package dev.sorcha.peer.net.peerport.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class PeerClockTest {

  /** The right time when the monotonic clock shows 0. */
  private static final long NOW = 1_800_000_000_000L;

  private static final long HOUR = 3_600_000;

  private final PeerClock clock = new PeerClock();

  private OptionalLong aheadOfRightClock() {
    return clock.aheadMillis(NOW, 0);
  }

  @Test
  void delayedMessageDoesNotChangeTheOffset() {
    clock.observe(NOW - 5, 0);
    clock.observe(NOW - 9_000, 10);

    assertThat(aheadOfRightClock()).hasValue(5);
  }

  @Test
  void offsetIsNegativeIfThePeerIsAhead() {
    clock.observe((NOW + 7_000) / 1_000, 0);

    assertThat(aheadOfRightClock()).hasValue(-7_000);
  }

  @Test
  void correctionOfThisMachinesClockShowsWithoutAMessage() {
    clock.observe(NOW, 0);

    assertThat(clock.aheadMillis(NOW - HOUR + 1_000, 1_000)).hasValue(-HOUR);
    assertThat(clock.aheadMillis(NOW + 2_000, 2_000)).hasValue(0);
  }

  @Test
  void correctionOfAPeersFastClockShowsWithItsNextMessage() {
    clock.observe(NOW + HOUR, 0);
    assertThat(aheadOfRightClock()).hasValue(-HOUR);

    clock.onPong(0, NOW + 990, 1_000);
    assertThat(aheadOfRightClock()).hasValue(0);
  }

  @Test
  void peerThatFallsBehindShowsAfterTwoMinutes() {
    clock.observe(NOW, 0);
    clock.observe(NOW, 60_000);
    assertThat(aheadOfRightClock()).hasValue(0);

    clock.observe(NOW + 60_000, 120_000);
    assertThat(aheadOfRightClock()).hasValue(60_000);
  }

  @Test
  void offsetIsUnknownWithoutTimes() {
    clock.observe(0, 0);

    assertThat(aheadOfRightClock()).isEmpty();
  }

  @Test
  void backlogOnTheLineIsNoOffset() {
    clock.observe(NOW, 0);
    for (long at = 30_000; at < 300_000; at += 40_000) {
      clock.onPing(at, at);
      clock.observeDelayed(NOW + at - 33_000, at);
      clock.onPong(at, NOW + at + 100, at + 33_000);
    }
    assertThat(aheadOfRightClock()).hasValue(0);
  }

  @Test
  void wrongClockShowsDespiteABacklog() {
    clock.onPing(1, 0);
    clock.onPong(1, NOW + 100 - 20_000, 33_000);
    assertThat(aheadOfRightClock()).hasValue(19_900);
  }
}
