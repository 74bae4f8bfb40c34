package dev.sorcha.peer.net.peerport.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ClockOffsetTest {

  @Test
  void latestTimeIsThatOfThePeersOnlyIfTheyAreAhead() {
    Instant own = Instant.ofEpochSecond(100);

    assertThat(new ClockOffset(Optional.of(Duration.ofSeconds(-7)), 1).latest(own))
        .isEqualTo(own.plusSeconds(7));
    assertThat(new ClockOffset(Optional.of(Duration.ofSeconds(7)), 1).latest(own)).isEqualTo(own);
    assertThat(new ClockOffset(Optional.empty(), 0).latest(own)).isEqualTo(own);
  }
}
