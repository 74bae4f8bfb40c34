package dev.sorcha.peer.core.wiring.connections;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.outbox.Outbox;
import dev.sorcha.peer.core.wiring.bodies.LargeBodies;
import dev.sorcha.peer.core.wiring.catchup.CatchUp;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Tells the state machines that carry transactions when a peer comes, changes its transport or
 * goes.
 */
public final class TransactionPeers {

  private final Links links;
  private final Gossip gossip;
  private final LargeBodies large;
  private final Outbox outbox;
  private final CatchUp catchUp;

  public TransactionPeers(
      Links links, Gossip gossip, LargeBodies large, Outbox outbox, CatchUp catchUp) {
    this.links = links;
    this.gossip = gossip;
    this.large = large;
    this.outbox = outbox;
    this.catchUp = catchUp;
  }

  /**
   * @param streams whether the peer accepts lists of announcements
   */
  void onUp(PeerId peer, boolean streams) {
    updateRefetches(peer);
    if (links.isLeaf(peer)) {
      gossip.onLeafUp(peer);
      return;
    }
    List<Announcement> own = outbox.custody().onPeerUp(peer);
    if (catchUp.exchangesLogsWith(peer)) {
      gossip.onReaderUp(peer, own, outbox::contains);
    } else {
      gossip.onPeerUp(peer, streams, links.streams().speaksOurs(peer), own, outbox::contains);
    }
  }

  private void updateRefetches(PeerId peer) {
    gossip.refetches().onPeerUp(peer, links.isLeaf(peer) || links.streams().speaksOurs(peer));
  }

  void onOurs(PeerId peer, Instant now, Effects out) {
    updateRefetches(peer);
    if (!links.isLeaf(peer)) {
      gossip.onOurs(peer);
    }
    catchUp.onOurs(peer, now, out);
  }

  /** A reachable peer has got a stream in place of unary calls. */
  void onRerouted(PeerId peer, Effects out) {
    updateRefetches(peer);
    gossip.onStreamOpened(peer);
    large.onTransportChanged(peer, out);
  }

  void onRenewed(PeerId peer, Instant now, Effects out) {
    gossip.onPeerDown(peer);
    large.onTransportChanged(peer, out);

    catchUp.onPeerDown(peer, now, out);
    outbox.custody().onPeerDown(peer);
    onUp(peer, true);
  }

  /** One of the links to a peer ended. */
  void onLinkGone(PeerId peer, Effects out) {
    large.server().onLinkGone(peer, out);
    catchUp.onLinkGone(peer, out);
  }

  /** One of two links to a peer has closed, and may have had responses on their way. */
  void onDuplicateGone(PeerId peer, Effects out) {
    large.transfers().onDuplicateGone(peer, out);
  }

  void onDown(PeerId peer, Instant now, Effects out) {
    gossip.onPeerDown(peer);
    large.onPeerDown(peer, out);
    catchUp.onPeerDown(peer, now, out);
    if (!links.isLeaf(peer)) {
      outbox.custody().onPeerDown(peer);
    }
  }

  void onRemoved(PeerId peer, Optional<PeerId> successor, Instant now, Effects out) {
    successor.ifPresent(key -> catchUp.reader().onKeyChanged(key, now, out));
    outbox.custody().onRemoved(peer);
  }
}
