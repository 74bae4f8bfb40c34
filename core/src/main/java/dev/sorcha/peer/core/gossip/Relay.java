package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Spreads a transaction among peers that take pushes. Its body goes to peers that want every body
 * and, while it is near its origin, to some more. All others get an announcement. Each link carries
 * a transaction once in one direction, unless both ends send at the same moment.
 *
 * <p>Without enough credit a push becomes an announcement: nothing is dropped.
 */
final class Relay {

  /**
   * Known peers up to which only the origin pushes beyond its eager links (design/adr/0022). Up to
   * {@link #TWO_STEPS} the first relays do so too. In a network of 1,000 nodes a peer table holds
   * 510 in the median, and 1,000 at most.
   */
  private static final int ONE_STEP = 100;

  private static final int TWO_STEPS = 750;

  private final PushConfig config;
  private final Neighbours neighbours;
  private final RandomGenerator random;

  /**
   * Neighbours that get announcements of bodies that their origin pushed to nearly all peers. One
   * in 3,000 other peers gets none.
   */
  private final Witnesses witnesses;

  Relay(PushConfig config, Neighbours neighbours, RandomGenerator random) {
    this.config = config;
    this.neighbours = neighbours;
    this.random = random;
    this.witnesses = new Witnesses(8, random);
  }

  /** A peer is a neighbour. */
  void onPeerUp(PeerId peer) {
    witnesses.onPeerUp(peer, neighbours.size());
  }

  /**
   * Announces the peer's last pushes to the witnesses: it may have disconnected before it had
   * pushed them to all.
   */
  void onPeerDown(PeerId peer) {
    witnesses.onPeerDown(peer, neighbours.ids());
    for (Announcement what : neighbours.deferred().take(peer)) {
      for (PeerId witness : witnesses.sample()) {
        neighbours
            .find(witness)
            .filter(Neighbour::takesPushes)
            .ifPresent(neighbour -> neighbour.announce(what, false));
      }
    }
  }

  /**
   * Pushes or announces a transaction to all neighbours that take pushes, unless they get it
   * anyway.
   *
   * @param body the body if it is in memory; otherwise the transaction is only announced
   * @return whether peers may request the body; not if its origin pushed it to all
   */
  boolean spread(
      Announcement what,
      Optional<Transaction> body,
      boolean own,
      BodyPath path,
      Collection<PeerId> informed) {
    int others = neighbours.others();
    // A node linked to nearly all peers sends each body once either way, pushed or on request.
    boolean once = path.hops() == 0 && neighbours.areNearlyAll();
    if (once && own && body.isPresent() && what.sizeBytes() > config.pushBytes()) {
      spreadLong(what, body.get(), informed);
      return true;
    }
    boolean isSmall = what.sizeBytes() <= (once ? config.pushBytes() : config.smallBytes());
    // The origin pushed it to nearly all peers: a few announcements reach those without a link to
    // it.
    boolean few = path.hops() == 1 && Neighbours.isNearlyAll(path.told(), others);
    boolean defer = few && path.told() >= others;
    if (defer) {
      neighbours.deferred().add(what, informed);
    }
    Collection<Neighbour> hearers =
        defer ? neighbours.wantingAll() : few ? withWitnesses() : neighbours.all();
    Optional<Pushed> pushed = body.map(transaction -> pushed(transaction, path));
    List<Neighbour> rest = new ArrayList<>();
    for (Neighbour neighbour : hearers) {
      if (!neighbour.takesPushes() || informed.contains(neighbour.id())) {
        continue;
      }
      boolean wanted = neighbour.pushes().wantsAll() && what.sizeBytes() <= config.pushBytes();
      if (!wanted || !push(neighbour, pushed, own)) {
        rest.add(neighbour);
      }
    }
    int early = isSmall && path.hops() < reach() ? earlyMost(path) : 0;
    for (int i = 0; i < rest.size(); i++) {
      if (early > 0) {
        int drawn = i + random.nextInt(rest.size() - i);
        Neighbour swapped = rest.set(drawn, rest.get(i));
        rest.set(i, swapped);
      }
      Neighbour neighbour = rest.get(i);
      if (early > 0 && push(neighbour, pushed, own)) {
        early--;
      } else {
        neighbour.announce(what, own);
      }
    }
    return !defer || !rest.isEmpty();
  }

  /**
   * Pushes a long submission on fast lines. Unless that reaches all peers, its receivers announce
   * it too.
   */
  private void spreadLong(Announcement what, Transaction body, Collection<PeerId> informed) {
    List<Neighbour> fast = new ArrayList<>();
    for (Neighbour neighbour : neighbours.all()) {
      if (!neighbour.takesPushes() || informed.contains(neighbour.id())) {
        continue;
      }
      if (neighbour.pushes().takesLong(body.size()) && !neighbour.isFetching()) {
        fast.add(neighbour);
      } else {
        neighbour.announce(what, true);
      }
    }
    Pushed pushed = new Pushed(body.id(), body, 1, fast.size());
    fast.forEach(neighbour -> neighbour.push(pushed, true));
  }

  /** Neighbours that want every body, and the witnesses. */
  private Collection<Neighbour> withWitnesses() {
    LinkedHashSet<Neighbour> hearers = new LinkedHashSet<>(neighbours.wantingAll());
    for (PeerId witness : witnesses.sample()) {
      neighbours.find(witness).ifPresent(hearers::add);
    }
    return hearers;
  }

  /** One object serves all neighbours, each of which keeps it until the batch ends. */
  private Pushed pushed(Transaction body, BodyPath path) {
    return new Pushed(
        body.id(),
        body,
        Math.min(path.hops() + 1, Pushed.OLD),
        path.hops() == 0 ? neighbours.size() : 0);
  }

  private static boolean push(Neighbour neighbour, Optional<Pushed> pushed, boolean own) {
    return pushed.isPresent() && neighbour.push(pushed.get(), own);
  }

  /** In a full mesh, an origin pushes to every link. */
  private int earlyMost(BodyPath path) {
    return path.hops() == 0 ? 4 * config.earlyMost() : config.earlyMost();
  }

  /** Number of hops over which a new body is pushed. */
  private int reach() {
    int known = neighbours.known();
    return known <= ONE_STEP ? 1 : known <= TWO_STEPS ? 2 : Pushed.OLD;
  }
}
