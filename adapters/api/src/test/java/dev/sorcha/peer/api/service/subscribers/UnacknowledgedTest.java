package dev.sorcha.peer.api.service.subscribers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.service.reading.Window;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class UnacknowledgedTest {

  private long nowNanos;
  private long sent;

  /** Fills the window ten times a second, acknowledges some, and returns what is then allowed. */
  private int allowedAfter(Unacknowledged rows, int seconds, int acknowledgedEachTime) {
    for (int tick = 0; tick < 10 * seconds; tick++) {
      while (rows.room(nowNanos) > 0) {
        rows.onSent(++sent);
      }
      nowNanos += Duration.ofMillis(101).toNanos();
      rows.onAcknowledged(sent - rows.size() + acknowledgedEachTime, nowNanos);
    }
    return rows.size() + rows.room(nowNanos);
  }

  @Test
  void automaticWindowHoldsWhatItsReaderHandlesInASecond() {
    var rows = new Unacknowledged(Window.AUTO);

    assertThat(allowedAfter(rows, 1, Window.MAX)).isEqualTo(Window.MAX);
    assertThat(allowedAfter(rows, 2, 100)).isEqualTo(Window.MIN + 1_000);
    assertThat(allowedAfter(rows, 2, 0)).isEqualTo(Window.MIN);
  }

  @Test
  void fixedWindowDoesNotGrow() {
    assertThat(allowedAfter(new Unacknowledged(Window.DEFAULT), 2, Window.MAX))
        .isEqualTo(Window.MIN);
  }
}
