package dev.sorcha.peer.node.embed;

/**
 * A place in the node's order where transactions are missing, or may be.
 *
 * @param after the last sequence before the gap
 * @param through the last sequence of the gap, and the cursor with which to continue
 * @param cause {@code pruned}, {@code damaged} or {@code lost} if transactions are missing; {@code
 *     restored}, {@code absent} or {@code too_large} if they may be. Later versions may add causes
 */
public record Gap(long after, long through, String cause) {

  static Gap of(dev.sorcha.peer.node.facts.Gap gap) {
    return new Gap(gap.after(), gap.through(), gap.cause().word());
  }
}
