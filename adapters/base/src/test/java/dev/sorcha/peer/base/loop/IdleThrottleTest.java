package dev.sorcha.peer.base.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class IdleThrottleTest {
  private boolean isIdle;
  private long changes;
  private long seconds;
  private final IdleThrottle throttle =
      new IdleThrottle(() -> isIdle, () -> changes, () -> TimeUnit.SECONDS.toNanos(seconds));

  @Test
  void idleNodeRunsThreeRoundsAMinuteAndABusyOneAll() {
    assertThat(admittedOf(60)).isEqualTo(60);
    isIdle = true;
    assertThat(admittedOf(60)).isEqualTo(3);
    isIdle = false;
    assertThat(admittedOf(60)).isEqualTo(60);
  }

  @Test
  void changeOutsideTheCoreAdmitsTheNextRounds() {
    isIdle = true;
    admittedOf(60);

    changes++;

    assertThat(admittedOf(20)).isEqualTo(20);
    assertThat(admittedOf(60)).isEqualTo(3);
  }

  private int admittedOf(int rounds) {
    int admitted = 0;
    for (int round = 0; round < rounds; round++) {
      seconds++;
      admitted += throttle.admitRound() ? 1 : 0;
    }
    return admitted;
  }
}
