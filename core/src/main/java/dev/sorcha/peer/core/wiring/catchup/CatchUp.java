package dev.sorcha.peer.core.wiring.catchup;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Coverage;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.LookupFor;
import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.guard.Budgets;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.history.Inquiries;
import dev.sorcha.peer.core.history.LeafPages;
import dev.sorcha.peer.core.history.LogReader;
import dev.sorcha.peer.core.history.LogServer;
import dev.sorcha.peer.core.history.StreamQuestions;
import dev.sorcha.peer.core.members.LeafGrants;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.outbox.Outbox;
import dev.sorcha.peer.core.reconcile.Reconcile;
import dev.sorcha.peer.core.wiring.bodies.LargeBodies;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Connects the reader and the server of logs to the machines that know peers and transactions, and
 * lets members hold retention back.
 */
public final class CatchUp implements LogReader.Local, LogServer.Local, Reconcile.Logs {

  private static final Duration TICK = Duration.ofSeconds(1);

  /** Bytes of a transaction on a page. */
  private static final int ENTRY_BYTES = 64;

  /** What this class asks about peers. */
  public interface Peers extends LeafRecovery.Peers {
    boolean isMember(PeerId peer);

    boolean isRemoved(PeerId peer);

    List<PeerId> earlierKeysOf(PeerId key);

    /** The present key of the member that has had this key; empty if that member is removed. */
    Optional<PeerId> presentKeyOf(PeerId key);

    /** The newest key of the leaf that has had this key; empty if it is removed or no leaf. */
    Optional<PeerId> newestKeyOfLeaf(PeerId key);

    boolean isReadOnly(PeerId peer);

    boolean isArchive(PeerId peer);

    boolean isLeaf(PeerId peer);

    Optional<LeafGrants> ownGrants();

    /** False for a leaf that is not known to have the right to a topic. */
    boolean mayReceive(PeerId peer, String topic);

    boolean answersStreams(PeerId peer);

    boolean waitsForBacklog(PeerId peer);

    /** What a linked peer has last reported; empty for a hub of an earlier release. */
    Optional<NodeCondition> conditionOf(PeerId peer);

    /** The reachable peers other than leaves, which have nothing to catch up from. */
    List<PeerId> reachable();

    List<PeerId> linkedLeaves();

    boolean isStandalone();

    boolean knowsArchive();

    boolean isLargeNetwork(Instant now);

    boolean isPartitionSuspected();

    /**
     * The members that have no link to this node, and say through others that they lack nothing.
     */
    Set<PeerId> upToDateElsewhere(Instant now);
  }

  private final NodeConfig config;
  private final Peers peers;
  private final Gossip gossip;
  private final LargeBodies large;
  private final Outbox outbox;
  private final HeldIds held;
  private final Budgets budgets;
  private final HistoryState cursors;
  private final LogReader reader;
  private final LogServer server;
  private final LeafReads leaves;
  private final Inquiries inquiries;
  private final StreamQuestions questions;
  private final LeafRecovery recovery;
  private final PriorityHints hints;
  private final Reconcile reconcile;

  /** Since when each member with a hold has been up to date elsewhere. */
  private final LinkedHashMap<PeerId, Instant> elsewhere = new LinkedHashMap<>();

  /** The number of stored transactions since the log's memory was last measured. */
  private long unmeasured;

  /** The end of the seen set after the previous batch. */
  private long countedThrough;

  /**
   * The number of old transactions that this batch has stored. They displace IDs on disk, but are
   * not held.
   */
  private long keptOld;

  private boolean isTicking;

  /** When this node, if it is a leaf, next asks its hubs without being told to. */
  private OptionalInstant pollAt = OptionalInstant.NONE;

  public CatchUp(
      NodeConfig config,
      Peers peers,
      Gossip gossip,
      LargeBodies large,
      Outbox outbox,
      Budgets budgets,
      LineActivity line,
      RandomGenerator random) {
    this.config = config;
    this.peers = peers;
    this.gossip = gossip;
    this.large = large;
    this.outbox = outbox;
    this.budgets = budgets;
    this.held = new HeldIds(gossip, config.gossip().seenCapacity(), config.history());
    this.cursors = new HistoryState(config.self().id(), config.history(), peers::earlierKeysOf);
    if (config.membership().isLeaf()) {
      cursors
          .hubs()
          .enable(
              () -> peers.ownGrants().map(it -> it.rights().receive()),
              pattern -> peers.ownGrants().flatMap(it -> it.addedAt(pattern)),
              hub -> peers.conditionOf(hub).filter(NodeCondition::isCurrent).isPresent());
    }
    this.reader = new LogReader(config.history(), this, line, cursors, random);
    gossip.bodies().leaveBacklogsTo(reader::onSubmissionOf);
    gossip.pause().applyTo(reader.priority()::canReadLater, peers::waitsForBacklog);
    this.server = new LogServer(config.history(), this, cursors);
    this.leaves = new LeafReads(gossip, large, cursors);
    this.inquiries =
        new Inquiries(config.history(), reader, line, peers::answersStreams, peers::linkedLeafOf);
    this.recovery = new LeafRecovery(config, peers, gossip, inquiries);
    this.hints =
        new PriorityHints(config, peers, gossip, outbox, reader, cursors, held::isOffered, line);
    this.questions = new StreamQuestions(peers::isMember, peers::mayReceive);
    this.reconcile = new Reconcile(config.reconcile(), config.self().id(), held, this, random);
  }

  public Reconcile reconcile() {
    return reconcile;
  }

  public LogReader reader() {
    return reader;
  }

  public LeafRecovery recovery() {
    return recovery;
  }

  /**
   * A log no longer lists an entry of the outbox that many newer records have followed. So no
   * answer settles a hole while a member is still sending a large body that it had announced.
   */
  public void onInquiryAsked(Input.InquiryAsked asked, Instant now, Effects out) {
    recovery.onInquiryAsked(asked, () -> large.isArrivingFrom(this::isFullMember, now), now, out);
  }

  private boolean isFullMember(PeerId peer) {
    return peers.isMember(peer) && !peers.isLeaf(peer);
  }

  public PriorityHints hints() {
    return hints;
  }

  public LogServer server() {
    return server;
  }

  public void onStarted(StoredState.History stored, Instant now) {
    held.onStarted(stored, now);
    cursors.onStarted(stored, now);
    countedThrough = held.end();
  }

  // Peers.

  /** A hello showed that the peer understands our frames. May be called repeatedly. */
  public void onOurs(PeerId peer, boolean servesLog, Instant now, Effects out) {
    if (peers.sendsHints(peer)) {
      hints.reader().onPeerUp(peer);
    }
    if (peers.isLeaf(peer)) {
      recovery.onLeafUp(peer);
      reconcile.onPeerDown(peer);
      reader.onPeerDown(peer, now, out);
      startTicking(out);
      return;
    }
    if (config.membership().isLeaf()) {
      if (servesLog && !peers.isReadOnly(peer)) {
        reader.onPeerUp(peer, true, peers.isArchive(peer), now);
      }
      startTicking(out);
      return;
    }
    if (!config.reconcile().on()) {
      return;
    }
    if (peers.isReadOnly(peer)) {
      reader.onPeerDown(peer, now, out);
    } else {
      reader.onPeerUp(peer, servesLog, peers.isArchive(peer), now);
    }
    reconcile.onPeerUp(peer, servesLog, now, out);
    startTicking(out);
  }

  private void startTicking(Effects out) {
    if (!isTicking) {
      isTicking = true;
      out.schedule(TICK, new Timer.HistoryDue());
    }
  }

  /** One of a peer's links has ended. Nothing reports a frame that was sent to it since. */
  public void onLinkGone(PeerId peer, Effects out) {
    server.onLinkGone(peer, out);
    hints.reader().onLinkGone(peer);
    leaves.bodies().onLeft(peer, out);
  }

  public void onPeerDown(PeerId peer, Instant now, Effects out) {
    reconcile.onPeerDown(peer);
    server.onPeerDown(peer);
    leaves.onLinkGone(peer, out);
    inquiries.onPeerDown(peer);
    questions.onPeerDown(peer);
    recovery.onPeerDown(peer);
    hints.reader().onPeerDown(peer);
    hints.server().onPeerDown(peer);
    reader.onPeerDown(peer, now, out);
  }

  /**
   * Takes a request that follows hints or with which a leaf reads, and returns whether it is one.
   */
  public boolean onRequest(PeerId from, Frame frame, Instant now, Effects out) {
    return (frame instanceof Frame.Get get && hints.server().onGet(from, get.ids(), out))
        || (peers.isLeaf(from) && leaves.onFrame(from, frame, now, out));
  }

  public void onSendQueueAdvanced(PeerId peer) {
    leaves.bodies().onSendQueueAdvanced(peer);
  }

  public List<PeerId> findStalledLeaves(Instant now) {
    return leaves.bodies().findStalled(now);
  }

  /** Returns a provable fault of the sender, if there is one. */
  public Optional<String> onFrame(PeerId from, Frame.History frame, Instant now, Effects out) {
    switch (frame) {
      case Frame.History.Ask ask -> server.onAsk(from, ask, out);
      case Frame.History.Get get -> server.onGet(from, get, out);
      case Frame.History.Ack(var cursor) -> server.onAck(from, cursor);
      case Frame.History.Page page -> {
        expect(from, (long) ENTRY_BYTES * (page.old().size() + page.recent().size()), now);
        reader.onPage(from, page, now, out);
      }
      case Frame.History.Bodies(var bodies) -> {
        return reader
            .onBodies(from, bodies, now, out)
            .map(id -> "a transaction that was not requested: " + id);
      }
      case Frame.History.Unavailable unavailable -> reader.onUnavailable(from, unavailable);
      case Frame.History.Cursors shared -> reader.onCursors(from, shared, now);
      case Frame.History.AskStreams ask -> questions.onAsk(from, ask, now, out);
      case Frame.History.StreamsPassed answer -> inquiries.onAnswer(from, answer);
      case Frame.History.Compare question -> recovery.onQuestion(from, question, out);
      case Frame.History.Compared answer -> recovery.comparisons().onAnswer(from, answer, now, out);
      case Frame.History.AskHints ask -> hints.onAsk(from, ask);
      case Frame.History.Hints listed -> hints.onHints(from, listed, now);
      case Frame.History.More() -> reader.plan(from, now);
      case Frame.History.Refused() -> reader.onRefused(from, now, out);
    }
    return Optional.empty();
  }

  // The store and the clock.

  public void onInput(Input.OfHistory input, Instant now, Effects out) {
    switch (input) {
      case Input.LogListed listed -> server.onListed(listed, now, out);
      case Input.OfLeafIndex ofIndex -> leaves.onInput(ofIndex, now, out);
      case Input.LogBodiesLoaded loaded when loaded.request().isForLeaf() ->
          leaves.bodies().onLoaded(loaded, out);
      case Input.LogBodiesLoaded loaded -> server.onLoaded(loaded, out);
      case Input.HistoryLeft(var peer) -> {
        server.onLeft(peer, out);
        leaves.bodies().onLeft(peer, out);
      }
      case Input.MissingFound found -> {
        switch (found.requester()) {
          case LookupFor.Page(var through) -> reader.onPageChecked(found, through, now, out);
          case LookupFor.Shortfall() -> reader.onShortfallChecked(found.missing(), now, out);
          case LookupFor.Hints() -> hints.reader().onChecked(found);
        }
      }
      case Input.HintsListed listed -> hints.server().onListed(listed, out);
      case Input.PriorityIndexed(var topics) -> hints.server().onIndexed(topics);
      case Input.StreamsCompared compared -> recovery.onCompared(compared, now, out);
      case Input.StreamQuestionAwaited(var replyTo) -> questions.onAwaited(replyTo, out);
      case Input.StreamQuestionAnswered(var peer, var passed) ->
          questions.onAnswered(peer, passed, out);
      case Input.CatchUpSaved(var memory) -> {
        cursors.onSaved(memory);
        reader.acknowledge(out);
      }
    }
  }

  /** A transaction is on this node's disk. */
  public void onKept(TxId id, Instant now, Effects out) {
    if (reader.isReading()) {
      // Gossip has fetched a large one, and would offer it as new.
      if (gossip.holdings().isSeen(id)
          && gossip.seen().isLargerThan(id, Frame.MAX_WHOLE)
          && reader.firstSeen(id).isPresent()) {
        gossip.seen().gone(id);
      }
      reader.onStored(id, now);
    }
    cursors.unserved().onStored(id);
    if (!held.isOffered(id)) {
      reader.onStoredOld();
      keptOld++;
    }
    reconcile.onKnown(id, now, out);
  }

  public void onBatchEnded(Instant now, Effects out) {
    held.onTime(now);
    countStored(now);
    hints.server().onBatchEnded(out);
    hints.reader().onBatchEnded(now, out);
    // An inquiry requests reads, and ends with them.
    inquiries.advance(now, out);
    reader.onBatchEnded(now, out);
    inquiries.advance(now, out);
    gossip.pause().setPaused(reader.priority().isActive());
    if (unmeasured > config.gossip().seenCapacity() / 8) {
      unmeasured = 0;
      reader.onLogGrown();
      cursors.onLogGrown();
      cursors.save(now, out);
    }
    cursors.saveNewSearch(now, out);
  }

  private void countStored(Instant now) {
    long recent = held.end() - countedThrough;
    if (recent + keptOld > 0) {
      reader.priority().onStored(recent, keptOld, now);
      unmeasured += recent + keptOld;
      countedThrough = held.end();
      keptOld = 0;
    }
  }

  public void onDue(Instant now, Effects out) {
    out.schedule(TICK, new Timer.HistoryDue());
    if (config.membership().isLeaf() && !pollAt.isAfter(now)) {
      pollAt = OptionalInstant.of(now.plus(LeafPages.POLL_INTERVAL));
      peers.reachable().forEach(hub -> reader.plan(hub, now));
    }
    reader.onTick(now, out);
    inquiries.onTick(now);
    hints.server().onTick();
    questions.onTick(now, out);
    recovery.onTick(now, out);
    if (!peers.reachable().isEmpty() && !peers.isPartitionSuspected()) {
      reader.completeAt(now).ifPresent(cursors::onComplete);
    }
    releaseHolds(now);
    reader.releaseIds(peers::isRemoved, now);
    cursors.save(now, out);
  }

  /** A member that follows another node's log is held by that node. */
  private void releaseHolds(Instant now) {
    List<PeerId> holders = new ArrayList<>(cursors.holds().readers().keySet());
    holders.addAll(cursors.holds().leaves().keySet());
    if (holders.isEmpty()) {
      return;
    }
    Set<PeerId> away = peers.upToDateElsewhere(now);
    elsewhere.keySet().retainAll(away);
    for (PeerId member : holders) {
      if (peers.isRemoved(member)) {
        peers
            .newestKeyOfLeaf(member)
            .ifPresentOrElse(
                key -> cursors.holds().moveLeafHold(member, key), () -> retire(member));
      } else if (away.contains(member)
          && elsewhere
              .computeIfAbsent(member, _ -> now)
              .plus(config.history().stallTimeout())
              .isBefore(now)) {
        cursors.holds().release(member);
      }
    }
  }

  /** A member may stay away after a change of key, and still needs what it has not read. */
  private void retire(PeerId key) {
    peers
        .presentKeyOf(key)
        .filter(present -> !present.equals(config.self().id()))
        .ifPresent(present -> cursors.holds().moveHold(key, present));
    cursors.remove(key);
  }

  public Report.Neighbours neighbours(Instant now) {
    List<PeerId> answering = inquiries.answering();
    return new Report.Neighbours(
        (!peers.reachable().isEmpty() || peers.isStandalone()) && !isFetching(now),
        // The first archive node of a network has nobody to wait for.
        reader.awaitsArchive() && (!config.history().serves() || peers.knowsArchive()),
        answering,
        peers.reachable().stream()
            .filter(it -> !answering.contains(it) && !peers.isReadOnly(it))
            .toList(),
        peers.linkedLeaves());
  }

  /**
   * Small bodies count only if a full member is slow to send them: a busy node always has some on
   * their way, and a stranger or a leaf could announce them for ever. Holes in a linked leaf's own
   * streams have no timeout.
   */
  private boolean isFetching(Instant now) {
    Instant before = now.minus(TICK);
    return reader.hasBacklog()
        || reader.isSuspended()
        || large.isAnyArriving()
        || reader.isFetchingFromMember(before)
        || gossip.pulls().isFetchingFrom(this::isFullMember, before);
  }

  public NodeStatus.History history() {
    return reader.history(server.fetching());
  }

  public NodeStatus.CatchingUp status(Instant now) {
    return new NodeStatus.CatchingUp(
            reader.backlog(now), cursors.holds().readers(), cursors.losses().all())
        .withUnserved(cursors.unserved().countByLog())
        .withLogsRead(reader.areLogsRead(now))
        .withPullingFromLeaves(gossip.pulls().sizeOfLeaves());
  }

  public void checkInvariants() {
    cursors.checkInvariants();
    reader.checkInvariants();
    server.checkInvariants();
    leaves.bodies().checkInvariants();
  }

  // What the reader needs.

  @Override
  public boolean isStored(TxId id) {
    return gossip.holdings().isSeen(id);
  }

  @Override
  public boolean isArriving(PeerId from, Announcement what) {
    return gossip.holdings().isSaving(what.id())
        || gossip.pulls().isPendingAtNonLeaf(what.id())
        || hints.reader().isArriving(what.id())
        || (what.sizeBytes() > Frame.MAX_WHOLE && large.isExpected(from, what.id()));
  }

  @Override
  public long arrivedBytes(Announcement what) {
    return what.sizeBytes() > Frame.MAX_WHOLE
        ? large.arriving(what.id()).map(Report.Arriving::bytes).orElse(0L)
        : 0;
  }

  @Override
  public void fetch(PeerId from, List<Announcement> entries, Instant now, Effects out) {
    gossip.bodies().onListed(from, entries, now, out);
  }

  @Override
  public void save(PeerId from, Transaction body, Optional<Instant> firstSeen, Effects out) {
    firstSeen.ifPresent(_ -> cursors.onFetchedOld());
    gossip.bodies().onRead(from, body, firstSeen, out);
  }

  @Override
  public void expect(PeerId from, long bytes, Instant now) {
    // Any other log counts against the limit, or a stranger could fill the disk through it.
    if (config.history().wantsFullHistory() && peers.isArchive(from)) {
      budgets.expect(from, bytes, now);
    }
  }

  @Override
  public long maxTransactionBytes() {
    return config.gossip().maxTransactionBytes();
  }

  @Override
  public boolean isLargeNetwork(Instant now) {
    // A leaf has few links in a network of any size, and they all last.
    return !config.membership().isLeaf() && peers.isLargeNetwork(now);
  }

  @Override
  public void onLogRead(PeerId peer, Instant now, Effects out) {
    reconcile.onLogRead(peer, now, out);
  }

  // What the server needs.

  @Override
  public boolean offers() {
    return config.roles().distributes();
  }

  @Override
  public boolean isMember(PeerId peer) {
    return peers.isMember(peer);
  }

  @Override
  public boolean withholdsRejected() {
    return config.gossip().obeysVerdicts();
  }

  @Override
  public boolean isRecent(TxId id) {
    return held.isOffered(id);
  }

  @Override
  public boolean isRejected(TxId id) {
    return gossip.holdings().isRejected(id);
  }

  @Override
  public boolean isBeingSentTo(PeerId peer, TxId id) {
    return outbox.isBeingSentTo(peer, id);
  }

  @Override
  public Coverage coverage(PeerId peer, long round, TxId id) {
    return reconcile.coverage(peer, round, id);
  }

  // What reconciliation needs.

  @Override
  public boolean isBusyWith(PeerId peer, Instant now) {
    return reader.isBusyWith(peer, now);
  }

  @Override
  public boolean leavesClaimsToRead(PeerId peer, Instant now) {
    return cursors.memory().beginsWithBacklog()
        && reader.priority().canReadLater(peer)
        && (peers.isMember(peer) || !peers.isLargeNetwork(now));
  }

  @Override
  public boolean isSendingBacklog() {
    return outbox.hasUnofferedBacklog();
  }

  @Override
  public boolean isReading() {
    return reader.isReading();
  }

  @Override
  public void read(PeerId peer, Instant now) {
    reader.plan(peer, now);
  }

  @Override
  public void onRoundEnded(PeerId peer, long round, Instant now) {
    reader.onRoundEnded(peer, round, now);
  }

  @Override
  public void onUncomparedRecords(PeerId peer, Effects out) {
    reader.notifyMember(peer, out);
  }

  @Override
  public void onOrder(PeerId from, Frame.Recon.Order order, Instant now, Effects out) {
    reader.onOrder(from, order, now, out);
  }
}
