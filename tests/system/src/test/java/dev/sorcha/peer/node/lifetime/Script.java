package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.seeds.Seeds;
import dev.sorcha.peer.store.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a life that a test dictates. The seed draws only bodies and delays, so a script must
 * have the same result with any {@code -Dseed}.
 */
final class Script {

  /** After this time, a node that is cut off is evicted, and outboxes no longer wait for it. */
  static final Duration EVICTION = Duration.ofMinutes(3);

  /** The time for a stalled link to break, and for nodes to exchange their logs and cursors. */
  static final Duration EXCHANGE = Duration.ofSeconds(20);

  final Lifetime lifetime;
  private final World world;

  private Script(Lifetime lifetime) {
    this.lifetime = lifetime;
    this.world = lifetime.world;
  }

  /** Fails if these steps break a promise in a small private network without hubs. */
  static void check(Consumer<Script> steps) {
    check(Scenario.small(true, 0), steps);
  }

  static void check(Scenario scenario, Consumer<Script> steps) {
    Transcript transcript = run(scenario, PlantedBug.NONE, steps);
    assertThat(transcript.broken()).as(transcript::toString).isEmpty();
  }

  /** Runs the steps, lets the network settle, and checks all promises. */
  static Transcript run(Scenario scenario, PlantedBug bug, Consumer<Script> steps) {
    return run(root -> new World(Seeds.next(1), root, _ -> scenario, bug), steps);
  }

  /** The same with applications that publish messages. */
  static Transcript runWithTopics(Scenario scenario, Messaging.Bug bug, Consumer<Script> steps) {
    return run(
        root -> new World(Seeds.next(1), root, _ -> scenario, PlantedBug.NONE, Optional.of(bug)),
        steps);
  }

  private static Transcript run(Function<Path, World> world, Consumer<Script> steps) {
    return Folders.inTemporary(root ->
        Lifetime.run(
            world.apply(root),
            lifetime -> {
              steps.accept(new Script(lifetime));
              lifetime.settleAndAudit();
            }));
  }

  /** A script is judged like a mild life, apart from what it names here. */
  void tolerate(Leniency... leniencies) {
    world.transcript.tolerate(leniencies);
  }

  /** Starts a node. The first ones are the scenario's hubs. */
  Node start() {
    return start(world.add(false, 1));
  }

  /** Starts a node that keeps this many times the IDs and bodies of the others. */
  Node startWithRetention(int factor) {
    return start(world.add(false, factor));
  }

  /** Starts a node that fetches the whole history, and has room for it. */
  Node startWithHistory() {
    Node node = world.add(false, 4);
    node.wantsHistory = true;
    return start(node);
  }

  /** Starts a node whose clock is this far ahead from its first start on. */
  Node startWithClock(Duration error) {
    Node node = world.add(false, 1);
    node.clock.setError(world.simulation.nanos(), error);
    return start(node);
  }

  Node startArchive() {
    return start(world.add(true, 1));
  }

  /** Starts a branch that reaches one hub only. */
  Node startBehind(Node hub) {
    Node branch = world.add(false, 1);
    branch.onlyHub = hub;
    return start(branch);
  }

  /** Starts a leaf that reaches one hub, or all if that is null. */
  Node startLeaf(@Nullable Node hub) {
    Node leaf = world.addLeaf();
    leaf.onlyHub = hub;
    return start(leaf);
  }

  private Node start(Node node) {
    world.start(node);
    lifetime.connectApplications(node);
    pass(Duration.ofSeconds(10));
    return node;
  }

  void stop(Node node) {
    world.transcript.note("%s stops", node);
    node.running().orElseThrow().stop();
  }

  void kill(Node node) {
    lifetime.faults.kill(node.running().orElseThrow());
  }

  /** Starts a node again, and stops it first if it is running. */
  void restart(Node node) {
    node.running().ifPresent(_ -> stop(node));
    world.start(node);
    pass(Duration.ofSeconds(1));
  }

  /** Restarts a node with a clock that is this far ahead of the true time. */
  void restartWithClock(Node node, Duration error) {
    node.running().ifPresent(_ -> stop(node));
    node.clock.setError(world.simulation.nanos(), error);
    restart(node);
  }

  /** Restarts a node with a clock that is this far ahead until {@link #correctClock}. */
  void bootWithClock(Node node, Duration error) {
    node.running().ifPresent(_ -> stop(node));
    node.clock.setBootError(world.simulation.nanos(), error);
    restart(node);
  }

  void correctClock(Node node) {
    stepClock(node, Duration.ZERO);
  }

  /** Sets the clock of a running node, and gives the node time to notice. */
  void stepClock(Node node, Duration error) {
    node.clock.setBootError(world.simulation.nanos(), error);
    pass(Duration.ofSeconds(5));
  }

  /** Overwrites the body of a transaction in a node's log with zeros. */
  void damage(Node node, Tracked tracked) {
    String body = Folders.text(tracked.transaction.bytes());
    for (Path segment : node.disk.segments()) {
      node.disk.overwrite(segment, Folders.read(segment).replace(body, "\0".repeat(body.length())));
    }
    world.ledger.destroyed(node, tracked);
  }

  void restartWithoutIndex(Node node) {
    node.running().orElseThrow().stop();
    world.messaging.loseIndex(node);
    world.start(node);
    pass(Duration.ofSeconds(1));
  }

  /** Publishes messages, one per second. */
  void publish(Node node, int count) {
    for (int i = 0; i < count; i++) {
      publish(node, "stock", 0);
    }
  }

  /** Publishes one message with this many further bytes, and lets a second pass. */
  void publish(Node node, String topic, int padding) {
    world.messaging.publish(node.running().orElseThrow(), topic, padding);
    pass(Duration.ofSeconds(1));
  }

  void repeatRequest(Node node) {
    world.messaging.repeat(node.running().orElseThrow());
    pass(Duration.ofSeconds(1));
  }

  List<Tracked> envelopes() {
    return world.messaging.envelopes();
  }

  void changeHub(Node branch, @Nullable Node hub) {
    branch.onlyHub = hub;
    world.network.sidesChanged();
  }

  /** Separates these nodes from all others, and waits until they are evicted. */
  void cutOff(Node... nodes) {
    lifetime.faults.move(List.of(nodes), world.nodes.indexOf(nodes[0]) + 1);
    pass(EVICTION);
  }

  /** Reconnects these nodes, and gives them time to catch up. */
  void reconnect(Node... nodes) {
    lifetime.faults.move(List.of(nodes), 0);
    pass(EVICTION);
  }

  /** Lets only these nodes and new ones reach each other. Every other node is alone. */
  void connectOnly(Node... nodes) {
    List<Node> together = List.of(nodes);
    world.transcript.note("only %s are connected", together);
    for (Node node : world.nodes) {
      node.side = together.contains(node) ? 0 : world.nodes.indexOf(node) + 1;
      node.disturbedAt = world.simulation.nanos();
    }
    world.network.sidesChanged();
    pass(EXCHANGE);
  }

  void connectAll() {
    connectOnly(world.nodes.toArray(Node[]::new));
  }

  /** Moves a node to the side of a partition that another one is on. */
  void moveTo(Node node, Node other) {
    world.transcript.note("%s moves to the side of %s", node, other);
    lifetime.faults.move(List.of(node), other.side);
    pass(EXCHANGE);
  }

  /**
   * Imports one file from before the network began into each node. It displaces this many IDs, and
   * no other node is owed its transactions.
   */
  void importHistory(int count, Node... nodes) {
    List<Tracked> file = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] body = new byte[Scenario.MAX_BODY_BYTES / 2];
      world.random.nextBytes(body);
      file.add(world.ledger.track(Transaction.owning(body)));
    }
    for (Node node : nodes) {
      for (int i = 0; i < count; i += 20) {
        importOld(node, node, file.subList(i, Math.min(count, i + 20)));
        pass(Duration.ofMillis(200));
      }
    }
  }

  /**
   * Reconnects a node only until a link opens. No hello arrives, so it takes the peer for a legacy
   * one.
   */
  void linkWithoutHello(Node node) {
    int side = node.side;
    lifetime.faults.move(List.of(node), 0);
    world.simulation.runUntil(() -> world.network.linksOf(node) > 0, EVICTION);
    lifetime.faults.move(List.of(node), side);
    pass(EXCHANGE);
  }

  /** Imports transactions of another node that are too old for reconciliation. */
  void importOld(Node node, Node source, List<Tracked> file) {
    lifetime.workload.importInto(node.running().orElseThrow(), source, file, false);
  }

  void takeSnapshot(Node node) {
    lifetime.faults.backUp(node);
  }

  void rollBack(Node node) {
    lifetime.faults.rollBack(node);
    pass(Duration.ofSeconds(1));
  }

  /** Submits transactions, ten per second. */
  List<Tracked> submit(Node node, int count) {
    return submit(node, count, Duration.ofMillis(100));
  }

  List<Tracked> submit(Node node, int count, Duration pause) {
    List<Tracked> submitted = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      submitted.add(lifetime.workload.submitTo(node.running().orElseThrow()));
      world.simulation.run(pause);
    }
    return submitted;
  }

  /** Submits a transaction that takes about a minute to cross a thin line. */
  void submitLarge(Node node) {
    lifetime.workload.submitLarge(node.running().orElseThrow());
    pass(Duration.ofSeconds(1));
  }

  void awaitAll(Node node, List<Tracked> expected) {
    world.simulation.runUntil(
        () -> expected.stream().allMatch(node.history::hasStanding), EVICTION);
    assertThat(expected).as("what %s should have", node).allMatch(node.history::hasStanding);
  }

  void pass(Duration time) {
    world.simulation.run(time);
    world.applications.forEach(Application::read);
    world.messaging.read();
  }

  /** Lets time pass while all machines are suspended, apart from the first and the last minute. */
  void skip(Duration time) {
    pass(Duration.ofMinutes(1));
    world.simulation.skip(time.minusMinutes(2));
    pass(Duration.ofMinutes(1));
  }

  /** Requires that a node lacks these transactions, and that its applications are told of a gap. */
  void expectGap(Node node, List<Tracked> missed) {
    // The notice of a gap travels with the next delivery.
    submit(node, 1);
    for (int i = 0; i < 5; i++) {
      pass(Duration.ofSeconds(1));
    }
    assertThat(missed).as("what %s should have missed", node).noneMatch(node.history::hasStanding);
    for (Application application : world.applications) {
      if (application.node == node && !missed.stream().allMatch(application::hasOrWasWarned)) {
        world.transcript.violated(
            Promise.REACHES_EVERYONE, "%s is not told that it lacks %s", application, missed);
      }
    }
  }

  /** Requires that a node has delivered nothing twice, even after damage or a crash. */
  void expectNoRepeat(Node node) {
    for (NodeHistory.Entry entry : node.history.standing()) {
      if (entry.isRepeat) {
        world.transcript.violated(
            Promise.OLD_IS_NEVER_NEW, "%s delivers %s again", node, entry.tracked);
      }
    }
  }

  void expectEmptyOutbox(Node node) {
    int waiting = node.running().orElseThrow().outbox(1_000).size();
    if (waiting > 0) {
      world.transcript.violated(Promise.OUTBOX_DRAINS, "%d still wait on %s", waiting, node);
    }
  }

  /** Requires that a node has delivered all these transactions, in this order. */
  void expectInOrder(Node node, List<Tracked> backlog) {
    long previous = 0;
    for (Tracked tracked : backlog) {
      NodeHistory.Entry entry = node.history.latest.get(tracked.id());
      if (entry == null || entry.sequence < previous) {
        world.transcript.violated(
            Promise.BACKLOG_ARRIVES_IN_ORDER,
            "%s gets %s %s",
            node,
            tracked,
            entry == null ? "never" : "before its predecessor");
        return;
      }
      previous = entry.sequence;
    }
  }

  void expectRemembered(Node node, List<Tracked> expected) {
    for (Tracked tracked : expected) {
      try {
        assertThat(node.running().orElseThrow().store.deliveryOf(tracked.id()))
            .as("%s at %s", tracked, node)
            .isPresent();
      } catch (StoreException e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
