package dev.sorcha.peer.net.network;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * How this node stands in its private network.
 *
 * @param authority the present key of the node that acts as the authority
 * @param addresses where members look for that node; they may be empty on the node itself
 * @param issues whether this node invites, admits and removes members when it has the key
 * @param authorityRemoved whether the authority was removed, so that a member must take over
 * @param authorityUnreachableSince when the present series of failed checks began
 * @param authorityProblem why the last check failed, or empty
 * @param renewalProblem why the last renewal of this node's certificate failed, or empty
 */
public record MemberStatus(
    PeerId authority,
    List<PeerAddress> addresses,
    boolean issues,
    boolean authorityRemoved,
    Optional<Instant> authorityUnreachableSince,
    String authorityProblem,
    Instant rootUntil,
    Instant certificateUntil,
    String renewalProblem) {

  public MemberStatus {
    addresses = List.copyOf(addresses);
  }
}
