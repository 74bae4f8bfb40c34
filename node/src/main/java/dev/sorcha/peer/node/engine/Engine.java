package dev.sorcha.peer.node.engine;

import dev.sorcha.peer.api.service.validation.Validation;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.RetentionSettings;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.StoreStatus;
import dev.sorcha.peer.base.loop.EventLoop;
import dev.sorcha.peer.base.loop.InputObserver;
import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.base.worker.SharedThreads;
import dev.sorcha.peer.base.worker.WorkerRunner;
import dev.sorcha.peer.base.worker.WorkerThread;
import dev.sorcha.peer.core.PeerCore;
import dev.sorcha.peer.core.boundary.AddressSource;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.health.ValidationFacts;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.Times;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.outbox.OutboxConfig;
import dev.sorcha.peer.core.transfer.TransferConfig;
import dev.sorcha.peer.net.peerport.wiring.PeerTransport;
import dev.sorcha.peer.node.history.AbsenceDetector;
import dev.sorcha.peer.node.history.GapRecorder;
import dev.sorcha.peer.node.history.HistoryFile;
import dev.sorcha.peer.node.history.HistorySaver;
import dev.sorcha.peer.node.history.HistoryService;
import dev.sorcha.peer.node.history.LeafService;
import dev.sorcha.peer.node.history.RollbackWatch;
import dev.sorcha.peer.node.logging.Journal;
import dev.sorcha.peer.node.validation.ValidationQueue;
import dev.sorcha.peer.store.RetentionLimits;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.NetworkEnvelopes;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * Connects a node's core to its store: derives their limits from the settings, loads the stored
 * state and creates the event loop. It opens no socket and starts no thread itself, so that the
 * lifetime test can run the same wiring in virtual time.
 */
public final class Engine {
  public static final String AGENT = "sorcha-peer/" + Version.CURRENT;

  /** A smaller size counts as this one, which is the smallest segment. */
  private static final long MIN_STORE_BYTES = 1L << 20;

  /**
   * Bytes of bodies that wait for the disk. Streams of submissions pause at 16 MiB, and so do
   * requests to peers. The default heap has no room for more beside the other bounds.
   */
  private static final long MAX_WAITING_BYTES = 32L << 20;

  private static final long GOODBYE_TIMEOUT_SECONDS = 2;

  private final NodeSettings settings;
  private final TransactionStore store;
  private final Mailbox mailbox;
  private final Host host;
  private final HistoryFile historyFile;
  private final HistorySaver historySaver;
  private final LeafService leaves;
  private final RollbackWatch rollbacks;
  private final Optional<ValidationQueue> validation;
  private volatile Duration cacheTtl;

  /**
   * What the engine takes from the machine.
   *
   * @param loop runs the event loop
   * @param background runs work that waits for the disk
   */
  public record Host(
      NodeClock clock, WorkerRunner loop, Executor background, RandomGenerator random) {

    /**
     * Returns a host with real threads. The generator is seeded from the system's entropy, because
     * attackers must not predict which peers it selects.
     */
    public static Host ofProcess(NodeSettings settings, NodeClock clock) {
      return new Host(
          clock,
          settings.sharesThreads()
              ? SharedThreads.forCore()
              : WorkerThread.own("peer-loop " + settings.name(), false),
          work -> Thread.ofPlatform().daemon().name("history").start(work),
          RandomGeneratorFactory.of("L64X128MixRandom").create(new SecureRandom().nextLong()));
    }
  }

  public Engine(
      NodeSettings settings, Path dataDir, TransactionStore store, Mailbox mailbox, Host host) {
    this.settings = settings;
    this.store = store;
    this.mailbox = mailbox;
    this.host = host;
    this.cacheTtl = settings.cacheTtl();
    this.historyFile =
        HistoryFile.read(dataDir, settings.retention(), store.status().lostThrough() > 0);
    this.historySaver = new HistorySaver(historyFile, host.clock(), () -> cacheTtl);
    this.leaves = new LeafService(historyFile, mailbox::put);
    this.rollbacks = new RollbackWatch(store, historyFile);
    this.validation =
        settings.gossip().validates() ? Optional.of(newQueue(dataDir)) : Optional.empty();
  }

  private ValidationQueue newQueue(Path dataDir) {
    return new ValidationQueue(
        new ValidationQueue.Node(
            dataDir,
            store,
            storeConfig(settings),
            mailbox::put,
            host.clock(),
            host.background(),
            (body, sender, firstSeen) -> {
              boolean isOld = firstSeen.plus(cacheTtl).isBefore(host.clock().wall().instant());
              return importBatch(List.of(body), sender, Optional.of(firstSeen).filter(_ -> isOld));
            }));
  }

  /** The transactions that wait for a validator. Empty unless the node validates. */
  public Optional<Validation> validation() {
    return validation.map(queue -> queue);
  }

  public ValidationFacts validationFacts() {
    return validation.map(ValidationQueue::facts).orElse(ValidationFacts.NONE);
  }

  /** The bytes of the bodies that wait for the validator or the disk. Takes no lock. */
  public long savingBytes() {
    return store.savingBytes() + (validation.isPresent() ? validation.get().waitingBytes() : 0);
  }

  /** Writes the progress that has waited, after the event loop has stopped. */
  public void saveProgress() {
    if (store.status().displaced().isEmpty()) {
      historySaver.flush();
    }
  }

  public LeafService leaves() {
    return leaves;
  }

  /** See {@link RollbackWatch#shown}. */
  public CompletableFuture<PeerId> rollbackShown() {
    return rollbacks.shown();
  }

  /** Sends the stored state to the core, as its first input. */
  public void load(List<BootstrapNode> bootstrap) throws StoreException {
    mailbox.put(
        new Input.Started(
            historyFile.load(store, recent(), host.random().nextLong() | 1, host.clock().instant()),
            bootstrap));
  }

  /**
   * Stores transactions from a file: small ones, or a single large one. Blocks for the disk if they
   * are not offered, because that must survive a restart.
   *
   * @param oldAt if they are too old to be offered as new, when the newest was first received
   */
  public CompletableFuture<Report.Imported> importBatch(
      List<Transaction> transactions, PeerId from, Optional<Instant> oldAt) {
    if (oldAt.isPresent()) {
      historyFile.beginOldImport(store.lastSequence());
    }
    Optional<Instant> coreTime = oldAt.map(it -> it.minus(host.clock().lag()));
    Transaction first = transactions.getFirst();
    CompletableFuture<Report.Imported> stored;
    if (first.size() > Frame.MAX_WHOLE) {
      List<Chunk> chunks = Chunk.allOf(first);
      stored =
          mailbox.ask(
              replyTo -> new Input.ImportedLarge(first.id(), chunks, from, coreTime, replyTo));
    } else {
      stored = mailbox.ask(replyTo -> new Input.Imported(transactions, from, coreTime, replyTo));
    }
    return oldAt.isEmpty()
        ? stored
        : stored.whenCompleteAsync(
            (_, _) -> historyFile.endOldImport(store.lastSequence()), host.background());
  }

  /** How long the settings in force keep the transactions of peers. */
  public Duration retention() {
    return cacheTtl;
  }

  /** Applies the retention times of reloaded settings. */
  public void retain(NodeSettings changed) {
    StoreConfig kept = storeConfig(changed);
    store.setRetention(kept.peers(), kept.own());
    cacheTtl = changed.cacheTtl();
  }

  /** Derives the core's configuration from the settings. */
  public NodeConfig coreConfig(PeerId id, int port, Roles roles) {
    PeerInfo self =
        new PeerInfo(
            id,
            "",
            port,
            List.of(Transport.values()),
            new Capabilities(
                true,
                roles.distributes(),
                settings.gossip().maxTransactionBytes(),
                settings.retention().archive() && roles.distributes()));
    return new NodeConfig(
        settings.externalHost().isEmpty()
            ? self
            : self.at(PeerAddress.parse(settings.externalHost(), port)),
        roles,
        settings.membership(),
        settings.link().withAgent(AGENT),
        fitted(settings.gossip(), Runtime.getRuntime().maxMemory()),
        outboxConfig(settings),
        settings.reconcile(),
        settings.guard(),
        settings.limits(),
        settings.address().forCore(),
        settings.trace(),
        HistoryConfig.DEFAULT
            .withServes(settings.retention().archive())
            .withWantsFullHistory(settings.retention().fetchesHistory())
            .withRecent(recent()),
        TransferConfig.DEFAULT,
        true,
        port,
        new PriorityTopics(settings.topics().priority()));
  }

  /**
   * Gives the outstanding announcements, of 256 bytes each, a sixty-fourth of the heap. An
   * operator's limit for a single peer is obeyed.
   */
  static GossipConfig fitted(GossipConfig config, long heapBytes) {
    long share = heapBytes / 64 / 256;
    return config.withAnnouncedTotal(
        Math.clamp(share, config.announcedPerPeer(), config.announcedTotal()));
  }

  /**
   * Derives the limits of the outbox from the settings in force. It may use half of the store. An
   * archive's store has no limit, so an archive with a limit of entries keeps the default size.
   */
  public OutboxConfig outboxConfig(NodeSettings current) {
    OutboxConfig outbox = current.outbox();
    return current.retention().archive() && outbox.maxEntries() != OutboxConfig.ANY_NUMBER
        ? outbox
        : outbox.fittedTo(store.maxOutboxBytes());
  }

  /** Creates the core, which takes from leaves only envelopes that name this network. */
  public PeerCore newCore(NodeConfig config, String network, KnownSignatures verified) {
    return newCore(config, network, Set.of(network), verified);
  }

  /**
   * The same for a node whose topics accept further names of the network.
   *
   * @param accepted all of those names; their envelopes need no verdict
   */
  public PeerCore newCore(
      NodeConfig config, String network, Set<String> accepted, KnownSignatures verified) {
    validation.ifPresent(queue -> queue.exemptEnvelopes(accepted, verified));
    return new PeerCore(config, new NetworkEnvelopes(network, verified), host.random());
  }

  /** Creates the event loop, which does nothing before it is started. */
  public EventLoop loop(
      PeerCore core,
      PeerTransport transport,
      Consumer<AddressSource> addresses,
      InputObserver observer,
      Journal journal,
      Consumer<Throwable> crashed) {
    InstantSource wallClock = () -> host.clock().toWall(host.clock().instant());
    GapRecorder gaps = new GapRecorder(store, wallClock, host.background());
    InputObserver absences = absenceDetector(gaps, wallClock);
    HistoryService history =
        new HistoryService(
            store,
            historyFile,
            historySaver,
            leaves,
            mailbox::put,
            host.background(),
            host.clock());
    return new EventLoop(
        host.loop(),
        host.clock(),
        mailbox,
        core,
        new EffectDispatcher(transport, store, validation, history, addresses, journal),
        (input, effects) -> {
          if (input instanceof Input.TimerFired) {
            history.checkClock();
          }
          absences.stepped(input, effects);
          gaps.stepped(input, effects);
          rollbacks.stepped(input, effects);
          observer.stepped(input, effects);
        },
        crashed);
  }

  /**
   * Makes the core say goodbye to its peers. The response to a later request proves that it has
   * done so.
   */
  public void sayGoodbye() throws InterruptedException {
    mailbox.put(new Input.Stopping());
    try {
      mailbox.ask(Input.NodeAsked::new).get(GOODBYE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException stuck) {
      // The loop is dead or stuck, so peers must detect the loss by themselves.
      return;
    }
  }

  private AbsenceDetector absenceDetector(GapRecorder gaps, InstantSource wallClock) {
    return new AbsenceDetector(
        () -> cacheTtl,
        () -> {
          StoreStatus status = store.status();
          return !status.diskLow() && !status.failed();
        },
        wallClock,
        historyFile.lastContact(),
        at -> host.background().execute(() -> historySaver.saveContact(at)),
        () -> gaps.add(Gap.Cause.ABSENT));
  }

  /** Derives the store's limits from the settings. */
  public static StoreConfig storeConfig(NodeSettings settings) {
    RetentionSettings retention = settings.retention();
    Duration ownAge = Times.longer(retention.ownAge(), settings.cacheTtl());
    StoreConfig limited =
        StoreConfig.DEFAULT.with(it ->
            it.peers(
                    new RetentionLimits(
                        settings.cacheTtl(), retention.othersBytes(), retention.othersCount()))
                .own(new RetentionLimits(ownAge, retention.ownBytes(), retention.ownCount())));
    if (retention.archive()) {
      limited = limited.keepingAll();
    } else if (retention.sizeBytes() > 0) {
      limited = sized(limited, retention.sizeBytes(), Runtime.getRuntime().maxMemory());
    }
    return limited
        .withMaxWaitingBytes(MAX_WAITING_BYTES)

        // The demo runs many short-lived nodes on one disk, so they reserve no space.
        .withReserveBytes(settings.localListeners() ? StoreConfig.RESERVE_BYTES : 0)
        .withRecentBytes(StoreConfig.DEFAULT.recentBytes() / (settings.sharesThreads() ? 4 : 1))
        .withSharesThread(settings.sharesThreads());
  }

  /**
   * Limits a store by one size. Its IDs take 2.5 bytes of heap and 270 bytes of disk each. It keeps
   * bodies for two fifths of them, so that its peers still recognise all that it can serve.
   */
  static StoreConfig sized(StoreConfig config, long sizeBytes, long heapBytes) {
    long ids = Math.max(config.maxRows(), Math.min(sizeBytes / 512, heapBytes / 28));
    long bodies = Math.max(RetentionSettings.DEFAULT.othersCount(), ids * 2 / 5);
    return config.with(it ->
        it.maxBytes(Math.max(sizeBytes, MIN_STORE_BYTES))
            .maxRows(ids)
            .peers(new RetentionLimits(config.peers().age(), Long.MAX_VALUE, bodies))
            .own(new RetentionLimits(config.own().age(), Long.MAX_VALUE, bodies)));
  }

  /** Returns the age up to which an archive node offers transactions like all other nodes. */
  private Duration recent() {
    return Times.longer(settings.retention().ownAge(), settings.cacheTtl());
  }
}
