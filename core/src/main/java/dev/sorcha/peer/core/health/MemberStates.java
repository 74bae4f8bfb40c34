package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeStatus.Presence;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.health.MemberHealth.State;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Decides the state of each member from its summary, and from the links that lead to it. */
final class MemberStates {

  /** News of a live node is about 2 s old among 50 nodes, and 5 s among 1,000. */
  private static final Duration SILENT_AFTER = Duration.ofSeconds(10);

  private static final Duration SILENT_AFTER_IN_LARGE_NETWORK = Duration.ofSeconds(13);
  private static final int LARGE_NETWORK = 100;

  /**
   * By this time, the peers of a failed node have closed their links and said so. A node that still
   * has links has merely stopped sharing.
   */
  private static final Duration LINKS_OUTLAST_SUMMARY = Duration.ofMinutes(3);

  private final PeerId self;
  private final Instant now;
  private final boolean sharing;
  private final Duration silentAfter;
  private final Set<PeerId> sharingPeers;
  private final Set<PeerId> leaves;
  private final Set<PeerId> linkedLeaves;
  private final Map<PeerId, SharedSummary.Aged> summaries = new LinkedHashMap<>();
  private final Map<PeerId, NodeStatus.PeerView> peers = new LinkedHashMap<>();
  private final Map<PeerId, NodeStatus.Absent> absent = new LinkedHashMap<>();

  /** The peers that members with a fresh summary are linked to. */
  private final Set<Integer> linked = new LinkedHashSet<>();

  /**
   * The peers that those members know as revoked. This node may never have seen their certificates.
   */
  private final Set<Integer> reportedRevoked = new LinkedHashSet<>();

  MemberStates(
      NodeStatus status, Report.Summaries held, Collection<PeerId> admittedLeaves, Instant now) {
    this.self = status.self();
    this.now = now;
    this.linkedLeaves = new LinkedHashSet<>(status.leaves());
    this.leaves = new LinkedHashSet<>(admittedLeaves);
    leaves.addAll(linkedLeaves);
    // A leaf gets no summaries, so it misses none.
    this.sharing = held.sharing() && !leaves.contains(self);
    this.sharingPeers = new LinkedHashSet<>(held.sharingPeers());
    this.silentAfter =
        (held.all().size() > LARGE_NETWORK ? SILENT_AFTER_IN_LARGE_NETWORK : SILENT_AFTER)
            .plus(held.lag());
    status.peers().forEach(peer -> peers.put(peer.info().id(), peer));
    status.network().absent().forEach(peer -> absent.put(peer.info().id(), peer));
    for (SharedSummary.Aged aged : held.all()) {
      summaries.put(aged.shared().id(), aged);
      if (isFresh(aged) && !aged.shared().leaving() && !isOtherLeaf(aged.shared().id())) {
        linked.addAll(aged.shared().links());
        reportedRevoked.addAll(aged.shared().summary().revocations().peers());
      }
    }
  }

  /**
   * Without a list of admissions, whoever is linked or was lately counts as a member. The same
   * holds at a leaf, which hears of nobody else.
   */
  List<MemberHealth> all(Collection<PeerId> admitted) {
    Set<PeerId> ids = new LinkedHashSet<>(List.of(self));
    if (!leaves.contains(self)) {
      ids.addAll(admitted);
    }
    ids.addAll(summaries.keySet());
    peers.forEach((id, peer) -> {
      if (peer.reachable() || (admitted.isEmpty() && (isLinked(id) || isMissed(peer)))) {
        ids.add(id);
      }
    });
    if (admitted.isEmpty() || leaves.contains(self)) {
      ids.addAll(absent.keySet());
    }
    return ids.stream().map(this::member).map(it -> isRevoked(it) ? revoked(it) : it).toList();
  }

  /** After a restart, a former peer counts as absent only once it has failed all its checks. */
  private boolean isMissed(NodeStatus.PeerView peer) {
    return sharing && peer.lastSeen().isPresent() && peer.failures() > 0;
  }

  private boolean isRevoked(MemberHealth member) {
    NodeStatus.Absent absence = absent.get(member.id());
    return (absence != null && absence.presence() == Presence.REVOKED)
        || (!member.isOnline() && reportedRevoked.contains(SharedSummary.linkTo(member.id())));
  }

  private MemberHealth revoked(MemberHealth member) {
    return MemberHealth.of(member.id(), State.REVOKED, member.silence(), Optional.empty(), sharing);
  }

  private MemberHealth member(PeerId id) {
    SharedSummary.Aged aged = summaries.get(id);
    if (leaves.contains(id)) {
      return leaf(id);
    }
    if (id.equals(self)) {
      return MemberHealth.of(
          id, State.ONLINE, Optional.of(Duration.ZERO), Optional.ofNullable(aged), sharing);
    }
    if (aged == null || hasStoppedSharing(aged)) {
      return withoutSummary(id);
    }
    return MemberHealth.of(
        id, state(aged), Optional.of(aged.silence()), Optional.of(aged), sharing);
  }

  private MemberHealth leaf(PeerId id) {
    SharedSummary.Aged aged = summaries.get(id);
    boolean isHere = id.equals(self) || linkedLeaves.contains(id);
    if (aged == null || (isHere && !isFresh(aged) && !sharingPeers.contains(id))) {
      return MemberHealth.ofLeaf(
          id, isHere ? State.ONLINE : State.UNVERIFIED, Optional.empty(), Optional.empty());
    }
    return MemberHealth.ofLeaf(id, state(aged), Optional.of(aged.silence()), Optional.of(aged));
  }

  private boolean isOtherLeaf(PeerId id) {
    return leaves.contains(id) && !id.equals(self);
  }

  private boolean hasStoppedSharing(SharedSummary.Aged aged) {
    PeerId id = aged.shared().id();
    if (isFresh(aged) && !aged.shared().leaving()) {
      return false;
    }
    NodeStatus.PeerView peer = peers.get(id);
    return (peer != null && peer.reachable())
        ? !sharingPeers.contains(id)
        : (isLinked(id) && aged.silence().compareTo(LINKS_OUTLAST_SUMMARY) > 0);
  }

  private State state(SharedSummary.Aged aged) {
    if (aged.shared().leaving()) {
      return State.LEFT;
    }
    if (isFresh(aged) && !isUnheardSinceItsLinkBroke(aged)) {
      return State.ONLINE;
    }
    // A link that ended long before the member fell silent says nothing about that silence.
    Instant recently = now.minus(aged.silence()).minus(LINKS_OUTLAST_SUMMARY);
    return Optional.ofNullable(absent.get(aged.shared().id()))
        .filter(absence -> absence.since().isAfter(recently))
        .map(MemberStates::state)
        .orElse(State.SILENT);
  }

  /** Quiet links delay news, but the end of a link is known at once. */
  private boolean isUnheardSinceItsLinkBroke(SharedSummary.Aged aged) {
    NodeStatus.Absent absence = absent.get(aged.shared().id());
    return absence != null
        && absence.since().isAfter(now.minus(aged.silence()))
        && aged.silence().compareTo(SILENT_AFTER_IN_LARGE_NETWORK) >= 0;
  }

  private MemberHealth withoutSummary(PeerId id) {
    NodeStatus.PeerView peer = peers.get(id);
    NodeStatus.Absent absence = absent.get(id);
    State state = State.UNVERIFIED;
    Optional<Instant> heardAt = Optional.empty();
    if (peer != null && peer.reachable()) {
      state = peer.presence() == Presence.SILENT ? State.SILENT : State.ONLINE;
      heardAt = peer.lastSeen();
    } else if (isLinked(id)) {
      state = State.ONLINE;
    } else if (absence != null) {
      state = state(absence);
      heardAt = Optional.of(absence.since());
    }
    return MemberHealth.of(
        id, state, heardAt.map(at -> Duration.between(at, now)), Optional.empty(), sharing);
  }

  private static State state(NodeStatus.Absent absence) {
    return absence.presence() == Presence.LEFT ? State.LEFT : State.GONE;
  }

  private boolean isLinked(PeerId id) {
    return linked.contains(SharedSummary.linkTo(id));
  }

  private boolean isFresh(SharedSummary.Aged aged) {
    return aged.silence().compareTo(silentAfter) < 0;
  }
}
