package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.backup.Backup;
import dev.sorcha.peer.store.backup.Restore;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Injects faults and ends them. Between two audits, each node has at most one damaged file. */
final class Faults {
  private final World world;
  private final Workload workload;
  private final Damage damage;
  private final Consumer<Node> joined;
  private final List<Recovery> recoveries = new ArrayList<>();
  private final Set<Node> damaged = new HashSet<>();
  private final Set<Node> keepingOldBackups = new HashSet<>();
  private final Map<Node, Saved> backups = new HashMap<>();

  private record Recovery(boolean isLong, BooleanSupplier isDue, Runnable action) {}

  /** A backup and a snapshot of the machine, with the deliveries in them. */
  private record Saved(
      Path folder, Path snapshot, Set<NodeHistory.Entry> entries, long lastSequence, long nanos) {}

  Faults(World world, Workload workload, Consumer<Node> joined) {
    this.world = world;
    this.workload = workload;
    this.damage = new Damage(world);
    this.joined = joined;
  }

  void inject(Fault fault) {
    List<NodeRun> candidates = world.running().stream().filter(it -> it.node.isHealthy()).toList();
    if (candidates.isEmpty()) {
      return;
    }
    NodeRun run = world.pick(candidates);
    Node node = run.node;
    if (node.isLeaf && (fault == Fault.IMPORT || fault == Fault.RESUBMISSION)) {
      // A leaf takes no plain transactions.
      return;
    }
    switch (fault) {
      case RESTART, KILL, POWER_CUT -> restart(run, fault, () -> {});
      case POWER_CUT_IN_FSYNC -> {
        if (world.random.nextBoolean()) {
          run.losePowerInNextFsync();
        } else {
          run.losePowerAfterNextRename();
        }
      }
      case PARTITION -> partition(node);
      case LONG_ABSENCE -> stayAway(run);
      case LOW_DISK -> impair(node, this::setLowDisk);
      case IO_ERROR -> impair(node, this::setFailingDisk);
      case SEGMENT_CORRUPTED -> damage(run, true, damage::corruptSegment);
      case UNREADABLE_BLOCK -> damage(run, true, damage::spoilBlock);
      case SEGMENT_LOST -> damage(run, false, damage::loseSegment);
      case LARGE_FILE_DAMAGED -> damage(run, true, damage::damageLargeFile);
      case DATABASE_DAMAGED -> damage(run, false, damage::damageDatabase);
      case RESTORE -> backUpOrReturn(run, this::restore);
      case ROLLBACK -> backUpOrReturn(run, this::rollBack);
      case HUB_CHANGE -> changeHub(world.pick(world.nodes));
      case IMPORT -> workload.importInto(run);
      case RESUBMISSION -> workload.resubmit(run);
      case LATE_JOINER -> join();
      case OVERRUN -> workload.submit(world.scenario.ids() / 8);
      case WRONG_CLOCK -> restart(run, Fault.RESTART, () -> setClock(node));
    }
  }

  /** Whether a node is in a long absence. */
  boolean isSomebodyAway() {
    return world.nodes.stream().anyMatch(it -> it.missesUntil == Long.MAX_VALUE);
  }

  /** Ends the faults whose time is over. */
  void recover() {
    for (Node node : world.nodes) {
      if (node.run != null && !node.run.isAlive()) {
        node.run.bury();
        after(seconds(5), () -> start(node));
      }
    }
    for (Recovery recovery : List.copyOf(recoveries)) {
      if (recovery.isDue().getAsBoolean()) {
        recoveries.remove(recovery);
        recovery.action().run();
      }
    }
  }

  /** Ends all faults. */
  void recoverAll() {
    world.running().forEach(NodeRun::keepPower);
    recover();
    // The end of a long absence lets time pass, so it comes after all others.
    recoveries.sort(Comparator.comparing(Recovery::isLong));
    while (!recoveries.isEmpty()) {
      recoveries.removeFirst().action().run();
    }
    damaged.clear();
  }

  private Duration seconds(int max) {
    return Duration.ofMillis(world.random.nextLong(100, max * 1_000L));
  }

  private void after(Duration time, Runnable action) {
    long due = world.simulation.nanos() + time.toNanos();
    recoveries.add(new Recovery(false, () -> world.simulation.nanos() >= due, action));
  }

  private void start(Node node) {
    if (node.disk.isFailing) {
      // A node refuses to start on a failing disk, and its service manager tries again.
      after(seconds(2), () -> start(node));
      return;
    }
    world.transcript.note("%s starts", node);
    world.start(node);
  }

  private void end(NodeRun run, Fault how) {
    world.transcript.note(
        "%s ends by %s at sequence %d", run.node, how, run.node.history.lastSequence());
    if (how == Fault.RESTART) {
      run.stop();
    } else {
      run.kill(how == Fault.POWER_CUT);
      run.bury();
    }
  }

  private Fault anyEnd() {
    return world.random.nextBoolean() ? Fault.RESTART : Fault.KILL;
  }

  private void restart(NodeRun run, Fault how, Runnable meanwhile) {
    end(run, how);
    meanwhile.run();
    startSoon(run.node);
  }

  /** Ends a process, which stays off until {@link #startSoon}. */
  void switchOff(NodeRun run) {
    end(run, anyEnd());
  }

  void kill(NodeRun run) {
    end(run, Fault.KILL);
  }

  /** Cuts the power for a few seconds. */
  void cutPower(NodeRun run) {
    restart(run, Fault.POWER_CUT, () -> {});
  }

  void startSoon(Node node) {
    after(seconds(12), () -> start(node));
  }

  /** Destroys a running hub. Whoever reached only that one now reaches the others. */
  void loseForGood(Node hub) {
    end(hub.running().orElseThrow(), Fault.KILL);
    world.transcript.note("%s is lost for good", hub);
    world.remove(hub);
    world.nodes.stream().filter(it -> it.onlyHub == hub).forEach(it -> it.onlyHub = null);
    world.network.sidesChanged();
  }

  private void stayAway(NodeRun run) {
    if (isSomebodyAway()) {
      return;
    }
    Node node = run.node;
    end(run, anyEnd());
    node.missesUntil = Long.MAX_VALUE;
    double missed = world.scenario.isPaced() ? 0 : world.random.nextDouble(0.3, 1.5);
    int count = world.ledger.all.size() + (int) (world.scenario.ids() * missed);
    // Nobody waits for the default ages, so the count alone makes such an absence long.
    Duration retention =
        world.scenario.has(Mode.DEFAULT_AGES) ? Duration.ZERO : world.scenario.cacheTtl();
    long time = world.simulation.nanos() + retention.plusSeconds(1).toNanos();
    recoveries.add(
        new Recovery(
            true,
            () -> world.ledger.all.size() >= count && world.simulation.nanos() >= time,
            () -> {
              world.simulation.run(Duration.ofNanos(Math.max(0, time - world.simulation.nanos())));
              node.missesUntil = world.simulation.nanos();
              start(node);
            }));
  }

  private void partition(Node node) {
    if (world.nodes.stream().allMatch(it -> it.side == 0)) {
      List<Node> apart =
          world.random.nextBoolean() ? List.of(node) : List.of(node, world.pick(world.nodes));
      world.transcript.note("%s are cut off", apart);
      move(apart, 1);
      after(
          seconds(40),
          () -> {
            world.transcript.note("the partition ends");
            move(apart, 0);
          });
    }
  }

  void move(List<Node> nodes, int side) {
    for (Node node : nodes) {
      node.side = side;
      node.disturbedAt = world.simulation.nanos();
    }
    world.network.sidesChanged();
  }

  private void impair(Node node, BiConsumer<Node, Boolean> setting) {
    setting.accept(node, true);
    after(seconds(10), () -> setting.accept(node, false));
  }

  /** Stops the validator of a node for a while. Sometimes the node loses power meanwhile. */
  void stopValidator(NodeRun run) {
    setValidatorDown(run.node, true);
    after(seconds(30), () -> setValidatorDown(run.node, false));
    if (world.random.nextInt(4) == 0) {
      cutPower(run);
    }
  }

  private void setValidatorDown(Node node, boolean isOn) {
    noteTrouble(node, "a stopped validator", isOn);
    node.isValidatorDown = isOn;
  }

  void setLowDisk(Node node, boolean isOn) {
    noteTrouble(node, "a low disk", isOn);
    node.disk.isLow = isOn;
  }

  private void setFailingDisk(Node node, boolean isOn) {
    noteTrouble(node, "I/O errors", isOn);
    node.disk.isFailing = isOn;
  }

  private void noteTrouble(Node node, String trouble, boolean isOn) {
    world.transcript.note("%s %s %s", node, isOn ? "has" : "no longer has", trouble);
    node.disturbedAt = world.simulation.nanos();
  }

  private void damage(NodeRun run, boolean mayRun, Consumer<Node> change) {
    if (!damaged.add(run.node)) {
      return;
    }
    if (mayRun && world.random.nextBoolean()) {
      run.node.disturbedAt = world.simulation.nanos();
      change.accept(run.node);
    } else {
      restart(
          run,
          anyEnd(),
          () -> {
            change.accept(run.node);
            run.node.disk.flushAll();
          });
    }
  }

  /** Returns a running node to the snapshot that {@link #backUp} has taken, and starts it. */
  void rollBack(Node node) {
    end(node.running().orElseThrow(), Fault.KILL);
    rollBack(node, Objects.requireNonNull(backups.get(node)));
    start(node);
  }

  /** Restores a running node from the backup that {@link #backUp} has written, and starts it. */
  void restore(Node node) {
    end(node.running().orElseThrow(), Fault.KILL);
    restore(node, Objects.requireNonNull(backups.get(node)));
    start(node);
  }

  /** Restores a stopped node from its backup, or rolls it back to the snapshot of that time. */
  void returnToBackup(Node node) {
    Saved saved = Objects.requireNonNull(backups.get(node));
    if (world.random.nextBoolean()) {
      restore(node, saved);
    } else {
      rollBack(node, saved);
    }
  }

  private void backUpOrReturn(NodeRun run, BiConsumer<Node, Saved> returnTo) {
    Node node = run.node;
    Saved saved = backups.get(node);
    if (saved != null && world.random.nextInt(4) > 0) {
      restart(run, Fault.KILL, () -> returnTo.accept(node, saved));
    } else {
      backUp(node);
    }
  }

  /**
   * Backs a running node up, unless it keeps an old backup or one of its files may still be
   * damaged. Returns whether it did.
   */
  boolean backUp(Node node) {
    if (damaged.contains(node)
        || (keepingOldBackups.contains(node) && backups.containsKey(node))
        || node.running().orElseThrow().store.status().awaitingRepair() > 0) {
      return false;
    }
    Path folder = world.root.resolve(node + ".backup");
    world.transcript.note("%s is backed up at sequence %d", node, node.history.lastSequence());
    Folders.delete(folder);
    backups.remove(node);
    try {
      Backup.write(
          node.disk.mounted(),
          node.disk.mounted().resolve(TransactionStore.QUEUE_FILE),
          folder,
          _ -> {});
      Path snapshot = world.root.resolve(node + ".snapshot");
      Folders.delete(snapshot);
      Folders.copy(node.disk.folder, snapshot);
      backups.put(
          node,
          new Saved(
              folder,
              snapshot,
              new HashSet<>(node.history.standing()),
              node.history.lastSequence(),
              world.simulation.nanos()));
    } catch (StoreException e) {
      world.transcript.violated(Promise.NODES_WORK, "the backup of %s fails: %s", node, e);
    }
    return backups.containsKey(node);
  }

  /** Backs a running node up if it has no backup, and lets no later one replace that. */
  void keepOldBackup(Node node) {
    keepingOldBackups.add(node);
    backUp(node);
  }

  /** Kills a node, which starts from its backup if it has one. */
  void returnToOldBackup(Node node) {
    end(node.running().orElseThrow(), Fault.KILL);
    if (backups.containsKey(node)) {
      returnToBackup(node);
    }
    keepingOldBackups.clear();
    startSoon(node);
  }

  void discardBackup(Node node) {
    backups.remove(node);
  }

  private void restore(Node node, Saved saved) {
    world.transcript.note("%s is restored", node);
    Folders.delete(node.disk.folder);
    try {
      // This time is later than that of any node whose clock is wrong, and than any random jump.
      Instant ahead = Simulation.EPOCH.plus(Duration.ofDays(2)).plusNanos(world.simulation.nanos());
      Instant last =
          Instant.EPOCH.plus(node.history.lastSequence(), ChronoUnit.MICROS).plusSeconds(2);
      Instant now = last.isAfter(ahead) ? last : ahead;
      Restore.fromFolder(
          saved.folder(), node.disk.folder, node.disk.queueFile(), () -> now, _ -> {});
    } catch (StoreException e) {
      world.transcript.violated(Promise.NODES_WORK, "the restore of %s fails: %s", node, e);
    }
    node.disk.flushAll();
    node.missesUntil = world.simulation.nanos();
    world.ledger.restored(node, saved.entries(), saved.nanos());
    world.tables.check.onReturnedToBackup(node, true);
  }

  private void rollBack(Node node, Saved saved) {
    world.transcript.note("%s is rolled back to sequence %d", node, saved.lastSequence());
    Folders.delete(node.disk.folder);
    Folders.copy(saved.snapshot(), node.disk.folder);
    node.disk.flushAll();
    node.missesUntil = world.simulation.nanos();
    node.history.truncateAfter(saved.lastSequence());
    world.ledger.restored(node, saved.entries(), saved.nanos());
    world.tables.onRolledBack(node);
    world.applications.stream()
        .filter(it -> it.node == node)
        .forEach(it -> it.rollBack(saved.nanos()));
  }

  private void changeHub(Node branch) {
    List<Node> hubs = world.hubs();
    if (world.scenario.hubs() == 2 && hubs.size() > 1 && !branch.isDialable) {
      Node hub = hubs.get(branch.onlyHub == hubs.getFirst() ? 1 : 0);
      if (cannotKnow(branch, hub)) {
        return;
      }
      branch.onlyHub = hub;
      world.transcript.note("%s reaches only %s", branch, branch.onlyHub);
      branch.disturbedAt = world.simulation.nanos();
      world.network.sidesChanged();
    }
  }

  /** A node learns of a hub at its start, or from a peer after the hub has joined. */
  private boolean cannotKnow(Node branch, Node hub) {
    long joinedAt = hub.history.joinedAt;
    return branch.running().filter(it -> it.startedAt < joinedAt).isPresent()
        && world.nodes.stream()
            .noneMatch(it -> world.contacts.met(branch, it, joinedAt, world.simulation.nanos()));
  }

  private void join() {
    // With real certificates, MemberChanges admits the new nodes.
    if (world.hasRoomForANewcomer() && !world.scenario.has(Mode.MEMBERSHIP_CHANGES)) {
      Node node = world.addDrawn();
      start(node);
      joined.accept(node);
    }
  }

  private void setClock(Node node) {
    long limit = world.random.nextBoolean() ? 60 : Duration.ofDays(1).toSeconds();
    Duration error = Duration.ofSeconds(world.random.nextLong(-limit, limit));
    world.transcript.note("the clock of %s is wrong by %s", node, error);
    node.clock.setError(world.simulation.nanos(), error);
  }
}
