package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.boundary.Usage.Resource;
import dev.sorcha.peer.core.fallback.Refetches;
import dev.sorcha.peer.core.fallback.Replay;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The path of a transaction through this node, in reading order: accepted here or announced by a
 * peer ({@link AnnouncementIntake}), fetched and verified ({@link BodyIntake}), saved ({@link
 * Holdings}), announced to others ({@link Broadcast}), and served ({@link BodyServer}).
 *
 * <p>Announced, wanted and seen are three different sets, each bounded. Only verified and saved
 * bytes make a transaction seen.
 *
 * <p>Callers pass an event that concerns one part to that part, such as {@link #bodies}. This class
 * handles those that concern several: peers that come and go, commits, and the end of a batch.
 */
public final class Gossip {

  private GossipConfig config;
  private final Neighbours neighbours;
  private final Holdings holdings;
  private final StoredAcks acks;
  private final StoreChecks checks;
  private final Credits credits;
  private final Pulls pulls;
  private final Announcer announcer;
  private final AnnouncementIntake announcementIntake;
  private final Broadcast broadcast;
  private final Replay replay;
  private final Refetches refetches = new Refetches();
  private final BodyIntake bodyIntake;
  private final BodyServer bodyServer;

  /** When the next {@link Timer.GossipDue} that counts fires. */
  private Instant dueAt = Instant.MAX;

  /**
   * @param knownPeers number of known peers, reachable or not: the larger the network, the fewer
   *     bodies are pushed
   */
  public Gossip(GossipConfig config, IntSupplier knownPeers, RandomGenerator random) {
    this.config = config;
    this.neighbours = new Neighbours(config.push(), knownPeers);
    this.neighbours.setPushing(config.fanout() == 0);
    this.holdings = new Holdings(config);
    this.acks = new StoredAcks(neighbours, holdings);
    this.checks = new StoreChecks(holdings.seen());
    this.credits = new Credits(config, neighbours);
    this.pulls = new Pulls(config, random.nextLong());
    this.announcer = new Announcer(config, neighbours, random);
    this.announcementIntake =
        new AnnouncementIntake(
            config, neighbours, holdings, acks, checks, credits, pulls, refetches, announcer);
    this.broadcast = new Broadcast(config, neighbours, holdings, announcer, random);
    this.replay = new Replay(random);
    this.bodyIntake =
        new BodyIntake(
            config,
            neighbours,
            holdings,
            acks,
            credits,
            pulls,
            announcer,
            announcementIntake,
            broadcast);
    this.bodyServer = new BodyServer(neighbours, holdings, announcer);
  }

  /** Returns the part that handles announcements from peers. */
  public AnnouncementIntake announcements() {
    return announcementIntake;
  }

  /** Returns the part that tracks the announced transactions that are missing here. */
  public Pulls pulls() {
    return pulls;
  }

  /** Returns the part that repeats failed fetches from peers without a log. */
  public Refetches refetches() {
    return refetches;
  }

  /** Returns the part that verifies bodies from peers. */
  public BodyIntake bodies() {
    return bodyIntake;
  }

  /** Returns the part that knows which transactions this node has and serves. */
  public Holdings holdings() {
    return holdings;
  }

  /** Returns the part that numbers the seen IDs in their order of arrival. */
  public SeenSet seen() {
    return holdings.seen();
  }

  /** Returns the part that acknowledges stored copies to peers. */
  public StoredAcks acks() {
    return acks;
  }

  /** Returns the part that asks the store whether bodies are still on disk. */
  public StoreChecks storeChecks() {
    return checks;
  }

  /** Returns the part that announces and pushes transactions to peers. */
  public Broadcast broadcast() {
    return broadcast;
  }

  /** Returns the part that serves bodies to peers. */
  public BodyServer server() {
    return bodyServer;
  }

  /** Restores the transactions on disk after a restart. */
  public void onStarted(List<Announcement> held) {
    holdings.seen().reserve(held.size());
    held.forEach(holdings::onHeld);
  }

  /**
   * An operator has changed the fan-out or the limit for announcements. Pushes begin or end at
   * once, on existing links, too.
   */
  public void onReconfigured(int fanout, int rounds, int announcedPerPeer) {
    config =
        config
            .withFanout(fanout)
            .withRounds(rounds)
            .withAnnouncedTotal(Math.max(config.announcedTotal(), announcedPerPeer))
            .withAnnouncedPerPeer(announcedPerPeer);
    neighbours.setPushing(fanout == 0);
    credits.onReconfigured(config);
    pulls.onReconfigured(config);
    broadcast.onReconfigured(config);
  }

  /**
   * A peer is reachable that cannot read this node's log, and so gets a {@link Replay}.
   *
   * @param streams whether the peer accepts lists
   * @param compares whether the peer reconciles: then only the newest transactions cannot wait for
   *     that
   * @param outbox own submissions to announce to it at once
   * @param inOutbox transactions that the outbox announces itself
   */
  public void onPeerUp(
      PeerId peer,
      boolean streams,
      boolean compares,
      List<Announcement> outbox,
      Predicate<TxId> inOutbox) {
    boolean isNew = neighbours.add(peer, streams);
    pulls.onPeerUp(peer);
    broadcast.onPeerUp(neighbours.get(peer), isNew, outbox);
    Neighbour neighbour = neighbours.get(peer);
    int count =
        replay.onPeerUp(
            peer, neighbour.hasStream(), compares, holdings.seen().end(), config.recentOnLinkUp());
    List<Announcement> lacked = replayable(count, inOutbox);
    if (!replay.postpones(peer, lacked)) {
      beginReplay(neighbour, lacked);
    }
  }

  /** Begins the replays that have waited for the outbox to take its backlog from the disk. */
  public void onOutboxChecked(boolean hasUnsentOnDisk, Predicate<TxId> inOutbox, Instant now) {
    replay.onOutboxChecked(
        hasUnsentOnDisk,
        neighbours.size() == 0,
        now,
        (peer, lacked) ->
            beginReplay(
                neighbours.get(peer),
                lacked.stream().filter(it -> !inOutbox.test(it.id())).toList()));
  }

  private void beginReplay(Neighbour neighbour, List<Announcement> lacked) {
    if (neighbour.hasStream()) {
      lacked.forEach(what -> neighbour.announce(what, false));
    } else if (!lacked.isEmpty()) {
      neighbour.replay(lacked, replay.pause(config.roundInterval(), neighbours.size()));
    }
  }

  /**
   * The transactions in memory and the newest {@code stored} ones, within the limit of a replay.
   */
  private List<Announcement> replayable(int stored, Predicate<TxId> inOutbox) {
    if (!config.announces()) {
      return List.of();
    }
    return holdings
        .recent(stored)
        .filter(what -> !inOutbox.test(what.id()))
        .limit(config.recentOnLinkUp())
        .toList();
  }

  /**
   * A peer is reachable that reads this node's log. It is told only of the outbox, and of bodies
   * that are not in the log because the disk is slow or has failed.
   */
  public void onReaderUp(PeerId peer, List<Announcement> outbox, Predicate<TxId> inOutbox) {
    boolean isNew = neighbours.add(peer, true);
    pulls.onPeerUp(peer);
    Neighbour reader = neighbours.get(peer);
    broadcast.onPeerUp(reader, isNew, outbox);
    replayable(0, inOutbox).forEach(what -> reader.announce(what, false));
  }

  /** A leaf is linked. It can announce and request bodies, but it is offered none. */
  public void onLeafUp(PeerId leaf) {
    neighbours.addLeaf(leaf);
    pulls.onLeafUp(leaf);
  }

  /**
   * A peer speaks the current protocol: it may push to us within a credit. May be called
   * repeatedly.
   */
  public void onOurs(PeerId peer) {
    if (neighbours.contains(peer)) {
      credits.onOurs(peer);
    }
  }

  /** A peer grants credit for pushes to it. */
  public void onCredit(PeerId peer, boolean eager, long bytes) {
    neighbours.onCredit(peer, eager, bytes);
    onOurs(peer);
  }

  /** On a fast line, own submissions are pushed even if they are long. */
  public void onLineMeasured(PeerId peer, boolean isFast) {
    neighbours.find(peer).ifPresent(neighbour -> neighbour.pushes().setLineFast(isFast));
  }

  /** A peer has got a stream in place of unary calls. */
  public void onStreamOpened(PeerId peer) {
    neighbours.find(peer).ifPresent(Neighbour::onStreamOpened);
  }

  /** A peer is unreachable. */
  public void onPeerDown(PeerId peer) {
    Optional<Neighbour> gone = neighbours.remove(peer);
    gone.ifPresent(it -> replay.onPeerDown(it.id(), it.isReplayComplete()));
    gone.ifPresent(broadcast::onPeerDown);
    credits.onPeerDown(peer);
    pulls.onPeerDown(peer);
    refetches.onPeerDown(peer);
  }

  // Own submissions.

  /**
   * An own submission is durable: it counts as seen and may be served.
   *
   * @return the peers that announced it before, because the same bytes were submitted elsewhere too
   */
  public List<PeerId> onAccepted(Transaction transaction) {
    holdings.onHeld(new Announcement(transaction.id(), transaction.size()));
    holdings.onOffered(transaction);
    List<PeerId> informed = pulls.announcersOf(transaction.id());
    for (PeerId peer : pulls.onDone(transaction.id())) {
      neighbours.get(peer).acks().add(transaction.id(), false);
    }
    return informed;
  }

  /** The fsync of an own submission has returned, after {@link Holdings#onOwnAppended}. */
  public void onOwnFlushed(TxId id) {
    holdings.onKept(id);
    acks.onOwnFlushed(id);
  }

  /**
   * An outbox entry is about to be announced. A request for it goes to the store, even if its ID
   * has become too old or its bytes were missing before.
   *
   * @param wasDamaged whether the store has lacked its bytes. Reconciliation then leaves a small
   *     one out, because peers take repeated claims without a body for an offence
   */
  public void onPending(Announcement what, boolean wasDamaged) {
    if (!holdings.isSaving(what.id())) {
      holdings.onHeld(what);
      if (wasDamaged && what.sizeBytes() <= Frame.MAX_WHOLE) {
        holdings.seen().gone(what.id());
      }
    }
  }

  /** Announces an own submission without custody to one peer again. */
  public void onReannounced(Announcement what, PeerId peer) {
    neighbours.find(peer).ifPresent(neighbour -> neighbour.announce(what, true));
  }

  /**
   * Announces an own submission after a failed attempt. The peer may never fetch it, so later
   * submissions no longer wait for that.
   */
  public void onRetried(Announcement what, PeerId peer) {
    onSettled(peer, List.of(what.id()));
    onReminderDue(what, peer);
  }

  /** Repeats an announcement of an own submission that a peer has not acknowledged. */
  public void onReminderDue(Announcement what, PeerId peer) {
    neighbours.find(peer).ifPresent(neighbour -> neighbour.remind(what));
  }

  /** A peer has stored or declined own submissions, and so will not fetch them. */
  public void onSettled(PeerId peer, List<TxId> ids) {
    neighbours.find(peer).filter(Neighbour::isFetching).ifPresent(it -> ids.forEach(it::onSettled));
  }

  // Announcements and bodies from peers.

  /** A peer announces transactions. */
  public void onAnnounce(
      PeerId from, List<Announcement> entries, boolean wantsCustody, Instant now, Effects out) {
    for (Announcement entry : entries) {
      announcementIntake.onLive(from, entry, wantsCustody, now, out);
    }
  }

  /** A round of reconciliation has found these at a peer. */
  public void onReconciled(PeerId from, List<Announcement> entries, Instant now, Effects out) {
    entries.forEach(entry -> announcementIntake.onAnnounced(from, entry, false, now, out));
  }

  /** Forgets that a peer has failed to serve a transaction, and asks it again. */
  public void fetchAgain(PeerId from, Announcement what, Instant now, Effects out) {
    if (pulls.wasAsked(from, what.id())) {
      pulls.onDeclined(from, what.id());
    }
    announcementIntake.onAnnounced(from, what, false, now, out);
  }

  /**
   * A peer has had these for a while, and they have not arrived here. In a full mesh they are not
   * announced further: all other nodes find them in the same way. Large bodies are, because they
   * are often just slow, and peers behind this node wait for them.
   */
  public void onOverdue(PeerId from, List<Announcement> entries, Instant now, Effects out) {
    for (Announcement entry : entries) {
      if (neighbours.areNearlyAll() && entry.sizeBytes() <= config.push().pushBytes()) {
        bodyIntake.onListed(from, List.of(entry), now, out);
      } else {
        announcementIntake.onAnnounced(from, entry, false, now, out);
      }
    }
  }

  /**
   * A requested body arrived. The adapter hashed it; here the hash is compared with the requested
   * ID.
   */
  public BodyVerdict onBody(
      PeerId from, TxId claimed, Transaction transaction, Instant now, Effects out) {
    return announcementIntake.takesBack(from, claimed, transaction, now, out)
        ? BodyVerdict.DUPLICATE
        : bodyIntake.onBody(from, claimed, transaction, now, out);
  }

  /** Whether a missing transaction is being requested, or its body is on its way to the disk. */
  public boolean isFetching(TxId id) {
    return holdings.isSaving(id) || pulls.isPending(id);
  }

  /** A large transaction is on disk: it counts as seen and may be served. */
  public void onLargeHeld(Announcement what, List<PeerId> wantCustody) {
    holdings.onHeld(what);
    wantCustody.forEach(peer -> acks.confirm(peer, what.id()));
  }

  /** A peer asks to repeat a request for a body after a while. */
  public void onPostponed(PeerId from, TxId id, Duration wait, Instant now) {
    pulls.onPostponed(from, id, now.plus(wait));
  }

  /**
   * A body from a peer is committed and counts as seen. Peers that want custody get the
   * acknowledgement after its fsync.
   */
  public void onKept(TxId id) {
    if (holdings.onKept(id)) {
      acks.onKept(id, pulls.onDone(id));
    } else {
      // A repair, an import or a backlog has brought it; a check would find it unflushed.
      acks.onKept(id, List.of());
    }
  }

  /**
   * A body was dropped as a duplicate, or as invalid. It counts as seen, so that it is not fetched
   * again, but is neither offered nor acknowledged. A peer that wants custody may ask again.
   *
   * @return the peers that wanted custody
   */
  public List<PeerId> onDropped(Announcement what, boolean isInvalid) {
    TxId id = what.id();
    bodyIntake.onNotKept(id);
    holdings.onKept(id);
    holdings.onHeld(what);
    if (isInvalid) {
      holdings.seen().invalid(id);
    } else {
      holdings.seen().gone(id);
    }
    List<PeerId> wantCustody = new ArrayList<>(pulls.onDone(id));
    wantCustody.addAll(acks.onSaveFailed(id));
    announcer.forget(id);
    neighbours.withdraw(id);
    return wantCustody;
  }

  /**
   * A body from a peer could not be saved. It does not count as known, no peer gets an
   * acknowledgement, and the next announcement saves it again. While it is in memory it is
   * announced and served: a node whose disk has failed still relays, unless it validates.
   *
   * @return whether the body was being saved
   */
  public boolean onSaveFailed(TxId id) {
    bodyIntake.onNotKept(id);
    boolean wasSaving = holdings.onSaveFailed(id);
    if (wasSaving) {
      pulls.onDone(id);
      acks.onSaveFailed(id);
    }
    return wasSaving;
  }

  /** The same if the disk is the cause. */
  public void onSaveFailed(TxId id, String detail, Effects out) {
    if (onSaveFailed(id)) {
      out.publish(new NodeEvent.StorageFailed(id, detail));
    }
  }

  // Requests from peers.

  /** The damaged bytes of a transaction are on the disk again. */
  public void onRepaired(Announcement what) {
    if (holdings.isSeen(what.id())) {
      holdings.onHeld(what);
    }
  }

  // Rounds and batches.

  /** A legacy peer answered a notification. */
  public void onAck(PeerId from, Response.Ack ack) {
    if (!ack.alreadyKnown()) {
      announcer.onNews(ack.request().announcement().id(), from);
    }
    neighbours.find(from).ifPresent(neighbour -> neighbour.onAck(ack));
    onNotified(from);
  }

  /** A unary notification was answered or failed: the next one may go out. */
  public void onNotified(PeerId peer) {
    neighbours.find(peer).ifPresent(Neighbour::onCallEnded);
  }

  /** The next round of announcements is due. */
  public void onRoundDue(Instant now, Effects out) {
    announcer.onRoundDue(now, out);
  }

  /**
   * Ends a batch: sends requests and all collected messages.
   *
   * @return the transactions announced by that, per peer
   */
  public List<Told> onBatchEnded(Instant now, Effects out) {
    checks.onBatchEnded(now, out);
    credits.onBatchEnded();
    broadcast.onBatchEnded(now, out);
    replay.onBatchEnded(holdings.seen().end(), now);
    bodyIntake.onBatchEnded(now, out);
    holdings.onTime(now);
    List<Told> told = neighbours.flush(now, out);
    Instant next = neighbours.listsDueAt();
    next = pulls.nextDue().filter(next::isAfter).orElse(next);
    next = checks.nextDue().filter(next::isAfter).orElse(next);
    next = broadcast.takeDeadline().filter(next::isAfter).orElse(next);
    if (next.isBefore(dueAt)) {
      dueAt = next;
      out.schedule(Duration.between(now, next), new Timer.GossipDue());
    }
    return told;
  }

  /** A reminder fired. Only the latest one counts; the end of the batch does the work. */
  public void onGossipDue(Instant now) {
    if (!now.isBefore(dueAt)) {
      dueAt = Instant.MAX;
    }
  }

  /**
   * Takes the peers with which announcements were dropped since the last call, because a bound was
   * reached. This node must reconcile with them.
   */
  public List<PeerId> takeOverflowed() {
    return neighbours.takeOverflowed();
  }

  /**
   * Checks for a peer whether intact bytes are on disk; false if too many checks wait.
   *
   * @param isMember whether it may ask about IDs older than the seen set. Their size is unknown, so
   *     an outsider could make the disk read far more than it is charged for
   */
  public void checkStored(
      PeerId asker,
      boolean isMember,
      TxId id,
      Instant now,
      Effects out,
      StoreChecks.Result result) {
    if (!(isMember || holdings.isSeen(id)) || !checks.add(Optional.of(asker), id, result)) {
      result.accept(false, now, out);
    }
  }

  /** The same for a peer that must get no false result. Returns false if there will be none. */
  public boolean tryCheckStored(PeerId asker, TxId id, StoreChecks.Result result) {
    return checks.add(Optional.of(asker), id, result);
  }

  /** The same for a local caller, which may also ask about IDs older than the seen set. */
  public void checkStored(TxId id, Instant now, Effects out, StoreChecks.Result result) {
    if (!checks.add(Optional.empty(), id, result)) {
      result.accept(false, now, out);
    }
  }

  /** Limit for outstanding announcements of one peer. */
  public int maxAnnounced() {
    return config.announcedPerPeer();
  }

  /** The use of bounded resources. */
  public List<Usage> usages() {
    return List.of(
        new Usage(Resource.ANNOUNCEMENTS, pulls.size(), config.announcedTotal()),
        new Usage(Resource.BODY_REQUESTS, pulls.inFlight(), config.inFlightTotal()),
        new Usage(Resource.RECENT_BODY_BYTES, holdings.bytesInMemory(), config.poolBytes()),
        new Usage(Resource.BODY_READS, bodyServer.waiting(), BodyServer.MAX_WAITING_LOADS));
  }

  /** Throws if an invariant of one of the parts is broken. */
  public void checkInvariants() {
    neighbours.checkInvariants(holdings::savingCostOf);
    holdings.checkInvariants();
    bodyIntake.checkInvariants();
    pulls.checkInvariants();
    refetches.checkInvariants();
  }
}
