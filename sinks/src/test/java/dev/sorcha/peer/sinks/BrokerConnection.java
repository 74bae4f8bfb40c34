package dev.sorcha.peer.sinks;

import static dev.sorcha.peer.sinks.MqttPacket.require;

import com.hivemq.client.mqtt.datatypes.MqttTopic;
import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import dev.sorcha.peer.sinks.MqttPacket.Properties;
import dev.sorcha.peer.sinks.MqttPacket.Writer;
import dev.sorcha.peer.sinks.StrictBroker.Publication;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * One connection of a {@link StrictBroker}, whose lock guards it. One thread reads and another
 * writes, so a client that stops reading holds nobody else up.
 */
final class BrokerConnection {

  private static final int CONNECT = 1;
  private static final int PUBLISH = 3;
  private static final int PUBACK = 4;
  private static final int SUBSCRIBE = 8;
  private static final int UNSUBSCRIBE = 10;
  private static final int PINGREQ = 12;
  private static final int DISCONNECT = 14;

  private final StrictBroker broker;
  private final BrokerLimits limits;
  private final Socket socket;
  private final Deque<byte[]> responses = new ArrayDeque<>();

  /** The reason codes by packet ID. They wait for a pause, so that a flood exceeds the limit. */
  private final Map<Integer, Integer> unacknowledged = new LinkedHashMap<>();

  private BrokerSession session = new BrokerSession();
  private Optional<String> clientId = Optional.empty();
  private long sessionSeconds;
  private int window;
  private long maxPacketBytes;
  private boolean isEnded;

  BrokerConnection(StrictBroker broker, BrokerLimits limits, Socket socket) {
    this.broker = broker;
    this.limits = limits;
    this.socket = socket;
  }

  /** Serves the client until it closes its socket, so that no reset destroys a DISCONNECT. */
  void serve() {
    Thread writer = Thread.ofPlatform().daemon().start(this::write);
    try (socket) {
      try {
        read();
      } finally {
        end();
        // A message that it has begun to send arrives whole.
        var _ = writer.join(Duration.ofSeconds(10));
      }
    } catch (IOException | InterruptedException closed) {
      // A client may vanish at any time.
    }
  }

  private void read() throws IOException {
    socket.setTcpNoDelay(true);
    var in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    try {
      while (true) {
        MqttPacket packet = new MqttPacket(in);
        synchronized (broker) {
          if (!isEnded) {
            onPacket(packet);
          }
          if (in.available() == 0) {
            acknowledgeAll();
          }
          broker.notifyAll();
        }
      }
    } catch (ProtocolException | RuntimeException violation) {
      broker.onViolation(clientId.orElse("a client") + " sent " + violation);
    }
  }

  private void write() {
    try {
      OutputStream out = socket.getOutputStream();
      for (Optional<byte[]> next = next(); next.isPresent(); next = next()) {
        out.write(next.get());
      }
      socket.shutdownOutput();
    } catch (IOException | InterruptedException closed) {
      // The reading thread notices that too.
    }
  }

  private Optional<byte[]> next() throws InterruptedException {
    synchronized (broker) {
      while (responses.isEmpty() && !isEnded) {
        Optional<byte[]> message = session.next(window, maxPacketBytes, limits.expirySeconds);
        if (message.isPresent()) {
          return message;
        }
        broker.wait();
      }
      return Optional.ofNullable(responses.poll());
    }
  }

  private void onPacket(MqttPacket packet) throws ProtocolException {
    require(clientId.isEmpty() == (packet.type == CONNECT), "no CONNECT, or a second one");
    require(
        packet.type == PUBLISH
            || packet.flags == (packet.type == SUBSCRIBE || packet.type == UNSUBSCRIBE ? 2 : 0),
        "reserved flags");
    if (packet.sizeBytes > limits.packetBytes) {
      require(!limits.announcesPacketBytes, "a packet above the Maximum Packet Size");
      refuse(0x95);
      return;
    }
    switch (packet.type) {
      case CONNECT -> onConnect(packet);
      case PUBLISH -> onPublish(packet);
      case PUBACK -> require(session.acknowledge(packet.int16()), "a PUBACK out of order");
      case SUBSCRIBE -> onSubscribe(packet);
      case UNSUBSCRIBE -> onUnsubscribe(packet);
      case PINGREQ -> responses.add(new Writer().toPacket(0xd0));
      case DISCONNECT -> onDisconnect(packet);
      default -> throw new ProtocolException("an unexpected packet of type " + packet.type);
    }
  }

  private void onConnect(MqttPacket packet) throws ProtocolException {
    require(packet.text().equals("MQTT") && packet.int8() == 5, "another protocol than MQTT 5");
    boolean isCleanStart = (packet.int8() & 2) != 0;
    var _ = packet.int16();
    Map<Integer, Long> asked = packet.properties().numbers();
    String id = packet.text();
    if (!limits.isKnownClient.test(id)) {
      responses.add(new Writer().int8(0).int8(0x85).int8(0).toPacket(0x20));
      end();
      return;
    }
    long askedSeconds = asked.getOrDefault(MqttPacket.SESSION_EXPIRY, 0L);
    sessionSeconds = Math.min(askedSeconds, limits.sessionSeconds);
    window = (int) Math.min(limits.window, asked.getOrDefault(MqttPacket.RECEIVE_MAXIMUM, 65_535L));
    require(window > 0, "a Receive Maximum of 0");
    maxPacketBytes = asked.getOrDefault(MqttPacket.MAXIMUM_PACKET_SIZE, Long.MAX_VALUE);

    Optional<BrokerSession> former = broker.onConnect(id).filter(_ -> !isCleanStart);
    clientId = Optional.of(id);
    session = former.orElse(session);
    session.onConnected();
    broker.sessions.put(id, session);

    Writer granted = new Writer().int8(MqttPacket.RECEIVE_MAXIMUM).int16(limits.receiveMaximum);
    if (sessionSeconds < askedSeconds) {
      granted.int8(MqttPacket.SESSION_EXPIRY).int32(sessionSeconds);
    }
    if (limits.announcesPacketBytes) {
      granted.int8(MqttPacket.MAXIMUM_PACKET_SIZE).int32(limits.packetBytes);
    }
    if (limits.maximumQos == 0) {
      granted.int8(MqttPacket.MAXIMUM_QOS).int8(0);
    }
    if (!limits.hasRetain) {
      granted.int8(MqttPacket.RETAIN_AVAILABLE).int8(0);
    }
    if (!limits.hasSubscriptionIds) {
      granted.int8(MqttPacket.SUBSCRIPTION_IDS_AVAILABLE).int8(0);
    }
    responses.add(
        new Writer().int8(former.isPresent() ? 1 : 0).int8(0).sized(granted).toPacket(0x20));
  }

  private void onPublish(MqttPacket packet) throws ProtocolException {
    int qos = (packet.flags >> 1) & 3;
    require(
        qos <= limits.maximumQos, "a QoS above " + limits.maximumQos + ", which this broker lacks");
    require(limits.hasRetain || (packet.flags & 1) == 0, "the retain flag, which is not available");
    String topic = packet.text();
    require(topic.matches("[^+#]+"), "an empty topic, or one with a wildcard");
    int id = qos == 0 ? 0 : packet.int16();
    require(qos == 0 || (id > 0 && !unacknowledged.containsKey(id)), "a packet ID of 0, or in use");
    require(
        qos == 0 || unacknowledged.size() < limits.receiveMaximum,
        "more messages than the Receive Maximum");
    Properties properties = packet.properties();
    require(!properties.numbers().containsKey(MqttPacket.TOPIC_ALIAS), "a topic alias");
    require(!properties.numbers().containsKey(MqttPacket.SUBSCRIPTION_ID), "a subscription ID");
    if (topic.split("/", -1).length > limits.topicLevels) {
      refuse(0x90);
    } else if (limits.isDenied.test(topic)) {
      refuse(0x87);
    } else {
      int reason = limits.answer.applyAsInt(topic);
      if (reason == 0) {
        Publication message = new Publication(topic, packet.rest(), qos, properties.user());
        broker.onPublish(message, session, (packet.flags & 1) != 0);
      }
      if (qos > 0) {
        unacknowledged.put(id, reason);
      }
    }
  }

  private void onSubscribe(MqttPacket packet) throws ProtocolException {
    Writer response = new Writer().int16(packet.int16()).int8(0);
    long id = packet.properties().numbers().getOrDefault(MqttPacket.SUBSCRIPTION_ID, 0L);
    require(id == 0 || limits.hasSubscriptionIds, "a subscription ID, which is not available");
    do {
      MqttTopicFilter filter = MqttTopicFilter.of(limits.renaming.apply(packet.text()));
      int options = packet.int8();
      int qos = Math.min(options & 3, limits.grantedQos);
      var subscription =
          new BrokerSession.Subscription(qos, (options & 4) != 0, (options & 8) != 0, (int) id);
      session.subscriptions.put(filter, subscription);
      if ((options & 0x30) == 0) {
        broker.retained.values().stream()
            .filter(it -> filter.matches(MqttTopic.of(it.topic())))
            .forEach(it -> session.replay(it, subscription));
      }
      response.int8(qos);
    } while (packet.hasMore());
    responses.add(response.toPacket(0x90));
  }

  private void onUnsubscribe(MqttPacket packet) throws ProtocolException {
    Writer response = new Writer().int16(packet.int16()).int8(0);
    var _ = packet.properties();
    do {
      session.subscriptions.remove(MqttTopicFilter.of(limits.renaming.apply(packet.text())));
      response.int8(0);
    } while (packet.hasMore());
    responses.add(response.toPacket(0xb0));
  }

  private void onDisconnect(MqttPacket packet) throws ProtocolException {
    int reason = packet.hasMore() ? packet.int8() : 0;
    require(reason < 0x80, "a DISCONNECT with the error " + Integer.toHexString(reason));
    if (packet.hasMore()) {
      Map<Integer, Long> asked = packet.properties().numbers();
      long seconds = asked.getOrDefault(MqttPacket.SESSION_EXPIRY, 0L);
      require(sessionSeconds > 0 || seconds == 0, "an expiry for a session without one");
      sessionSeconds = asked.containsKey(MqttPacket.SESSION_EXPIRY) ? seconds : sessionSeconds;
    }
    end();
  }

  private void acknowledgeAll() {
    unacknowledged.forEach((id, reason) -> {
      Writer response = new Writer().int16(id);
      responses.add((reason == 0 ? response : response.int8(reason)).toPacket(0x40));
    });
    unacknowledged.clear();
  }

  private void refuse(int reason) {
    broker.refusals.add(reason);
    if (limits.explainsRefusals) {
      disconnect(reason);
    } else {
      end();
    }
  }

  boolean isOf(String id) {
    return clientId.equals(Optional.of(id));
  }

  /** Ends the connection in an orderly way. The caller has the broker's lock. */
  void disconnect(int reason) {
    if (!isEnded && clientId.isPresent()) {
      acknowledgeAll();
      responses.add(new Writer().int8(reason).int8(0).toPacket(0xe0));
    }
    end();
  }

  private void end() {
    synchronized (broker) {
      if (!isEnded && sessionSeconds == 0) {
        clientId.ifPresent(id -> broker.sessions.remove(id, session));
      }
      isEnded = true;
      broker.connections.remove(this);
      broker.notifyAll();
    }
  }
}
