package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.Optional;

/**
 * A banned peer: the node accepts nothing from it and sends nothing to it.
 *
 * @param address the last known address, dialled when the ban is lifted
 * @param reason text for people, at most {@value #MAX_REASON} characters
 * @param until end of the ban; empty if it is permanent
 * @param number counts the successive bans for protocol violations, from 1; 0 for an operator's ban
 * @param range the net group from which the peer came. A first violation of a new peer from there
 *     counts like the last one of this peer. Empty for bans by operators and in private networks
 */
public record Ban(
    PeerId peer,
    Optional<PeerAddress> address,
    String reason,
    Instant since,
    Optional<Instant> until,
    int number,
    Optional<NetGroup> range) {

  /** Limit for the characters of a reason. A guess. */
  public static final int MAX_REASON = 200;

  public Ban {
    if (reason.length() > MAX_REASON) {
      throw new IllegalArgumentException(
          "reason: " + reason.length() + " characters (expected: <= " + MAX_REASON + ")");
    }
  }

  /** A ban by an operator. */
  public static Ban byOperator(
      PeerId peer,
      Optional<PeerAddress> address,
      String reason,
      Instant since,
      Optional<Instant> until) {
    return new Ban(peer, address, reason, since, until, 0, Optional.empty());
  }

  /** Whether an operator banned the peer; other bans punish protocol violations. */
  public boolean isByOperator() {
    return number == 0;
  }

  /** Whether the ban is over. */
  public boolean isOver(Instant now) {
    return until.isPresent() && !now.isBefore(until.get());
  }
}
