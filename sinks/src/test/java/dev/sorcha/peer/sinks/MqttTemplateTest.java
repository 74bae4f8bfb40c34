package dev.sorcha.peer.sinks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.client.Message;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MqttTemplateTest {

  private static String topic(String template, String name) {
    Message message =
        Deliveries.message(1, Message.Order.NEXT, Map.of("mqtt-topic", name), List.of())
            .message()
            .orElseThrow();
    return MqttTemplate.parse(template).orElseThrow().topicOf(message);
  }

  @Test
  void levelsComeFromTheMessage() {
    assertThat(topic("fleet/{origin}/{topic}/{name}", "engine/température"))
        .isEqualTo("fleet/Köln/stock.eu/engine/température");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/a", "../a", "$SYS/a", "{origin}"})
  void headerStaysBelowThePrefix(String name) {
    assertThat(topic("fleet/{origin}/{name}", name)).isEqualTo("fleet/Köln/" + name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a/#", "a+", "a\uFFFF", "a\uFDD0", "a\u0085"})
  void headerThatIsNoTopicGivesWayToTheTopicOfTheMessage(String name) {
    assertThat(topic("fleet/{name}", name)).isEqualTo("fleet/stock/eu");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{name}",
        "{origin}/a",
        "/{name}",
        "$SYS/a",
        "a/#",
        "a/{name}/{origin}",
        "a/b{name}",
        "a/{device}"
      })
  void templateThatAHeaderCouldEscapeOrABrokerRefuseIsInvalid(String template) {
    assertThat(MqttTemplate.parse(template)).isEmpty();
  }
}
