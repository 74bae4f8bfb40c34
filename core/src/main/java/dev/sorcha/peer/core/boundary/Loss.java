package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerId;

/**
 * A gap of a node: transactions in a neighbour's log that it could not get, or may not have got.
 * The node passes it on to those that read its own log.
 *
 * @param id a random number that stays the same when the loss is passed on
 * @param source the node whose log has or had the transactions
 * @param through the last position concerned in that log
 * @param count the number of transactions that are certainly missing; 0 if the loss is only
 *     possible
 * @param position the loss lies before this position in the log of the node that names it
 */
public record Loss(long id, PeerId source, LogPosition through, long count, long position) {

  /** The number of losses that a node remembers, and that one frame may name. */
  public static final int MAX = 64;

  /** Returns the same loss before another position. */
  public Loss at(long other) {
    return new Loss(id, source, through, count, other);
  }
}
