package dev.sorcha.peer.net.peerport.carrier;

import dev.sorcha.peer.core.model.PeerId;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * Orders routes by their last use. One that led to the wanted peer comes first. The others take
 * turns, so that neither dead addresses nor this node's own can hide the rest of a name. It is
 * thread-safe.
 */
final class RouteHistory {

  /** Several for each link and channel of a node. The least recently used is forgotten. */
  private static final int MAX_ROUTES = 1_024;

  private record Use(long number, Optional<PeerId> reached) {}

  private static final Use NEVER = new Use(0, Optional.empty());

  private final LinkedHashMap<Route, Use> lastUses = new LinkedHashMap<>();
  private long uses;

  /**
   * @param reached empty if the route failed, or if the peer is not known
   */
  synchronized void onUsed(Route route, Optional<PeerId> reached) {
    lastUses.putLast(route, new Use(++uses, reached));
    if (lastUses.size() > MAX_ROUTES) {
      lastUses.pollFirstEntry();
    }
  }

  synchronized List<Route> ordered(List<Route> routes, Optional<PeerId> wanted) {
    return routes.stream().sorted(Comparator.comparingLong(it -> rank(it, wanted))).toList();
  }

  private long rank(Route route, Optional<PeerId> wanted) {
    Use last = lastUses.getOrDefault(route, NEVER);
    return wanted.isPresent() && last.reached().equals(wanted) ? -last.number() : last.number();
  }
}
