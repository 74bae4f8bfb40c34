package dev.sorcha.peer.core.members;

import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Removed members and the certificates of connected ones. */
public final class Members {

  /**
   * Limit for removals. Two nodes exchange a full set in a few megabytes. Each node keeps the
   * newest ones, so that all sets become equal again. The certificate of the member that was
   * removed first is the first to expire. A guess.
   */
  public static final int MAX_REMOVED = 10_000;

  /** Limit for remembered certificates. */
  private static final int MAX_VOUCHED = 10_000;

  private final PeerId self;
  private final LinkedHashMap<PeerId, Removal> removed = new LinkedHashMap<>();

  /** The same removals, the oldest first. */
  private final TreeSet<Removal> byTime =
      new TreeSet<>(Comparator.comparing(Removal::at).thenComparing(Removal::peer));

  private final LinkedHashMap<PeerId, Permit> permits = new LinkedHashMap<>();

  /** Further keys of removed members, which no removal names. */
  private final LinkedHashSet<PeerId> covered = new LinkedHashSet<>();

  /** Keys that a company's own authority has revoked. A new certificate can admit them again. */
  private final LinkedHashSet<PeerId> revoked = new LinkedHashSet<>();

  /** Keys that have shown a leaf's certificate. They stay leaves when it is no longer accepted. */
  private final LinkedHashSet<PeerId> certifiedLeaves = new LinkedHashSet<>();

  private Map<PeerId, LeafRights> admittedLeaves = new LinkedHashMap<>();
  private Map<PeerId, Roster.Member> leavesByKey = new LinkedHashMap<>();
  private Optional<Roster> withLeaves = Optional.empty();
  private Optional<LeafGrants> ownGrants = Optional.empty();
  private List<PeerId> hubs = List.of();
  private boolean isAloneWithLeaves;

  private record Permit(Roles roles, Instant until) {}

  public Members(PeerId self) {
    this.self = self;
  }

  /** Whether the authority removed this peer, or revoked its certificate. */
  public boolean isRemoved(PeerId peer) {
    return removed.containsKey(peer) || covered.contains(peer) || revoked.contains(peer);
  }

  /** Replaces the revoked keys, and returns the earlier ones. */
  Set<PeerId> replaceRevoked(Set<PeerId> keys) {
    Set<PeerId> before = new LinkedHashSet<>(revoked);
    revoked.clear();
    revoked.addAll(keys);
    return before;
  }

  /** The keys that this key has replaced, directly or through others. */
  public List<PeerId> earlierKeysOf(PeerId key) {
    LinkedHashMap<PeerId, PeerId> replaced = new LinkedHashMap<>();
    byTime.forEach(it -> it.successor().ifPresent(next -> replaced.putIfAbsent(next, it.peer())));
    List<PeerId> earlier = new ArrayList<>();
    for (PeerId next = replaced.remove(key); next != null; next = replaced.remove(next)) {
      earlier.add(next);
    }
    return earlier;
  }

  /** The present key of the member that had this one; empty if that member is removed. */
  public Optional<PeerId> presentKeyOf(PeerId key) {
    Optional<PeerId> present = Optional.of(key);
    for (int i = 0; i < removed.size() && present.filter(removed::containsKey).isPresent(); i++) {
      present = present.map(removed::get).flatMap(Removal::successor);
    }
    return present.filter(it -> !isRemoved(it));
  }

  /** Whether this peer has shown a certificate of a trusted authority. */
  public boolean isCertified(PeerId peer) {
    return permits.containsKey(peer);
  }

  /** Whether a peer has shown a certificate and is not removed. */
  public boolean isPresent(PeerId peer) {
    return isCertified(peer) && !isRemoved(peer);
  }

  /** Used and maximum entries for removals. */
  public Usage usage() {
    return new Usage(Usage.Resource.REMOVALS, removed.size(), MAX_REMOVED);
  }

  /** Whether a certificate or the member list says that this key is a leaf's. */
  public boolean isLeaf(PeerId peer) {
    return certifiedLeaves.contains(peer) || admittedLeaves.containsKey(peer);
  }

  /** The rights of a leaf, which may be this node; empty until its admission is known. */
  public Optional<LeafRights> rightsOf(PeerId peer) {
    return Optional.ofNullable(admittedLeaves.get(peer));
  }

  /** False for a leaf that is not known to have the right to a topic. */
  public boolean mayReceive(PeerId peer, String topic) {
    return !isLeaf(peer) || rightsOf(peer).orElse(LeafRights.NONE).mayReceive(topic);
  }

  /** The present leaves that may receive a topic; none if this node is a leaf itself. */
  public List<Roster.Member> leavesReceiving(String topic) {
    return withLeaves.filter(_ -> ownGrants.isEmpty()).stream()
        .flatMap(roster -> roster.members().stream())
        .filter(it -> it.isLeaf() && !it.isRemoved() && mayReceive(it.key(), topic))
        .toList();
  }

  /** The statements about this node's rights, if it is a leaf. */
  public Optional<LeafGrants> ownGrants() {
    return ownGrants;
  }

  void onLeafCertificate(PeerId peer) {
    certifiedLeaves.addLast(peer);
    if (certifiedLeaves.size() > 2 * MAX_VOUCHED) {
      certifiedLeaves.removeFirst();
    }
  }

  /**
   * The keys of the leaf that has this member ID or has had this key; none for any other member.
   */
  public List<PeerId> keysOfLeaf(PeerId key) {
    return Optional.ofNullable(leavesByKey.get(key)).map(Roster.Member::keys).orElse(List.of());
  }

  /** The member that has this ID or has had this key. Only a network with leaves knows any. */
  public Optional<Roster.Member> memberOf(PeerId key) {
    return withLeaves.flatMap(roster -> roster.member(key));
  }

  /** The newest key of the leaf that has had this key; empty if it is removed or no leaf. */
  public Optional<PeerId> newestKeyOfLeaf(PeerId key) {
    return Optional.ofNullable(leavesByKey.get(key))
        .filter(leaf -> !leaf.isRemoved())
        .map(Roster.Member::key);
  }

  boolean hasLeaves() {
    return !leavesByKey.isEmpty();
  }

  /** Whether the member list has leaves, and no other present member but this node. */
  public boolean isAloneWithLeaves() {
    return isAloneWithLeaves;
  }

  public List<PeerId> hubs() {
    return hubs;
  }

  void onLeaves(Roster roster) {
    withLeaves = Optional.of(roster);
    hubs = roster.hubs();
    List<Roster.Member> others =
        roster.members().stream().filter(it -> !it.isRemoved() && !it.key().equals(self)).toList();
    isAloneWithLeaves =
        hubs.contains(self) && !others.isEmpty() && others.stream().allMatch(Roster.Member::isLeaf);
    admittedLeaves = roster.leaves();
    ownGrants = roster.grantsOf(self);
    leavesByKey = new LinkedHashMap<>();
    for (Roster.Member member : roster.members()) {
      if (member.isLeaf()) {
        leavesByKey.put(member.id(), member);
        member.keys().forEach(key -> leavesByKey.put(key, member));
      }
    }
  }

  /** Whether a certificate permits this peer only to fetch transactions. */
  public boolean isReadOnly(PeerId peer) {
    Permit permit = permits.get(peer);
    return permit != null && !permit.roles().distributes();
  }

  /**
   * A peer showed a certificate. The one that ends last counts: older connections still show the
   * one before a renewal. A read-only certificate replaces a full one whenever it ends.
   *
   * @param left time for which it is valid; zero or less for one that is not accepted any more
   * @return the peer whose certificate is forgotten to make room. It must connect again: otherwise
   *     neither its role nor the end of its certificate would be known
   */
  public Optional<PeerId> onVouched(PeerId peer, Roles roles, Duration left, Instant now) {
    Permit before = permits.remove(peer);
    if (!left.isPositive()) {
      return Optional.empty();
    }
    Permit shown = new Permit(roles, now.plus(left));
    boolean demoted = before != null && before.roles().distributes() && !roles.distributes();
    permits.put(
        peer, before != null && !demoted && before.until().isAfter(shown.until()) ? before : shown);
    return permits.size() > MAX_VOUCHED
        ? Optional.of(permits.pollFirstEntry().getKey())
        : Optional.empty();
  }

  /** The connected peers whose certificates have expired. */
  public List<PeerId> expired(List<PeerId> connected, Instant now) {
    return connected.stream()
        .filter(peer -> {
          Permit permit = permits.get(peer);
          return permit != null && !now.isBefore(permit.until());
        })
        .toList();
  }

  /** Whether this node belongs to a private network, as far as its peers have shown. */
  public boolean isPrivate() {
    return !removed.isEmpty() || !permits.isEmpty();
  }

  /**
   * Learns of removals.
   *
   * @return those of keys that were not removed before
   */
  public List<Removal> onRemovals(List<Removal> told) {
    List<Removal> fresh = new ArrayList<>();
    for (Removal removal : told) {
      if (!removed.containsKey(removal.peer()) && keep(removal)) {
        fresh.add(removal);
      }
    }
    fresh.removeIf(removal -> covered.contains(removal.peer()));
    return fresh;
  }

  /**
   * Replaces the further keys of removed members.
   *
   * @param keys each key with the removal of its member
   * @return for each key that was not removed before, that removal as if it named the key
   */
  public List<Removal> onCovered(Map<PeerId, Removal> keys) {
    List<Removal> fresh = new ArrayList<>();
    keys.forEach((key, by) -> {
      if (!isRemoved(key)) {
        fresh.add(new Removal(key, by.name(), by.reason(), by.at(), by.signed()));
      }
    });
    covered.clear();
    covered.addAll(keys.keySet());
    return fresh;
  }

  /** Adds a removal. Returns false for one that is older than all of a full set. */
  private boolean keep(Removal removal) {
    removed.put(removal.peer(), removal);
    byTime.add(removal);
    if (removed.size() <= MAX_REMOVED) {
      return true;
    }
    Removal oldest = byTime.removeFirst();
    removed.remove(oldest.peer());
    return !oldest.peer().equals(removal.peer());
  }
}
