package dev.sorcha.peer.telemetry.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/** Creates counters in advance, one per value of a label. */
final class Meters {

  private final MeterRegistry registry;

  Meters(MeterRegistry registry) {
    this.registry = registry;
  }

  MeterRegistry registry() {
    return registry;
  }

  Counter counter(String name, String description) {
    return Counter.builder(name).description(description).register(registry);
  }

  Counter counter(String name, String label, String value, String description) {
    return Counter.builder(name).tag(label, value).description(description).register(registry);
  }

  <K extends Enum<K>> Map<K, Counter> counters(
      Class<K> kinds, String name, String label, String description) {
    Map<K, Counter> counters = new EnumMap<>(kinds);
    for (K kind : kinds.getEnumConstants()) {
      counters.put(kind, counter(name, label, label(kind), description));
    }
    return counters;
  }

  /** Increments the counter of a value. */
  static <K extends Enum<K>> void count(Map<K, Counter> counters, K kind) {
    Counter counter = counters.get(kind);
    if (counter != null) {
      counter.increment();
    }
  }

  /** Returns the text of a label's value. */
  static String label(Enum<?> kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }
}
