package dev.sorcha.peer.core.wiring.dialling;

import dev.sorcha.peer.core.address.AddressConfig;
import dev.sorcha.peer.core.address.DialBacks;
import dev.sorcha.peer.core.address.OwnAddress;
import dev.sorcha.peer.core.address.Reachability;
import dev.sorcha.peer.core.boundary.AddressFindings;
import dev.sorcha.peer.core.boundary.DialBackOutcome;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Limit;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.guard.Budgets;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.link.Liveness;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.peers.PeerDirectory;
import java.time.Instant;
import java.util.List;

/**
 * The node's own address: finds it, announces changes to peers, and has peers confirm it by
 * dialling back. Also dials back for peers that ask.
 */
public final class OwnAddressing {

  private final PeerDirectory directory;
  private final Links links;
  private final Liveness liveness;
  private final Budgets budgets;
  private final Dialling dialling;
  private final OwnAddress own;
  private final boolean isOutboundOnly;
  private final boolean isLeaf;
  private final Reachability reachability;
  private final DialBacks dialBacks = new DialBacks();

  public OwnAddressing(
      NodeConfig config,
      PeerDirectory directory,
      Links links,
      Liveness liveness,
      Budgets budgets,
      Dialling dialling) {
    this.directory = directory;
    this.links = links;
    this.liveness = liveness;
    this.budgets = budgets;
    this.dialling = dialling;
    this.isLeaf = config.membership().isLeaf();
    this.isOutboundOnly = config.membership().isOutboundOnly();
    // Nobody dials a metered node or a leaf, so it need not ask for its address.
    this.own =
        new OwnAddress(isOutboundOnly ? AddressConfig.DEFAULT : config.address(), config.self());
    this.reachability = new Reachability(config.address(), own);
  }

  public void onStarted(Instant now, Effects out) {
    own.onStarted(now, out);
  }

  /** The description of this node for a peer at this host. */
  public PeerInfo toldTo(String host) {
    PeerInfo self = own.toldTo(host);
    return isOutboundOnly
        ? new PeerInfo(self.id(), "", 0, self.transports(), self.capabilities())
        : self;
  }

  /** Whether peers have tried to dial this node, and none got through. */
  boolean isUndialable() {
    return reachability.hasOnlyFailed();
  }

  public void onPeerUp(Instant now, Effects out) {
    reachability.onPeerUp(now, out);
  }

  public void onPeerDown(PeerId peer) {
    dialBacks.onPeerDown(peer);
  }

  // The node's own address.

  public void onAddressDue(Instant now, Effects out) {
    own.onDue(now, out);
  }

  /** The machine has joined another network: looks up the address again and probes all links. */
  public void onNetworkChanged(Instant now, Effects out) {
    if (!dialling.isStopping()) {
      own.begin(now, out);
      liveness.onMoved(now, out);
    }
  }

  /**
   * A source returned addresses of this node. Peers and bootstrap nodes learn a new address. If it
   * replaces another one, links from that one may be dead, so the node probes all of them.
   */
  public void onLookedUp(AddressFindings findings, Instant now, Effects out) {
    OwnAddress.News news = own.onLookedUp(findings, out);
    if (news == OwnAddress.News.NONE || dialling.isStopping()) {
      return;
    }
    reachability.onMoved(now, out);
    if (news == OwnAddress.News.MOVED) {
      liveness.onMoved(now, out);
    }
    if (news != OwnAddress.News.PASSAGE) {
      for (PeerId peer : links.reachable()) {
        tellOwnAddress(peer, now, out);
      }
      // New nodes ask bootstrap nodes first, so these must know the address even without a link.
      dialling.dialBootstraps(now, out);
    }
  }

  /** Sends another hello on links that carry our frames, and a registration to all other peers. */
  private void tellOwnAddress(PeerId peer, Instant now, Effects out) {
    switch (links.route(peer)) {
      case Router.Route.Stream(var link, var dialect) -> {
        PeerInfo self = toldTo(links.streams().hostOf(link));
        if (dialect == Dialect.OURS) {
          links.streams().sayHelloAgain(link, self, now, out);
        } else {
          links
              .streams()
              .dialledOf(link)
              .ifPresent(at -> out.call(peer, at, new Request.Register(self)));
        }
      }
      case Router.Route.Unary(var at, var transport) ->
          out.call(peer, at, new Request.Register(toldTo(at.host())));
      case Router.Route.None none -> {}
    }
  }

  public void onAddressAsked(
      boolean fresh, ReplyTo<Report.Address> replyTo, Instant now, Effects out) {
    if (fresh && !dialling.isStopping()) {
      own.begin(now, out);
      reachability.expedite(now, out);
    }
    boolean linked = !links.reachable().isEmpty();
    out.tell(
        replyTo,
        new Report.Address(
            isLeaf
                ? reachability.viewOfLeaf(linked)
                : reachability.view(linked, isOutboundOnly, !links.leaves().isEmpty())));
  }

  // Dialling back.

  public void onDialBackDue(Instant now, Effects out) {
    List<Reachability.Linked> linked =
        links.reachable().stream()
            .filter(peer -> !isOutboundOnly && links.streams().speaksOurs(peer))
            .map(peer -> new Reachability.Linked(peer, links.streams().hostOf(peer)))
            .toList();
    reachability.onDue(linked, now, out);
  }

  public void onDialedBack(
      PeerId from, DialBackOutcome outcome, String seenAt, Instant now, Effects out) {
    reachability.onDialedBack(from, outcome, seenAt, now, out);
  }

  public void onAskDialBack(LinkId link, PeerId from, int port, Instant now, Effects out) {
    boolean mayDial =
        dialBacks.onAsked(
            from,
            links.streams().hostOf(link),
            port,
            directory.addressOf(from),
            own.isOnTheInternet(),
            now,
            out);
    if (mayDial && budgets.take(from, Limit.DIALS, now, out).isPresent()) {
      dialBacks.onChecked(from, DialBackOutcome.BUSY, out);
    } else if (mayDial) {
      directory.checkAsked(from, now, out);
    }
  }

  /** A peer answered a ping, which also answers its request for a dial back. */
  public void onPong(PeerId from, Effects out) {
    dialBacks.onChecked(from, DialBackOutcome.REACHED, out);
  }

  /** A ping failed, which also answers the peer's request for a dial back. */
  public void onPingFailed(PeerId to, Failure failure, Effects out) {
    dialBacks.onChecked(to, outcomeOf(failure), out);
  }

  private static DialBackOutcome outcomeOf(Failure failure) {
    return switch (failure.kind()) {
      case IDENTITY -> DialBackOutcome.ANOTHER_KEY;
      case REFUSED, UNIMPLEMENTED, BUSY -> DialBackOutcome.REACHED;
      // A failed proxy says nothing about the peer, and BUSY makes it ask again.
      case PROXY -> DialBackOutcome.BUSY;
      case UNREACHABLE, NOT_LISTENING, TIMED_OUT, TLS, EXCLUDED, MALFORMED ->
          DialBackOutcome.UNREACHABLE;
    };
  }

  /** Used and maximum entries for dials back. */
  public Usage usage() {
    return dialBacks.usage();
  }
}
