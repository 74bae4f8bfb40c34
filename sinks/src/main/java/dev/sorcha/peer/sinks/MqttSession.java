package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.internal.mqtt.MqttClientConnectionConfig;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.hivemq.client.mqtt.mqtt5.message.connect.Mqtt5Connect;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5RetainHandling;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5Subscribe;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5Subscription;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.suback.Mqtt5SubAck;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.suback.Mqtt5SubAckReasonCode;
import io.netty.channel.Channel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to a persistent session at the broker, with the messages that it has delivered.
 * The broker sends all unacknowledged ones again on the next connection, in their order.
 *
 * <p>The connection stops reading while {@link #WINDOW_BYTES} are unacknowledged. MQTT's Receive
 * Maximum cannot do that job: it counts neither bytes nor messages with QoS 0, and Mosquitto 2.0.11
 * sends that many further messages after every single acknowledgement.
 */
final class MqttSession implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(MqttSession.class);

  /** Covers what the node's client adds to a message: 128 bytes, a topic and a header's name. */
  private static final int OVERHEAD_BYTES = 300;

  /**
   * The node's client gathers 256 KiB and 1,024 messages. With the overhead, only the last message
   * of a batch can reach either limit.
   */
  private static final int BATCH_BYTES = 256 << 10;

  private static final int WINDOW_BYTES = 4 * BATCH_BYTES;

  /** Above the 3,500 messages of a window and the 10,000 that its last read can add. */
  private static final int RECEIVE_MAXIMUM = 20_000;

  /** The broker drops larger messages. Several copies of one fit into a heap of 128 MiB. */
  private static final int MAX_PACKET_BYTES = 11 << 20;

  /** Time after which {@link #take} returns without a message. */
  private static final Duration IDLE = Duration.ofSeconds(1);

  /** A message with the memory that it takes. */
  record Arrival(Mqtt5Publish message, int bytes, long arrivedNanos) {}

  private final Mqtt5AsyncClient client;
  private final Deque<Arrival> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private Optional<String> failure = Optional.empty();
  private volatile boolean isSubscribed;
  private volatile Optional<Channel> channel = Optional.empty();

  /** Only the thread of the sockets uses this. */
  private long unacknowledgedBytes;

  /** Connects and asks for the subscriptions, whose confirmation may come behind a backlog. */
  MqttSession(MqttBroker broker, String clientId, List<MqttTopicFilter> filters)
      throws IOException, InterruptedException {
    client =
        broker
            .client(clientId)
            .addConnectedListener(context -> {
              // The library has no public way to pause reading.
              channel =
                  context
                      .getClientConfig()
                      .getConnectionConfig()
                      .map(config -> ((MqttClientConnectionConfig) config).getChannel());
              channel.ifPresent(MqttPropertyFilter::install);
            })
            .addDisconnectedListener(context ->
                fail(
                    "lost the connection to "
                        + broker
                        + ": "
                        + MqttBroker.reason(context.getCause())))
            .buildAsync();
    // The library acknowledges and drops what no callback takes, so this one precedes the
    // connection, is never cancelled, and must not throw.
    client.publishes(MqttGlobalPublishFilter.ALL, this::onMessage, Runnable::run, true);
    boolean isResumed =
        broker
            .connect(
                client,
                Mqtt5Connect.builder()
                    .cleanStart(false)
                    .noSessionExpiry()
                    .restrictions()
                    .receiveMaximum(RECEIVE_MAXIMUM)
                    .maximumPacketSize(MAX_PACKET_BYTES)
                    .applyRestrictions())
            .isSessionPresent();
    if (!isResumed) {
      LOG.warn("{} has no session {}, so it has kept no earlier messages", broker, clientId);
    }
    var _ =
        client
            .subscribe(
                Mqtt5Subscribe.builder()
                    .addSubscriptions(filters.stream().map(MqttSession::subscription))
                    .build())
            .whenComplete((response, error) -> onSubscribed(filters, response, error));
  }

  private static Mqtt5Subscription subscription(MqttTopicFilter filter) {
    return Mqtt5Subscription.builder()
        .topicFilter(filter)
        .qos(MqttQos.AT_LEAST_ONCE)
        .noLocal(true)
        .retainHandling(Mqtt5RetainHandling.DO_NOT_SEND)
        .build();
  }

  private void onSubscribed(
      List<MqttTopicFilter> filters, @Nullable Mqtt5SubAck response, @Nullable Throwable error) {
    Mqtt5SubAck answer =
        error instanceof Mqtt5SubAckException refused ? refused.getMqttMessage() : response;
    if (answer == null) {
      fail("cannot subscribe to " + filters + ": " + error);
    } else if (answer.getReasonCodes().stream()
        .allMatch(Mqtt5SubAckReasonCode.GRANTED_QOS_1::equals)) {
      isSubscribed = true;
      LOG.info("subscribed to {}", filters);
    } else {
      fail("the broker answered " + answer.getReasonCodes() + " to " + filters + " with QoS 1");
    }
  }

  boolean isSubscribed() {
    return isSubscribed;
  }

  private synchronized void fail(String reason) {
    failure = failure.or(() -> Optional.of(reason));
    notifyAll();
  }

  private synchronized void onMessage(Mqtt5Publish message) {
    if (failure.isPresent()) {
      return;
    }
    Arrival arrival = new Arrival(message, bytesOf(message), System.nanoTime());
    waiting.add(arrival);
    waitingBytes += arrival.bytes();
    addUnacknowledged(arrival.bytes());
    if (waiting.size() == 1 || waitingBytes >= BATCH_BYTES) {
      notifyAll();
    }
  }

  private static int bytesOf(Mqtt5Publish message) {
    return OVERHEAD_BYTES
        + message.getTopic().toString().getBytes(UTF_8).length
        + message.getPayload().map(ByteBuffer::remaining).orElse(0)
        + message.getUserProperties().asList().stream()
            .mapToInt(it ->
                it.getName().toByteBuffer().remaining() + it.getValue().toByteBuffer().remaining())
            .sum();
  }

  private void addUnacknowledged(long bytes) {
    unacknowledgedBytes += bytes;
    channel.ifPresent(open -> open.config().setAutoRead(unacknowledgedBytes < WINDOW_BYTES));
  }

  /**
   * Returns the next batch once it is full or its first message has lingered; none if that takes
   * more than a second.
   *
   * @throws IOException if the connection has ended
   */
  synchronized List<Arrival> take(Duration linger) throws IOException, InterruptedException {
    long idleEnd = System.nanoTime() + IDLE.toNanos();
    while (failure.isEmpty() && waitingBytes < BATCH_BYTES) {
      long now = System.nanoTime();
      long untilDue =
          waiting.isEmpty()
              ? Long.MAX_VALUE
              : waiting.getFirst().arrivedNanos() + linger.toNanos() - now;
      if (untilDue <= 0) {
        break;
      }
      if (idleEnd - now <= 0) {
        return List.of();
      }
      TimeUnit.NANOSECONDS.timedWait(this, Math.min(untilDue, idleEnd - now));
    }
    if (failure.isPresent()) {
      throw new IOException(failure.get());
    }
    List<Arrival> batch = new ArrayList<>();
    long bytes = 0;
    while (!waiting.isEmpty() && bytes < BATCH_BYTES) {
      batch.add(waiting.remove());
      bytes += batch.getLast().bytes();
    }
    waitingBytes -= bytes;
    return batch;
  }

  /** Lets the broker forget the oldest messages that were taken. */
  void acknowledge(List<Arrival> arrivals) {
    arrivals.forEach(each -> each.message().acknowledge());
    long bytes = arrivals.stream().mapToLong(Arrival::bytes).sum();
    // This task runs behind those that send the acknowledgements.
    channel.ifPresent(open -> open.eventLoop().execute(() -> addUnacknowledged(-bytes)));
  }

  @Override
  public void close() {
    fail("the connection is closed");
    // A socket that is closed with unread data is reset, and the broker may lose acknowledgements.
    MqttBroker.disconnect(
        client,
        () ->
            channel.ifPresent(
                open -> open.eventLoop().execute(() -> open.config().setAutoRead(true))));
  }
}
