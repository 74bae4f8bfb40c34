package dev.sorcha.peer.topics.leaves;

import dev.sorcha.peer.core.model.TopicPatterns;
import java.util.List;

/**
 * A leaf's acknowledged progress in terms of the log, which outlasts the index: whoever has read
 * these patterns up to the position has been told of everything in them up to the sequence.
 *
 * @param waivedNotice the position up to which the notices of a later rebuild do not concern such a
 *     reader; 0 for none
 */
public record LeafProgress(List<String> patterns, long position, long sequence, long waivedNotice) {

  public LeafProgress {
    patterns = List.copyOf(patterns);
  }

  /** The notices of a new index up to this one stand for pruning up to a sequence. */
  LeafProgress afterRebuild(long notice, long prunedThrough) {
    return new LeafProgress(
        patterns, position, sequence, sequence >= prunedThrough ? notice : waivedNotice);
  }

  /** Whether this holds for a request. A restored leaf asks from an earlier cursor. */
  boolean holdsFor(List<String> asked, long cursor) {
    return cursor >= position && TopicPatterns.matchesAll(patterns, asked);
  }

  /**
   * Whether the saved progress no longer applies, or is nearer to what is pruned than to this one.
   */
  boolean outdates(LeafProgress saved, long prunedThrough) {
    return sequence < saved.sequence
        || !patterns.equals(saved.patterns)
        || (sequence >= prunedThrough
            && sequence - saved.sequence > saved.sequence - prunedThrough);
  }
}
