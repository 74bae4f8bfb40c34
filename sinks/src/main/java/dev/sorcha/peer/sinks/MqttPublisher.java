package dev.sorcha.peer.sinks;

import com.hivemq.client.mqtt.exceptions.ConnectionClosedException;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5DisconnectException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.message.connect.Mqtt5ConnectBuilder;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAckRestrictions;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5DisconnectReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5PublishResult;
import com.hivemq.client.mqtt.mqtt5.message.publish.puback.Mqtt5PubAckReasonCode;
import dev.sorcha.peer.sinks.DestinationException.Kind;
import dev.sorcha.peer.sinks.Settings.ConfigException;
import io.reactivex.Flowable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection that publishes at an MQTT broker. It has no lasting session, so a call fails as
 * soon as it breaks.
 *
 * <p>A broker may refuse a message with a DISCONNECT, which does not name the message, and may be
 * about the login instead. So it counts against a message only if that was the first and only one
 * of its connection. RabbitMQ denies a topic by closing the connection without any DISCONNECT.
 */
final class MqttPublisher implements AutoCloseable {

  private static final long TIMEOUT_SECONDS = 60;

  /** Brokers count their rates by the second. */
  private static final Duration QUOTA_PAUSE = Duration.ofMillis(500);

  /** Above the fixed header, the packet ID and the lengths of topic and properties. */
  private static final int FRAMING_BYTES = 16;

  /** The ID and the value of the Message Expiry Interval. */
  private static final int EXPIRY_BYTES = 5;

  /** The ID of a user property, and the lengths of its name and value. */
  private static final int PROPERTY_BYTES = 5;

  private static final Map<Mqtt5PubAckReasonCode, Kind> REFUSALS =
      Map.of(
          Mqtt5PubAckReasonCode.NOT_AUTHORIZED, Kind.REFUSED,
          Mqtt5PubAckReasonCode.TOPIC_NAME_INVALID, Kind.REFUSED,
          Mqtt5PubAckReasonCode.PAYLOAD_FORMAT_INVALID, Kind.REFUSED,
          Mqtt5PubAckReasonCode.UNSPECIFIED_ERROR, Kind.CLOSED,
          Mqtt5PubAckReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, Kind.CLOSED);

  private static final Map<Mqtt5DisconnectReasonCode, Kind> DISCONNECTS =
      Map.of(
          Mqtt5DisconnectReasonCode.NOT_AUTHORIZED, Kind.REFUSED,
          Mqtt5DisconnectReasonCode.TOPIC_NAME_INVALID, Kind.REFUSED,
          Mqtt5DisconnectReasonCode.PAYLOAD_FORMAT_INVALID, Kind.REFUSED,
          Mqtt5DisconnectReasonCode.PACKET_TOO_LARGE, Kind.UNFIT);

  private static final Logger LOG = LoggerFactory.getLogger(MqttPublisher.class);

  private final Mqtt5AsyncClient client;
  private final Mqtt5ConnAckRestrictions limits;
  private long published;
  private boolean hasMetQuota;

  /** Connects a new client. */
  MqttPublisher(MqttBroker broker, Mqtt5AsyncClient client, Mqtt5ConnectBuilder request)
      throws IOException, InterruptedException, ConfigException {
    this.client = client;
    this.limits = broker.connect(client, request).getRestrictions();
  }

  /** Returns what the broker has announced for this connection. */
  Mqtt5ConnAckRestrictions limits() {
    return limits;
  }

  /** Whether the broker has answered a packet of this connection with QUOTA_EXCEEDED. */
  boolean hasMetQuota() {
    return hasMetQuota;
  }

  /**
   * Publishes packets in this order, and returns when the broker has answered all. If some exceed
   * its quota, it returns after a pause, and the caller may repeat those.
   *
   * @param onAccepted gets the index of each packet that the broker has taken, also before a
   *     failure
   * @throws DestinationException if the failure may be more specific than an outage
   */
  void publish(List<Mqtt5Publish> packets, IntConsumer onAccepted)
      throws IOException, InterruptedException {
    for (Mqtt5Publish each : packets) {
      requireFits(each);
    }
    published += packets.size();
    Set<Mqtt5Publish> accepted =
        Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));
    // Unlike separate calls, one flow keeps its order while it waits at the Receive Maximum.
    Future<List<Mqtt5PublishResult>> results =
        client
            .toRx()
            .publish(Flowable.fromIterable(packets))
            .doOnNext(result -> {
              if (result.getError().isEmpty()) {
                accepted.add(result.getPublish());
              }
            })
            .toList()
            .toFuture();
    try {
      for (Mqtt5PublishResult result : results.get(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        Optional<Throwable> error = result.getError().filter(it -> !isAboveQuota(it));
        if (error.isPresent()) {
          throw failure(error.get(), packets.size());
        }
      }
    } catch (ExecutionException failed) {
      throw failure(failed, packets.size());
    } catch (TimeoutException silent) {
      throw new IOException("the broker acknowledged no batch within " + TIMEOUT_SECONDS + " s");
    } finally {
      IntStream.range(0, packets.size())
          .filter(index -> accepted.contains(packets.get(index)))
          .forEach(onAccepted);
    }
    if (accepted.size() < packets.size()) {
      pauseForQuota();
    }
  }

  private static boolean isAboveQuota(Throwable error) {
    return error instanceof Mqtt5PubAckException answered
        && answered.getMqttMessage().getReasonCode() == Mqtt5PubAckReasonCode.QUOTA_EXCEEDED;
  }

  private void pauseForQuota() throws InterruptedException {
    if (!hasMetQuota) {
      hasMetQuota = true;
      LOG.warn(
          "the broker answered QUOTA_EXCEEDED, so the bridge slows down and repeats what was"
              + " refused");
    }
    Thread.sleep(QUOTA_PAUSE);
  }

  /** The library would make a packet fit by dropping its user properties, and so the mark. */
  private void requireFits(Mqtt5Publish packet) throws DestinationException {
    int bytes =
        FRAMING_BYTES
            + (packet.getMessageExpiryInterval().isPresent() ? EXPIRY_BYTES : 0)
            + packet.getTopic().toByteBuffer().remaining()
            + packet.getPayload().map(ByteBuffer::remaining).orElse(0)
            + packet.getUserProperties().asList().stream()
                .mapToInt(it ->
                    PROPERTY_BYTES
                        + it.getName().toByteBuffer().remaining()
                        + it.getValue().toByteBuffer().remaining())
                .sum();
    int maxPacketBytes = limits.getMaximumPacketSize();
    if (bytes > maxPacketBytes) {
      throw DestinationException.unfit(
          "packet of %s bytes (the broker takes at most %s)".formatted(bytes, maxPacketBytes));
    }
  }

  private IOException failure(Throwable error, int inFlight) {
    if (error instanceof Mqtt5PubAckException answered) {
      Mqtt5PubAckReasonCode code = answered.getMqttMessage().getReasonCode();
      return new DestinationException(
          REFUSALS.getOrDefault(code, Kind.OUTAGE), "the broker answered " + code, Duration.ZERO);
    }
    String text = "cannot publish at the broker: " + MqttBroker.reason(error);
    if (inFlight > 1) {
      // A broker that closes its socket with the rest unread causes a reset, which can destroy its
      // DISCONNECT. The messages then go singly, and that shows whether one of them is refused.
      return DestinationException.refused(text);
    }
    return new DestinationException(
        published == 1 ? meaningOfDisconnect(error) : Kind.OUTAGE, text, Duration.ZERO);
  }

  private static Kind meaningOfDisconnect(Throwable error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof Mqtt5DisconnectException ended) {
        return DISCONNECTS.getOrDefault(ended.getMqttMessage().getReasonCode(), Kind.OUTAGE);
      } else if (cause instanceof ConnectionClosedException) {
        return Kind.CLOSED;
      }
    }
    return Kind.OUTAGE;
  }

  @Override
  public void close() {
    MqttBroker.awaitEnd(client.disconnect());
  }
}
