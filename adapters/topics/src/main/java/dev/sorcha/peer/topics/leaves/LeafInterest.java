package dev.sorcha.peer.topics.leaves;

import dev.sorcha.peer.core.boundary.LeafQuery;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.topics.index.LeafRows;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides which items of the index concern a leaf in one request. Times are Unix milliseconds.
 *
 * @param marks how far it has read some patterns, in positions of the present index
 * @param addedAt dates the topics that were added after its admission, by the clock of this node
 * @param retention how long before its grant such a topic begins
 */
record LeafInterest(
    List<String> patterns,
    List<LeafQuery.Mark> marks,
    Function<String, Optional<Long>> addedAt,
    Optional<Duration> retention,
    SlowPeriods slowPeriods) {

  /** What a page does with an item. */
  enum Verdict {
    LIST,
    /** The leaf may have missed it, and is told that something was left out. */
    OMIT,
    /** The leaf has read it, or has no claim to it. */
    SKIP
  }

  /**
   * @param oldest the leaf does not want, or cannot recognise, what arrived before this time
   */
  Verdict judge(LeafRows.Item item, long oldest) {
    return switch (item) {
      case LeafRows.Unknown gap ->
          patterns.stream()
                  .anyMatch(it -> readThrough(it) < gap.position() && timeOf(gap) >= grantOf(it))
              ? Verdict.LIST
              : Verdict.SKIP;
      case LeafRows.Stored stored when predatesGrant(stored) ->
          timeOf(stored) < wantedFrom(stored.topic(), oldest) ? Verdict.SKIP : Verdict.LIST;
      case LeafRows.Pruned pruned when predatesGrant(pruned) -> Verdict.SKIP;
      case LeafRows.OfTopic _ -> timeOf(item) < oldest ? Verdict.OMIT : Verdict.LIST;
    };
  }

  boolean predatesGrant(LeafRows.OfTopic item) {
    return timeOf(item) < grantOf(item.topic());
  }

  private long timeOf(LeafRows.Item item) {
    return slowPeriods.timeOf(item);
  }

  /** When a topic or pattern was added; 0 if the leaf has always had it, or if that is unknown. */
  long grantOf(String topic) {
    return addedAt.apply(topic).orElse(0L);
  }

  private long wantedFrom(String topic, long oldest) {
    return Math.max(oldest, retention.map(it -> grantOf(topic) - it.toMillis()).orElse(0L));
  }

  /** The time before which a pattern has nothing that the leaf wants or must be warned of. */
  long startOf(String pattern, long oldest, long joinedAt) {
    return Math.min(wantedFrom(pattern, oldest), Math.max(joinedAt, grantOf(pattern)));
  }

  /** The position up to which the leaf has read all topics of a pattern; 0 if it has no mark. */
  long readThrough(String pattern) {
    return marksOf(pattern).mapToLong(it -> it.position().position()).max().orElse(0);
  }

  /** Whether the leaf has followed an item's topic without a break. */
  boolean isContinuous(LeafRows.Item item) {
    return item instanceof LeafRows.OfTopic it
        && marksOf(it.topic()).anyMatch(LeafQuery.Mark::isContinuous);
  }

  private Stream<LeafQuery.Mark> marksOf(String topic) {
    return marks.stream().filter(it -> TopicPatterns.matches(List.of(it.pattern()), topic));
  }

  /** The position of the next mark after a position, or else the end. */
  long nextMark(long after, long end) {
    return marks.stream()
        .mapToLong(it -> it.position().position())
        .filter(it -> it > after)
        .reduce(end, Math::min);
  }

  /** The patterns that the leaf has read at least up to a position. */
  List<String> readAt(long position) {
    return marks.stream()
        .filter(it -> it.position().position() >= position)
        .map(LeafQuery.Mark::pattern)
        .toList();
  }
}
