package dev.sorcha.peer.base.facts;

import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.Optional;

/**
 * A member in the register of a private network.
 *
 * @param invitedBy person or command that invited the member
 * @param removed time of the removal, if the member was removed
 * @param reason reason of the removal, or empty
 * @param leaf its rights, if it is a leaf
 */
public record MemberRow(
    PeerId id,
    Member member,
    Instant joined,
    String invitedBy,
    Optional<Instant> removed,
    String reason,
    Optional<LeafRights> leaf) {}
