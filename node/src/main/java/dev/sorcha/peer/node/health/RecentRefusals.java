package dev.sorcha.peer.node.health;

import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * Remembers why peers and this node refused each other's certificates, networks and versions. Not
 * thread-safe.
 */
final class RecentRefusals {

  /** Longer than the pause between two reports about one peer, so that a lasting refusal stays. */
  private static final Duration RETENTION = Duration.ofMinutes(15);

  private static final int MAX_PEERS = 200;

  private final LinkedHashMap<PeerId, Refusal> refusals = new LinkedHashMap<>();
  private final LinkedHashMap<PeerId, Facts.OldPeer> tooOld = new LinkedHashMap<>();
  private Optional<Removal> removed = Optional.empty();

  private record Refusal(Instant at, NodeEvent.Excluded event) {

    boolean isAboutDates() {
      return event.why() == Exclusion.EXPIRED || event.why() == Exclusion.NOT_YET_VALID;
    }

    boolean isAboutNetworks() {
      return event.why() == Exclusion.OTHER_NETWORK;
    }
  }

  /**
   * A summary.
   *
   * @param removed the authority's removal of this node
   * @param otherNetwork the newest peer of another network, or empty
   * @param refusedBy number of peers that refused this node for another reason
   * @param refusal the newest of these refusals
   */
  record Summary(
      Optional<Removal> removed,
      String otherNetwork,
      int refusedBy,
      Optional<NodeEvent.Excluded> refusal) {}

  void onExcluded(NodeEvent.Excluded event, Instant now) {
    refusals.remove(event.peer());
    if (refusals.size() < MAX_PEERS) {
      refusals.put(event.peer(), new Refusal(now, event));
    }
  }

  /** A peer has greeted or answered this node, so it no longer refuses it. */
  void onAccepted(PeerId peer) {
    refusals.remove(peer);
  }

  void onTooOld(Facts.OldPeer peer) {
    tooOld.putLast(peer.id(), peer);
    if (tooOld.size() > MAX_PEERS) {
      tooOld.pollFirstEntry();
    }
  }

  void onVersionAccepted(PeerId peer) {
    tooOld.remove(peer);
  }

  List<Facts.OldPeer> tooOld(Instant now) {
    tooOld.values().removeIf(peer -> peer.refusedAt().plus(RETENTION).isBefore(now));
    return List.copyOf(tooOld.values());
  }

  /** The authority removed this node. */
  void onRemoved(Removal removal) {
    removed = Optional.of(removal);
  }

  /** Forgets what this node has refused by the former time. */
  void onClockStepped() {
    refusals.values().removeIf(one -> one.isAboutDates() && !one.event().byPeer());
  }

  /** The certificates that this node has refused for their dates. */
  List<NodeEvent.Excluded> refusedForDates() {
    return refusals.values().stream()
        .filter(Refusal::isAboutDates)
        .map(Refusal::event)
        .filter(event -> !event.byPeer())
        .toList();
  }

  Summary summary(Instant now) {
    refusals.values().removeIf(one -> one.at().plus(RETENTION).isBefore(now));
    List<Refusal> networks = refusals.values().stream().filter(Refusal::isAboutNetworks).toList();
    List<Refusal> others =
        refusals.values().stream()
            .filter(one -> one.event().byPeer() && !one.isAboutNetworks())
            .toList();
    return new Summary(
        removed,
        networks.isEmpty()
            ? ""
            : networks.getLast().event().peer() + ": " + networks.getLast().event().detail(),
        others.size(),
        others.isEmpty() ? Optional.empty() : Optional.of(others.getLast().event()));
  }
}
