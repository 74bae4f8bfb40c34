package dev.sorcha.peer.app.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MomentTest {
  private static final Instant NOW = Instant.parse("2026-03-02T09:00:00Z");
  private static final ZoneId ZONE = ZoneOffset.ofHours(1);

  @ParameterizedTest
  @CsvSource({
    "1h, 2026-03-02T08:00:00Z",
    "30, 2026-03-02T08:59:30Z",
    "999999999999d, 1970-01-01T00:00:00Z",
    "today, 2026-03-01T23:00:00Z",
    "yesterday, 2026-02-28T23:00:00Z",
    "2026-02-01, 2026-01-31T23:00:00Z",
    "2026-02-01 12:30:05, 2026-02-01T11:30:05Z",
    "2026-02-01T12:30, 2026-02-01T11:30:00Z",
    "2026-02-01T12:30:00.120Z, 2026-02-01T12:30:00.120Z"
  })
  void timeIsAnAgeOrADate(String text, Instant expected) {
    assertThat(Moment.parse(text, ZONE).orElseThrow().millis(NOW))
        .isEqualTo(expected.toEpochMilli());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "soon", "-1h", "2026-02-30", "+999999999-01-01T00:00"})
  void otherTextIsRefused(String text) {
    assertThat(Moment.parse(text, ZONE)).isEmpty();
  }
}
