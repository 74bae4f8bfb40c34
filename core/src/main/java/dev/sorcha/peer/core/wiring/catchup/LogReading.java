package dev.sorcha.peer.core.wiring.catchup;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.guard.Budgets;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.history.reading.LogReader;
import dev.sorcha.peer.core.members.Members;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.outbox.Outbox;
import dev.sorcha.peer.core.peers.PeerDirectory;
import dev.sorcha.peer.core.reconcile.Reconcile;
import dev.sorcha.peer.core.wiring.bodies.LargeBodies;
import dev.sorcha.peer.core.wiring.dialling.Dialling;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Connects the reader of logs to reconciliation, and to gossip, which fetches and saves for it. */
final class LogReading implements LogReader.Local {

  private final NodeConfig config;
  private final PeerDirectory directory;
  private final Members members;
  private final Dialling dialling;
  private final Gossip gossip;
  private final LargeBodies large;
  private final Budgets budgets;
  private final HistoryState state;

  /** Whether a body is on its way after a hint. */
  private final Predicate<TxId> isHinted;

  final HeldIds held;
  final LogReader reader;
  final Reconcile reconcile;

  /** The end of the seen set after the previous batch; never beyond its present end. */
  private long countedThrough;

  /**
   * The number of old transactions that this batch has stored. They displace IDs on disk, but are
   * not held.
   */
  private long keptOld;

  /**
   * The number of stored transactions since the log's memory was last measured. Between two steps,
   * it is at most an eighth of the seen set's capacity.
   */
  private long unmeasured;

  LogReading(
      NodeConfig config,
      PeerDirectory directory,
      Members members,
      Dialling dialling,
      Gossip gossip,
      LargeBodies large,
      Outbox outbox,
      Budgets budgets,
      HistoryState state,
      Predicate<TxId> isHinted,
      LineActivity line,
      RandomGenerator random) {
    this.config = config;
    this.directory = directory;
    this.members = members;
    this.dialling = dialling;
    this.gossip = gossip;
    this.large = large;
    this.budgets = budgets;
    this.state = state;
    this.isHinted = isHinted;
    this.held = new HeldIds(gossip, config.gossip().seenCapacity(), config.history());
    this.reader = new LogReader(config.history(), this, line, state, random);
    this.reconcile =
        new Reconcile(
            config.reconcile(),
            config.self().id(),
            held,
            reader,
            outbox::hasUnofferedBacklog,
            random);
  }

  void onStarted(StoredState.History stored, Instant now) {
    held.onStarted(stored, now);
    countedThrough = held.end();
  }

  void onKept(TxId id, Instant now) {
    if (reader.isReading()) {
      // Gossip has fetched a large one, and would offer it as new.
      if (gossip.holdings().isSeen(id)
          && gossip.seen().isLargerThan(id, Frame.MAX_WHOLE)
          && reader.firstSeen(id).isPresent()) {
        gossip.seen().gone(id);
      }
      reader.onStored(id, now);
    }
    state.unserved().onStored(id);
    if (!held.isOffered(id)) {
      reader.onStoredOld();
      keptOld++;
    }
  }

  /** Tells the reader what a batch has stored, before the reader takes its step. */
  void countStored(Instant now) {
    held.onTime(now);
    long recent = held.end() - countedThrough;
    if (recent + keptOld > 0) {
      state.onStored(recent, keptOld);
      unmeasured += recent + keptOld;
      countedThrough = held.end();
      keptOld = 0;
    }
  }

  /** Acts on the reader's step: the state may have to be saved. */
  void finishBatch(Instant now, Effects out) {
    if (isMeasurementDue()) {
      unmeasured = 0;
      reader.onLogGrown();
      state.onLogGrown();
      state.save(now, out);
    }
    state.saveIfUrgent(now, out);
  }

  private boolean isMeasurementDue() {
    return unmeasured > config.gossip().seenCapacity() / 8;
  }

  void checkInvariants() {
    reader.checkInvariants();
    Check.invariant(countedThrough <= held.end(), "only stored transactions are counted");
    Check.invariant(!isMeasurementDue(), "the log is measured as it grows");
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
        || isHinted.test(what.id())
        || (what.sizeBytes() > Frame.MAX_WHOLE && large.transfers().isExpected(from, what.id()));
  }

  @Override
  public boolean isDenied(PeerId from, Announcement what) {
    return large.transfers().isDeniedBy(from, what.id());
  }

  @Override
  public long arrivedBytes(Announcement what) {
    return what.sizeBytes() > Frame.MAX_WHOLE
        ? large.transfers().arriving(what.id()).map(Report.Arriving::bytes).orElse(0L)
        : 0;
  }

  @Override
  public void fetch(PeerId from, List<Announcement> entries, Instant now, Effects out) {
    gossip.bodies().onListed(from, entries, now, out);
  }

  @Override
  public void save(PeerId from, Transaction body, Optional<Instant> firstSeen, Effects out) {
    firstSeen.ifPresent(_ -> state.onFetchedOld());
    gossip.bodies().onRead(from, body, firstSeen, out);
  }

  @Override
  public void expect(PeerId from, long bytes, Instant now) {
    // Any other log counts against the limit, or an outsider could fill the disk through it.
    if (config.history().wantsFullHistory() && directory.isArchive(from)) {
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
    return !config.membership().isLeaf() && dialling.isLargeNetwork(now);
  }

  @Override
  public boolean isMember(PeerId peer) {
    return members.isPresent(peer);
  }

  @Override
  public void onLogRead(PeerId peer, Instant now, Effects out) {
    reconcile.onLogRead(peer, now, out);
  }
}
