package dev.sorcha.peer.node.lifetime;

import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.service.ApiCallObserver;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.Waiter;
import dev.sorcha.peer.api.service.publishing.Submitter;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.TopicSettings;
import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.base.worker.SteppedWorker;
import dev.sorcha.peer.base.worker.Worker;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.DeadLetterMatch;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.SteppedNode;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DataDirectory;
import dev.sorcha.peer.store.disk.PageCache;
import dev.sorcha.peer.store.disk.SqliteFlushes;
import dev.sorcha.peer.store.engine.SimulatedStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.CoreNeighbours;
import dev.sorcha.peer.topics.Topics;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** One process of a node, from its start to its end: the real core on the real store. */
final class NodeRun implements SimulatedStore.Hardware {
  /** In a search, the invariants are checked once in so many steps. */
  private static final int SAMPLED_STEPS = 16;

  /** An application gives a request up after this time. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

  final Node node;
  final long startedAt;
  final Mailbox mailbox = new Mailbox();
  final TransactionStore store;

  final SteppedNode engine;

  /** The node as its services see it. A call that would block runs the simulation instead. */
  final Backend backend;

  final Submitter submitter;
  final Topics topics;
  final CoreNeighbours neighbours;

  private final World world;
  private final DataDirectory directory;
  private final SqliteFlushes sqliteFlushes;
  private final LogObserver observer;
  private final SteppedWorker loop = new SteppedWorker();
  private final SteppedWorker writer = new SteppedWorker();
  private final SteppedWorker indexer = new SteppedWorker();
  private final SteppedWorker publisher = new SteppedWorker();

  private long steps;
  private boolean isAlive = true;
  private boolean losesPowerInFsync;

  /** Takes what a power cut has taken from the files, once they are closed. */
  private Runnable loseUnflushed = () -> {};

  /** Ends an application's call because the process has died. */
  static final class DiedException extends RuntimeException {}

  NodeRun(Node node, World world) throws StoreException {
    this.node = node;
    this.startedAt = world.simulation.nanos();
    this.world = world;
    Scenario scenario = world.scenario;
    NodeSettings settings =
        scenario
            .settings(node, world.bootstrapOf(node))
            .with(it ->
                it.gossip =
                    it.gossip.withValidates(
                        it.gossip.validates() && world.bug != PlantedBug.IGNORES_THE_VALIDATOR))
            .with(it -> it.dataDir = node.disk.mounted())
            .with(it ->
                it.topics =
                    new TopicSettings(
                        it.topics.maxWait(),
                        it.topics.retryWindow(),
                        world.priorities.onStarting(node)));
    StoreConfig limits = scenario.scale(SteppedNode.storeConfig(settings), node);
    directory = DataDirectory.open(node.disk.folder);
    sqliteFlushes = new SqliteFlushes(node.disk.folder, node.disk.blocks.cache);
    try {
      store =
          SimulatedStore.open(
              node.disk.mounted(),
              world.bug.change(limits),
              mailbox::put,
              this::committed,
              this,
              writer);
      observer = new LogObserver(world, node, SimulatedStore.logOf(store), limits);
      var _ = store.failure().thenAccept(this::crashed);
      var around =
          new SteppedNode.Surroundings(
              new NodeClock(this::wallTime, this::nanos),
              loop,
              this::later,
              world.random.split(),
              world.network.transportOf(this),
              this::stepped,
              this::crashed);
      UnaryOperator<NodeConfig> scaled =
          config ->
              scenario
                  .scale(world.bug.change(config))
                  .withPinsKeys(node.member.isEmpty())
                  .withRoles(node.isLeaf ? Roles.LEAF : config.roles());
      engine = new SteppedNode(node.id, settings, scaled, store, mailbox, around);
      backend = new Backend(mailbox, store, new SimulatedWaiter());
      submitter = new Submitter(node.id, backend, ApiCallObserver.NOBODY, () -> {});
    } catch (StoreException e) {
      sqliteFlushes.close();
      directory.close();
      throw e;
    }
    neighbours =
        new CoreNeighbours(
            node.id,
            mailbox,
            () -> node.member.map(it -> it.node().member.roster()),
            this::runCoreFor);
    topics = world.messaging.topicsOf(this);
    if (world.hasTopics) {
      engine
          .leaves()
          .connect(
              topics,
              key -> world.leaves.rightsOf(node, key).map(world.messaging.sabotage::change));
      topics.leaves().connectGrants(key -> world.leaves.grantsOf(node, key));
      topics.start(indexer, publisher);
      neighbours.answerWith(topics);
      world.simulation.add(
          indexer, Duration.ofMillis(5), () -> world.messaging.afterIndexing(this));
      world.simulation.add(publisher, Duration.ofMillis(1));
      world.tables.onStarting(this);
    } else {
      // Pruning would wait for the publisher and expiry for the indexer, which never start.
      store.publications().report(Long.MAX_VALUE, 0);
      store.holdForTopics(Long.MAX_VALUE);
    }
    world.validators.onStarting(this);
    world.simulation.add(loop, Duration.ofMillis(1));
    world.simulation.add(writer, Duration.ofMillis(5), this::observeLog);
  }

  private void observeLog() {
    if (isAlive) {
      observer.update();
    }
  }

  void checkInvariants() {
    engine.checkInvariants();
  }

  private void stepped(Input input, List<Effect> effects) {
    if (++steps % (world.samplesInvariants ? SAMPLED_STEPS : world.scenario.stepsPerCheck()) == 0) {
      checkInvariants();
    }
    world.outboxCheck.stepped(this, input, effects);
    world.ledger.stepped(node, input, effects);
    world.gapCauses.stepped(this, effects);
    world.cursorCheck.stepped(node, effects);
    node.savedState.stepped(this, world.transcript, input, effects);
  }

  /** Hands the core a message of a peer. */
  void receive(Input input) {
    if (isAlive && node.member.map(it -> it.node().takes(input)).orElse(true)) {
      mailbox.put(input);
    }
  }

  boolean isAlive() {
    return isAlive;
  }

  /** Gives the core a turn while another worker waits for its answer. */
  private void runCoreFor(Future<?> answer) {
    if (isAlive && !answer.isDone()) {
      world.simulation.stepNow(loop);
    }
  }

  boolean holds(TxId id) {
    try {
      return store.find(id).isPresent();
    } catch (StoreException unreadable) {
      return false;
    }
  }

  /** Runs the simulation until the node has answered. A request that takes too long fails. */
  <T> CompletableFuture<T> await(CompletableFuture<T> answer) {
    world.simulation.runUntil(() -> answer.isDone() || !isAlive, REQUEST_TIMEOUT);
    if (!isAlive) {
      throw new DiedException();
    }
    answer.completeExceptionally(new IllegalStateException("no answer within " + REQUEST_TIMEOUT));
    return answer;
  }

  /** Returns the first entries of the outbox. */
  List<Report.WaitingRow> outbox(int max) {
    CompletableFuture<Report.Waiting> page =
        mailbox.ask(replyTo -> new Input.OutboxAsked(0, max, replyTo));
    return await(page).join().rows();
  }

  /** The position from which this node keeps its log for each member. */
  Map<PeerId, Long> readers() {
    return catchingUp().readers();
  }

  /** The facts about catching up from which the node's screens and findings are made. */
  NodeStatus.CatchingUp catchingUp() {
    CompletableFuture<Report.Status> report = mailbox.ask(Input.NodeAsked::new);
    return await(report).join().status().catchingUp();
  }

  /** Returns the first dead letters. */
  List<DeadLetter> deadLetters(int max) {
    CompletableFuture<Report.DeadLetters> page =
        mailbox.ask(replyTo ->
            new Input.DeadLettersAsked(new DeadLetterMatch(List.of(), ""), 0, max, replyTo));
    return await(page).join().rows();
  }

  private final class SimulatedWaiter implements Waiter {
    @Override
    public <A> A await(CompletableFuture<A> result, long nanos)
        throws InterruptedException, ExecutionException {
      return NodeRun.this.await(result).get();
    }

    @Override
    public boolean awaitRepair(TransactionStore store, TxId id) {
      world.simulation.runUntil(
          () -> !isAlive || store.status().awaitingRepair() == 0, Scenario.READER_WAIT);
      if (!isAlive) {
        throw new DiedException();
      }
      return true;
    }
  }

  private void committed(List<Delivery> deliveries) {
    if (isAlive) {
      observeLog();
      deliveries.forEach(it -> world.ledger.delivered(node, it));
      deliveries.forEach(it -> world.validators.requireAccepted(node, it.id(), "stores"));
      deliveries.forEach(it -> world.messaging.onStored(node, it.id()));
      topics.onCommitted(deliveries);
    }
  }

  private void crashed(Throwable defect) {
    if (isAlive) {
      world.transcript.violated(
          Promise.NODES_WORK,
          "%s has a defect: %s at %s",
          node,
          defect,
          Arrays.stream(defect.getStackTrace()).limit(8).toList());
    }
  }

  /** Stops in order, like SIGTERM. */
  void stop() {
    world.tables.onStopping(this);
    topics.close();
    mailbox.put(new Input.Stopping());
    world.simulation.run(Duration.ofMillis(50));
    if (isAlive) {
      keepPower();
      world.simulation.remove(loop);
      engine.saveProgress();
      closeStore();
      die();
    }
    bury();
  }

  /** Ends the process at once. Its files stay as they are at this moment. */
  void kill(boolean losesPower) {
    if (isAlive) {
      die();
      node.history.wasKilled = true;
      Folders.copy(node.disk.folder, snapshot());
      node.disk.blocks.cache.setPaused(true);
      String unflushed = losesPower ? node.disk.unflushed() : "";
      int lostBytes = unflushed.length() - world.random.nextInt(unflushed.length() / 2 + 1);
      world.ledger.lostTail(node, unflushed, lostBytes);
      if (losesPower) {
        RandomGenerator random = world.random.split();
        loseUnflushed = () -> cutPower(lostBytes, random);
      }
    }
  }

  private void cutPower(int lostBytes, RandomGenerator random) {
    List<TxId> damaged = node.disk.listedAmong(node.history.destroyedAt.keySet());
    noteLosses(node.disk.cutPower(lostBytes, random));
    List<TxId> listed = node.disk.listedAmong(damaged);
    damaged.stream().filter(id -> !listed.contains(id)).forEach(node.history.unlisted::add);
  }

  private void noteLosses(List<PageCache.Loss> losses) {
    for (PageCache.Loss loss : new LinkedHashSet<>(losses)) {
      world.transcript.note(
          "%s loses a %s in %s", node, loss.kind(), node.disk.folder.relativize(loss.path()));
      world.transcript.reachedIf(
          loss.kind() == PageCache.Kind.COMMIT, Situation.POWER_CUT_TAKES_A_COMMIT);
      world.transcript.reachedIf(
          loss.kind() == PageCache.Kind.RENAME, Situation.POWER_CUT_TAKES_A_RENAME);
    }
  }

  void losePowerInNextFsync() {
    losesPowerInFsync = true;
  }

  /** Spares the files of a membership, because the judge takes an operator's calls as complete. */
  void losePowerAfterNextRename() {
    node.disk.blocks.cache.beforeRenameIsFlushed(file -> {
      if (isAlive && !file.startsWith(node.disk.folder.resolve("network"))) {
        world.transcript.note("%s loses power after a rename", node);
        kill(true);
      }
    });
  }

  void keepPower() {
    losesPowerInFsync = false;
    node.disk.blocks.cache.beforeRenameIsFlushed(_ -> {});
  }

  /** The nanoseconds for which the node has run in its whole life. */
  long uptime() {
    return node.earlierUptime + nanos() - startedAt;
  }

  private void die() {
    observeLog();

    node.earlierUptime = isAlive ? uptime() : node.earlierUptime;
    isAlive = false;
    node.disturbedAt = nanos();
    world.simulation.remove(loop);
    world.simulation.remove(writer);
    world.simulation.remove(indexer);
    world.simulation.remove(publisher);
    world.tables.onDied(this);
    world.network.died(this);
  }

  /** Frees the files of the dead process, and undoes what its store wrote after a kill. */
  void bury() {
    world.tables.bury(this);
    closeStore();
    topics.close();
    // The indexer gives its last save up, and closes its file.
    for (int i = 0; i < 3; i++) {
      var _ = indexer.step();
    }
    sqliteFlushes.close();
    directory.close();
    node.run = null;
    if (Files.exists(snapshot())) {
      Folders.delete(node.disk.folder);
      if (!snapshot().toFile().renameTo(node.disk.folder.toFile())) {
        throw new IllegalStateException("cannot rename " + snapshot());
      }
      node.disk.blocks.cache.setPaused(false);
      loseUnflushed.run();
    }
  }

  private void closeStore() {
    store.close();
    while (writer.step() != Worker.OVER) {
      // The store commits the changes that wait.
    }
  }

  private Path snapshot() {
    return node.disk.folder.resolveSibling(node.name + ".killed");
  }

  @Override
  public long nanos() {
    return world.simulation.nanos();
  }

  @Override
  public Instant wallTime() {
    return Simulation.EPOCH.plusNanos(nanos()).plus(node.clock.error());
  }

  @Override
  public void force(FileChannel segment) throws IOException {
    if (losesPowerInFsync && isAlive) {
      world.transcript.note("%s loses power in an fsync", node);
      kill(true);
    }
    if (isAlive) {
      node.disk.force(segment);
    }
  }

  @Override
  public long usableBytes() {
    return node.disk.usableBytes();
  }

  @Override
  public void later(Runnable task) {
    after(Duration.ofMillis(2), task);
  }

  /** Runs a task after a delay, unless this process has died by then. */
  void after(Duration delay, Runnable task) {
    world.simulation.after(
        delay,
        () -> {
          if (isAlive) {
            task.run();
          }
        });
  }
}
