package dev.sorcha.peer.node.config;

import java.time.Duration;
import java.util.List;

/**
 * The settings of topics. Both durations are measured in uptime.
 *
 * @param maxWait the longest time for which a message waits for its predecessors
 * @param retryWindow the shortest time for which the node remembers an idempotency key
 * @param priority the patterns of the topics that overtake backlogs
 */
public record TopicSettings(Duration maxWait, Duration retryWindow, List<String> priority) {
  public static final TopicSettings DEFAULT =
      new TopicSettings(Duration.ofDays(1), Duration.ofMinutes(10));

  public TopicSettings {
    priority = List.copyOf(priority);
  }

  /** Settings without priority topics. */
  public TopicSettings(Duration maxWait, Duration retryWindow) {
    this(maxWait, retryWindow, List.of());
  }
}
