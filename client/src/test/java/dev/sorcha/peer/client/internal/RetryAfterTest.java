package dev.sorcha.peer.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RetryAfterTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "20 | 20",
        "99999999999999999999999 | 3600",
        "Fri, 06 Nov 2026 08:01:30 GMT | 90",
        "Friday, 06-Nov-26 08:01:30 GMT | 90",
        "Fri Nov  6 08:01:30 2026 | 90",
        "Sat, 07 Nov 2026 08:00:00 GMT | 3600",
        "Fri, 06 Nov 2026 07:00:00 GMT | 0",
        "-5 | 0",
        "soon | 0",
        "'' | 0",
      })
  void waitIsReadFromSecondsAndDatesUpToTheLimit(String header, long seconds) {
    assertThat(RetryAfter.parse(header, Instant.parse("2026-11-06T08:00:00Z"))).hasSeconds(seconds);
  }
}
