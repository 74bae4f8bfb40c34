package dev.sorcha.peer.core.wiring.connections;

import dev.sorcha.peer.core.boundary.Ban;
import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Limit;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.guard.Budgets;
import dev.sorcha.peer.core.guard.Guard;
import dev.sorcha.peer.core.link.LinkOutcome;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.link.Liveness;
import dev.sorcha.peer.core.members.MembershipControl;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.peers.PeerDirectory;
import dev.sorcha.peer.core.wiring.dialling.Dialling;
import dev.sorcha.peer.core.wiring.dialling.OwnAddressing;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Handles peers with a link: hellos, peer lists, silence and lost links. {@link UnaryPeers} handles
 * peers without one.
 */
public final class LinkedPeers {

  /** Links that the node dials first after a restart. */
  private static final int ANCHORS = 4;

  private final NodeConfig config;
  private final PeerDirectory directory;
  private final Links links;
  private final Liveness liveness;
  private final Guard guard;
  private final Budgets budgets;
  private final OwnAddressing addressing;
  private final Dialling dialling;
  private final PeerLifecycle lifecycle;
  private final MembershipControl membership;

  public LinkedPeers(
      NodeConfig config,
      PeerDirectory directory,
      Links links,
      Liveness liveness,
      Guard guard,
      Budgets budgets,
      OwnAddressing addressing,
      Dialling dialling,
      PeerLifecycle lifecycle,
      MembershipControl membership) {
    this.membership = membership;
    this.config = config;
    this.directory = directory;
    this.links = links;
    this.liveness = liveness;
    this.guard = guard;
    this.budgets = budgets;
    this.addressing = addressing;
    this.dialling = dialling;
    this.lifecycle = lifecycle;
  }

  public void onStarted(Input.Started started, Instant now, Effects out) {
    dialling.reconsider();
    directory.onStarted(started.bootstrap(), started.stored(), now, out);
    // The table on disk may be older than a ban.
    guard.bans(now).stream()
        .filter(Ban::isByOperator)
        .forEach(ban -> directory.remove(ban.peer(), out));
    links.onStarted(started.stored().peers(), now, out);
    liveness.onStarted(now, out);
    addressing.onStarted(now, out);
  }

  public void onStopping(Effects out) {
    dialling.onStopping();
    directory.onStopping();
    directory.save(links.streams().oldestDialled(ANCHORS), out);
    links.streams().closeAll(CloseReason.SHUTDOWN, out);
  }

  /** The batch of inputs is complete: schedules saves and chooses peers to dial. */
  public void onBatchEnded(Instant now, Effects out) {
    directory.onBatchEnded(now, out);
    dialling.onBatchEnded(now, out);
  }

  public void onPeersSaveDue(Effects out) {
    directory.save(links.streams().oldestDialled(ANCHORS), out);
  }

  // Links.

  public void onLinkUp(Input.LinkUp up, Instant now, Effects out) {
    if (up.peer().equals(config.self().id())) {
      up.dialled().ifPresent(directory::onSelfDialled);
      directory.assess(out);
    }
    links.onLinkUp(up, addressing.toldTo(up.host()), now, out);
    if (dialling.isStopping()) {
      links.streams().close(up.link(), CloseReason.SHUTDOWN, out);
    } else if (guard.isBanned(up.peer(), now)) {
      boolean isRemoved = membership.isRemoved(up.peer());
      links.streams().close(up.link(), isRemoved ? CloseReason.EXCLUDED : CloseReason.BANNED, out);
    } else if (up.direction() == Direction.INBOUND
        && budgets.take(up.peer(), Limit.LINKS, now, out).isPresent()) {
      links.streams().close(up.link(), CloseReason.FULL, out);
    }
  }

  public void onLinkDown(LinkId link, String reason, Instant now, Effects out) {
    Optional<PeerId> peer = links.streams().peerOf(link);
    boolean wasUsable = links.streams().speaksOurs(link);
    LinkOutcome outcome = links.onLinkDown(link, now, out);
    // Whatever this releases must go to a link that remains.
    peer.ifPresent(id -> lifecycle.transactions().onLinkGone(id, out));
    if (outcome == LinkOutcome.DOWN) {
      peer.ifPresent(id -> lifecycle.onDown(id, reason, now, out));
    } else if (outcome == LinkOutcome.RENEWED) {
      peer.ifPresent(id -> lifecycle.onRenewed(id, now, out));
    } else if (wasUsable) {
      peer.ifPresent(id -> lifecycle.transactions().onDuplicateGone(id, out));
    }
    peer.ifPresent(dialling::rememberTransport);
    dialling.reconsider();
  }

  public void onDialFailed(Input.DialFailed failed, Instant now, Effects out) {
    PeerAddress address = failed.address();
    dialling.reconsider();
    if (failed.failure().kind() == Failure.Kind.IDENTITY) {
      failed
          .presented()
          .ifPresent(key -> directory.onOtherKey(address, key, failed.shared(), now, out));
    }
    Optional<PeerId> unexpected =
        failed.presented().filter(key -> links.dials().expectsAnother(address, key));
    switch (links.dials().onFailed(failed, now, out)) {
      case Links.DialEnd.Goes() -> {}
      case Links.DialEnd.Failed(var presented, var failure) -> {
        out.publish(new NodeEvent.DialFailed(address, failure));
        directory.onDialFailed(address, presented, failure, now, out);
        unexpected.ifPresent(
            key -> dialling.onOtherKey(address, key, membership.isListed(key), now, out));
      }
    }
  }

  /**
   * Handles the facts that any frame proves: the sender is alive and uses a certain dialect.
   *
   * @return the sender; empty if the frame must be ignored
   */
  public Optional<PeerId> onFrame(
      LinkId link, Frame frame, boolean ours, Instant now, Effects out) {
    Optional<PeerId> sender = links.streams().peerOf(link);
    if (sender.isEmpty() || guard.isBanned(sender.get(), now) || links.streams().isRefused(link)) {
      return Optional.empty();
    }
    PeerId from = sender.get();
    liveness.onHeard(link, now, out);
    if (frame instanceof Frame.Hello hello) {
      onHello(link, from, hello, now, out);
      return Optional.empty();
    }
    LinkOutcome outcome = links.onOtherFrame(link, ours, out);
    onLinkOutcome(link, outcome, now, out);
    if (outcome == LinkOutcome.VIOLATION || outcome == LinkOutcome.FULL) {
      return Optional.empty();
    }
    if (!(frame instanceof Frame.Goodbye)) {
      onLinkOutcome(link, links.streams().onUsed(link, out), now, out);
    }
    directory.onContact(from, now);
    return sender;
  }

  private void onHello(LinkId link, PeerId from, Frame.Hello hello, Instant now, Effects out) {
    PeerInfo claim = hello.self();
    if (!claim.id().equals(from)) {
      lifecycle.onOffence(
          from, Offence.FALSE_SENDER, "hello in the name of " + claim.id(), now, out);
      links.streams().close(link, CloseReason.PROTOCOL, out);
      return;
    }
    if (!links.streams().takesHello(link)) {
      return;
    }
    if (!links.isLeaf(from)) {
      directory.onClaim(
          claim, links.streams().hostOf(link), links.streams().dialledOf(link), now, out);
    }
    if (hello.isTooOld()) {
      directory.onTooOld(from, now, out);
      directory.redials().onRefused(from);
      links.streams().refuse(link, out);
      return;
    }
    dialling.rememberTransport(from);
    links.streams().setSendsHints(link, hello.sendsHints());
    onLinkOutcome(link, links.onHello(link, hello.alone(), out), now, out);
    if (links.streams().speaksOurs(from)) {
      membership.onOurs(from, out);
      lifecycle.onOurs(from, now, out);
    }
    dialling.reconsider();
  }

  public void onHelloExpired(LinkId link, Instant now, Effects out) {
    LinkOutcome outcome = links.onHelloExpired(link, out);
    if (outcome == LinkOutcome.UP || outcome == LinkOutcome.REROUTED) {
      registerWithLegacyPeer(link, now, out);
    }
    onLinkOutcome(link, outcome, now, out);
  }

  /** Registers with a legacy peer, which does not understand the hello of this node. */
  private void registerWithLegacyPeer(LinkId link, Instant now, Effects out) {
    Optional<PeerAddress> dialled = links.streams().dialledOf(link);
    Optional<PeerId> peer = links.streams().peerOf(link);
    if (dialled.isPresent() && peer.isPresent()) {
      Capabilities untold = new Capabilities(true, true, 0);
      PeerInfo silent =
          new PeerInfo(peer.get(), "", 0, List.of(Transport.GRPC_STREAM, Transport.GRPC), untold);
      directory.onClaim(
          directory.claimOf(peer.get()).orElse(silent),
          links.streams().hostOf(link),
          dialled,
          now,
          out);
      out.call(
          peer.get(),
          dialled.get(),
          new Request.Register(addressing.toldTo(links.streams().hostOf(link))));
    }
  }

  public void onPeers(PeerId from, String fromHost, Frame.Peers list, Instant now, Effects out) {
    List<PeerInfo> peers =
        list.peers().stream().filter(peer -> !guard.isExcluded(peer.id(), now)).toList();
    directory.lists().onPeers(from, fromHost, peers, list.total(), now, out);
    directory.assess(out);
    dialling.reconsider();
  }

  public void onGoodbye(LinkId link, PeerId from, CloseReason reason, Instant now, Effects out) {
    links.streams().onGoodbye(link);
    if (reason == CloseReason.DUPLICATE) {
      // This goodbye may overtake the hello on the link that stays. The peer would not notice a
      // break between the two links, and so would not repeat what this node forgets in it.
      links
          .streams()
          .ungreetedBeside(link)
          .ifPresent(stays -> onLinkOutcome(stays, links.onHello(stays, false, out), now, out));
    }
    if (links.isLeaf(from)) {
      return;
    }
    if (reason == CloseReason.DUPLICATE && !links.hasAnother(link)) {
      directory.onReplaced(from, links.streams().dialledOf(link), now, out);
    }
    if (reason == CloseReason.SHUTDOWN) {
      directory.onGoodbye(from);
    }
    if (reason == CloseReason.FULL || reason.isFault()) {
      directory.onTurnedAway(from, now, out);
    }
    // A peer gives the same reason when it no longer needs a link that it has dialled.
    if (reason == CloseReason.FULL && links.streams().dialledOf(link).isPresent()) {
      directory.onFull(from);
    }
    if (reason == CloseReason.FULL || reason == CloseReason.DUPLICATE || reason.isFault()) {
      directory.redials().onRefused(from);
    }
  }

  private void onLinkOutcome(LinkId link, LinkOutcome outcome, Instant now, Effects out) {
    Optional<PeerId> peer = links.streams().peerOf(link);
    if (peer.isEmpty()) {
      return;
    }
    switch (outcome) {
      case UNCHANGED -> {}
      case UP -> lifecycle.onUp(peer.get(), now, out);
      case REROUTED -> lifecycle.transactions().onRerouted(peer.get(), out);
      case RENEWED -> lifecycle.onRenewed(peer.get(), now, out);
      case DOWN -> lifecycle.onDown(peer.get(), "link closed", now, out);
      case FULL -> {
        if (links.streams().speaksOurs(link)) {
          Frame.Peers others = directory.lists().listFor(peer.get(), Frame.MAX_PEERS, now);
          out.sendOn(link, Dialect.OURS, others);
        }
        links.streams().close(link, CloseReason.FULL, out);
      }
      case VIOLATION -> {
        lifecycle.onOffence(peer.get(), Offence.MALFORMED, "a frame before the hello", now, out);
        links.streams().close(link, CloseReason.PROTOCOL, out);
      }
    }
  }

  // Liveness.

  public void onLinksDue(Instant now, Effects out) {
    liveness.onDue(now, out);
    links.streams().closeSpares(now, out);
    membership.onLinksDue(now, out);
    directory.onSilent(liveness.silent(now), now, out);
    dialling.onLinksDue(now, out);
    if (config.membership().isOutboundOnly()) {
      String reason =
          config.membership().metered()
              ? "a metered node keeps one link"
              : "a leaf keeps two links";
      // Bootstrap nodes are dialled together, and peers may remember an address of this node.
      links.reachable().stream()
          .filter(peer -> !dialling.isProbing(peer))
          .skip(config.membership().maxLinks())
          .forEach(peer -> lifecycle.leave(peer, reason, now, out));
    }
  }

  public void onPong(LinkId link, PeerId from, long number, Instant now) {
    liveness
        .onPong(link, number, now)
        .ifPresent(took -> {
          directory.onRoundTrip(from, took, now);
          links.onRoundTrip(from, took);
        });
  }

  public void onAskReach(PeerId from, PeerId target, Instant now, Effects out) {
    // Without a check, the answer is that this node does not reach the peer either.
    if (!liveness.onAskReach(from, target, now, out)
        && budgets.take(from, Limit.DIALS, now, out).isEmpty()) {
      directory.check(target, now, out);
    }
  }

  public void onReach(PeerId target, boolean reached) {
    liveness.onReach(target, reached);
  }

  public void onReachExpired(PeerId peer, Instant now, Effects out) {
    liveness
        .onReachExpired(peer, now, out)
        .ifPresent(silent -> {
          String reason =
              silent.reached()
                  ? "the link is silent, but other peers reach the peer"
                  : "silent, and no other peer reaches it";
          lifecycle.giveUp(peer, reason, silent.reached(), now, out);
        });
  }

  public void onProbeExpired(Instant now, Effects out) {
    for (Liveness.Silent silent : liveness.onProbeExpired(now)) {
      lifecycle.giveUp(
          silent.peer(), "silent since this node has another address", silent.reached(), now, out);
    }
  }
}
