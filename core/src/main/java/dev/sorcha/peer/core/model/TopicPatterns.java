package dev.sorcha.peer.core.model;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The syntax and meaning of topics and their patterns. A pattern is a name, a prefix such as {@code
 * stock.*}, or {@code *}. The checks throw an {@link IllegalArgumentException} for the user.
 */
public final class TopicPatterns {
  public static final int MAX_TOPIC_LENGTH = 128;
  public static final int MAX_PATTERNS = 32;

  private static final int MAX_SHOWN = 40;

  private TopicPatterns() {}

  public static String requireTopic(String topic) {
    if (topic.length() > MAX_TOPIC_LENGTH || !isWordsWithDots(topic)) {
      throw new IllegalArgumentException(
          "topic: '%s' (expected: up to %d ASCII letters, digits, '_' and '-', with single dots between words)"
              .formatted(shown(topic), MAX_TOPIC_LENGTH));
    }
    return topic;
  }

  /** A regular expression would allocate 500 bytes, several times for each envelope. */
  private static boolean isWordsWithDots(String text) {
    char previous = '.';
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      boolean isInWord =
          (next < 128 && Character.isLetterOrDigit(next)) || next == '_' || next == '-';
      if (!isInWord && (next != '.' || previous == '.')) {
        return false;
      }
      previous = next;
    }
    return previous != '.';
  }

  public static void requirePattern(String pattern) {
    if (pattern.equals("*")) {
      return;
    }
    String name = pattern.endsWith(".*") ? pattern.substring(0, pattern.length() - 2) : pattern;
    if (name.contains("*")) {
      throw new IllegalArgumentException(
          "topics: '*' must stand alone or follow the last dot, as in stock.*");
    }
    requireTopic(name);
  }

  /** Whether one of the patterns selects a topic, or all the topics of another pattern. */
  public static boolean matches(List<String> patterns, String topic) {
    for (String pattern : patterns) {
      if (pattern.endsWith("*")
          ? topic.regionMatches(0, pattern, 0, pattern.length() - 1)
          : topic.equals(pattern)) {
        return true;
      }
    }
    return false;
  }

  /** Whether the patterns select every topic of the others. */
  public static boolean matchesAll(List<String> patterns, List<String> others) {
    return others.stream().allMatch(it -> matches(patterns, it));
  }

  /** A short name for a sorted list of patterns, by which a hub and a leaf compare theirs. */
  public static int digest(List<String> patterns) {
    TxId hash = TxId.hash(String.join(",", patterns).getBytes(StandardCharsets.UTF_8));
    return Integer.parseUnsignedInt(hash.hex(), 0, 2 * Integer.BYTES, 16);
  }

  /** Whether two patterns have a topic in common. One of them then includes the other. */
  public static boolean overlap(String one, String other) {
    return matches(List.of(one), other) || matches(List.of(other), one);
  }

  /** Makes a refused name fit for an error message. */
  public static String shown(String text) {
    String start = text.length() > MAX_SHOWN ? text.substring(0, MAX_SHOWN) + "..." : text;
    return start.replaceAll("[\\p{Cc}\\p{Cf}\\p{Cs}]", "?");
  }
}
