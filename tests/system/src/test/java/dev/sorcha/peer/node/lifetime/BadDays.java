package dev.sorcha.peer.node.lifetime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The long troubles of a life with leaves, which run alongside its ordinary {@link Faults}: a disk
 * stays low, a hub returns to an old backup, and a hub is lost for good. Few lives have leaves, so
 * each of them draws most of these. A mild life has only the low disks.
 */
final class BadDays {
  private final Lifetime lifetime;
  private final World world;
  private final Faults faults;
  private final Optional<MemberChanges> memberChanges;
  private final List<Plan> plans = new ArrayList<>();
  private final boolean isLeafLowFirst;
  private final boolean isHubLowFirst;

  BadDays(Lifetime lifetime, Optional<MemberChanges> memberChanges) {
    this.lifetime = lifetime;
    this.world = lifetime.world;
    this.faults = lifetime.faults;
    this.memberChanges = memberChanges;
    this.isLeafLowFirst = usually();
    // A leaf can change hubs only when there are two.
    this.isHubLowFirst = usually() != world.scenario.has(Mode.SOLE_HUB);
  }

  /** Plans the troubles of the first or the second round. */
  void begin(boolean isFirstRound) {
    if (isLeafLowFirst == isFirstRound && usually()) {
      new Plan().pause(0, 20).at(it -> it.isLeaf, this::keepDiskLow);
    }
    if (isHubLowFirst == isFirstRound && usually()) {
      new Plan().pause(0, 20).at(this::servesALeaf, this::keepDiskLow);
    }
    if (world.scenario.has(Mode.MILD)) {
      return;
    }
    Plan plan = new Plan();
    if (isFirstRound) {
      plan.pause(0, 30).then(() -> healthyHubs().forEach(faults::keepOldBackup));
    } else {
      plan.until(() -> world.hubs().size() > 1 || addHub());
      plan.pause(0, 10).at(this::servesALeaf, hub -> restore(hub, plan));
    }
  }

  /** Takes the steps that are due. */
  void tick() {
    List.copyOf(plans).forEach(Plan::advance);
    plans.removeIf(it -> it.steps.isEmpty());
  }

  boolean areOver() {
    return plans.isEmpty();
  }

  private void keepDiskLow(Node node) {
    faults.setLowDisk(node, true);
    long since = world.simulation.nanos();
    // A leaf looks for a better hub after a minute.
    new Plan()
        .pause(70, 90)
        .then(() -> faults.setLowDisk(node, false))
        .then(() -> world.recoveryCheck.onLongLowDiskEnded(node, since));
  }

  private void restore(Node hub, Plan plan) {
    // A change of key may have made the old backup useless.
    faults.keepOldBackup(hub);
    strike(hub, plan, () -> faults.returnToOldBackup(hub));
    plan.pause(10, 30).at(this::servesALeaf, lost -> lose(lost, plan));
  }

  private void lose(Node hub, Plan plan) {
    strike(hub, plan, () -> faults.loseForGood(hub));
    plan.then(this::reconfigureStrandedLeaves);
    plan.pause(0, 20);
    boolean isRemoved = memberChanges.isPresent() && usually();
    if (isRemoved) {
      plan.until(() -> memberChanges.orElseThrow().removeLost(hub));
    }
    // The outbox of a lone hub waits for a member that is still listed.
    if (!isRemoved || !usually()) {
      plan.until(() -> world.hubs().size() > 1 || addHub());
    }
  }

  /** The operator restarts a leaf that can know no surviving hub with their addresses. */
  private void reconfigureStrandedLeaves() {
    for (NodeRun run : List.copyOf(world.running())) {
      Node leaf = run.node;
      if (leaf.isLeaf && run.isAlive() && world.hubs().stream().noneMatch(it -> knows(leaf, it))) {
        faults.switchOff(run);
        faults.startSoon(leaf);
      }
    }
  }

  /** A hub names only the peers that it reaches at the moment. */
  private boolean knows(Node leaf, Node hub) {
    return world.contacts.met(leaf, hub, 0, world.simulation.nanos())
        || world.everyNode.stream().anyMatch(it -> world.contacts.metBoth(it, leaf, hub));
  }

  /** Usually, all other members are off beforehand, so that the hub has the only copies. */
  private void strike(Node hub, Plan plan, Runnable disaster) {
    List<Node> off = new ArrayList<>();
    if (usually()) {
      for (NodeRun run : world.runningFullMembers()) {
        if (run.node != hub && run.isAlive()) {
          faults.switchOff(run);
          off.add(run.node);
        }
      }
      plan.pause(15, 35);
    }
    plan.until(() -> hub.running().isPresent())
        .then(disaster)
        .then(() -> off.forEach(faults::startSoon));
  }

  private boolean addHub() {
    if (memberChanges.isPresent()) {
      return memberChanges.get().admitHub();
    }
    Node hub = world.addHub();
    world.start(hub);
    lifetime.connectApplications(hub);
    return true;
  }

  private List<Node> healthyHubs() {
    return world.hubs().stream().filter(Node::isHealthy).toList();
  }

  private boolean servesALeaf(Node node) {
    return world.nodes.stream()
        .anyMatch(it -> it.isLeaf && world.network.areLinked(it, node, Duration.ZERO));
  }

  private boolean usually() {
    return world.random.nextInt(5) > 0;
  }

  /** Steps that follow each other. Each is tried at every tick until it returns true. */
  private final class Plan {
    private final Deque<BooleanSupplier> steps = new ArrayDeque<>();
    private long stepBeganAt = world.simulation.nanos();

    Plan() {
      plans.add(this);
    }

    void advance() {
      while (!steps.isEmpty() && steps.getFirst().getAsBoolean()) {
        steps.removeFirst();
        stepBeganAt = world.simulation.nanos();
      }
    }

    Plan until(BooleanSupplier step) {
      steps.add(step);
      return this;
    }

    Plan then(Runnable action) {
      return until(() -> {
        action.run();
        return true;
      });
    }

    Plan pause(int minSeconds, int maxSeconds) {
      int seconds = world.random.nextInt(minSeconds, maxSeconds);
      return until(() -> world.simulation.since(stepBeganAt).toSeconds() >= seconds);
    }

    /** Waits for a healthy node of some kind, and acts on it. */
    Plan at(Predicate<Node> kind, Consumer<Node> action) {
      Predicate<Node> isFit = kind.and(Node::isHealthy);
      return until(() -> world.nodes.stream().anyMatch(isFit))
          .then(() -> action.accept(world.pick(world.nodes.stream().filter(isFit).toList())));
    }
  }
}
