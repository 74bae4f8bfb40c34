package dev.sorcha.peer.core.history.reading;

import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.PeerId;
import java.util.Optional;

/**
 * Notes that a read has left a backlog behind, although it has not reached the end of its log. It
 * may wait there for a large body while new transactions displace what this node remembers.
 */
final class FurthestRead {

  /** The time of the newest complete page of any log. */
  private OptionalInstant reachedAt = OptionalInstant.NONE;

  private Optional<PeerId> reachedIn = Optional.empty();
  private Optional<PeerId> log = Optional.empty();
  private OptionalInstant completeUntil = OptionalInstant.NONE;

  /** If the first read to reach a time lacks nothing there, gossip has brought those records. */
  void onComplete(PeerId from, ReadPage page, LogMemory memory) {
    OptionalInstant at = OptionalInstant.of(page.oldAt());
    // A log gives the age zero to a record whose time it cannot read.
    if (!at.isAfter(reachedAt) || !at.isBefore(page.arrivedAt())) {
      return;
    }
    reachedAt = at;
    reachedIn = Optional.of(from);
    if (!page.lackedSome() && memory.horizon().filter(it -> at.isBefore(it.stored())).isEmpty()) {
      log = Optional.of(from);
      completeUntil = at;
    }
  }

  /** Whether the read of another log has come to a later time than this page. */
  boolean isAheadOf(PeerId peer, ReadPage page) {
    return reachedAt.isAfter(page.oldAt()) && !reachedIn.equals(Optional.of(peer));
  }

  /**
   * Until when this node has all that another neighbour had. It says nothing about the log itself,
   * whose later records may be old transactions.
   */
  OptionalInstant completeUntilWithout(PeerId peer) {
    return log.equals(Optional.of(peer)) ? OptionalInstant.NONE : completeUntil;
  }
}
