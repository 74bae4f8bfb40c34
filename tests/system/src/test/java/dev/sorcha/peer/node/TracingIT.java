package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.node.OtlpCollector.Exported;
import dev.sorcha.peer.support.ApiClient;
import io.opentelemetry.proto.trace.v1.Span;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests the spans of real nodes, with and without a collector. */
@Tag("system")
final class TracingIT {

  /** Silenced as in the program's logback.xml: the SDK logs every failed batch. */
  private static final java.util.logging.Logger BATCHES =
      java.util.logging.Logger.getLogger("io.opentelemetry.exporter");

  @TempDir Path root;
  private Nodes nodes;
  private final List<PeerNode> traced = new ArrayList<>();

  @BeforeEach
  void begin() {
    BATCHES.setLevel(java.util.logging.Level.OFF);
    nodes = new Nodes(root);
  }

  @AfterEach
  void end() {
    traced.forEach(PeerNode::close);
    nodes.close();
  }

  private static Map<String, String> to(String endpoint, String... more) {
    Map<String, String> settings = new TreeMap<>();
    settings.put("otel.exporter.otlp.endpoint", endpoint);
    settings.put("otel.metrics.exporter", "none");
    settings.put("otel.traces.sampler.arg", "1");
    settings.put("otel.bsp.schedule.delay", "50");
    settings.put("otel.java.exporter.otlp.retry.disabled", "true");
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    return settings;
  }

  private PeerNode start(Map<String, String> telemetry, String name, PeerNode... bootstrap)
      throws StartException {
    return start(telemetry, name, false, bootstrap);
  }

  private PeerNode start(
      Map<String, String> telemetry, String name, boolean served, PeerNode... bootstrap)
      throws StartException {
    PeerNode node =
        Assemblies.withTelemetry(
                nodes.settings(name, bootstrap).with(changes -> changes.localListeners = served),
                telemetry)
            .start();
    traced.add(node);
    return node;
  }

  @Test
  void aTransactionIsOneTraceOverAllNodes() throws Exception {
    try (OtlpCollector collector = new OtlpCollector()) {
      PeerNode alder = start(to(collector.endpoint()), "alder");
      PeerNode birch = start(to(collector.endpoint()), "birch", alder);
      PeerNode cedar = start(to(collector.endpoint()), "cedar", alder);
      Nodes.awaitReachable(2, alder, birch, cedar);
      // Too large for a push: announced and requested.
      Transaction transaction = Nodes.transaction(200 << 10, 1);
      assertThat(Nodes.submit(birch, transaction)).isInstanceOf(Report.Accepted.class);
      Nodes.awaitHeld(transaction, alder, cedar);
      await()
          .atMost(Nodes.SOON)
          .untilAsserted(() -> {
            assertThat(collector.of(transaction.id(), alder.id(), "receive")).hasSize(1);
            assertThat(collector.of(transaction.id(), cedar.id(), "receive")).hasSize(1);
            assertThat(collector.of(transaction.id(), birch.id(), "custody")).hasSize(1);
          });

      Exported submit = only(collector.of(transaction.id(), birch.id(), "submit"));
      assertThat(submit.parent()).isEmpty();
      assertThat(submit.resource())
          .containsEntry("service.name", "sorcha-peer")
          .containsEntry("sorcha.node.name", "birch");
      Map<String, Exported> mains =
          collector.of(transaction.id()).stream()
              .filter(span -> span.name().equals("receive") || span.name().equals("submit"))
              .collect(Collectors.toMap(Exported::node, span -> span));
      assertThat(mains).hasSize(3);
      for (PeerNode node : List.of(alder, cedar)) {
        Exported receive = only(collector.of(transaction.id(), node.id(), "receive"));
        String sender = receive.attributes().getOrDefault("sorcha.peer.id", "");
        assertThat(mains).containsKey(sender);
        assertThat(mains)
            .extractingByKey(sender)
            .extracting(Exported::id)
            .isEqualTo(receive.parent());
        assertThat(receive.attributes()).containsEntry("sorcha.via", "get");
        Exported get = only(collector.of(transaction.id(), node.id(), "get"));
        assertThat(get.parent()).isEqualTo(receive.id());
        assertThat(get.span().getKind()).isEqualTo(Span.SpanKind.SPAN_KIND_CLIENT);
        assertThat(collector.of(transaction.id(), node.id(), "store")).hasSize(1);
      }
      assertThat(collector.of(transaction.id(), birch.id(), "announce")).isNotEmpty();
      // Every span except the root has its parent in the trace.
      List<String> ids = collector.of(transaction.id()).stream().map(Exported::id).toList();
      assertThat(collector.of(transaction.id()))
          .allMatch(span -> span.parent().isEmpty() == span.name().equals("submit"))
          .allMatch(span -> span.parent().isEmpty() || ids.contains(span.parent()));
    }
  }

  private static Exported only(List<Exported> spans) {
    assertThat(spans).hasSize(1);
    return spans.getFirst();
  }

  @Test
  void allNodesFollowTheSameTransactions() throws Exception {
    try (OtlpCollector collector = new OtlpCollector()) {
      Map<String, String> some = to(collector.endpoint(), "otel.traces.sampler.arg", "0.3");
      PeerNode alder = start(some, "alder");
      PeerNode birch = start(some, "birch", alder);
      Nodes.awaitReachable(1, alder, birch);
      List<Transaction> all = new ArrayList<>();
      for (int i = 0; i < 60; i++) {
        all.add(Nodes.transaction(500, i));
        Nodes.submit(birch, all.getLast());
      }
      Nodes.awaitHeld(all.getLast(), alder);
      for (Transaction transaction : all) {
        Nodes.awaitHeld(transaction, alder);
      }
      // Waiting spans are exported at the end.
      birch.close();
      alder.close();

      List<String> submitted = tracesOf(collector, "submit");
      assertThat(submitted).hasSizeBetween(5, 35);
      assertThat(tracesOf(collector, "receive")).containsExactlyInAnyOrderElementsOf(submitted);
    }
  }

  private static List<String> tracesOf(OtlpCollector collector, String name) {
    return collector.all().stream()
        .filter(span -> span.name().equals(name))
        .map(Exported::trace)
        .toList();
  }

  @Test
  void linksTheApplicationsTraceAndRecordsDeliveries() throws Exception {
    try (OtlpCollector collector = new OtlpCollector()) {
      PeerNode alder = start(to(collector.endpoint()), "alder", true);
      Path data = root.resolve("alder");
      String token = ApiClient.token(data);
      URI api = alder.api().orElseThrow();
      Transaction transaction = Nodes.transaction(300, 7);
      String calling = "0af7651916cd43dd8448eb211c80319c";
      try (HttpSubscriber subscriber = new HttpSubscriber(api.toString(), token)) {
        ApiClient traced =
            ApiClient.ofNode(api, data)
                .withHeaders("traceparent", "00-" + calling + "-b7ad6b7169203331-01");
        assertThat(traced.post("/transactions", transaction.bytes()).statusCode()).isEqualTo(202);
        assertThat(subscriber.begin("subscriber=billing&after=0")).isEqualTo(200);
        subscriber.next();
        await()
            .atMost(Nodes.SOON)
            .until(() -> !collector.of(transaction.id(), alder.id(), "deliver").isEmpty());
      }

      Exported submit = only(collector.of(transaction.id(), alder.id(), "submit"));
      assertThat(submit.span().getLinksList())
          .extracting(link -> HexFormat.of().formatHex(link.getTraceId().toByteArray()))
          .containsExactly(calling);
      Exported deliver = only(collector.of(transaction.id(), alder.id(), "deliver"));
      assertThat(deliver.parent()).isEqualTo(submit.id());
      assertThat(deliver.attributes()).containsEntry("sorcha.subscriber", "billing");
    }
  }

  @Test
  void missingCollectorIsLoggedOnceWithoutDelays() throws Exception {
    Logger logger =
        (Logger) LoggerFactory.getLogger("dev.sorcha.peer.telemetry.tracing.SpanBacklog");
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try (RefusingPort nobody = new RefusingPort()) {
      PeerNode alder = start(to("http://127.0.0.1:" + nobody.number()), "alder");
      for (int i = 0; i < 20; i++) {
        assertThat(Nodes.submit(alder, Nodes.transaction(100, i)))
            .isInstanceOf(Report.Accepted.class);
      }
      await().atMost(Nodes.SOON).until(() -> !lines.list.isEmpty());
      Nodes.submit(alder, Nodes.transaction(100, 100));
      alder.close();

      assertThat(lines.list)
          .extracting(ILoggingEvent::getMessage)
          .containsExactly("spans-not-exported");
    } finally {
      logger.detachAppender(lines);
    }
  }

  @Test
  void silentCollectorDoesNotDelayTheStop() throws Exception {
    // Connections stay in the backlog of a socket without accept calls.
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      PeerNode alder = start(to("http://127.0.0.1:" + silent.getLocalPort()), "alder");
      Nodes.submit(alder, Nodes.transaction(100, 1));
      long before = System.nanoTime();
      alder.close();

      assertThat(Duration.ofNanos(System.nanoTime() - before)).isLessThan(Duration.ofSeconds(10));
    }
  }

  /** Such variables often apply to all programs of a machine. */
  @Test
  void startsWithoutTracesWhenASettingIsUnusable() throws Exception {
    for (String[] setting :
        new String[][] {
          {"otel.traces.sampler", "sometimes"},
          {"otel.exporter.otlp.protocol", "grpc"},
          {"otel.traces.exporter", "console"},
          {"otel.bsp.max.queue.size", "many"}
        }) {
      try (OtlpCollector collector = new OtlpCollector();
          PeerNode alder = start(to(collector.endpoint(), setting), "alder")) {
        assertThat(Nodes.submit(alder, Nodes.transaction(100, 1))).isNotNull();
      }
    }
  }

  @Test
  void loadsNoOpenTelemetryClassesByDefault() throws Exception {
    assertThat(loaded("off")).isEmpty();
    // Control: with the setting the classes are loaded.
    try (OtlpCollector collector = new OtlpCollector()) {
      assertThat(loaded("traces", "-Dotel.exporter.otlp.endpoint=" + collector.endpoint()))
          .isNotEmpty();
    }
  }

  /** Returns the OpenTelemetry classes that a node loads for a submission and a scrape. */
  private List<String> loaded(String name, String... options) throws Exception {
    Path classes = root.resolve(name + ".classes");
    NodeProcess.Program program =
        StartUpCache.program().with("-Xlog:class+load=info:file=" + classes).with(options);
    try (NodeProcess node = NodeProcess.run(program, root.resolve(name))) {
      assertThat(node.isReady()).as(node.output()).isTrue();
      assertThat(node.submit(new byte[] {1})).isEqualTo(202);
      assertThat(ApiClient.at(node.telemetry()).get("/metrics").body())
          .contains("spans_exported_total");
      assertThat(node.stop()).isZero();
    }
    return Files.readAllLines(classes).stream()
        .filter(line -> line.contains("] io.opentelemetry."))
        .toList();
  }
}
