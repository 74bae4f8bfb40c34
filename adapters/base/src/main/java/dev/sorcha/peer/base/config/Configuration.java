package dev.sorcha.peer.base.config;

import dev.sorcha.peer.base.config.SecuritySettings.Trust;
import dev.sorcha.peer.base.facts.Setting;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.guard.LimitsConfig;
import dev.sorcha.peer.core.link.LadderConfig;
import dev.sorcha.peer.core.link.LinkConfig;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.outbox.OutboxConfig;
import dev.sorcha.peer.core.peers.MembershipConfig;
import dev.sorcha.peer.core.trace.TraceConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The checked configuration of a node. Options override the environment, which overrides the file,
 * which overrides the defaults.
 *
 * @param settings settings for the start of the node
 * @param enabled false if the operator has disabled the node
 * @param logFormat text or json, the name of an appender in the log's configuration
 * @param origins every key with its value and origin, in the order of the reference
 * @param notInForce given settings without effect, one line each
 * @param ignored ignored sections of other programs in the file, and ignored keys of the original
 *     services
 */
public record Configuration(
    NodeSettings settings,
    boolean enabled,
    String logFormat,
    List<Setting> origins,
    List<String> notInForce,
    List<String> ignored) {

  public Configuration {
    origins = List.copyOf(origins);
    notInForce = List.copyOf(notInForce);
    ignored = List.copyOf(ignored);
  }

  /** Builds a configuration from defaults and options. */
  public static Configuration of(ConfigOptions options) throws ConfigException {
    return of(Map.of(), options);
  }

  /**
   * Builds a configuration from defaults, environment and options.
   *
   * @throws ConfigException with all errors
   */
  public static Configuration of(Map<String, String> environment, ConfigOptions options)
      throws ConfigException {
    return draft(Optional.empty(), environment, options).build();
  }

  /**
   * Builds a configuration from defaults, a file, the environment and options.
   *
   * @param environment variables that set keys, also for {@code ${NAME}} in the file
   * @throws ConfigException with all errors
   */
  public static Configuration of(Path file, Map<String, String> environment, ConfigOptions options)
      throws ConfigException {
    return draft(Optional.of(file), environment, options).build();
  }

  /** Collects what options, environment and file give, in this order of precedence. */
  static Draft draft(Optional<Path> file, Map<String, String> environment, ConfigOptions options)
      throws ConfigException {
    return draft(file, true, environment, options);
  }

  /**
   * Collects the given values.
   *
   * @param mayBeEmpty whether a file with nothing but comments stands for the defaults
   */
  static Draft draft(
      Optional<Path> file,
      boolean mayBeEmpty,
      Map<String, String> environment,
      ConfigOptions options)
      throws ConfigException {
    Draft draft = new Draft(Map.of());
    options.given().forEach(draft::add);
    draft.add(EnvironmentKeys.read(environment));
    if (file.isPresent()) {
      draft.add(ConfigFile.read(file.get(), mayBeEmpty, environment));
    }
    options.defaults().forEach(draft::add);
    return draft;
  }

  /** Returns the value and origin of a key. */
  public Optional<Setting> origin(String key) {
    return origins.stream().filter(setting -> setting.key().equals(key)).findFirst();
  }

  /**
   * Returns the name of the environment variable that sets a key, such as {@code Topics.Values}.
   */
  public static String variableOf(String key) {
    return "PeerService__" + key.replace(".", "__");
  }

  /** Returns the settings of a node that asks only the named servers for its own address. */
  public NodeSettings withoutDefaultServers() {
    AddressSettings asked = settings.address();
    AddressSettings named =
        new AddressSettings(
            isSet(Keys.STUN_SERVERS.path()) ? asked.stunServers() : List.of(),
            isSet(Keys.HTTP_LOOKUP_SERVICES.path()) ? asked.httpServices() : List.of(),
            asked.portMapping(),
            asked.preferIpv6(),
            asked.frontEnds());
    return settings.with(changes -> changes.address = named);
  }

  /** Whether a key has its value from anything but the defaults. */
  public boolean isSet(String key) {
    return origin(key).filter(setting -> !setting.origin().equals("default")).isPresent();
  }

  /** Whether the file sets anything. */
  public boolean isFrom(Path file) {
    return origins.stream().anyMatch(setting -> setting.origin().startsWith(file + ":"));
  }

  /** Returns the number of keys that environment variables set. */
  public int fromEnvironment() {
    return (int)
        origins.stream().filter(setting -> EnvironmentKeys.isVariable(setting.origin())).count();
  }

  /** Given values before their check. */
  static final class Draft {

    private final Map<Key<?>, Given> given;
    private final List<String> problems = new ArrayList<>();
    private final List<String> foreign = new ArrayList<>();

    Draft(Map<Key<?>, Given> given) {
      this.given = new LinkedHashMap<>(given);
    }

    /** Adds a value, unless something before has given one. */
    void add(Given value) {
      given.putIfAbsent(value.key(), value);
    }

    private void add(GivenKeys.Contents contents) {
      contents.given().values().forEach(this::add);
      problems.addAll(contents.problems());
      foreign.addAll(contents.foreign());
    }

    Optional<Given> given(Key<?> key) {
      return Optional.ofNullable(given.get(key));
    }

    Configuration build() throws ConfigException {
      // Includes keys without effect: an error in them would otherwise surface at the next upgrade.
      given.values().forEach(value -> value.texts().forEach(text -> check(value, text)));
      Optional.ofNullable(given.get(Keys.ROLES)).ifPresent(this::checkRoles);
      join().conflict().ifPresent(problems::add);
      for (Key<String> key : List.of(Keys.PRIORITY, Keys.VALUES)) {
        int patterns = all(key).size();
        if (patterns > TopicPatterns.MAX_PATTERNS) {
          problems.add(
              "%s: %d patterns (expected: at most %d)"
                  .formatted(key.path(), patterns, TopicPatterns.MAX_PATTERNS));
        }
      }
      if (!problems.isEmpty()) {
        throw new ConfigException(problems);
      }
      return new Configuration(
          settings(),
          value(Keys.ENABLED),
          value(Keys.LOG_FORMAT),
          origins(),
          notInForce(),
          foreign.stream().distinct().toList());
    }

    private void check(Given value, String text) {
      if (value.key().type().read(text).isEmpty()) {
        String shown = value.key().isSecret() ? DisplayText.HIDDEN : DisplayText.text(text);
        problems.add(problem(value, shown, value.key().type().cause().apply(text)));
      }
    }

    private void checkRoles(Given value) {
      List<String> words = all(Keys.ROLES);
      if (words.size() == value.texts().size()) {
        String shown = words.isEmpty() ? "an empty list" : value.shown();
        RoleWords.contradiction(words)
            .ifPresent(expected -> problems.add(problem(value, shown, expected)));
      }
    }

    private static String problem(Given value, String shown, String expected) {
      return "%s: %s: %s (expected: %s)"
          .formatted(value.origin(), value.key().path(), shown, expected);
    }

    private NodeSettings settings() {
      return NodeSettings.defaults(
              one(Keys.NODE_ID).orElseGet(Draft::hostName), value(Keys.DATA_DIR))
          .with(changes -> {
            one(Keys.PERSISTENCE_PATH).ifPresent(file -> changes.queueFile = file);
            changes.listenHost = one(Keys.LISTEN_ADDRESS).orElse("");
            changes.port = value(Keys.LISTEN_PORT);
            changes.externalHost =
                one(Keys.EXTERNAL_ADDRESS).flatMap(ValueType.dialable()::read).orElse("");
            changes.address = address();
            changes.security = security();
            changes.listeners = listeners();
            changes.apiPort = value(Keys.API_PORT);
            changes.apiGrpcPort = value(Keys.API_GRPC_PORT);
            changes.telemetryPort = value(Keys.TELEMETRY_PORT);
            changes.bootstrap = all(Keys.BOOTSTRAP_NODES);
            changes.roles = RoleWords.of(all(Keys.ROLES));
            changes.cacheTtl = value(Keys.CACHE_TTL);
            changes.retention = retention();
            changes.topics =
                new TopicSettings(
                    value(Keys.MAX_WAIT),
                    value(Keys.RETRY_WINDOW),
                    all(Keys.PRIORITY),
                    all(Keys.VALUES),
                    value(Keys.VALUES_REPEAT));
            changes.membership = membership();
            changes.link = link();
            changes.notInForce = notInForce();
            changes.origins = origins();
            changes.connectTimeout = value(Keys.CONNECTION_TIMEOUT);
            changes.notificationTimeout = value(Keys.NOTIFICATION_TIMEOUT);
            changes.compression = value(Keys.ENABLE_COMPRESSION);
            changes.trace = TraceConfig.DEFAULT.withShares(value(Keys.SHARE_RECEIVE_TIMES));
            changes.shareSummary = one(Keys.SHARE_SUMMARY);
            changes.gossip = gossip();
            changes.outbox = outbox();
            changes.limits = limits();
          });
    }

    private SecuritySettings security() {
      return new SecuritySettings(
          one(Keys.NETWORK_NAME).orElse(""),
          one(Keys.TRUST).map(word -> Trust.valueOf(word.toUpperCase(Locale.ROOT))),
          one(Keys.ALLOWED_PEERS),
          one(Keys.CERTIFICATE_PATH),
          one(Keys.KEY_PATH),
          one(Keys.CERTIFICATE_PASSWORD).orElse(""),
          one(Keys.TRUSTED_CAS),
          one(Keys.REVOCATION_LIST),
          "",
          join());
    }

    private JoinSettings join() {
      return new JoinSettings(
          one(Keys.INVITATION),
          one(Keys.INVITATION_FILE),
          one(Keys.AUTHORITY_KEY),
          one(Keys.AUTHORITY_CERTIFICATE));
    }

    private ListenerSettings listeners() {
      return new ListenerSettings(
          value(Keys.API_ADDRESS),
          value(Keys.API_GRPC_ADDRESS),
          value(Keys.TELEMETRY_ADDRESS),
          one(Keys.API_CERTIFICATE_PATH),
          one(Keys.API_KEY_PATH),
          one(Keys.API_CERTIFICATE_PASSWORD).orElse(""),
          all(Keys.API_HOST_NAMES),
          one(Keys.API_PATH_PREFIX).orElse(""),
          one(Keys.API_TOKENS),
          value(Keys.TELEMETRY_TLS),
          all(Keys.API_OPTIONAL_HOST_NAMES));
    }

    private AddressSettings address() {
      return new AddressSettings(
          all(Keys.STUN_SERVERS),
          all(Keys.HTTP_LOOKUP_SERVICES),
          value(Keys.PORT_MAPPING),
          value(Keys.ADDRESS_FAMILY).equals("IPv6"),
          new FrontEndSettings(
              all(Keys.FRONT_ENDS), FrontEndSettings.Header.parse(value(Keys.FRONT_END_HEADER))));
    }

    private MembershipConfig membership() {
      // The specification's file spells out the default pause, which is no choice of a pace.
      boolean hasOwnPace =
          given(Keys.BOOTSTRAP_RETRY).isPresent()
              || !value(Keys.BREAKER_RESET).equals(LadderConfig.DEFAULT.breakerReset());
      return MembershipConfig.DEFAULT
          .withRedialInterval(
              hasOwnPace ? Duration.ZERO : MembershipConfig.DEFAULT.redialInterval())
          .withMetered(value(Keys.METERED))
          .withMaxPeers(value(Keys.MAX_PEERS))
          .withMinHealthyPeers(value(Keys.MIN_HEALTHY_PEERS))
          .withRefreshInterval(value(Keys.REFRESH_INTERVAL))
          .withPeerTimeout(value(Keys.PEER_TIMEOUT))
          .withFailureThreshold(value(Keys.FAILURE_THRESHOLD))
          .withMaxConcurrentDiscoveries(value(Keys.MAX_CONCURRENT_DISCOVERIES))
          .withFeelerInterval(value(Keys.FEELER_INTERVAL))
          .withBootstrapRetryMax(value(Keys.BOOTSTRAP_RETRY));
    }

    private GossipConfig gossip() {
      return GossipConfig.DEFAULT
          .withFanout(value(Keys.FANOUT_FACTOR))
          .withRounds(value(Keys.GOSSIP_ROUNDS))
          .withMaxTransactionBytes(value(Keys.MAX_TRANSACTION_SIZE))
          .withValidates(value(Keys.VALIDATE))
          .withLeafBytesPerSecond(value(Keys.LEAF_RATE))
          .withAnnouncedPerPeer(value(Keys.LIMIT_ANNOUNCED));
    }

    private LimitsConfig limits() {
      return LimitsConfig.DEFAULT
          .withRequests(value(Keys.LIMIT_REQUESTS))
          .withBytes(value(Keys.LIMIT_BYTES))
          .withTransactions(value(Keys.LIMIT_TRANSACTIONS))
          .withLinks(value(Keys.LIMIT_LINKS))
          .withDials(value(Keys.LIMIT_DIALS))
          .withRegistrations(value(Keys.LIMIT_REGISTRATIONS));
    }

    private LinkConfig link() {
      return LinkConfig.DEFAULT
          .withMaxInbound(value(Keys.MAX_INBOUND_LINKS))
          .withMaxDials(value(Keys.MAX_CONCURRENT_DISCOVERIES))
          .withMaxUnary(value(Keys.MAX_PEERS))
          .withLadder(ladder());
    }

    private LadderConfig ladder() {
      return LadderConfig.DEFAULT
          .withPreferred(one(Keys.PREFERRED_PROTOCOL).flatMap(Transport::ofWireName).orElseThrow())
          .withRetryDelay(value(Keys.RETRY_DELAY))
          .withMaxRetries(value(Keys.MAX_RETRIES))
          .withBreakerThreshold(value(Keys.BREAKER_THRESHOLD))
          .withBreakerReset(value(Keys.BREAKER_RESET));
    }

    private RetentionSettings retention() {
      return RetentionSettings.DEFAULT
          .withArchive(value(Keys.ARCHIVE))
          .withHistory(value(Keys.HISTORY).equals("full"))
          .withOwnAge(value(Keys.OWN_AGE))
          .withSizeBytes(value(Keys.RETENTION_SIZE));
    }

    private OutboxConfig outbox() {
      return OutboxConfig.DEFAULT
          .withMaxEntries(value(Keys.MAX_QUEUE_SIZE))
          .withAttempts(value(Keys.QUEUE_MAX_RETRIES));
    }

    /** Returns the given value of a key that has a default, or that. */
    private <T> T value(Key<T> key) {
      return one(key).orElseThrow();
    }

    /**
     * Returns the given value of a key, or its default; empty if it has neither. Values have been
     * checked.
     */
    private <T> Optional<T> one(Key<T> key) {
      return shown(key).filter(text -> !text.isEmpty()).flatMap(key.type()::read);
    }

    /** Returns the given entries of a list, or its default. */
    <T> List<T> all(Key<T> key) {
      Given value = given.get(key);
      return (value == null ? key.fallbacks() : value.texts())
          .stream().flatMap(text -> key.type().read(text).stream()).toList();
    }

    private static Optional<String> text(Given value) {
      return value.texts().stream().findFirst();
    }

    private Optional<String> shown(Key<?> key) {
      return Optional.ofNullable(given.get(key))
          .map(Draft::text)
          .orElseGet(() -> Optional.of(key.fallback()));
    }

    private List<Setting> origins() {
      return Keys.ALL.stream().map(this::setting).toList();
    }

    /** Returns the value and origin of a key. */
    Setting setting(Key<?> key) {
      return given(key)
          .map(value -> new Setting(key.path(), shown(value), value.origin(), key.fallback()))
          .orElseGet(() -> new Setting(key.path(), key.fallback(), "default", key.fallback()));
    }

    /** Hides a secret: the value goes to the API and its readers. */
    private static String shown(Given value) {
      return value.key().isSecret() ? DisplayText.HIDDEN : value.joined();
    }

    /** Returns settings without effect, one line each. */
    private List<String> notInForce() {
      List<String> lines = new ArrayList<>();
      // A wrong address does not stop the node, which can find the right one itself.
      one(Keys.EXTERNAL_ADDRESS)
          .filter(text -> ValueType.dialable().read(text).isEmpty())
          .ifPresent(text ->
              lines.add(
                  "%s: %s (expected: %s): the node determines its address itself"
                      .formatted(
                          Keys.EXTERNAL_ADDRESS.path(),
                          DisplayText.text(text),
                          ValueType.dialable().expected())));
      int threshold = value(Keys.STREAMING_THRESHOLD);
      if (threshold != Frame.MAX_WHOLE) {
        lines.add(
            "%s: %d (expected: %d): the value is fixed, because all nodes must use the same"
                .formatted(Keys.STREAMING_THRESHOLD.path(), threshold, Frame.MAX_WHOLE));
      }
      return lines;
    }

    /**
     * Returns the default display name. It comes from a file because a look-up through a missing
     * resolver could take seconds.
     */
    private static String hostName() {
      try {
        Path file = Path.of("/etc/hostname");
        String name = Files.isReadable(file) ? Files.readString(file).strip() : "";
        return Keys.NODE_ID.type().read(name).orElse("peer");
      } catch (IOException unreadable) {
        return "peer";
      }
    }
  }
}
