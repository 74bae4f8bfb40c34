package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.List;

/** The outbox's view of the peers. */
public interface PeerSnapshot {

  /** Peers that can be reached now. */
  List<PeerId> reachable();

  /** Full members without a link to this node, which a relay reaches at present. */
  List<PeerId> behindRelays();

  /**
   * Whether a peer's copy counts towards custody. That of a read-only peer does not: the network
   * refuses transactions from there, so the copy cannot replace this node's. It counts if all known
   * peers are read-only, because there is no better one. That of a leaf never counts.
   */
  boolean countsForCustody(PeerId peer);

  /**
   * Number of known peers whose copies count, without those known only by hearsay that did not
   * answer: false claims about peers must not prevent custody. Live members behind a relay count.
   */
  int peers();

  /** Whether a peer is one of them. */
  boolean isCounted(PeerId peer);

  /** Number of their net groups, counted up to 2. */
  int groups();

  /** Whether a peer is reachable and acknowledges a copy each time it is asked. */
  boolean acknowledges(PeerId peer);

  /** Whether a member was removed from the network, so that its copies no longer count. */
  boolean isRemoved(PeerId peer);

  /** False while a linked peer says that it cannot store. It then counts like an absent one. */
  default boolean canStore(PeerId peer) {
    return true;
  }

  /** Whether this node is a leaf, so that its peers are its hubs. */
  default boolean areHubs() {
    return false;
  }

  /** Whether all other members are leaves, so that no peer could hold a copy. */
  default boolean isSoleHub() {
    return false;
  }

  /** The net group of a reachable peer. */
  NetGroup groupOf(PeerId peer);

  /** Whether any message arrived from a peer since then: a silent peer has not refused. */
  boolean heardSince(PeerId peer, Instant since);
}
