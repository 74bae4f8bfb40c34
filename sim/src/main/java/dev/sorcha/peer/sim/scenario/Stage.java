package dev.sorcha.peer.sim.scenario;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.sim.world.Cast;
import dev.sorcha.peer.sim.world.Digest;
import dev.sorcha.peer.sim.world.Ledger;
import dev.sorcha.peer.sim.world.Network;
import dev.sorcha.peer.sim.world.ProgressBar;
import dev.sorcha.peer.sim.world.Sabotage;
import dev.sorcha.peer.sim.world.SimNode;
import dev.sorcha.peer.sim.world.SimulationFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A network with the operations that all membership scenarios need.
 *
 * <p>The first members are the bootstrap nodes. Each node is configured with all of them except
 * itself.
 */
final class Stage {

  private static final int TRANSACTION_BYTES = 1_024;

  /** Size for scenarios with many transactions, whose bytes would fill the simulator's memory. */
  private static final int SMALL_BYTES = 64;

  private final Network network;
  private final Workload workload;
  private final RandomGenerator random;
  private final ProgressBar progress;
  private final List<BootstrapNode> bootstrap = new ArrayList<>();
  private final Map<String, Object> figures = new LinkedHashMap<>();
  private final String name;
  private int submitted;

  /**
   * @param name of the scenario
   * @param bootstraps number of bootstrap nodes, which are the first members
   */
  Stage(String name, Cast cast, int bootstraps, Sabotage sabotage, ProgressBar progress) {
    this(name, cast, bootstraps, TRANSACTION_BYTES, sabotage, progress);
  }

  /** A stage with small transactions. */
  static Stage small(String name, Cast cast, Sabotage sabotage, ProgressBar progress) {
    return new Stage(name, cast, 1, SMALL_BYTES, sabotage, progress);
  }

  private Stage(
      String name,
      Cast cast,
      int bootstraps,
      int sizeBytes,
      Sabotage sabotage,
      ProgressBar progress) {
    this.name = name;
    this.progress = progress;
    network = new Network(cast, sabotage);
    SplittableRandom chance = new SplittableRandom(Digest.mix(~cast.seed()));
    workload = new Workload(network, sizeBytes, chance.split());
    random = chance.split();
    for (int i = 0; i < bootstraps; i++) {
      bootstrap.add(new BootstrapNode(network.nodes().get(i).address(), Optional.empty()));
    }
  }

  Network network() {
    return network;
  }

  RandomGenerator random() {
    return random;
  }

  SimNode node(int index) {
    return network.nodes().get(index);
  }

  /** Honest nodes that are up. */
  List<SimNode> honestUp() {
    return network.nodes().stream().filter(node -> node.isHonest() && node.isUp()).toList();
  }

  /** Starts a node with its bootstrap nodes. */
  void start(SimNode node) {
    network.start(
        node, bootstrap.stream().filter(first -> !first.address().equals(node.address())).toList());
  }

  /** Starts these nodes one after the other. */
  void join(List<SimNode> nodes, Duration from, Duration until) {
    long pause = until.minus(from).toNanos() / Math.max(1, nodes.size());
    for (int i = 0; i < nodes.size(); i++) {
      SimNode node = nodes.get(i);
      network.agenda().at(from.toNanos() + i * pause, () -> start(node));
    }
  }

  /** Schedules an action. */
  void at(Duration moment, Runnable action) {
    network.agenda().at(moment.toNanos(), action);
  }

  /** Repeats an action, for the first time at {@code from}. */
  void every(Duration pause, Duration from, Duration until, Runnable action) {
    if (from.compareTo(until) <= 0) {
      at(
          from,
          () -> {
            action.run();
            every(pause, from.plus(pause), until, action);
          });
    }
  }

  /** Runs all events up to this moment. */
  void runUntil(Duration moment, Duration end) {
    long step = Duration.ofMillis(200).toNanos();
    long last = moment.toNanos();
    for (long until = network.agenda().nowNanos(); until < last; ) {
      until = Math.min(last, until + step);
      network.runUntil(() -> false, until);
      progress.at(name, (double) until / end.toNanos());
    }
  }

  /** Submits a new transaction at one of these nodes. */
  void submit(List<SimNode> at) {
    workload.submit(submitted++, at);
  }

  /** Puts a new transaction on the disks of these nodes, which must not be running. */
  void putOnDisk(List<SimNode> nodes) {
    workload.putOnDisk(submitted++, nodes);
  }

  /** Runs until all transactions are everywhere, or until the deadline. Checks every 100 ms. */
  boolean isDeliveredBy(Duration deadline) {
    Duration now = Duration.ofNanos(network.agenda().nowNanos());
    while (!network.ledger().isComplete(submitted) && now.compareTo(deadline) < 0) {
      now = now.plusMillis(100);
      runUntil(now, deadline);
    }
    return network.ledger().isComplete(submitted);
  }

  /** Kills the process of a node. Its applications turn to other nodes. */
  void crash(SimNode node) {
    network.crash(node);
    workload.onCrashed(node, honestUp());
  }

  /** Stops the machine of a node. Its applications turn to other nodes. */
  void vanish(SimNode node) {
    network.vanish(node);
    workload.onCrashed(node, honestUp());
  }

  /** Asks these nodes for their status. */
  void ask(List<SimNode> nodes, Consumer<Answer> answers) {
    for (SimNode node : nodes) {
      answers.accept(new Answer(node, network.statusOf(node)));
    }
  }

  /** The status of a node. */
  record Answer(SimNode node, NodeStatus status) {}

  /** Virtual milliseconds since this moment. */
  double msSince(Duration moment) {
    return Math.round((network.agenda().nowNanos() - moment.toNanos()) / 1e5) / 10.0;
  }

  /** Adds a figure to the report, a number or a text. */
  void figure(String figure, Object value) {
    figures.put(figure, value);
  }

  /**
   * Submits transactions at random honest nodes and waits until they are everywhere. Reports the
   * coverage, and the time from acceptance to half, most and all of the nodes.
   *
   * @param max time to wait after the last submission
   */
  void submitEverywhere(Duration from, Duration pause, int transactions, Duration max) {
    Duration last = from.plus(pause.multipliedBy(transactions - 1L));
    for (int i = 0; i < transactions; i++) {
      at(from.plus(pause.multipliedBy(i)), () -> submit(honestUp()));
    }
    runUntil(last, last.plus(max));
    boolean delivered = isDeliveredBy(last.plus(max));
    figure("coverage", network.ledger().coverage());
    long[] latencies = network.ledger().latenciesNanos();
    for (int percentile : new int[] {50, 99, 100}) {
      int at = (latencies.length - 1) * percentile / 100;
      figure(
          percentile == 100 ? "ms until the last node" : "ms, p" + percentile,
          latencies.length == 0 ? 0.0 : Math.round(latencies[at] / 1e5) / 10.0);
    }
    if (!delivered) {
      throw broken(network.ledger().missing(10));
    }
  }

  /** Starts all nodes, and submits a transaction each half second when they have settled. */
  ScriptReport spread(int transactions) {
    join(network.nodes(), Duration.ZERO, Duration.ofSeconds(5));
    submitEverywhere(
        Duration.ofSeconds(40), Duration.ofMillis(500), transactions, Duration.ofSeconds(60));
    return report();
  }

  /** Reports the coverage, and fails unless every transaction was delivered in time. */
  ScriptReport conclude(boolean delivered) {
    figure("coverage", network.ledger().coverage());
    if (!delivered) {
      throw broken(network.ledger().missing(10));
    }
    return report();
  }

  /** The failure of a broken promise. */
  SimulationFailure broken(String promise) {
    return network.trace().failure(promise, Optional.of(report()));
  }

  /** The report with the figures of this moment. */
  ScriptReport report() {
    progress.done();
    return ScriptReport.of(name, network, figures);
  }

  /**
   * Requires every transaction on every counted node by this moment. Returns as soon as this is so.
   */
  void wantDelivered(Duration deadline) {
    Ledger ledger = network.ledger();
    long last = deadline.toNanos();
    while (!ledger.isComplete(submitted) && network.agenda().nowNanos() < last) {
      runUntil(Duration.ofNanos(network.agenda().nowNanos()).plusSeconds(1), deadline);
    }
    figure("coverage", ledger.coverage());
    if (!ledger.isComplete(submitted)) {
      String accepted = ledger.accepted() + " of " + submitted + " are accepted; ";
      throw broken(accepted + ledger.missing(10));
    }
  }
}
