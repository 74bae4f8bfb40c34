package dev.sorcha.peer.sinks;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperties;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserPropertiesBuilder;
import com.hivemq.client.mqtt.mqtt5.message.connect.Mqtt5Connect;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.sinks.packets.MqttExpiry;
import dev.sorcha.peer.sinks.packets.MqttLoopMark;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Publishes messages at an MQTT broker with QoS 1. The node keeps the cursor. */
final class MqttSink implements Sink {

  private final MqttTemplate template;
  private final MqttPublisher publisher;

  MqttSink(MqttBroker broker, String clientId, MqttTemplate template)
      throws IOException, InterruptedException {
    this.template = template;
    this.publisher =
        new MqttPublisher(broker, broker.client(clientId).buildAsync(), Mqtt5Connect.builder());
  }

  @Override
  public int maxBatchSize() {
    return Written.MAX;
  }

  /** Behind the broker's quota, a packet would wait with the time that it had at first. */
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
    List<Mqtt5Publish> packets = new ArrayList<>();
    for (Item each : messages) {
      try {
        packets.add(packet(each));
      } catch (IllegalArgumentException invalid) {
        throw DestinationException.unfit("MQTT cannot carry it: " + invalid.getMessage());
      }
    }
    publisher.publish(packets);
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
