package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.TopicPatterns;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What a leaf has read at one hub, by pattern.
 *
 * @param patterns those for which its cursor at that hub holds
 * @param completeAt when it last had everything in them from that hub while the hub was up to date;
 *     none if never
 * @param earlier what it had read at earlier changes of its rights, oldest first
 * @param isRewound whether the cursor went back for a wider right, and has not reached the end
 *     since
 */
public record HubReading(
    List<String> patterns, OptionalInstant completeAt, List<Earlier> earlier, boolean isRewound) {

  public HubReading {
    patterns = List.copyOf(patterns);
    earlier = List.copyOf(earlier);
  }

  /** The position and the time of completeness of one pattern. */
  public record Earlier(LeafQuery.Mark mark, OptionalInstant completeAt) {
    private boolean isWithin(List<String> patterns) {
      return TopicPatterns.matches(patterns, mark.pattern());
    }

    private Earlier interrupted() {
      return new Earlier(new LeafQuery.Mark(mark.pattern(), mark.position(), false), completeAt);
    }
  }

  public static HubReading of(List<String> patterns) {
    return new HubReading(patterns, OptionalInstant.NONE, List.of(), false);
  }

  /** Whether the cursor has passed over some topic of these patterns. */
  public boolean needsRewindFor(List<String> next) {
    return !TopicPatterns.matchesAll(patterns, next);
  }

  /** The hub applies other patterns from this cursor on. */
  public HubReading changedTo(List<String> next, LogPosition cursor) {
    List<Earlier> all = new ArrayList<>(earlier);
    if (cursor.run() != 0) {
      patterns.forEach(
          it -> all.add(new Earlier(new LeafQuery.Mark(it, cursor, !isRewound), completeAt)));
    }
    all.replaceAll(it -> it.isWithin(next) ? it : it.interrupted());
    boolean rewinds = needsRewindFor(next);
    return new HubReading(
        next,
        rewinds ? OptionalInstant.NONE : completeAt,
        all.subList(Math.max(0, all.size() - LeafQuery.MAX_MARKS), all.size()),
        isRewound || rewinds);
  }

  /** The positions that may lie ahead of the cursor. */
  public List<LeafQuery.Mark> marksAhead() {
    return earlier.stream()
        .map(Earlier::mark)
        .filter(mark ->
            isRewound
                && patterns.stream().anyMatch(it -> TopicPatterns.overlap(it, mark.pattern())))
        .toList();
  }

  /**
   * The cursor has reached the end, so only withdrawn patterns keep a position of their own.
   *
   * @param upToDateAt when the read began, if the hub was up to date
   */
  public HubReading finished(Optional<Instant> upToDateAt) {
    return new HubReading(
        patterns,
        upToDateAt.map(OptionalInstant::of).orElse(completeAt),
        earlier.stream().filter(it -> !it.isWithin(patterns)).toList(),
        false);
  }

  /** Whether the leaf had everything in a pattern at some moment after a time. */
  public boolean wasCompleteAfter(Instant time, String pattern) {
    return (completeAt.isAfter(time) && TopicPatterns.matches(patterns, pattern))
        || earlier.stream()
            .anyMatch(it ->
                it.completeAt().isAfter(time)
                    && TopicPatterns.matches(List.of(it.mark().pattern()), pattern));
  }

  /** Returns the same positions with corrected times. */
  public HubReading withTimes(UnaryOperator<OptionalInstant> correction) {
    return new HubReading(
        patterns,
        correction.apply(completeAt),
        earlier.stream()
            .map(it -> new Earlier(it.mark(), correction.apply(it.completeAt())))
            .toList(),
        isRewound);
  }
}
