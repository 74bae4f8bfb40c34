package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Asks peers for the peers that they know, in rounds.
 *
 * <pre>
 *   pause ──► round: up to three are asked, those that never were first ──all answered, or 10 s──► over
 *     ▲                                                                                              │
 *     └── brought peers: short ◄─────────────────────────────────────────────────────────────────────┤
 *     └── brought none: longer each time, up to the refresh interval ◄───────────────────────────────┘
 * </pre>
 *
 * <p>A peer reached for the first time is asked at once. Rationale: a node that joins early also
 * learns of later peers, without unrequested lists.
 */
final class Discovery {

  /**
   * Rounds without new peers in which the pause stays short: a starting network grows for a while.
   * Half a minute with the default pauses; a guess.
   */
  private static final int WATCHFUL_ROUNDS = 15;

  /** Peers asked per round while the network grows: their lists overlap. A guess. */
  private static final int ASKED_WHILE_GROWING = 3;

  /** The network grows if at least this share of the listed peers is new. A guess. */
  private static final double GROWING_SHARE = 0.1;

  /**
   * Quick rounds without new peers while others claim to know more peers than this node. Ten rounds
   * ask 30 links once. A guess; a false claim causes no more than these rounds.
   */
  private static final int SEARCHING_ROUNDS = 10;

  /**
   * Least time between two requests to bootstrap nodes while the network grows, and the same per
   * known peer. A bootstrap node of a large network gets 25 requests per second at most. Guesses.
   */
  private static final Duration BOOTSTRAP_APART = Duration.ofSeconds(2);

  private static final Duration BOOTSTRAP_APART_EACH = Duration.ofMillis(40);

  /** Longest time of a round: the deadline of a unary call. */
  private static final Duration ROUND = Duration.ofSeconds(10);

  private final MembershipConfig config;
  private final PeerTable table;
  private final RandomGenerator random;

  /** Peers that were asked and have not answered. */
  private final LinkedHashSet<PeerId> pending = new LinkedHashSet<>();

  /** Pending peers that were asked by a unary call. */
  private final LinkedHashSet<PeerId> called = new LinkedHashSet<>();

  private Duration pause;
  private Instant bootstrapAskedAt = Instant.EPOCH;
  private Instant dueAt = Instant.MAX;
  private boolean open;
  private int round;
  private int asked;
  private int answered;
  private int heard;
  private int added;
  private int refused;

  /** The largest number of known peers that any peer claimed in this round. */
  private int told;

  private int quietRounds;
  private boolean growing = true;
  private Optional<NodeEvent.RoundEnded> last = Optional.empty();
  private Optional<Instant> lastSuccess = Optional.empty();

  Discovery(MembershipConfig config, PeerTable table, RandomGenerator random) {
    this.config = config;
    this.table = table;
    this.random = random;
    this.pause = config.firstDiscovery();
  }

  /** Schedules the next round after the current pause. */
  void schedule(Instant now, Effects out) {
    Duration until = Jitter.around(pause, random);
    dueAt = now.plus(until);
    out.schedule(until, new Timer.DiscoveryDue());
  }

  /** A new peer suggests more of them: brings the next round forward. */
  void expedite(Instant now, Effects out) {
    quietRounds = 0;
    growing = true;
    if (pause.compareTo(watchfulPause()) > 0) {
      pause = config.firstDiscovery();
      schedule(now, out);
    }
  }

  private Duration watchfulPause() {
    return Times.shorter(config.firstDiscovery().multipliedBy(4), config.refreshInterval());
  }

  /** The timer for the next round fired. */
  void onDue(List<PeerId> reachable, List<PeerId> hubs, Instant now, Effects out) {
    // An obsolete timer: the round was brought forward, and another timer is set.
    if (now.isBefore(dueAt)) {
      return;
    }
    // The end of this round schedules the next one. Timers that fire until then are obsolete.
    dueAt = Instant.MAX;
    List<PeerRecord> linked =
        reachable.stream().flatMap(peer -> table.find(peer).stream()).toList();
    if (!linked.isEmpty() && linked.stream().allMatch(this::isSpared)) {
      // These peers send their news unasked, so their last answers are still current.
      lastSuccess = Optional.of(now);
    }
    for (PeerRecord row : toAsk(reachable)) {
      ask(row, out);
    }
    if (lacksSpareHub(hubs)) {
      askSpared(out);
    }
    if (isWatchful() && !config.isOutboundOnly()) {
      askBootstrap(now, out);
    }
    if (!open) {
      // No peer to ask, or no room in the table.
      lengthenPause();
      schedule(now, out);
    }
  }

  /** Chooses linked peers that were asked longest ago. Peers without a link fill up the rest. */
  private List<PeerRecord> toAsk(List<PeerId> reachable) {
    if (table.isFull()) {
      return List.of();
    }
    int max = growing ? ASKED_WHILE_GROWING : 1;
    List<PeerRecord> linked = new ArrayList<>();
    for (PeerId peer : reachable) {
      table
          .find(peer)
          .filter(row -> !pending.contains(peer) && !isSpared(row))
          .ifPresent(linked::add);
    }
    Collections.shuffle(linked, random);
    linked.sort(Comparator.comparingInt(row -> row.askedIn));
    List<PeerRecord> chosen = new ArrayList<>(linked.subList(0, Math.min(max, linked.size())));
    int missing = max - chosen.size();
    if (missing > 0 && !config.isOutboundOnly()) {
      chosen.addAll(
          table.draw(
              missing,
              row ->
                  row.tried
                      && row.failures == 0
                      && row.askedIn == 0
                      && !reachable.contains(row.info.id()),
              random));
    }
    return Collections.unmodifiableList(chosen);
  }

  /**
   * Whether the news on a link must suffice, because one of its ends may be metered. Such a peer
   * names no address.
   */
  private boolean isSpared(PeerRecord row) {
    return row.tellsNews && (config.isOutboundOnly() || !row.info.hasAddress());
  }

  /**
   * Whether a leaf knows no hub to fail over to, although the member list has one. News may never
   * name it: a hub ignores a request that precedes the leaf's admission. Further hubs cause no
   * requests, because they may be undialable.
   */
  private boolean lacksSpareHub(List<PeerId> hubs) {
    return config.isLeaf()
        && hubs.stream().filter(hub -> table.find(hub).isPresent()).count()
            < Math.min(2, hubs.size());
  }

  /** Asks the linked peers that ordinary rounds leave out. */
  void askSpared(Effects out) {
    table.rows().stream().filter(this::isSpared).forEach(row -> ask(row, out));
  }

  /**
   * Asks a bootstrap node without a link. New nodes contact bootstrap nodes first, so these know
   * most peers, but news travels only on links.
   */
  private void askBootstrap(Instant now, Effects out) {
    Duration apart = Times.longer(BOOTSTRAP_APART, BOOTSTRAP_APART_EACH.multipliedBy(table.size()));
    if (now.isBefore(bootstrapAskedAt.plus(apart))) {
      return;
    }
    bootstrapAskedAt = now;
    table
        .draw(
            1,
            row ->
                row.bootstrap
                    && row.failures == 0
                    && !pending.contains(row.info.id())
                    && !out.carries(row.info.id(), new Frame.AskPeers(Frame.MAX_PEERS)),
            random)
        .forEach(row -> ask(row, out));
  }

  /** Whether new peers appeared lately. */
  private boolean isWatchful() {
    return quietRounds < WATCHFUL_ROUNDS;
  }

  /** Asks a peer for its list, and begins a round if none is open. */
  void ask(PeerRecord row, Effects out) {
    PeerId peer = row.info.id();
    Frame question = new Frame.AskPeers(Frame.MAX_PEERS);
    boolean onLink = out.carries(peer, question);
    if (table.isFull()
        || pending.contains(peer)
        || pending.size() >= config.maxConcurrentDiscoveries()
        || !(onLink || (row.info.hasAddress() && !config.isLeaf()))) {
      return;
    }
    if (!open) {
      open = true;
      round++;
      asked = 0;
      answered = 0;
      heard = 0;
      added = 0;
      refused = 0;
      told = 0;
      out.schedule(ROUND, new Timer.RoundExpired(round));
    }
    row.askedIn = round;
    asked++;
    pending.add(peer);
    if (onLink) {
      row.tellsNews = true;
      out.send(peer, question);
    } else {
      called.add(peer);
      row.address().ifPresent(at -> out.call(peer, at, new Request.ListPeers(Frame.MAX_PEERS)));
    }
  }

  boolean isAsked(PeerId peer) {
    return pending.contains(peer);
  }

  boolean isCalled(PeerId peer) {
    return called.contains(peer);
  }

  /**
   * A requested list arrived. The caller has counted its contents.
   *
   * @param total number of peers that the sender knows
   */
  void onAnswered(
      PeerId from,
      int newHeard,
      int newAdded,
      int newRefused,
      int total,
      Instant now,
      Effects out) {
    pending.remove(from);
    called.remove(from);
    answered++;
    heard += newHeard;
    added += newAdded;
    refused += newRefused;
    told = Math.max(told, total);
    lastSuccess = Optional.of(now);
    endIfDone(now, out);
  }

  /** A peer will not answer the request. */
  void onNoAnswer(PeerId from, Instant now, Effects out) {
    called.remove(from);
    if (pending.remove(from)) {
      endIfDone(now, out);
    }
  }

  void onRoundExpired(int number, Instant now, Effects out) {
    if (open && number == round) {
      pending.clear();
      called.clear();
      end(now, out);
    }
  }

  private void endIfDone(Instant now, Effects out) {
    if (open && pending.isEmpty()) {
      end(now, out);
    }
  }

  private void end(Instant now, Effects out) {
    open = false;
    NodeEvent.RoundEnded ended =
        new NodeEvent.RoundEnded(round, asked, answered, heard, added, refused, table.size());
    last = Optional.of(ended);
    out.publish(ended);
    growing = added > 0 && added >= GROWING_SHARE * heard;
    if (growing) {
      quietRounds = 0;
      pause = config.firstDiscovery();
    } else if (added > 0) {
      quietRounds = 0;
      pause = Times.shorter(pause.multipliedBy(2), watchfulPause());
    } else {
      lengthenPause();
    }
    if (told > table.size() && quietRounds < SEARCHING_ROUNDS) {
      growing = true;
      pause = config.firstDiscovery();
    }
    schedule(now, out);
  }

  private void lengthenPause() {
    quietRounds++;
    Duration max = isWatchful() ? watchfulPause() : config.refreshInterval();
    pause = Times.shorter(pause.multipliedBy(2), max);
  }

  /** The state of discovery, for display. */
  NodeStatus.Discovery view(boolean anybodyReached, int silentTries) {
    NodeStatus.Phase phase;
    if (!anybodyReached) {
      phase =
          silentTries == 0
              ? (round == 0 ? NodeStatus.Phase.INITIAL : NodeStatus.Phase.BOOTSTRAP)
              : (silentTries == 1 ? NodeStatus.Phase.BOOTSTRAP : NodeStatus.Phase.RETRY);
    } else {
      phase = isWatchful() ? NodeStatus.Phase.DISCOVERY : NodeStatus.Phase.ACTIVE;
    }
    return new NodeStatus.Discovery(
        phase,
        round,
        last,
        lastSuccess,
        dueAt.equals(Instant.MAX) ? Optional.empty() : Optional.of(dueAt));
  }
}
