package dev.sorcha.peer.base.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class NodeClockTest {

  private static final Instant START = Instant.parse("2026-03-01T10:00:00Z");

  private Instant wall = START;
  private long ticks = 77;
  private final NodeClock clock = new NodeClock(() -> wall, () -> ticks);

  private void pass(Duration time) {
    wall = wall.plus(time);
    ticks += time.toNanos();
  }

  @Test
  void showsWallTimesAfterASleep() {
    pass(Duration.ofMinutes(1));
    Instant before = clock.instant();
    wall = wall.plus(Duration.ofHours(3));
    pass(Duration.ofMinutes(1));

    assertThat(clock.instant()).isEqualTo(START.plus(Duration.ofMinutes(2)));
    assertThat(clock.toWall(clock.instant())).isEqualTo(wall);
    assertThat(clock.toWall(before)).isEqualTo(wall.minus(Duration.ofMinutes(1)));
  }

  /** Such times were read from disk, where an earlier process wrote them. */
  @Test
  void leavesTimesFromBeforeTheStart() {
    wall = wall.plus(Duration.ofHours(3));

    assertThat(clock.toWall(START.minusSeconds(5))).isEqualTo(START.minusSeconds(5));
  }

  @Test
  void keepsShownTimesWhileTheWallClockDrifts() {
    Instant event = clock.instant();
    wall = wall.plusMillis(999);
    assertThat(clock.toWall(event)).isEqualTo(event);
    wall = wall.plusMillis(1);
    assertThat(clock.toWall(event)).isEqualTo(event.plusMillis(1_000));
  }
}
