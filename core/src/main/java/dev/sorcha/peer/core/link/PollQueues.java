package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Router.Route;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Long-poll queues for peers that poll, because no other peer can call them. There are at most as
 * many as inbound links. While a peer has a better transport, its queue is kept but not in use.
 */
public final class PollQueues {

  private static final Route NONE = new Route.None();

  private int max;
  private final LinkedHashMap<PeerId, PollQueue> queues = new LinkedHashMap<>();

  PollQueues(LinkConfig config) {
    this.max = config.maxInbound();
  }

  void onReconfigured(int maxInbound) {
    max = maxInbound;
  }

  /**
   * A peer polls.
   *
   * @param isOnlyRoute whether the peer was unreachable until this poll
   */
  LinkOutcome onPoll(
      PeerId peer,
      Request.Poll poll,
      ReplyTo<Response> replyTo,
      boolean isOnlyRoute,
      Instant now,
      Effects out) {
    if (!queues.containsKey(peer) && queues.size() >= max) {
      out.respond(replyTo, new Response.News(poll, List.of(), List.of(), poll.after()));
      return LinkOutcome.FULL;
    }
    PollQueue queue = queues.computeIfAbsent(peer, unseen -> new PollQueue(unseen, now));
    queue.inUse |= isOnlyRoute;
    queue.onPoll(poll, replyTo, out);
    return isOnlyRoute ? LinkOutcome.UP : LinkOutcome.UNCHANGED;
  }

  /** Adds missing announcements to the queue of a peer, if it has one. */
  public void tell(PeerId peer, List<Announcement> what, Effects out) {
    PollQueue queue = queues.get(peer);
    if (queue != null) {
      queue.tell(what, out);
    }
  }

  /** A poll was held long enough, or the next one did not come. */
  public LinkOutcome onPollExpired(PeerId peer, long turn, Effects out) {
    PollQueue queue = queues.get(peer);
    if (queue == null || !queue.isGone(turn, out)) {
      return LinkOutcome.UNCHANGED;
    }
    queues.remove(peer);
    return queue.inUse ? LinkOutcome.DOWN : LinkOutcome.UNCHANGED;
  }

  /** The peer has a better transport or was disconnected. Returns whether its queue was in use. */
  boolean setAside(PeerId peer) {
    PollQueue queue = queues.get(peer);
    boolean was = queue != null && queue.inUse;
    if (queue != null) {
      queue.inUse = false;
    }
    return was;
  }

  /** Peers that are reached through their queue. */
  List<PeerId> peers() {
    if (queues.isEmpty()) {
      return List.of();
    }
    return queues.entrySet().stream()
        .filter(entry -> entry.getValue().inUse)
        .map(entry -> entry.getKey())
        .toList();
  }

  Route route(PeerId peer) {
    PollQueue queue = queues.get(peer);
    return queue != null && queue.inUse ? new Route.Polled(queue) : NONE;
  }
}
