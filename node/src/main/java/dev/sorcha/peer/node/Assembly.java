package dev.sorcha.peer.node;

import dev.sorcha.peer.base.config.ConfigException;
import dev.sorcha.peer.base.config.Exposure;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.TrustedPeerLimits;
import dev.sorcha.peer.base.lifecycle.OpenParts;
import dev.sorcha.peer.base.lifecycle.StageException;
import dev.sorcha.peer.base.lifecycle.StartContext;
import dev.sorcha.peer.base.lifecycle.StopSignal;
import dev.sorcha.peer.base.loop.EventLoop;
import dev.sorcha.peer.base.loop.InputObserver;
import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.net.address.AddressLookUps;
import dev.sorcha.peer.net.address.InterfaceMonitor;
import dev.sorcha.peer.net.network.LocalMember;
import dev.sorcha.peer.net.peering.PeerNetwork;
import dev.sorcha.peer.net.peering.StartReport;
import dev.sorcha.peer.net.trust.NetworkSetup;
import dev.sorcha.peer.net.trust.TrustMaintenance;
import dev.sorcha.peer.node.datadir.NodeFile;
import dev.sorcha.peer.node.engine.Engine;
import dev.sorcha.peer.node.engine.Reloads;
import dev.sorcha.peer.node.engine.Storage;
import dev.sorcha.peer.node.enrollment.JoinAtStart;
import dev.sorcha.peer.node.health.HealthSources;
import dev.sorcha.peer.node.health.ListenerFiles;
import dev.sorcha.peer.node.health.NameDirectory;
import dev.sorcha.peer.node.health.NodeHealth;
import dev.sorcha.peer.node.health.PeerObservations;
import dev.sorcha.peer.node.health.SizeLimits;
import dev.sorcha.peer.node.health.StatusCache;
import dev.sorcha.peer.node.health.SummaryExchange;
import dev.sorcha.peer.node.logging.Journal;
import dev.sorcha.peer.node.monitoring.Monitoring;
import dev.sorcha.peer.node.monitoring.NodeSpans;
import dev.sorcha.peer.node.origins.KeyDirectory;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DataDirectory;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.peers.PeersFile;
import dev.sorcha.peer.telemetry.metrics.EventLines;
import dev.sorcha.peer.telemetry.otlp.OtlpNode;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.values.Values;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Connects the modules of a node. Each one opens after those that it needs, and closes before them.
 *
 * <p>The peer port listens before the core exists, because the core's hello contains the bound
 * port. Earlier messages wait in the mailbox.
 */
final class Assembly {

  private final NodeSettings settings;
  private final Environment environment;
  private final StartContext context;
  private final OpenParts parts = new OpenParts();
  private final Mailbox mailbox = new Mailbox();
  private final StopSignal stop = new StopSignal();
  private final DeliveryListeners deliveries = new DeliveryListeners();
  private final ListenerFiles listenerFiles = new ListenerFiles();
  private final KnownSignatures signatures = new KnownSignatures();
  private final long startNanos = System.nanoTime();

  /** The locked data folder, and who its node is. */
  private record Self(DataDirectory directory, NetworkSetup setup, Roles roles, OtlpNode otlp) {}

  /** The parts that open before the core runs. */
  private record Adapters(
      NodeSpans spans,
      Storage.Opened storage,
      Engine engine,
      Exposure exposure,
      PeerNetwork network,
      KeyDirectory keys) {

    TransactionStore store() {
      return storage.store();
    }
  }

  /** The running core and its observers. */
  private record Core(
      EventLoop loop,
      StatusCache status,
      Monitoring monitoring,
      PeerObservations observations,
      Journal journal) {}

  Assembly(NodeSettings settings, StartupLog log, Environment environment) {
    this.settings = settings;
    this.environment = environment;
    this.context =
        new StartContext(settings, environment.clock(), mailbox, stop, parts, log::stage);
  }

  PeerNode start() throws StartException {
    boolean started = false;
    try {
      Self self = identify();
      Adapters adapters = openAdapters(self);
      NodeParts running = startMaintenance(self, adapters, startCore(self, adapters));
      PeerNode node = serve(running, adapters);
      started = true;
      return node;
    } catch (StageException failed) {
      throw new StartException(failed);
    } catch (StoreException failed) {
      throw new StartException(storeFailure(failed));
    } catch (IOException failed) {
      throw new StartException(
          StoreException.ifDiskFull(settings.dataDir(), failed)
              .map(Assembly::storeFailure)
              .orElseGet(
                  () -> new StageException("identity", StageException.CONFIGURATION, failed)));
    } finally {
      // This also runs after a bug, because the data folder must not stay locked.
      if (!started) {
        parts.close();
      }
    }
  }

  private static StageException storeFailure(StoreException cause) {
    return new StageException("store", StageException.TEMPORARY, cause);
  }

  private Self identify() throws StageException, StartException, StoreException, IOException {
    DataDirectory directory = parts.add(DataDirectory.open(settings.dataDir()));
    JoinAtStart.run(directory.path(), settings, context.wallClock(), context.log());
    NetworkSetup setup =
        NetworkSetup.of(directory.path(), settings.security(), context.wallClock());
    Purposes.require(directory.path(), setup.purposes(settings));
    Rollbacks.markRestoredMembership(directory.path(), setup, context.wallClock().instant());
    StartChecks.requireRoomForPackedEnvelopes(settings, setup);
    new StartReport(context, setup).identity(directory.path());
    OtlpNode otlp = new OtlpNode(setup.identity().id(), settings.name(), PeerNode.VERSION);
    return new Self(directory, setup, setup.roles(settings.roles()), otlp);
  }

  private Adapters openAdapters(Self self) throws StageException, StoreException, IOException {
    Path dataDir = self.directory().path();
    NodeSpans spans =
        parts.add(
            NodeSpans.start(environment.telemetry(), self.otlp(), context.clock(), context.log()));
    NodeSettings inForce = TrustedPeerLimits.apply(settings, self.setup().isClosed());
    Storage.Opened storage =
        Storage.open(
            context,
            inForce,
            environment.stores(),
            dataDir,
            spans.isEnabled(),
            deliveries::committed);
    TransactionStore store = storage.store();
    Exposure exposure = exposure(self.setup(), store.loader().knownPeers());
    Rollbacks.skipNumbersOfOriginal(context, dataDir, store);
    Engine engine =
        new Engine(
            inForce, dataDir, store, mailbox, Engine.Host.ofProcess(settings, context.clock()));
    parts.add(engine::saveProgress);
    // The stored state must be the core's first input, so it is sent before a peer can connect.
    engine.load(self.setup().bootstrap(settings.bootstrap()));
    // It must see every certificate and removal that peers bring.
    KeyDirectory keys = KeyDirectory.open(self.setup(), store, context.wallClock());
    keys.reportRevokedTo(revoked -> mailbox.put(new Input.Revoked(revoked)));
    PeerNetwork network =
        PeerNetwork.open(
            context,
            self.setup(),
            exposure.listenHost(),
            environment.wire(),
            store.loader()::readChunk,
            engine::savingBytes,
            environment.inputFilter().apply(mailbox));
    return new Adapters(spans, storage, engine, exposure, network, keys);
  }

  private Exposure exposure(NetworkSetup setup, PeersFile.Known known) throws StageException {
    try {
      return Exposure.of(settings, setup.network().isPresent(), known.pins(), known.peers());
    } catch (ConfigException undecided) {
      throw new StageException("config", StageException.CONFIGURATION, undecided);
    }
  }

  private Core startCore(Self self, Adapters adapters) throws StoreException {
    PeerId id = self.setup().identity().id();
    boolean closed = self.setup().isClosed();
    PeerNetwork network = adapters.network();
    StatusCache status = new StatusCache(id, mailbox);
    TransactionStore store = adapters.store();
    Monitoring monitoring =
        new Monitoring(
            context, status, store, network, adapters.spans(), listenerFiles::certificateUntil);
    AddressLookUps addresses = network.openAddressLookUps(context, self.setup().identity());
    monitoring.startExport(environment.telemetry(), self.otlp());
    Journal journal = Journal.open(context, self.directory().path());
    monitoring.watch(journal.resources());
    PeerObservations observations =
        new PeerObservations(Engine.AGENT, closed, context.clock(), context.wallClock());
    BodyPublishers publishers = new BodyPublishers();
    network.port().findPublishersWith(publishers::publisherOf);
    InputObserver observer =
        monitoring.observer((input, effects) -> {
          observations.stepped(input, effects);
          publishers.stepped(input, effects);
        });
    Engine engine = adapters.engine();
    int port = network.address().port();
    NodeSettings inForce = TrustedPeerLimits.apply(settings, closed);
    NodeConfig config =
        engine
            .coreConfig(id, port, self.roles())
            .withMembership(
                inForce
                    .membership()
                    .withIsLeaf(self.setup().isLeaf())
                    .withIsConfined(adapters.exposure().isConfined()))
            .withPinsKeys(!closed)
            .withOutbox(engine.outboxConfig(inForce))
            .withLimits(inForce.limits());
    EventLoop loop =
        engine.loop(
            engine.newCore(
                config,
                self.setup().rules().network(),
                TopicWiring.acceptedNetworks(settings, self.setup()),
                signatures),
            network.port(),
            addresses::lookUp,
            observer,
            journal,
            stop::failed);
    parts.add(loop).start();
    status.onLoopStarted();
    return new Core(loop, status, monitoring, observations, journal);
  }

  /** Starts the periodic tasks that keep trust, health and the node's addresses current. */
  private NodeParts startMaintenance(Self self, Adapters adapters, Core core) throws IOException {
    PeerNetwork network = adapters.network();
    Reloads reloads = new Reloads(context, adapters.engine(), self.setup(), core.journal());
    Path dataDir = self.directory().path();
    TrustMaintenance trust =
        TrustMaintenance.start(
            context,
            dataDir,
            self.setup(),
            network.tls(),
            network.port(),
            () -> reloads.settings().bootstrap(),
            reloads::apply);
    Rollbacks.recoverWhen(adapters.engine().rollbackShown(), adapters.store(), trust.member());
    SummaryExchange summaries =
        new SummaryExchange(
            self.setup().identity().id(),
            settings,
            PeerNode.VERSION,
            self.roles(),
            trust.member().isPresent(),
            self.setup().isClosed(),
            mailbox,
            new SizeLimits(
                dataDir,
                settings.gossip().maxTransactionBytes(),
                () -> trust.member().map(LocalMember::roster)));
    NameDirectory names =
        new NameDirectory(
            self.setup().identity().id(),
            self.setup().rules(),
            () -> trust.member().map(LocalMember::roster),
            adapters.keys()::names,
            summaries::names,
            dataDir);
    core.journal().useNames(names::latest);
    Topics topics =
        TopicWiring.start(
            context,
            dataDir,
            self.setup(),
            adapters.store(),
            trust,
            adapters.keys(),
            signatures,
            deliveries,
            adapters.engine().leaves(),
            () -> summaries.sizeLimit(core.status().get()));
    Optional<Values> values =
        TopicWiring.startValues(context, topics, adapters.engine()::retention);
    core.monitoring().watch(topics.resources());
    core.monitoring().metrics().watchMessages(topics::counts);
    core.monitoring().metrics().watchValidation(adapters.engine()::validationFacts);
    TopicWiring.watchTables(values, core.monitoring().metrics());
    HealthSources sources =
        new HealthSources(
            reloads::settings,
            self.directory(),
            adapters.store(),
            adapters.storage()::facts,
            topics,
            values,
            network,
            trust,
            core.loop(),
            core.status(),
            core.observations(),
            listenerFiles,
            names,
            summaries,
            self.setup().isClosed() || self.setup().network().isPresent()
                ? adapters.engine()::validationFacts
                : () -> adapters.engine().validationFacts().withoutSenders());
    NodeHealth health = NodeHealth.start(context, sources, core.monitoring(), core.journal());
    parts.add(InterfaceMonitor.start(() -> mailbox.put(new Input.NetworkChanged())));
    return new NodeParts(
        self.directory(),
        self.setup(),
        self.roles(),
        adapters.spans(),
        adapters.store(),
        topics,
        values,
        adapters.engine(),
        network,
        core.monitoring(),
        core.journal(),
        core.loop(),
        reloads,
        trust,
        health,
        names);
  }

  /** Opens the local API, and announces that the node is ready. */
  private PeerNode serve(NodeParts node, Adapters adapters) throws StartException, IOException {
    parts.add(node.engine()::sayGoodbye);
    parts.add(() -> node.journal().happened(EventLines.stopping()));
    ApiWiring api = new ApiWiring(context, node);
    Optional<LocalListeners> listeners = api.startListeners();
    listeners.ifPresent(open -> listenerFiles.set(open.certificate(), open.fileProblems()));
    listeners.ifPresent(open -> node.monitoring().watch(open.resources()));
    PeerId id = node.setup().identity().id();
    PeerAddress address = node.network().address();
    Map<String, String> local = listeners.map(ApiWiring::addresses).orElse(Map.of());
    Path queueFile = adapters.storage().queueFile();
    parts.add(
        NodeFile.write(node.directory().path(), settings.name(), queueFile, id, address, local));
    new StartReport(context, node.setup()).discovery(adapters.exposure());
    node.journal().happened(EventLines.started(PeerNode.VERSION, id));
    context.log().stage("ready", "ok", (System.nanoTime() - startNanos) / 1_000_000 + " ms");
    return new PeerNode(context, node, api.services(), listeners, deliveries);
  }
}
