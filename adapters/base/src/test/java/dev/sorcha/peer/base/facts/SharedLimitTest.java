package dev.sorcha.peer.base.facts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SharedLimitTest {
  private static final SharedLimit LIMIT = new SharedLimit(16, 4, 4);

  private final Map<String, Long> used = new HashMap<>();

  private long fill(String name, boolean isOperator) {
    while (LIMIT.admits(new ShareOwner(name, isOperator), used)) {
      used.merge(name, 1L, Long::sum);
    }
    return used.getOrDefault(name, 0L);
  }

  @Test
  void operatorHasAShareAfterApplicationsHaveTakenAllThatTheyCan() {
    assertThat(Stream.of("a", "b", "c", "d", "e", "f").map(name -> fill(name, false)))
        .containsExactly(16L, 4L, 4L, 4L, 4L, 0L);
    assertThat(fill("operator", true)).isEqualTo(4);
    assertThat(fill("another", true)).isZero();
  }

  @Test
  void sharesOfOthersTakeNoCommonRoom() {
    used.putAll(Map.of("a", 4L, "b", 6L));

    assertThat(fill("c", false)).isEqualTo(14);
  }

  @Test
  void whatSeveralHoldCountsOnce() {
    assertThat(LIMIT.admits(new ShareOwner("a", false), Map.of("a", 15L, "b", 15L), 15)).isTrue();
  }
}
