package dev.sorcha.peer.core.wiring.relaying;

import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.guard.Guard;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.members.Members;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.outbox.RelayedCopies;
import dev.sorcha.peer.core.tunnel.RelayedPings;
import dev.sorcha.peer.core.tunnel.Relays;
import dev.sorcha.peer.core.tunnel.Tunnels;
import dev.sorcha.peer.core.wiring.dialling.KnownPeers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Connects tunnels to the links of members, and to the calls that use them. Only peers with a
 * certificate of the network take part.
 */
public final class Relaying {

  private static final Duration TICK = Duration.ofSeconds(1);

  private final Links links;
  private final Members members;
  private final Guard guard;
  private final KnownPeers knownPeers;
  private final Relays relays;
  private final Tunnels tunnels;
  private final RelayedCopies copies;
  private final CopyConfirmations confirmations;
  private final RelayedPings pings = new RelayedPings(this::nextCall);

  /** Whether links, lists or certificates may have changed since the last update. */
  private boolean isStale;

  private boolean isTimerArmed;
  private long lastCall;

  public Relaying(
      PeerId self,
      Links links,
      Members members,
      Guard guard,
      KnownPeers knownPeers,
      Relays relays,
      RelayedCopies copies,
      CopyConfirmations confirmations) {
    this.links = links;
    this.members = members;
    this.guard = guard;
    this.knownPeers = knownPeers;
    this.relays = relays;
    this.tunnels = new Tunnels(self, relays);
    this.copies = copies;
    this.confirmations = confirmations;
  }

  private long nextCall() {
    return ++lastCall;
  }

  private boolean isMember(PeerId peer, Instant now) {
    return members.isCertified(peer) && !guard.isBanned(peer, now);
  }

  /** A peer has shown a certificate, which may change its role. */
  public void onVouched(PeerId peer) {
    isStale |= links.streams().speaksOurs(peer) || relays.live().contains(peer);
  }

  /** A member may have been removed. */
  public void onPeersChanged() {
    isStale = true;
  }

  public void onHello(LinkId link) {
    links.streams().peerOf(link).ifPresent(relays::onHello);
    isStale = true;
  }

  public void onLinkDown(LinkId link, Instant now, Effects out) {
    isStale = true;
    update(now, out);
    tunnels.onLinkDown(link, now, out);
  }

  public void onLinked(PeerId from, Frame.Linked linked, Instant now, Effects out) {
    if (isMember(from, now)) {
      relays.onLinked(from, linked.members());
      isStale = true;
      // An acknowledgement in the same batch must find the members counted.
      update(now, out);
    }
  }

  public void onFrame(LinkId link, PeerId from, Frame.Tunnel frame, Instant now, Effects out) {
    if (isMember(from, now)) {
      update(now, out);
      tunnels.onFrame(Optional.of(link), frame, now, out);
    }
  }

  public void onInput(Input.OfRelay input, Instant now, Effects out) {
    update(now, out);
    switch (input) {
      case Input.FromTunnel(var frame) -> tunnels.onFrame(Optional.empty(), frame, now, out);
      case Input.RelayedPingAsked(var member, var replyTo) -> {
        if (guard.isBanned(member, now)) {
          out.tell(replyTo, Report.Pinged.failed("it is banned or removed"));
        } else {
          pings.onAsked(member, replyTo, out);
        }
      }
      case Input.CopiesRequested request -> {
        if (isMember(request.from(), now)) {
          confirmations.onRequested(request, now, out);
        } else {
          out.relay(new Effect.TellCopies(request.call(), Optional.empty()));
        }
      }
      case Input.CopiesTold(var call, var from, var states) when isMember(from, now) -> {
        relays.onCalled(from, true, now);
        copies.onAnswered(call, from, states, now, out);
        Optional<PeerId> relay = tunnels.firstLinkTo(from).flatMap(links.streams()::peerOf);
        pings.onAnswered(call, from, relay, now, out);
      }
      case Input.CopiesTold(var call, var from, _) ->
          onCallFailed(call, from, "it is not a member", now, out);
      case Input.CopiesNotTold(var call, var to, var detail) ->
          onCallFailed(call, to, detail, now, out);
    }
  }

  private void onCallFailed(long call, PeerId to, String detail, Instant now, Effects out) {
    relays.onCalled(to, false, now);
    copies.onFailed(call, to, now);
    pings.onFailed(call, detail, out);
    isStale = true;
  }

  public void onDue(Instant now, Effects out) {
    isTimerArmed = false;
    isStale |= relays.isWaiting(now);
    tunnels.onDue(now, out);
  }

  /** Call it before acknowledgements are sent, so that a member knows whom else to wait for. */
  public void onBatchEnded(Instant now, Effects out) {
    update(now, out);
    confirmations.review(now, out);
    copies.onBatchEnded(this::nextCall, now, out);
    if (!isTimerArmed
        && (!tunnels.isEmpty() || !confirmations.isEmpty() || relays.isWaiting(now))) {
      isTimerArmed = true;
      out.schedule(TICK, new Timer.TunnelsDue());
    }
  }

  /** Applies changes of links and lists. */
  private void update(Instant now, Effects out) {
    if (!isStale || !members.isPrivate()) {
      return;
    }
    isStale = false;
    List<Relays.Neighbour> linked = new ArrayList<>();
    for (PeerId peer : links.reachableAndLeaves()) {
      if (isMember(peer, now)
          && links.route(peer) instanceof Router.Route.Stream(var link, var dialect)
          && dialect == Dialect.OURS) {
        linked.add(
            new Relays.Neighbour(
                peer,
                link,
                !knownPeers.isReadOnly(peer) && !links.isLeaf(peer),
                links.isLeaf(peer)));
      }
    }
    relays.update(
        linked, peer -> guard.isBanned(peer, now) || knownPeers.isReadOnly(peer), now, out);
    knownPeers.forget();
  }

  public Usage usage() {
    return tunnels.usage();
  }
}
