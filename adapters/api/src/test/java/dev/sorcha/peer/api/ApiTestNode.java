package dev.sorcha.peer.api;

import dev.sorcha.peer.api.http.TestApis;
import dev.sorcha.peer.api.listener.Binding;
import dev.sorcha.peer.api.service.ApiCallObserver;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.Waiter;
import dev.sorcha.peer.api.service.admin.LogLevel;
import dev.sorcha.peer.api.service.admin.NetworkAdmin;
import dev.sorcha.peer.api.service.admin.NodeControl;
import dev.sorcha.peer.api.service.publishing.Submitter;
import dev.sorcha.peer.api.service.reading.TableMessages;
import dev.sorcha.peer.api.service.validation.Validation;
import dev.sorcha.peer.base.config.TopicSettings;
import dev.sorcha.peer.base.facts.Reloaded;
import dev.sorcha.peer.base.lifecycle.StopSignal;
import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.base.loop.ScriptedCore;
import dev.sorcha.peer.base.worker.WorkerThread;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.health.Finding;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.RetentionLimits;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.sequence.SequenceMark;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.CoreNeighbours;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.context.AdmittedOrigins;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.values.Values;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * The real services on a real store and the real core, without a network. Because the core has no
 * peers, a script reports those of {@link #know}.
 */
public final class ApiTestNode implements AutoCloseable {

  public final ScriptedCore core;
  public final TestMonitor monitor;
  public final TransactionStore store;
  public final Topics topics;
  public final TestApis apis;

  /** The keys of a private network's members. While it is empty, the network is open. */
  public final Map<PeerId, Origin> members = new ConcurrentHashMap<>();

  private final Path folder;
  private final Mailbox mailbox = new Mailbox();
  private final Services services;
  private final Set<TxId> admitted = ConcurrentHashMap.newKeySet();
  private volatile List<NodeStatus.PeerView> peers = List.of(ApiSamples.linked());
  private volatile List<NodeStatus.Absent> absent = List.of();
  private volatile Runnable beforeWait = () -> {};
  private volatile Consumer<List<Delivery>> onCommitted = _ -> {};
  private volatile boolean hasWithheld;

  public ApiTestNode() {
    this(StoreConfig.DEFAULT);
  }

  public ApiTestNode(StoreConfig config) {
    this(config, _ -> {}, List.of());
  }

  /** Starts a node that keeps the tables of values of these topics. */
  public static ApiTestNode withValues(String... patterns) {
    return new ApiTestNode(StoreConfig.DEFAULT, _ -> {}, List.of(patterns));
  }

  private ApiTestNode(StoreConfig config, FolderSetup setup, List<String> valuePatterns) {
    try {
      folder = Files.createTempDirectory("api-test");
      setup.fill(folder);
      store =
          TransactionStore.open(
              folder,
              folder.resolve(TransactionStore.QUEUE_FILE),
              config,
              mailbox::put,
              rows -> onCommitted.accept(rows));
    } catch (IOException | StoreException failure) {
      throw new IllegalStateException(failure);
    }
    PeerInfo self =
        new PeerInfo(
            ApiSamples.SELF,
            "192.0.2.1",
            5001,
            List.of(Transport.values()),
            new Capabilities(true, true, 10 << 20));
    core = new ScriptedCore(mailbox, store, NodeConfig.defaults(self));
    monitor = new TestMonitor(folder);
    Waiter waiter =
        new Waiter() {
          @Override
          public <A> A await(CompletableFuture<A> result, long nanos)
              throws InterruptedException, ExecutionException, TimeoutException {
            beforeWait.run();
            return BLOCKING.await(result, nanos);
          }
        };
    Backend backend = new Backend(mailbox, store, waiter);
    topics =
        new Topics(
            new TopicContext(
                folder,
                store,
                new EnvelopeSigner(TestKeys.pair("self"), new KnownSignatures()),
                "",
                Set.of(""),
                10 << 20,
                key ->
                    members.getOrDefault(key, Origin.of(key, Optional.empty(), !members.isEmpty())),
                new CoreNeighbours(ApiSamples.SELF, mailbox, Optional::empty),
                InstantSource.system(),
                System::nanoTime,
                new SplittableRandom(),
                TopicSettings.DEFAULT.maxWait(),
                TopicSettings.DEFAULT.retryWindow(),
                new AdmittedOrigins(
                    true,
                    names ->
                        members.values().stream()
                            .filter(it -> names.contains(it.name()))
                            .map(Origin::id)
                            .toList()),
                PriorityTopics.NONE),
            new Submitter(ApiSamples.SELF, backend, ApiCallObserver.NOBODY, () -> {})
                ::submitEnvelope);
    onCommitted = topics::onCommitted;
    core.answer(Input.NeighboursAsked.class, _ -> Report.Neighbours.none(true));
    topics.start(WorkerThread.own("topic-index", true), WorkerThread.own("topic-publish", true));
    Optional<Values> values =
        Optional.of(valuePatterns)
            .filter(patterns -> !patterns.isEmpty())
            .map(TopicFilter::new)
            .map(it -> new Values(topics, new TableMessages(backend, topics), it, Optional::empty));
    values.ifPresent(it -> it.start(WorkerThread.own("topic-values", true)));
    services =
        Services.of(ApiSamples.SELF, backend, topics, values, monitor, monitor, new Control());
    apis = new TestApis(services, folder);
    core.answer(Input.SummariesAsked.class, _ -> new Report.Summaries(false, List.of(), List.of()));
    core.answer(Input.NodeAsked.class, _ -> new Report.Status(ApiSamples.status(peers, absent)));
    core.answer(
        Input.RemovalAsked.class,
        asked -> {
          List<NodeStatus.PeerView> before = peers;
          peers = before.stream().filter(it -> !it.info().id().equals(asked.peer())).toList();
          return new Report.Removed(asked.peer(), peers.size() < before.size());
        });
  }

  private interface FolderSetup {
    void fill(Path folder) throws IOException;
  }

  /** Starts another node on a copy of some of this one's files, as if this one had crashed. */
  public ApiTestNode afterCrash(Predicate<Path> survives) {
    return new ApiTestNode(
        StoreConfig.DEFAULT,
        copy -> {
          for (Path file : files().stream().filter(survives).toList()) {
            Path target = copy.resolve(folder.relativize(file));
            Files.createDirectories(target.getParent());
            Files.copy(file, target);
          }
        },
        services.values().map(it -> it.patterns().patterns()).orElse(List.of()));
  }

  /** Starts another node on a copy that begins a new history, as a restored backup does. */
  public ApiTestNode restored() {
    return afterCrash(file -> !file.endsWith(SequenceMark.FILE));
  }

  /** Returns all files of the data folder, except those that the store is about to rename. */
  public List<Path> files() throws IOException {
    return filesIn(folder);
  }

  private static List<Path> filesIn(Path parent) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> all = Files.list(parent)) {
      for (Path path : all.filter(it -> !it.toString().endsWith(".new")).toList()) {
        found.addAll(Files.isDirectory(path) ? filesIn(path) : List.of(path));
      }
    }
    return found;
  }

  public Services services() {
    return services;
  }

  /** Returns a plain socket on loopback. */
  public static Binding loopback(int port) {
    return new Binding(InetAddress.ofLiteral("127.0.0.1"), port, Optional.empty(), List.of(), "");
  }

  public long lastSequence() {
    return store.lastSequence();
  }

  /** Stores a transaction from {@link ApiSamples#OTHER}, and returns its sequence. */
  public long deliver(byte[] bytes) {
    return deliver(List.of(bytes));
  }

  /** Stores small transactions from {@link ApiSamples#OTHER}, and returns the last sequence. */
  public long deliver(List<byte[]> bodies) {
    bodies.stream()
        .map(Transaction::of)
        .gather(Gatherers.windowFixed(1_024))
        .forEach(batch -> services.admin().importBatch(batch, ApiSamples.OTHER, Optional.empty()));
    return lastSequence();
  }

  /** Returns the time that the store has recorded for a delivery. */
  public long receivedAt(long sequence) {
    return services.reader().list(sequence - 1, 0, 1).getFirst().receivedAtMillis();
  }

  /** Makes the store prune the bodies of peers before a sequence, and waits for that. */
  public void pruneBefore(long sequence) {
    keepOnly(lastSequence() - sequence + 1);
    awaitPrunedBefore(sequence);
    store.setRetention(StoreConfig.DEFAULT.peers(), StoreConfig.DEFAULT.own());
  }

  /** Limits the number of received transactions from now on. */
  public void keepOnly(long count) {
    StoreConfig usual = StoreConfig.DEFAULT;
    store.setRetention(
        new RetentionLimits(usual.peers().age(), Long.MAX_VALUE, count), usual.own());
  }

  /** Waits until the store's limits have pruned everything before a sequence. */
  public void awaitPrunedBefore(long sequence) {
    // The store prunes after each commit.
    Awaitility.await()
        .pollDelay(Duration.ZERO)
        .until(() ->
            !store.subscribers().remove("nobody").join() && store.firstSequence() == sequence);
  }

  /** Sets the dead letters. */
  public void bury(DeadLetter... letters) {
    core.restart(
        new StoredState(
            List.of(),
            List.of(letters),
            List.of(),
            List.of(),
            List.of(),
            Optional.empty(),
            List.of(),
            StoredState.History.NONE,
            List.of()));
  }

  /** Sets the known peers. */
  public void know(List<NodeStatus.PeerView> known) {
    peers = known;
  }

  /** Lets the peer {@link ApiSamples#OTHER} answer pings. */
  public void answerPings() {
    core.answerSome(
        Input.RefreshAsked.class,
        asked ->
            asked
                .only()
                .filter(ApiSamples.OTHER::equals)
                .map(_ -> {
                  know(List.of(ApiSamples.answered(ApiSamples.linked())));
                  return new Report.Refreshing(1, 0);
                }));
  }

  /** Lets each ping fail, after which this is the only absent peer. */
  public void failPings(NodeStatus.Absent afterwards) {
    core.answerSome(
        Input.RefreshAsked.class,
        _ -> {
          miss(afterwards);
          return Optional.of(new Report.Refreshing(1, 0));
        });
  }

  /** Sets the absent peers. */
  public void miss(NodeStatus.Absent... lost) {
    absent = List.of(lost);
  }

  /** Refuses all further submissions with this code. */
  public void refuse(Report.Refusal code) {
    core.answer(
        Input.Submitted.class,
        it -> new Report.Refused(it.transaction().id(), code, "told to refuse"));
  }

  /** Refuses submissions beyond this number of different transactions. */
  public void fillAt(int max) {
    core.answerSome(
        Input.Submitted.class,
        it -> {
          TxId id = it.transaction().id();
          if (admitted.size() < max) {
            admitted.add(id);
          }
          return admitted.contains(id)
              ? Optional.empty()
              : Optional.of(new Report.Refused(id, Report.Refusal.QUEUE_FULL, "told to refuse"));
        });
  }

  /** Leaves all further submissions unanswered. */
  public void fallSilent() {
    core.withhold(Input.Submitted.class, _ -> hasWithheld = true);
  }

  /** Whether a submission has gone unanswered. */
  public boolean isWaitedFor() {
    return hasWithheld;
  }

  /** Makes every further wait for the core throw an unchecked exception or an error. */
  public void breakDown(Throwable defect) {
    beforeWait =
        () -> {
          if (defect instanceof Error error) {
            throw error;
          }
          throw (RuntimeException) defect;
        };
  }

  @Override
  public void close() throws IOException {
    apis.close();
    services.values().ifPresent(Values::close);
    topics.close();
    core.close();
    monitor.close();
    store.close();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path path : all.toList().reversed()) {
        Files.deleteIfExists(path);
      }
    }
  }

  private final class Control implements NodeControl {

    @Override
    public Optional<Validation> validation() {
      return Optional.empty();
    }

    @Override
    public Reloaded reload() {
      return Reloaded.refused(List.of("no file"));
    }

    @Override
    public CompletableFuture<Optional<Finding>> dismiss(FindingCode code, Optional<String> cause) {
      return CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public LogLevel logLevel() {
      return new LogLevel("info", "info", Optional.empty());
    }

    @Override
    public LogLevel setLogLevel(String level, Duration time) {
      return new LogLevel(level, "info", Optional.of(Instant.EPOCH.plus(time)));
    }

    @Override
    public StopSignal stopSignal() {
      return new StopSignal();
    }

    @Override
    public NetworkAdmin network() {
      return new NoNetwork();
    }

    @Override
    public CompletableFuture<Report.Imported> importBatch(
        List<Transaction> transactions, PeerId from, Optional<Instant> oldAt) {
      Transaction first = transactions.getFirst();
      return mailbox.ask(replyTo ->
          first.size() > Frame.MAX_WHOLE
              ? new Input.ImportedLarge(first.id(), Chunk.allOf(first), from, oldAt, replyTo)
              : new Input.Imported(transactions, from, oldAt, replyTo));
    }
  }
}
