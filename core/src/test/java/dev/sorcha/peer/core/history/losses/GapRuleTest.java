package dev.sorcha.peer.core.history.losses;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.CatchUpState.Cursor;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The range ends at position 100 of run 1, and was stored 50 s after this node's first start. */
final class GapRuleTest {

  private static final LogPosition THROUGH = new LogPosition(1, 100);

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      textBlock =
          """
          # situation,                          run, position, as of, join, presumed, verdict
          no cursor,                              0,   0,  0,   0,  0, POSSIBLE_GAP
          a cursor at its end,                    1, 100, 60,   0,  0, COVERED
          a cursor at its end with an old date,   1, 100, -9,   0,  0, COVERED
          a newer cursor before its end,          1,  99, 99,   0,  0, POSSIBLE_GAP
          a newer cursor of another run,          2, 100, 50,   0,  0, COVERED
          the same before its end,                2,  99, 99,   0,  0, POSSIBLE_GAP
          a cursor from before a rollback,        2, 900, 49,   0,  0, POSSIBLE_GAP
          a join at its end,                      0,   0,  0, 100,  0, BEFORE_JOIN
          a join inside it,                       0,   0,  0,  99,  0, POSSIBLE_GAP
          a join and a cursor after it,           1, 200, 60, 150,  0, COVERED
          an upgrade after it,                    0,   0,  0,   0, 50, PRESUMED
          an upgrade inside it,                   0,   0,  0,   0, 49, POSSIBLE_GAP
          """)
  void rangeIsJudgedByPositions(
      String situation,
      long run,
      long position,
      int asOf,
      long join,
      int presumed,
      GapRule.Verdict verdict) {
    List<Cursor> cursors =
        run == 0
            ? List.of()
            : List.of(
                Cursor.indirect(new LogPosition(run, position), 0, OptionalInstant.of(at(asOf))));
    var range = new SkippedRange(peer(1), THROUGH, at(50));

    assertThat(
            GapRule.judge(
                range,
                _ -> cursors.stream(),
                OptionalInstant.of(START),
                join,
                OptionalInstant.of(at(presumed))))
        .as(situation)
        .isEqualTo(verdict);
  }

  @ParameterizedTest
  @CsvSource({
    "10, 70, COVERED",
    "10, 69, POSSIBLE_GAP",
    "30, 70, POSSIBLE_GAP",
    "-1, 69, BEFORE_JOIN"
  })
  void lateCopyIsJudgedByTheCursorInItsSource(
      int firstSeen, long position, GapRule.Verdict verdict) {
    var inSource =
        List.of(Cursor.indirect(new LogPosition(5, position), 0, OptionalInstant.of(at(20))));
    var copy = new SkippedRange.Copy(peer(2), 70, at(firstSeen));
    var range = new SkippedRange(peer(1), THROUGH, at(50), Optional.of(copy));

    assertThat(
            GapRule.judge(
                range,
                log -> log.equals(peer(2)) ? inSource.stream() : Stream.empty(),
                OptionalInstant.of(START),
                0,
                OptionalInstant.NONE))
        .isEqualTo(verdict);
  }

  private static Instant at(int seconds) {
    return START.plusSeconds(seconds);
  }
}
