package dev.sorcha.peer.core.wiring.dialling;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.guard.Guard;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.link.Mesh;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.peers.Candidates;
import dev.sorcha.peer.core.peers.MembershipConfig;
import dev.sorcha.peer.core.peers.PeerDirectory;
import dev.sorcha.peer.core.topics.HubChoice;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Chooses peers to dial, at most once per batch and only if something relevant has changed. A
 * stopping node dials no peer.
 */
public final class Dialling {

  private final PeerDirectory directory;
  private final Candidates candidates;
  private final Links links;
  private final Guard guard;
  private final Mesh mesh;
  private final HubChoice hubChoice;
  private final MembershipConfig membership;
  private final PeerId self;
  private final boolean isClosed;

  /** Whether a change since the last choice may make another dial worthwhile. */
  private boolean mayNeedDial;

  private boolean stopping;

  public Dialling(
      NodeConfig config, PeerDirectory directory, Links links, Guard guard, HubChoice hubChoice) {
    this.hubChoice = hubChoice;
    this.directory = directory;
    this.candidates = directory.candidates();
    this.links = links;
    this.guard = guard;
    this.mesh = new Mesh(config.link(), config.self().id());
    this.membership = config.membership();
    this.self = config.self().id();
    this.isClosed = !config.pinsKeys();
  }

  public void onStopping() {
    stopping = true;
  }

  public boolean isStopping() {
    return stopping;
  }

  /** Has the end of this batch choose peers to dial again. */
  public void reconsider() {
    mayNeedDial = true;
  }

  /** The batch of inputs is complete. */
  public void onBatchEnded(Instant now, Effects out) {
    if (!mayNeedDial || stopping) {
      return;
    }
    mayNeedDial = false;
    Predicate<PeerId> excluded = peer -> isExcluded(peer, now);
    if (membership.isOutboundOnly()) {
      if (links.dialledAddresses().size() < membership.maxLinks() && wantsLinks()) {
        dial(candidates.draw(1, true, List.of(), cannotDial(now), now), now, out);
      }
      return;
    }
    // Half of the free dials, because many lost peers may be dead.
    int forLost = (links.dials().free() + 1) / 2;
    dial(candidates.lost(forLost, now, excluded), now, out);
    mesh.onKnown(directory.known(), now, out);
    boolean all = mesh.isWhole(now);
    List<PeerAddress> dialled = links.dialledAddresses();
    int counted = candidates.countedLinks(dialled);
    boolean few = links.dials().wanted(false, counted) > 0;
    // The breaker does not apply to lost peers: they have their own pauses, and a partition must
    // heal.
    Predicate<PeerId> left = cannotDial(now).or(peer -> !few && mesh.isLeftTo(peer, now));
    dial(candidates.draw(links.dials().wanted(all, counted), all, dialled, left, now), now, out);
    dialUnidentified(
        links.dials().wanted(all, candidates.countedLinks(links.dialledAddresses())), now, out);
  }

  /** A metered node is content with one peer, and a leaf with two. */
  private boolean wantsLinks() {
    return !stopping
        && (!membership.isOutboundOnly() || links.reachable().size() < membership.maxLinks());
  }

  /**
   * Redials if the node has been without any peer for a while. A leaf continues until it has all
   * its links, because no hub ever dials it.
   */
  public void onLinksDue(Instant now, Effects out) {
    int minLinks = membership.isLeaf() ? membership.maxLinks() : 1;
    if (!stopping && directory.redials().isDue(minLinks, now)) {
      // A bootstrap address may be another name of the hub that is linked already.
      if (!membership.isLeaf() || links.reachable().isEmpty()) {
        dialAll(directory.bootstrapsToRedial(links::isEngaged, now), now, out);
      }
      List<PeerInfo> peers = directory.redials().peers(peer -> isExcluded(peer, now), now);
      dial(peers.stream().limit(Math.max(0, links.dials().free())).toList(), now, out);
    }
  }

  /**
   * Another key has answered at a peer's address. In a closed network, members may have exchanged
   * their addresses, or a leaf may have missed its hub's change of key. The node therefore dials
   * again in place of the failed dial, and accepts any member. That dial expects no key, so it
   * cannot lead to a third. A bootstrap address keeps the key that the operator gave.
   *
   * <p>The failed dial has not checked the key's certificate. A key that the member list lacks is
   * tried only by a node that may have no other way to learn of it.
   *
   * @param isListed whether the member list has the key
   */
  public void onOtherKey(
      PeerAddress address, PeerId key, boolean isListed, Instant now, Effects out) {
    boolean mayBeMember =
        membership.isLeaf() || (isClosed && (isListed || directory.redials().isCutOff()));
    if (mayBeMember
        && !key.equals(self)
        && wantsLinks()
        && !isExcluded(key, now)
        && directory.bootstrapsToDial(other -> !other.equals(address)).isEmpty()) {
      links.dial(address, Optional.empty(), now, out);
    }
  }

  /** Dials up to {@code max} addresses that peer lists name without a key. */
  private void dialUnidentified(int max, Instant now, Effects out) {
    directory
        .lists()
        .unidentified(max, links::isEngaged)
        .forEach(address -> links.dial(address, Optional.empty(), now, out));
  }

  /** Dials one address without a known key, even if the node wants no further link. */
  public void onFeelerDue(Instant now, Effects out) {
    if (wantsLinks()) {
      dialUnidentified(Math.min(1, links.dials().free()), now, out);
    }
  }

  /** Whether the network is small enough for a full mesh. */
  public boolean isWhole(Instant now) {
    return mesh.isWhole(now);
  }

  /** Whether the other nodes form no full mesh. A node that only dials out takes part in none. */
  public boolean isLargeNetwork(Instant now) {
    return membership.isOutboundOnly() ? !mesh.fitsAtRest(directory.known()) : !mesh.isWhole(now);
  }

  /** Whether the network is small enough for a full mesh once it has stopped growing. */
  public boolean isWholeAtRest() {
    return mesh.isWholeAtRest();
  }

  /**
   * Dials a peer that is much nearer than others, if the table has one and a dial is free.
   *
   * @param than latency to beat; empty: that of the median candidate
   * @return the peer
   */
  public Optional<PeerId> dialNear(Optional<Duration> than, Instant now, Effects out) {
    if (!wantsLinks() || links.dials().free() <= 0) {
      return Optional.empty();
    }
    return dialOne(
        candidates.nearest(than, links.dialledAddresses(), cannotDial(now), now, out), now, out);
  }

  /**
   * Dials a random peer without a link, if a dial is free.
   *
   * @return the peer
   */
  public Optional<PeerId> dialAnother(Instant now, Effects out) {
    if (!wantsLinks() || links.dials().free() <= 0) {
      return Optional.empty();
    }
    List<PeerInfo> drawn =
        candidates.draw(1, false, links.dialledAddresses(), cannotDial(now), now);
    return dialOne(drawn.stream().findFirst(), now, out);
  }

  /**
   * Dials an archive node without a link, if a dial is free.
   *
   * @param turn successive numbers begin with different ones
   * @return the peer
   */
  public Optional<PeerId> dialArchive(int turn, Instant now, Effects out) {
    if (!wantsLinks() || links.dials().free() <= 0) {
      return Optional.empty();
    }
    Predicate<PeerId> cannot = cannotDial(now);
    List<PeerInfo> archives =
        directory.archives().stream().filter(peer -> !cannot.test(peer.id())).toList();
    return archives.isEmpty()
        ? Optional.empty()
        : dialOne(Optional.of(archives.get(turn % archives.size())), now, out);
  }

  /** Probes have their own back-off, so the pause after leaving a hub does not apply. */
  public List<PeerInfo> spareHubs(Instant now) {
    return stopping ? List.of() : candidates.all(peer -> isExcluded(peer, now));
  }

  /** Dials a hub although this leaf has all its links. */
  public void probe(PeerId hub, Instant now, Effects out) {
    dial(candidates.all(peer -> !peer.equals(hub)), now, out);
  }

  /** Tries each departed peer again once this time has passed since its last try. */
  public void retryDeparted(Duration interval, Instant now, Effects out) {
    directory.checks().retryDeparted(interval, now, out);
  }

  /** Whether a link to this peer only serves to learn its condition. */
  public boolean isProbing(PeerId peer) {
    return hubChoice.isProbing(peer);
  }

  private Predicate<PeerId> cannotDial(Instant now) {
    // An offline node asks this about its whole table many times a second. The breaker comes first
    // because it allocates nothing, and a node that keeps allocating never returns its memory.
    return peer -> !links.ladder().permits(peer, now) || isExcluded(peer, now);
  }

  private Optional<PeerId> dialOne(Optional<PeerInfo> peer, Instant now, Effects out) {
    dial(peer.stream().toList(), now, out);
    return peer.map(PeerInfo::id);
  }

  private void dial(List<PeerInfo> peers, Instant now, Effects out) {
    for (PeerInfo peer : peers) {
      peer.address().ifPresent(at -> links.dial(at, Optional.of(peer.id()), now, out));
    }
  }

  private boolean isExcluded(PeerId peer, Instant now) {
    return links.isEngaged(peer)
        || guard.isBanned(peer, now)
        || (membership.isLeaf() && directory.isReadOnly(peer))
        || links.route(peer) instanceof Router.Route.Unary;
  }

  public void onBootstrapDue(Instant now, Effects out) {
    if (!stopping) {
      dialAll(directory.onBootstrapDue(links::isEngaged, now, out), now, out);
    }
  }

  /** Dials the bootstrap nodes to which there is no link. */
  public void dialBootstraps(Instant now, Effects out) {
    dialAll(directory.bootstrapsToDial(links::isEngaged), now, out);
  }

  private void dialAll(List<BootstrapNode> nodes, Instant now, Effects out) {
    if (wantsLinks()) {
      nodes.forEach(node -> links.dial(node.address(), node.pinned(), now, out));
    }
  }

  public void onClimbDue(Instant now, Effects out) {
    if (!stopping) {
      links.onClimbDue(now, out);
    }
  }

  /**
   * Keeps the last working transport of a peer in the table, for the first dial after a restart.
   */
  public void rememberTransport(PeerId peer) {
    directory.onTransportChanged(peer, links.ladder().kept(peer));
  }
}
