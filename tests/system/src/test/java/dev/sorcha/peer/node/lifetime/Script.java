package dev.sorcha.peer.node.lifetime;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** The steps of a life that a test dictates, where a seed would draw them. */
final class Script {

  /** After this time, a node that is cut off is evicted, and outboxes no longer wait for it. */
  static final Duration EVICTION = Duration.ofMinutes(3);

  private final Lifetime lifetime;
  private final World world;

  private Script(Lifetime lifetime) {
    this.lifetime = lifetime;
    this.world = lifetime.world;
  }

  /** Runs the steps, lets the network settle, and checks all promises. */
  static Transcript run(Scenario scenario, PlantedBug bug, Consumer<Script> steps) {
    return run(root -> new World(1, root, _ -> scenario, bug), steps);
  }

  /** The same with applications that publish messages. */
  static Transcript runWithTopics(Scenario scenario, Messaging.Bug bug, Consumer<Script> steps) {
    return run(root -> new World(1, root, _ -> scenario, PlantedBug.NONE, Optional.of(bug)), steps);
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

  /** Starts a node. The first ones are the scenario's hubs. */
  Node start() {
    return start(world.add(false, 1));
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

  private Node start(Node node) {
    world.start(node);
    lifetime.connectApplications(node);
    pass(Duration.ofSeconds(10));
    return node;
  }

  void restart(Node node) {
    node.running().orElseThrow().stop();
    world.start(node);
    pass(Duration.ofSeconds(1));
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
      world.messaging.publish(node.running().orElseThrow(), "stock");
      pass(Duration.ofSeconds(1));
    }
  }

  void repeatRequest(Node node) {
    world.messaging.repeat(node.running().orElseThrow());
    pass(Duration.ofSeconds(1));
  }

  List<Tracked> envelopes() {
    return world.messaging.envelopes();
  }

  void changeHub(Node branch, Node hub) {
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

  void pass(Duration time) {
    world.simulation.run(time);
    world.gapCauses.update();
    world.applications.forEach(Application::read);
    world.messaging.read();
  }

  /** Lets time pass while all machines are suspended, apart from the first and the last minute. */
  void skip(Duration time) {
    pass(Duration.ofMinutes(1));
    world.simulation.skip(time.minusMinutes(2));
    pass(Duration.ofMinutes(1));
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
}
