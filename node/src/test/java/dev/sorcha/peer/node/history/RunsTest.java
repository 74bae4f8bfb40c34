package dev.sorcha.peer.node.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.LogPosition;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RunsTest {

  /** Run 1 stopped at 20, and run 2 crashed at 30 after it had reserved the sequences to 1,030. */
  private static final Runs RUNS =
      Runs.NONE
          .with(1, 10, 10, Optional.empty(), Instant.EPOCH)
          .with(2, 20, 20, Optional.empty(), Instant.EPOCH)
          .with(3, 30, 1_030, Optional.empty(), Instant.EPOCH);

  @ParameterizedTest(name = "{3}")
  @CsvSource({
    "9, 25, true, an unknown run has stored records",
    "1, 21, true, a known run went on after its end",
    "1, 20, false, a run was read to its end",
    "2, 35, false, a power cut took the end of a run",
    "3, 2000, false, the present run goes on",
    "9, 10, false, a run is too old to be remembered",
    "9, 20, false, a full disk kept a run from being recorded",
    "0, 25, false, the cursor names no run"
  })
  void cursorShowsARollbackOnlyIfNothingElseExplainsIt(
      long run, long position, boolean isForgotten, String situation) {
    assertThat(RUNS.hasForgotten(new LogPosition(run, position)))
        .as(situation)
        .isEqualTo(isForgotten);
  }
}
