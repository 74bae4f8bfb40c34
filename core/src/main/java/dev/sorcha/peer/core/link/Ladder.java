package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.boundary.DialStage;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Protocol;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The fallback chain of transports to a peer: stream, unary calls, REST.
 *
 * <p>A dial begins at the last working transport, or at the preferred one, and goes down as long as
 * a lower transport may help. The ladder remembers the transport that works. It tries better ones
 * again after a while, sooner if the failure may be transient, and when the network changes. A
 * wrong key or a refused handshake never leads to a lower transport (threat O3).
 */
public final class Ladder {

  /** Remembered peers: two peer tables of the default size. The oldest entry is forgotten first. */
  private static final int MAX = 2_000;

  /**
   * After so many short-lived streams in a row, something in between seems to cut them. Guesses.
   */
  private static final int YOUNG_DEATHS = 3;

  private static final Duration YOUNG = Duration.ofSeconds(10);

  /**
   * Divisors of the pause before the first retries after a failure that may be transient. Without a
   * stream, this node cannot find what it was not told.
   */
  private static final List<Integer> RETRY_DIVISORS = List.of(100, 10);

  private final LadderConfig config;
  private final boolean usesOnlyStreams;
  private final RandomGenerator random;
  private final LinkedHashMap<PeerId, TransportResults> peers = new LinkedHashMap<>();

  Ladder(LadderConfig config, boolean usesOnlyStreams, RandomGenerator random) {
    this.config = usesOnlyStreams ? config.withPreferred(Protocol.GRPC_STREAM) : config;
    this.usesOnlyStreams = usesOnlyStreams;
    this.random = random;
  }

  private TransportResults of(PeerId peer) {
    TransportResults known = peers.get(peer);
    if (known == null) {
      if (peers.size() >= MAX) {
        peers.pollFirstEntry();
      }
      known = new TransportResults(config);
      peers.put(peer, known);
    }
    return known;
  }

  private Optional<TransportResults> find(PeerId peer) {
    return Optional.ofNullable(peers.get(peer));
  }

  /** Restores the last working transport of an earlier run, where the first dial begins. */
  void restore(PeerId peer, Protocol transport, Instant now, Effects out) {
    if (!usesOnlyStreams && transport.compareTo(config.preferred()) > 0) {
      of(peer).kept = Optional.of(transport);
      climbLater(of(peer), config.climbInterval(), now, out);
    }
  }

  // Dialling.

  /** Begins a dial of a peer without a connection. */
  Climb begin(Optional<PeerId> expected, Instant now) {
    Protocol first = expected.flatMap(this::kept).orElse(config.preferred());
    expected.flatMap(this::find).ifPresent(results -> results.breaker.onTry(now));
    return new Climb(expected, first, Optional.empty(), now);
  }

  /** Begins a dial that tries only the last transport. */
  static Climb beginAtLast(PeerId expected, Instant now) {
    return new Climb(Optional.of(expected), Protocol.REST, Optional.empty(), now);
  }

  /** Begins a dial of the transports above the current one; empty if there are none. */
  Optional<Climb> beginAbove(PeerId peer, Protocol current, Instant now) {
    return current.compareTo(config.preferred()) > 0
        ? Optional.of(new Climb(Optional.of(peer), config.preferred(), Optional.of(current), now))
        : Optional.empty();
  }

  /** The next transport to try, if one may help. */
  Optional<Protocol> below(Climb climb, DialStage stage, Failure failure) {
    Optional<Protocol> next =
        switch (failure.kind()) {
          case IDENTITY, EXCLUDED, TLS, PROXY, BUSY -> Optional.empty();
          case UNREACHABLE, NOT_LISTENING, TIMED_OUT, REFUSED, UNIMPLEMENTED, MALFORMED ->
              switch (stage) {
                case CONNECT -> Optional.empty();
                // Unary calls need the same handshake.
                case HANDSHAKE -> Optional.of(Protocol.REST);
                case TALK -> lower(climb.transport);
              };
        };
    return next.filter(transport ->
        !usesOnlyStreams
            && transport.compareTo(climb.transport) > 0
            && climb.above.map(known -> transport.compareTo(known) < 0).orElse(true));
  }

  private static Optional<Protocol> lower(Protocol transport) {
    return switch (transport) {
      case GRPC_STREAM -> Optional.of(Protocol.GRPC);
      case GRPC -> Optional.of(Protocol.REST);
      case REST -> Optional.empty();
    };
  }

  /** A transport of this dial failed. */
  void onTransportFailed(Climb climb) {
    climb
        .expected
        .or(() -> climb.presented)
        .ifPresent(peer -> of(peer).tried(climb.transport, false));
  }

  /** A transport works. */
  void onWorks(PeerId peer, PeerAddress at, Climb climb, Instant now, Effects out) {
    TransportResults results = of(peer);
    Duration took = Duration.between(climb.transportBegun, now);
    results.tried(climb.transport, true);
    results.took(climb.transport, took);
    boolean changed = !results.kept.equals(Optional.of(climb.transport));
    boolean unusual = climb.transport != config.preferred() || climb.hasFailed();
    boolean first = results.kept.isEmpty();
    results.kept = Optional.of(climb.transport);
    onHeard(peer, out);
    if (climb.transport.compareTo(config.preferred()) > 0) {
      results.earlyRetries = 0;
      climbAfter(climb, results, now, out);
    } else {
      results.climbAt = Instant.MAX;
    }
    if (changed && (unusual || !first)) {
      String use = Climb.word(climb.transport) + " in use after " + Climb.seconds(took);
      publish(peer, at, climb, use, results, out);
    }
  }

  /** A dial of better transports failed, so the peer stays on its current one. */
  void onStays(PeerId peer, PeerAddress at, Climb climb, Instant now, Effects out) {
    TransportResults results = of(peer);
    climbAfter(climb, results, now, out);
    climb.above.ifPresent(transport ->
        publish(peer, at, climb, Climb.word(transport) + " stays in use", results, out));
  }

  private static void publish(
      PeerId peer, PeerAddress at, Climb climb, String use, TransportResults results, Effects out) {
    String reason = climb.hasFailed() ? climb.story() + "; " + use : use;
    Optional<Instant> next =
        results.climbAt.equals(Instant.MAX) ? Optional.empty() : Optional.of(results.climbAt);
    Protocol transport = results.kept.orElse(climb.transport);
    out.publish(new NodeEvent.RungChosen(peer, at, transport, reason, next));
  }

  /** No transport works. */
  void onUnreachable(PeerId peer, Instant now, Effects out) {
    TransportResults results = of(peer);
    // The next dial tries all transports.
    results.kept = Optional.empty();
    results.climbAt = Instant.MAX;
    if (results.breaker.onFailure(now)) {
      out.publish(
          new NodeEvent.BreakerOpened(
              peer, results.breaker.failures(), results.breaker.openUntil()));
    }
  }

  /** Whether the breaker permits a dial of this peer. */
  public boolean permits(PeerId peer, Instant now) {
    TransportResults results = peers.get(peer);
    return results == null || results.breaker.permits(now);
  }

  /** The peer sent something. */
  void onHeard(PeerId peer, Effects out) {
    if (find(peer).map(results -> results.breaker.onSuccess()).orElse(false)) {
      out.publish(new NodeEvent.BreakerClosed(peer));
    }
  }

  // Streams and calls.

  /**
   * A stream that this node dialled ended, and this node did not close it.
   *
   * @param lived lifetime of the stream
   */
  void onStreamDied(PeerId peer, PeerAddress at, Duration lived, Instant now, Effects out) {
    TransportResults results = of(peer);
    results.diedYoung = lived.compareTo(YOUNG) < 0 ? results.diedYoung + 1 : 0;
    results.youngFallbacks = results.diedYoung == 0 ? 0 : results.youngFallbacks;
    if (results.diedYoung >= YOUNG_DEATHS && !usesOnlyStreams) {
      results.diedYoung = 0;
      results.kept = Optional.of(Protocol.GRPC);
      climbLater(results, pauseAfter(results.youngFallbacks++), now, out);
      String reason =
          YOUNG_DEATHS
              + " streams in a row died within "
              + Climb.seconds(YOUNG)
              + "; unary is tried first";
      out.publish(
          new NodeEvent.RungChosen(peer, at, Protocol.GRPC, reason, Optional.of(results.climbAt)));
    }
  }

  /**
   * A stream ended with a goodbye. That shows that streams work, and so ends a run of short ones.
   */
  void onGoodbye(PeerId peer) {
    find(peer).ifPresent(results -> results.diedYoung = 0);
  }

  /** A call on this transport ended. */
  void onCalled(PeerId peer, Protocol transport, boolean answered) {
    of(peer).tried(transport, answered);
  }

  /** A round trip on this transport was measured. */
  void onRoundTrip(PeerId peer, Protocol transport, Duration took) {
    of(peer).took(transport, took);
  }

  // Climbing.

  private void climbAfter(Climb failed, TransportResults results, Instant now, Effects out) {
    Duration pause = config.climbInterval();
    if (failed.mayBeTransient) {
      pause = pauseAfter(results.earlyRetries++);
    } else if (!failed.hasFailed() && results.youngFallbacks > 0) {
      pause = pauseAfter(results.youngFallbacks - 1);
    }
    climbLater(results, pause, now, out);
  }

  private Duration pauseAfter(int retries) {
    return config
        .climbInterval()
        .dividedBy(retries < RETRY_DIVISORS.size() ? RETRY_DIVISORS.get(retries) : 1);
  }

  private void climbLater(TransportResults results, Duration interval, Instant now, Effects out) {
    double share = 0.8 + 0.4 * random.nextDouble();
    Duration pause = Duration.ofMillis((long) (interval.toMillis() * share));
    results.climbAt = now.plus(pause);
    out.schedule(pause, new Timer.ClimbDue());
  }

  /** Peers whose better transports are due for a try. */
  List<PeerId> due(Instant now) {
    List<PeerId> due = new ArrayList<>();
    peers.forEach((peer, results) -> {
      if (!results.climbAt.isAfter(now)) {
        due.add(peer);
      }
    });
    return due;
  }

  /** Schedules the next try of better transports one interval from now. */
  void onClimbed(PeerId peer, Instant now, Effects out) {
    climbLater(of(peer), config.climbInterval(), now, out);
  }

  /** Forgets the transport of an unreachable peer: its next dial tries all transports. */
  public void forgetTransport(PeerId peer) {
    find(peer)
        .ifPresent(results -> {
          results.kept = Optional.empty();
          results.climbAt = Instant.MAX;
        });
  }

  /** The network has changed: tries better transports at once. */
  public void onNetworkChanged(Instant now, Effects out) {
    boolean any = false;
    for (TransportResults results : peers.values()) {
      results.breaker.onTransportChanged();
      if (!results.climbAt.equals(Instant.MAX)) {
        results.climbAt = now;
        any = true;
      }
    }
    if (any) {
      out.schedule(Duration.ZERO, new Timer.ClimbDue());
    }
  }

  /** The last working transport to this peer. */
  public Optional<Protocol> kept(PeerId peer) {
    return find(peer).flatMap(results -> results.kept);
  }

  /** The transports to this peer that were tried, with their results. */
  public List<NodeStatus.Way> view(PeerId peer) {
    return find(peer).map(TransportResults::view).orElse(List.of());
  }
}
