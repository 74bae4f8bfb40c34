package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Router.Route;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Protocol;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;

/**
 * Polls peers that only REST reaches, because they may be unable to call this node. One poll per
 * peer is in flight, and the next follows its answer. Peers that do not know polls are not asked
 * again. After a reconnection an older poll may still be open; then the next one follows the last
 * answer.
 */
final class Poller {

  /** An empty answer within this time was no long poll. A guess. */
  private static final Duration TOO_SOON = Duration.ofSeconds(1);

  private final LadderConfig config;
  private final LinkedHashMap<PeerId, Asked> asked = new LinkedHashMap<>();

  /** Number of polls in flight per peer. */
  private final LinkedHashMap<PeerId, Integer> open = new LinkedHashMap<>();

  /** The last number received, and the time of the last poll. */
  private record Asked(long after, Instant at) {}

  Poller(LadderConfig config) {
    this.config = config;
  }

  /**
   * A peer that takes unary calls has registered this node: begins to poll it, if only REST reaches
   * it.
   */
  void start(PeerId peer, Route way, Instant now, Effects out) {
    if (way instanceof Route.Unary(var at, var transport)
        && transport == Protocol.REST
        && !asked.containsKey(peer)) {
      ask(peer, at, 0, now, out);
    }
  }

  private void ask(PeerId peer, PeerAddress at, long after, Instant now, Effects out) {
    asked.put(peer, new Asked(after, now));
    open.merge(peer, 1, Integer::sum);
    out.call(peer, at, new Request.Poll(after));
  }

  /** One of the polls of a peer has ended. */
  private void ended(PeerId peer) {
    open.computeIfPresent(peer, (id, count) -> count > 1 ? count - 1 : null);
  }

  /** A peer answered a poll. */
  void onNews(PeerId peer, Route way, Response.News news, Instant now, Effects out) {
    ended(peer);
    Asked last = asked.get(peer);
    if (last == null) {
      return;
    }
    boolean empty = news.entries().isEmpty() && news.wanted().isEmpty() && news.parts().isEmpty();
    if (!(way instanceof Route.Unary(var at, var transport) && transport == Protocol.REST)) {
      stop(peer);
    } else if (open.containsKey(peer)) {
      asked.put(peer, new Asked(news.next(), last.at()));
    } else if (empty && now.isBefore(last.at().plus(TOO_SOON))) {
      out.schedule(TOO_SOON, new Timer.PollDue(peer));
    } else {
      ask(peer, at, news.next(), now, out);
    }
  }

  void onFailed(PeerId peer, Failure failure, Effects out) {
    ended(peer);
    switch (failure.kind()) {
      // The original services have no polls.
      case UNIMPLEMENTED, REFUSED, MALFORMED, TLS, IDENTITY, EXCLUDED -> asked.remove(peer);
      case UNREACHABLE, NOT_LISTENING, TIMED_OUT, PROXY, BUSY ->
          out.schedule(config.retryDelay(), new Timer.PollDue(peer));
    }
  }

  /** The peer asks to be polled later. */
  void onPostponed(PeerId peer, Duration wait, Effects out) {
    ended(peer);
    out.schedule(wait, new Timer.PollDue(peer));
  }

  /** The pause before the next poll is over. */
  void onDue(PeerId peer, Route way, Instant now, Effects out) {
    Asked last = asked.get(peer);
    if (last == null || open.containsKey(peer)) {
      return;
    }
    if (way instanceof Route.Unary(var at, var transport) && transport == Protocol.REST) {
      ask(peer, at, last.after(), now, out);
    } else {
      stop(peer);
    }
  }

  boolean isPolling(PeerId peer) {
    return asked.containsKey(peer);
  }

  /** The peer has another transport, or none. */
  void stop(PeerId peer) {
    asked.remove(peer);
  }
}
