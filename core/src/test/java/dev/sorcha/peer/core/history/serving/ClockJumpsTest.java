package dev.sorcha.peer.core.history.serving;

import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node has restarted after positions 10 and 20. All times are hours. */
final class ClockJumpsTest {

  @ParameterizedTest
  @CsvSource({
    "0, 20, 0",
    "3, 21, 0",
    "3, 20, 3",
    "3, 10, 3",
    "12, 11, 10",
    "12, 10, 12",
    "99, 1, 15"
  })
  void pausesAreJumpsAsFarAsTheClockIsAheadOfTheReaders(int lead, long position, int correction) {
    assertThat(correctionOf(position, lead, 5, 10)).hasHours(correction);
  }

  @ParameterizedTest
  @CsvSource({"17, 11, 17", "14, 11, 14", "40, 11, 17", "17, 10, 0", "17, 21, 0"})
  void pauseIsAJumpAsFarAsTheClockWasSetBackBefore(int pause, long position, int correction) {
    assertThat(correctionOf(position, 0, -17, pause)).hasHours(correction);
  }

  @ParameterizedTest
  @CsvSource({"0, 5", "3, 2", "9, 0"})
  void copyThatWasFetchedAfterAJumpIsYoungerByThatJump(int lead, int age) {
    List<LogView.Start> starts = List.of(new LogView.Start(10, Duration.ofHours(10)));
    Instant storedAt = Instant.EPOCH.plus(Duration.ofHours(5));
    var copy = new LogView.Arrival(storedAt, Instant.EPOCH, Optional.of(peer(1)));

    LogView.Arrival corrected = ClockJumps.find(Duration.ofHours(lead), starts).correct(11, copy);

    assertThat(corrected.storedAt()).isEqualTo(storedAt);
    assertThat(Duration.between(corrected.firstSeen(), storedAt)).hasHours(age);
  }

  private static Duration correctionOf(long position, int lead, int firstPause, int secondPause) {
    List<LogView.Start> starts =
        List.of(
            new LogView.Start(0, Duration.ZERO),
            new LogView.Start(10, Duration.ofHours(firstPause)),
            new LogView.Start(20, Duration.ofHours(secondPause)));
    var arrival = new LogView.Arrival(Instant.EPOCH, Instant.EPOCH, Optional.empty());
    ClockJumps jumps = ClockJumps.find(Duration.ofHours(lead), starts);
    return Duration.between(Instant.EPOCH, jumps.correct(position, arrival).storedAt());
  }
}
