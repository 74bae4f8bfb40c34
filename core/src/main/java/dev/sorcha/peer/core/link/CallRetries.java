package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Repeats unanswered calls with exponential backoff. Bodies, peer lists and pings are excluded:
 * bodies are requested from another peer at once, and the others are repeated anyway.
 */
final class CallRetries {

  /**
   * Calls that may wait; further ones are not repeated. A guess: 32 notifications for each of 32
   * peers.
   */
  private static final int MAX = 1_024;

  private final LadderConfig config;
  private final RandomGenerator random;
  private final LinkedHashMap<Call, Attempts> calls = new LinkedHashMap<>();

  private record Call(PeerId to, Request request) {}

  /** Number of failures, and time of the next attempt; {@code MAX} while the call is in flight. */
  private record Attempts(int failures, Instant due) {}

  CallRetries(LadderConfig config, RandomGenerator random) {
    this.config = config;
    this.random = random;
  }

  /** A call failed. Returns whether it will be repeated. */
  boolean onFailed(PeerId to, Request request, Failure failure, Instant now, Effects out) {
    Call call = new Call(to, request);
    Attempts before = calls.remove(call);
    int failures = before == null ? 1 : before.failures() + 1;
    boolean again =
        isRepeatable(request)
            && mayPass(failure)
            && failures <= config.maxRetries()
            && calls.size() < MAX;
    if (again) {
      double share = 0.8 + 0.4 * random.nextDouble();
      long pause = (long) ((config.retryDelay().toMillis() << (failures - 1)) * share);
      calls.put(call, new Attempts(failures, now.plusMillis(pause)));
      out.schedule(Duration.ofMillis(pause), new Timer.RetryDue());
    }
    return again;
  }

  /** The peer asks to wait, which is no failure. Returns whether the call will be repeated. */
  boolean onPostponed(PeerId to, Request request, Duration wait, Instant now, Effects out) {
    Call call = new Call(to, request);
    Attempts before = calls.remove(call);
    if (calls.size() >= MAX) {
      return false;
    }
    int failures = before == null ? 0 : before.failures();
    calls.put(call, new Attempts(failures, now.plus(wait)));
    out.schedule(wait, new Timer.RetryDue());
    return true;
  }

  private static boolean isRepeatable(Request request) {
    return switch (request) {
      case Request.Register _, Request.Notify _ -> true;
      case Request.Get _, Request.OfChunks _, Request.ListPeers _, Request.Ping _ -> false;
      case Request.Statements _ -> false;
    };
  }

  private static boolean mayPass(Failure failure) {
    return switch (failure.kind()) {
      case UNREACHABLE, TIMED_OUT, PROXY, BUSY -> true;
      case NOT_LISTENING, REFUSED, UNIMPLEMENTED, TLS, IDENTITY, EXCLUDED, MALFORMED -> false;
    };
  }

  /** Used and maximum entries for repeated calls. */
  Usage usage() {
    return new Usage(Usage.Resource.REPEATED_CALLS, calls.size(), MAX);
  }

  void onAnswered(PeerId from, Request request) {
    calls.remove(new Call(from, request));
  }

  /** Repeats the calls whose pause is over, unless the peer's transport has changed. */
  void onDue(Router routes, Instant now, Effects out) {
    List<Call> due = new ArrayList<>();
    for (Map.Entry<Call, Attempts> entry : calls.entrySet()) {
      if (!entry.getValue().due().isAfter(now)) {
        due.add(entry.getKey());
      }
    }
    for (Call call : due) {
      Attempts attempts = calls.remove(call);
      if (attempts != null
          && routes.route(call.to()) instanceof Router.Route.Unary(var at, var transport)) {
        calls.put(call, new Attempts(attempts.failures(), Instant.MAX));
        out.call(call.to(), at, call.request());
      }
    }
  }

  /** Drops the calls of an unreachable peer. */
  void onPeerDown(PeerId peer) {
    calls.keySet().removeIf(call -> call.to().equals(peer));
  }
}
