package dev.sorcha.peer.node;

import dev.sorcha.peer.api.service.admin.NetworkAdmin.NotPossibleException;
import dev.sorcha.peer.base.facts.InvitationStatus;
import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.base.facts.MemberRow;
import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.members.Roster;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Presents the roster of a private network to operators, and resolves the names that they type. */
record RosterView(String network, Roster roster) {

  /** As long as the short form of a peer ID. */
  private static final int INVITATION_ID_LENGTH = 10;

  /** Findings and the dashboard show at least this much of an ID. */
  private static final String ID_PREFIX = "[0-9a-f]{8,64}";

  /**
   * Returns each member under its newest key, followed by the replaced keys and by removed keys
   * whose admission this node does not know.
   */
  List<MemberRow> members() {
    Stream<Removal> formerKeys =
        roster.removals().stream()
            .filter(removal ->
                roster
                    .member(removal.peer())
                    .map(member ->
                        !member.key().equals(removal.peer()) && removal.successor().isPresent())
                    .orElse(true));
    return Stream.concat(roster.members().stream().map(this::row), formerKeys.map(this::row))
        .toList();
  }

  MemberRow row(Roster.Member member) {
    return new MemberRow(
        member.key(),
        new Member(network, member.name(), member.readOnly(), member.until(), member.isLeaf()),
        member.joined(),
        member.invitedBy(),
        member.removal().map(Removal::at),
        member.removal().map(Removal::reason).orElse(""),
        member.leaf());
  }

  private MemberRow row(Removal removal) {
    Optional<Roster.Member> member = roster.member(removal.peer());
    boolean readOnly = member.filter(Roster.Member::readOnly).isPresent();
    return new MemberRow(
        removal.peer(),
        new Member(
            network,
            removal.name(),
            readOnly,
            removal.at(),
            member.filter(Roster.Member::isLeaf).isPresent()),
        member.map(Roster.Member::joined).orElse(removal.at()),
        member.map(Roster.Member::invitedBy).orElse(""),
        Optional.of(removal.at()),
        removal.reason(),
        Optional.empty());
  }

  /** Returns the row of the member that this removal names. */
  MemberRow removed(Removal removal) {
    return roster.member(removal.peer()).map(this::row).orElseGet(() -> row(removal));
  }

  /** Completes the beginning of a member's ID. Anything else, such as a name, stays as it is. */
  String completeId(String who) throws NotPossibleException {
    if (!who.matches(ID_PREFIX) || !roster.named(who).isEmpty()) {
      return who;
    }
    List<String> ids =
        roster.members().stream()
            .filter(member -> member.keys().stream().anyMatch(key -> key.hex().startsWith(who)))
            .map(member -> member.key().hex())
            .toList();
    if (ids.size() > 1) {
      throw new NotPossibleException(
          "the IDs of %d members begin with %s: give more digits".formatted(ids.size(), who));
    }
    return ids.isEmpty() ? who : ids.getFirst();
  }

  List<InvitationStatus> invitations(Instant now) {
    return roster.invitations().stream().map(invitation -> statusOf(invitation, now)).toList();
  }

  static InvitationStatus statusOf(Roster.Invitation invitation, Instant now) {
    Claim.Invitation terms = invitation.terms();
    // Programs that know nothing of withdrawals see a withdrawn invitation as expired.
    Instant until =
        invitation
            .withdrawal()
            .map(Claim.Withdrawal::at)
            .filter(terms.until()::isAfter)
            .orElse(terms.until());
    return new InvitationStatus(
        terms.secretHash().substring(0, INVITATION_ID_LENGTH),
        terms.name(),
        terms.readOnly(),
        terms.created(),
        until,
        terms.by(),
        terms.uses(),
        invitation.usedBy(),
        state(invitation, now),
        terms.leaf());
  }

  private static InvitationStatus.State state(Roster.Invitation invitation, Instant now) {
    if (invitation.isOpen(now)) {
      return InvitationStatus.State.OPEN;
    }
    if (invitation.usedBy().size() >= invitation.terms().uses()) {
      return InvitationStatus.State.USED;
    }
    return invitation.withdrawal().isPresent()
        ? InvitationStatus.State.WITHDRAWN
        : InvitationStatus.State.EXPIRED;
  }
}
