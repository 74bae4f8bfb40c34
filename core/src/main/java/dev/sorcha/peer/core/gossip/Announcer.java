package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Chooses the peers that are notified of a transaction, and when.
 *
 * <p>Automatic fan-out: the first round goes at once to all neighbours (up to 12) or to {@code
 * ceil(sqrt(peers))} of them, within 8 to 32. One round later every stream that has not shown that
 * it has the transaction is notified too. Rationale: random fan-out alone misses {@code e^-F} of
 * the nodes. When every link of a connected graph carries each ID once in one direction, no node is
 * missed, and waiting a round spares most links.
 *
 * <p>An explicit fan-out is obeyed: that many peers each round, and another round, up to {@code
 * rounds}, only while most answers say that the transaction was new. Peers without a stream are
 * notified in the same kind of rounds in either mode. Rationale for a last round to the remaining
 * peers: legacy peers miss some of each other, and never ask.
 */
final class Announcer {

  /**
   * Transactions between their first and last round; beyond it the oldest one loses its further
   * rounds.
   */
  private static final int MAX_SPREADS = 65_536;

  private static final int EVERYONE_UP_TO = 12;
  private static final int MIN = 8;
  private static final int MAX = 32;

  /**
   * Peers without a stream that are left for the last round; if more are left, none is notified. A
   * legacy peer learns of a transaction from {@code sqrt(N)} others on average, so the last round
   * matters only in small networks.
   */
  private static final int MAX_LEFT = 100;

  /**
   * Number of current nodes that notify each of these peers, on average: linked nodes draw lots. A
   * guess.
   */
  private static final int TELLERS = 4;

  private GossipConfig config;
  private final Neighbours neighbours;
  private final RandomGenerator random;

  /** In order of their next round: all rounds are equally long. */
  private final LinkedHashMap<TxId, Spread> spreads = new LinkedHashMap<>();

  private boolean timerArmed;

  Announcer(GossipConfig config, Neighbours neighbours, RandomGenerator random) {
    this.config = config;
    this.neighbours = neighbours;
    this.random = random;
  }

  void onReconfigured(GossipConfig changed) {
    config = changed;
  }

  /** Starts the first round for a new transaction, among peers that take no pushes. */
  void spread(
      Announcement what, boolean own, Collection<PeerId> informed, Instant now, Effects out) {
    if (spreads.size() >= MAX_SPREADS) {
      spreads.pollFirstEntry();
    }
    Spread spread = new Spread(what, own, now.plus(config.roundInterval()));
    spread.informed.addAll(informed);
    // Last, even if it was announced before: the order is that of the next rounds.
    spreads.putLast(what.id(), spread);
    tell(spread, draw(spread, neighbours.all(), fanout()));
    for (Neighbour neighbour : neighbours.all()) {
      if (neighbour.hasStream()
          && !neighbour.takesPushes()
          && !spread.informed.contains(neighbour.id())) {
        spread.left.add(neighbour.id());
      }
    }
    arm(now, out);
  }

  private int fanout() {
    if (config.fanout() > 0) {
      return config.fanout();
    }
    return neighbours.size() <= EVERYONE_UP_TO
        ? neighbours.size()
        : Math.clamp((int) Math.ceil(Math.sqrt(neighbours.known())), MIN, MAX);
  }

  /** Starts the next round of every transaction that is due. */
  void onRoundDue(Instant now, Effects out) {
    timerArmed = false;
    List<Spread> again = new ArrayList<>();
    while (!spreads.isEmpty() && !spreads.firstEntry().getValue().nextRound.isAfter(now)) {
      Spread spread = spreads.pollFirstEntry().getValue();
      if (nextRound(spread)) {
        spread.nextRound = now.plus(config.roundInterval());
        again.add(spread);
      }
    }
    again.forEach(spread -> spreads.put(spread.what.id(), spread));
    arm(now, out);
  }

  /** Returns whether another round may follow. */
  private boolean nextRound(Spread spread) {
    boolean news = spread.isMostlyNews();
    spread.round++;
    spread.told.clear();
    spread.news.clear();
    List<Neighbour> targets = new ArrayList<>();
    if (config.fanout() == 0 && spread.round == 1) {
      neighbours.all().stream()
          .filter(peer -> peer.hasStream())
          .filter(peer -> !peer.takesPushes() || spread.left.contains(peer.id()))
          .filter(peer -> !spread.informed.contains(peer.id()))
          .forEach(targets::add);
    }
    if (news && spread.round < config.rounds()) {
      List<Neighbour> fresh =
          neighbours.all().stream()
              .filter(peer -> config.fanout() > 0 || !peer.hasStream())
              .toList();
      targets.addAll(draw(spread, fresh, fanout()));
    }
    boolean goesOn = !targets.isEmpty() && spread.round + 1 < config.rounds();
    tell(spread, targets);
    if (!goesOn && config.fanout() == 0) {
      tell(spread, left(spread));
    }
    return goesOn;
  }

  private List<Neighbour> left(Spread spread) {
    List<Neighbour> left = new ArrayList<>();
    int tellers = 1;
    for (Neighbour neighbour : neighbours.all()) {
      tellers += neighbour.takesPushes() ? 1 : 0;
      if (!neighbour.hasStream() && !spread.informed.contains(neighbour.id())) {
        left.add(neighbour);
      }
    }
    if (left.size() > MAX_LEFT) {
      return List.of();
    }
    int lots = tellers;
    left.removeIf(neighbour -> random.nextInt(lots) >= TELLERS);
    return Collections.unmodifiableList(left);
  }

  private List<Neighbour> draw(Spread spread, Collection<Neighbour> from, int max) {
    List<Neighbour> fresh = new ArrayList<>();
    for (Neighbour neighbour : from) {
      if (!neighbour.takesPushes() && !spread.informed.contains(neighbour.id())) {
        fresh.add(neighbour);
      }
    }
    if (fresh.size() <= max) {
      return fresh;
    }
    for (int i = 0; i < max; i++) {
      int j = i + random.nextInt(fresh.size() - i);
      Neighbour drawn = fresh.get(j);
      fresh.set(j, fresh.get(i));
      fresh.set(i, drawn);
    }
    return fresh.subList(0, max);
  }

  private static void tell(Spread spread, List<Neighbour> targets) {
    for (Neighbour target : targets) {
      spread.informed.add(target.id());
      spread.told.add(target.id());
      target.announce(spread.what, spread.own);
    }
  }

  /** Notes that a peer has the transaction, or is fetching it. */
  void onInformed(TxId id, PeerId peer) {
    Spread spread = spreads.get(id);
    if (spread != null) {
      spread.informed.add(peer);
    }
  }

  /** Cancels the further rounds of a transaction. */
  void forget(TxId id) {
    spreads.remove(id);
  }

  /**
   * Notes that a peer did not know the transaction. Counts once, and only from a peer notified in
   * this round.
   */
  void onNews(TxId id, PeerId peer) {
    Spread spread = spreads.get(id);
    if (spread != null && spread.told.contains(peer)) {
      spread.news.add(peer);
    }
  }

  private void arm(Instant now, Effects out) {
    if (!timerArmed && !spreads.isEmpty()) {
      timerArmed = true;
      Instant next = spreads.firstEntry().getValue().nextRound;
      out.schedule(Duration.between(now, next), new Timer.RoundDue());
    }
  }
}
