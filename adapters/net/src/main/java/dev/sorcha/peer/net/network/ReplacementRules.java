package dev.sorcha.peer.net.network;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.network.Issuer.RefusedException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides about invitations that give a member a new machine or key.
 *
 * <p>The old keys must be refused at once, but their successor is not known yet, and a removal
 * would end the member. They are therefore replaced by the hash of the invitation, as a placeholder
 * for which nobody has a key. That tells the other members not to take their cursors in the old
 * machine's log for cursors in the new one's.
 */
record ReplacementRules(Roster roster) {
  static PeerId placeholderOf(String secretHash) {
    return new PeerId(secretHash);
  }

  /** Refuses a member whose keys must not or cannot be replaced. */
  static void requireReplaceable(Roster.Member member, List<PeerId> issuers)
      throws RefusedException {
    if (member.isRemoved()) {
      throw new RefusedException("'" + member.name() + "' was removed: invite it as a new member");
    }
    if (issuers.stream().anyMatch(member.keys()::contains)) {
      throw new RefusedException(
          "'"
              + member.name()
              + "' has the authority's key: run 'sorcha-peer network take-over --key FILE' on"
              + " another member, and replace it there");
    }
  }

  /** The member that an invitation replaces; empty for an ordinary invitation. */
  Optional<Roster.Member> replacedWith(Roster.Invitation invitation) {
    return PeerId.named(invitation.terms().secretHash()).flatMap(roster::member);
  }

  /**
   * The keys that peers still accept. A thief may have changed the key, even on two authorities.
   */
  List<PeerId> keysInForce(Roster.Member member) {
    return realKeys(member).filter(key -> roster.removalOf(key).isEmpty()).toList();
  }

  private Stream<PeerId> realKeys(Roster.Member member) {
    return member.keys().stream().filter(key -> roster.invitation(key.hex()).isEmpty());
  }

  /**
   * The new key succeeds the member's latest, so that its messages win over those of all others.
   */
  Claim.Admission admission(
      Roster.Member member, PeerId key, Claim.Invitation terms, Instant now, String requestId)
      throws RefusedException {
    new KeyRules(roster).requireMember(member.id());
    if (roster.member(key).isPresent()) {
      throw new RefusedException(
          "this node's key belongs to a member: a replacement needs a new key");
    }
    return new Claim.Admission(
        key,
        member.id(),
        member.name(),
        member.readOnly(),
        member.joined(),
        member.invitedBy(),
        terms.secretHash(),
        realKeys(member).max(Comparator.comparingInt(roster::generationOf)),
        now,
        requestId,
        Optional.empty());
  }
}
