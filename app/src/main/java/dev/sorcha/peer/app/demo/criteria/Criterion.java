package dev.sorcha.peer.app.demo.criteria;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A success criterion of the original services, with the measured figure.
 *
 * @param id of the criterion in the original documents
 * @param target in words
 * @param limit that the figure must stay below
 * @param value infinite if the event did not happen
 * @param unit of limit and value
 * @param how the figure was measured
 */
record Criterion(String id, String target, double limit, double value, String unit, String how) {

  boolean pass() {
    return value < limit;
  }

  String verdict() {
    return pass() ? "PASS" : "FAIL";
  }

  /** {@code 431 ms}. */
  String figure() {
    return Double.isInfinite(value)
        ? "never"
        : String.format(Locale.ROOT, "%,.0f %s", Math.ceil(value), unit);
  }

  Map<String, @Nullable Object> toJson() {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("id", id);
    json.put("target", target);
    json.put("verdict", verdict());
    json.put("value", Double.isInfinite(value) ? null : Math.round(value * 100) / 100.0);
    json.put("limit", limit);
    json.put("unit", unit);
    json.put("how", how);
    return json;
  }
}
