package dev.sorcha.peer.topics.index;

/**
 * The selected messages after a cursor.
 *
 * @param total the messages at the reader's first count, plus the selected ones that came since
 * @param needsFrom the lowest sequence of the log that they need; the largest number for none
 * @param prunedThrough the last of them that was pruned; at most the cursor if none was
 * @param firstSequence that of the first of them; the largest number for none. Unlike {@code
 *     needsFrom}, it does not allow for envelopes that were waiting then, in any topic
 */
public record TopicBacklog(
    long messages, long total, long needsFrom, long prunedThrough, long firstSequence) {
  public static final TopicBacklog NONE = new TopicBacklog(0, 0, Long.MAX_VALUE, 0, Long.MAX_VALUE);
}
