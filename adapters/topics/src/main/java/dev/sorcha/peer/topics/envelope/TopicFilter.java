package dev.sorcha.peer.topics.envelope;

import dev.sorcha.peer.core.model.TopicPatterns;
import java.util.List;
import java.util.stream.Stream;

/**
 * A selection of topics.
 *
 * @param patterns sorted; each is a name, a prefix such as {@code stock.*}, or {@code *}
 */
public record TopicFilter(List<String> patterns) {

  public static final int MAX_PATTERNS = TopicPatterns.MAX_PATTERNS;

  public static final TopicFilter ALL = new TopicFilter(List.of("*"));

  /**
   * @throws IllegalArgumentException with a message for the user
   */
  public TopicFilter {
    if (patterns.isEmpty() || patterns.size() > MAX_PATTERNS) {
      throw new IllegalArgumentException(
          "topics: %d (expected: 1 to %d)".formatted(patterns.size(), MAX_PATTERNS));
    }
    patterns.forEach(TopicPatterns::requirePattern);
    patterns = patterns.stream().distinct().sorted().toList();
  }

  /** Parses patterns that commas separate. */
  public static TopicFilter parse(String text) {
    return new TopicFilter(Stream.of(text.split(",", -1)).map(String::strip).toList());
  }

  /** Whether it selects a topic, or all the topics of another pattern. */
  public boolean matches(String topic) {
    return TopicPatterns.matches(patterns, topic);
  }

  @Override
  public String toString() {
    return String.join(",", patterns);
  }
}
