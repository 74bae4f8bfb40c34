package dev.sorcha.peer.core.members;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The members, invitations and authority of a private network, as its statements describe them.
 * Equal sets of statements give equal rosters. Instances are immutable.
 */
public final class Roster {

  /**
   * A member with at least one admission.
   *
   * @param id the peer ID of its first key
   * @param key its newest key
   * @param keys every key that it has had
   * @param until the end of the newest key's certificate
   * @param leaf the present rights, if it is a leaf
   */
  public record Member(
      PeerId id,
      String name,
      boolean readOnly,
      Instant joined,
      String invitedBy,
      PeerId key,
      List<PeerId> keys,
      Instant until,
      Optional<Removal> removal,
      Optional<LeafRights> leaf) {
    public Member {
      keys = List.copyOf(keys);
    }

    public boolean isLeaf() {
      return leaf.isPresent();
    }

    public boolean isRemoved() {
      return removal.isPresent();
    }
  }

  /**
   * An invitation and what became of it.
   *
   * @param usedBy the IDs of the members that joined with it, in the order in which they joined
   */
  public record Invitation(
      Claim.Invitation terms, Optional<Claim.Withdrawal> withdrawal, List<PeerId> usedBy) {
    public Invitation {
      usedBy = List.copyOf(usedBy);
    }

    /** Whether another node may join with it. */
    public boolean isOpen(Instant now) {
      return withdrawal.isEmpty() && usedBy.size() < terms.uses() && now.isBefore(terms.until());
    }
  }

  private final Lineage lineage;
  private final Map<PeerId, Claim.Admission> admissions = new LinkedHashMap<>();

  /** Members by the representative of their keys, in the order in which they joined. */
  private final Map<PeerId, Member> members = new LinkedHashMap<>();

  /** The rights of leaves by the representative of their keys. */
  private final Map<PeerId, LeafRights> rights = new LinkedHashMap<>();

  private final Map<PeerId, LeafGrants> grants = new LinkedHashMap<>();
  private final Map<String, List<Member>> presentByName = new TreeMap<>();
  private final Map<PeerId, String> currentNames = new LinkedHashMap<>();
  private final Map<String, Invitation> invitations = new LinkedHashMap<>();
  private final Optional<Claim.Authority> authority;
  private final Optional<Claim.Root> root;
  private final List<PeerId> validAuthorityKeys;

  /** The highest generation among all keys of the authority. */
  private final int authorityGeneration;

  private Roster(List<Statement> oldestFirst) {
    lineage = new Lineage(oldestFirst);
    authority = claims(oldestFirst, Claim.Authority.class).stream().findFirst();
    root = claims(oldestFirst, Claim.Root.class).stream().findFirst();
    List<Claim.Admission> admitted = claims(oldestFirst, Claim.Admission.class);
    listRights(oldestFirst, admitted);
    listMembers(admitted);
    listInvitations(oldestFirst, admitted);
    Optional<Member> issuer = authority.flatMap(it -> member(it.member()));
    validAuthorityKeys = issuer.map(this::validKeysOf).orElse(List.of());
    authorityGeneration =
        issuer.stream()
            .flatMap(it -> it.keys().stream())
            .mapToInt(lineage::generationOf)
            .max()
            .orElse(0);
  }

  /** Derives the roster from the present content of a set. */
  public static Roster of(StatementSet statements) {
    return new Roster(
        statements.all().stream().sorted(Comparator.comparingLong(Statement::version)).toList());
  }

  private static <C extends Claim> List<C> claims(List<Statement> statements, Class<C> kind) {
    return statements.stream()
        .map(Statement::claim)
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }

  /** One admission as a leaf makes a member a leaf, whatever its other admissions say. */
  private void listRights(List<Statement> oldestFirst, List<Claim.Admission> admitted) {
    Map<PeerId, List<Claim.Rights>> changes =
        byMember(claims(oldestFirst, Claim.Rights.class), Claim.Rights::member);
    Map<PeerId, List<Claim.WithdrawnRight>> withdrawals =
        byMember(claims(oldestFirst, Claim.WithdrawnRight.class), Claim.WithdrawnRight::member);
    List<Claim.Admission> ofLeaves = admitted.stream().filter(it -> it.leaf().isPresent()).toList();
    byMember(ofLeaves, Claim.Admission::key)
        .forEach((leaf, own) -> {
          List<Claim.Rights> changed = changes.getOrDefault(leaf, List.of());
          LeafRights signed =
              Stream.concat(
                      own.stream().flatMap(it -> it.leaf().stream()),
                      changed.stream().map(Claim.Rights::rights))
                  .reduce((earlier, later) -> later.after(earlier))
                  .orElseThrow();
          Claim.Admission first = firstOf(own);
          LeafGrants granted =
              new LeafGrants(
                  first.member(),
                  first.joined(),
                  signed,
                  changed.reversed().stream().findFirst(),
                  withdrawals.getOrDefault(leaf, List.of()),
                  first.leaf().orElseThrow().receive());
          grants.put(leaf, granted);
          rights.put(leaf, granted.rights());
        });
  }

  private <C> Map<PeerId, List<C>> byMember(List<C> claims, Function<C, PeerId> key) {
    Map<PeerId, List<C>> grouped = new LinkedHashMap<>();
    for (C claim : claims) {
      grouped
          .computeIfAbsent(lineage.representative(key.apply(claim)), _ -> new ArrayList<>())
          .add(claim);
    }
    return grouped;
  }

  private static Claim.Admission firstOf(List<Claim.Admission> admissions) {
    return Collections.min(
        admissions,
        Comparator.comparing(Claim.Admission::joined).thenComparing(Claim.Admission::member));
  }

  private void listMembers(List<Claim.Admission> oldestFirst) {
    oldestFirst.forEach(admission -> admissions.put(admission.key(), admission));
    Map<PeerId, List<Claim.Admission>> byMember = byMember(oldestFirst, Claim.Admission::key);
    List<Member> all = new ArrayList<>(byMember.values().stream().map(this::memberOf).toList());
    all.sort(Comparator.comparing(Member::joined).thenComparing(Member::id));
    for (Member member : all) {
      members.put(lineage.representative(member.id()), member);
      if (!member.isRemoved()) {
        currentNames.put(member.key(), member.name());
        presentByName.computeIfAbsent(member.name(), _ -> new ArrayList<>()).add(member);
      }
    }
  }

  private Member memberOf(List<Claim.Admission> oldestFirst) {
    Claim.Admission first = firstOf(oldestFirst);
    Set<PeerId> replaced = new LinkedHashSet<>();
    oldestFirst.forEach(admission -> admission.replaces().ifPresent(replaced::add));
    Claim.Admission newest =
        oldestFirst.reversed().stream()
            .filter(admission -> !replaced.contains(admission.key()))
            .filter(admission -> !isReplaced(admission.key()))
            .findFirst()
            .orElse(oldestFirst.getLast());
    return new Member(
        first.member(),
        newest.name(),
        newest.readOnly(),
        first.joined(),
        first.invitedBy(),
        newest.key(),
        lineage.keysOf(newest.key()),
        newest.until(),
        lineage.memberRemovalOf(newest.key()),
        rightsOf(newest.key()));
  }

  private boolean isReplaced(PeerId key) {
    return lineage.naming(key).flatMap(Removal::successor).isPresent();
  }

  private void listInvitations(List<Statement> oldestFirst, List<Claim.Admission> admitted) {
    Map<String, Claim.Withdrawal> withdrawals = new LinkedHashMap<>();
    for (Claim.Withdrawal withdrawal : claims(oldestFirst, Claim.Withdrawal.class)) {
      withdrawals.put(withdrawal.secretHash(), withdrawal);
    }
    Map<String, List<PeerId>> users = new LinkedHashMap<>();
    admitted.stream()
        .filter(admission -> !admission.invitation().isEmpty())
        .sorted(Comparator.comparing(Claim.Admission::joined))
        .forEach(admission ->
            users
                .computeIfAbsent(admission.invitation(), _ -> new ArrayList<>())
                .add(member(admission.key()).orElseThrow().id()));
    for (Claim.Invitation terms : claims(oldestFirst, Claim.Invitation.class)) {
      String hash = terms.secretHash();
      invitations.put(
          hash,
          new Invitation(
              terms,
              Optional.ofNullable(withdrawals.get(hash)),
              users.getOrDefault(hash, List.of()).stream().distinct().toList()));
    }
  }

  /** All members in the order in which they joined, including removed ones. */
  public List<Member> members() {
    return List.copyOf(members.values());
  }

  /** Returns the names of the members that are not removed, by their keys. */
  public Map<PeerId, String> currentNames() {
    return Collections.unmodifiableMap(currentNames);
  }

  /** The member that has this ID, or that has ever had this key. */
  public Optional<Member> member(PeerId key) {
    return Optional.ofNullable(members.get(lineage.representative(key)));
  }

  /** The rights of the leaf that has ever had this key; empty for other and unknown members. */
  public Optional<LeafRights> rightsOf(PeerId key) {
    return Optional.ofNullable(rights.get(lineage.representative(key)));
  }

  /** The statements from which {@link #rightsOf} follows. */
  public Optional<LeafGrants> grantsOf(PeerId key) {
    return Optional.ofNullable(grants.get(lineage.representative(key)));
  }

  /** The rights of all leaves, including removed ones, under each of their keys. */
  Map<PeerId, LeafRights> leaves() {
    Map<PeerId, LeafRights> byKey = new LinkedHashMap<>();
    rights.forEach((leaf, granted) -> lineage.keysOf(leaf).forEach(key -> byKey.put(key, granted)));
    return byKey;
  }

  /** The newest keys of the present members that can serve leaves, which are the full ones. */
  public List<PeerId> hubs() {
    return members.values().stream()
        .filter(member -> !member.isLeaf() && !member.readOnly() && !member.isRemoved())
        .map(Member::key)
        .toList();
  }

  /** The admitted keys of a member that are neither removed nor replaced. Normally it has one. */
  public List<PeerId> validKeysOf(Member member) {
    return member.keys().stream()
        .filter(key -> admissions.containsKey(key) && removalOf(key).isEmpty())
        .toList();
  }

  /** The present members with this name. Two authorities in a partition can admit one each. */
  public List<Member> named(String name) {
    return List.copyOf(presentByName.getOrDefault(name, List.of()));
  }

  /** The newest admission of this key. */
  public Optional<Claim.Admission> admissionOf(PeerId key) {
    return Optional.ofNullable(admissions.get(key));
  }

  /** Why this key is refused: the removal of its member, or else its own replacement. */
  public Optional<Removal> removalOf(PeerId key) {
    return lineage.removalOf(key);
  }

  /** When a key was replaced or its member removed, whichever came first. */
  public Optional<Instant> retiredAt(PeerId key) {
    Optional<Instant> named = lineage.naming(key).map(Removal::at);
    return memberRemovalOf(key)
        .map(removal -> named.filter(removal.at()::isAfter).orElse(removal.at()))
        .or(() -> named);
  }

  /**
   * The first moment at which a key was certainly retired. A statement gives only the second, so
   * compare more precise times with this one.
   */
  public Optional<Instant> certainlyRetiredFrom(PeerId key) {
    return retiredAt(key).map(second -> second.plusSeconds(1));
  }

  /** The removal of the member that has this ID or key. A replaced key does not count. */
  public Optional<Removal> memberRemovalOf(PeerId key) {
    return lineage.memberRemovalOf(key);
  }

  /** One removal or replacement for each key that has any, the oldest first. */
  public List<Removal> removals() {
    return lineage.removals();
  }

  /** The keys of removed members that no removal names. */
  public List<PeerId> keysWithoutRemoval() {
    return lineage.coveredKeys();
  }

  /** All invitations, the oldest first, including used, withdrawn and expired ones. */
  public List<Invitation> invitations() {
    return List.copyOf(invitations.values());
  }

  /** The invitation whose secret has this hash. */
  public Optional<Invitation> invitation(String secretHash) {
    return Optional.ofNullable(invitations.get(secretHash));
  }

  /** The member that acts as the authority; empty until the founder has signed that. */
  public Optional<Claim.Authority> authority() {
    return authority;
  }

  /** The renewed root certificate; empty if it was never renewed. */
  public Optional<Claim.Root> root() {
    return root;
  }

  /** How many keys of its member a key has succeeded. */
  public int generationOf(PeerId key) {
    return lineage.generationOf(key);
  }

  /**
   * The generation by which a key's messages are ordered. No key of the authority outranks a valid
   * one: after a restore, it publishes before it can learn which keys it has to succeed.
   */
  public int rankOf(PeerId key) {
    return validAuthorityKeys.contains(key) ? authorityGeneration : generationOf(key);
  }
}
