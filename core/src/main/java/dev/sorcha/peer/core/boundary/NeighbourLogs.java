package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;

/** The reader of the neighbours' logs, as reconciliation sees it. */
public interface NeighbourLogs {

  /** Whether a round with this peer must wait, because it would fetch a backlog out of order. */
  boolean isBusyWith(PeerId peer, Instant now);

  /**
   * Whether what a peer names is left to the read that follows the round. After a long backlog,
   * gossip would fetch many bodies that the store then drops as duplicates.
   */
  boolean leavesClaimsToRead(PeerId peer, Instant now);

  /** Plans a read, because a peer's log has something that this node may lack. */
  void plan(PeerId peer, Instant now);

  /**
   * A round has ended, so the cursor can move at little cost.
   *
   * @param round its number if this node has all that the peer compared; otherwise 0
   */
  void onRoundEnded(PeerId peer, long round, Instant now);

  /** This node's log has records that no round will make the peer read. */
  void onUncomparedRecords(PeerId peer, Effects out);
}
