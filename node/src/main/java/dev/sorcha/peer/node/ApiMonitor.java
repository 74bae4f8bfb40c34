package dev.sorcha.peer.node;

import dev.sorcha.peer.api.service.admin.NodeFacts;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.api.service.admin.TrafficTotals;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.facts.Measured;
import dev.sorcha.peer.base.facts.Trail;
import dev.sorcha.peer.base.lifecycle.StartContext;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.health.HealthVerdict;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.Traffic;
import dev.sorcha.peer.store.events.EventFile;
import dev.sorcha.peer.telemetry.metrics.EventLines;
import dev.sorcha.peer.telemetry.metrics.Metrics;
import java.net.URI;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;

/** Supplies the services with the node's health, metrics and events. */
final class ApiMonitor implements NodeMonitor {

  private final NodeSettings settings;
  private final NodeParts node;
  private final Metrics metrics;
  private final Instant startedAt;
  private final InstantSource wallClock;
  private volatile String telemetry = "";

  ApiMonitor(StartContext context, NodeParts node) {
    this.settings = context.settings();
    this.node = node;
    this.metrics = node.monitoring().metrics();
    this.startedAt = context.clock().instant();
    this.wallClock = context.wallClock();
  }

  /** Sets the address of metrics and probes, which is known once their port is bound. */
  void setTelemetry(URI address) {
    telemetry = address.toString();
  }

  @Override
  public String version() {
    return PeerNode.VERSION;
  }

  @Override
  public NodeFacts facts() {
    return new NodeFacts(
        settings.name(),
        node.setup().identity().id(),
        PeerNode.VERSION,
        startedAt,
        node.network().address().toString(),
        node.roles(),
        node.setup().isLeaf(),
        settings.membership().failureThreshold(),
        node.directory().path().toAbsolutePath().normalize().toString(),
        telemetry,
        node.reloads().settings().origins());
  }

  @Override
  public HealthVerdict health() {
    return node.health().look();
  }

  @Override
  public PeerNames names() {
    return node.names().current();
  }

  @Override
  public Map<PeerId, String> carriers() {
    return node.network().port().connector().carriersByPeer();
  }

  @Override
  public boolean prefersStreams() {
    return settings.link().ladder().preferred() == Transport.GRPC_STREAM;
  }

  @Override
  public boolean isConfiguredAsBranch() {
    // A member of a private network knows the authority's address from its invitation.
    boolean hasHub =
        !node.reloads().settings().bootstrap().isEmpty() || node.setup().network().isPresent();
    return hasHub && settings.externalHost().isEmpty();
  }

  @Override
  public String networkName() {
    return node.setup().rules().network();
  }

  @Override
  public Instant latestTime() {
    return node.network().port().clockOffset().latest(wallClock.instant());
  }

  @Override
  public Measured measured() {
    return metrics.criteria();
  }

  @Override
  public List<Facts.Backlog> backlogs() {
    return node.health().backlogs();
  }

  @Override
  public List<Facts.Unread> unread() {
    return node.health().unread();
  }

  @Override
  public TrafficTotals traffic() {
    Traffic traffic = node.network().port().traffic();
    return new TrafficTotals(
        traffic.sentBytes(), traffic.receivedBytes(), metrics.submitted(), metrics.received());
  }

  @Override
  public Map<String, Object> originalMetrics() {
    return metrics.originalFigures().values();
  }

  @Override
  public Trail trace(TxId id) {
    return node.monitoring().trails().find(id).orElse(Trail.NOTHING);
  }

  @Override
  public EventFile events() {
    return node.journal().file().orElseThrow();
  }

  @Override
  public void recordAction(String action, String target) {
    node.journal().happened(EventLines.action(action, target));
  }

  @Override
  public void countOversizedSubmission() {
    metrics.refusedTooLarge();
  }
}
