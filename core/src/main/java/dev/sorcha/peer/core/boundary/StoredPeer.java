package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transport;
import java.time.Instant;
import java.util.Optional;

/**
 * A row of the peer table as stored on disk. Only peers with an address are stored.
 *
 * @param info the peer's ID and address
 * @param standing the part of the table
 * @param firstHand whether the peer itself gave the address, on a connection that proves its key;
 *     for a departed peer, whether it said goodbye
 * @param source net group of the peer that reported it first: each group may fill only a limited
 *     part of the table
 * @param firstSeen when it was first reported
 * @param lastSeen the last contact of any kind
 * @param reachedAt when it last answered at its announced address
 * @param failures failed checks in a row
 * @param bootstrap whether it answered at a configured bootstrap address
 * @param anchor 1 to 4 for the longest-lived outbound links, which are dialled first after a
 *     restart; otherwise 0
 * @param nextTry when a departed peer is tried again
 * @param transport the transport that last worked
 */
public record StoredPeer(
    PeerInfo info,
    Standing standing,
    boolean firstHand,
    String source,
    Instant firstSeen,
    Optional<Instant> lastSeen,
    Optional<Instant> reachedAt,
    int failures,
    boolean bootstrap,
    int anchor,
    Optional<Instant> nextTry,
    Optional<Transport> transport) {

  /** Parts of the table. */
  public enum Standing {
    /** Known by hearsay or by its own claim: this node has not reached it. */
    NEW,
    /** Reached by this node at its announced address. */
    TRIED,
    /** Removed after too many failures, and retried for 30 days. */
    DEPARTED
  }

  /** A peer whose transport is unknown. */
  public StoredPeer(
      PeerInfo info,
      Standing standing,
      boolean firstHand,
      String source,
      Instant firstSeen,
      Optional<Instant> lastSeen,
      Optional<Instant> reachedAt,
      int failures,
      boolean bootstrap,
      int anchor,
      Optional<Instant> nextTry) {
    this(
        info,
        standing,
        firstHand,
        source,
        firstSeen,
        lastSeen,
        reachedAt,
        failures,
        bootstrap,
        anchor,
        nextTry,
        Optional.empty());
  }

  public StoredPeer {
    if (!info.hasAddress()) {
      throw new IllegalArgumentException("info: " + info + " (expected: one with an address)");
    }
  }
}
