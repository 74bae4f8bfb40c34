package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.core.health.Board;
import dev.sorcha.peer.core.health.Finding;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.health.HealthVerdict;
import dev.sorcha.peer.core.health.OpenLosses;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;

/** The health metrics of a node whose findings a test chooses. */
final class HealthPage {

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  final HealthGauges gauges = new HealthGauges(registry);

  /** Returns the samples after these findings have held for an hour. */
  List<String> with(FindingCode... codes) {
    List<Finding> findings = Arrays.stream(codes).map(code -> new Finding(code, "", "")).toList();
    Board board = new Board();
    board.look(findings, Instant.EPOCH);
    HealthVerdict verdict = board.look(findings, Instant.EPOCH.plus(Duration.ofHours(1))).verdict();
    gauges.update(verdict, new OpenLosses(List.of()), List.of());
    return samples();
  }

  List<String> samples() {
    return registry.scrape().lines().filter(line -> !line.startsWith("#")).toList();
  }
}
