package dev.sorcha.peer.sinks;

import static dev.sorcha.peer.sinks.Settings.invalid;
import static dev.sorcha.peer.sinks.Settings.require;

import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.Values;
import dev.sorcha.peer.client.internal.Trust;
import dev.sorcha.peer.sinks.MqttImporter.Mode;
import dev.sorcha.peer.sinks.Settings.ConfigException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Section of the MQTT bridge, which has one direction or both.
 *
 * @param ca file with the certificates that may sign the broker's; null for those of the runtime
 * @param certificate file with the bridge's {@link ClientCertificate}; null for none
 * @param key file with its private key; null if that is in the same file
 * @param fromBroker the routes into the node
 * @param metrics the address at which {@link MqttMetrics} serves their counts; null for none
 * @param toBroker the {@link MqttTemplate} for the messages of the node
 * @param retainAtBroker the tables whose keys the broker retains
 */
record MqttSettings(
    @Nullable URI url,
    @Nullable String username,
    @Nullable String password,
    @Nullable Path ca,
    @Nullable Path certificate,
    @Nullable Path key,
    @Nullable List<@Nullable Route> fromBroker,
    @Nullable String metrics,
    @Nullable String toBroker,
    @Nullable List<@Nullable Table> retainAtBroker)
    implements Settings.SinkSettings {

  /** Each has a thread, a connection and up to a few megabytes of messages. */
  private static final int MAX_ROUTES = 32;

  private static final int PLAIN_PORT = 1883;
  private static final int TLS_PORT = 8883;

  /**
   * @param filters the MQTT topic filters
   * @param topic the topic of the node in which their messages are published
   * @param linger the time for which messages gather, so that they share an envelope
   * @param expiry whether the expiry interval of a message becomes its deadline; by default true
   * @param retain whether retained messages change the table of values in that topic instead
   */
  record Route(
      @Nullable List<@Nullable String> filters,
      @Nullable String topic,
      @Nullable String linger,
      @Nullable Boolean expiry,
      @Nullable Boolean retain) {}

  /**
   * @param origin the name or ID of the table's origin
   * @param prefix the levels of the MQTT topic before each key
   */
  record Table(@Nullable String topic, @Nullable String origin, @Nullable String prefix) {}

  @Override
  public Sink.Opener opener(String subscriber, boolean readsTopics) throws ConfigException {
    if (toBroker != null && !readsTopics) {
      throw new ConfigException("mqtt.to-broker", "needs 'topics', which selects the messages");
    }
    MqttTemplate template = template();
    MqttBroker broker = broker(subscriber);
    MqttSink.Accepted accepted = new MqttSink.Accepted();
    return () -> new MqttSink(broker, clientId(subscriber), template, accepted);
  }

  MqttTemplate template() throws ConfigException {
    String text = require(toBroker, "mqtt.to-broker", "a topic such as fleet/{origin}/{name}");
    return MqttTemplate.parse(text)
        .orElseThrow(() ->
            invalid(
                "mqtt.to-broker",
                "a topic such as fleet/{origin}/{name} with a fixed first level and no"
                    + " wildcard, in which {origin}, {topic} and a final {name} are levels"));
  }

  /** Returns an importer for each route. None of them runs yet. */
  List<MqttImporter> importers(String subscriber, Peer peer, Secrets secrets)
      throws ConfigException {
    List<@Nullable Route> routes = Objects.requireNonNullElse(fromBroker, List.of());
    if (routes.isEmpty() && toBroker == null && tables().isEmpty()) {
      throw new ConfigException(
          "mqtt", "has no direction (expected: from-broker, to-broker or retain-at-broker)");
    }
    if (routes.size() > MAX_ROUTES) {
      throw invalid("mqtt.from-broker", "at most " + MAX_ROUTES + " routes");
    }
    MqttBroker broker = broker(subscriber);
    List<MqttImporter> importers = new ArrayList<>();
    Set<String> topics = new HashSet<>();
    for (Route each : routes) {
      String path = "mqtt.from-broker." + importers.size();
      Route route = require(each, path, "filters and a topic");
      String topic = topic(route.topic(), path + ".topic", peer);
      if (!topics.add(topic)) {
        throw new ConfigException(path + ".topic", "has two routes (list its filters in one)");
      }
      List<MqttTopicFilter> filters = filters(route, path + ".filters");
      Duration linger =
          route.linger() == null
              ? Duration.ZERO
              : Settings.duration(route.linger(), path + ".linger", "0s", "1h");
      Mode mode = mode(route, path);
      // Mosquitto 2.0.11 cannot add Retain As Published to a subscription that a session has.
      String clientId = clientId(subscriber) + ":" + topic + (mode == Mode.TABLE ? ":retain" : "");
      importers.add(
          new MqttImporter(
              new MqttImporter.Route(clientId, filters, topic, linger, mode),
              broker,
              peer,
              secrets));
    }
    return importers;
  }

  private List<@Nullable Table> tables() {
    return Objects.requireNonNullElse(retainAtBroker, List.of());
  }

  /** Returns a mirror for each table. None of them runs yet. */
  List<MqttMirror> mirrors(String subscriber, Peer peer, Secrets secrets) throws ConfigException {
    if (tables().size() > MAX_ROUTES) {
      throw invalid("mqtt.retain-at-broker", "at most " + MAX_ROUTES + " tables");
    }
    MqttBroker broker = broker(subscriber);
    List<MqttMirror> mirrors = new ArrayList<>();
    List<String> prefixes = new ArrayList<>();
    for (Table each : tables()) {
      String path = "mqtt.retain-at-broker." + mirrors.size();
      Table table = require(each, path, "a topic, an origin and a prefix");
      String topic = topic(table.topic(), path + ".topic", peer);
      String expected = "the name of a member, or an ID of 64 lowercase hex digits";
      String origin = require(table.origin(), path + ".origin", expected);
      Values values;
      try {
        values = peer.values(topic, origin);
      } catch (IllegalArgumentException malformed) {
        throw invalid(path + ".origin", expected);
      }
      String prefix = prefix(table, path + ".prefix");
      if (prefixes.stream().anyMatch(it -> it.startsWith(prefix) || prefix.startsWith(it))) {
        throw new ConfigException(
            path + ".prefix",
            "overlaps that of another table, so each would clear the other's keys");
      }
      prefixes.add(prefix);
      String clientId = clientId(subscriber) + ":retain-at-broker:" + mirrors.size();
      var target = new MqttMirror.Target(clientId, subscriber, topic + " of " + origin, prefix);
      mirrors.add(new MqttMirror(target, broker, values, secrets));
    }
    return mirrors;
  }

  /** Returns the prefix with a final slash. */
  private static String prefix(Table table, String key) throws ConfigException {
    String expected = "a topic such as shore/prices, without wildcards, braces or a leading $";
    String levels = require(table.prefix(), key, expected).replaceFirst("/$", "");
    if (levels.contains("{") || MqttTemplate.parse(levels).isEmpty()) {
      throw invalid(key, expected);
    }
    return levels + "/";
  }

  private static Mode mode(Route route, String path) throws ConfigException {
    if (!Boolean.TRUE.equals(route.retain())) {
      return Boolean.FALSE.equals(route.expiry()) ? Mode.MESSAGES : Mode.EXPIRING_MESSAGES;
    }
    if (Boolean.TRUE.equals(route.expiry())) {
      throw new ConfigException(
          path + ".expiry", "cannot be combined with 'retain', because keys do not expire");
    }
    return Mode.TABLE;
  }

  private static String clientId(String subscriber) {
    return "sorcha-" + subscriber;
  }

  private static String topic(@Nullable String given, String key, Peer peer)
      throws ConfigException {
    String topic = require(given, key, "a topic of the node");
    try {
      if (topic.matches("[^*,\\s]+")) {
        var _ = peer.topic(topic);
        return topic;
      }
    } catch (IllegalArgumentException malformed) {
      // It is reported like a pattern.
    }
    throw invalid(key, "one name such as readings.aurora");
  }

  private static List<MqttTopicFilter> filters(Route route, String key) throws ConfigException {
    String expected = "MQTT filters such as sensors/#, without $share";
    List<MqttTopicFilter> filters = new ArrayList<>();
    for (String text : require(route.filters(), key, expected)) {
      try {
        filters.add(MqttTopicFilter.of(Objects.toString(text, "")));
      } catch (IllegalArgumentException malformed) {
        throw invalid(key, expected);
      }
    }
    // A shared subscription has neither an order nor the option No Local.
    if (filters.isEmpty() || filters.stream().anyMatch(MqttTopicFilter::isShared)) {
      throw invalid(key, expected);
    }
    return filters;
  }

  private int connections() {
    return (fromBroker == null ? 0 : fromBroker.size())
        + tables().size()
        + (toBroker == null ? 0 : 1);
  }

  MqttBroker broker(String subscriber) throws ConfigException {
    String expected = "mqtt://HOST[:PORT] or mqtts://HOST[:PORT], without a user";
    URI address = require(url, "mqtt.url", expected);
    // URI finds no host in a name with an underscore, such as that of a service in a Docker stack.
    URI parsed = URI.create(address.toString().replace('_', 'x'));
    if (!address.toString().matches("(?i)mqtts?://[^/@?#]+/?")
        || parsed.getHost() == null
        || parsed.getPort() == 0
        || parsed.getPort() > 65_535) {
      throw invalid("mqtt.url", expected);
    }
    String host = address.getRawAuthority().substring(0, parsed.getHost().length());
    boolean isTls = "mqtts".equalsIgnoreCase(address.getScheme());
    if (isTls && host.contains("_")) {
      throw new ConfigException(
          "mqtt.url",
          "Java cannot verify a certificate for a host name with an underscore (expected: another"
              + " name or an IP address that the broker's certificate has)");
    }
    if (!isTls && (ca != null || certificate != null)) {
      throw new ConfigException(
          ca != null ? "mqtt.ca" : "mqtt.certificate",
          "needs a URL with mqtts://, because mqtt:// has no TLS");
    }
    if (key != null && certificate == null) {
      throw new ConfigException("mqtt.key", "needs 'certificate'");
    }
    if (password != null && username == null) {
      throw new ConfigException("mqtt.password", "needs 'username'");
    }
    Optional<TrustManagerFactory> authorities;
    try {
      authorities = ca == null ? Optional.empty() : Optional.of(Trust.managers(ca));
    } catch (IOException unreadable) {
      throw new ConfigException("mqtt.ca", "cannot be read: " + unreadable.getMessage());
    }
    int defaultPort = isTls ? TLS_PORT : PLAIN_PORT;
    return new MqttBroker(
        host.replaceAll("[\\[\\]]", ""),
        parsed.getPort() < 0 ? defaultPort : parsed.getPort(),
        isTls,
        authorities,
        certificate == null
            ? Optional.empty()
            : Optional.of(ClientCertificate.read(certificate, Optional.ofNullable(key))),
        Optional.ofNullable(username),
        Optional.ofNullable(password),
        connections() > 1 ? Optional.of(clientId(subscriber) + ":trial:") : Optional.empty());
  }
}
