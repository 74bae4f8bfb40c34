package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.support.TestKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The nodes of one run, and the parts of the simulation that all of them share. */
final class World {
  final SplittableRandom random;
  final Scenario scenario;
  final Simulation simulation;
  final Transcript transcript;
  final Path root;
  final PlantedBug bug;
  final List<Node> nodes = new ArrayList<>();

  /** The same, with those that were removed. */
  final List<Node> everyNode = new ArrayList<>();

  final List<Application> applications = new ArrayList<>();
  final Network network;
  final Ledger ledger;
  final Holdings holdings = new Holdings();
  final Contacts contacts;
  final LossCauses lossCauses = new LossCauses(this);
  final GapCauses gapCauses = new GapCauses(this);
  final OutboxCheck outboxCheck = new OutboxCheck(this);
  final CursorCheck cursorCheck = new CursorCheck(this);

  final BacklogCheck backlogCheck = new BacklogCheck(this);
  final Priorities priorities = new Priorities(this);
  final Leaves leaves = new Leaves(this);
  final LeafChecks leafChecks = new LeafChecks(this);
  final RecoveryCheck recoveryCheck = new RecoveryCheck(this);
  final Validators validators = new Validators(this);
  final Tables tables = new Tables(this);
  final boolean hasTopics;
  final Messaging messaging;

  /** Present in drawn lives. */
  Optional<Middlebox> middlebox = Optional.empty();

  /** Whether the invariants of core and index are checked only now and then, and at each audit. */
  boolean samplesInvariants;

  private int nodesAdded;

  World(long seed, Path root, Function<RandomGenerator, Scenario> draw, PlantedBug bug) {
    this(seed, root, draw, bug, Optional.empty());
  }

  /**
   * @param topics present if applications also publish messages
   */
  World(
      long seed,
      Path root,
      Function<RandomGenerator, Scenario> draw,
      PlantedBug bug,
      Optional<Messaging.Bug> topics) {
    this.hasTopics = topics.isPresent();
    this.messaging = new Messaging(this, topics.orElse(Messaging.Bug.NONE));
    this.bug = bug;
    this.random = new SplittableRandom(seed);
    this.scenario = draw.apply(random);
    this.simulation = new Simulation(random.split());
    this.transcript = new Transcript(simulation);
    this.root = root;
    this.network = new Network(this, simulation);
    this.ledger = new Ledger(simulation, transcript, scenario, nodes, network, holdings);
    this.contacts = new Contacts(this);
  }

  List<BootstrapNode> bootstrapOf(Node node) {
    if (node.member.isPresent() || node.isLeaf) {
      // Keys change, and any machine may be lost.
      return nodes.stream()
          .filter(it -> it != node && it.isDialable && !scenario.isMetered(it))
          .filter(it -> it.isBootstrapNode)
          .map(it -> new BootstrapNode(it.address, Optional.empty()))
          .toList();
    }
    return nodes.stream()
        .filter(it -> it != node && it.isDialable && !scenario.isMetered(it))
        .limit(2)
        .map(it -> new BootstrapNode(it.address, Optional.of(it.id)))
        .toList();
  }

  boolean isNextALeaf() {
    if (scenario.has(Mode.SOLE_HUB)) {
      return nodesAdded > 0;
    }
    return scenario.has(Mode.LEAVES) && (nodesAdded == 2 || nodesAdded == 4);
  }

  /** Adds the next node of a drawn life. */
  Node addDrawn() {
    if (isNextALeaf()) {
      return addLeaf();
    }
    boolean isArchive =
        nodesAdded < scenario.nodes() ? nodesAdded < scenario.archives() : random.nextInt(3) == 0;
    return add(isArchive, scenario.isPrivate() ? 1 << random.nextInt(3) : 1);
  }

  Node add(boolean isArchive, int factor) {
    return add(isArchive, scenario.hubs() == 0 || nodes.size() < scenario.hubs(), factor);
  }

  Node addHub() {
    Node hub = add(false, true, 1 << random.nextInt(3));
    transcript.note("%s is a new hub", hub);
    return hub;
  }

  Node addLeaf() {
    Node leaf = add(false, false, 1);
    leaf.isLeaf = true;
    // A hub takes only envelopes that the key of the link has signed.
    leaf.id = PeerIds.of(TestKeys.pair(leaf.name).getPublic());
    transcript.note("%s is a leaf", leaf);
    return leaf;
  }

  private Node add(boolean isArchive, boolean isDialable, int factor) {

    Node node = new Node(nodesAdded++, isArchive, isDialable, factor, root, simulation.nanos());
    nodes.add(node);
    everyNode.add(node);
    transcript.note("%s has %d times the retention", node, factor);
    return node;
  }

  /** Takes a stopped node and its applications out of the network for good. */
  void remove(Node node) {
    nodes.remove(node);
    holdings.copies(node).forEach(it -> it.end(Holdings.Fate.DESTROYED, simulation.nanos()));
    applications.removeIf(it -> it.node == node);
    messaging.disconnect(node);
  }

  void start(Node node) {
    try {

      MemberRun member = node.member.isPresent() ? node.member.get().open() : null;
      if (hasTopics) {
        messaging.beforeStart(node);
      }
      NodeRun run = new NodeRun(node, this);
      node.run = run;
      node.keys.add(node.id);
      Optional.ofNullable(member).ifPresent(MemberRun::onStarted);
      node.disturbedAt = simulation.nanos();
      long reported = node.history.lastSequence();
      ledger.started(run);
      for (NodeHistory.Entry entry : node.history.bySequence.tailMap(reported, false).values()) {
        messaging.onStored(node, entry.tracked.id());
      }
    } catch (StoreException | IOException | RuntimeException e) {
      transcript.violated(Promise.NODES_WORK, "%s does not start: %s", node, e);
    }
  }

  /**
   * Whether a new node may join now. In a mild life it must not forget IDs while it fetches the
   * history, because its neighbours would lag by more than its memory.
   */
  boolean hasRoomForANewcomer() {
    return nodes.size() < Scenario.MAX_NODES
        && !(scenario.isPaced() && ledger.all.size() > scenario.ids())
        && !(scenario.has(Mode.MILD)
            && nodes.stream()
                .anyMatch(it -> holdings.copies(it).stream().anyMatch(Holdings.Copy::isPruned)));
  }

  /** The nodes that can be dialled. */
  List<Node> hubs() {
    return nodes.stream().filter(it -> it.isDialable).toList();
  }

  List<NodeRun> running() {
    return nodes.stream().flatMap(it -> it.running().stream()).toList();
  }

  /** The running nodes that accept plain transactions. */
  List<NodeRun> runningFullMembers() {
    return running().stream().filter(it -> !it.node.isLeaf).toList();
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
