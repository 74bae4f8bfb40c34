package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The dials in flight, one per address. A dial that fails on one transport may continue on the
 * next.
 *
 * <p>{@link #wanted} bounds dials to known peers. The few bootstrap nodes are all dialled at once,
 * so that silent ones do not delay one that answers.
 */
public final class Climbs {

  /**
   * Dials in flight for links of a full mesh. With ten per node, 50 nodes on one processor made
   * handshakes so slow that most timed out.
   */
  private static final int MESH_DIALS = 3;

  private final LinkConfig config;
  private final PeerId self;
  private final Ladder ladder;
  private final Predicate<PeerId> isOnFallback;
  private final LinkedHashMap<PeerAddress, Climb> climbs = new LinkedHashMap<>();

  Climbs(LinkConfig config, PeerId self, Ladder ladder, Predicate<PeerId> isOnFallback) {
    this.config = config;
    this.self = self;
    this.ladder = ladder;
    this.isOnFallback = isOnFallback;
  }

  void begin(PeerAddress address, Climb climb, Effects out) {
    climbs.put(address, climb);
    dial(address, climb, out);
  }

  private static void dial(PeerAddress address, Climb climb, Effects out) {
    out.dial(address, climb.expected, climb.attempt.transport, climb.attempt.opensLink());
  }

  /** A stream that this node dialled is open. */
  void onStreamOpened(PeerId peer, PeerAddress at, Instant now, Effects out) {
    Climb climb = climbs.remove(at);
    if (climb != null && climb.attempt.opensLink() && !peer.equals(self)) {
      ladder.onWorks(peer, at, climb, now, out);
    }
  }

  /** A peer answered a dial of a transport without streams. */
  public void onAnswered(
      PeerAddress address, PeerId peer, Transport transport, Instant now, Effects out) {
    Climb climb = climbs.get(address);
    if (climb != null && climb.attempt.transport == transport && !climb.attempt.opensLink()) {
      climbs.remove(address);
      if (!peer.equals(self)) {
        ladder.onWorks(peer, address, climb, now, out);
      }
    }
  }

  /** A dial failed on one transport. */
  public Links.DialEnd onFailed(Input.DialFailed failed, Instant now, Effects out) {
    PeerAddress address = failed.address();
    Climb climb = climbs.get(address);
    if (climb == null || climb.attempt.transport != failed.transport()) {
      return new Links.DialEnd.Failed(failed.presented(), failed.failure());
    }
    climb.presented = failed.presented().or(() -> climb.presented);
    boolean isSelf = climb.presented.equals(Optional.of(self));
    if (ladder.onFailed(climb, failed.stage(), failed.failure(), now) && !isSelf) {
      dial(address, climb, out);
      return new Links.DialEnd.Goes();
    }
    climbs.remove(address);
    Optional<PeerId> stays = climb.expected.filter(peer -> climb.above.isPresent());
    if (stays.isPresent()) {
      if (isOnFallback.test(stays.get())) {
        ladder.onStays(stays.get(), address, climb, now, out);
      }
      return new Links.DialEnd.Goes();
    }
    Failure last = failed.failure();
    if (last.kind() != Failure.Kind.PROXY) {
      climb.expected.ifPresent(peer -> ladder.onUnreachable(peer, now, out));
    }
    return new Links.DialEnd.Failed(
        climb.presented, climb.hasFailedTwice() ? new Failure(last.kind(), climb.story()) : last);
  }

  public boolean contains(PeerAddress address) {
    return climbs.containsKey(address);
  }

  /** Whether the dial of an address is in flight, and expects a key other than this one. */
  public boolean expectsAnother(PeerAddress address, PeerId key) {
    Climb climb = climbs.get(address);
    return climb != null && !climb.expected.orElse(key).equals(key);
  }

  /** Whether a dial in flight expects this peer. */
  boolean expects(PeerId peer) {
    return climbs.values().stream().anyMatch(climb -> climb.expected.equals(Optional.of(peer)));
  }

  Collection<PeerAddress> addresses() {
    return climbs.keySet();
  }

  /** Number of further dials to known peers that may be in flight. */
  public int free() {
    return config.maxDials() - climbs.size();
  }

  /**
   * Number of further peers to dial.
   *
   * @param all whether the network is small enough for a full mesh
   * @param counted number of links, dialled or being dialled, that count as links into the network
   */
  public int wanted(boolean all, int counted) {
    int few = Math.min(free(), config.outbound() - counted);
    return all ? Math.max(few, MESH_DIALS - climbs.size()) : few;
  }
}
