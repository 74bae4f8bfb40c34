package dev.sorcha.peer.node.lifetime;

/** Why one reader may lack one message, or get it late or twice. */
enum MessageExcuse {
  /** The reader's node had the envelope, and pruned it before the reader got there. */
  PRUNED_HERE,
  /** A fault took that node's copy before the reader got there. */
  DESTROYED_HERE,
  /** The envelope never reached the node's log. {@link Audit} demands the cause of that. */
  NEVER_STORED_HERE,

  /** A neighbour had passed the envelope and lost it or given it up, and no other one had it. */
  LOST_AT_THE_NEIGHBOURS,
  /** The stream is the node's own or a removed member's, and no neighbour had the envelope. */
  NO_ORIGIN_TO_ASK,
  /** It waits for an earlier one until an operator removes its origin, which is lost for good. */
  AWAITS_A_LOST_ORIGIN,
  /** It waits for an earlier one, and the neighbour that had passed both has lost that index. */
  AWAITS_A_WITNESS,
  /** It waits at a leaf for an earlier one, which that leaf may no longer receive. */
  RIGHT_TO_RECEIVE_WITHDRAWN,
  /** Its origin is gone, and a restore has taken the last record of its admission. */
  ADMISSION_LOST,

  /** The envelope was older than anything that the node asks its neighbours for. */
  TOO_OLD_TO_ASK_FOR,
  /** Only a leaf had the envelope, and it had lost the right to publish it. */
  RIGHT_TO_PUBLISH_WITHDRAWN,
  /** The wait of an open network was over. */
  TIMED_OUT,
  /** A successor was waiting when an import ended, and the node had no link. */
  IMPORTED_WITHOUT_A_LINK,
  /** A new index began the stream with the oldest envelope that the log had. */
  BEFORE_A_NEW_INDEX,
  /** See {@link Leniency#LATE_MESSAGES}. */
  UNEXPLAINED,
  /** After a fault at the origin, the stream continued on a branch without the envelope. */
  FORKED,

  /** The node's index was deleted, damaged or set back, and so began again. */
  REPEATED_BY_A_NEW_INDEX,
  /** A crash came before the index had saved the envelope's position. */
  REPEATED_AFTER_A_CRASH,
  /** The node's log has the envelope twice. {@link Ledger} demands the cause of that. */
  REPEATED_IN_THE_LOG
}
