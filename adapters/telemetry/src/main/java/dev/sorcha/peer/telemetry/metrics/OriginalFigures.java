package dev.sorcha.peer.telemetry.metrics;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The eleven metrics of the original services, under exactly their names.
 *
 * @param values numbers, texts and small objects, in the original order
 */
public record OriginalFigures(Map<String, Object> values) {

  public OriginalFigures {
    values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
  }
}
