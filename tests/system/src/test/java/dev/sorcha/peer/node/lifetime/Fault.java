package dev.sorcha.peer.node.lifetime;

/** The kinds of trouble in a node's life. A seed enables about half of them. */
enum Fault {
  RESTART,
  KILL,
  /** A kill that also takes a part of the writes, commits and names that were not flushed. */
  POWER_CUT,
  /** A power cut at the beginning of the next fsync of the log, or of the one after a rename. */
  POWER_CUT_IN_FSYNC,
  PARTITION,
  /** A node is off for longer than the TTL, and often until the others have forgotten its IDs. */
  LONG_ABSENCE,
  LOW_DISK,
  /** The fsyncs of the log fail for a while. */
  IO_ERROR,
  /** A bit flips, or a block turns into zeros, in a segment. The node may be running. */
  SEGMENT_CORRUPTED,
  /** A segment is cut, deleted or swapped with another one. */
  SEGMENT_LOST,
  /** The disk fails to read a block of a segment, or to write a part of that block. */
  UNREADABLE_BLOCK,
  LARGE_FILE_DAMAGED,
  /** The database, its write-ahead log or a mark is corrupted, cut or deleted. */
  DATABASE_DAMAGED,
  /** A node loses its disk and is restored from its latest backup, perhaps not the first time. */
  RESTORE,
  /** A machine returns to a snapshot with its applications, and nothing tells the node. */
  ROLLBACK,
  /** A branch can from now on reach only the other hub. */
  HUB_CHANGE,
  IMPORT,
  RESUBMISSION,
  LATE_JOINER,
  /** A node starts with a wall clock that is wrong by up to a day. */
  WRONG_CLOCK,
  /**
   * Traffic does not slow down for a node that is behind, so peers may prune what it lacks within
   * the TTL.
   */
  OVERRUN;

  /** Whether a {@link Mode#MILD} life can have it. */
  boolean isMild() {
    return switch (this) {
      case RESTART,
          KILL,
          POWER_CUT,
          POWER_CUT_IN_FSYNC,
          PARTITION,
          LONG_ABSENCE,
          LOW_DISK,
          HUB_CHANGE,
          LATE_JOINER,
          OVERRUN ->
          true;
      case IO_ERROR,
          SEGMENT_CORRUPTED,
          SEGMENT_LOST,
          UNREADABLE_BLOCK,
          LARGE_FILE_DAMAGED,
          DATABASE_DAMAGED,
          RESTORE,
          ROLLBACK,
          IMPORT,
          RESUBMISSION,
          WRONG_CLOCK ->
          false;
    };
  }
}
