package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.support.ApiClient;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.Histogram;
import io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests metrics that a real node sends to a collector, against its page for Prometheus. */
@Tag("system")
final class MetricsExportIT {

  /** Silenced as in the program's logback.xml: the SDK logs every failed export. */
  private static final java.util.logging.Logger EXPORTS =
      java.util.logging.Logger.getLogger("io.opentelemetry.exporter");

  @TempDir Path root;
  @AutoClose private Nodes nodes;

  @BeforeEach
  void begin() {
    EXPORTS.setLevel(java.util.logging.Level.OFF);
    nodes = new Nodes(root);
  }

  private PeerNode start(String name, Map<String, String> telemetry) throws StartException {
    return Assemblies.withTelemetry(
            nodes.settings(name).with(changes -> changes.localListeners = true), telemetry)
        .start();
  }

  private static Map<String, String> to(String endpoint) {
    return Map.of(
        "otel.exporter.otlp.endpoint", endpoint,
        "otel.traces.exporter", "none",
        "otel.metric.export.interval", "100",
        "otel.resource.attributes", "deployment.environment.name=test");
  }

  @Test
  void collectorGetsTheMetricsOfThePage() throws Exception {
    try (OtlpCollector collector = new OtlpCollector();
        PeerNode alder = start("alder", to(collector.endpoint()))) {
      Nodes.submit(alder, Nodes.transaction(3_000, 1));
      await()
          .atMost(Nodes.SOON)
          .until(() -> !collector.metrics().isEmpty() && accepted(latest(collector)) == 1);

      ResourceMetrics export = collector.metrics().getLast();
      assertThat(OtlpCollector.texts(export.getResource().getAttributesList()))
          .containsEntry("service.name", "sorcha-peer")
          .containsEntry("service.instance.id", alder.id().hex())
          .containsEntry("sorcha.node.name", "alder")
          .containsEntry("deployment.environment.name", "test");

      // The first garbage collection adds metrics, which the page shows before the next export.
      System.gc();
      await()
          .atMost(Nodes.SOON)
          .untilAsserted(() -> {
            Set<String> exported = latest(collector).keySet();
            Set<String> page = new TreeSet<>(names(scrape(alder)));
            assertThat(page).contains("jvm_gc_pause_seconds").containsAll(exported);
            page.removeAll(exported);
            // Values that are not a number are unknown, and an unknown value is not exported.
            assertThat(page).isSubsetOf("peer_clock_offset_seconds", "peer_externally_reachable");
          });

      Map<String, Metric> metrics = latest(collector);

      assertThat(named(metrics, "bandwidth_sent_bytes_total").getUnit()).isEqualTo("By");
      assertThat(named(metrics, "bandwidth_sent_bytes_total").getSum().getIsMonotonic()).isTrue();
      assertThat(named(metrics, "peer_count").hasGauge()).isTrue();
      assertThat(named(metrics, "transaction_distribution_latency").hasSummary()).isTrue();
      assertThat(named(metrics, "transaction_distribution_latency_seconds").getUnit())
          .isEqualTo("s");
      Histogram sizes = named(metrics, "transaction_size_bytes").getHistogram();
      assertThat(sizes.getAggregationTemporality())
          .isEqualTo(AggregationTemporality.AGGREGATION_TEMPORALITY_CUMULATIVE);
      HistogramDataPoint size = sizes.getDataPoints(0);
      assertThat(size.getSum()).isEqualTo(3_000);
      assertThat(size.getExplicitBoundsList()).startsWith(256.0, 1_024.0, 4_096.0);
      assertThat(size.getBucketCountsList()).startsWith(0L, 0L, 1L).hasSize(9);
    }
  }

  @Test
  void nodeWithoutListenersExportsItsFindings() throws Exception {
    NodeSettings settings =
        nodes.settings("alder").with(changes -> changes.notInForce = List.of("AnyKey"));
    try (OtlpCollector collector = new OtlpCollector();
        PeerNode _ = Assemblies.withTelemetry(settings, to(collector.endpoint())).start()) {
      await().atMost(Nodes.SOON).until(() -> !collector.metrics().isEmpty());
      await()
          .atMost(Nodes.SOON)
          .untilAsserted(() ->
              assertThat(named(latest(collector), "health_finding").getGauge().getDataPointsList())
                  .filteredOn(point -> point.getAsDouble() == 1)
                  .extracting(point -> OtlpCollector.texts(point.getAttributesList()))
                  .anyMatch(labels -> labels.containsValue("config.not-in-force")));
    }
  }

  private static Map<String, Metric> latest(OtlpCollector collector) {
    return collector.metrics().getLast().getScopeMetricsList().stream()
        // The SDK adds figures of its own exporter.
        .filter(scope -> scope.getScope().getName().equals("dev.sorcha.peer"))
        .flatMap(scope -> scope.getMetricsList().stream())
        .collect(Collectors.toMap(Metric::getName, metric -> metric, (a, b) -> a, TreeMap::new));
  }

  private static Metric named(Map<String, Metric> metrics, String name) {
    return metrics.getOrDefault(name, Metric.getDefaultInstance());
  }

  private static double accepted(Map<String, Metric> metrics) {
    return named(metrics, "transactions_submitted_total").getSum().getDataPointsList().stream()
        .filter(point -> point.getAttributes(0).getValue().getStringValue().equals("accepted"))
        .mapToDouble(NumberDataPoint::getAsDouble)
        .sum();
  }

  private static List<String> names(String page) {
    return page.lines()
        .filter(line -> line.startsWith("# TYPE "))
        .map(line -> line.substring("# TYPE ".length(), line.lastIndexOf(' ')))
        .toList();
  }

  private static String scrape(PeerNode node) throws Exception {
    return ApiClient.at(node.telemetry().orElseThrow()).get("/metrics").body();
  }

  @Test
  void missingCollectorIsLoggedOnce() throws Exception {
    Logger logger =
        (Logger) LoggerFactory.getLogger("dev.sorcha.peer.telemetry.metrics.WatchedMetricExporter");
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try (RefusingPort nobody = new RefusingPort();
        PeerNode alder = start("alder", to("http://127.0.0.1:" + nobody.number()))) {
      await().atMost(Nodes.SOON).until(() -> !lines.list.isEmpty());
      assertThat(scrape(alder)).contains("peer_count");
    } finally {
      logger.detachAppender(lines);
    }
    // The last export, at the end of the node, has failed, too.
    assertThat(lines.list)
        .extracting(ILoggingEvent::getMessage)
        .containsExactly("metrics-not-exported");
  }

  /** Such variables often apply to all programs of a machine. */
  @Test
  void startsWithoutTheExportWhenASettingIsUnusable() throws Exception {
    Map<String, String> unusable = new TreeMap<>(to("http://127.0.0.1:4318"));
    unusable.put("otel.metric.export.interval", "often");
    try (PeerNode alder = start("alder", unusable)) {
      assertThat(scrape(alder)).contains("peer_count");
    }
  }
}
