package dev.sorcha.peer.telemetry.tracing;

import dev.sorcha.peer.telemetry.otlp.OtlpSettings;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Settings of exported traces. Loads no class of OpenTelemetry. */
public final class TracingSettings {

  /** Default share of traced transactions: 1 %. */
  static final String USUAL_RATIO = "0.01";

  private static final String QUEUE = "otel.bsp.max.queue.size";

  /** Default of the OpenTelemetry standard. */
  private static final int DEFAULT_QUEUE = 2_048;

  private static final String SAMPLER = "otel.traces.sampler";
  private static final String RATIO = "otel.traces.sampler.arg";

  private final OtlpSettings otlp;

  private TracingSettings(OtlpSettings otlp) {
    this.otlp = otlp;
  }

  /**
   * Returns the settings if they enable traces.
   *
   * @param given OpenTelemetry's settings under the names of its Java properties
   * @throws IllegalArgumentException if they need a feature that this node lacks
   */
  public static Optional<TracingSettings> of(Map<String, String> given) {
    return OtlpSettings.of(given, OtlpSettings.Signal.TRACES).map(TracingSettings::new);
  }

  /**
   * Returns the SDK's configuration: the given settings, with additions and exclusions of this
   * node.
   */
  Map<String, String> forSdk() {
    Map<String, String> all = otlp.forSdk();
    if (otlp.value(SAMPLER).isEmpty()) {
      String ratio = otlp.value(RATIO);
      all.put(SAMPLER, "traceidratio");
      all.put(RATIO, ratio.isEmpty() ? USUAL_RATIO : ratio);
    }
    return all;
  }

  /**
   * Returns the limit of waiting spans.
   *
   * @throws IllegalArgumentException if the setting is not a whole number from 1
   */
  int queue() {
    String value = otlp.value(QUEUE);
    try {
      int max = value.isEmpty() ? DEFAULT_QUEUE : Integer.parseInt(value);
      if (max >= 1) {
        return max;
      }
    } catch (NumberFormatException noNumber) {
      throw badQueue(value, noNumber);
    }
    throw badQueue(value, null);
  }

  private static IllegalArgumentException badQueue(String value, @Nullable Throwable cause) {
    return new IllegalArgumentException(
        "OTEL_BSP_MAX_QUEUE_SIZE: " + value + " (expected: a whole number from 1)", cause);
  }

  /** Returns the collector's address without possible secrets. */
  public String endpoint() {
    return otlp.endpoint();
  }

  /** Describes which transactions are traced. */
  public String sampling() {
    Map<String, String> all = forSdk();
    String ratio = all.getOrDefault(RATIO, "");
    return all.get(SAMPLER) + (ratio.isEmpty() ? "" : " " + ratio);
  }
}
