package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.client.PeerClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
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
 * @param after cursor with which a new subscriber begins; null for the next transaction
 */
record Settings(
    @Nullable Path dataDir,
    @Nullable URI api,
    @Nullable String token,
    @Nullable Path apiCa,
    @Nullable String subscriber,
    @Nullable Long after,
    @Nullable FileSettings file,
    @Nullable WebhookSettings webhook,
    @Nullable NatsSettings nats,
    @Nullable KafkaSettings kafka) {

  /** Section of one kind of sink. */
  interface SinkSettings {
    /**
     * Returns what opens the sink.
     *
     * @param subscriber name that the sink has at the node
     */
    Sink.Opener opener(String subscriber) throws ConfigException;
  }

  /**
   * @param fileSize bytes from which a new file is begun; by default 64 MiB
   */
  record FileSettings(@Nullable Path folder, @Nullable Long fileSize) implements SinkSettings {

    private static final long DEFAULT_SIZE = 64 << 20;

    @Override
    public Sink.Opener opener(String subscriber) throws ConfigException {
      Path target = require(folder, "file.folder", "a path");
      long size = fileSize == null ? DEFAULT_SIZE : fileSize;
      return () -> new FileSink(target, size);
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

    @Override
    public Sink.Opener opener(String subscriber) throws ConfigException {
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
      HttpRequest.Builder request;
      try {
        request = HttpRequest.newBuilder(target);
      } catch (IllegalArgumentException unsupported) {
        throw new ConfigException(
            "webhook.url: not valid (expected: http:// or https://, and a host without"
                + " underscores)");
      }
      for (Map.Entry<String, String> header : all.entrySet()) {
        String value = require(header.getValue(), "webhook.headers." + header.getKey(), "a text");
        try {
          request.setHeader(header.getKey(), value);
        } catch (IllegalArgumentException refused) {
          throw new ConfigException(
              "webhook.headers."
                  + header.getKey()
                  + ": not valid (expected: one line of text, and a header that the HTTP client"
                  + " does not set itself)");
        }
      }
    }

    private Optional<byte[]> key() throws ConfigException {
      if (secret == null) {
        return Optional.empty();
      }
      try {
        return Optional.of(Base64.getDecoder().decode(secret.replaceFirst("^" + PREFIX, "")));
      } catch (IllegalArgumentException malformed) {
        throw new ConfigException("webhook.secret: not valid (expected: whsec_ and Base64)");
      }
    }
  }

  /**
   * @param properties of the NATS client
   */
  record NatsSettings(@Nullable String subject, @Nullable Map<String, String> properties)
      implements SinkSettings {

    @Override
    public Sink.Opener opener(String subscriber) throws ConfigException {
      String target = require(subject, "nats.subject", "a subject");
      Map<String, String> all = require(properties, "nats.properties", "servers");
      return () -> new NatsSink(target, all);
    }
  }

  /**
   * @param properties of Kafka's clients
   */
  record KafkaSettings(@Nullable String topic, @Nullable Map<String, String> properties)
      implements SinkSettings {

    @Override
    public Sink.Opener opener(String subscriber) throws ConfigException {
      String target = require(topic, "kafka.topic", "a topic");
      Map<String, String> all = require(properties, "kafka.properties", "bootstrap.servers");
      return () -> new KafkaSink(target, subscriber, all);
    }
  }

  /** A mistake in the configuration, in one sentence. */
  static final class ConfigException extends Exception {
    ConfigException(String message) {
      super(message);
    }
  }

  private static <T> T require(@Nullable T value, String name, String expected)
      throws ConfigException {
    if (value == null) {
      throw new ConfigException(name + ": missing (expected: " + expected + ")");
    }
    return value;
  }

  String subscriberName() throws ConfigException {
    return require(subscriber, "subscriber", "a name");
  }

  /** Returns a client of the node. It connects at the first request. */
  PeerClient client() throws ConfigException {
    if (dataDir == null && (api == null || token == null)) {
      throw new ConfigException(
          "data-dir: missing (expected: the node's data folder, or api and token)");
    }
    PeerClient.Builder builder = PeerClient.builder();
    Optional.ofNullable(dataDir).ifPresent(builder::dataFolder);
    Optional.ofNullable(api).ifPresent(builder::api);
    Optional.ofNullable(token).ifPresent(builder::token);
    Optional.ofNullable(apiCa).ifPresent(builder::authorities);
    try {
      return builder.build();
    } catch (IOException unreadable) {
      throw new ConfigException("api-ca: " + unreadable.getMessage());
    }
  }

  /** Returns what opens the one sink that is set. */
  Sink.Opener opener() throws ConfigException {
    List<SinkSettings> set =
        Stream.<@Nullable SinkSettings>of(file, webhook, nats, kafka)
            .filter(Objects::nonNull)
            .toList();
    if (set.size() != 1) {
      throw new ConfigException(
          set.size() + " sinks (expected: one of file, webhook, nats, kafka)");
    }
    return set.getFirst().opener(subscriberName());
  }
}
