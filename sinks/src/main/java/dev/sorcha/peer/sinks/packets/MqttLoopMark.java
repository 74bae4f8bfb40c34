package dev.sorcha.peer.sinks.packets;

import java.util.Map;

/**
 * The user property by which a route recognises a message that any bridge has written. It is bound
 * to the topic and the payload, so a device's reply does not inherit it by copying the properties.
 */
public final class MqttLoopMark {

  public static final String NAME = "sorcha-mark";

  /** A further property, by which an {@link MqttMirror} recognises its own retained messages. */
  public static final String OWNER = "sorcha-retained-by";

  private MqttLoopMark() {}

  /** Whether the bridge reads the user property with this name. */
  static boolean reads(String name) {
    return name.equals(NAME) || name.equals(OWNER);
  }

  /** Returns the topic's length and a checksum. RabbitMQ turns dots into slashes, so this does. */
  public static String of(String topic, byte[] payload) {
    return "%s-%08x"
        .formatted(topic.length(), MqttArrival.checksum(topic.replace('.', '/'), payload));
  }

  /**
   * Whether a bridge has written this payload in this topic, to which a broker may add a prefix.
   */
  static boolean isEcho(String topic, byte[] payload, Map<String, String> properties) {
    String mark = properties.get(NAME);
    if (mark == null || !mark.matches("[0-9]{1,5}-.*")) {
      return false;
    }
    int start = topic.length() - Integer.parseInt(mark, 0, mark.indexOf('-'), 10);
    return start >= 0 && mark.equals(of(topic.substring(start), payload));
  }
}
