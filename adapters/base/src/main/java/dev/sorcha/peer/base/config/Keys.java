package dev.sorcha.peer.base.config;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.guard.LimitsConfig;
import dev.sorcha.peer.core.link.LadderConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.peers.MembershipConfig;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * All configuration keys: those of the original services with their defaults, and further ones at
 * the root and in PeerDiscovery. The node refuses unknown keys. A test compares this list with
 * {@code docs/reference/configuration.md}.
 */
final class Keys {

  /** Grows with each key below: their order is that of the reference. */
  private static final List<Key<?>> DECLARED = new ArrayList<>();

  /** Holds the default of each key that sets a component of a record. */
  static final NodeSettings DEFAULT = NodeSettings.defaults("peer", Path.of("./peer-data"));

  private static final MembershipConfig PEERS = DEFAULT.membership();
  private static final ListenerSettings LISTENERS = DEFAULT.listeners();
  private static final LadderConfig LADDER = DEFAULT.link().ladder();
  private static final LimitsConfig PEER = DEFAULT.limits();

  static final String ROOT = "";
  static final String NETWORK = "NetworkAddress";
  static final String DISCOVERY = "PeerDiscovery";
  static final String COMMUNICATION = "Communication";
  static final String DISTRIBUTION = "TransactionDistribution";
  static final String RETENTION = "Retention";
  static final String TOPICS = "Topics";
  static final String OFFLINE = "OfflineMode";
  static final String SECURITY = "Security";
  static final String API = "Api";
  static final String LIMITS = "Limits";

  /** Second name of a section in the original services. */
  static final String DISTRIBUTION_ALIAS = "GossipProtocol";

  /** Optional section around all keys. */
  static final String WRAPPER = "PeerService";

  /** Sections of other programs in the file of an ASP.NET service without the wrapper. */
  static final List<String> FOREIGN =
      List.of(
          "Logging",
          "AllowedHosts",
          "Serilog",
          "ConnectionStrings",
          "Kestrel",
          "Urls",
          "OpenTelemetry",
          "SystemRegister",
          "JwtSettings",
          "ServiceAuth",
          "ServiceClients",
          "$schema");

  /**
   * Names that mean this node only inside the wrapper. Beside it they may belong to other programs,
   * whose files the node has always accepted.
   */
  static final List<String> ONLY_WRAPPED =
      List.of(
          API,
          RETENTION,
          TOPICS,
          "ApiAddress",
          "ApiGrpcAddress",
          "TelemetryAddress",
          "TelemetryTls");

  static final String SEED_NODES = "SeedNodes";

  /**
   * Keys of the original service without a function here: mutual TLS is always on, and a node keeps
   * no registers.
   */
  static final List<String> UNUSED = List.of("EnableTls", "EnableMtls", "RegisterSync", SEED_NODES);

  static final List<String> SECTIONS =
      List.of(
          NETWORK,
          DISCOVERY,
          COMMUNICATION,
          DISTRIBUTION,
          DISTRIBUTION_ALIAS,
          RETENTION,
          TOPICS,
          OFFLINE,
          LIMITS,
          SECURITY,
          API);

  static final Key<Boolean> ENABLED = key(ROOT, "Enabled", ValueType.flag(), true);
  static final Key<String> NODE_ID = key(ROOT, "NodeId", ValueType.line(64), "");
  static final Key<String> ROLES =
      list(
          ROOT,
          "Roles",
          ValueType.oneOf(RoleWords.READ_ONLY, RoleWords.FULL, RoleWords.BOOTSTRAP),
          "Full, Bootstrap");
  static final Key<Integer> LISTEN_PORT = number(ROOT, "ListenPort", 0, 65_535, DEFAULT.port());
  static final Key<Path> DATA_DIR = key(ROOT, "DataDir", ValueType.path(), DEFAULT.dataDir());
  static final Key<String> LISTEN_ADDRESS = optional(ROOT, "ListenAddress", ValueType.bindable());
  static final Key<Integer> API_PORT = number(ROOT, "ApiPort", 0, 65_535, DEFAULT.apiPort());
  static final Key<Integer> API_GRPC_PORT =
      number(ROOT, "ApiGrpcPort", 0, 65_535, DEFAULT.apiGrpcPort());
  static final Key<Integer> TELEMETRY_PORT =
      number(ROOT, "TelemetryPort", 0, 65_535, DEFAULT.telemetryPort());
  static final Key<String> API_ADDRESS =
      key(ROOT, "ApiAddress", ValueType.bindable(), LISTENERS.apiAddress());
  static final Key<String> API_GRPC_ADDRESS =
      key(ROOT, "ApiGrpcAddress", ValueType.bindable(), LISTENERS.apiGrpcAddress());
  static final Key<String> TELEMETRY_ADDRESS =
      key(ROOT, "TelemetryAddress", ValueType.bindable(), LISTENERS.telemetryAddress());
  static final Key<Boolean> TELEMETRY_TLS =
      key(ROOT, "TelemetryTls", ValueType.flag(), LISTENERS.telemetryTls());
  static final Key<String> NETWORK_NAME = optional(ROOT, "Network", ValueType.networkName());
  static final Key<Boolean> SHARE_SUMMARY = optional(ROOT, "ShareSummary", ValueType.flag());
  static final Key<String> LOG_FORMAT =
      key(ROOT, "LogFormat", ValueType.oneOf("text", "json"), "text");

  static final Key<String> EXTERNAL_ADDRESS =
      key(NETWORK, "ExternalAddress", ValueType.line(255), "");
  static final Key<PeerAddress> STUN_SERVERS =
      list(
          NETWORK,
          "StunServers",
          ValueType.address(),
          "stun.l.google.com:19302, stun1.l.google.com:19302");
  static final Key<URI> HTTP_LOOKUP_SERVICES =
      list(
          NETWORK,
          "HttpLookupServices",
          ValueType.httpUri(),
          "https://api.ipify.org, https://ifconfig.me/ip");
  static final Key<String> ADDRESS_FAMILY =
      key(NETWORK, "PreferredProtocol", ValueType.oneOf("IPv4", "IPv6"), "IPv4");
  static final Key<Boolean> PORT_MAPPING = key(NETWORK, "PortMapping", ValueType.flag(), false);
  static final Key<IpRange> FRONT_ENDS = list(NETWORK, "FrontEnds", ValueType.ipRange(), "");
  static final Key<String> FRONT_END_HEADER =
      key(
          NETWORK,
          "FrontEndHeader",
          ValueType.oneOf("none", "x-forwarded-for", "forwarded", "proxy-protocol"),
          "none");

  static final Key<BootstrapNode> BOOTSTRAP_NODES =
      list(DISCOVERY, "BootstrapNodes", ValueType.bootstrapNode(), "");
  static final Key<Duration> REFRESH_INTERVAL =
      key(
          DISCOVERY,
          "RefreshIntervalMinutes",
          ValueType.time(ChronoUnit.MINUTES, Duration.ofSeconds(1), Duration.ofDays(1)),
          PEERS.refreshInterval());
  static final Key<Integer> MAX_PEERS =
      number(DISCOVERY, "MaxPeersInList", 1, 100_000, PEERS.maxPeers());
  static final Key<Integer> MIN_HEALTHY_PEERS =
      number(DISCOVERY, "MinHealthyPeers", 1, 100_000, PEERS.minHealthyPeers());
  static final Key<Duration> PEER_TIMEOUT =
      key(
          DISCOVERY,
          "PeerTimeoutSeconds",
          ValueType.time(ChronoUnit.SECONDS, Duration.ofMillis(100), Duration.ofHours(1)),
          PEERS.peerTimeout());
  static final Key<Integer> FAILURE_THRESHOLD =
      number(DISCOVERY, "FailureThreshold", 1, 100, PEERS.failureThreshold());
  static final Key<Duration> FEELER_INTERVAL =
      key(
          DISCOVERY,
          "FeelerIntervalSeconds",
          ValueType.time(ChronoUnit.SECONDS, Duration.ofMillis(100), Duration.ofDays(1)),
          PEERS.feelerInterval());
  static final Key<Duration> BOOTSTRAP_RETRY =
      key(
          DISCOVERY,
          "BootstrapRetryMinutes",
          ValueType.time(ChronoUnit.MINUTES, Duration.ofSeconds(1), Duration.ofDays(1)),
          PEERS.bootstrapRetryMax());
  static final Key<Integer> MAX_CONCURRENT_DISCOVERIES =
      number(DISCOVERY, "MaxConcurrentDiscoveries", 1, 1_000, PEERS.maxConcurrentDiscoveries());

  /** Limited by the connections of the peer port. */
  static final Key<Integer> MAX_INBOUND_LINKS =
      number(COMMUNICATION, "MaxInboundLinks", 1, 1_000, DEFAULT.link().maxInbound());

  static final Key<Boolean> METERED =
      key(COMMUNICATION, "Metered", ValueType.flag(), PEERS.metered());

  static final Key<String> PREFERRED_PROTOCOL =
      key(
          COMMUNICATION,
          "PreferredProtocol",
          ValueType.oneOf("GrpcStream", "Grpc", "Rest"),
          LADDER.preferred().wireName());
  static final Key<Duration> CONNECTION_TIMEOUT =
      key(
          COMMUNICATION,
          "ConnectionTimeout",
          ValueType.time(ChronoUnit.SECONDS, Duration.ofMillis(100), Duration.ofDays(1)),
          DEFAULT.connectTimeout());

  static final Key<Integer> MAX_RETRIES =
      number(COMMUNICATION, "MaxRetries", 0, 10, LADDER.maxRetries());
  static final Key<Duration> RETRY_DELAY =
      key(
          COMMUNICATION,
          "RetryDelaySeconds",
          ValueType.time(ChronoUnit.SECONDS, Duration.ofMillis(100), Duration.ofHours(1)),
          LADDER.retryDelay());
  static final Key<Integer> BREAKER_THRESHOLD =
      number(COMMUNICATION, "CircuitBreakerThreshold", 1, 1_000, LADDER.breakerThreshold());
  static final Key<Duration> BREAKER_RESET =
      key(
          COMMUNICATION,
          "CircuitBreakerResetMinutes",
          ValueType.time(ChronoUnit.MINUTES, Duration.ofSeconds(1), Duration.ofDays(1)),
          LADDER.breakerReset());

  static final Key<Integer> FANOUT_FACTOR =
      number(DISTRIBUTION, "FanoutFactor", 0, 1_000, DEFAULT.gossip().fanout());
  static final Key<Integer> GOSSIP_ROUNDS =
      number(DISTRIBUTION, "GossipRounds", 1, 100, DEFAULT.gossip().rounds());
  static final Key<Duration> NOTIFICATION_TIMEOUT =
      key(
          DISTRIBUTION,
          "NotificationTimeout",
          upTo(ChronoUnit.SECONDS),
          DEFAULT.notificationTimeout());
  static final Key<Duration> CACHE_TTL =
      key(
          DISTRIBUTION,
          "TransactionCacheTTL",
          ValueType.time(ChronoUnit.SECONDS, Duration.ofSeconds(1), Duration.ofDays(365)),
          DEFAULT.cacheTtl());
  static final Key<Integer> MAX_TRANSACTION_SIZE =
      size("MaxTransactionSize", 64 << 20, DEFAULT.gossip().maxTransactionBytes());
  static final Key<Integer> STREAMING_THRESHOLD =
      size("StreamingThreshold", 10 << 20, Frame.MAX_WHOLE);
  static final Key<Boolean> ENABLE_COMPRESSION =
      key(DISTRIBUTION, "EnableCompression", ValueType.flag(), DEFAULT.compression());
  static final Key<Boolean> SHARE_RECEIVE_TIMES =
      key(DISTRIBUTION, "ShareReceiveTimes", ValueType.flag(), DEFAULT.trace().shares());

  static final Key<Boolean> VALIDATE =
      key(DISTRIBUTION, "Validate", ValueType.flag(), DEFAULT.gossip().validates());
  static final Key<Boolean> VERDICTS_STOP_SPREADING =
      key(
          DISTRIBUTION,
          "VerdictsStopSpreading",
          ValueType.never("set TransactionDistribution.Validate instead, and run a validator"),
          false);

  static final Key<Boolean> ARCHIVE =
      key(RETENTION, "Archive", ValueType.flag(), DEFAULT.retention().archive());
  static final Key<String> HISTORY =
      key(RETENTION, "History", ValueType.oneOf("recent", "full"), "recent");
  static final Key<Duration> OWN_AGE =
      key(
          RETENTION,
          "OwnAge",
          ValueType.time(ChronoUnit.SECONDS, Duration.ofSeconds(1), Duration.ofDays(3_650)),
          DEFAULT.retention().ownAge());

  static final Key<Long> RETENTION_SIZE =
      key(RETENTION, "Size", ValueType.size(0L, 1L << 42), DEFAULT.retention().sizeBytes());

  static final Key<Duration> MAX_WAIT =
      key(
          TOPICS,
          "MaxWait",
          ValueType.time(ChronoUnit.SECONDS, Duration.ofSeconds(1), Duration.ofDays(365)),
          DEFAULT.topics().maxWait());

  /** The libraries retry for up to ten minutes, so it cannot be shorter. */
  static final Key<Duration> RETRY_WINDOW =
      key(
          TOPICS,
          "RetryWindow",
          ValueType.time(ChronoUnit.SECONDS, Duration.ofMinutes(10), Duration.ofDays(365)),
          DEFAULT.topics().retryWindow());

  static final Key<String> PRIORITY = list(TOPICS, "Priority", ValueType.topicPattern(), "");

  static final Key<String> VALUES = list(TOPICS, "Values", ValueType.topicPattern(), "");

  static final Key<RepeatInterval> VALUES_REPEAT =
      key(
          TOPICS,
          "ValuesRepeat",
          ValueType.repeatInterval(Duration.ofSeconds(1), Duration.ofDays(365)),
          DEFAULT.topics().valuesRepeat());

  static final Key<Long> LEAF_RATE =
      key(
          TOPICS,
          "LeafBytesPerSecond",
          ValueType.size(0L, 1L << 30),
          DEFAULT.gossip().leafBytesPerSecond());

  static final Key<Integer> MAX_QUEUE_SIZE =
      number(OFFLINE, "MaxQueueSize", 1, 10_000_000, DEFAULT.outbox().maxEntries());
  static final Key<Integer> QUEUE_MAX_RETRIES =
      number(OFFLINE, "MaxRetries", 1, 1_000, DEFAULT.outbox().attempts());
  static final Key<Boolean> QUEUE_PERSISTENCE =
      key(
          OFFLINE,
          "QueuePersistence",
          ValueType.always(
              "accepted transactions must survive a crash, which a queue in memory cannot"
                  + " guarantee"),
          true);
  static final Key<Path> PERSISTENCE_PATH =
      key(OFFLINE, "PersistencePath", ValueType.path(), Path.of(""));

  static final Key<Integer> LIMIT_REQUESTS = limit("RequestsPerMinute", 1, PEER.requests());
  static final Key<Long> LIMIT_BYTES =
      declared(
          new Key<>(
              LIMITS,
              "BytesPerMinute",
              ValueType.size(LimitsConfig.MIN_BYTES, 1L << 40),
              false,
              PEER.bytes() / 1_000_000 + "MB"));
  static final Key<Integer> LIMIT_TRANSACTIONS =
      limit("TransactionsPerMinute", 0, PEER.transactions());
  static final Key<Integer> LIMIT_ANNOUNCED =
      number(
          LIMITS,
          "AnnouncedTransactions",
          1,
          DEFAULT.gossip().announcedTotal(),
          DEFAULT.gossip().announcedPerPeer());
  static final Key<Integer> LIMIT_LINKS = limit("LinksPerMinute", 1, PEER.links());
  static final Key<Integer> LIMIT_DIALS = limit("DialsPerMinute", 1, PEER.dials());
  static final Key<Integer> LIMIT_REGISTRATIONS =
      limit("RegistrationsPerMinute", 1, PEER.registrations());

  static final Key<Boolean> REQUIRE_MUTUAL_TLS =
      key(
          SECURITY,
          "RequireMutualTLS",
          ValueType.always("the peer port always uses mutual TLS"),
          true);
  static final Key<String> TRUST =
      optional(SECURITY, "Trust", ValueType.oneOf("open", "list", "ca"));
  static final Key<Path> ALLOWED_PEERS = optional(SECURITY, "AllowedPeers", ValueType.path());
  static final Key<Path> CERTIFICATE_PATH = optional(SECURITY, "CertificatePath", ValueType.path());
  static final Key<Path> KEY_PATH = optional(SECURITY, "KeyPath", ValueType.path());
  static final Key<String> CERTIFICATE_PASSWORD =
      optional(SECURITY, "CertificatePassword", ValueType.line(4_096));
  static final Key<Path> TRUSTED_CAS = optional(SECURITY, "TrustedCAs", ValueType.path());
  static final Key<Path> REVOCATION_LIST = optional(SECURITY, "RevocationList", ValueType.path());
  static final Key<String> INVITATION = optional(SECURITY, "Invitation", ValueType.line(4_096));
  static final Key<Path> INVITATION_FILE = optional(SECURITY, "InvitationFile", ValueType.path());
  static final Key<Path> AUTHORITY_KEY = optional(SECURITY, "AuthorityKey", ValueType.path());
  static final Key<Path> AUTHORITY_CERTIFICATE =
      optional(SECURITY, "AuthorityCertificate", ValueType.path());

  static final Key<Path> API_CERTIFICATE_PATH = optional(API, "CertificatePath", ValueType.path());
  static final Key<Path> API_KEY_PATH = optional(API, "KeyPath", ValueType.path());
  static final Key<String> API_CERTIFICATE_PASSWORD =
      optional(API, "CertificatePassword", ValueType.line(4_096));
  static final Key<String> API_HOST_NAMES = list(API, "HostNames", ValueType.host(), "");
  static final Key<String> API_OPTIONAL_HOST_NAMES =
      list(API, "OptionalHostNames", ValueType.host(), "");
  static final Key<String> API_PATH_PREFIX = optional(API, "PathPrefix", ValueType.pathPrefix());
  static final Key<Path> API_TOKENS = optional(API, "Tokens", ValueType.path());

  /** Keys whose values are never shown. */
  static final Set<Key<?>> SECRET =
      Set.of(CERTIFICATE_PASSWORD, API_CERTIFICATE_PASSWORD, INVITATION);

  static final List<Key<?>> ALL = List.copyOf(DECLARED);

  /**
   * Keys that a reload changes. Each has a component in {@code LiveSettings} of the core, or an
   * adapter that takes the value.
   */
  static final Set<Key<?>> LIVE =
      Set.of(
          BOOTSTRAP_NODES,
          MIN_HEALTHY_PEERS,
          MAX_INBOUND_LINKS,
          FANOUT_FACTOR,
          GOSSIP_ROUNDS,
          CACHE_TTL,
          OWN_AGE,
          MAX_QUEUE_SIZE,
          QUEUE_MAX_RETRIES,
          LIMIT_REQUESTS,
          LIMIT_BYTES,
          LIMIT_TRANSACTIONS,
          LIMIT_ANNOUNCED,
          LIMIT_LINKS,
          LIMIT_DIALS,
          LIMIT_REGISTRATIONS);

  private Keys() {}

  /** Finds a key by any spelling of its name, in a section or at the root. */
  static Optional<Key<?>> find(String section, String name) {
    String wanted = Names.normal(name);
    return in(section).stream().filter(key -> Names.normal(key.name()).equals(wanted)).findFirst();
  }

  static boolean isUnused(String name) {
    return UNUSED.stream().anyMatch(key -> Names.normal(key).equals(Names.normal(name)));
  }

  static boolean isOnlyWrapped(String name) {
    return ONLY_WRAPPED.stream().anyMatch(key -> Names.normal(key).equals(Names.normal(name)));
  }

  /** Whether any key or section has this name. */
  static boolean isKnown(String name) {
    String wanted = Names.normal(name);
    return wanted.equals(Names.normal(WRAPPER))
        || section(name).isPresent()
        || ALL.stream().anyMatch(key -> Names.normal(key.name()).equals(wanted));
  }

  /** Returns the keys of a section. */
  static List<Key<?>> in(String section) {
    String canonical = section.equals(DISTRIBUTION_ALIAS) ? DISTRIBUTION : section;
    return ALL.stream().filter(key -> key.section().equals(canonical)).toList();
  }

  /** Finds a section by any spelling of its name. */
  static Optional<String> section(String name) {
    String wanted = Names.normal(name);
    return SECTIONS.stream().filter(section -> Names.normal(section).equals(wanted)).findFirst();
  }

  private static ValueType<Duration> upTo(ChronoUnit unit) {
    return ValueType.time(unit, Duration.ZERO, Duration.ofDays(365));
  }

  private static <T> Key<T> declared(Key<T> key) {
    DECLARED.add(key);
    return key;
  }

  private static <T> Key<T> key(String section, String name, ValueType<T> type, T fallback) {
    String text = fallback instanceof Duration time ? Quantities.text(time) : fallback.toString();
    return declared(new Key<>(section, name, type, false, text));
  }

  private static Key<Integer> number(String section, String name, int min, int max, int fallback) {
    return key(section, name, ValueType.integer(min, max), fallback);
  }

  /** A limit of events for each peer. */
  private static Key<Integer> limit(String name, int min, int fallback) {
    return number(LIMITS, name, min, 1_000_000_000, fallback);
  }

  /** A size with a default of whole MiB. */
  private static Key<Integer> size(String name, int maxBytes, int fallbackBytes) {
    String text = (fallbackBytes >> 20) + "MiB";
    ValueType<Integer> type = ValueType.size(1, maxBytes);
    return declared(new Key<>(DISTRIBUTION, name, type, false, text));
  }

  private static <T> Key<T> list(String section, String name, ValueType<T> type, String fallback) {
    return declared(new Key<>(section, name, type, true, fallback));
  }

  /** A key without a default. */
  private static <T> Key<T> optional(String section, String name, ValueType<T> type) {
    return declared(new Key<>(section, name, type, false, ""));
  }
}
