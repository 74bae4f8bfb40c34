package dev.sorcha.peer.core.guard;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Limit;
import dev.sorcha.peer.core.boundary.LiveSettings;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Limits what a peer may ask of this node, per key and over all its connections, so that another
 * transport or a reconnection gives a peer nothing. To meet a limit is no fault.
 *
 * <p>The table is bounded. A peer keeps its row for at least the period of the limits; meanwhile
 * all peers without a row share the limits of one, so that new identities give an attacker nothing
 * either. A new row removes those that have been idle for a period.
 */
public final class Budgets {

  private LimitsConfig config;
  private final long periodNanos;

  /** The peer that has been idle for longest first. */
  private final LinkedHashMap<PeerId, Budget> peers = new LinkedHashMap<>();

  private Optional<Budget> crowd = Optional.empty();
  private Instant start = Instant.MIN;

  public Budgets(LimitsConfig config) {
    this.config = config;
    this.periodNanos = config.window().toNanos();
  }

  /** An operator has changed the limits. What peers have used of them stays counted. */
  public void onReconfigured(LiveSettings.PeerLimits limits) {
    config =
        config
            .withRequests(limits.requests())
            .withBytes(limits.bytes())
            .withTransactions(limits.transactions())
            .withLinks(limits.links())
            .withDials(limits.dials())
            .withRegistrations(limits.registrations());
  }

  /**
   * Counts an event of a peer, unless its limit is reached.
   *
   * @param limit one with a figure per minute, except bytes and bodies
   * @return time until there is room for another one; empty if this one was counted
   */
  public Optional<Duration> take(PeerId peer, Limit limit, Instant now, Effects out) {
    return take(peer, limit, maxOf(limit), now, out);
  }

  /**
   * Counts a body that this node did not ask for.
   *
   * @param known whether the peer is in good standing
   * @return time until there is room for another one; empty if this one is within the limit
   */
  public Optional<Duration> takeBody(PeerId peer, boolean known, Instant now, Effects out) {
    long max = (long) config.transactions() * (known ? config.knownFactor() : 1);
    return take(peer, Limit.TRANSACTIONS, max, now, out);
  }

  /**
   * Counts a flush for bodies of a peer whose submitters wait.
   *
   * @param known whether the peer is in good standing
   * @return whether it is within the limit
   */
  public boolean takeFlush(PeerId peer, boolean known, Instant now, Effects out) {
    long max = (long) config.flushes() * (known ? config.knownFactor() : 1);
    return take(peer, Limit.FLUSHES, max, now, out).isEmpty();
  }

  private Optional<Duration> take(PeerId peer, Limit limit, long max, Instant now, Effects out) {
    long at = nanos(now);
    long wait = of(peer, at).take(limit, max, at);
    if (wait == 0) {
      return Optional.empty();
    }
    onMet(peer, limit, max, now, out);
    return Optional.of(Duration.ofNanos(wait));
  }

  private long maxOf(Limit limit) {
    return switch (limit) {
      case REQUESTS -> config.requests();
      case LINKS -> config.links();
      case DIALS -> config.dials();
      case REGISTRATIONS -> config.registrations();
      case BYTES, TRANSACTIONS, ANNOUNCEMENTS, FLUSHES ->
          throw new IllegalArgumentException(limit + " (expected: a limit of events)");
    };
  }

  /**
   * Counts bytes that a peer's connections have received.
   *
   * @return time for which the node must not read from the peer; empty below the limit
   */
  public Optional<Duration> onRead(PeerId peer, long bytes, Instant now, Effects out) {
    long at = nanos(now);
    long pause = of(peer, at).read(bytes, config.bytes(), at);
    if (pause == 0) {
      return Optional.empty();
    }
    onMet(peer, Limit.BYTES, config.bytes(), now, out);
    return Optional.of(Duration.ofNanos(pause));
  }

  /** The node has requested bytes from a peer: they do not count. */
  public void expect(PeerId peer, long bytes, Instant now) {
    of(peer, nanos(now)).expect(bytes);
  }

  /**
   * A peer has met a limit. The first time in a period is an event.
   *
   * @param max the limit
   */
  public void onMet(PeerId peer, Limit limit, long max, Instant now, Effects out) {
    long at = nanos(now);
    if (of(peer, at).meet(limit, at)) {
      out.publish(new NodeEvent.LimitReached(peer, limit, max));
    }
  }

  /** Used and maximum entries for counted peers. */
  public Usage usage() {
    return new Usage(Usage.Resource.COUNTED_PEERS, peers.size(), config.maxPeers());
  }

  /** Peers that have met limits in the last period. */
  public Map<PeerId, List<Limit>> limited(Instant now) {
    Map<PeerId, List<Limit>> limited = new LinkedHashMap<>();
    long at = nanos(now);
    peers.forEach((peer, budget) -> {
      List<Limit> met = budget.limitsMet(at);
      if (!met.isEmpty()) {
        limited.put(peer, met);
      }
    });
    return limited;
  }

  private Budget of(PeerId peer, long at) {
    Budget known = peers.get(peer);
    if (known == null) {
      while (!peers.isEmpty() && peers.firstEntry().getValue().isFresh(at)) {
        peers.pollFirstEntry();
      }
      if (peers.size() >= config.maxPeers()) {
        return crowd(at);
      }
      known = new Budget(periodNanos, config.bytes(), at);
    }
    peers.putLast(peer, known);
    return known;
  }

  private Budget crowd(long at) {
    if (crowd.filter(shared -> !shared.isFresh(at)).isEmpty()) {
      crowd = Optional.of(new Budget(periodNanos, config.bytes(), at));
    }
    return crowd.orElseThrow();
  }

  private long nanos(Instant now) {
    if (start.equals(Instant.MIN)) {
      start = now;
    }
    return Duration.between(start, now).toNanos();
  }
}
