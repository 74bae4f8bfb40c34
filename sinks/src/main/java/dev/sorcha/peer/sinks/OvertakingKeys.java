package dev.sorcha.peer.sinks;

import dev.sorcha.peer.sinks.packets.MqttArrival;
import java.util.HashSet;
import java.util.Set;

/**
 * Notices when a route may have replaced a value with an older one. MQTT orders only messages of
 * the same QoS (section 4.6), so one with QoS 0 can overtake those that wait in the broker's queue.
 * Only the broker's retained message then tells which was the last.
 */
final class OvertakingKeys {

  /** These take about 12 MB. Beyond them, any message with QoS 1 raises a doubt. */
  private static final int MAX_KEYS = 250_000;

  /** The hash codes of the topics that have come with QoS 0. A collision costs only a request. */
  private final Set<Integer> topics = new HashSet<>();

  private boolean isInDoubt;

  void onArrival(MqttArrival message) {
    boolean isFull = topics.size() >= MAX_KEYS;
    if (message.isRetained() && message.needsAcknowledgement()) {
      isInDoubt |= isFull || topics.contains(message.topic().hashCode());
    } else if (message.isRetained() && !isFull) {
      topics.add(message.topic().hashCode());
    }
  }

  /** Whether the route must ask for the retained messages again. */
  boolean isInDoubt() {
    return isInDoubt;
  }

  /** The answers are newer than all that has arrived, and are judged in their turn. */
  void onAsked() {
    topics.clear();
    isInDoubt = false;
  }
}
