package dev.sorcha.peer.api.auth;

import dev.sorcha.peer.topics.envelope.TopicFilter;
import java.util.List;

/**
 * A right for some topics only, such as {@code publish:orders} or {@code read:stock.*}.
 *
 * @param right {@link Right#SUBMIT} to publish, or {@link Right#READ}
 */
public record TopicRight(Right right, TopicFilter topics) {

  private static final String PUBLISH = "publish:";
  private static final String READ = "read:";

  /**
   * @throws IllegalArgumentException with the expected words
   */
  static TopicRight parse(String word) {
    if (!word.startsWith(PUBLISH) && !word.startsWith(READ)) {
      throw new IllegalArgumentException(
          "rights (expected: one or more of"
              + " read,submit,validate,operate,publish:TOPIC,read:TOPIC,subscriber:NAME)");
    }
    try {
      return new TopicRight(
          word.startsWith(READ) ? Right.READ : Right.SUBMIT,
          new TopicFilter(List.of(word.substring(word.indexOf(':') + 1))));
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException("rights: " + invalid.getMessage(), invalid);
    }
  }

  String word() {
    return (right == Right.READ ? READ : PUBLISH) + topics;
  }
}
