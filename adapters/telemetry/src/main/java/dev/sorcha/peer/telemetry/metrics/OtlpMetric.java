package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.base.loop.NodeClock;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.sdk.common.InstrumentationScopeInfo;
import io.opentelemetry.sdk.metrics.data.AggregationTemporality;
import io.opentelemetry.sdk.metrics.data.Data;
import io.opentelemetry.sdk.metrics.data.DoublePointData;
import io.opentelemetry.sdk.metrics.data.GaugeData;
import io.opentelemetry.sdk.metrics.data.HistogramData;
import io.opentelemetry.sdk.metrics.data.HistogramPointData;
import io.opentelemetry.sdk.metrics.data.MetricData;
import io.opentelemetry.sdk.metrics.data.MetricDataType;
import io.opentelemetry.sdk.metrics.data.SumData;
import io.opentelemetry.sdk.metrics.data.SummaryData;
import io.opentelemetry.sdk.metrics.data.SummaryPointData;
import io.opentelemetry.sdk.metrics.data.ValueAtQuantile;
import io.opentelemetry.sdk.resources.Resource;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBucket;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.Quantile;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A metric of the page for Prometheus in OpenTelemetry's model. It keeps its name, so dashboards
 * and alerts work with both. Values that are not a number are left out, since they mean "unknown".
 *
 * @param getName name on the page, with {@code _total} and the unit
 * @param getUnit {@code s}, {@code By} or empty
 */
record OtlpMetric(
    Resource getResource,
    InstrumentationScopeInfo getInstrumentationScopeInfo,
    String getName,
    String getDescription,
    String getUnit,
    MetricDataType getType,
    Data<?> getData)
    implements MetricData {

  private static final InstrumentationScopeInfo SCOPE =
      InstrumentationScopeInfo.create("dev.sorcha.peer");

  /**
   * Converts a metric.
   *
   * @param since start of the counts, by the node's clock
   * @param now time of the values, by the node's clock
   */
  static MetricData of(MetricSnapshot metric, Resource resource, Instant since, Instant now) {
    Times times = new Times(nanos(since), nanos(now));
    String name = metric.getMetadata().getPrometheusName();
    return switch (metric) {
      case CounterSnapshot counter ->
          of(
              counter,
              resource,
              name + "_total",
              MetricDataType.DOUBLE_SUM,
              SumData.createDoubleSumData(
                  true,
                  AggregationTemporality.CUMULATIVE,
                  counter.getDataPoints().stream()
                      .map(point -> times.number(point.getLabels(), point.getValue()))
                      .toList()));
      case GaugeSnapshot gauge ->
          of(
              gauge,
              resource,
              name,
              MetricDataType.DOUBLE_GAUGE,
              GaugeData.createDoubleGaugeData(
                  gauge.getDataPoints().stream()
                      .filter(point -> !Double.isNaN(point.getValue()))
                      .map(point -> times.number(point.getLabels(), point.getValue()))
                      .toList()));
      case InfoSnapshot info ->
          of(
              info,
              resource,
              name + "_info",
              MetricDataType.DOUBLE_GAUGE,
              GaugeData.createDoubleGaugeData(
                  info.getDataPoints().stream()
                      .map(point -> times.number(point.getLabels(), 1))
                      .toList()));
      case HistogramSnapshot histogram ->
          of(
              histogram,
              resource,
              name,
              MetricDataType.HISTOGRAM,
              HistogramData.create(
                  AggregationTemporality.CUMULATIVE,
                  histogram.getDataPoints().stream().map(times::histogram).toList()));
      case SummarySnapshot summary ->
          of(
              summary,
              resource,
              name,
              MetricDataType.SUMMARY,
              SummaryData.create(summary.getDataPoints().stream().map(times::summary).toList()));
      default -> throw new IllegalStateException(name + ": " + metric.getClass());
    };
  }

  private static MetricData of(
      MetricSnapshot metric, Resource resource, String name, MetricDataType type, Data<?> data) {
    String help = metric.getMetadata().getHelp();
    return new OtlpMetric(resource, SCOPE, name, help == null ? "" : help, unit(name), type, data);
  }

  /** Returns the unit that the name ends with, as OpenTelemetry writes it. */
  private static String unit(String name) {
    String plain = name.replaceFirst("_total$", "");
    return plain.endsWith("_seconds") ? "s" : plain.endsWith("_bytes") ? "By" : "";
  }

  private static long nanos(Instant time) {
    return TimeUnit.MILLISECONDS.toNanos(NodeClock.shownMillis(time));
  }

  /** Unix nanoseconds between which the values were counted. */
  private record Times(long since, long now) {

    DoublePointData number(Labels labels, double value) {
      return DoublePointData.create(since, now, attributes(labels), value, List.of());
    }

    HistogramPointData histogram(HistogramDataPointSnapshot point) {
      List<ClassicHistogramBucket> buckets = point.getClassicBuckets().stream().toList();
      return HistogramPointData.create(
          since,
          now,
          attributes(point.getLabels()),
          point.getSum(),
          false,
          0,
          false,
          0,
          // The last bucket has no upper bound.
          buckets.stream()
              .map(ClassicHistogramBucket::getUpperBound)
              .filter(Double::isFinite)
              .toList(),
          buckets.stream().map(ClassicHistogramBucket::getCount).toList());
    }

    SummaryPointData summary(SummaryDataPointSnapshot point) {
      List<ValueAtQuantile> quantiles = new ArrayList<>();
      for (Quantile quantile : point.getQuantiles()) {
        if (!Double.isNaN(quantile.getValue())) {
          quantiles.add(ValueAtQuantile.create(quantile.getQuantile(), quantile.getValue()));
        }
      }
      return SummaryPointData.create(
          since, now, attributes(point.getLabels()), point.getCount(), point.getSum(), quantiles);
    }

    private static Attributes attributes(Labels labels) {
      AttributesBuilder attributes = Attributes.builder();
      labels.forEach(label -> attributes.put(label.getName(), label.getValue()));
      return attributes.build();
    }
  }
}
