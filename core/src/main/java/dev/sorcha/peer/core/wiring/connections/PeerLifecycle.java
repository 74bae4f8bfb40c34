package dev.sorcha.peer.core.wiring.connections;

import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.guard.Guard;
import dev.sorcha.peer.core.link.LinkOutcome;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.members.MembershipControl;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.peers.PeerDirectory;
import dev.sorcha.peer.core.wiring.dialling.Dialling;
import dev.sorcha.peer.core.wiring.dialling.KnownPeers;
import dev.sorcha.peer.core.wiring.dialling.OwnAddressing;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Notifies all state machines when a peer becomes reachable, changes its transport or is gone. Also
 * disconnects peers. {@link Links} reports such changes only to its caller.
 */
public final class PeerLifecycle implements MembershipControl.Connections {

  private final PeerDirectory directory;
  private final Links links;
  private final Guard guard;

  private final TransactionPeers transactions;
  private final KnownPeers knownPeers;
  private final OwnAddressing addressing;
  private final Dialling dialling;

  /** The peer that called last. Peers without a link have no other address that is certain. */
  private Optional<Caller> caller = Optional.empty();

  public PeerLifecycle(
      PeerDirectory directory,
      Links links,
      Guard guard,
      TransactionPeers transactions,
      KnownPeers knownPeers,
      OwnAddressing addressing,
      Dialling dialling) {
    this.directory = directory;
    this.links = links;
    this.guard = guard;

    this.transactions = transactions;
    this.knownPeers = knownPeers;
    this.addressing = addressing;
    this.dialling = dialling;
  }

  TransactionPeers transactions() {
    return transactions;
  }

  void onUp(PeerId peer, Instant now, Effects out) {
    transactions.onUp(peer, !(links.route(peer) instanceof Router.Route.Unary));
    out.publish(new NodeEvent.PeerUp(peer, links.pathOf(peer), links.streams().isLinked(peer)));
    if (links.isLeaf(peer)) {
      directory.onLeafUp(peer);
      return;
    }
    directory.onPeerUp(peer, now, out);
    knownPeers.forget();
    directory.assess(out);
    addressing.onPeerUp(now, out);
  }

  /** A hello showed that the peer understands our frames. */
  void onOurs(PeerId peer, Instant now, Effects out) {
    // If the link breaks, the peer's first answer to a call corrects this.
    knownPeers.setConfirming(peer, true);

    // A read would leave a cursor at a probed hub, which holds its retention back.
    if (!dialling.isProbing(peer)) {
      transactions.onOurs(peer, now, out);
    }
  }

  /** A peer reconnected before the loss of its old link was noticed. */
  void onRenewed(PeerId peer, Instant now, Effects out) {
    transactions.onRenewed(peer, now, out);
    onOurs(peer, now, out);
  }

  void onDown(PeerId peer, String reason, Instant now, Effects out) {
    onDown(peer, reason, false, false, now, out);
  }

  /**
   * @param silent whether the node gave the peer up for its silence
   * @param excused whether other peers reach the peer, or this node has moved
   */
  private void onDown(
      PeerId peer, String reason, boolean silent, boolean excused, Instant now, Effects out) {
    transactions.onDown(peer, now, out);
    links.onPeerDown(peer);
    out.publish(new NodeEvent.PeerDown(peer, reason));
    if (links.isLeaf(peer)) {
      directory.onLeafDown(peer);
      return;
    }
    directory.onPeerDown(peer, silent, excused, now, out);
    knownPeers.forget();

    addressing.onPeerDown(peer);
    directory.assess(out);
    dialling.reconsider();
  }

  @Override
  public List<PeerId> reachable() {
    return links.reachableAndLeaves();
  }

  @Override
  public Optional<PeerAddress> unaryAddressOf(PeerId peer) {
    return links.route(peer) instanceof Router.Route.Unary(var at, _)
        ? Optional.of(at)
        : Optional.empty();
  }

  @Override
  public void cutOff(PeerId peer, CloseReason why, String reason, Instant now, Effects out) {
    if (links.cutOff(peer, why, out) == LinkOutcome.DOWN) {
      onDown(peer, reason, now, out);
    }
  }

  @Override
  public void onRemoved(PeerId peer, Optional<PeerId> successor, Instant now, Effects out) {
    directory.onRemoved(peer, successor, now, out);
    exclude(peer, successor, "removed from the network", now, out);
  }

  @Override
  public void onRevoked(PeerId peer, Instant now, Effects out) {
    directory.onRevoked(peer, now, out);
    exclude(peer, Optional.empty(), "its certificate is revoked", now, out);
  }

  @Override
  public void onReinstated(PeerId peer) {
    directory.onReinstated(peer);
  }

  private void exclude(
      PeerId peer, Optional<PeerId> successor, String reason, Instant now, Effects out) {
    cutOff(peer, CloseReason.EXCLUDED, reason, now, out);
    knownPeers.forget();
    transactions.onRemoved(peer, successor, now, out);
    directory.assess(out);
  }

  @Override
  public void retire(String reason, Instant now, Effects out) {
    dialling.onStopping();
    for (PeerId peer : links.reachableAndLeaves()) {
      cutOff(peer, CloseReason.SHUTDOWN, reason, now, out);
    }
  }

  /** Closes a link that this node dialled and does not need. Neither end dials again soon. */
  void leave(PeerId peer, String reason, Instant now, Effects out) {
    directory.onTurnedAway(peer, now, out);
    cutOff(peer, CloseReason.FULL, reason, now, out);
  }

  /**
   * Closes a link that a large network can spare. A small one that is still growing keeps it,
   * because its full mesh would lack that link until the pause of both ends is over.
   */
  void leaveIfSpare(PeerId peer, String reason, Instant now, Effects out) {
    if (!dialling.isWholeAtRest()) {
      leave(peer, reason, now, out);
    }
  }

  /**
   * Closes every connection to a silent peer.
   *
   * @param excused whether other peers reach the peer, or this node has moved
   */
  void giveUp(PeerId peer, String reason, boolean excused, Instant now, Effects out) {
    if (links.cutOff(peer, CloseReason.SILENT, out) == LinkOutcome.DOWN) {
      onDown(peer, reason, true, excused, now, out);
    }
  }

  /** A peer calls. The next violations may be in this call. */
  public void onCalledBy(Caller from) {
    caller = Optional.of(from);
  }

  /** Records a protocol violation. A peer with too many of them is banned and disconnected. */
  public void onOffence(PeerId peer, Offence offence, String detail, Instant now, Effects out) {
    Caller from = new Caller(peer, hostOf(peer));
    if (guard.onOffence(from, directory.addressOf(peer), offence, detail, now, out)) {
      cutOff(peer, CloseReason.BANNED, "banned", now, out);
    }
  }

  /** The IP address of a peer, as a socket shows it; empty if this is not known. */
  private String hostOf(PeerId peer) {
    String linked = links.streams().hostOf(peer);
    return linked.isEmpty()
        ? caller.filter(last -> last.id().equals(peer)).map(Caller::host).orElse("")
        : linked;
  }
}
