package dev.sorcha.peer.node.monitoring;

import dev.sorcha.peer.base.facts.Resource;
import dev.sorcha.peer.base.lifecycle.StartContext;
import dev.sorcha.peer.base.loop.InputObserver;
import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.net.peering.PeerNetwork;
import dev.sorcha.peer.net.peerport.wiring.PeerPort;
import dev.sorcha.peer.node.engine.Version;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.telemetry.metrics.EnvironmentFigures;
import dev.sorcha.peer.telemetry.metrics.EventLog;
import dev.sorcha.peer.telemetry.metrics.Metrics;
import dev.sorcha.peer.telemetry.otlp.OtlpNode;
import dev.sorcha.peer.telemetry.trail.Trails;
import dev.sorcha.peer.telemetry.trail.TxSteps;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The metrics of a running node, and its records of the routes that transactions took. */
public final class Monitoring {

  private final StartContext context;
  private final PeerNetwork network;
  private final NodeSpans spans;
  private final Supplier<Optional<Instant>> apiCertificateUntil;
  private final Metrics metrics;
  private final Trails trails = new Trails();
  private boolean isExporting;

  /**
   * Registers the metrics of the core, the store and the peer port.
   *
   * @param status supplies the core's status, even if the core hangs
   */
  public Monitoring(
      StartContext context,
      Supplier<NodeStatus> status,
      TransactionStore store,
      PeerNetwork network,
      NodeSpans spans,
      Supplier<Optional<Instant>> apiCertificateUntil) {
    this.context = context;
    this.network = network;
    this.spans = spans;
    this.apiCertificateUntil = apiCertificateUntil;
    PeerPort port = network.port();
    this.metrics =
        new Metrics(
            Version.CURRENT,
            status,
            port.traffic()::sentBytes,
            port.traffic()::receivedBytes,
            context.settings().bootstrap().stream()
                .map(BootstrapNode::address)
                .collect(Collectors.toSet()),
            store::status,
            this::environment);
    context.parts().add(metrics);
    metrics.watchConnections(port::abusiveConnections);
    metrics.watchCompression(port.traffic()::savedBytes);
    metrics.watchResource("inputs", context.mailbox()::waiting, () -> Mailbox.MAX_WAITING);
    watch(port.resources());
    watch(store.resources());
    spans.countIn(metrics);
  }

  /**
   * Starts to push the metrics to a collector, if the settings ask for it.
   *
   * @param telemetry OpenTelemetry's settings under the names of its Java properties
   */
  public void startExport(Map<String, String> telemetry, OtlpNode node) {
    Optional<AutoCloseable> export = MetricsPush.start(telemetry, node, metrics, context.log());
    export.ifPresent(context.parts()::add);
    isExporting = export.isPresent();
  }

  /** Whether the metrics are pushed to a collector. */
  public boolean isExporting() {
    return isExporting;
  }

  /** Adds gauges for the use and the limit of each resource. */
  public void watch(List<Resource> resources) {
    resources.forEach(one -> metrics.watchResource(one.name(), one.used(), one::limit));
  }

  public Metrics metrics() {
    return metrics;
  }

  public Trails trails() {
    return trails;
  }

  /**
   * Returns the observer that feeds each step of the core to metrics, health, traces and the log.
   */
  public InputObserver observer(InputObserver health) {
    // Without local listeners, no client could read the routes of transactions.
    Optional<TxSteps.Listener> routes =
        context.settings().localListeners() ? Optional.of(trails) : Optional.empty();
    TxSteps steps =
        new TxSteps(
            context.clock(),
            Stream.of(routes, spans.listener()).flatMap(Optional::stream).toList());
    EventLog log = new EventLog();
    return (input, effects) -> {
      metrics.stepped(input, effects);
      health.stepped(input, effects);
      steps.stepped(input, effects);
      log.stepped(input, effects);
    };
  }

  private EnvironmentFigures environment() {
    return new EnvironmentFigures(
        network.tls().certificateUntil(),
        apiCertificateUntil.get(),
        network.port().clockOffset().ahead(),
        network.port().refusedConnections());
  }
}
