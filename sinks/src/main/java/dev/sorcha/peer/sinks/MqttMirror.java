package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperties;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperty;
import com.hivemq.client.mqtt.mqtt5.message.connect.Mqtt5Connect;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5Subscribe;
import dev.sorcha.peer.client.Consumer;
import dev.sorcha.peer.client.ValueTable;
import dev.sorcha.peer.client.Values;
import dev.sorcha.peer.sinks.DestinationException.Kind;
import dev.sorcha.peer.sinks.RetainedKeys.Change;
import dev.sorcha.peer.sinks.Settings.ConfigException;
import dev.sorcha.peer.sinks.packets.MqttArrival;
import dev.sorcha.peer.sinks.packets.MqttChannel;
import dev.sorcha.peer.sinks.packets.MqttLoopMark;
import dev.sorcha.peer.sinks.packets.MqttPropertyFilter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the keys of a table as retained messages at an MQTT broker, below a prefix. {@link
 * RetainedKeys} decides what is due.
 *
 * <p>It saves nothing. To find what it has left at the broker, it subscribes to its own prefix. It
 * also reads back what it has published, and what another client has published over it. While the
 * node is away, it goes on with the last table that it has read.
 */
final class MqttMirror {

  private static final Logger LOG = LoggerFactory.getLogger(MqttMirror.class);

  /** Above a packet's framing and its two user properties. */
  private static final int OVERHEAD_BYTES = 160;

  /** Above any message of its own. The broker leaves out the larger ones of others. */
  private static final int MAX_PACKET_BYTES = 2 << 20;

  private static final long IDLE_MILLIS = 1_000;

  /** A node that is away delays the restoring of keys by this time. A guess. */
  private static final long LOOKUP_MILLIS = 5_000;

  /**
   * How often it retries refused keys and reads all others back, which a broker may have let
   * expire. It is a guess, and long because a refusal may cost the connection, and so a write of
   * all keys.
   */
  private static final Duration REVIEWS = Duration.ofMinutes(5);

  /**
   * A mirror whose settings are valid.
   *
   * @param subscriber marks the messages as this bridge's own
   * @param name names the table in the log
   * @param prefix ends with a slash
   */
  record Target(String clientId, String subscriber, String name, String prefix) {}

  private final Target target;
  private final MqttBroker broker;
  private final Values values;
  private final Secrets secrets;
  private final KeyWarning leftOut = new KeyWarning("left out {} keys of the table {}, such as {}");
  private final KeyWarning repeated =
      new KeyWarning("the broker differed from the table in {} keys of {}, such as {}");
  private final RetainedKeys keys = new RetainedKeys(leftOut::add, this::onDifference);
  private final Backoff brokerBackoff = new Backoff();
  private final Backoff nodeBackoff = new Backoff();

  /** Whether the last table was complete; empty without one. Under this object's lock. */
  private Optional<Boolean> wasComplete = Optional.empty();

  /** The number of tables that the watch has handed over. */
  private final AtomicLong tables = new AtomicLong();

  /** Whether keys are due that the table has not changed. */
  private boolean isRestoring;

  private long reviewed = System.nanoTime();

  MqttMirror(Target target, MqttBroker broker, Values values, Secrets secrets) {
    this.target = target;
    this.broker = broker;
    this.values = values;
    this.secrets = secrets;
  }

  /** Runs until {@link #stop}, or until the broker turns out not to suit the bridge's settings. */
  void run() throws ConfigException {
    LOG.info("waiting for the node to have the table {}", target.name());
    Thread reader = Thread.startVirtualThread(this::watchUntilStopped);
    try {
      while (!brokerBackoff.isStopped()) {
        try {
          connectAndPublish();
        } catch (IOException | RuntimeException failure) {
          pause(brokerBackoff, "cannot retain", failure);
        }
      }
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    } finally {
      reader.interrupt();
    }
  }

  /** Ends {@link #run} after the current batch. The broker goes on retaining the keys. */
  void stop() {
    nodeBackoff.stop();
    brokerBackoff.stop();
  }

  private void watchUntilStopped() {
    try {
      while (!nodeBackoff.isStopped() && !Thread.currentThread().isInterrupted()) {
        try (Consumer watch = values.watch(this::onTable, _ -> {})) {
          watch.await();
        } catch (RuntimeException failure) {
          pause(nodeBackoff, "cannot read", failure);
        }
      }
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    }
  }

  private void pause(Backoff backoff, String what, Exception failure) throws InterruptedException {
    long millis = backoff.onFailure(Duration.ZERO);
    LOG.warn(
        "{} the table {}, trying again in {} ms: {}",
        what,
        target.name(),
        millis,
        secrets.describe(failure));
    backoff.sleep(millis);
  }

  private synchronized void onTable(ValueTable table) {
    tables.incrementAndGet();
    var _ = nodeBackoff.reset();
    if (!wasComplete.equals(Optional.of(table.complete()))) {
      wasComplete = Optional.of(table.complete());
      if (table.complete()) {
        LOG.info("the table {} is complete, with {} keys", target.name(), table.values().size());
      } else {
        LOG.warn("the table {} is incomplete, so no retained message is cleared", target.name());
      }
    }
    keys.onTable(table.values(), table.complete());
  }

  private void onDifference(String key, String reason) {
    isRestoring = true;
    repeated.add(key, reason);
  }

  /** A watch only waits once its table is dropped, so the mirror asks before it restores keys. */
  private void forgetTableIfDropped() throws InterruptedException {
    long before = tables.get();
    if (before > 0 && isUnknownAtNode()) {
      synchronized (this) {
        if (tables.get() == before && wasComplete.isPresent()) {
          wasComplete = Optional.empty();
          keys.onTable(Map.of(), false);
          LOG.warn(
              "the node no longer has the table {}, so the bridge leaves its retained messages"
                  + " alone",
              target.name());
        }
      }
    }
  }

  private boolean isUnknownAtNode() throws InterruptedException {
    var answer = values.get("any key").toCompletableFuture();
    try {
      return answer.get(LOOKUP_MILLIS, TimeUnit.MILLISECONDS).isEmpty();
    } catch (ExecutionException | TimeoutException _) {
      // The watch reports that the node is away.
      return false;
    } finally {
      answer.cancel(true);
    }
  }

  private void connectAndPublish() throws IOException, InterruptedException, ConfigException {
    Mqtt5AsyncClient client =
        broker
            .client(target.clientId())
            .addConnectedListener(it -> MqttPropertyFilter.install(MqttChannel.socketOf(it)))
            .buildAsync();
    var request =
        Mqtt5Connect.builder()
            .restrictions()
            .maximumPacketSize(MAX_PACKET_BYTES)
            .applyRestrictions();
    try (MqttPublisher publisher = new MqttPublisher(broker, client, request)) {
      if (!publisher.limits().isRetainAvailable()) {
        throw new IOException(broker + " supports no retained messages");
      }
      keys.onConnected(
          publisher.limits().getMaximumPacketSize()
              - OVERHEAD_BYTES
              - target.prefix().getBytes(UTF_8).length);
      client.publishes(MqttGlobalPublishFilter.ALL, this::onMessage);
      if (publisher.limits().isWildcardSubscriptionAvailable()) {
        subscribe(client);
      } else {
        warnOfBlindness("it supports no wildcards");
      }
      publishWhileConnected(client, publisher);
    }
  }

  /**
   * It asks for QoS 0, because Mosquitto 2.0.11 would exceed the Receive Maximum. It does without
   * No Local, because some brokers then leave out the client's own retained messages. Without
   * Retain As Published, the retain flag tells a stored message from a live one.
   */
  private void subscribe(Mqtt5AsyncClient client) {
    var _ =
        client
            .subscribe(
                Mqtt5Subscribe.builder()
                    .topicFilter(target.prefix() + "#")
                    .qos(MqttQos.AT_MOST_ONCE)
                    .build())
            .whenComplete((_, failure) -> {
              if (failure == null) {
                LOG.info("retaining the table {} below {}", target.name(), target.prefix());
              } else if (client.getState().isConnected()) {
                warnOfBlindness(MqttBroker.reason(failure));
              }
            });
  }

  private void warnOfBlindness(String reason) {
    LOG.warn(
        "cannot subscribe to {}# at {}, so keys that were deleted while the bridge was stopped stay"
            + " there: {}",
        target.prefix(),
        broker,
        reason);
  }

  private void onMessage(Mqtt5Publish message) {
    String topic = message.getTopic().toString();
    if (!topic.startsWith(target.prefix())) {
      return;
    }
    String key = topic.substring(target.prefix().length());
    byte[] payload = message.getPayloadAsBytes();
    boolean isOwn = message.getUserProperties().asList().contains(owner(topic, payload));
    if (message.isRetain()) {
      keys.onRetained(key, payload, isOwn && payload.length > 0);
    } else if (!isOwn) {
      keys.onForeignMessage(key);
    }
  }

  private void publishWhileConnected(Mqtt5AsyncClient client, MqttPublisher publisher)
      throws IOException, InterruptedException {
    MqttReadBack readBack = new MqttReadBack(client, target.prefix(), keys);
    isRestoring = true;
    while (!brokerBackoff.isStopped()) {
      if (!client.getState().isConnected()) {
        throw new IOException("lost the connection to " + broker);
      }
      if (System.nanoTime() - reviewed >= REVIEWS.toNanos()) {
        reviewed = System.nanoTime();
        keys.review();
      }
      if (isRestoring) {
        isRestoring = false;
        forgetTableIfDropped();
      }
      List<Change> batch = keys.take(IDLE_MILLIS);
      if (!batch.isEmpty()) {
        publish(batch, publisher);
      }
      if (!readBack.checkNext() && batch.isEmpty()) {
        onIdle(client);
      }
      leftOut.logIfDue(target.name());
      repeated.logIfDue(target.name());
    }
  }

  /** Only a connection that outlasts its work counts as a success. */
  private void onIdle(Mqtt5AsyncClient client) {
    if (client.getState().isConnected()) {
      var _ = brokerBackoff.reset();
    }
  }

  private void publish(List<Change> batch, MqttPublisher publisher)
      throws IOException, InterruptedException {
    // Reading back makes up for the acknowledgements that a broker with only QoS 0 does not send.
    MqttQos qos =
        publisher.limits().getMaximumQos() == MqttQos.AT_MOST_ONCE
            ? MqttQos.AT_MOST_ONCE
            : MqttQos.AT_LEAST_ONCE;
    List<Change> rest = new ArrayList<>(batch);
    try {
      publisher.publish(
          batch.stream().map(change -> packet(change, qos)).toList(),
          index -> {
            keys.onPublished(batch.get(index));
            rest.remove(batch.get(index));
          });
      keys.onPostponed(rest);
    } catch (DestinationException failure) {
      if (failure.kind() == Kind.OUTAGE) {
        keys.onFailed(rest);
        throw failure;
      } else if (batch.size() > 1) {
        keys.onFailed(rest);
      } else {
        keys.onRefused(batch.getFirst().key(), secrets.describe(failure));
        var _ = brokerBackoff.reset();
      }
    } catch (IOException | RuntimeException failure) {
      keys.onFailed(rest);
      throw failure;
    }
  }

  private Mqtt5Publish packet(Change change, MqttQos qos) {
    String topic = target.prefix() + change.key();
    return Mqtt5Publish.builder()
        .topic(topic)
        .qos(qos)
        .retain(true)
        .payload(change.payload())
        .userProperties(
            Mqtt5UserProperties.of(
                Mqtt5UserProperty.of(MqttLoopMark.NAME, MqttLoopMark.of(topic, change.payload())),
                owner(topic, change.payload())))
        .build();
  }

  /**
   * Unlike the loop mark, it depends on the exact topic. At a broker that renames topics, the
   * bridge would otherwise take a key under its new name for a deleted one, and clear it.
   */
  private Mqtt5UserProperty owner(String topic, byte[] payload) {
    return Mqtt5UserProperty.of(
        MqttLoopMark.OWNER,
        "%s:%08x".formatted(target.subscriber(), MqttArrival.checksum(topic, payload)));
  }

  /** A warning about keys, which is logged at most once in a minute. */
  private static final class KeyWarning {

    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final String format;
    private long next = System.nanoTime();
    private long count;
    private String first = "";

    /**
     * @param format has places for the count, the table and the first key
     */
    KeyWarning(String format) {
      this.format = format;
    }

    void add(String key, String reason) {
      if (count++ == 0) {
        first = MqttReport.nameOf(key) + ": " + reason;
      }
    }

    void logIfDue(String table) {
      if (count > 0 && System.nanoTime() - next >= 0) {
        LOG.warn(format, count, table, first);
        count = 0;
        next = System.nanoTime() + INTERVAL.toNanos();
      }
    }
  }
}
