package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.Durations;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Notices dead links that neither end has closed, with indirect probes as in SWIM (Das and others
 * 2002).
 *
 * <pre>
 *   heard ──15 s silent──► ping ──2 pings unanswered──► suspected: three others are asked
 *     ▲                                                     │ 5 s
 *     └────────────── anything comes in ────────────────────┤
 *                                                           └──► closed; the peer is blamed
 *                                                                unless one of them reached it
 * </pre>
 *
 * <p>The end that dialled waits 5 s longer before its first ping. A busy link that falls silent is
 * pinged after 5 s. Every link is pinged at least every 30 s to measure its round trip. The bytes
 * of an incomplete frame are a sign of life too.
 *
 * <p>A node that was itself stopped or busy receives everything late. Its own timer then fires
 * late, too. While that happens, the node suspects no peer and all times are longer, as in
 * Lifeguard (Dadgar and others 2018). Links to legacy peers rely on HTTP/2's own pings.
 */
public final class Liveness implements LineActivity {

  /** Bytes per second above which a peer sends more than idle chatter. */
  private static final int CHATTER = SLOWEST_BYTES_PER_SECOND / 2;

  private static final int MISSES = 2;
  private static final int ASKED = 3;
  private static final Duration STALL = Duration.ofMillis(200);
  private static final int SLOWEST = 8;
  private static final Duration MEASURED_IF_METERED = Duration.ofMinutes(5);

  /**
   * Consecutive active checks that make a link a busy one. Reconciliation every 10 s does not. A
   * guess.
   */
  private static final int BUSY = 3;

  /** Peers under check on behalf of others. A guess. */
  private static final int MAX_TARGETS = 64;

  private static final int MAX_ASKERS = 8;

  /**
   * Time for an answer after a change of address: twice the slowest path around the Earth, with one
   * loss. A guess.
   */
  private static final Duration PROBE = Duration.ofSeconds(3);

  private final Streams streams;
  private final Duration quiet;
  private final Duration measured;
  private final Duration interval;
  private final RandomGenerator random;

  private final LinkedHashMap<PeerId, Suspicion> suspects = new LinkedHashMap<>();

  /** Peers that wait for the answer whether this node reaches another peer. */
  private final LinkedHashMap<PeerId, LinkedHashSet<PeerId>> askers = new LinkedHashMap<>();

  private Instant dueAt = Instant.MAX;
  private Optional<Instant> probedAt = Optional.empty();
  private int slowness = 1;
  private long lastNumber;

  private record Suspicion(Instant until, boolean reached) {}

  /**
   * The result of a confirmed suspicion.
   *
   * @param reached whether other peers reach the peer, or this node has moved; then only the link
   *     has failed
   */
  public record Silent(PeerId peer, boolean reached) {}

  /**
   * @param isMetered whether to measure the round trip of an idle link only every few minutes
   */
  public Liveness(LinkConfig config, boolean isMetered, Links links, RandomGenerator random) {
    this.measured = isMetered ? MEASURED_IF_METERED : Link.MEASURED;
    this.streams = links.streams();
    this.quiet = config.quiet();
    this.interval = config.pingInterval();
    this.random = random;
  }

  /** The node starts. */
  public void onStarted(Instant now, Effects out) {
    schedule(now, out);
  }

  private void schedule(Instant now, Effects out) {
    dueAt = now.plus(interval);
    out.schedule(interval, new Timer.LinksDue());
  }

  /** A frame arrived on a link. */
  public void onHeard(LinkId id, Instant now, Effects out) {
    Optional<Link> link = streams.find(id);
    if (link.isPresent()) {
      link.get().heardAt = now;
      answerAskers(link.get().peer, true, out);
    }
  }

  /** Bytes arrived from a peer, which need not complete a frame. */
  public void onRead(PeerId peer, long bytes, Instant now) {
    Link link = streams.primary(peer).orElse(null);
    if (link == null) {
      return;
    }
    if (bytes * 1_000 >= CHATTER * Duration.between(link.readAt, now).toMillis()) {
      link.sendingAt = now;
      link.heardAt = now;
    }
    link.readAt = now;
  }

  /**
   * A peer is taking this node's backlog, and cannot yet answer the pings and requests behind it.
   */
  public void onSendQueueAdvanced(PeerId peer, Instant now) {
    streams
        .primary(peer)
        .ifPresent(link -> {
          link.sendingAt = now;
          link.heardAt = now;
        });
  }

  @Override
  public boolean isSendingSince(PeerId peer, Instant since) {
    return streams.primary(peer).filter(link -> link.sendingAt.isAfter(since)).isPresent();
  }

  /** An answer to a ping arrived. Returns the round trip if it answers the last ping. */
  public Optional<Duration> onPong(LinkId id, long number, Instant now) {
    return streams
        .find(id)
        .filter(link -> link.pingNumber == number && !link.pingedAt.equals(Instant.MIN))
        .map(link -> {
          Duration took = Duration.between(link.pingedAt, now);
          link.pingedAt = Instant.MIN;
          return took;
        });
  }

  /** Checks all links. */
  public void onDue(Instant now, Effects out) {
    boolean late = now.isAfter(dueAt.plus(STALL));
    slowness = late ? Math.min(SLOWEST, slowness * 2) : Math.max(1, slowness - 1);
    schedule(now, out);
    for (Link link : streams.ours()) {
      if (late) {
        // Frames that arrived in time may still wait behind this timer.
        link.heardAt = now;
        continue;
      }
      Duration silence = Duration.between(link.heardAt, now);
      if (silence.compareTo(suspectAfter(link, slowness)) >= 0) {
        suspect(link, silence, now, out);
      }
      boolean isBusy = link.talks == BUSY;
      link.talks = silence.compareTo(interval) < 0 ? Math.min(BUSY, link.talks + 1) : 0;
      boolean hasStopped = isBusy && link.talks == 0;
      if (hasStopped || silence.compareTo(quietOf(link)) >= 0 || isPingDue(link, now)) {
        ping(link, now, out);
      }
    }
  }

  /**
   * The pings of a peer that keeps sending may wait behind its data for minutes. It is pinged twice
   * as often, or it would take this node for silent.
   */
  private boolean isPingDue(Link link, Instant now) {
    boolean isSending = link.sendingAt.isAfter(now.minus(interval));
    return !now.isBefore(isSending ? link.measureAt.minus(measured).plus(quiet) : link.measureAt);
  }

  /**
   * Peers other than leaves that have not answered a ping for an interval, each with its last sign
   * of life.
   */
  public Map<PeerId, Instant> silent(Instant now) {
    Map<PeerId, Instant> silent = new LinkedHashMap<>();
    for (Link link : streams.ours()) {
      if (isSilent(link, now) && !streams.isToLeaf(link)) {
        silent.put(link.peer, link.heardAt);
      }
    }
    return silent;
  }

  /** Whether a peer has a link and is not among the {@link #silent} ones. */
  public boolean isAnswering(PeerId peer, Instant now) {
    return streams.primary(peer).filter(link -> !isSilent(link, now)).isPresent();
  }

  private boolean isSilent(Link link, Instant now) {
    return link.askedAt.isAfter(link.heardAt)
        && !link.askedAt.isAfter(now.minus(Durations.times(interval, slowness)));
  }

  /**
   * Silence before the first ping. The end that dialled waits longer and so leaves the ping to the
   * other end. A node with many inbound links then sends its pings together, and their answers
   * cause few wake-ups.
   */
  private Duration quietOf(Link link) {
    return link.direction == Direction.OUTBOUND ? quiet.plus(interval) : quiet;
  }

  /** Silence that makes a link suspicious. It includes two unanswered pings. */
  private Duration suspectAfter(Link link, int times) {
    return quietOf(link).plus(Durations.times(interval, (long) MISSES * times));
  }

  /** Pings a peer for an operator. Returns false if the peer has no link that carries pings. */
  public boolean onPingAsked(PeerId peer, Instant now, Effects out) {
    Optional<Link> link = streams.primary(peer).filter(it -> it.dialect == Dialect.OURS);
    link.ifPresent(it -> ping(it, now, out));
    return link.isPresent();
  }

  private void ping(Link link, Instant now, Effects out) {
    link.pingNumber = ++lastNumber;
    link.pingedAt = now;
    link.measureAt = now.plus(measured);
    link.askedAt = link.askedAt.isAfter(link.heardAt) ? link.askedAt : now;
    out.sendOn(link.id, link.dialect, new Frame.Ping(link.pingNumber));
  }

  /**
   * The node has a new address, so links from the old one may be dead without an error. Pings all
   * of them. Links that stay silent for 3 s are dead, and their peers are not blamed.
   */
  public void onMoved(Instant now, Effects out) {
    probedAt = Optional.of(now);
    streams.ours().forEach(link -> ping(link, now, out));
    out.schedule(PROBE, new Timer.ProbeExpired());
  }

  /** Links without any frame since the node moved; empty if this timer fired late. */
  public List<Silent> onProbeExpired(Instant now) {
    if (probedAt.isEmpty() || now.isBefore(probedAt.get().plus(PROBE))) {
      return List.of();
    }
    Instant since = probedAt.get();
    probedAt = Optional.empty();
    boolean late = now.isAfter(since.plus(PROBE).plus(STALL));
    return late
        ? List.of()
        : streams.ours().stream()
            .filter(link -> link.heardAt.isBefore(since))
            .map(link -> new Silent(link.peer, true))
            .toList();
  }

  private void suspect(Link link, Duration silence, Instant now, Effects out) {
    PeerId peer = link.peer;
    Duration timeout = Durations.times(interval, slowness);
    if (suspects.putIfAbsent(peer, new Suspicion(now.plus(timeout), false)) != null) {
      return;
    }
    out.publish(new NodeEvent.PeerSuspected(peer, silence));
    List<Link> others = new ArrayList<>(streams.ours());
    others.removeIf(other -> other.peer.equals(peer) || suspects.containsKey(other.peer));
    others.removeIf(other -> streams.isToLeaf(link) || streams.isToLeaf(other));
    for (int i = 0; i < ASKED && !others.isEmpty(); i++) {
      Link other = others.remove(random.nextInt(others.size()));
      out.sendOn(other.id, other.dialect, new Frame.AskReach(peer));
    }
    out.schedule(timeout, new Timer.ReachExpired(peer));
  }

  /** A peer answered whether it reaches a suspected one. */
  public void onReach(PeerId target, boolean reached) {
    suspects.computeIfPresent(
        target, (peer, before) -> new Suspicion(before.until(), before.reached() || reached));
  }

  /**
   * The time for answers about a peer is over: those of others about a suspected peer, or this
   * node's own to others.
   *
   * @return the peer, if its link is still silent and must be closed
   */
  public Optional<Silent> onReachExpired(PeerId peer, Instant now, Effects out) {
    answerAskers(peer, false, out);
    Suspicion suspicion = suspects.get(peer);
    if (suspicion == null || now.isBefore(suspicion.until())) {
      return Optional.empty();
    }
    suspects.remove(peer);
    if (now.isAfter(suspicion.until().plus(STALL))) {
      // This node was stopped itself. The peer's answer may wait behind this timer.
      return Optional.empty();
    }
    return streams
        .primary(peer)
        .filter(link -> !link.heardAt.plus(suspectAfter(link, 1)).isAfter(now))
        .map(link -> new Silent(peer, suspicion.reached()));
  }

  /**
   * A peer asks whether this node reaches another one.
   *
   * @return whether a link answers the question; otherwise the caller must check the peer
   */
  public boolean onAskReach(PeerId from, PeerId target, Instant now, Effects out) {
    Optional<Link> link = streams.primary(target);
    if (link.isPresent()
        && Duration.between(link.get().heardAt, now).compareTo(Durations.part(interval, 2)) < 0) {
      out.send(from, new Frame.Reach(target, true));
      return true;
    }
    if (!askers.containsKey(target) && askers.size() >= MAX_TARGETS) {
      return true;
    }
    LinkedHashSet<PeerId> waiting = askers.computeIfAbsent(target, peer -> new LinkedHashSet<>());
    if (waiting.isEmpty()) {
      out.schedule(interval, new Timer.ReachExpired(target));
    }
    if (waiting.size() < MAX_ASKERS) {
      waiting.add(from);
    }
    link.filter(it -> it.dialect == Dialect.OURS).ifPresent(it -> ping(it, now, out));
    return link.isPresent();
  }

  /** Answers the peers that asked whether this node reaches this one. */
  public void answerAskers(PeerId target, boolean reached, Effects out) {
    LinkedHashSet<PeerId> waiting = askers.remove(target);
    if (waiting != null) {
      waiting.forEach(asker -> out.send(asker, new Frame.Reach(target, reached)));
    }
  }
}
