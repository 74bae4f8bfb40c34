package dev.sorcha.peer.core.boundary;

/**
 * A place in the log of a node. A rollback of its data folder uses positions again, so a position
 * counts only together with the run of the process that named it.
 *
 * @param run a random number that the node draws at each start; 0 in a migrated cursor
 */
public record LogPosition(long run, long position) {

  /** The position of a reader that has never read this log. */
  public static final LogPosition NONE = new LogPosition(0, 0);

  /** Returns another position of the same run. */
  public LogPosition at(long other) {
    return new LogPosition(run, other);
  }
}
