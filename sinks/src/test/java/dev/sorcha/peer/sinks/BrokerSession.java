package dev.sorcha.peer.sinks;

import com.hivemq.client.mqtt.datatypes.MqttTopic;
import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import dev.sorcha.peer.sinks.MqttPacket.Writer;
import dev.sorcha.peer.sinks.StrictBroker.Publication;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/** The subscriptions and messages of one client of a {@link StrictBroker}, whose lock guards it. */
final class BrokerSession {

  /** The ID is 0 if the client has given none. */
  record Subscription(int qos, boolean isNoLocal, boolean keepsRetainFlag, int id) {}

  private record Delivery(
      Publication message, int qos, List<Integer> subscriptionIds, boolean isRetained) {}

  final Map<MqttTopicFilter, Subscription> subscriptions = new HashMap<>();
  int dropped;

  private final Deque<Delivery> queue = new ArrayDeque<>();
  private final SequencedMap<Integer, Delivery> inFlight = new LinkedHashMap<>();
  private final Deque<Integer> toRepeat = new ArrayDeque<>();
  private int lastId;

  void offer(Publication message, boolean isOwn, boolean isRetained, int maxQueued) {
    // A test may pass on an invalid topic, which the library cannot match as it is.
    MqttTopic topic = MqttTopic.of(message.topic().replaceAll("[+#\\x00]|^$", "_"));
    List<Subscription> matching =
        subscriptions.entrySet().stream()
            .filter(it -> it.getKey().matches(topic) && !(isOwn && it.getValue().isNoLocal()))
            .map(Map.Entry::getValue)
            .toList();
    if (matching.isEmpty()) {
      return;
    }
    int granted = matching.stream().mapToInt(Subscription::qos).max().orElseThrow();
    List<Integer> ids = matching.stream().map(Subscription::id).filter(id -> id > 0).toList();
    boolean hasFlag = isRetained && matching.stream().anyMatch(Subscription::keepsRetainFlag);
    queue.add(new Delivery(message, Math.min(granted, message.qos()), ids, hasFlag));
    if (queue.size() > maxQueued) {
      queue.remove();
      dropped++;
    }
  }

  /** Sends a retained message. With QoS 0, it overtakes the queue, as in Mosquitto. */
  void replay(Publication message, Subscription subscription) {
    var delivery =
        new Delivery(message, Math.min(subscription.qos(), message.qos()), List.of(), true);
    if (delivery.qos() == 0) {
      queue.addFirst(delivery);
    } else {
      queue.addLast(delivery);
    }
  }

  void onConnected() {
    toRepeat.clear();
    toRepeat.addAll(inFlight.keySet());
  }

  /** Returns the next PUBLISH that the window allows, and drops those that are too large. */
  Optional<byte[]> next(int window, long maxPacketBytes, long expirySeconds) {
    if (!toRepeat.isEmpty()) {
      int id = toRepeat.remove();
      return Optional.ofNullable(inFlight.get(id))
          .map(it -> encode(it, id, true, expirySeconds / 2));
    }
    while (!queue.isEmpty() && (queue.element().qos() == 0 || inFlight.size() < window)) {
      Delivery next = queue.remove();
      do {
        lastId = lastId % 65_535 + 1;
      } while (next.qos() > 0 && inFlight.containsKey(lastId));
      byte[] packet = encode(next, lastId, false, expirySeconds);
      if (packet.length > maxPacketBytes) {
        dropped++;
        continue;
      }
      if (next.qos() > 0) {
        inFlight.put(lastId, next);
      }
      return Optional.of(packet);
    }
    return Optional.empty();
  }

  /** Returns false unless it is the oldest message in flight, as section 4.6 demands. */
  boolean acknowledge(int id) {
    return !inFlight.isEmpty() && inFlight.pollFirstEntry().getKey() == id;
  }

  int queued() {
    return queue.size();
  }

  int inFlight() {
    return inFlight.size();
  }

  private static byte[] encode(Delivery delivery, int id, boolean isRepeat, long expirySeconds) {
    Writer properties = new Writer();
    if (expirySeconds > 0) {
      properties.int8(MqttPacket.MESSAGE_EXPIRY).int32(expirySeconds);
    }
    for (int each : delivery.subscriptionIds()) {
      properties.int8(MqttPacket.SUBSCRIPTION_ID).variableInt(each);
    }
    for (Map.Entry<String, String> each : delivery.message().properties()) {
      properties.int8(MqttPacket.USER_PROPERTY).text(each.getKey()).text(each.getValue());
    }
    Writer packet = new Writer().text(delivery.message().topic());
    if (delivery.qos() > 0) {
      packet.int16(id);
    }
    return packet
        .sized(properties)
        .bytes(delivery.message().payload())
        .toPacket(
            0x30
                | (isRepeat ? 0b1000 : 0)
                | (delivery.qos() << 1)
                | (delivery.isRetained() ? 1 : 0));
  }
}
