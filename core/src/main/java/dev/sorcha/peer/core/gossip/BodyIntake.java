package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * Takes in bodies from peers: requested from one peer at a time, or pushed within credit. A correct
 * and new body is saved and announced at once. A validating node announces it only after its
 * commit.
 *
 * <p>A body that arrives without request or credit is taken within the limit of its sender. Beyond
 * it the body counts as an announcement.
 */
public final class BodyIntake {

  /** Relaying does not keep the order of a returning node's backlog, and reading the log does. */
  public interface Backlogs {
    /** The peers that will read this origin's submission from the log; none if it is no backlog. */
    Collection<PeerId> readersOf(PeerId origin, Instant now);
  }

  /**
   * Bytes on their way to the disk at which requests pause: more than peers may push. With a slow
   * disk the store would otherwise refuse the answers.
   */
  static final long MAX_SAVING_BYTES = 16 << 20;

  private final GossipConfig config;
  private final Neighbours neighbours;
  private final Holdings holdings;
  private final StoredAcks acks;
  private final Credits credits;
  private final Pulls pulls;
  private final Announcer announcer;
  private final AnnouncementIntake announcementIntake;
  private final Broadcast broadcast;
  private final PullTimeout timeout;
  private Backlogs backlogs = (_, _) -> List.of();

  /**
   * IDs that are fetched but not announced to peers that can find them in the same way. At most
   * {@link GossipConfig#announcedTotal}; beyond it the oldest is announced after all.
   */
  private final LinkedHashSet<TxId> untold = new LinkedHashSet<>();

  /** On a validating node, the new bodies that {@link Holdings} is saving. */
  private final LinkedHashMap<TxId, Unjudged> unjudged = new LinkedHashMap<>();

  /**
   * A peer was the first to deliver a transaction.
   *
   * @param wasInvited whether it was requested, or pushed within credit
   */
  public record FirstDelivery(PeerId from, boolean wasInvited) {}

  /** What must wait until a body has proved valid. */
  private static final class Unjudged {
    final Transaction body;
    final Collection<PeerId> informed;

    /** Empty if only the peers that cannot catch up are told. */
    final Optional<BodyPath> path;

    Optional<FirstDelivery> delivery = Optional.empty();

    Unjudged(Transaction body, Collection<PeerId> informed, Optional<BodyPath> path) {
      this.body = body;
      this.informed = informed;
      this.path = path;
    }
  }

  BodyIntake(
      GossipConfig config,
      Neighbours neighbours,
      Holdings holdings,
      StoredAcks acks,
      Credits credits,
      Pulls pulls,
      Announcer announcer,
      AnnouncementIntake announcementIntake,
      Broadcast broadcast) {
    this.config = config;
    this.neighbours = neighbours;
    this.holdings = holdings;
    this.acks = acks;
    this.credits = credits;
    this.pulls = pulls;
    this.announcer = announcer;
    this.announcementIntake = announcementIntake;
    this.broadcast = broadcast;
    this.timeout = new PullTimeout(config.push().leastPatience(), config.pullTimeout());
  }

  /**
   * A peer's whole delivery log is being read. Its transactions are fetched, and announced only to
   * peers that cannot read logs.
   */
  public void onListed(PeerId from, List<Announcement> entries, Instant now, Effects out) {
    for (Announcement entry : entries) {
      if (announcementIntake.onAnnounced(from, entry, false, now, out)) {
        untold.add(entry.id());
      }
    }
    while (untold.size() > config.announcedTotal()) {
      untold.removeFirst();
    }
  }

  /** From now on, backlogs are not relayed to those that will read them from the log. */
  public void leaveBacklogsTo(Backlogs readers) {
    backlogs = readers;
  }

  /**
   * Saves a body from a peer's log. Only peers that cannot read logs are told of it.
   *
   * @param firstSeen present if it is old: then it does not become seen, so no round offers it
   */
  public void onRead(PeerId from, Transaction body, Optional<Instant> firstSeen, Effects out) {
    TxId id = body.id();
    if (holdings.isSaving(id)) {
      return;
    }
    if (firstSeen.isPresent() && pulls.announcersOf(id).isEmpty()) {
      out.save(new Change.Keep(body, from, false, Change.Purpose.DELIVERY, firstSeen));
      return;
    }
    pulls.onArrived(id);
    out.publish(new NodeEvent.Learned(id, from, body.size()));
    holdings.save(body, from, Optional.empty(), acks.onSaving(id), out);
    if (firstSeen.isEmpty() && config.validates()) {
      unjudged.put(id, new Unjudged(body, informed(id, from), Optional.empty()));
    } else if (firstSeen.isEmpty()) {
      broadcast.spreadToDependents(new Announcement(id, body.size()), informed(id, from));
    }
  }

  /** Ends a batch: sends the requests that the bounds allow. */
  void onBatchEnded(Instant now, Effects out) {
    if (holdings.savingBytes() >= MAX_SAVING_BYTES) {
      pulls.wake(now);
      return;
    }
    for (Pulls.Ask ask : pulls.toAsk(now)) {
      TxId id = ask.wanted().id();
      neighbours.get(ask.peer()).request(id);
      out.schedule(timeoutOf(ask), new Timer.PullExpired(id, ask.peer()));
    }
  }

  /** A body above the push limit gets the full time: a late answer must not cause a second copy. */
  private Duration timeoutOf(Pulls.Ask ask) {
    long bytes = Math.clamp(ask.wanted().sizeBytes(), 0, config.maxTransactionBytes());
    Duration first =
        timeout.current().plusMillis(bytes * 1_000 / LineActivity.ASSUMED_BYTES_PER_SECOND);
    return ask.proven() || bytes > config.push().pushBytes()
        ? first
        : PullTimeout.withUnproven(first);
  }

  /** A peer did not serve a body: silence, refusal or wrong bytes. The next announcer is asked. */
  public void onNotServed(PeerId from, TxId id, Effects out) {
    pulls
        .onFailed(from, id)
        .ifPresent(asked -> out.publish(new NodeEvent.PullExhausted(id, asked)));
  }

  /**
   * A requested body arrived. The adapter hashed it; here the hash is compared with the requested
   * ID.
   */
  BodyVerdict onBody(PeerId from, TxId claimed, Transaction transaction, Instant now, Effects out) {
    TxId id = transaction.id();
    if (!id.equals(claimed)) {
      onNotServed(from, claimed, out);
      return BodyVerdict.WRONG_BYTES;
    }
    if (holdings.isSeen(id) || holdings.isSaving(id)) {
      out.publish(new NodeEvent.DuplicateBody(id, from));
      return BodyVerdict.DUPLICATE;
    }
    if (!pulls.wasAsked(from, id) || transaction.size() > config.maxTransactionBytes()) {
      // An unrequested body counts as an announcement, so the transaction is not lost.
      announcementIntake.onAnnounced(
          from, new Announcement(id, transaction.size()), false, now, out);
      return BodyVerdict.UNSOLICITED;
    }
    pulls.askedAt(from, id).ifPresent(at -> timeout.onServed(Duration.between(at, now)));
    pulls.onServed(from, id, now);
    learn(
        from,
        transaction,
        Optional.empty(),
        transaction.size() > config.push().pushBytes()
            ? BodyPath.PULLED
            : pathOfRequested(from, id),
        pulls.wantsCustody(from, id),
        now,
        out);
    return BodyVerdict.NEW;
  }

  /**
   * An origin without credit announces to the same peers to which it pushed last. If those were
   * nearly all, the body counts as pushed. Otherwise each of them would announce it to all others,
   * just when the network is late.
   */
  private BodyPath pathOfRequested(PeerId from, TxId id) {
    int told = neighbours.find(from).map(Neighbour::reach).orElse(0);
    boolean isFromOrigin = pulls.wantsCustody(from, id);
    return isFromOrigin && Neighbours.isNearlyAll(told, neighbours.others())
        ? new BodyPath(1, told)
        : BodyPath.PULLED;
  }

  /** Whether a body is valid and missing here, without a request, and there is room for it. */
  public boolean isUnasked(PeerId from, TxId claimed, Transaction transaction) {
    TxId id = transaction.id();
    return id.equals(claimed)
        && transaction.size() <= config.push().pushBytes()
        && holdings.saving() < config.inFlightTotal()
        && !holdings.has(id)
        && !pulls.wasAsked(from, id);
  }

  /** Takes a body without a request. */
  public BodyVerdict onUnasked(PeerId from, Transaction transaction, Instant now, Effects out) {
    learn(from, transaction, Optional.empty(), BodyPath.PULLED, false, now, out);
    return BodyVerdict.UNASKED;
  }

  /** Takes a new body of a priority topic. It is relayed even while its origin sends a backlog. */
  public void onHinted(PeerId from, Transaction transaction, Instant now, Effects out) {
    learn(from, transaction, Optional.empty(), BodyPath.PULLED, false, now, out);
  }

  /** A peer pushed a body within its credit. */
  public BodyVerdict onPushed(
      PeerId from, Pushed pushed, boolean wantsCustody, Instant now, Effects out) {
    Transaction transaction = pushed.transaction();
    TxId id = transaction.id();
    Optional<Neighbour> pusher = neighbours.find(from);
    if (pusher.isEmpty()) {
      return BodyVerdict.UNSOLICITED;
    }
    Neighbour neighbour = pusher.get();
    long cost = Frame.Push.cost(transaction.size());
    // A large body must come in chunks, whatever the credit.
    boolean hadCredit = transaction.size() <= Frame.MAX_WHOLE && neighbour.window().acquire(cost);
    Announcement what = new Announcement(id, transaction.size());
    boolean held = holdings.has(id);
    boolean wrong = !id.equals(pushed.claimed());
    if (wantsCustody && !wrong) {
      neighbour.acks().onArrived(id, now);
      if (transaction.size() <= config.push().pushBytes()) {
        neighbour.setReach(pushed.told());
      }
    }
    if (wrong || held || !hadCredit || transaction.size() > config.maxTransactionBytes()) {
      if (hadCredit) {
        neighbour.window().release(cost);
      }
      if (wrong) {
        return BodyVerdict.WRONG_BYTES;
      }
      if (hadCredit) {
        credits.onPushed(from, id, !held, now);
      }
      announcementIntake.onLive(from, what, wantsCustody, now, out);
      if (held) {
        if (pushed.hops() == 1) {
          credits.onLate();
        }
        out.publish(new NodeEvent.DuplicateBody(id, from));
      }
      return held ? BodyVerdict.DUPLICATE : BodyVerdict.UNSOLICITED;
    }
    announcer.onInformed(id, from);
    neighbour.onKnown(what);
    credits.onPushed(from, id, true, now);

    learn(from, transaction, pusher, BodyPath.of(pushed), wantsCustody, now, out);
    if (wantsCustody) {
      acks.onWanted(from, id);
    }
    return BodyVerdict.NEW;
  }

  private void learn(
      PeerId from,
      Transaction transaction,
      Optional<Neighbour> pushedBy,
      BodyPath path,
      boolean isFromOrigin,
      Instant now,
      Effects out) {
    TxId id = transaction.id();
    Collection<PeerId> informed = informed(id, from);
    if (isFromOrigin) {
      informed = withBacklogReaders(informed, from, now);
    }
    noteArrivalForOrigins(id, now);
    pulls.onGiven(from);
    pulls.onArrived(id);
    credits.onLearned(transaction.size(), path);
    out.publish(new NodeEvent.Learned(id, from, transaction.size()));
    holdings.save(transaction, from, pushedBy, acks.onSaving(id), out);
    Optional<BodyPath> spreadPath = untold.remove(id) ? Optional.empty() : Optional.of(path);
    if (config.validates()) {
      unjudged.put(id, new Unjudged(transaction, informed, spreadPath));
    } else {
      spread(transaction, spreadPath, informed, now, out);
    }
  }

  private void spread(
      Transaction body,
      Optional<BodyPath> path,
      Collection<PeerId> informed,
      Instant now,
      Effects out) {
    Announcement what = new Announcement(body.id(), body.size());
    if (path.isEmpty()) {
      broadcast.spreadToDependents(what, informed);
    } else {
      broadcast.spread(what, Optional.of(body), false, path.get(), informed, now, out);
    }
  }

  /** Returns whether the body awaits its verdict. {@link #onKept} then returns the delivery. */
  public boolean defers(TxId id, PeerId from, boolean wasInvited) {
    Unjudged waiting = unjudged.get(id);
    if (waiting != null) {
      waiting.delivery = Optional.of(new FirstDelivery(from, wasInvited));
    }
    return waiting != null;
  }

  /** Spreads a body that has awaited its verdict. Must precede {@link Gossip#onKept}. */
  public Optional<FirstDelivery> onKept(TxId id, Instant now, Effects out) {
    Unjudged valid = unjudged.remove(id);
    if (valid == null) {
      return Optional.empty();
    }
    // Further peers may have announced it in the meantime.
    LinkedHashSet<PeerId> informed = new LinkedHashSet<>(valid.informed);
    informed.addAll(pulls.announcersOf(id));
    spread(valid.body, valid.path, informed, now, out);
    return valid.delivery;
  }

  void onNotKept(TxId id) {
    unjudged.remove(id);
  }

  void checkInvariants() {
    Check.invariant(
        unjudged.keySet().stream().allMatch(holdings::isSaving),
        "only a body that is being saved awaits its verdict");
  }

  /**
   * An origin that has only announced a body measures its latency by this time. A leaf gets none,
   * which saves bytes on its line.
   */
  private void noteArrivalForOrigins(TxId id, Instant now) {
    for (PeerId peer : pulls.announcersOf(id)) {
      if (pulls.wantsCustody(peer, id) && !neighbours.isLeaf(peer)) {
        neighbours.find(peer).ifPresent(origin -> origin.acks().onArrived(id, now));
      }
    }
  }

  private Collection<PeerId> withBacklogReaders(
      Collection<PeerId> informed, PeerId origin, Instant now) {
    Collection<PeerId> readers = backlogs.readersOf(origin, now);
    if (readers.isEmpty()) {
      return informed;
    }
    LinkedHashSet<PeerId> all = new LinkedHashSet<>(informed);
    all.addAll(readers);
    return all;
  }

  /**
   * The peers that have the transaction. Peers beyond their limit of announcements are missing
   * here.
   */
  private Collection<PeerId> informed(TxId id, PeerId from) {
    List<PeerId> announcers = pulls.announcersOf(id);
    if (announcers.isEmpty()) {
      return List.of(from);
    }
    LinkedHashSet<PeerId> informed = new LinkedHashSet<>(announcers);
    informed.add(from);
    return Collections.unmodifiableCollection(informed);
  }

  /** A large transaction from peers is on disk: it is announced to others. */
  public void onLargeLearned(
      Announcement what, List<PeerId> informed, boolean isOld, Instant now, Effects out) {
    if (!untold.remove(what.id())) {
      broadcast.spread(what, Optional.empty(), false, BodyPath.PULLED, informed, now, out);
    } else if (!isOld) {
      broadcast.spreadToDependents(what, informed);
    }
  }
}
