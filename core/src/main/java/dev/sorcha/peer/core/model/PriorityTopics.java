package dev.sorcha.peer.core.model;

import java.util.List;

/**
 * The topics whose small envelopes this node sends ahead of its backlog.
 *
 * @param patterns see {@link TopicPatterns}; empty if no topic has priority
 */
public record PriorityTopics(List<String> patterns) {
  /** The largest envelope that has priority. It takes two seconds at 64 kbit/s. */
  public static final int MAX_ENVELOPE_BYTES = 16 << 10;

  public static final PriorityTopics NONE = new PriorityTopics(List.of());

  public PriorityTopics {
    patterns = List.copyOf(patterns);
    patterns.forEach(TopicPatterns::requirePattern);
  }

  public boolean isEmpty() {
    return patterns.isEmpty();
  }

  public boolean matches(String topic) {
    return TopicPatterns.matches(patterns, topic);
  }
}
