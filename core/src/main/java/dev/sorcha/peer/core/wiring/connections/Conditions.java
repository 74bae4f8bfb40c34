package dev.sorcha.peer.core.wiring.connections;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.members.MembershipControl;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.outbox.Outbox;
import dev.sorcha.peer.core.topics.OwnCondition;
import dev.sorcha.peer.core.wiring.catchup.CatchUp;
import dev.sorcha.peer.core.wiring.dialling.KnownPeers;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;

/** Reports this node's condition to its peers, and lets the outbox work around theirs. */
public final class Conditions {

  private final PeerId self;
  private final Links links;
  private final KnownPeers knownPeers;
  private final MembershipControl membership;
  private final Gossip gossip;
  private final Outbox outbox;
  private final CatchUp catchUp;
  private final OwnCondition own = new OwnCondition();

  /** The linked peers whose last report said that they cannot store. */
  private final LinkedHashSet<PeerId> unable = new LinkedHashSet<>();

  private NodeCondition reported = NodeCondition.CURRENT;
  private boolean mayHaveNewLink;

  public Conditions(
      PeerId self,
      Links links,
      KnownPeers knownPeers,
      MembershipControl membership,
      Gossip gossip,
      Outbox outbox,
      CatchUp catchUp) {
    this.self = self;
    this.links = links;
    this.knownPeers = knownPeers;
    this.membership = membership;
    this.gossip = gossip;
    this.outbox = outbox;
    this.catchUp = catchUp;
  }

  public NodeCondition own() {
    return reported;
  }

  public void onStorageChanged(boolean canStore, Instant now, Effects out) {
    own.onStorageChanged(canStore);
    gossip.announcements().onStorageChanged(canStore);
    catchUp.reader().onStorageChanged(canStore, now, out);
    catchUp.recovery().comparisons().onStorageChanged(canStore);
    // Peers must hear even of a state that ends in this batch, to repeat what was dropped in it.
    report(now, out);
  }

  public void onIndexingChanged(boolean canIndex) {
    own.onIndexingChanged(canIndex);
  }

  /** Another link may have become a peer's primary one. */
  public void onLinksChanged() {
    mayHaveNewLink = true;
  }

  public void onReported(LinkId link, PeerId from, NodeCondition condition) {
    if (condition.cannotStore() || !knownPeers.canStore(from)) {
      unable.add(from);
    }
    links.streams().onCondition(link, condition);
    knownPeers.forget();
  }

  public void onBatchEnded(Instant now, Effects out) {
    report(now, out);
    if (!unable.isEmpty()) {
      // A report also ends with its link, after which the peer may be reachable in another way.
      unable.stream().filter(knownPeers::canStore).toList().forEach(peer -> resume(peer, now));
    }
  }

  private void resume(PeerId peer, Instant now) {
    unable.remove(peer);
    knownPeers.forget();
    if (links.reachable().contains(peer)) {
      outbox.custody().onPeerCanStore(peer, now).forEach(what -> gossip.onRetried(what, peer));
    }
  }

  private void report(Instant now, Effects out) {
    List<PeerId> hubs = membership.hubs();
    if (hubs.size() > 1 && !links.isLeaf(self)) {
      own.observe(
          catchUp.reader().isBehind(now),
          links.reachable().stream().allMatch(knownPeers::isReadOnly),
          now);
    }
    NodeCondition present = own.at(now);
    if (mayHaveNewLink || !present.equals(reported)) {
      mayHaveNewLink = false;
      reported = present;
      links.streams().report(present, out);
    }
  }
}
