package dev.sorcha.peer.base.facts;

/**
 * The messages of all topics since the node started.
 *
 * @param published those accepted from this node's applications, without recognised retries
 * @param next those of any origin that were indexed in order
 * @param late those indexed after newer ones of their origin
 * @param reused those indexed with numbers that their origin had used before
 * @param gaps the ranges of messages for which the node has stopped waiting
 * @param invalidEnvelopes the transactions that began like an envelope but were none
 */
public record MessageCounts(
    long published, long next, long late, long reused, long gaps, long invalidEnvelopes) {

  public static final MessageCounts NONE = new MessageCounts(0, 0, 0, 0, 0, 0);
}
