package dev.sorcha.peer.core.wiring.connections;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.wiring.dialling.Dialling;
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
 * Audit connections: compares transactions with random peers without a link, one at a time.
 * Otherwise neighbours that all withhold a transaction could keep it from this node forever
 * (design/adr/0021). A full mesh has no such peers, and a node with too few links dials for links
 * first.
 *
 * <p>A visited peer that brings more than all neighbours together since the last visit becomes a
 * neighbour. It replaces the youngest other link. An attacker that serves withheld transactions
 * there wins one slot this way and no second one, because it cannot buy age.
 *
 * <p>A node does not wait for its next visit if several neighbours announce a transaction without
 * serving it, and none has brought anything lately. It then searches: it visits several peers at
 * once, and asks them for what is withheld. If they serve nothing either, it tries others. Each of
 * these rounds adds a visit's pause before the next search, which limits the dials that an attacker
 * can cause.
 */
public final class AuditConnections {

  /** Time for a handshake, a round of reconciliation and the missing bodies. A guess. */
  private static final Duration STAY = Duration.ofSeconds(5);

  /**
   * Time for an honest neighbour's copy, which false announcements outrun. Two long round trips.
   */
  private static final Duration SEARCH_DELAY = Duration.ofMillis(300);

  /** Time for a handshake and one request on a good line. A guess. */
  private static final Duration SEARCH_ROUND = Duration.ofMillis(500);

  /** If four in five peers are hostile, three rounds of eight fail once in 200 searches. */
  private static final int MAX_SEARCH_ROUNDS = 3;

  /** Transactions that a search asks for by ID. Reconciliation finds any others. A guess. */
  private static final int MAX_SOUGHT = 100;

  /** Peers that are visited together. */
  private static final class Visit {
    /** The number of new transactions that each has brought. */
    final LinkedHashMap<PeerId, Integer> brought = new LinkedHashMap<>();

    /** New transactions from any peer. */
    int learned;

    void onLearned(PeerId from) {
      learned++;
      brought.computeIfPresent(from, (_, count) -> count + 1);
    }

    /** The most useful peer, if the visit has brought more than all neighbours together. */
    Optional<PeerId> winner() {
      int total = brought.values().stream().mapToInt(Integer::intValue).sum();
      return brought.entrySet().stream()
          .max(Map.Entry.comparingByValue())
          .map(Map.Entry::getKey)
          .filter(_ -> 2 * total > learned);
    }
  }

  private enum SearchState {
    IDLE,
    DELAYED,
    ASKING,
    VISITING,
    PAUSED
  }

  private final NodeConfig config;
  private final Gossip gossip;
  private final Links links;
  private final Dialling dialling;
  private final PeerLifecycle lifecycle;
  private final RandomGenerator random;
  private Visit regular = new Visit();
  private Visit search = new Visit();

  /** Exactly one {@link Timer.SearchDue} is pending unless this is IDLE. */
  private SearchState searchState = SearchState.IDLE;

  private int searchRounds;

  /** Peers of the search whose link is not yet ready. */
  private final LinkedHashSet<PeerId> unasked = new LinkedHashSet<>();

  /** When each peer last brought a new transaction. Each visit's timer drops the old entries. */
  private final LinkedHashMap<PeerId, Instant> suppliers = new LinkedHashMap<>();

  public AuditConnections(
      NodeConfig config,
      Gossip gossip,
      Links links,
      Dialling dialling,
      PeerLifecycle lifecycle,
      RandomGenerator random) {
    this.config = config;
    this.gossip = gossip;
    this.links = links;
    this.dialling = dialling;
    this.lifecycle = lifecycle;
    this.random = random;
  }

  public void onStarted(Effects out) {
    if (isEnabled()) {
      out.schedule(pause(), new Timer.VisitDue());
    }
  }

  private boolean isEnabled() {
    return config.reconcile().visitInterval().isPositive();
  }

  public void onDue(Instant now, Effects out) {
    Instant lately = now.minus(config.reconcile().visitInterval());
    suppliers.values().removeIf(lately::isAfter);
    end(regular, now, out);
    boolean hasLinks = dialled().size() >= config.link().outbound();
    if (regular.brought.isEmpty() && hasLinks && !dialling.isWhole(now)) {
      dialling.dialAnother(now, out).ifPresent(peer -> regular.brought.put(peer, 0));
    } else {
      regular = new Visit();
    }
    out.schedule(regular.brought.isEmpty() ? pause() : STAY, new Timer.VisitDue());
  }

  /** A peer brought a transaction that the node did not have. */
  public void onLearned(PeerId from, Instant now) {
    if (isEnabled()) {
      suppliers.put(from, now);
      regular.onLearned(from);
      search.onLearned(from);
    }
  }

  /** Several peers have announced a transaction, and none has served it. */
  public void onWithheld(Instant now, Effects out) {
    if (searchState == SearchState.IDLE && isEnabled() && lacksSupplier(now)) {
      searchState = SearchState.DELAYED;
      out.schedule(SEARCH_DELAY, new Timer.SearchDue());
    }
  }

  private boolean lacksSupplier(Instant now) {
    return !dialling.isWhole(now) && links.reachable().stream().noneMatch(suppliers::containsKey);
  }

  public void onSearchDue(Instant now, Effects out) {
    if (searchState == SearchState.DELAYED && lacksSupplier(now)) {
      search = new Visit();
      searchRounds = 0;
      beginSearchRound(now, out);
    } else if (searchState == SearchState.ASKING && needsAnotherRound(now)) {
      beginSearchRound(now, out);
    } else if (searchState == SearchState.ASKING) {
      searchState = SearchState.VISITING;
      out.schedule(STAY.minus(SEARCH_ROUND), new Timer.SearchDue());
    } else if (searchState == SearchState.VISITING) {
      end(search, now, out);
      search = new Visit();
      unasked.clear();
      searchState = SearchState.PAUSED;
      out.schedule(pause().multipliedBy(searchRounds), new Timer.SearchDue());
    } else {
      searchState = SearchState.IDLE;
    }
  }

  private boolean needsAnotherRound(Instant now) {
    return searchRounds < MAX_SEARCH_ROUNDS
        && unasked.size() < search.brought.size()
        && lacksSupplier(now)
        && !gossip.pulls().withheld(1).isEmpty();
  }

  /** Peers that are not linked yet count towards the round, so a slow line gets no more dials. */
  private void beginSearchRound(Instant now, Effects out) {
    for (int i = unasked.size(); i < config.link().outbound(); i++) {
      dialling
          .dialAnother(now, out)
          .ifPresent(peer -> {
            search.brought.putIfAbsent(peer, 0);
            unasked.add(peer);
          });
    }
    searchRounds++;
    searchState = SearchState.ASKING;
    out.schedule(SEARCH_ROUND, new Timer.SearchDue());
  }

  /** Asks the peers of a search directly, because a silent neighbour can delay reconciliation. */
  public void onBatchEnded(Instant now, Effects out) {
    for (PeerId peer : List.copyOf(unasked)) {
      if (links.streams().speaksOurs(peer)) {
        unasked.remove(peer);
        gossip.onAnnounce(peer, gossip.pulls().withheld(MAX_SOUGHT), false, now, out);
      }
    }
  }

  /** Ends a visit. If the node has too few links, visited peers stay as neighbours. */
  private void end(Visit visit, Instant now, Effects out) {
    List<PeerId> linked = dialled();
    List<PeerId> neighbours = new ArrayList<>(linked);
    neighbours.removeAll(regular.brought.keySet());
    neighbours.removeAll(search.brought.keySet());
    int free = config.link().outbound() - neighbours.size();
    Optional<PeerId> winner = visit.winner().filter(linked::contains);
    if (winner.isPresent() && free-- <= 0) {
      lifecycle.leaveIfSpare(
          neighbours.getLast(), "another peer brings transactions that it withholds", now, out);
    }
    for (PeerId peer : visit.brought.keySet()) {
      // Reconciliation needs a stream.
      if (links.route(peer) instanceof Router.Route.Unary
          || (linked.contains(peer) && !winner.equals(Optional.of(peer)) && free-- <= 0)) {
        lifecycle.leaveIfSpare(peer, "the audit connection has ended", now, out);
      }
    }
  }

  private List<PeerId> dialled() {
    return links.streams().oldestDialled(Integer.MAX_VALUE);
  }

  private Duration pause() {
    long usual = config.reconcile().visitInterval().toMillis();
    return Duration.ofMillis(random.nextLong(usual * 3 / 4, usual * 5 / 4 + 1));
  }
}
