package dev.sorcha.peer.node.peerport.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PeerClockTest {

  private static final long NOW = 1_800_000_000_000L;

  private final PeerClock clock = new PeerClock();

  @Test
  void delayedMessageDoesNotChangeTheOffset() {
    clock.observe(NOW - 5, NOW, 0);
    clock.observe(NOW - 9_000, NOW, 10);

    assertThat(clock.aheadMillis()).hasValue(5);
  }

  @Test
  void offsetIsNegativeIfThePeerIsAhead() {
    clock.observe((NOW + 7_000) / 1_000, NOW, 0);

    assertThat(clock.aheadMillis()).hasValue(-7_000);
  }

  @Test
  void correctedClockShowsAfterTwoMinutes() {
    clock.observe(NOW, NOW, 0);
    clock.observe(NOW - 60_000, NOW, 60_000);
    assertThat(clock.aheadMillis()).hasValue(0);

    clock.observe(NOW - 60_000, NOW, 120_000);
    assertThat(clock.aheadMillis()).hasValue(60_000);
  }

  @Test
  void offsetIsUnknownWithoutTimes() {
    clock.observe(0, NOW, 0);

    assertThat(clock.aheadMillis()).isEmpty();
  }

  @Test
  void backlogOnTheLineIsNoOffset() {
    clock.observe(NOW, NOW, 0);
    for (long at = 30_000; at < 300_000; at += 40_000) {
      clock.onPing(at, NOW + at);
      clock.observeDelayed(NOW + at - 33_000, NOW + at, at);
      clock.onPong(at, NOW + at + 100, NOW + at + 33_000, at + 33_000);
    }
    assertThat(clock.aheadMillis()).hasValue(0);
  }

  @Test
  void wrongClockShowsDespiteABacklog() {
    clock.onPing(1, NOW);
    clock.onPong(1, NOW + 100 - 20_000, NOW + 33_000, 33_000);
    assertThat(clock.aheadMillis()).hasValue(19_900);
  }
}
