package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Announces transactions to neighbours: new ones by {@link Relay} and {@link Announcer}, and own
 * submissions that are only on disk by {@link Offers}.
 */
public final class Broadcast {

  private GossipConfig config;
  private final Neighbours neighbours;
  private final Holdings holdings;
  private final Announcer announcer;
  private final Relay relay;
  private final Offers offers;
  private Predicate<PeerId> isDependent = _ -> false;

  /** The peers that must flush each submission at once whose body {@link Offers} is reading. */
  private final LinkedHashMap<TxId, List<PeerId>> awaited = new LinkedHashMap<>();

  /** Whether a peer has linked since the last submission that did not have to wait. */
  private boolean isFlushing;

  Broadcast(
      GossipConfig config,
      Neighbours neighbours,
      Holdings holdings,
      Announcer announcer,
      RandomGenerator random) {
    this.config = config;
    this.neighbours = neighbours;
    this.holdings = holdings;
    this.announcer = announcer;

    this.relay = new Relay(config.push(), neighbours, random);
    this.offers = new Offers(config.push());
  }

  void onReconfigured(GossipConfig changed) {
    config = changed;
    announcer.onReconfigured(changed);
  }

  /**
   * A peer is reachable.
   *
   * @param isNew whether it was unreachable before
   * @param outbox own submissions to announce to it at once
   */
  void onPeerUp(Neighbour neighbour, boolean isNew, List<Announcement> outbox) {
    if (isNew) {
      relay.onPeerUp(neighbour.id());
    }
    offers.onPeerUp();
    isFlushing = true;
    outbox.stream()
        .filter(own -> !offers.isReading(own.id()))
        .forEach(own -> neighbour.announce(own, true));
  }

  /** A peer is unreachable. */
  void onPeerDown(Neighbour gone) {

    relay.onPeerDown(gone.id());
  }

  /**
   * Announces a new transaction: at once to peers that take pushes, in rounds to the others.
   *
   * @param body the body if it is in memory; otherwise the transaction is only announced
   * @param own whether it is an own submission, for which the node asks for custody
   * @param informed the peers that have it already
   */
  void spread(
      Announcement what,
      Optional<Transaction> body,
      boolean own,
      BodyPath path,
      Collection<PeerId> informed,
      Instant now,
      Effects out) {
    if (!config.announces()) {
      return;
    }
    boolean isOffered = relay.spread(what, body, own, path, informed);
    if (!neighbours.allTakePushes()) {
      announcer.spread(what, own, informed, now, out);
      isOffered = true;
    }
    if (isOffered) {
      body.ifPresent(holdings::onOffered);
    }
  }

  /** Sets the test for peers that can neither read this node's log nor reconcile with it. */
  public void setDependents(Predicate<PeerId> dependsOnAnnouncements) {
    isDependent = dependsOnAnnouncements;
  }

  public boolean hasDependents() {
    return !neighbours.allTakePushes()
        && neighbours.all().stream().anyMatch(it -> isDependent.test(it.id()));
  }

  /** Announces a transaction from a log, a round or a file to the peers that cannot catch up. */
  public void spreadToDependents(Announcement what, Collection<PeerId> informed) {
    if (!config.announces() || neighbours.allTakePushes()) {
      return;
    }
    for (Neighbour neighbour : neighbours.all()) {
      if (isDependent.test(neighbour.id()) && !informed.contains(neighbour.id())) {
        neighbour.announce(what, false);
      }
    }
  }

  // Own submissions, announced for the first time since the start.

  /**
   * Whether an own submission may be announced for the first time since the start. If so, {@link
   * #onOffered} must follow in the same batch.
   *
   * @param backlog the number of submissions in line, if this one has had to wait; otherwise 0
   */
  public boolean takesOffer(Announcement what, int backlog, Instant now) {
    boolean isLive = backlog == 0 && holdings.inMemory(what.id()).isPresent();
    if (isLive && isFlushing && !offers.isReading()) {
      isFlushing = false;
      neighbours.all().forEach(Neighbour::onFlushEnded);
    }
    return isLive || config.fanout() > 0 || offers.takes(what, backlog, neighbours, now);
  }

  /**
   * Announces an own submission for the first time since the start, either at once or after its
   * body was read for a push.
   *
   * @param informed the peers that have it already
   */
  public void onOffered(Announcement what, List<PeerId> informed, Instant now, Effects out) {
    if (!offers.isReading(what.id())) {
      spread(what, holdings.inMemory(what.id()), true, BodyPath.ORIGIN, informed, now, out);
    }
  }

  /**
   * The body of an own submission was read.
   *
   * @param body empty if it could not be read: then it is only announced
   * @param informed the peers that have it already
   */
  public void onOfferRead(
      TxId id, Optional<Transaction> body, List<PeerId> informed, Instant now, Effects out) {
    Optional<Announcement> read = offers.onRead(id);
    Optional.ofNullable(awaited.remove(id)).ifPresent(peers -> onAwaited(id, peers));
    read.ifPresent(what ->
        spread(what, body, true, BodyPath.ORIGIN, announceToFetchers(what, informed), now, out));
  }

  /**
   * Announces a submission to the peers at which its push would overtake earlier ones.
   *
   * @return those peers and the informed ones
   */
  private List<PeerId> announceToFetchers(Announcement what, List<PeerId> informed) {
    List<PeerId> told = new ArrayList<>(informed);
    for (Neighbour neighbour : neighbours.all()) {
      if (neighbour.hasStream() && neighbour.isFetching() && !informed.contains(neighbour.id())) {
        neighbour.announce(what, true);
        told.add(neighbour.id());
      }
    }
    return told;
  }

  /** These peers must flush an own submission at once. Its first push or announcement says so. */
  public void onAwaited(TxId id, List<PeerId> peers) {
    if (offers.isReading(id)) {
      awaited.put(id, peers);
    } else {
      peers.forEach(peer -> neighbours.find(peer).ifPresent(neighbour -> neighbour.urge(id)));
    }
  }

  /** Ends a batch: bodies chosen for a push are read from the store. */
  void onBatchEnded(Instant now, Effects out) {
    neighbours.deferred().age(now);

    offers.read(out);
  }

  /** Takes the time at which the last submission asked about has waited long enough for credit. */
  Optional<Instant> takeDeadline() {
    return offers.takeDeadline();
  }
}
