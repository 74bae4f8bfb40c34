package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.base.facts.Measured;
import dev.sorcha.peer.base.facts.MessageCounts;
import dev.sorcha.peer.base.facts.StoreStatus;
import dev.sorcha.peer.base.facts.SubmissionStats;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.base.memory.ProcessMemory;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Limit;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.health.HealthVerdict;
import dev.sorcha.peer.core.health.OpenLosses;
import dev.sorcha.peer.core.health.ValidationFacts;
import dev.sorcha.peer.core.model.PeerAddress;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The node's metrics for Prometheus, under the names of the original services.
 *
 * <p>The loop's thread calls {@link #stepped} for every step, which only increments existing
 * counters. No label holds a peer, an address or a hash, so the number of series is bounded.
 *
 * <p>Names: a counter in bytes is {@code bandwidth_sent_bytes_total} on the page; its OpenMetrics
 * family is the original services' {@code bandwidth_sent_bytes}. A time is {@code
 * last_successful_discovery_timestamp_seconds}, with the original name without the unit as an
 * alias.
 */
public final class Metrics implements AutoCloseable {

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Supplier<NodeStatus> status;
  private final StatusGauges gauges;
  private final HealthGauges health = new HealthGauges(registry);
  private final MessageMeters messages = new MessageMeters(registry);
  private final ValidationMeters validation = new ValidationMeters(registry);
  private final PeerCounters peers;
  private final Map<Offence, Counter> offences;
  private final Map<Limit, Counter> limits;
  private final Map<Report.Refusal, Counter> refused;
  private final Counter gossipRounds;
  private final Counter accepted;
  private final Counter already;
  private final EventCounters events;
  private final ReconcileCounters reconciling;
  private final TransactionMeters transactions;
  private final ArrivalMeters arrivals;
  private final LinkCounters links;
  private final AddressMeters address;
  private final LongSupplier sentBytes;
  private final LongSupplier receivedBytes;
  private final JvmGcMetrics collections = new JvmGcMetrics();
  private final Counter chunkBytes;
  private final Counter damageFound;
  private final Counter damageRepaired;
  private final MultiGauge subscriberLag;
  private final MultiGauge subscriberLagSeconds;

  /**
   * @param version of this program
   * @param status supplies the last known status, once per page and without long waits
   * @param sentBytes bytes sent to peers since the start
   * @param receivedBytes bytes received from peers since the start
   * @param bootstrap addresses of the configured bootstrap nodes
   * @param store supplies the figures of the store without waiting
   * @param around supplies clocks and certificates without waiting
   */
  public Metrics(
      String version,
      Supplier<NodeStatus> status,
      LongSupplier sentBytes,
      LongSupplier receivedBytes,
      Set<PeerAddress> bootstrap,
      Supplier<StoreStatus> store,
      Supplier<EnvironmentFigures> around) {
    this.status = status;
    this.sentBytes = sentBytes;
    this.receivedBytes = receivedBytes;
    Meters meters = new Meters(registry);
    this.gauges = new StatusGauges(registry, status.get());
    new StoreGauges(registry, store);
    new SurroundingGauges(registry, around);
    this.subscriberLag =
        MultiGauge.builder("subscriber.lag")
            .description("Messages or transactions that a named subscriber has not acknowledged")
            .register(registry);
    this.subscriberLagSeconds =
        MultiGauge.builder("subscriber.lag.seconds")
            .description("Time for which a named subscriber has not acknowledged a delivery")
            .register(registry);
    this.transactions = new TransactionMeters(meters, System::nanoTime);
    registry.getPrometheusRegistry().register(transactions::originalSummary);
    this.arrivals = new ArrivalMeters(meters, System::nanoTime);
    this.links = new LinkCounters(meters);
    this.address = new AddressMeters(meters);
    this.peers = new PeerCounters(meters, bootstrap);
    this.offences =
        meters.counters(Offence.class, "peer.offences", "offence", "Protocol violations");
    this.limits =
        meters.counters(
            Limit.class, "peer.limits.reached", "limit", "Peers that met a limit, once a minute");
    this.refused =
        meters.counters(
            Report.Refusal.class, "transactions.refused", "reason", "Refused submissions");
    this.gossipRounds = meters.counter("gossip.rounds", "Batches of announcements or pushes");
    this.accepted = submitted(meters, "accepted");
    this.already = submitted(meters, "already");
    this.events = new EventCounters(meters);
    this.damageFound = meters.counter("store.damage.found", "Transactions found damaged on disk");
    this.damageRepaired =
        meters.counter("store.repairs", "Damaged transactions that were repaired");
    this.chunkBytes = meters.counter("transfer.sent.bytes", "Bytes of chunks sent on links");
    this.reconciling = new ReconcileCounters(meters);
    FunctionCounter.builder("bandwidth.sent", sentBytes, LongSupplier::getAsLong)
        .baseUnit("bytes")
        .description("Bytes of messages sent to peers, without HTTP/2 and TLS")
        .register(registry);
    FunctionCounter.builder("bandwidth.received", receivedBytes, LongSupplier::getAsLong)
        .baseUnit("bytes")
        .description("Bytes of messages received from peers, without HTTP/2 and TLS")
        .register(registry);
    Gauge.builder("peer.build.info", () -> 1)
        .tag("version", version)
        .tag("java", Runtime.version().toString())
        .description("Always 1; the labels hold the versions")
        .register(registry);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    collections.bindTo(registry);
    FunctionCounter.builder("process.cpu", ProcessHandle.current(), Metrics::cpuSeconds)
        .baseUnit("seconds")
        .description("Processor time of the process")
        .register(registry);
    new FileDescriptorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
  }

  private static double cpuSeconds(ProcessHandle process) {
    return process.info().totalCpuDuration().map(time -> time.toMillis() / 1e3).orElse(0.0);
  }

  private static Counter submitted(Meters meters, String result) {
    return meters.counter(
        "transactions.submitted",
        "result",
        result,
        "Accepted submissions; already: the node had the same bytes");
  }

  /** Returns the number of accepted submissions since the start. */
  public long submitted() {
    return (long) accepted.count();
  }

  /** Returns the number of verified transactions from peers since the start. */
  public long received() {
    return events.counted(NodeEvent.Learned.class);
  }

  /** Returns the measurements for the success criteria of the original services. */
  public Measured criteria() {

    return new Measured(
        peers.bootstrapSeconds(),
        arrivals.timed(),
        arrivals.quantileSeconds(0.95),
        transactions.quantileSeconds(0.99),
        transactions.toldEntries(),
        transactions.tellingBytes(),
        ProcessMemory.bytes(),
        arrivals());
  }

  /** Returns the figures about the delivery of own submissions. */
  public SubmissionStats arrivals() {
    return new SubmissionStats(
        (long) accepted.count(),
        arrivals.arrived(),
        events.counted(NodeEvent.InCustody.class),
        events.counted(NodeEvent.DeadLetterDiscarded.class),
        arrivals.lastArrived(),
        arrivals.timed(),
        arrivals.quantileSeconds(0.5),
        arrivals.quantileSeconds(0.95));
  }

  /**
   * Adds the use of a bounded resource.
   *
   * @param resource value of the label
   */
  public void watchResource(String resource, LongSupplier used, LongSupplier limit) {
    ResourceGauges.add(registry, resource, used, limit);
  }

  /**
   * Adds a metric of the peer port's connections.
   *
   * @param abusive number of connections closed for abuse since the start
   */
  public void watchConnections(LongSupplier abusive) {
    FunctionCounter.builder("connections.abusive", abusive, LongSupplier::getAsLong)
        .description("Peer connections closed for abuse")
        .register(registry);
  }

  /** Adds the bytes that compression has saved since the start. */
  public void watchCompression(LongSupplier savedBytes) {
    FunctionCounter.builder("compression.saved", savedBytes, LongSupplier::getAsLong)
        .baseUnit("bytes")
        .description("Bytes not sent to peers thanks to gzip")
        .register(registry);
  }

  /**
   * Adds metrics of exported and lost spans.
   *
   * @param exported spans accepted by the collector since the start
   * @param dropped spans lost because too many waited
   * @param refused spans lost because the collector refused them or did not answer
   */
  public void watchSpans(LongSupplier exported, LongSupplier dropped, LongSupplier refused) {
    FunctionCounter.builder("spans.exported", exported, LongSupplier::getAsLong)
        .description("Exported OpenTelemetry spans")
        .register(registry);
    lostSpans("queue_full", dropped);
    lostSpans("not_exported", refused);
  }

  /** Adds the numbers of this node's copies of tables that have each problem. */
  public void watchTables(LongSupplier oversized, LongSupplier incomplete, LongSupplier overdue) {
    tableProblems("oversized", oversized);
    tableProblems("incomplete", incomplete);
    tableProblems("overdue", overdue);
  }

  private void tableProblems(String problem, LongSupplier count) {
    Gauge.builder("value.table.problems", count::getAsLong)
        .tag("problem", problem)
        .description(
            "Copies of tables of values that have met a limit, missed a change, or missed two"
                + " repeats")
        .register(registry);
  }

  /** Sets the source of the message counters. */
  public void watchMessages(Supplier<MessageCounts> counts) {
    messages.watch(counts);
  }

  /** Sets the source of the validator's figures. */
  public void watchValidation(Supplier<ValidationFacts> facts) {
    validation.watch(facts);
  }

  /** Takes the results of a health check. Any thread. */
  public void onHealthChecked(HealthVerdict verdict, OpenLosses losses, List<Facts.Unread> unread) {
    health.update(verdict, losses, unread);
  }

  /**
   * Sets the number of leaves in the network, and of those with a link to this node. Any thread.
   */
  public void onLeavesCounted(int admitted, int linked) {
    health.updateLeaves(admitted, linked);
  }

  /** Sets the lag of all named subscribers. Any thread. */
  public void subscribersLag(List<Facts.Backlog> backlogs) {
    subscriberLag.register(rows(backlogs, Facts.Backlog::transactions), true);
    subscriberLagSeconds.register(rows(backlogs, lag -> lag.since().toSeconds()), true);
  }

  private static List<MultiGauge.Row<?>> rows(
      List<Facts.Backlog> backlogs, ToLongFunction<Facts.Backlog> value) {
    return backlogs.stream()
        .<MultiGauge.Row<?>>map(lag ->
            MultiGauge.Row.of(Tags.of("subscriber", lag.subscriber()), value.applyAsLong(lag)))
        .toList();
  }

  private void lostSpans(String reason, LongSupplier count) {
    FunctionCounter.builder("spans.lost", count, LongSupplier::getAsLong)
        .tag("reason", reason)
        .description("Lost OpenTelemetry spans")
        .register(registry);
  }

  /** Counts a submission that the API refused because of its size. Any thread. */
  public void refusedTooLarge() {
    Meters.count(refused, Report.Refusal.TOO_LARGE);
  }

  /** Observes a step of the core, on the loop's thread. */
  public void stepped(Input input, List<Effect> effects) {
    switch (input) {
      case Input.DialAnswered answered -> peers.answered(answered);
      case Input.DialFailed failed -> peers.dialFailed(failed);
      case Input.CallFailed(var to, var request, var failure) -> peers.callFailed(failure);
      case Input.LinkUp up -> peers.linked(up);
      case Input.FrameArrived(var link, var frame, var ours) -> arrived(link, frame);
      case Input.Started other -> peers.started();
      case Input.LookedUp(var findings) -> address.lookedUp(findings);
      case Input.LinkDown(var link, var reason) -> {
        links.down(link);
        arrivals.down(link);
      }
      case Input.Received(var from, var request, var replyTo) -> {
        if (request instanceof Request.Notify) {
          transactions.heard(1);
        }
      }
      case Input.Appended(var ids) -> ids.forEach(arrivals::accepted);
      case Input.Question _, Input.OfStore _, Input.Answered _, Input.Offended _ -> {}
      case Input.BytesRead _,
          Input.LineMeasured _,
          Input.StorageChanged _,
          Input.ValidatorChanged _,
          Input.InvalidRetried _,
          Input.IndexingChanged _,
          Input.LineBusy _,
          Input.SendQueueAdvanced _,
          Input.SummaryMade _,
          Input.OfRelay _ -> {}
      case Input.ChunkLeft _, Input.Served _, Input.TimerFired _, Input.NetworkChanged _ -> {}
      case Input.Vouched _,
          Input.Revoked _,
          Input.Excluded _,
          Input.StatementsKnown _,
          Input.OfHistory _ -> {}
      case Input.Reconfigured _, Input.BatchEnded _, Input.Stopping _ -> {}
    }
    boolean announced = false;
    for (Effect effect : effects) {
      announced |= count(effect);
    }
    if (announced) {
      gossipRounds.increment();
    }
  }

  private void arrived(LinkId link, Frame frame) {
    if (frame instanceof Frame.Announce announce) {
      transactions.heard(announce.entries().size());
    } else if (frame instanceof Frame.Stored stored) {
      arrivals.stored(link, stored);
    } else if (frame instanceof Frame.Goodbye(var reason)) {
      links.goodbye(link, reason);
    }
  }

  /** Counts an effect. Returns true if the effect announces or pushes a transaction. */
  private boolean count(Effect effect) {
    switch (effect) {
      case Effect.Dial dial -> peers.dialled(dial.transport());
      case Effect.Tell(var replyTo, Report.OfSubmission answer) -> count(answer);
      case Effect.Tell(_, Report.Batch batch) -> batch.outcomes().forEach(this::count);
      case Effect.Publish(var event) -> count(event);
      case Effect.Send(var link, var dialect, Frame.Announce announce, _) -> {
        transactions.told(announce.entries().size());
        arrivals.sent(link, announce);
        return true;
      }
      case Effect.Call(var to, var at, var transport, Request.Notify notify) -> {
        transactions.told(1);
        return true;
      }
      case Effect.Send(var link, var dialect, Frame.Large.Piece piece, _) ->
          chunkBytes.increment(piece.chunk().size());
      case Effect.Send(var link, var dialect, Frame.Recon frame, _) -> reconciling.sent(frame);
      case Effect.Send(var link, var dialect, Frame.Push push, _) -> {
        arrivals.sent(link, push);
        return true;
      }
      case Effect.Close(var link, var reason) -> links.closed(link, reason);
      case Effect.ForAdapter _, Effect.Tell _, Effect.Respond _, Effect.Schedule _ -> {}
    }
    return false;
  }

  private void count(Report.OfSubmission answer) {
    switch (answer) {
      case Report.Accepted(var id, var sequence, var again) ->
          (again ? already : accepted).increment();
      case Report.Refused(var id, var code, var detail) -> Meters.count(refused, code);
    }
  }

  private void count(NodeEvent event) {
    events.count(event);
    switch (event) {
      case NodeEvent.Accepted own -> {
        transactions.accepted(own.id(), own.sizeBytes());
        arrivals.accepted(own.id());
      }
      case NodeEvent.Learned learned -> transactions.learned(learned.sizeBytes());
      case NodeEvent.InCustody safe -> transactions.inCustody(safe.id());
      case NodeEvent.DeadLettered(var letter) -> {
        transactions.dead(letter.id());
        arrivals.dead(letter.id());
      }
      case NodeEvent.Offended offended -> Meters.count(offences, offended.offence());
      case NodeEvent.LimitReached(_, var limit, _) -> Meters.count(limits, limit);
      case NodeEvent.TransportChosen chosen -> peers.chosen(chosen);
      case NodeEvent.RoundEnded round -> peers.roundEnded(round);
      case NodeEvent.CheckFailed check -> peers.checkFailed(check.failure());
      case NodeEvent.ReachabilityChanged changed -> address.reachability(changed.verdict());
      case NodeEvent.Reconciled round -> reconciling.round(round);
      case NodeEvent.StorageDamaged(var count) -> damageFound.increment((double) count);
      case NodeEvent.StorageRepaired(var count, _) -> damageRepaired.increment((double) count);
      case NodeEvent.OrderRead order -> reconciling.orderRead(order);
      // Not counted here: EventCounters and the inputs count some of them.
      case NodeEvent.DuplicateBody _, NodeEvent.AttemptFailed _, NodeEvent.DeadLetterRetried _ -> {}
      case NodeEvent.DeadLetterDiscarded _, NodeEvent.PullExhausted _ -> {}
      case NodeEvent.TransactionTooLarge _, NodeEvent.TransactionsMissed _ -> {}
      case NodeEvent.AnnouncementIgnored _, NodeEvent.Excluded _, NodeEvent.MemberRemoved _ -> {}
      case NodeEvent.Banned _, NodeEvent.BannedByOperator _, NodeEvent.StorageFailed _ -> {}
      case NodeEvent.BreakerOpened _, NodeEvent.PeerRemoved _, NodeEvent.PeerSuspected _ -> {}
      case NodeEvent.AddressChanged _, NodeEvent.TransferBegun _, NodeEvent.TransferMoved _ -> {}
      case NodeEvent.TransferEnded _, NodeEvent.TransferFailed _ -> {}
      case NodeEvent.DialFailed _, NodeEvent.DeadLettersFull _ -> {}
      case NodeEvent.SubscriberSuspended _, NodeEvent.Draining _, NodeEvent.Drained _ -> {}
      case NodeEvent.Unbanned _, NodeEvent.PeerUp _, NodeEvent.PeerDown _ -> {}
      case NodeEvent.BreakerClosed _, NodeEvent.BootstrapSilent _, NodeEvent.PeersDiscovered _ -> {}
      case NodeEvent.PeerVerified _, NodeEvent.PartitionSuspected _, NodeEvent.PartitionOver _ -> {}
      case NodeEvent.StateChanged _, NodeEvent.ScoreChanged _ -> {}
      case NodeEvent.HistoryBegun _, NodeEvent.HistoryEnded _, NodeEvent.TransactionsLost _ -> {}
    }
  }

  /** Returns the eleven metrics of the original services under their original names. */
  public OriginalFigures originalFigures() {
    NodeStatus now = status.get();
    Map<String, Object> latency = new LinkedHashMap<>();
    latency.put("count", transactions.measured());
    latency.put("p50Seconds", transactions.quantileSeconds(0.5));
    latency.put("p95Seconds", transactions.quantileSeconds(0.95));
    latency.put("p99Seconds", transactions.quantileSeconds(0.99));
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("peer_count", now.peers().size());
    values.put("peer_count_active", now.network().active());
    values.put("transaction_distribution_latency", latency);
    values.put("transaction_queue_size", now.outbox());
    values.put("bandwidth_sent_bytes", sentBytes.getAsLong());
    values.put("bandwidth_received_bytes", receivedBytes.getAsLong());
    values.put("connection_errors_total", peers.connectionErrors());
    values.put("gossip_rounds_total", (long) gossipRounds.count());
    values.put("peer_service_status", Meters.label(now.state()));
    values.put(
        "last_successful_discovery",
        now.discovery().lastSuccess().map(NodeClock::shownMillis).orElse(0L));
    values.put("network_partition_detected", !now.network().partitionSigns().isEmpty());
    return new OriginalFigures(values);
  }

  /** Returns the page in Prometheus' text format. */
  public String scrape() {
    gauges.update(status.get());
    return registry.scrape();
  }

  /** Returns the metrics of the page for another format. */
  MetricSnapshots snapshots() {
    gauges.update(status.get());
    return registry.getPrometheusRegistry().scrape();
  }

  @Override
  public void close() {
    collections.close();
    registry.close();
  }
}
