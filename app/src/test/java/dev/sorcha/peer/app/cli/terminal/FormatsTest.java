package dev.sorcha.peer.app.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FormatsTest {

  @Test
  void entriesThatAPeerHasStoredTakeNoPlacesOfTheOutbox() {
    assertThat(Formats.outbox(0, 0, 10_485_760)).isEqualTo("empty");
    assertThat(Formats.outbox(3, 0, 200)).isEqualTo("3 of at most 200 transactions");
    assertThat(Formats.outbox(2_003, 2_000, 200))
        .isEqualTo("3 of at most 200 transactions, and 2000 more that a peer has stored");
  }

  @ParameterizedTest
  @CsvSource({
    "-PT5S, now",
    "PT0S, now",
    "PT20S, in 20 s",
    "PT1M, 12:31",
    "PT12H, 00:30",
    "PT12H1S, in 12 h",
    "P3D, in 3 d"
  })
  void aDueTimeIsAClockTimeWhenThatIsClearer(Duration left, String words) {
    Instant now = Instant.parse("2026-03-01T10:30:00Z");

    assertThat(Formats.clock(now.plus(left), now, ZoneId.of("UTC+2"))).isEqualTo(words);
  }

  @Test
  void controlCharactersBecomeQuestionMarks() {
    assertThat(Formats.sanitize("a\u001b[2J\n\u202e\u009bb \u00e9", 80))
        .isEqualTo("a?[2J???b \u00e9");
    assertThat(Formats.sanitize("x".repeat(10), 4)).isEqualTo("xxxx...");
  }

  @Test
  void oneHasASingularNoun() {
    assertThat(Formats.count(1, "check")).isEqualTo("1 check");
    assertThat(Formats.count(0, "check")).isEqualTo("0 checks");
  }

  @Test
  void wideCharactersTakeTwoColumns() {
    assertThat(Formats.table(List.of(List.of("東京", "1"), List.of("lab", "2"))))
        .containsExactly("東京  1", "lab   2");
    assertThat(Layout.cut("東".repeat(41))).isEqualTo("東".repeat(38) + "...");
    assertThat(Layout.wrap("東京 大阪", 8)).containsExactly("東京", "大阪");
  }
}
