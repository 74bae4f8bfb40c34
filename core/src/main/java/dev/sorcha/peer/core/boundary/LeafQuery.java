package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.TopicPatterns;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a leaf adds to its request for a page.
 *
 * @param digest the {@linkplain TopicPatterns#digest digest} of the patterns for which its cursor
 *     holds
 * @param marks how far it has read some patterns, while it reads others from an earlier position
 * @param retention how long before its grant a new topic begins; empty for no further limit
 */
public record LeafQuery(int digest, List<Mark> marks, Optional<Duration> retention) {

  /**
   * This is enough for three complete changes of rights. A pattern without a mark is read again.
   */
  public static final int MAX_MARKS = 3 * TopicPatterns.MAX_PATTERNS;

  public LeafQuery {
    marks = List.copyOf(marks);
  }

  /**
   * The leaf has read the topics of a pattern up to a position.
   *
   * @param isContinuous whether it has had the pattern ever since, so that {@link
   *     LogQuery#isCursorRecent} applies to it
   */
  public record Mark(String pattern, LogPosition position, boolean isContinuous) {}
}
