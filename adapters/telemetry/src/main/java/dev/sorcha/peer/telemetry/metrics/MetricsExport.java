package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.telemetry.otlp.OtlpNode;
import dev.sorcha.peer.telemetry.otlp.OtlpSdk;
import dev.sorcha.peer.telemetry.otlp.OtlpSettings;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.metrics.data.MetricData;
import io.opentelemetry.sdk.resources.Resource;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Instant;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Exports the metrics of the page for Prometheus by OTLP over HTTP, every minute unless the
 * settings name another interval. It reads the same values as a scrape and keeps none itself.
 */
public final class MetricsExport implements AutoCloseable {

  /** Part of the ten seconds for a stop (guarantee D9). */
  private static final long FLUSH_SECONDS = 2;

  private final Instant since = NodeClock.PROCESS.instant();
  private final Supplier<MetricSnapshots> page;
  private final SdkMeterProvider provider;

  private MetricsExport(OtlpSettings settings, OtlpNode node, Supplier<MetricSnapshots> page) {
    this.page = page;
    String collector = settings.endpoint();
    this.provider =
        OtlpSdk.start(
                OtlpSdk.builder(settings.forSdk(), node)
                    .addMetricExporterCustomizer(
                        (otlp, config) -> new WatchedMetricExporter(otlp, collector))
                    .addMeterProviderCustomizer(
                        (meters, config) -> meters.registerMetricProducer(this::produce)))
            .getSdkMeterProvider();
  }

  /**
   * Starts the exporter, without waiting for a connection to the collector.
   *
   * @throws IllegalArgumentException with the SDK's message if a setting is invalid
   */
  public static MetricsExport start(OtlpSettings settings, OtlpNode node, Metrics metrics) {
    return new MetricsExport(settings, node, metrics::snapshots);
  }

  private Collection<MetricData> produce(Resource resource) {
    Instant now = NodeClock.PROCESS.instant();
    return page.get().stream()
        .map(metric -> OtlpMetric.of(metric, resource, since, now))
        .filter(metric -> !metric.isEmpty())
        .toList();
  }

  /** Exports the last values for at most {@value #FLUSH_SECONDS} seconds. */
  @Override
  public void close() {
    provider.shutdown().join(FLUSH_SECONDS, TimeUnit.SECONDS);
  }
}
