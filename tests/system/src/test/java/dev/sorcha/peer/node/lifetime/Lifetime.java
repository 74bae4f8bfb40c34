package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.net.network.Issuer;
import dev.sorcha.peer.store.log.RepeatableIndexes;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The life of a small network, drawn from a seed. Rounds of traffic and faults alternate with calm
 * periods, each of which ends with an {@link Audit}. The same seed gives the same run.
 */
final class Lifetime {
  private static final int ROUNDS = 2;
  private static final Duration TICK = Duration.ofMillis(500);
  private static final int TICKS_PER_ROUND = 140;
  private static final int MAX_TICKS_PER_ROUND = 2 * TICKS_PER_ROUND;
  private static final int MAX_TICKS_OF_BAD_DAYS = 4 * TICKS_PER_ROUND;
  private static final int TICKS_PER_FAULT = 14;
  private static final Duration CALM = Duration.ofSeconds(48);
  private static final int MAX_CATCH_UP_READS = 40;

  /** A large body that nobody can fetch needs this many calm periods to become a dead letter. */
  private static final int MAX_DRAIN_WAITS = 3;

  /** In this many halves of a calm period, a thin line carries each large body to every peer. */
  private static final int MAX_LINE_WAITS = 20;

  final World world;
  final Workload workload;
  final Faults faults;
  private final List<Fault> mix;
  private final List<Application> applications;
  private Optional<MemberChanges> memberChanges = Optional.empty();
  private Optional<BadDays> badDays = Optional.empty();
  private Optional<RightsChanges> rightsChanges = Optional.empty();
  private Optional<NightlyPowerCuts> nights = Optional.empty();

  private Lifetime(World world) {
    this.world = world;
    this.workload = new Workload(world);
    this.applications = world.applications;
    this.faults = new Faults(world, workload, this::connectApplications);
    this.mix = List.copyOf(world.scenario.faults());
  }

  /**
   * Runs a seed in an empty folder.
   *
   * @param chosen kinds of faults in place of those that the seed draws
   */
  static Transcript run(long seed, Path root, Optional<Set<Fault>> chosen) {
    return run(seed, root, chosen, Messaging.Bug.NONE);
  }

  /** The same with a bug in topics or leaves. */
  static Transcript run(long seed, Path root, Optional<Set<Fault>> chosen, Messaging.Bug topicBug) {
    return run(seed, root, chosen, PlantedBug.NONE, topicBug);
  }

  /** The same with a bug in catching up. */
  static Transcript run(long seed, Path root, PlantedBug bug) {
    return run(seed, root, Optional.empty(), bug, Messaging.Bug.NONE);
  }

  private static Transcript run(
      long seed, Path root, Optional<Set<Fault>> chosen, PlantedBug bug, Messaging.Bug topicBug) {
    return run(draw(seed, root, chosen, bug, topicBug), lifetime -> lifetime.live(seed));
  }

  /** Runs the same life as {@link #run}, but checks invariants less often. */
  static Transcript search(long seed, Path root, PlantedBug bug) {
    World world = draw(seed, root, Optional.empty(), bug, Messaging.Bug.NONE);
    world.samplesInvariants = true;
    return run(world, lifetime -> lifetime.live(seed));
  }

  private static World draw(
      long seed, Path root, Optional<Set<Fault>> chosen, PlantedBug bug, Messaging.Bug topicBug) {
    World world =
        new World(
            seed, root, random -> Scenario.draw(random, seed, chosen), bug, Optional.of(topicBug));
    if (!world.scenario.has(Mode.MILD)) {
      world.transcript.tolerate(Leniency.values());
    }
    world.priorities.draw(seed);
    if (Tables.areDrawnBy(seed)) {
      world.tables.turnOn(seed, Tables.Bug.NONE);
    }
    world.middlebox = Optional.of(new Middlebox(world, seed));
    return world;
  }

  /** What operators do to a private network of four members. */
  interface MemberScript {
    void play(MemberEvents events) throws IOException, Issuer.RefusedException;
  }

  /**
   * Runs a life with real certificates, in which members join, change their keys and are removed.
   */
  static Transcript runWithMembers(long seed, Path root, MemberScript script) {
    World world = new World(seed, root, _ -> Scenario.small(true, 0), PlantedBug.NONE);
    // Restores and removals make it a harsh life.
    world.transcript.tolerate(Leniency.values());
    return run(
        world,
        lifetime -> {
          try {
            MemberEvents events = new MemberEvents(lifetime);
            events.found();
            script.play(events);
            events.promises.connectAndCheckAll();
          } catch (AssertionError
              | IOException
              | GeneralSecurityException
              | Issuer.RefusedException e) {
            world.transcript.violated(Promise.MEMBERS_AGREE, "%s", e);
          }
        });
  }

  /** Runs the given course of events, and stops the nodes. */
  static Transcript run(World world, Consumer<Lifetime> events) {
    Lifetime lifetime = new Lifetime(world);
    try {
      RepeatableIndexes.during(() -> events.accept(lifetime));
    } catch (RuntimeException defect) {
      lifetime.world.transcript.violated(
          Promise.NODES_WORK,
          "the run breaks off: %s at %s",
          defect,
          Arrays.stream(defect.getStackTrace()).limit(8).toList());
    } finally {
      lifetime.world.running().forEach(NodeRun::stop);
    }
    return lifetime.world.transcript;
  }

  private void live(long seed) {
    Scenario scenario = world.scenario;
    world.transcript.note("%s", scenario);
    if (scenario.has(Mode.MEMBERSHIP_CHANGES)) {
      memberChanges = Optional.of(new MemberChanges(this));
    } else {
      for (int i = 0; i < scenario.nodes(); i++) {
        world.addDrawn();
      }
      world.nodes.forEach(world::start);
      world.nodes.forEach(this::connectApplications);
    }
    world.simulation.run(Duration.ofSeconds(2));
    boolean isHarsh = !scenario.has(Mode.MILD);
    if (scenario.has(Mode.LEAVES)) {
      badDays = Optional.of(new BadDays(this, memberChanges));
      if (isHarsh && RightsChanges.areDrawnBy(seed)) {
        rightsChanges = Optional.of(new RightsChanges(world, memberChanges, seed));
      }
    }
    if (isHarsh && NightlyPowerCuts.areDrawnBy(seed)) {
      nights = Optional.of(new NightlyPowerCuts(world, faults, seed));
    }
    for (int round = 0; round < ROUNDS && world.transcript.broken().isEmpty(); round++) {
      boolean isFirst = round == 0;
      badDays.ifPresent(it -> it.begin(isFirst));
      storm(scenario.has(Mode.LARGE_BODIES) && isFirst);
      nights.ifPresent(NightlyPowerCuts::correctClock);
      rightsChanges.ifPresent(RightsChanges::returnAll);
      badDays.ifPresent(this::finish);
      if (world.transcript.broken().isEmpty()) {
        settleAndAudit();
      }
    }
    if (world.transcript.broken().isEmpty()) {
      new FreshBatch(this).check();
    }
    world.transcript.note(
        "%d transactions, %s deliveries",
        world.ledger.all.size(),
        world.nodes.stream().map(it -> it.history.bySequence.size()).toList());
  }

  void settleAndAudit() {
    settle();
    if (world.running().size() == world.nodes.size()) {
      new Audit(world, applications).run();
      memberChanges.ifPresent(MemberChanges::audit);
      if (world.hasTopics) {
        world.messaging.audit();
      }
    }
  }

  void connectApplications(Node node) {
    if (world.hasTopics) {
      world.messaging.connect(node);
    }
    for (boolean isNamed : List.of(true, false)) {
      Application application = new Application(world, node, isNamed);
      applications.add(application);
      application.read();
    }
  }

  /** Submits about one and a half times as many transactions as a node remembers, under faults. */
  private void storm(boolean hasLargeBodies) {
    int largeAt = hasLargeBodies ? world.random.nextInt(TICKS_PER_ROUND / 2) : -1;
    int backupAt =
        mix.contains(Fault.RESTORE) || mix.contains(Fault.ROLLBACK)
            ? world.random.nextInt(TICKS_PER_ROUND / 2)
            : -1;
    int wanted = world.ledger.all.size() + world.scenario.ids() * 3 / 2;
    for (int tick = 0;
        tick < MAX_TICKS_PER_ROUND && (world.ledger.all.size() < wanted || faults.isSomebodyAway());
        tick++) {
      faults.recover();
      if (tick == largeAt && !world.runningFullMembers().isEmpty()) {
        workload.submitLarge(world.pick(world.runningFullMembers()));
        workload.submitAbove(Frame.MAX_PUSHED_BYTES, world.pick(world.runningFullMembers()));
      }
      if (tick == backupAt) {
        world.running().stream().limit(2).forEach(it -> faults.backUp(it.node));
      }
      int room = room();
      if (world.random.nextBoolean()
          && (mix.contains(Fault.OVERRUN) || !world.ledger.isSomebodyFarBehind())) {
        int count = world.random.nextInt(1, 6 * world.scenario.ids() / TICKS_PER_ROUND + 2);
        workload.submit(Math.min(count, room));
      }
      publish(room > 0);
      world.validators.tick(this, room > world.nodes.size());
      memberChanges.ifPresent(MemberChanges::tick);
      badDays.ifPresent(BadDays::tick);
      rightsChanges.ifPresent(RightsChanges::tick);
      nights.ifPresent(NightlyPowerCuts::tick);
      world.middlebox.ifPresent(Middlebox::tick);
      // Faults often strike while the submissions are still on their way.
      Duration early =
          Duration.ofNanos(
              world.random.nextLong(TICK.toNanos() / (world.random.nextBoolean() ? 1 : 20)));
      world.simulation.run(early);
      if (!mix.isEmpty() && world.random.nextInt(TICKS_PER_FAULT) == 0) {
        faults.inject(world.pick(mix));
      }
      world.simulation.run(TICK.minus(early));
      applications.forEach(Application::readSometimes);
      if (!world.transcript.broken().isEmpty()) {
        return;
      }
    }
  }

  /** How many transactions may be submitted now, beside a message and a value of each node. */
  private int room() {
    return world.scenario.isPaced()
        ? world.scenario.ids() / 10 - world.ledger.greatestLag() - 2 * world.nodes.size()
        : Integer.MAX_VALUE;
  }

  private void publish(boolean hasRoom) {
    world.messaging.tick(hasRoom);
    world.tables.tick(hasRoom);
  }

  /** Lets the bad days run to their end, with messages but without new faults. */
  private void finish(BadDays days) {
    for (int tick = 0; !days.areOver() && world.transcript.broken().isEmpty(); tick++) {
      if (tick == TICKS_PER_ROUND) {
        // A long absence ends only after enough traffic.
        faults.recoverAll();
      } else if (tick == MAX_TICKS_OF_BAD_DAYS) {
        world.transcript.violated(
            Promise.NODES_WORK, "no leaf has a hub, or the operator's commands keep failing");
      }
      if (tick > TICKS_PER_ROUND) {
        // A leaf may have yet to complete a change of its key.
        memberChanges.ifPresent(MemberChanges::maintain);
      }
      faults.recover();
      days.tick();
      publish(room() > 0);
      world.simulation.run(TICK);
      applications.forEach(Application::readSometimes);
    }
  }

  private boolean isAnyOutboxWaiting() {
    return world.running().stream()
        .anyMatch(it -> !world.ledger.isSoleHub(it.node) && !it.outbox(1).isEmpty());
  }

  private void awaitOutboxes() {
    for (int i = 0; i < MAX_DRAIN_WAITS && isAnyOutboxWaiting(); i++) {
      // A hub slows a flooding leaf down until its subscribers have caught up.
      world.messaging.read();
      world.simulation.run(CALM);
    }
  }

  private void settle() {
    faults.recoverAll();
    world.transcript.note("all faults have ended");
    if (rightsChanges.isPresent()) {
      // A restored authority can return a right only once it has heard of the withdrawal again.
      world.simulation.run(CALM);
      rightsChanges.get().returnAll();
    }
    for (int i = 0; i < 4; i++) {
      memberChanges.ifPresent(MemberChanges::maintain);
      world.simulation.run(CALM.dividedBy(4));
      applications.forEach(Application::readSometimes);
    }
    for (int i = 0; i < MAX_LINE_WAITS && world.network.wasBusyWithin(CALM.dividedBy(2)); i++) {
      world.simulation.run(CALM.dividedBy(2));
    }
    world.tables.audit();
    awaitOutboxes();
    awaitHolesAtHubs();
    // The notice of a gap travels with the next delivery.
    workload.submit(1);
    if (world.nodes.stream().anyMatch(it -> it.isLeaf)) {
      // The first call may only repeat an open request.
      for (int i = 0; i < 2; i++) {
        world.runningFullMembers().forEach(run -> world.messaging.publish(run, "stock"));
        world.simulation.run(TICK);
      }
    }
    world.simulation.run(Duration.ofSeconds(8));
    // Outboxes wait for a lost hub until it is evicted.
    badDays.ifPresent(_ -> awaitOutboxes());
    letApplicationsCatchUp();
  }

  void letApplicationsCatchUp() {
    for (int i = 0;
        i < MAX_CATCH_UP_READS + world.ledger.all.size() / 200
            && !applications.stream().allMatch(Application::isUpToDate);
        i++) {
      applications.forEach(Application::read);
      world.simulation.run(TICK);
    }
  }

  /**
   * Leaves get nothing that waits at their hubs. A hub asks about a hole every 30 seconds, and the
   * first answer does not count if a comparison with the origin is still running.
   */
  private void awaitHolesAtHubs() {
    if (world.nodes.stream().anyMatch(it -> it.isLeaf)) {
      world.simulation.runUntil(
          () ->
              world.runningFullMembers().stream().allMatch(it -> it.topics.status().waiting() == 0),
          Duration.ofMinutes(1));
    }
  }
}
