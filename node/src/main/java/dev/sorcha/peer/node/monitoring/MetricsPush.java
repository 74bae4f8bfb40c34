package dev.sorcha.peer.node.monitoring;

import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.base.lifecycle.StageLog;
import dev.sorcha.peer.telemetry.metrics.Metrics;
import dev.sorcha.peer.telemetry.metrics.MetricsExport;
import dev.sorcha.peer.telemetry.otlp.OtlpNode;
import dev.sorcha.peer.telemetry.otlp.OtlpSettings;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The export of a node's metrics to an OpenTelemetry collector, if the settings ask for it.
 * Otherwise the node loads no class of OpenTelemetry and starts no thread.
 */
final class MetricsPush {

  private static final Logger LOG = LoggerFactory.getLogger(MetricsPush.class);

  private MetricsPush() {}

  /**
   * Starts the export if the settings ask for it. Such settings often apply to all programs of a
   * machine, so an invalid one disables the export but does not stop the node.
   *
   * @param settings OpenTelemetry's settings under the names of its Java properties
   * @return ends the export; empty if there is none
   */
  static Optional<AutoCloseable> start(
      Map<String, String> settings, OtlpNode node, Metrics metrics, StageLog log) {
    try {
      Optional<OtlpSettings> asked = OtlpSettings.of(settings, OtlpSettings.Signal.METRICS);
      if (asked.isEmpty()) {
        return Optional.empty();
      }
      MetricsExport export = MetricsExport.start(asked.get(), node, metrics);
      log.stage("metrics", "ok", asked.get().endpoint());
      return Optional.of(export);
    } catch (RuntimeException unusable) {
      String why = Errors.messageOf(unusable) + "; metrics are only on the telemetry port";
      log.stage("metrics", "none", why);
      LOG.warn("{}", why);
      return Optional.empty();
    }
  }
}
