package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.Limit;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.model.NetworkState;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/** Gauges from the node's status, updated for each page. */
final class StatusGauges {

  private volatile NodeStatus latest;

  StatusGauges(MeterRegistry registry, NodeStatus first) {
    this.latest = first;
    gauge(registry, "peer.count", "Peers in the table", now -> now.peers().size());
    gauge(
        registry,
        "peer.count.active",
        "Peers with a link or a successful last check",
        now -> now.network().active());
    standing(registry, "new", now -> now.peers().size() - tried(now));
    standing(registry, "tried", StatusGauges::tried);
    standing(registry, "departed", now -> now.network().departed());
    gauge(
        registry,
        "network.partition.detected",
        "1 during a suspected partition",
        now -> now.network().partitionSigns().isEmpty() ? 0 : 1);
    gauge(
        registry,
        "network.health.ratio",
        "Share of known peers that are active",
        now -> Math.min(1, now.network().active() / (double) Math.max(1, now.peers().size())));
    gauge(registry, "transaction.queue.size", "Submissions in the outbox", NodeStatus::outbox);
    gauge(
        registry,
        "transaction.queue.capacity",
        "Limit of the outbox",
        now -> now.queue().capacity());
    gauge(
        registry,
        "transaction.queue.capacity.bytes",
        "Limit for the bytes of the outbox and of dead letters",
        now -> now.queue().capacityBytes());
    gauge(
        registry,
        "transaction.queue.copied",
        "Submissions in the outbox that a peer has stored; they do not count against its limit",
        now -> now.queue().copied());
    gauge(
        registry,
        "transaction.queue.bytes",
        "Bytes of the outbox and of dead letters",
        now -> now.queue().waitingBytes());
    gauge(
        registry,
        "transaction.queue.in.flight",
        "Submissions sent to peers without an ack",
        now -> now.queue().inFlight());
    gauge(
        registry,
        "transaction.queue.oldest.age.seconds",
        "Age of the oldest submission in the outbox; 0: empty",
        now ->
            now.queue()
                .oldest()
                .map(since ->
                    Math.max(0, NodeClock.PROCESS.wall().millis() - NodeClock.shownMillis(since))
                        / 1e3)
                .orElse(0.0));
    gauge(registry, "transaction.dead.letters.size", "Dead letters", now -> now.queue().dead());
    gauge(
        registry,
        "transactions.pulling",
        "Announced transactions that the node is fetching",
        NodeStatus::pulling);
    gauge(registry, "transactions.seen", "Known IDs in memory", NodeStatus::seen);
    gauge(
        registry,
        "history.fetching",
        "1 while the node fetches old transactions from an archive node",
        now -> now.history().phase() == NodeStatus.HistoryPhase.FETCHING ? 1 : 0);
    gauge(
        registry,
        "history.transactions",
        "Old transactions fetched from archive nodes since the start",
        now -> now.history().transactions());
    gauge(
        registry,
        "history.remaining",
        "Deliveries of the archive node that the node has not compared",
        now -> now.history().remaining());
    connections(registry, "grpc_stream", "outbound", "stream out");
    connections(registry, "grpc_stream", "inbound", "stream in");
    connections(registry, "grpc", "outbound", "unary");
    connections(registry, "rest", "outbound", "rest");
    connections(registry, "polled", "inbound", "polled");
    for (Limit limit : Limit.values()) {
      Gauge.builder("peers.limited", this, it -> limited(it.latest, limit))
          .tag("limit", Meters.label(limit))
          .description("Peers that met this limit in the last minute")
          .register(registry);
    }
    for (NetworkState state : NetworkState.values()) {
      Gauge.builder("peer.service.status", this, it -> it.latest.state() == state ? 1 : 0)
          .tag("state", Meters.label(state))
          .description("1 for the node's state, 0 for the others")
          .register(registry);
    }
    for (Usage.Resource resource : Usage.Resource.values()) {
      ResourceGauges.add(
          registry,
          Meters.label(resource),
          () -> usageOf(resource).map(Usage::used).orElse(0L),
          () -> usageOf(resource).map(Usage::limit).orElse(0L));
    }
    for (String name :
        List.of("last.successful.discovery.timestamp.seconds", "last.successful.discovery")) {
      gauge(
          registry,
          name,
          "Last answer to a request for peers, in Unix seconds; 0: never",
          now ->
              now.discovery()
                  .lastSuccess()
                  .map(time -> NodeClock.shownMillis(time) / 1000.0)
                  .orElse(0.0));
    }
  }

  private Optional<Usage> usageOf(Usage.Resource resource) {
    return latest.usages().stream().filter(usage -> usage.resource() == resource).findFirst();
  }

  /** Adds a gauge of reachable peers by their transport. */
  private void connections(MeterRegistry registry, String protocol, String direction, String path) {
    Gauge.builder(
            "peer.connections",
            this,
            it -> it.latest.peers().stream().filter(peer -> peer.path().equals(path)).count())
        .tag("protocol", protocol)
        .tag("direction", direction)
        .description("Reachable peers; polled: a stream over REST that the peer opened")
        .register(registry);
  }

  private void gauge(
      MeterRegistry registry, String name, String description, ToDoubleFunction<NodeStatus> value) {
    Gauge.builder(name, this, it -> value.applyAsDouble(it.latest))
        .description(description)
        .register(registry);
  }

  private void standing(
      MeterRegistry registry, String standing, ToDoubleFunction<NodeStatus> value) {
    Gauge.builder("peers", this, it -> value.applyAsDouble(it.latest))
        .tag("standing", standing)
        .description("Peers; new: unverified, tried: reached once, departed: evicted and retried")
        .register(registry);
  }

  private static long tried(NodeStatus now) {
    return now.peers().stream().filter(NodeStatus.PeerView::tried).count();
  }

  private static long limited(NodeStatus now, Limit limit) {
    return now.limited().values().stream().filter(met -> met.contains(limit)).count();
  }

  /** Takes a new status. */
  void update(NodeStatus status) {
    latest = status;
  }
}
