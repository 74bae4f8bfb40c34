package dev.sorcha.peer.net.network;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.net.network.Issuer.RefusedException;
import dev.sorcha.peer.net.network.authority.Authority;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which invitations may be made and used, and keeps the names of members unique. */
record InvitationRules(Roster roster, Instant now) {

  /** The limit for open invitations. */
  static final int MAX_OPEN = 1_000;

  /** The limit for present members. */
  static final int MAX_MEMBERS = 10_000;

  /** Names the cause in the withdrawals that follow from a restore. */
  static final String BY_RESTORE = "restore";

  /** Names the cause in the withdrawals that follow from a take-over. */
  static final String BY_TAKE_OVER = "network take-over";

  /** A name that an invitation with several uses could also give. */
  private static final Pattern NUMBERED = Pattern.compile(".+-[0-9]+");

  /** The shortest prefix of a hash that names an invitation. */
  private static final int MIN_ID_LENGTH = 6;

  /** How far in the future an invitation may be dated, which covers a mistaken time zone. */
  private static final Duration MAX_LEAD = Duration.ofDays(1);

  /** The open invitations that fulfil a condition. */
  List<Roster.Invitation> open(Predicate<Claim.Invitation> condition) {
    return roster.invitations().stream()
        .filter(one -> one.isOpen(now) && condition.test(one.terms()))
        .toList();
  }

  /** Whether an invitation has uses left and is not withdrawn. It may have expired. */
  static boolean isUnspent(Roster.Invitation invitation) {
    return invitation.withdrawal().isEmpty() && usesLeft(invitation) > 0;
  }

  private static int usesLeft(Roster.Invitation invitation) {
    return Math.max(0, invitation.terms().uses() - invitation.usedBy().size());
  }

  /**
   * The invitations that an authority must withdraw if it may have missed admissions: the open
   * ones, and the expired ones that may have given numbered names.
   */
  List<Roster.Invitation> unsettled() {
    return roster.invitations().stream()
        .filter(InvitationRules::isUnspent)
        .filter(one ->
            one.isOpen(now)
                || one.terms().uses() > 1
                || NUMBERED.matcher(one.terms().name()).matches())
        .toList();
  }

  /** The invitations that may have admitted members whom the roster lacks. */
  private Stream<Roster.Invitation> withUnknownUses() {
    return roster.invitations().stream()
        .filter(one -> usesLeft(one) > 0)
        .filter(one -> isWithdrawnBy(one, BY_RESTORE) || isWithdrawnBy(one, BY_TAKE_OVER));
  }

  private static boolean isWithdrawnBy(Roster.Invitation invitation, String cause) {
    return invitation.withdrawal().filter(it -> it.by().equals(cause)).isPresent();
  }

  /**
   * The highest number that an unknown member can have after this prefix, or 0. Each unknown use
   * counts for one number that no member or invitation has ever had, so the result does not rise
   * when members return or new ones join.
   */
  private int lastUnknownNumber(String prefix) {
    int unknown =
        withUnknownUses()
            .filter(one -> one.terms().uses() > 1 && one.terms().name().equals(prefix))
            .mapToInt(InvitationRules::usesLeft)
            .sum();
    if (unknown == 0) {
      return 0;
    }
    Set<String> known = new HashSet<>();
    roster.members().forEach(member -> known.add(member.name()));
    roster.invitations().stream()
        .filter(one -> one.terms().uses() == 1)
        .forEach(one -> known.add(one.terms().name()));
    int number = 0;
    while (unknown > 0) {
      number++;
      if (!known.contains(prefix + "-" + number)) {
        unknown--;
      }
    }
    return number;
  }

  /** The name with which to check a new invitation: that of its last member, if none is taken. */
  String lastName(String name, int uses) {
    return uses == 1 ? name : name + "-" + (lastUnknownNumber(name) + uses);
  }

  /** The withdrawals of these invitations. */
  List<Claim.Withdrawal> withdrawals(List<Roster.Invitation> invitations, String by) {
    return invitations.stream()
        .map(one -> new Claim.Withdrawal(one.terms().secretHash(), now, by))
        .toList();
  }

  /** The open invitations that admit one node under exactly this name. */
  List<Roster.Invitation> reserving(String name) {
    return open(terms -> terms.uses() == 1 && terms.name().equals(name));
  }

  /** The open invitations that a member has used, or that reserve its name. */
  List<Roster.Invitation> concerning(Roster.Member member) {
    List<Roster.Invitation> reserving = reserving(member.name());
    return open(_ -> true).stream()
        .filter(one -> one.usedBy().contains(member.id()) || reserving.contains(one))
        .toList();
  }

  /** The open invitations that a removed member has used, and whose secret it therefore knows. */
  List<Roster.Invitation> knownToRemoved() {
    return open(_ -> true).stream()
        .filter(one -> one.usedBy().stream().anyMatch(id -> roster.memberRemovalOf(id).isPresent()))
        .toList();
  }

  /** The open invitations with this name, or else the one whose hash begins like this. */
  List<Roster.Invitation> find(String nameOrId) throws RefusedException {
    List<Roster.Invitation> named = open(terms -> terms.name().equals(nameOrId));
    if (!named.isEmpty()) {
      return named;
    }
    List<Roster.Invitation> matching =
        open(
            terms -> nameOrId.length() >= MIN_ID_LENGTH && terms.secretHash().startsWith(nameOrId));
    if (matching.size() != 1) {
      throw new RefusedException(
          matching.isEmpty()
              ? "no open invitation is called '" + nameOrId + "'"
              : "several invitations begin with '" + nameOrId + "': give more of the ID");
    }
    return matching;
  }

  /** Checks a new invitation, so that the operator learns of a mistake and not the guest. */
  void requirePossible(String name, int uses) throws IOException, RefusedException {
    if (uses < 1 || uses > Issuer.MAX_USES) {
      throw new RefusedException("uses: " + uses + " (expected: 1.." + Issuer.MAX_USES + ")");
    }
    Authority.requireName(name);
    if (uses > 1) {
      Authority.requireName(lastName(name, uses));
    } else if (!roster.named(name).isEmpty()) {
      throw new RefusedException(
          "'"
              + name
              + "' is a member already: choose another name, or replace its machine with 'network"
              + " invite --replace'");
    }
    requireRoom();
  }

  void requireRoom() throws RefusedException {
    if (open(_ -> true).size() >= MAX_OPEN) {
      throw new RefusedException(
          MAX_OPEN + " invitations are open: withdraw some, or wait until they expire");
    }
  }

  /**
   * The name of the next node that joins with an invitation. One with several uses numbers its
   * members, and skips the names that are taken or reserved, or that unknown members may have.
   */
  String nextName(Roster.Invitation invitation) throws RefusedException {
    requireOpen(invitation);
    if (roster.members().stream().filter(one -> !one.isRemoved()).count() >= MAX_MEMBERS) {
      throw new RefusedException("the network has " + MAX_MEMBERS + " members, which is the limit");
    }
    String name = invitation.terms().name();
    if (invitation.terms().uses() == 1) {
      if (!roster.named(name).isEmpty()) {
        throw new RefusedException(
            "another node has joined as '" + name + "': ask for an invitation with another name");
      }
      return name;
    }
    Set<String> reserved =
        Stream.concat(open(_ -> true).stream(), withUnknownUses())
            .filter(one -> one.terms().uses() == 1)
            .map(one -> one.terms().name())
            .collect(Collectors.toCollection(HashSet::new));
    if (invitation.terms().leaf().isPresent()) {
      // A removed member's name would bring its topics with it, including their stored messages.
      roster.members().forEach(member -> reserved.add(member.name()));
    }
    int number = Math.max(invitation.usedBy().size(), lastUnknownNumber(name)) + 1;
    while (reserved.contains(name + "-" + number) || !roster.named(name + "-" + number).isEmpty()) {
      number++;
    }
    return name + "-" + number;
  }

  void requireOpen(Roster.Invitation invitation) throws RefusedException {
    Claim.Invitation terms = invitation.terms();
    if (invitation.usedBy().size() >= terms.uses()) {
      throw new RefusedException(
          (terms.uses() == 1 ? "another node has" : terms.uses() + " nodes have")
              + " used this invitation: ask for a new one");
    }
    if (invitation.withdrawal().isPresent()) {
      throw new RefusedException(
          isWithdrawnBy(invitation, BY_RESTORE)
              ? "this invitation was withdrawn because the authority was restored from a backup:"
                  + " ask for a new one"
              : "this invitation was withdrawn: ask for a new one");
    }
    if (now.plus(MAX_LEAD).isBefore(terms.created())) {
      // It would otherwise stay usable for as long as the clock was ahead.
      throw new RefusedException(
          "this invitation is dated %s, but the authority's clock says %s: have that clock corrected, or if it is right, ask for a new invitation"
              .formatted(
                  terms.created().truncatedTo(ChronoUnit.SECONDS),
                  now.truncatedTo(ChronoUnit.SECONDS)));
    }
    if (!now.isBefore(terms.until())) {
      throw new RefusedException(
          "this invitation ended at "
              + terms.until().truncatedTo(ChronoUnit.SECONDS)
              + ": ask for a new one");
    }
  }
}
