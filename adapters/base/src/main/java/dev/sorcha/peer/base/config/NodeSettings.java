package dev.sorcha.peer.base.config;

import dev.sorcha.peer.base.facts.Setting;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.guard.GuardConfig;
import dev.sorcha.peer.core.guard.LimitsConfig;
import dev.sorcha.peer.core.link.LinkConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.outbox.OutboxConfig;
import dev.sorcha.peer.core.peers.MembershipConfig;
import dev.sorcha.peer.core.reconcile.ReconcileConfig;
import dev.sorcha.peer.core.trace.TraceConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Settings for the start of a node.
 *
 * @param name display name, 1 to 64 characters; not an identity
 * @param dataDir data folder of the node
 * @param queueFile database of transactions, by default in the data folder
 * @param listenHost IP literal that the peer port binds; if empty, {@link Exposure} chooses it
 * @param port peer port, 0 to 65535; 0 for any free port, as in tests and the demo
 * @param externalHost host, HOST:PORT or wss:// URL to advertise to peers; if empty, each peer uses
 *     the source address of the connection
 * @param apiPort port of the HTTP API, 0 to 65535
 * @param apiGrpcPort port of the gRPC API, 0 to 65535
 * @param telemetryPort port of metrics and probes, 0 to 65535
 * @param listeners addresses and protection of these three ports
 * @param localListeners whether to serve API and telemetry; only the demo runs nodes without them
 * @param sharesThreads whether core and store share threads with other nodes of the process;
 *     default false, because nodes would wait for each other
 * @param bootstrap bootstrap nodes in order of preference
 * @param roles roles of the node in the network
 * @param cacheTtl minimum time for which bodies of peers are kept; positive
 * @param retention all other limits for stored transactions
 * @param served transports that this node offers to peers; only the demo omits some
 * @param compression whether to compress answers to peers that accept it
 * @param connectTimeout time-out for connections to peers; positive; values above 5 s count as 5 s
 * @param address sources of the node's own address
 * @param security network of the node and its members
 * @param origins every key with its value and origin; empty if no configuration was read
 * @param notInForce given settings without effect, one line each
 * @param shareSummary whether to exchange summaries with peers; if empty, only in a private network
 * @param notificationTimeout time for the answer to a notification; limited to 1 to 60 s
 */
public record NodeSettings(
    String name,
    Path dataDir,
    Path queueFile,
    String listenHost,
    int port,
    String externalHost,
    int apiPort,
    int apiGrpcPort,
    int telemetryPort,
    ListenerSettings listeners,
    boolean localListeners,
    boolean sharesThreads,
    List<BootstrapNode> bootstrap,
    Roles roles,
    Duration cacheTtl,
    RetentionSettings retention,
    MembershipConfig membership,
    LinkConfig link,
    GossipConfig gossip,
    OutboxConfig outbox,
    ReconcileConfig reconcile,
    GuardConfig guard,
    LimitsConfig limits,
    TraceConfig trace,
    AddressSettings address,
    SecuritySettings security,
    Set<Transport> served,
    boolean compression,
    Duration connectTimeout,
    List<String> notInForce,
    List<Setting> origins,
    Optional<Boolean> shareSummary,
    Duration notificationTimeout,
    TopicSettings topics) {

  /** Port for peers, as in the original services. */
  public static final int DEFAULT_PORT = 5001;

  /** Port of the local API over HTTP. */
  public static final int DEFAULT_API_PORT = 5002;

  /** Port of metrics and probes. */
  public static final int DEFAULT_TELEMETRY_PORT = 5003;

  /** Port of the local API over gRPC, which has its own listener (design/adr/0006). */
  public static final int DEFAULT_API_GRPC_PORT = 5004;

  private static final Duration DEFAULT_NOTIFICATION_TIMEOUT = Duration.ofSeconds(10);

  public NodeSettings {
    if (name.isBlank() || name.length() > 64) {
      throw new IllegalArgumentException("name: '" + name + "' (expected: 1 to 64 characters)");
    }
    port("port", port);
    port("api-port", apiPort);
    port("api-grpc-port", apiGrpcPort);
    port("telemetry-port", telemetryPort);
    bootstrap = List.copyOf(bootstrap);
    served = Set.copyOf(served);
    notInForce = List.copyOf(notInForce);
    origins = List.copyOf(origins);
  }

  private static void port(String key, int value) {
    if (value < 0 || value > 65_535) {
      throw new IllegalArgumentException(key + ": " + value + " (expected: 0..65535)");
    }
  }

  /** Returns the default settings for this folder. */
  public static NodeSettings defaults(String name, Path dataDir) {
    return new Changes(name, dataDir).made();
  }

  /** Returns a changed copy. */
  public NodeSettings with(Consumer<Changes> change) {
    Changes changes = new Changes(name, dataDir);
    changes.queueFile = queueFile;
    changes.listenHost = listenHost;
    changes.port = port;
    changes.externalHost = externalHost;
    changes.apiPort = apiPort;
    changes.apiGrpcPort = apiGrpcPort;
    changes.telemetryPort = telemetryPort;
    changes.listeners = listeners;
    changes.localListeners = localListeners;
    changes.sharesThreads = sharesThreads;
    changes.bootstrap = bootstrap;
    changes.roles = roles;
    changes.cacheTtl = cacheTtl;
    changes.retention = retention;
    changes.topics = topics;
    changes.membership = membership;
    changes.link = link;
    changes.served = served;
    changes.compression = compression;
    changes.connectTimeout = connectTimeout;
    changes.notificationTimeout = notificationTimeout;
    changes.gossip = gossip;
    changes.outbox = outbox;
    changes.reconcile = reconcile;
    changes.guard = guard;
    changes.limits = limits;
    changes.trace = trace;
    changes.address = address;
    changes.security = security;
    changes.notInForce = notInForce;
    changes.origins = origins;
    changes.shareSummary = shareSummary;
    change.accept(changes);
    return changes.made();
  }

  /**
   * Mutable settings. Changing the data folder does not move the database of transactions, which
   * has its own setting.
   */
  public static final class Changes {
    public String name;
    public Path dataDir;
    public Path queueFile;
    public String listenHost = "";
    public int port = DEFAULT_PORT;
    public String externalHost = "";
    public int apiPort = DEFAULT_API_PORT;
    public int apiGrpcPort = DEFAULT_API_GRPC_PORT;
    public int telemetryPort = DEFAULT_TELEMETRY_PORT;
    public ListenerSettings listeners = ListenerSettings.DEFAULT;
    public boolean localListeners = true;
    public boolean sharesThreads;
    public List<BootstrapNode> bootstrap = List.of();
    public Roles roles = Roles.DEFAULT;
    public Duration cacheTtl = Duration.ofHours(1);
    public RetentionSettings retention = RetentionSettings.DEFAULT;
    public TopicSettings topics = TopicSettings.DEFAULT;
    public MembershipConfig membership = MembershipConfig.DEFAULT;
    public LinkConfig link = LinkConfig.DEFAULT;
    public GossipConfig gossip = GossipConfig.DEFAULT;
    public OutboxConfig outbox = OutboxConfig.DEFAULT;
    public ReconcileConfig reconcile = ReconcileConfig.DEFAULT;
    public GuardConfig guard = GuardConfig.DEFAULT;
    public LimitsConfig limits = LimitsConfig.DEFAULT;
    public TraceConfig trace = TraceConfig.DEFAULT;
    public Set<Transport> served = Set.of(Transport.values());
    public boolean compression = true;
    public Duration connectTimeout = Duration.ofSeconds(30);
    public Duration notificationTimeout = DEFAULT_NOTIFICATION_TIMEOUT;
    public AddressSettings address = AddressSettings.NOBODY;
    public SecuritySettings security = SecuritySettings.DEFAULT;
    public List<String> notInForce = List.of();
    public List<Setting> origins = List.of();
    public Optional<Boolean> shareSummary = Optional.empty();

    private Changes(String name, Path dataDir) {
      this.name = name;
      this.dataDir = dataDir;
      this.queueFile = dataDir.resolve("tx_queue.db");
    }

    /** Selects free ports for all listeners. */
    public void anyPorts() {
      port = 0;
      apiPort = 0;
      apiGrpcPort = 0;
      telemetryPort = 0;
    }

    private NodeSettings made() {
      return new NodeSettings(
          name,
          dataDir,
          queueFile,
          listenHost,
          port,
          externalHost,
          apiPort,
          apiGrpcPort,
          telemetryPort,
          listeners,
          localListeners,
          sharesThreads,
          bootstrap,
          roles,
          cacheTtl,
          retention,
          membership,
          link,
          gossip,
          outbox,
          reconcile,
          guard,
          limits,
          trace,
          address,
          security,
          served,
          compression,
          connectTimeout,
          notInForce,
          origins,
          shareSummary,
          notificationTimeout,
          topics);
    }
  }
}
