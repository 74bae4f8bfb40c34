package dev.sorcha.peer.core.wiring.catchup;

import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.health.OwnSummary;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.members.LeafGrants;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.peers.PeerDirectory;
import dev.sorcha.peer.core.summary.Summaries;
import dev.sorcha.peer.core.wiring.dialling.Dialling;
import dev.sorcha.peer.core.wiring.dialling.KnownPeers;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Gives {@link CatchUp} access to the peer table, the links and the members. */
public record CatchUpPeers(
    PeerDirectory directory,
    Links links,
    KnownPeers knownPeers,
    Dialling dialling,
    Summaries summaries)
    implements CatchUp.Peers {

  /** A member whose summary was confirmed this recently is online. */
  private static final Duration MAX_SILENCE = Duration.ofMinutes(1);

  @Override
  public boolean isMember(PeerId peer) {
    return knownPeers.isMember(peer);
  }

  @Override
  public boolean isRemoved(PeerId peer) {
    return knownPeers.isRemoved(peer);
  }

  @Override
  public List<PeerId> earlierKeysOf(PeerId key) {
    return knownPeers.earlierKeysOf(key);
  }

  @Override
  public Optional<PeerId> presentKeyOf(PeerId key) {
    return knownPeers.presentKeyOf(key);
  }

  @Override
  public Optional<PeerId> newestKeyOfLeaf(PeerId key) {
    return knownPeers.newestKeyOfLeaf(key);
  }

  @Override
  public boolean isReadOnly(PeerId peer) {
    return knownPeers.isReadOnly(peer);
  }

  @Override
  public boolean isArchive(PeerId peer) {
    return directory.claimOf(peer).filter(claim -> claim.capabilities().archive()).isPresent();
  }

  @Override
  public boolean answersStreams(PeerId peer) {
    return links.streams().answersStreams(peer);
  }

  @Override
  public boolean waitsForBacklog(PeerId peer) {
    return links.streams().waitsForBacklog(peer);
  }

  @Override
  public Optional<NodeCondition> conditionOf(PeerId peer) {
    return links.streams().conditionOf(peer);
  }

  @Override
  public boolean sendsHints(PeerId peer) {
    return links.streams().sendsHints(peer);
  }

  @Override
  public boolean comparesStreams(PeerId peer) {
    return links.streams().comparesStreams(peer);
  }

  @Override
  public LeafRights rightsOf(PeerId leaf) {
    return knownPeers.rightsOf(leaf).orElse(LeafRights.NONE);
  }

  @Override
  public List<PeerId> linkedLeaves() {
    return links.reachableAndLeaves().stream().filter(this::isLeaf).toList();
  }

  @Override
  public List<PeerId> reachable() {
    return links.reachable();
  }

  @Override
  public boolean mayReceive(PeerId peer, String topic) {
    return !isLeaf(peer) || knownPeers.rightsOf(peer).orElse(LeafRights.NONE).mayReceive(topic);
  }

  @Override
  public Optional<LeafGrants> ownGrants() {
    return knownPeers.ownGrants();
  }

  @Override
  public boolean isLeaf(PeerId peer) {
    return knownPeers.isLeaf(peer);
  }

  @Override
  public Optional<PeerId> linkedLeafOf(PeerId origin) {
    return knownPeers.keysOfLeaf(origin).stream().filter(this::answersStreams).findFirst();
  }

  @Override
  public boolean knowsArchive() {
    return !directory.archives().isEmpty();
  }

  @Override
  public boolean isStandalone() {
    return directory.state() == NetworkState.STANDALONE;
  }

  @Override
  public boolean isLargeNetwork(Instant now) {
    return !dialling.isWhole(now);
  }

  @Override
  public boolean isPartitionSuspected() {
    return directory.isPartitionSuspected();
  }

  @Override
  public Set<PeerId> upToDateElsewhere(Instant now) {
    Set<PeerId> found = new LinkedHashSet<>();
    for (SharedSummary.Aged aged : summaries.report(now).all()) {
      SharedSummary shared = aged.shared();
      if (aged.silence().compareTo(MAX_SILENCE) < 0
          && !shared.leaving()
          && shared.summary().figures().behind() < HistoryPage.MAX
          && shared.summary().findings().stream().noneMatch(it -> OwnSummary.hidesLag(it.code()))
          && !links.streams().speaksOurs(shared.id())) {
        found.add(shared.id());
      }
    }
    return found;
  }
}
