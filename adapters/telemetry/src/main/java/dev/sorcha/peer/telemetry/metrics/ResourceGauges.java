package dev.sorcha.peer.telemetry.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.LongSupplier;

/** Two gauges for each bounded resource without a metric of its own: its use and its limit. */
final class ResourceGauges {

  private ResourceGauges() {}

  static void add(MeterRegistry registry, String resource, LongSupplier used, LongSupplier limit) {
    gauge(registry, "resource.used", resource, "Use of a bounded resource", used);
    gauge(registry, "resource.limit", resource, "Limit of a bounded resource", limit);
  }

  private static void gauge(
      MeterRegistry registry, String name, String resource, String meaning, LongSupplier value) {
    Gauge.builder(name, value, LongSupplier::getAsLong)
        .tag("resource", resource)
        .description(meaning)
        .strongReference(true)
        .register(registry);
  }
}
