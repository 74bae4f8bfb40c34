package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The transactions of this node, in order of arrival. Positions count up from the node's start; old
 * transactions drop out at the beginning.
 */
public interface Held {

  /** The oldest known position. */
  long first();

  /**
   * The oldest position from which on transactions are offered to peers. Older ones are compared,
   * so that peers that have them see no difference, but not named.
   */
  default long offeredFrom() {
    return first();
  }

  /**
   * The time since which this node recognises every transaction that it received, with a reserve
   * for those that it is about to forget; empty if it is far from forgetting any.
   */
  default Optional<Instant> remembersSince() {
    return Optional.empty();
  }

  /** A time at or before the arrival of all known transactions. */
  Instant earliestArrival();

  /** The first position whose transaction may have arrived at this time or later. */
  default long firstSince(Instant time) {
    return first();
  }

  /** The position of a transaction; -1 if it is unknown. */
  long positionOf(TxId id);

  /** Some of the transactions that arrived since {@link #remembersSince}, evenly spread. */
  default List<TxId> remembered(int limit) {
    return List.of();
  }

  /** The position of the next transaction. */
  long end();

  /**
   * The transaction at this position.
   *
   * @param position {@link #first} (inclusive) to {@link #end} (exclusive)
   * @return empty if its body cannot be served
   */
  Optional<Announcement> at(long position);

  /** Whether a verified copy is on this node's disk. */
  boolean holds(TxId id);
}
