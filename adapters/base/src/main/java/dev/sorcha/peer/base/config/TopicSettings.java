package dev.sorcha.peer.base.config;

import java.time.Duration;
import java.util.List;

/**
 * The settings of topics. The first two durations are measured in uptime.
 *
 * @param maxWait the longest time for which a message waits for its predecessors
 * @param retryWindow the shortest time for which the node remembers an idempotency key
 * @param priority the patterns of the topics that overtake backlogs
 * @param values the patterns of the topics whose tables of values the node keeps
 * @param valuesRepeat how often it repeats the snapshots of its own tables
 */
public record TopicSettings(
    Duration maxWait,
    Duration retryWindow,
    List<String> priority,
    List<String> values,
    RepeatInterval valuesRepeat) {
  public static final TopicSettings DEFAULT =
      new TopicSettings(Duration.ofDays(1), Duration.ofMinutes(10));

  public TopicSettings {
    priority = List.copyOf(priority);
    values = List.copyOf(values);
  }

  /** Settings without tables of values. */
  public TopicSettings(Duration maxWait, Duration retryWindow, List<String> priority) {
    this(maxWait, retryWindow, priority, List.of(), RepeatInterval.AUTO);
  }

  /** Settings without priority topics. */
  public TopicSettings(Duration maxWait, Duration retryWindow) {
    this(maxWait, retryWindow, List.of());
  }

  /** The same settings, with the tables of values of these topics. */
  public TopicSettings withValues(List<String> patterns) {
    return new TopicSettings(maxWait, retryWindow, priority, patterns, valuesRepeat);
  }
}
