package dev.sorcha.peer.net.network;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.RightsEdit;
import dev.sorcha.peer.net.network.Issuer.RefusedException;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** Decides who may become a leaf, and with which rights. */
record LeafRules(Roster roster) {
  /**
   * Present and former patterns together. They fit into a statement beside the longest admission.
   */
  static final int MAX_CHARACTERS = 4_000;

  private static final int ID_DIGITS = 16;

  /** The rights of the leaf with this name. */
  static LeafRights forName(LeafRights template, String name) throws RefusedException {
    try {
      return requireFitting(template.forName(name), name);
    } catch (IllegalArgumentException invalid) {
      throw new RefusedException(String.valueOf(invalid.getMessage()));
    }
  }

  private static int lengthOf(LeafRights rights) {
    return Stream.of(rights.receive(), rights.publish(), rights.former())
        .flatMap(List::stream)
        .mapToInt(pattern -> pattern.length() + 1)
        .sum();
  }

  private static LeafRights requireFitting(LeafRights rights, String name) throws RefusedException {
    int length = lengthOf(rights);
    if (length > MAX_CHARACTERS) {
      throw new RefusedException(
          "the present and former rights of '%s' have %d characters (expected: at most %d; use prefixes such as stock.*)"
              .formatted(name, length, MAX_CHARACTERS));
    }
    return rights;
  }

  /** A key's earlier certificate stays valid, so no key may become a leaf's or cease to be one. */
  void requireUnusedKey(PeerId key, Claim.Invitation terms) throws RefusedException {
    if (roster.member(key).filter(it -> it.isLeaf() || terms.leaf().isPresent()).isPresent()) {
      throw new RefusedException(
          "this node's key belongs to a member: a node that becomes or was a leaf needs a new key");
    }
  }

  /** The leaf with this name or ID, or all whose names begin with the text before a final star. */
  List<Roster.Member> select(String who) throws RefusedException {
    List<Roster.Member> found =
        roster.members().stream()
            .filter(member -> member.isLeaf() && !member.isRemoved() && isCalled(member, who))
            .toList();
    if (found.isEmpty()) {
      throw new RefusedException("no leaf is called '" + who + "'");
    }
    return found;
  }

  private static boolean isCalled(Roster.Member member, String who) {
    return who.endsWith("*")
        ? member.name().startsWith(who.substring(0, who.length() - 1))
        : member.name().equals(who)
            || PeerId.named(who).filter(member.keys()::contains).isPresent();
  }

  /**
   * The claims that change the rights of a leaf.
   *
   * @param run a random text that is the same until this node stops. Repeated withdrawals of one
   *     pattern thus share a statement, but never across a restore
   */
  List<Claim> change(Roster.Member leaf, RightsEdit edit, String run, Instant now)
      throws RefusedException {
    try {
      LeafRights after = edit.applyTo(leaf.leaf().orElseThrow(), leaf.name());
      return roster
          .grantsOf(leaf.id())
          .orElseThrow()
          .changeTo(
              requireFitting(after, leaf.name()),
              edit.remove().forName(leaf.name()),
              right -> Invitation.hashOf(run + right).substring(0, ID_DIGITS),
              now);
    } catch (IllegalArgumentException invalid) {
      throw new RefusedException(String.valueOf(invalid.getMessage()));
    }
  }

  /**
   * The open invitations that grant more than one of the selected leaves has, if that leaf knows
   * the secret or their future leaves would be selected too. A replacement gets the present rights.
   */
  List<Roster.Invitation> widerInvitations(String who, Instant now) throws RefusedException {
    List<Roster.Member> leaves = select(who);
    return new InvitationRules(roster, now)
        .open(terms -> terms.leaf().isPresent()).stream()
            .filter(one -> new ReplacementRules(roster).replacedWith(one).isEmpty())
            .filter(one ->
                leaves.stream()
                    .anyMatch(leaf ->
                        (one.usedBy().contains(leaf.id()) || admitsMore(one.terms(), who))
                            && grantsMore(one.terms(), leaf)))
            .toList();
  }

  private static boolean admitsMore(Claim.Invitation terms, String who) {
    return who.endsWith("*")
        && (terms.name() + (terms.uses() > 1 ? "-" : ""))
            .startsWith(who.substring(0, who.length() - 1));
  }

  private static boolean grantsMore(Claim.Invitation terms, Roster.Member leaf) {
    try {
      return !forName(terms.leaf().orElseThrow(), leaf.name())
          .beyond(leaf.leaf().orElseThrow())
          .equals(LeafRights.NONE);
    } catch (RefusedException unfitName) {
      // The invitation has a pattern that this leaf cannot have.
      return true;
    }
  }
}
