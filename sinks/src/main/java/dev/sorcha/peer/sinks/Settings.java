package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.client.Accept;
import dev.sorcha.peer.client.NamedSubscriber;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.Topic;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Configuration file of this program. Exactly one sink is set.
 *
 * @param dataDir data folder of a node on this machine
 * @param api address of a node elsewhere
 * @param token token for {@code api}
 * @param apiCa file with the certificates that may sign that of the API
 * @param subscriber name under which the node keeps the cursor
 * @param after the cursor with which a new subscriber begins, or {@code newest}; null for the
 *     oldest item
 * @param topics patterns of the topics whose messages are written; null for transactions
 * @param strangers whether to include the messages of keys that were never allowed to publish them
 * @param origins the names or IDs of the only origins whose messages are written; null for all
 * @param validKeysOnly whether the key of a message must have been valid on arrival
 * @param onLate {@code reject} or {@code forward}, for late and reused messages
 * @param onExpired {@code skip} or {@code forward}, for messages whose deadline has passed
 * @param onRetired {@code reject} or {@code forward}, for the messages of retired keys
 * @param onGap {@code suspend} or {@code continue}, at a loss of the subscriber's own items
 * @param skipEnvelopes whether a sink of transactions leaves out those that carry messages; by
 *     default true
 * @param onFailure {@code retry} or {@code reject}, which is the default only for MQTT
 * @param maxAttempts the number of refusals after which a transaction is rejected
 * @param maxConsecutiveRejections the number of rejections in a row after which the sink only
 *     retries
 * @param countExcessRejections whether the node only counts rejections beyond an origin's share
 */
record Settings(
    @Nullable Path dataDir,
    @Nullable URI api,
    @Nullable String token,
    @Nullable Path apiCa,
    @Nullable String subscriber,
    @Nullable String after,
    @Nullable List<String> topics,
    @Nullable Boolean strangers,
    @Nullable List<String> origins,
    @Nullable Boolean validKeysOnly,
    @Nullable String onLate,
    @Nullable String onExpired,
    @Nullable String onRetired,
    @Nullable String onGap,
    @Nullable Boolean skipEnvelopes,
    @Nullable String onFailure,
    @Nullable Integer maxAttempts,
    @Nullable Integer maxConsecutiveRejections,
    @Nullable Boolean countExcessRejections,
    @Nullable FileSettings file,
    @Nullable WebhookSettings webhook,
    @Nullable NatsSettings nats,
    @Nullable KafkaSettings kafka,
    @Nullable MqttSettings mqtt) {

  private static final int DEFAULT_ATTEMPTS = 5;
  private static final int DEFAULT_CONSECUTIVE_REJECTIONS = 3;

  private static final Pattern DURATION = Pattern.compile("(\\d{1,9})(ms|s|m|h|d)");
  private static final Map<String, ChronoUnit> UNITS =
      Map.of(
          "ms", ChronoUnit.MILLIS,
          "s", ChronoUnit.SECONDS,
          "m", ChronoUnit.MINUTES,
          "h", ChronoUnit.HOURS,
          "d", ChronoUnit.DAYS);

  /** Section of one kind of sink. */
  interface SinkSettings {
    /**
     * Returns what opens the sink.
     *
     * @param subscriber name that the sink has at the node
     */
    Sink.Opener opener(String subscriber, boolean readsTopics) throws ConfigException;
  }

  /**
   * @param fileSize bytes from which a new file is begun; by default 64 MiB
   * @param rotateEvery the period at whose end a file is finished; null to rotate only by size
   */
  record FileSettings(@Nullable Path folder, @Nullable Long fileSize, @Nullable String rotateEvery)
      implements SinkSettings {

    private static final long DEFAULT_SIZE = 64 << 20;

    @Override
    public Sink.Opener opener(String subscriber, boolean readsTopics) throws ConfigException {
      Path target = require(folder, "file.folder", "a path");
      if (Files.isRegularFile(target)) {
        throw invalid("file.folder", "a folder, not a file");
      }
      long size = fileSize == null ? DEFAULT_SIZE : fileSize;
      Optional<Duration> period =
          rotateEvery == null
              ? Optional.empty()
              : Optional.of(duration(rotateEvery, "file.rotate-every", "1m", "365d"));
      String prefix = readsTopics ? "messages" : "transactions";
      return () -> new FileSink(target, prefix, size, period, InstantSource.system());
    }
  }

  /**
   * @param secret {@code whsec_} and a key in Base64, as in the Standard Webhooks specification
   * @param headers of each request
   */
  record WebhookSettings(
      @Nullable URI url, @Nullable String secret, @Nullable Map<String, String> headers)
      implements SinkSettings {

    private static final String PREFIX = "whsec_";
    private static final int MIN_KEY_BYTES = 24;

    @Override
    public Sink.Opener opener(String subscriber, boolean readsTopics) throws ConfigException {
      URI target = require(url, "webhook.url", "a URL");
      Optional<byte[]> key = key();
      Map<String, String> all = allHeaders(target);
      requireSendable(target, all);
      return () -> new WebhookSink(target, all, key, WebhookSink.TIMEOUT);
    }

    /** The HTTP client ignores a user and password in the URL, so they become a header. */
    private Map<String, String> allHeaders(URI target) {
      Map<String, String> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
      if (headers != null) {
        all.putAll(headers);
      }
      String user = target.getUserInfo();
      if (user != null) {
        byte[] credentials = (user.contains(":") ? user : user + ":").getBytes(UTF_8);
        all.putIfAbsent(
            "Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
      }
      return all;
    }

    /** The client's own messages are left out, because they quote secrets. */
    private static void requireSendable(URI target, Map<String, String> all)
        throws ConfigException {
      requireHttp(target, "webhook.url");
      HttpRequest.Builder request = HttpRequest.newBuilder(target);
      for (Map.Entry<String, String> header : all.entrySet()) {
        String value = require(header.getValue(), "webhook.headers." + header.getKey(), "a text");
        try {
          request.setHeader(header.getKey(), value);
        } catch (IllegalArgumentException refused) {
          throw invalid(
              "webhook.headers." + header.getKey(),
              "one line of text, and a header that the HTTP client does not set itself");
        }
      }
    }

    private Optional<byte[]> key() throws ConfigException {
      if (secret == null) {
        return Optional.empty();
      }
      byte[] key;
      try {
        key = Base64.getDecoder().decode(secret.replaceFirst("^" + PREFIX, ""));
      } catch (IllegalArgumentException malformed) {
        throw invalid("webhook.secret", "whsec_ and Base64");
      }
      if (key.length == 0) {
        throw new ConfigException("webhook.secret", "empty (expected: whsec_ and Base64)");
      }
      return Optional.of(key);
    }
  }

  /**
   * @param properties of the NATS client
   */
  record NatsSettings(@Nullable String subject, @Nullable Map<String, String> properties)
      implements SinkSettings {

    @Override
    public Sink.Opener opener(String subscriber, boolean readsTopics) throws ConfigException {
      String target = require(subject, "nats.subject", "a subject");
      Map<String, String> all = require(properties, "nats.properties", "servers");
      if (!target.matches("\\S+")) {
        throw invalid("nats.subject", "a subject without spaces");
      }
      for (Map.Entry<String, String> property : all.entrySet()) {
        require(property.getValue(), "nats.properties." + property.getKey(), "a text");
      }
      requireUsable("nats.properties", all, () -> NatsSink.options(all));
      return () -> new NatsSink(target, all);
    }
  }

  /**
   * @param properties of Kafka's clients
   */
  record KafkaSettings(@Nullable String topic, @Nullable Map<String, String> properties)
      implements SinkSettings {

    @Override
    public Sink.Opener opener(String subscriber, boolean readsTopics) throws ConfigException {
      String target = require(topic, "kafka.topic", "a topic");
      Map<String, String> all = require(properties, "kafka.properties", "bootstrap.servers");
      if (!target.matches("[a-zA-Z0-9._-]{1,249}")) {
        throw invalid("kafka.topic", "1 to 249 of a-z, A-Z, 0-9, '.', '_' and '-'");
      }
      requireUsable("kafka.properties", all, () -> KafkaSink.check(subscriber, all));
      return () -> new KafkaSink(target, subscriber, all);
    }
  }

  /** A mistake in the configuration, in one sentence. */
  static final class ConfigException extends Exception {

    private final String key;

    /**
     * @param key the path of the key, joined by dots; empty if the message stands alone
     */
    ConfigException(String key, String problem) {
      super(key.isEmpty() ? problem : key + ": " + problem);
      this.key = key;
    }

    String key() {
      return key;
    }
  }

  /** The value is left out, because it may be a secret. */
  static ConfigException invalid(String key, String expected) {
    return new ConfigException(key, "not valid (expected: " + expected + ")");
  }

  static <T> T require(@Nullable T value, String name, String expected) throws ConfigException {
    if (value == null) {
      throw new ConfigException(name, "missing (expected: " + expected + ")");
    }
    return value;
  }

  /** Parses a time such as {@code 500ms}, within limits of the same form. */
  static Duration duration(String text, String key, String min, String max) throws ConfigException {
    return parseDuration(text)
        .filter(time -> time.compareTo(parseDuration(min).orElseThrow()) >= 0)
        .filter(time -> time.compareTo(parseDuration(max).orElseThrow()) <= 0)
        .orElseThrow(() -> invalid(key, min + " to " + max + ", with the unit ms, s, m, h or d"));
  }

  private static Optional<Duration> parseDuration(String text) {
    Matcher parts = DURATION.matcher(text);
    return parts.matches()
        ? Optional.of(Duration.of(Long.parseLong(parts.group(1)), UNITS.get(parts.group(2))))
        : Optional.empty();
  }

  private static void requireHttp(URI url, String key) throws ConfigException {
    if (!String.valueOf(url.getScheme()).matches("(?i)https?")
        || url.getHost() == null
        || url.getPort() > 65_535) {
      throw invalid(key, "http:// or https://, a host without underscores, and a port up to 65535");
    }
  }

  /** Reports a library's objection under the property that it names, or else under the section. */
  private static void requireUsable(String section, Map<String, String> properties, Runnable check)
      throws ConfigException {
    try {
      check.run();
    } catch (RuntimeException unusable) {
      String reason = Objects.requireNonNullElse(unusable.getMessage(), unusable.toString());
      throw new ConfigException(
          properties.keySet().stream()
              .filter(reason::contains)
              .max(Comparator.comparingInt(String::length))
              .map(name -> section + "." + name)
              .orElse(section),
          reason);
    }
  }

  String subscriberName() throws ConfigException {
    String name = require(subscriber, "subscriber", "a name");
    if (!name.matches("[a-z0-9._-]{1,64}")) {
      throw invalid("subscriber", "1 to 64 of a-z, 0-9, '.', '_' and '-'");
    }
    return name;
  }

  private NamedSubscriber started(NamedSubscriber named) throws ConfigException {
    if (after == null) {
      return named;
    }
    if (after.equals("newest")) {
      return named.startAtNewest();
    }
    if (!after.matches("[0-9]{1,18}")) {
      throw invalid("after", "a whole number from 0, or newest");
    }
    return named.startAfter(Long.parseLong(after));
  }

  /** Returns the subscriber with its start, and with the topics that it reads if there are any. */
  NamedSubscriber reading(Peer peer, NamedSubscriber plain) throws ConfigException {
    NamedSubscriber named = started(plain);
    if (topics == null) {
      if (origins != null || Boolean.TRUE.equals(validKeysOnly)) {
        throw new ConfigException(
            origins != null ? "origins" : "valid-keys-only",
            "needs 'topics', because plain transactions have no signer");
      }
      return Boolean.FALSE.equals(skipEnvelopes) ? named.withEnvelopes() : named;
    }
    NamedSubscriber reader = named.topics(source(peer, topics));
    return Boolean.TRUE.equals(countExcessRejections) ? reader.countExcessRejections() : reader;
  }

  private Topic source(Peer peer, List<String> patterns) throws ConfigException {
    try {
      return filtered(
          peer.topic(
              String.join(",", patterns.stream().map(it -> Objects.toString(it, "")).toList())));
    } catch (IllegalArgumentException malformed) {
      throw invalid("topics", "names such as orders, or prefixes such as stock.*");
    }
  }

  private Topic filtered(Topic all) throws ConfigException {
    Topic topic = Boolean.TRUE.equals(strangers) ? all.withStrangers() : all;
    if (Boolean.TRUE.equals(validKeysOnly)) {
      topic = topic.validKeysOnly();
    }
    try {
      return origins == null
          ? topic
          : topic.fromOrigins(
              origins.stream().map(it -> Objects.toString(it, "")).toArray(String[]::new));
    } catch (IllegalArgumentException malformed) {
      throw invalid("origins", "1 to 64 names of members, or IDs of 64 lowercase hex digits");
    }
  }

  Forwarder.Terms terms() throws ConfigException {
    Set<Accept> accepted = EnumSet.noneOf(Accept.class);
    if (chooses("on-late", onLate, "reject", "forward")) {
      accepted.add(Accept.LATE);
    }
    if (chooses("on-retired", onRetired, "reject", "forward")) {
      accepted.add(Accept.RETIRED);
    }
    if (chooses("on-gap", onGap, "suspend", "continue")) {
      accepted.add(Accept.LOSS);
    }
    if (chooses("on-expired", onExpired, "skip", "forward")) {
      if (mqtt != null) {
        throw invalid(
            "on-expired",
            "skip, because a broker's devices could not tell that a message has expired");
      }
      accepted.add(Accept.EXPIRED);
    }
    // Devices would carry out all stored commands again, or else silently miss them.
    return new Forwarder.Terms(accepted, mqtt != null && after == null);
  }

  /** Returns whether a key has the other of its two values. */
  private static boolean chooses(String key, @Nullable String given, String usual, String other)
      throws ConfigException {
    if (given != null && !given.equals(usual) && !given.equals(other)) {
      throw invalid(key, usual + " or " + other);
    }
    return other.equals(given);
  }

  /** Returns the number of refusals after which a transaction is rejected; empty for never. */
  OptionalInt rejectAfter() throws ConfigException {
    if (maxAttempts != null && maxAttempts < 1) {
      throw invalid("max-attempts", "1 or more");
    }
    return switch (Objects.requireNonNullElse(onFailure, mqtt == null ? "retry" : "reject")) {
      case "retry" -> OptionalInt.empty();
      case "reject" -> OptionalInt.of(Objects.requireNonNullElse(maxAttempts, DEFAULT_ATTEMPTS));
      default -> throw invalid("on-failure", "retry or reject");
    };
  }

  int rejectionLimit() throws ConfigException {
    if (maxConsecutiveRejections != null && maxConsecutiveRejections < 1) {
      throw invalid("max-consecutive-rejections", "1 or more");
    }
    return Objects.requireNonNullElse(maxConsecutiveRejections, DEFAULT_CONSECUTIVE_REJECTIONS);
  }

  RejectionPolicy rejectionPolicy(Peer peer) throws ConfigException {
    // With an opener of their own, the denied topics take no earlier acknowledgement for a proof.
    return new RejectionPolicy(
        rejectAfter(),
        rejectionLimit(),
        mqtt == null || topics == null
            ? Optional.empty()
            : Optional.of(new DeniedTopics(source(peer, topics), mqtt.template(), opener())));
  }

  /** Returns the mistakes with which a sink still runs. */
  List<ConfigException> warnings() throws ConfigException {
    List<ConfigException> warnings = new ArrayList<>();
    if (maxAttempts != null && rejectAfter().isEmpty()) {
      warnings.add(
          new ConfigException("max-attempts", "has no effect without 'on-failure: reject'"));
    }
    if (maxConsecutiveRejections != null && rejectAfter().isEmpty()) {
      warnings.add(
          new ConfigException(
              "max-consecutive-rejections", "has no effect without 'on-failure: reject'"));
    }
    if (topics == null && strangers != null) {
      warnings.add(new ConfigException("strangers", "has no effect without 'topics'"));
    }
    if (topics == null && onLate != null) {
      warnings.add(new ConfigException("on-late", "has no effect without 'topics'"));
    }
    if (topics == null && onExpired != null) {
      warnings.add(new ConfigException("on-expired", "has no effect without 'topics'"));
    }
    if (topics == null && onRetired != null) {
      warnings.add(new ConfigException("on-retired", "has no effect without 'topics'"));
    }
    if (topics == null && countExcessRejections != null) {
      warnings.add(
          new ConfigException("count-excess-rejections", "has no effect without 'topics'"));
    }
    if (topics != null && skipEnvelopes != null) {
      warnings.add(new ConfigException("skip-envelopes", "has no effect with 'topics'"));
    }
    if (webhook != null
        && webhook.key().filter(key -> key.length < WebhookSettings.MIN_KEY_BYTES).isPresent()) {
      warnings.add(
          new ConfigException(
              "webhook.secret",
              "the key is weak (expected: at least "
                  + WebhookSettings.MIN_KEY_BYTES
                  + " random bytes)"));
    }
    return warnings;
  }

  /** Returns a client of the node. It connects at the first request. */
  PeerClient client() throws ConfigException {
    if (dataDir == null) {
      require(api, "data-dir", "the node's data folder, or api and token");
      require(token, "token", "a token for api");
    }
    if (api != null) {
      requireHttp(api, "api");
    }
    if (token != null && !token.strip().matches("\\p{Graph}+")) {
      throw invalid("token", "one word of ASCII characters");
    }
    PeerClient.Builder builder = PeerClient.builder();
    Optional.ofNullable(dataDir).ifPresent(builder::dataFolder);
    Optional.ofNullable(api).ifPresent(builder::api);
    Optional.ofNullable(token).map(String::strip).ifPresent(builder::token);
    Optional.ofNullable(apiCa).ifPresent(builder::authorities);
    try {
      return builder.build();
    } catch (IOException unreadable) {
      throw new ConfigException("api-ca", "cannot be read: " + unreadable.getMessage());
    }
  }

  /** Returns what opens the one sink that is set. */
  Sink.Opener opener() throws ConfigException {
    return section().opener(subscriberName(), topics != null);
  }

  /** Whether it reads from the node, which only a bridge without that direction does not. */
  boolean hasSink() throws ConfigException {
    return !(section() instanceof MqttSettings bridge)
        || bridge.toBroker() != null
        || topics != null;
  }

  /** Returns the routes from an MQTT broker into the node. */
  List<MqttImporter> importers(Peer peer, Secrets secrets) throws ConfigException {
    return mqtt == null ? List.of() : mqtt.importers(subscriberName(), peer, secrets);
  }

  /** Returns what keeps tables of values at an MQTT broker. */
  List<MqttMirror> mirrors(Peer peer, Secrets secrets) throws ConfigException {
    return mqtt == null ? List.of() : mqtt.mirrors(subscriberName(), peer, secrets);
  }

  private SinkSettings section() throws ConfigException {
    List<SinkSettings> set =
        Stream.<@Nullable SinkSettings>of(file, webhook, nats, kafka, mqtt)
            .filter(Objects::nonNull)
            .toList();
    if (set.size() != 1) {
      throw new ConfigException(
          "", set.size() + " sinks (expected: one of file, webhook, nats, kafka, mqtt)");
    }
    return set.getFirst();
  }
}
