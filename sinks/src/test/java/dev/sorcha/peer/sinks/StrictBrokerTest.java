package dev.sorcha.peer.sinks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import dev.sorcha.peer.sinks.MqttPacket.Writer;
import dev.sorcha.peer.sinks.StrictBroker.Publication;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The stand-in enforces its limits, so that the tests which rely on it can fail. */
@Timeout(60)
final class StrictBrokerTest {

  private static Mqtt5BlockingClient client(StrictBroker broker) {
    return Mqtt5Client.builder()
        .identifier("client")
        .serverHost("127.0.0.1")
        .serverPort(broker.port())
        .buildBlocking();
  }

  private static void publish(Mqtt5BlockingClient client, String topic, int bytes) {
    client.publish(
        Mqtt5Publish.builder()
            .topic(topic)
            .qos(MqttQos.AT_LEAST_ONCE)
            .payload(new byte[bytes])
            .build());
  }

  @Test
  void refusesByDisconnecting() throws Exception {
    BrokerLimits limits =
        new BrokerLimits().topicLevels(2).packetBytes(100, false).denying("secret"::equals);
    try (StrictBroker broker = new StrictBroker(limits)) {
      for (var each : List.of(Map.entry("a/b/c", 1), Map.entry("a", 99), Map.entry("secret", 1))) {
        Mqtt5BlockingClient client = client(broker);
        client.connect();
        publish(client, "a/b", 1);
        assertThatThrownBy(() -> publish(client, each.getKey(), each.getValue()))
            .isInstanceOf(RuntimeException.class);
      }

      assertThat(broker.refusals()).containsExactly(0x90, 0x95, 0x87);
      assertThat(broker.received()).map(Publication::topic).containsExactly("a/b", "a/b", "a/b");
    }
  }

  @Test
  void limitsTheWindowTheQueueAndTheSessionAndRenamesTopics() throws Exception {
    BrokerLimits limits = new BrokerLimits().window(1).queue(2).sessionSeconds(60).dotsToSlashes();
    try (StrictBroker broker = new StrictBroker(limits)) {
      Mqtt5BlockingClient client = client(broker);
      try (var messages = client.publishes(MqttGlobalPublishFilter.ALL, true)) {
        assertThat(client.connectWith().noSessionExpiry().send().getSessionExpiryInterval())
            .hasValue(60);
        client.subscribeWith().topicFilter("v1.2/#").send();
        broker.publish("v1.2/0", "");
        Mqtt5Publish first = messages.receive();
        List.of("v1.2/1", "v1.2/2", "v1.2/3").forEach(topic -> broker.publish(topic, ""));
        assertThat(List.of(broker.inFlight(), broker.queued(), broker.dropped()))
            .containsExactly(1, 2, 1);

        first.acknowledge();
        assertThat(messages.receive().getTopic()).hasToString("v1/2/2");
        broker.restart();
        await().until(() -> !client.getState().isConnected());
        assertThat(broker.inFlight()).isOne();
      }
    }
  }

  @Test
  void violationFailsTheTest() throws Exception {
    StrictBroker broker = new StrictBroker(new BrokerLimits());
    try (Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), broker.port())) {
      socket.getOutputStream().write(new Writer().int16(1).toPacket(0x40));
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }

    assertThatThrownBy(broker::close).hasMessageContaining("no CONNECT");
  }
}
