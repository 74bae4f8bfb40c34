package dev.sorcha.peer.core.wiring.transactions;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Remembers the transactions from peers without our link that the store could not save, and fetches
 * them again when it can. Such a peer has no log to read, and announces a transaction only once.
 */
final class UnsavedBodies {

  /** Fewer than the announcements that one peer may have outstanding. Any further one is a gap. */
  private static final int MAX = 4_096;

  private record Unsaved(PeerId from, Announcement what) {}

  private final Gossip gossip;
  private final Router routes;
  private final LinkedHashMap<TxId, Unsaved> unsaved = new LinkedHashMap<>();
  private boolean hasOverflowed;

  UnsavedBodies(Gossip gossip, Router routes) {
    this.gossip = gossip;
    this.routes = routes;
  }

  void onNotSaved(PeerId from, Announcement what) {
    if (!isReachedWithoutLog(from)) {
      return;
    }
    unsaved.put(what.id(), new Unsaved(from, what));
    if (unsaved.size() > MAX) {
      unsaved.pollFirstEntry();
      hasOverflowed = true;
    }
  }

  void onKept(TxId id) {
    unsaved.remove(id);
  }

  /** A peer that has left or opened our link meanwhile is caught up with as after any absence. */
  void onStorageRecovered(Instant now, Effects out) {
    List<Unsaved> wanted =
        unsaved.values().stream().filter(it -> isReachedWithoutLog(it.from())).toList();
    if (hasOverflowed) {
      out.publish(new NodeEvent.TransactionsMissed(List.of(), Duration.ZERO));
    }
    unsaved.clear();
    hasOverflowed = false;
    wanted.forEach(it -> gossip.onAnnounce(it.from(), List.of(it.what()), false, now, out));
  }

  private boolean isReachedWithoutLog(PeerId peer) {
    return switch (routes.route(peer)) {
      case Router.Route.Unary _ -> true;
      case Router.Route.Stream(_, var dialect) -> dialect == Dialect.LEGACY;
      case Router.Route.None _ -> false;
    };
  }
}
