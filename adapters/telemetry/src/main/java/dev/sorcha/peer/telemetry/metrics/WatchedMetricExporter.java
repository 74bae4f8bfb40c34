package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.telemetry.otlp.OtlpSdk;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.metrics.InstrumentType;
import io.opentelemetry.sdk.metrics.data.AggregationTemporality;
import io.opentelemetry.sdk.metrics.data.MetricData;
import io.opentelemetry.sdk.metrics.export.MetricExporter;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs once when the collector stops accepting metrics, and once when it accepts them again. */
final class WatchedMetricExporter implements MetricExporter {

  private static final Logger log = LoggerFactory.getLogger(WatchedMetricExporter.class);

  private final MetricExporter exporter;
  private final String collector;
  private final AtomicBoolean failing = new AtomicBoolean();

  /**
   * @param collector address of the collector, for messages
   */
  WatchedMetricExporter(MetricExporter exporter, String collector) {
    this.exporter = exporter;
    this.collector = collector;
  }

  @Override
  public CompletableResultCode export(Collection<MetricData> metrics) {
    CompletableResultCode result = exporter.export(metrics);
    result.whenComplete(() -> ended(result));
    return result;
  }

  private void ended(CompletableResultCode result) {
    if (result.isSuccess()) {
      if (failing.getAndSet(false)) {
        log.atInfo().addKeyValue("collector", collector).log("metrics-exported-again");
      }
    } else if (!failing.getAndSet(true)) {
      log.atWarn()
          .addKeyValue("collector", collector)
          .addKeyValue("reason", OtlpSdk.reason(result))
          .addKeyValue("off", "OTEL_METRICS_EXPORTER=none")
          .log("metrics-not-exported");
    }
  }

  @Override
  public AggregationTemporality getAggregationTemporality(InstrumentType type) {
    return exporter.getAggregationTemporality(type);
  }

  @Override
  public CompletableResultCode flush() {
    return exporter.flush();
  }

  @Override
  public CompletableResultCode shutdown() {
    return exporter.shutdown();
  }
}
