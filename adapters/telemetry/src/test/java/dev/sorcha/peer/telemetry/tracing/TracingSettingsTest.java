package dev.sorcha.peer.telemetry.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class TracingSettingsTest {

  private static TracingSettings settings(String name, String value) {
    return TracingSettings.of(Map.of("otel.traces.exporter", "otlp", name, value)).orElseThrow();
  }

  @Test
  void queueWithoutRoomIsRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> settings("otel.bsp.max.queue.size", "0").queue())
        .withMessage("OTEL_BSP_MAX_QUEUE_SIZE: 0 (expected: a whole number from 1)");
  }

  @Test
  void defaultRatioIsOnePercent() {
    assertThat(settings("otel.x", "").forSdk())
        .containsEntry("otel.traces.sampler", "traceidratio")
        .containsEntry("otel.traces.sampler.arg", "0.01");
    assertThat(settings("otel.traces.sampler.arg", "0.5").forSdk())
        .containsEntry("otel.traces.sampler.arg", "0.5");
    // A configured sampler keeps the standard's default argument.
    assertThat(settings("otel.traces.sampler", "traceidratio").forSdk())
        .doesNotContainKey("otel.traces.sampler.arg");
  }
}
