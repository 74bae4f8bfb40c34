package dev.sorcha.peer.node.lifetime;

/** Why a reader may miss a transaction, or get it twice. Each is a fact about that transaction. */
enum Cause {
  /** The reader's own node pruned it, or a later one, while the reader was away. */
  PRUNED_BEFORE_READING,
  /** A fault destroyed it on the reader's own node. */
  DESTROYED_BEFORE_READING,
  /** Other nodes pruned it before the reader's node could fetch it. */
  PRUNED_BEFORE_FETCHING,
  /** Faults destroyed every copy before the reader's node could fetch it. */
  DESTROYED_BEFORE_FETCHING,
  /** Only nodes without a link to the reader's node have it. */
  NO_LINK_TO_A_HOLDER,
  /**
   * A neighbour had it. But the node has stored half its memory of IDs since, a clock was wrong, or
   * that copy was restored or repaired.
   */
  PASSED_OVER,
  /** It predates a hub, and only the leaf that published it has it, after a member passed it. */
  PASSED_BEFORE_A_NEW_HUB,
  /** It is not lost, but waits at a leaf's hub; see {@link MessageExcuse#AWAITS_A_LOST_ORIGIN}. */
  AWAITS_A_LOST_ORIGIN,
  /** Only the leaf that published it still has it, and has not got the right to do so back. */
  RIGHT_TO_PUBLISH_WITHDRAWN,
  /** Only the leaf that published it has ever had it, and its hubs refused it five times. */
  DEAD_LETTER,
  REPEATED_AFTER_DESTRUCTION,
  REPEATED_AFTER_FORGETTING
}
