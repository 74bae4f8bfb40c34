package dev.sorcha.peer.topics.order;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HoleRuleTest {
  @ParameterizedTest
  @CsvSource({
    "'', WAIT",
    "PASSED_BY_NEIGHBOUR, WAIT",
    "LOGS_READ, WAIT",
    "NO_ORIGIN, WAIT",
    "PASSED_BY_NEIGHBOUR NO_ORIGIN, WAIT",
    "PASSED_BY_NEIGHBOUR LOGS_READ, SETTLED",
    "NO_ORIGIN LOGS_READ, NO_ORIGIN_TO_ASK",
    "IMPORTED_OFFLINE, FILES",
    "NO_ROOM, NO_ROOM",
    "DELIVERED_BY_LOST_INDEX, SETTLED",
    "RELEASED_BY_OPERATOR, RELEASED",
    "MAX_WAIT_OVER, RELEASED",
    "OLDEST_AFTER_REBUILD, REBUILT",
    "NOBODY_TO_ASK, TIMED_OUT",
    "AWAITS_ARCHIVE PASSED_BY_NEIGHBOUR LOGS_READ, WAIT",
    "AWAITS_ARCHIVE NO_ORIGIN LOGS_READ, WAIT",
    "AWAITS_ARCHIVE NOBODY_TO_ASK, WAIT",
    "AWAITS_ARCHIVE IMPORTED_OFFLINE, FILES",
    "AWAITS_ARCHIVE NO_ROOM, NO_ROOM",
    "AWAITS_ARCHIVE RELEASED_BY_OPERATOR, RELEASED",
    "AWAITS_ARCHIVE MAX_WAIT_OVER, RELEASED"
  })
  void holeIsGivenUpOnlyInTheListedCases(String names, HoleRule.Verdict expected) {
    Set<HoleRule.Fact> facts =
        Stream.of(names.split(" ", -1))
            .filter(name -> !name.isEmpty())
            .map(HoleRule.Fact::valueOf)
            .collect(Collectors.toSet());
    assertThat(HoleRule.decide(facts)).isEqualTo(expected);
  }
}
