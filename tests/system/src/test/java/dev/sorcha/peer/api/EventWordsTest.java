package dev.sorcha.peer.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.http.EventRoutes;
import dev.sorcha.peer.core.health.Severity;
import dev.sorcha.peer.telemetry.metrics.EventLine;
import java.util.Arrays;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Tests that the filters of the API match the kinds and severities of events. */
final class EventWordsTest {

  @Test
  void everyKindIsAFilter() {
    assertThat(EventRoutes.KINDS)
        .containsExactlyElementsOf(
            Arrays.stream(EventLine.Kind.values())
                .map(kind -> kind.name().toLowerCase(Locale.ROOT))
                .toList());
  }

  @Test
  void everySeverityIsAFilter() {
    assertThat(EventRoutes.SEVERITIES)
        .containsExactlyElementsOf(Arrays.stream(Severity.values()).map(Severity::word).toList());
  }
}
