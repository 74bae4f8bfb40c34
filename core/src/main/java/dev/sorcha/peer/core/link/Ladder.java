package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.boundary.DialStage;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The fallback chain of transports to a peer: a stream, unary calls, a link over REST, and plain
 * REST (design/adr/0019).
 *
 * <p>A dial begins at the last working transport, or at the preferred one, and goes down as long as
 * a lower transport may help. The ladder remembers the transport that works. It tries better ones
 * again after a while, sooner if the failure may be transient, and when the network changes. A
 * wrong key or a refused handshake never leads to a lower transport (threat O3).
 *
 * <p>A link to a peer that sends hellos is dialled again however soon it is cut. Whatever cuts it
 * would cut any other connection too, and only a link resumes where it stopped.
 */
public final class Ladder {

  /** Remembered peers: two peer tables of the default size. The oldest entry is forgotten first. */
  private static final int MAX = 2_000;

  /** After so many short-lived links in a row, something in between seems to cut them. A guess. */
  private static final int MAX_SHORT_LIVES = 3;

  /**
   * Divisors of the pause before the first retries after a failure that may be transient. Without a
   * stream, this node cannot find what it was not told.
   */
  private static final List<Integer> RETRY_DIVISORS = List.of(100, 10);

  private final LadderConfig config;
  private final boolean usesOnlyLinks;
  private final RandomGenerator random;
  private final LinkedHashMap<PeerId, TransportResults> peers = new LinkedHashMap<>();

  Ladder(LadderConfig config, boolean usesOnlyLinks, RandomGenerator random) {
    this.config = config;
    this.usesOnlyLinks = usesOnlyLinks;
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

  /**
   * Restores the last working transport of an earlier run, where the first dial begins. Its reason
   * is not stored, so better ones are tried soon.
   */
  void restore(PeerId peer, Transport transport, Instant now, Effects out) {
    if (transport.compareTo(config.preferred()) > 0) {
      of(peer).kept = Optional.of(transport);
      climbLater(of(peer), pauseAfter(0), now, out);
    }
  }

  // Dialling.

  /** Begins a dial of a peer without a connection. */
  Climb begin(Optional<PeerId> expected, Instant now) {
    Transport first = expected.flatMap(this::kept).orElse(config.preferred());
    expected.flatMap(this::find).ifPresent(results -> results.breaker.onTry(now));
    return new Climb(expected, attemptsFrom(first), Optional.empty(), now);
  }

  private List<DialStep> attemptsFrom(Transport first) {
    if (usesOnlyLinks) {
      // Both are always tried, because a hub or a proxy may allow only one.
      return first == Transport.REST
          ? List.of(DialStep.UPGRADE, DialStep.STREAM)
          : List.of(DialStep.STREAM, DialStep.UPGRADE);
    }
    return Stream.of(DialStep.values()).filter(it -> it.transport.compareTo(first) >= 0).toList();
  }

  /** Begins a dial of the transports above the current one; empty if there are none. */
  Optional<Climb> beginAbove(PeerId peer, DialStep current, Instant now) {
    List<DialStep> better = betterThan(current);
    return better.isEmpty()
        ? Optional.empty()
        : Optional.of(new Climb(Optional.of(peer), better, Optional.of(current), now));
  }

  private List<DialStep> betterThan(DialStep current) {
    return attemptsFrom(config.preferred()).stream()
        .takeWhile(it -> it != current)
        .filter(it -> it.isBetterThan(current))
        .toList();
  }

  /** The current attempt of a dial failed. Returns whether the dial has moved on to another. */
  boolean onFailed(Climb climb, DialStage stage, Failure failure, Instant now) {
    DialStep failed = climb.attempt;
    climb.failed(failure, now);
    boolean continues = climb.advance(next -> mayHelp(next, climb, stage, failure), now);
    // A declined upgrade is no failure of REST.
    if (climb.peer().isPresent() && !(continues && climb.attempt.transport == failed.transport)) {
      TransportResults results = of(climb.peer().get());
      results.tried(failed.transport, false);
      if (failed == DialStep.STREAM) {
        results.refusesStreams = failure.kind() == Failure.Kind.UNIMPLEMENTED;
      }
    }
    return continues;
  }

  /** Whether no other transport can help. Joining and renewal follow the same rule. */
  public static boolean isFinal(DialStage stage, Failure failure) {
    return switch (failure.kind()) {
      case IDENTITY, EXCLUDED, TLS, PROXY, BUSY -> true;
      case UNREACHABLE, NOT_LISTENING, TIMED_OUT, REFUSED, UNIMPLEMENTED, MALFORMED ->
          stage == DialStage.CONNECT;
    };
  }

  private boolean mayHelp(DialStep next, Climb climb, DialStage stage, Failure failure) {
    boolean isCutOfKnownLink = Climb.mayBeTransient(failure) && sendsHellos(climb);
    return !isFinal(stage, failure)
        && switch (next) {
          case STREAM, UPGRADE -> true;
          // Unary calls need the same handshake. They also need a call back, so a cut must not
          // send a peer there that is known to link.
          case UNARY -> stage == DialStage.TALK && !isCutOfKnownLink;
          // Plain REST needs the same connection as the upgrade, and a call back too.
          case REST ->
              climb.attempt != DialStep.UPGRADE
                  || (stage == DialStage.TALK
                      && failure.kind() != Failure.Kind.TIMED_OUT
                      && !isCutOfKnownLink);
        };
  }

  private boolean sendsHellos(Climb climb) {
    return climb.peer().flatMap(this::find).filter(results -> results.sendsHellos).isPresent();
  }

  /** A transport works. */
  void onWorks(PeerId peer, PeerAddress at, Climb climb, Instant now, Effects out) {
    TransportResults results = of(peer);
    Transport transport = climb.attempt.transport;
    Duration took = Duration.between(climb.attemptBegun, now);
    results.tried(transport, true);
    results.took(transport, took);
    boolean first = results.kept.isEmpty();
    boolean changed = !results.kept.equals(Optional.of(transport)) || climb.above.isPresent();
    boolean unusual = transport != config.preferred() || climb.hasFailed();
    results.kept = Optional.of(transport);
    results.refusesStreams &= climb.attempt != DialStep.STREAM;
    onHeard(peer, out);
    if (betterThan(climb.attempt).isEmpty()) {
      results.climbAt = Instant.MAX;
    } else if (climb.hasFailed() || results.climbAt.equals(Instant.MAX)) {
      // A redial alone postpones no retry, or a link that is cut often would never get one.
      results.earlyRetries = 0;
      climbAfter(climb, results, now, out);
    }
    if (changed && (unusual || !first)) {
      String use = climb.attempt.word + " in use after " + Climb.seconds(took);
      publish(peer, at, climb, use, results, out);
    }
  }

  /** A dial of better transports failed, so the peer stays on its current one. */
  void onStays(PeerId peer, PeerAddress at, Climb climb, Instant now, Effects out) {
    TransportResults results = of(peer);
    climbAfter(climb, results, now, out);
    climb.above.ifPresent(
        current -> publish(peer, at, climb, current.word + " stays in use", results, out));
  }

  private static void publish(
      PeerId peer, PeerAddress at, Climb climb, String use, TransportResults results, Effects out) {
    String reason = climb.hasFailed() ? climb.story() + "; " + use : use;
    Optional<Instant> next =
        results.climbAt.equals(Instant.MAX) ? Optional.empty() : Optional.of(results.climbAt);
    Transport transport = results.kept.orElse(climb.attempt.transport);
    out.publish(new NodeEvent.TransportChosen(peer, at, transport, reason, next));
  }

  /** No transport works. */
  void onUnreachable(PeerId peer, Instant now, Effects out) {
    TransportResults results = of(peer);
    results.shortLives = 0;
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

  /** A link ended that had been in use, and that this node had not closed. */
  void onLinkEnded(Link link, Instant now, Effects out) {
    // Anybody can open a link, so a peer that this node has never dialled gets no entry.
    TransportResults results = link.dialled.isPresent() ? of(link.peer) : peers.get(link.peer);
    if (results == null) {
      return;
    }
    results.sendsHellos |= link.dialect == Dialect.OURS;
    if (link.heardGoodbye) {
      results.shortLives = 0;
    } else if (link.hasLasted(now)) {
      results.shortLives = 0;
      results.shortFallbacks = 0;
    } else if (link.dialled.isPresent()
        && ++results.shortLives >= MAX_SHORT_LIVES
        && !results.sendsHellos
        && !usesOnlyLinks) {
      results.shortLives = 0;
      results.kept = Optional.of(Transport.GRPC);
      climbLater(results, pauseAfter(results.shortFallbacks++), now, out);
      String reason =
          MAX_SHORT_LIVES
              + " streams in a row died within "
              + Climb.seconds(Link.SHORT_LIFE)
              + "; unary is tried first";
      out.publish(
          new NodeEvent.TransportChosen(
              link.peer, link.dialled.get(), Transport.GRPC, reason, Optional.of(results.climbAt)));
    }
  }

  /** Whether the last few links that this node dialled to a peer were all cut within seconds. */
  boolean areLinksCut(PeerId peer) {
    return find(peer).filter(results -> results.shortLives >= MAX_SHORT_LIVES).isPresent();
  }

  /** Whether the peer itself has declined this node's last request for a stream. */
  boolean refusesStreams(PeerId peer) {
    return find(peer).filter(results -> results.refusesStreams).isPresent();
  }

  /** A call on this transport ended. */
  void onCalled(PeerId peer, Transport transport, boolean answered) {
    of(peer).tried(transport, answered);
  }

  /** A round trip on this transport was measured. */
  void onRoundTrip(PeerId peer, Transport transport, Duration took) {
    of(peer).took(transport, took);
  }

  // Climbing.

  private void climbAfter(Climb failed, TransportResults results, Instant now, Effects out) {
    Duration pause =
        failed.mayBeTransient ? pauseAfter(results.earlyRetries++) : config.climbInterval();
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
  public Optional<Transport> kept(PeerId peer) {
    return find(peer).flatMap(results -> results.kept);
  }

  /** The transports to this peer that were tried, with their results. */
  public List<NodeStatus.TransportTries> view(PeerId peer) {
    return find(peer).map(TransportResults::view).orElse(List.of());
  }
}
