package dev.sorcha.peer.sinks;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperties;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserPropertiesBuilder;
import com.hivemq.client.mqtt.mqtt5.message.connect.Mqtt5Connect;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.sinks.Settings.ConfigException;
import dev.sorcha.peer.sinks.packets.MqttExpiry;
import dev.sorcha.peer.sinks.packets.MqttLoopMark;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedSet;

/** Publishes messages at an MQTT broker with QoS 1. The node keeps the cursor. */
final class MqttSink implements Sink {

  /** After so long at the broker's quota without any progress, a write fails. */
  private static final Duration QUOTA_PATIENCE = Duration.ofSeconds(10);

  /**
   * The messages that the broker has taken from a write that then failed. It outlives the
   * connection, so that the next attempt leaves them out.
   */
  static final class Accepted {

    private record Key(long sequence, String hash, long rewoundAt, boolean isRetry) {
      Key(Delivery delivery) {
        this(delivery.sequence(), delivery.hash(), delivery.rewoundAt(), delivery.isRetry());
      }
    }

    private final SequencedSet<Key> keys = new LinkedHashSet<>();

    private void add(Item item) {
      keys.addLast(new Key(item.delivery()));
      if (keys.size() > 2 * Written.MAX) {
        keys.removeFirst();
      }
    }

    private List<Item> without(List<Item> items) {
      return items.stream().filter(it -> !keys.contains(new Key(it.delivery()))).toList();
    }

    private void forget(Item item) {
      keys.remove(new Key(item.delivery()));
    }
  }

  private final MqttTemplate template;
  private final Accepted accepted;
  private final MqttPublisher publisher;

  MqttSink(MqttBroker broker, String clientId, MqttTemplate template, Accepted accepted)
      throws IOException, InterruptedException, ConfigException {
    this.template = template;
    this.accepted = accepted;
    this.publisher =
        new MqttPublisher(broker, broker.client(clientId).buildAsync(), Mqtt5Connect.builder());
    if (publisher.limits().getMaximumQos() == MqttQos.AT_MOST_ONCE) {
      publisher.close();
      throw new IOException(
          broker
              + " takes only QoS 0, which could lose messages unnoticed (expected: a Maximum QoS of"
              + " 1 or more)");
    }
  }

  /** At a quota, a message must not overtake one that the broker refuses just before it. */
  @Override
  public int maxBatchSize() {
    return publisher.hasMetQuota() ? 1 : Written.MAX;
  }

  /** Behind the Receive Maximum, a packet would wait with the time that it had at first. */
  @Override
  public int maxExpiringBatchSize() {
    return publisher.limits().getReceiveMaximum();
  }

  @Override
  public boolean isTooLate(Delivery delivery) {
    return MqttExpiry.isOver(delivery);
  }

  @Override
  public void write(List<Item> messages, Written after) throws IOException, InterruptedException {
    long progress = System.nanoTime();
    List<Item> due = accepted.without(messages);
    while (!due.isEmpty()) {
      publish(due.subList(0, Math.min(due.size(), maxBatchSize())));
      List<Item> rest = accepted.without(due);
      if (rest.size() < due.size()) {
        progress = System.nanoTime();
      } else if (System.nanoTime() - progress >= QUOTA_PATIENCE.toNanos()) {
        throw new IOException("the broker keeps answering QUOTA_EXCEEDED");
      }
      if (!rest.isEmpty() && isTooLate(rest.getFirst().delivery())) {
        // The next attempt reports it to the node as expired.
        throw new IOException("a message has expired while it waited for the broker's quota");
      }
      due = rest;
    }
    messages.forEach(accepted::forget);
  }

  private void publish(List<Item> messages) throws IOException, InterruptedException {
    List<Mqtt5Publish> packets = new ArrayList<>();
    for (Item each : messages) {
      try {
        packets.add(packet(each));
      } catch (IllegalArgumentException invalid) {
        throw DestinationException.unfit("MQTT cannot carry it: " + invalid.getMessage());
      }
    }
    publisher.publish(packets, index -> accepted.add(messages.get(index)));
  }

  private Mqtt5Publish packet(Item item) throws DestinationException {
    Message message = item.message().orElseThrow();
    if (message.isExpired()) {
      throw DestinationException.unfit("expired");
    }
    Map<String, String> headers = item.headers();
    headers.putAll(MessageFormat.brokerHeaders(message));
    headers.put(MqttLoopMark.NAME, MqttLoopMark.of(template.topicOf(message), item.bytes()));
    Mqtt5UserPropertiesBuilder properties = Mqtt5UserProperties.builder();
    for (Map.Entry<String, String> header : headers.entrySet()) {
      String value = MqttTemplate.FORBIDDEN.matcher(header.getValue()).replaceAll("\uFFFD");
      properties = properties.add(header.getKey(), value);
    }
    var packet =
        Mqtt5Publish.builder()
            .topic(template.topicOf(message))
            .qos(MqttQos.AT_LEAST_ONCE)
            .payload(item.bytes())
            .userProperties(properties.build());
    OptionalLong seconds = MqttExpiry.secondsLeft(message);
    if (seconds.isPresent()) {
      // It had a whole second a moment ago, when the caller asked whether it is too late.
      packet = packet.messageExpiryInterval(Math.max(1, seconds.getAsLong()));
    }
    return packet.build();
  }

  @Override
  public void close() {
    publisher.close();
  }
}
