package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.StoredPeer;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Chooses the transport to each peer: a stream ({@link Streams}) or unary calls ({@link
 * UnaryRoutes}).
 *
 * <p>Always true: a peer with a primary link has no unary route. Changes are reported as a {@link
 * LinkOutcome}. {@link Climbs} and {@link Ladder} find new transports.
 *
 * <p>Operations that must keep several transports consistent are methods of this class. Callers use
 * a part directly, such as {@link #streams}, for the others.
 */
public final class Links implements Router {

  /**
   * Pause before the next try while all slots for dials are taken, or the peer is being dialled. A
   * guess.
   */
  private static final Duration CLIMB_AGAIN = Duration.ofSeconds(1);

  private final PeerId self;
  private final Streams streams;
  private final UnaryRoutes unary;
  private final Ladder ladder;
  private final Climbs climbs;
  private final CallRetries retries;
  private final LeafLinks leaves;

  public Links(LinkConfig config, PeerId self, LeafLinks leaves, RandomGenerator random) {
    this.leaves = leaves;
    this.self = self;
    this.streams = new Streams(config, self, leaves);
    this.unary = new UnaryRoutes(config);
    this.ladder = new Ladder(config.ladder(), leaves.isSelfLeaf(), random);
    this.climbs = new Climbs(config, self, ladder, peer -> fallbackOf(peer).isPresent());
    this.retries = new CallRetries(config.ladder(), random);
  }

  /** Returns the part that holds the open links. */
  public Streams streams() {
    return streams;
  }

  /** Returns the part that remembers which transports reach each peer. */
  public Ladder ladder() {
    return ladder;
  }

  /** Returns the part that runs the dials in flight. */
  public Climbs dials() {
    return climbs;
  }

  /** Restores the last working transports of an earlier run. */
  public void onStarted(List<StoredPeer> peers, Instant now, Effects out) {
    for (StoredPeer peer : peers) {
      peer.transport()
          .ifPresent(transport -> ladder.restore(peer.info().id(), transport, now, out));
    }
  }

  /** The limit for links that peers dial has changed. Existing links stay. */
  public void onReconfigured(int maxInbound) {
    streams.onReconfigured(maxInbound);
  }

  // Dials.

  /** Dials an address, unless a dial of it is in flight. */
  public void dial(PeerAddress address, Optional<PeerId> expected, Instant now, Effects out) {
    if (!climbs.contains(address)) {
      climbs.begin(address, ladder.begin(expected, now), out);
    }
  }

  /** Tries better transports to the peers for which that is due. */
  public void onClimbDue(Instant now, Effects out) {
    boolean isWaiting = false;
    for (PeerId peer : ladder.due(now)) {
      if (climbs.free() <= 0 || climbs.expects(peer)) {
        isWaiting = true;
      } else if (fallbackOf(peer).orElse(null) instanceof Fallback(var at, var current)) {
        boolean awaitsHello = !current.opensLink() && streams.isEngaged(peer);
        if (!awaitsHello && !climbs.contains(at)) {
          ladder.beginAbove(peer, current, now).ifPresent(climb -> climbs.begin(at, climb, out));
        }
        ladder.onClimbed(peer, now, out);
      } else {
        ladder.forgetTransport(peer);
      }
    }
    if (isWaiting) {
      out.schedule(CLIMB_AGAIN, new Timer.ClimbDue());
    }
  }

  /** How this node reaches a peer instead of by an ordinary stream. */
  private record Fallback(PeerAddress at, DialStep attempt) {}

  private Optional<Fallback> fallbackOf(PeerId peer) {
    if (unary.route(peer) instanceof Route.Unary(var at, var transport)) {
      return Optional.of(
          new Fallback(at, transport == Transport.REST ? DialStep.REST : DialStep.UNARY));
    }
    return streams
        .primary(peer)
        .filter(link -> link.isUpgraded)
        .flatMap(link -> link.dialled)
        .map(at -> new Fallback(at, DialStep.UPGRADE));
  }

  /** The state of a dial after a failure on one transport. */
  public sealed interface DialEnd {

    /** The next transport is tried, or the peer stays on its current one. */
    record Goes() implements DialEnd {}

    /**
     * No transport works.
     *
     * @param presented the key that answered on any transport
     * @param failure the last failure, with the result of each transport in its detail
     */
    record Failed(Optional<PeerId> presented, Failure failure) implements DialEnd {}
  }

  // Streams.

  /** A stream is open: sends a hello and waits for the peer's. */
  public void onLinkUp(Input.LinkUp up, PeerInfo selfInfo, Instant now, Effects out) {
    up.dialled().ifPresent(at -> climbs.onStreamOpened(up.peer(), at, now, out));
    ladder.onHeard(up.peer(), out);
    streams.onUp(new Link(up, now), selfInfo, out);
  }

  /**
   * A hello arrived.
   *
   * @param alone whether the peer claims to have no other link
   */
  public LinkOutcome onHello(LinkId id, boolean alone, Effects out) {
    return withoutOthers(id, streams.onHello(id, alone, out));
  }

  /**
   * A frame other than a hello arrived.
   *
   * @param ours whether it is one of our frames or an original message
   */
  public LinkOutcome onOtherFrame(LinkId id, boolean ours, Effects out) {
    return withoutOthers(id, streams.onOtherFrame(id, ours, out));
  }

  /** The time-out for a hello has passed. */
  public LinkOutcome onHelloExpired(LinkId id, Effects out) {
    return withoutOthers(id, streams.onHelloExpired(id, out));
  }

  /** Drops other transports to a peer that has got a link. */
  private LinkOutcome withoutOthers(LinkId id, LinkOutcome outcome) {
    if (outcome != LinkOutcome.UP) {
      return outcome;
    }
    PeerId peer = streams.find(id).orElseThrow().peer;
    return unary.remove(peer) ? LinkOutcome.REROUTED : LinkOutcome.UP;
  }

  /** A stream ended. */
  public LinkOutcome onLinkDown(LinkId id, Instant now, Effects out) {
    streams.find(id).filter(Link::isReady).ifPresent(link -> ladder.onLinkEnded(link, now, out));
    return streams.onDown(id);
  }

  /** Whether this node has, or is dialling, another link to the same peer. */
  public boolean hasAnother(LinkId id) {
    return streams.hasAnother(id) || streams.peerOf(id).filter(climbs::expects).isPresent();
  }

  /** Closes every link to a peer and forgets its unary route. */
  public LinkOutcome cutOff(PeerId peer, CloseReason reason, Effects out) {
    boolean hadRoute = unary.remove(peer);
    hadRoute |= streams.cutOff(peer, reason, out);
    return hadRoute ? LinkOutcome.DOWN : LinkOutcome.UNCHANGED;
  }

  // Calls.

  /** Adds a peer that answers unary calls at this address but opens no stream. */
  public LinkOutcome addUnary(PeerId peer, PeerAddress at, Transport transport) {
    if (peer.equals(self) || streams.isLinked(peer) || !unary.add(peer, at, transport)) {
      return LinkOutcome.UNCHANGED;
    }
    return LinkOutcome.UP;
  }

  /** A peer answered a call. */
  public void onAnswered(PeerId peer, Request request, Effects out) {
    retries.onAnswered(peer, request);
    ladder.onCalled(peer, transport(peer), true);
    ladder.onHeard(peer, out);
    unary.onAnswered(peer);
  }

  /** A peer has called this node. */
  public void onCalledBy(PeerId peer) {
    unary.onCalledBy(peer);
  }

  /** Returns the unary peers that have been idle for so long that they need a ping. */
  public Map<PeerId, PeerAddress> takeIdleUnaryPeers(Instant now) {
    return unary.takeIdle(now);
  }

  /** A unary call of ours failed. */
  public LinkOutcome onCallFailed(PeerId peer, Failure failure) {
    ladder.onCalled(peer, transport(peer), false);
    if (!unary.onFailed(peer, failure)) {
      return LinkOutcome.UNCHANGED;
    }
    // The next dial tries all transports.
    ladder.forgetTransport(peer);
    return LinkOutcome.DOWN;
  }

  /** Schedules another attempt of a failed call, if that may help. Returns whether it did. */
  public boolean retry(PeerId to, Request request, Failure failure, Instant now, Effects out) {
    return unary.contains(to) && retries.onFailed(to, request, failure, now, out);
  }

  /**
   * A peer asks to repeat a notification or registration after a while.
   *
   * @return whether it will be repeated
   */
  public boolean onPostponed(PeerId to, Request request, Duration wait, Instant now, Effects out) {
    return unary.contains(to) && retries.onPostponed(to, request, wait, now, out);
  }

  /** Repeats the calls whose pause is over. */
  public void onRetryDue(Instant now, Effects out) {
    retries.onDue(this, now, out);
  }

  // Transports.

  /** A round trip to a peer was measured. */
  public void onRoundTrip(PeerId peer, Duration took) {
    Transport transport =
        streams
            .primary(peer)
            .map(link -> link.isUpgraded ? Transport.REST : Transport.GRPC_STREAM)
            .orElseGet(() -> transport(peer));
    ladder.onRoundTrip(peer, transport, took);
  }

  /** A peer became unreachable. */
  public void onPeerDown(PeerId peer) {
    retries.onPeerDown(peer);
  }

  @Override
  public Route route(PeerId peer) {
    Route way = streams.route(peer);
    return way instanceof Route.None ? unary.route(peer) : way;
  }

  @Override
  public Transport transport(PeerId peer) {
    if (unary.route(peer) instanceof Route.Unary(var at, var transport)) {
      return transport;
    }
    // Hubs refuse the REST calls of a leaf.
    return ladder
        .kept(peer)
        .filter(kept -> kept == Transport.REST && !leaves.isSelfLeaf())
        .orElse(Transport.GRPC);
  }

  /** Whether there is a stream to this peer, ready or not, or a dial in flight that expects it. */
  public boolean isEngaged(PeerId peer) {
    return streams.isEngaged(peer) || climbs.expects(peer);
  }

  /** Whether a dial of this address is in flight, or a link to it open. */
  public boolean isEngaged(PeerAddress address) {
    return climbs.contains(address) || streams.isEngaged(address);
  }

  /** The transport to a peer, for people; empty for an unreachable peer. */
  public String pathOf(PeerId peer) {
    return switch (route(peer)) {
      case Route.Stream stream -> streams.primary(peer).orElseThrow().path();
      case Route.Unary(var at, var transport) -> transport == Transport.REST ? "rest" : "unary";
      case Route.None none -> "";
    };
  }

  /** What the connection to a peer can carry. */
  public NodeStatus.Connection connectionOf(PeerId peer, Instant now) {
    Optional<Link> link = streams.primary(peer);
    return new NodeStatus.Connection(
        link.isPresent(),
        ladder.areLinksCut(peer) && link.filter(it -> it.hasLasted(now)).isEmpty(),
        ladder.refusesStreams(peer),
        unary.awaitsCall(peer));
  }

  /** Whether a peer was active since then. Peers that are not pinged always count as active. */
  public boolean heardSince(PeerId peer, Instant since) {
    return !streams.speaksOurs(peer) || streams.primary(peer).orElseThrow().heardAt.isAfter(since);
  }

  @Override
  public boolean maySend(LinkId link, Frame frame) {
    return leaves.isSelfLeaf()
        ? LeafFrames.mayComeFrom(self, frame)
        : streams
            .peerOf(link)
            .filter(leaves.isLeaf())
            .map(leaf -> LeafFrames.mayGoTo(leaf, frame))
            .orElse(true);
  }

  /** Whether a frame from a peer may be handled. */
  public boolean mayReceive(PeerId from, Frame frame) {
    return leaves.isSelfLeaf()
        ? LeafFrames.mayGoTo(self, frame)
        : !isLeaf(from) || LeafFrames.mayComeFrom(from, frame);
  }

  /** Whether a peer, or this node itself, is a leaf. */
  public boolean isLeaf(PeerId peer) {
    return peer.equals(self) ? leaves.isSelfLeaf() : leaves.isLeaf().test(peer);
  }

  /** The linked leaves. */
  public List<PeerId> leaves() {
    return streams.peers().stream().filter(leaves.isLeaf()).toList();
  }

  /** The reachable peers, followed by the linked leaves. */
  public List<PeerId> reachableAndLeaves() {
    List<PeerId> all = reachable();
    all.addAll(leaves());
    return all;
  }

  /**
   * Reachable peers, those with a stream first. Leaves are left out, because nothing relies on
   * them.
   */
  public List<PeerId> reachable() {
    List<PeerId> peers = new ArrayList<>(streams.peers());
    peers.removeIf(leaves.isLeaf());
    peers.addAll(unary.peers());
    return peers;
  }

  /** Addresses of the links that this node has dialled or is dialling. */
  public List<PeerAddress> dialledAddresses() {
    List<PeerAddress> addresses = new ArrayList<>(climbs.addresses());
    addresses.addAll(streams.dialled());
    return addresses;
  }

  /** Used and maximum entries for repeated calls. */
  public Usage usage() {
    return retries.usage();
  }
}
