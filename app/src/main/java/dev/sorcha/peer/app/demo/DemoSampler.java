package dev.sorcha.peer.app.demo;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.faults.FaultInjector;
import dev.sorcha.peer.node.PeerNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Takes snapshots of a demo and computes rates from their differences. */
final class DemoSampler {

  /** Time limit for an answer of a node. A node that stops gives none. */
  private static final int ANSWER_MILLIS = 500;

  /** Number of latest transactions in the percentiles. */
  private static final int RECENT = 1_000;

  private final DemoNetwork network;
  private final DemoLedger ledger;
  private final DemoEvents events;
  private final FaultInjector faults;
  private final int planned;
  private final boolean interactive;
  private final long sentBefore;
  private final Map<Integer, NodeStatus> known = new HashMap<>();
  private long lastNanos = System.nanoTime();
  private Map<Integer, Integer> lastDelivered = Map.of();
  private int lastSent;

  /**
   * @param planned number of transactions; 0 if it is unknown
   * @param interactive whether keys can be typed
   */
  DemoSampler(
      DemoNetwork network,
      DemoLedger ledger,
      DemoEvents events,
      FaultInjector faults,
      int planned,
      boolean interactive) {
    this.network = network;
    this.ledger = ledger;
    this.events = events;
    this.faults = faults;
    this.planned = planned;
    this.interactive = interactive;
    this.sentBefore = network.sentBytes();
  }

  /** Bytes on all peer ports per delivery since the start of this sampler, with bodies. */
  double wireBytesPerDelivery() {
    return sentBytes() / Math.max(1, ledger.remoteDeliveries());
  }

  private double sentBytes() {
    return network.sentBytes() - sentBefore;
  }

  /**
   * Takes a snapshot.
   *
   * @param trace lines to show
   */
  DemoView look(long runningMillis, List<String> trace) throws InterruptedException {
    long now = System.nanoTime();
    double seconds = Math.max(1e-3, (now - lastNanos) / 1e9);
    refresh();
    Map<Integer, Integer> delivered = new HashMap<>();
    List<DemoView.Row> rows = new ArrayList<>();
    int healthy = 0;
    for (int number = 0; number < network.nodes().size(); number++) {
      delivered.put(number, ledger.deliveredOn(number));
      double in = (delivered.get(number) - lastDelivered.getOrDefault(number, 0)) / seconds;
      rows.add(row(number, in));
      NodeStatus status = known.get(number);
      if (!network.isDead(number) && status != null && isHealthy(status, network::isLiving)) {
        healthy++;
      }
    }
    int sent = ledger.submitted();
    int living = ledger.living();
    DemoView view =
        new DemoView(
            phase(healthy, living),
            healthy,
            living,
            runningMillis,
            (sent - lastSent) / seconds,
            planned,
            sent,
            ledger.everywhere(),
            Outage.of(ledger, faults, events),
            ledger.stranded(),
            ledger.recentLatencies(RECENT),
            notificationBytes(),
            events.last(),
            rows,
            trace,
            interactive ? keys() : List.of());
    lastNanos = now;
    lastDelivered = delivered;
    lastSent = sent;
    return view;
  }

  /** Help on keys, with and without the nodes that they affect. */
  private List<String> keys() {
    return List.of(
        DemoKey.help(key -> network.target(key).map(each -> each.node().name()).orElse("")),
        DemoKey.help());
  }

  /**
   * Whether a node lacks nothing. Its state is not sufficient: a node with five peers is online
   * even if half of the network is unreachable.
   *
   * @param living whether a peer is alive, and so expected to be connected
   */
  static boolean isHealthy(NodeStatus status, Predicate<PeerId> living) {
    return status.state() == NetworkState.ONLINE
        && status.answering() == status.reachable()
        && status.network().partitionSigns().isEmpty()
        && status.network().absent().stream().noneMatch(peer -> living.test(peer.info().id()));
  }

  private String phase(int healthy, int living) {
    if (faults.isPartitioned()) {
      return "PARTITIONED";
    }
    return healthy < living ? "DEGRADED" : "ONLINE";
  }

  private double notificationBytes() {
    int deliveries = ledger.remoteDeliveries();
    return deliveries == 0 ? 0 : Math.max(0, (sentBytes() - ledger.relayedBytes()) / deliveries);
  }

  /** Asks all nodes at once, so that slow answers overlap. */
  private void refresh() throws InterruptedException {
    Map<Integer, CompletableFuture<NodeStatus>> asked = new TreeMap<>();
    for (DemoNetwork.Numbered each : network.living()) {
      asked.put(each.number(), each.node().status());
    }
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ANSWER_MILLIS);
    for (Map.Entry<Integer, CompletableFuture<NodeStatus>> each : asked.entrySet()) {
      answer(each.getValue(), deadline - System.nanoTime())
          .ifPresent(status -> known.put(each.getKey(), status));
    }
  }

  private static Optional<NodeStatus> answer(CompletableFuture<NodeStatus> asked, long nanos)
      throws InterruptedException {
    try {
      return Optional.of(asked.get(Math.max(0, nanos), TimeUnit.NANOSECONDS));
    } catch (ExecutionException | TimeoutException late) {
      // The table shows the previous status again.
      return Optional.empty();
    }
  }

  private DemoView.Row row(int number, double inPerSecond) {
    PeerNode node = network.nodes().get(number);
    NodeStatus status = known.get(number);
    if (network.isDead(number) || status == null) {
      String state = network.isDead(number) ? "dead" : "starting";
      return new DemoView.Row(node.name(), state, 0, "", 0, 0, events.lastOf(number));
    }
    return new DemoView.Row(
        node.name(),
        status.state().name().toLowerCase(Locale.ROOT),
        status.peers().size(),
        paths(status),
        inPerSecond,
        status.outbox(),
        events.lastOf(number));
  }

  private static String paths(NodeStatus status) {
    Map<String, Long> kinds =
        status.peers().stream()
            .filter(NodeStatus.PeerView::reachable)
            .collect(
                Collectors.groupingBy(
                    peer -> peer.path().split(" ", 2)[0], TreeMap::new, Collectors.counting()));
    return kinds.entrySet().stream()
        .map(kind -> kind.getValue() + " " + kind.getKey())
        .collect(Collectors.joining(" "));
  }
}
