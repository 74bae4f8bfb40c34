package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Router.Route;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Peers that answer unary calls but open no stream, at most {@link LinkConfig#maxUnary}. A route
 * ends after several failed calls, so an idle one is pinged.
 */
final class UnaryRoutes {

  /** Consecutive failed calls that end a route: the original services' failure threshold. */
  private static final int MAX_FAILURES = 3;

  /**
   * Idle time before a ping. It is twice that of a stream, because a call costs more than a frame.
   */
  private static final Duration PING_INTERVAL = Duration.ofSeconds(30);

  private static final Route NONE = new Route.None();

  private final int max;
  private final LinkedHashMap<PeerId, UnaryRoute> routes = new LinkedHashMap<>();

  private static final class UnaryRoute {
    final Route.Unary way;
    int failures;

    /** Empty if the peer has answered since the last check for idle routes. */
    Optional<Instant> pingAt = Optional.empty();

    /** Whether the peer has called this node since the route began. */
    boolean hasCalled;

    UnaryRoute(Route.Unary way) {
      this.way = way;
    }
  }

  UnaryRoutes(LinkConfig config) {
    this.max = config.maxUnary();
  }

  /**
   * Adds or updates the route to a peer. Returns whether the peer had no route and there was room.
   */
  boolean add(PeerId peer, PeerAddress at, Transport transport) {
    if (!routes.containsKey(peer) && routes.size() >= max) {
      return false;
    }
    UnaryRoute route = new UnaryRoute(new Route.Unary(at, transport));
    UnaryRoute before = routes.put(peer, route);
    route.hasCalled = before != null && before.hasCalled;
    return before == null;
  }

  /** Removes the route to a peer. Returns whether there was one. */
  boolean remove(PeerId peer) {
    return routes.remove(peer) != null;
  }

  /** A peer answered a call. */
  void onAnswered(PeerId peer) {
    UnaryRoute route = routes.get(peer);
    if (route != null) {
      route.failures = 0;
      route.pingAt = Optional.empty();
    }
  }

  void onCalledBy(PeerId peer) {
    UnaryRoute route = routes.get(peer);
    if (route != null) {
      route.hasCalled = true;
    }
  }

  /** Whether a peer answers calls, but has not shown that it can make any to this node. */
  boolean awaitsCall(PeerId peer) {
    UnaryRoute route = routes.get(peer);
    return route != null && !route.hasCalled;
  }

  /** Returns the peers that are due for a ping. */
  Map<PeerId, PeerAddress> takeIdle(Instant now) {
    Map<PeerId, PeerAddress> idle = new LinkedHashMap<>();
    for (Map.Entry<PeerId, UnaryRoute> entry : routes.entrySet()) {
      UnaryRoute route = entry.getValue();
      if (route.pingAt.filter(now::isBefore).isPresent()) {
        continue;
      }
      if (route.pingAt.isPresent()) {
        idle.put(entry.getKey(), route.way.at());
      }
      route.pingAt = Optional.of(now.plus(PING_INTERVAL));
    }
    return idle;
  }

  /**
   * A call failed. Another key at the address ends the route at once. A refusal is no failure,
   * because the peer has answered.
   *
   * @return whether this ended a route
   */
  boolean onFailed(PeerId peer, Failure failure) {
    UnaryRoute route = routes.get(peer);
    if (route == null) {
      return false;
    }
    int failures =
        switch (failure.kind()) {
          case BUSY -> route.failures;
          case REFUSED -> 0;
          // The peer lacks this call. Only REST may be left, and the next dial finds out.
          case UNIMPLEMENTED -> route.failures + 1;
          case UNREACHABLE, NOT_LISTENING, TIMED_OUT, PROXY, MALFORMED -> route.failures + 1;
          case TLS, IDENTITY, EXCLUDED -> MAX_FAILURES;
        };
    if (failures >= MAX_FAILURES) {
      routes.remove(peer);
      return true;
    }
    route.failures = failures;
    return false;
  }

  boolean contains(PeerId peer) {
    return routes.containsKey(peer);
  }

  Collection<PeerId> peers() {
    return routes.keySet();
  }

  Route route(PeerId peer) {
    UnaryRoute route = routes.get(peer);
    return route == null ? NONE : route.way;
  }
}
