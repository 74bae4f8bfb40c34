package dev.sorcha.peer.node.lifetime;

import java.util.Locale;

/** How often nodes have used a {@link Leniency}, among the deliveries to their logs. */
record Rates(long deliveries, long needlessWarnings, long repeats) {
  static final Rates NONE = new Rates(0, 0, 0);

  Rates plus(Rates other) {
    return new Rates(
        deliveries + other.deliveries,
        needlessWarnings + other.needlessWarnings,
        repeats + other.repeats);
  }

  String describe() {
    return String.format(
        Locale.ROOT,
        "%.2f needless warnings and %.2f repeats per thousand of %d deliveries",
        1e3 * needlessWarnings / Math.max(1, deliveries),
        1e3 * repeats / Math.max(1, deliveries),
        deliveries);
  }
}
