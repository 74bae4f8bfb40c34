package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Holder;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.SpillGroup;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Accepted transactions until enough peers hold them.
 *
 * <pre>
 *           ┌─── no peer was there: no attempt ────┐
 *           ▼                                      │
 *   add ─► READY ──in order, window has room──► OFFERED ──enough custody──► CONFIRMING ──echo──► released
 *           ▲                                      │ └──── custody, and an echo or enough of it ────┘
 *           └──pause is over── BACKOFF ◄─no custody┘
 *                                 └─ after the last attempt: dead letter
 * </pre>
 *
 * <p>WAITING, omitted above, is READY with every reachable peer holding the transaction already.
 * HELD_BACK comes before READY if the window in memory is full, or older entries are on disk. From
 * both, {@link Paging} moves entries to the disk.
 *
 * <p>{@link Lanes} decides when an entry is offered, and {@link RetrySchedule} when it has failed.
 */
public final class CustodyQueue {

  /** Interval between two checks of all entries. */
  private static final Duration TICK = Duration.ofSeconds(1);

  /**
   * Peers notified again per peer that must take custody. Repeating to all peers would double the
   * messages as soon as the network is slow, and slow it further. A guess.
   */
  private static final int REANNOUNCE_FACTOR = 2;

  /** If a check is this late, the node was suspended, and its peers were not idle. */
  private static final Duration LATE = Duration.ofSeconds(3);

  /** An acknowledgement this young stands, so that rapid resubmissions cannot prevent custody. */
  private static final Duration RECENT = Duration.ofSeconds(2);

  /**
   * Entries outside an attempt that one tick checks, oldest first. When a missing peer is evicted,
   * all of them reach custody at once; this limits the pause of the core and the store's queue.
   */
  private static final int MAX_IDLE_CHECKS = 10_000;

  private OutboxConfig config;
  private final PeerSnapshot peers;
  private final RandomGenerator random;
  private final DeadLetters dead;
  private final OutboxSpill spill;
  private final CustodyRule rule;
  private final CopyCallers callers;
  private final Entries entries;
  private final Lanes lanes;
  private final RetrySchedule retries;
  private final RelayedCopies relayed;
  private final AckProgress progress = new AckProgress();

  private Instant lastProgress = Instant.MIN;
  private boolean timerArmed;
  private Instant dueAt = Instant.MAX;
  private boolean areDeadLettersFull;

  CustodyQueue(
      OutboxConfig config,
      PeerSnapshot peers,
      RandomGenerator random,
      Entries entries,
      DeadLetters dead,
      Lanes lanes,
      OutboxSpill spill,
      CopyCallers callers) {
    this.callers = callers;
    this.spill = spill;
    this.config = config;
    this.peers = peers;
    this.random = random;
    this.dead = dead;
    this.rule = new CustodyRule(config.custodyPeers(), peers);
    this.lanes = lanes;
    this.retries = new RetrySchedule(config, peers, random);
    this.entries = entries;
    this.relayed = new RelayedCopies(peers, this, callers);
  }

  /** Returns the part that asks members behind a relay for their copies. */
  public RelayedCopies relayed() {
    return relayed;
  }

  void onReconfigured(OutboxConfig changed) {
    config = changed;
    retries.onReconfigured(changed);
  }

  void onStarted(List<StoredState.OutboxRow> rows, Instant now, Effects out) {
    rows.forEach(row -> restore(Entry.of(row, valid(row.holders())), row.nextAttempt(), now));
    arm(now, out);
  }

  /**
   * Returns an entry from the spill to memory.
   *
   * @param isResubmitted whether it is being submitted again, and so needs new acknowledgements
   */
  Entry onLoaded(StoredState.OutboxRow row, boolean isResubmitted, Instant now, Effects out) {
    Entry entry = Entry.of(row, isResubmitted ? List.of() : valid(row.holders()));
    restore(entry, Optional.empty(), now);
    if (entry.phase == Entry.Phase.CONFIRMING) {
      // An echo that arrived while the entry was on disk was not recorded.
      entry.dueAt =
          Collections.min(List.of(entry.dueAt, row.acceptedAt().plus(config.echoPatience())));
      checkCustody(entry, now, out);
    }
    askBehindRelays(entry, now);
    return entry;
  }

  private void restore(Entry entry, Optional<Instant> nextAttempt, Instant now) {
    entries.add(entry);
    if (isHeldByEnough(entry)) {
      confirm(entry, now);
    } else if (entry.attempts > 0) {
      retries.resumeBackoff(entry, nextAttempt, now);
    } else if (entry.hasSpread) {
      lanes.ready(entry);
    } else {
      enqueue(entry);
    }
  }

  void add(Entry entry, Instant now, Effects out) {
    entries.add(entry);
    entry.hasWaited = peers.reachable().isEmpty();
    enqueue(entry);
    arm(now, out);
  }

  private void enqueue(Entry entry) {
    // The entry is part of the window's count already.
    if (entry.isDurable() && (isBehindSpill() || unsentInWindow() > config.window())) {
      lanes.holdBack(entry);
    } else {
      lanes.ready(entry);
    }
  }

  /** Whether a new entry would have to wait for older ones outside the window. */
  boolean isBehindSpill() {
    return spill.firstUnsent() < Long.MAX_VALUE || !lanes.heldBack().isEmpty();
  }

  /**
   * The number of entries in memory that no peer has stored, without those that are damaged or held
   * back.
   */
  int unsentInWindow() {
    return entries.size() - entries.copied() - entries.damaged() - lanes.heldBack().size();
  }

  /** Moves entries into the window in order, unless older ones are still on disk. */
  void admitHeldBack() {
    while (!lanes.heldBack().isEmpty()
        && lanes.heldBack().getFirst().sequence < spill.firstUnsent()
        && unsentInWindow() < config.window()) {
      lanes.ready(lanes.heldBack().getFirst());
    }
  }

  /** Removes an entry from memory, and returns what the spill must know of it. */
  StoredState.OutboxRow defer(Entry entry) {
    entries.forget(entry);
    lanes.remove(entry);
    relayed.remove(entry);
    return entry.asRow(peers::groupOf);
  }

  /** The copies of a group of the spill that still count. */
  Holders holdersOf(SpillGroup group) {
    Holders holders = new Holders(group.oldest());
    valid(group.holders()).forEach(it -> holders.custody(it.peer(), it.group(), it.since()));
    return holders;
  }

  private List<Holder> valid(List<Holder> holders) {
    return holders.isEmpty()
        ? holders
        : holders.stream().filter(it -> !peers.isRemoved(it.peer())).toList();
  }

  boolean isHeldByEnough(Holders holders) {
    return rule.isHeldByEnough(holders, Collections.emptySet());
  }

  /** Whether entries with these copies have custody, or a peer could give them another copy now. */
  boolean canProceed(Holders holders) {
    Predicate<PeerId> lacksIt = peer -> !holders.hasCustody(peer) && peers.countsForCustody(peer);
    return isHeldByEnough(holders)
        || peers.reachable().stream().anyMatch(lacksIt)
        || (rule.needsMoreHolders(holders, Collections.emptySet())
            && peers.behindRelays().stream().anyMatch(lacksIt));
  }

  /** Checks an entry whose submission, or repeated submission, has just been accepted. */
  void review(Entry entry, Instant now, Effects out) {
    if (entry.receipt.custody() > 0) {
      checkCustody(entry, now, out);
      callers.onCopied(entry.id, out);
    }
  }

  /** Removes an entry whose fsync has failed. */
  void cancel(Entry entry) {
    remove(entry);
  }

  /** Ends all pauses: before a shutdown there may be no later attempt. */
  void cancelBackoff() {
    entries.values().stream()
        .filter(entry -> entry.phase == Entry.Phase.BACKOFF)
        .forEach(lanes::ready);
  }

  // Offering.

  /**
   * The entries to announce, in order of acceptance, as far as the window has room. Called at the
   * end of a batch.
   *
   * @param pacer delays first announcements; the entries behind a delayed one wait too
   */
  public List<Outbox.Offer> offers(Instant now, Outbox.Pacer pacer) {
    admitHeldBack();
    if (!lanes.isAnyReady() || peers.reachable().isEmpty()) {
      return List.of();
    }
    return lanes.offer(this::isWantedFromNobody, pacer, () -> rule.quorum(random), now);
  }

  private boolean isWantedFromNobody(Entry entry) {
    return entry.receipt.hasContacts() && isWantedFromNobody(entry, peers.reachable());
  }

  private boolean isWantedFromNobody(Entry entry, List<PeerId> reachable) {
    for (PeerId peer : reachable) {
      if (!needsNoOffer(peer, entry)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether the peer has a copy on disk, or cannot store one. A read-only one need not say so
   * again.
   */
  private boolean needsNoOffer(PeerId peer, Entry entry) {
    return entry.receipt.hasCustody(peer)
        || !peers.canStore(peer)
        || (entry.receipt.isFetched(peer) && !peers.countsForCustody(peer));
  }

  /**
   * A peer is reachable. Returns the entries in flight that it must be told of, after the waiting
   * ones that they would otherwise overtake, as far as the window has room.
   */
  public List<Announcement> onPeerUp(PeerId peer) {
    List<Announcement> untold = new ArrayList<>();
    int room = config.maxInFlight() - lanes.inFlight();
    int throughLastInFlight = 0;
    for (Entry entry : entries.values()) {
      if (isResumedBy(peer, entry)) {
        if (entry.sizeBytes <= Frame.MAX_WHOLE && room-- > 0) {
          untold.add(entry.announcement());
        }
        lanes.ready(entry);
      } else if (isWantedFrom(peer, entry)) {
        untold.add(entry.announcement());
        throughLastInFlight = untold.size();
      }
    }
    return untold.subList(0, throughLastInFlight);
  }

  /**
   * Like {@link #onPeerUp}, for a peer that has dropped what it was told while it could not store.
   * Those attempts have put their entries behind later ones, which would wait for their fetch.
   */
  public List<Announcement> onPeerCanStore(PeerId peer, Instant now) {
    onBusy(peer, now);
    List<Announcement> untold = onPeerUp(peer);
    lanes.sortReady();
    return untold;
  }

  /**
   * Whether a new peer ends a wait or a pause: it may take the transaction. After a restart no peer
   * counts as new, and a pause continues.
   */
  private boolean isResumedBy(PeerId peer, Entry entry) {
    return switch (entry.phase) {
      case WAITING -> !needsNoOffer(peer, entry);
      case BACKOFF -> entry.receipt.wasAnnounced() && !entry.receipt.isTold(peer);
      case HELD_BACK, READY, OFFERED, CONFIRMING -> false;
    };
  }

  /**
   * Whether a peer should get the transaction: it is in flight, and the peer neither has nor
   * refused it.
   */
  public boolean isWantedFrom(PeerId peer, TxId id) {
    Entry entry = entries.get(id);
    return entry != null && isWantedFrom(peer, entry);
  }

  private boolean isWantedFrom(PeerId peer, Entry entry) {
    return entry.phase == Entry.Phase.OFFERED
        && !needsNoOffer(peer, entry)
        && !entry.attempt.map(attempt -> attempt.isDeclinedBy(peer)).orElse(false);
  }

  /** Whether an attempt to spread this submission has failed. */
  public boolean hasFailed(TxId id) {
    Entry entry = entries.get(id);
    return entry != null && entry.attempts > 0;
  }

  /** A peer is unreachable. */
  public void onPeerDown(PeerId peer) {
    retries.onPeerDown(peer);
    for (Entry entry : lanes.offered()) {
      Attempt attempt = entry.attempt.orElseThrow();
      attempt.gone(peer);
      boolean isAlone = attempt.hasNoPeers() && peers.reachable().isEmpty();
      if (isAlone || (entry.hasSpread && isWantedFromNobody(entry))) {
        lanes.ready(entry);
      }
    }
    if (peers.reachable().isEmpty()) {
      lanes.sortReady();
    }
  }

  /**
   * A peer left the network for good. The next check offers the entries that relied on its copy.
   */
  public void onRemoved(PeerId peer) {
    for (Entry entry : entries.values()) {
      entry.notRefusedBy(peer);
      entries.withdraw(entry, peer, peers::groupOf);
    }
  }

  /**
   * An entry is submitted again. Peers may have pruned their copies while it waited, so they must
   * acknowledge again. Only a legacy peer cannot.
   */
  void onResubmitted(Entry entry, Instant now) {
    for (PeerId peer : entry.receipt.acknowledgers()) {
      boolean isLegacy = peers.reachable().contains(peer) && !peers.acknowledges(peer);
      if (!isLegacy && entry.receipt.acknowledgedBefore(peer, now.minus(RECENT))) {
        entries.withdraw(entry, peer, peers::groupOf);
        lanes.remove(entry);
        lanes.ready(entry);
      }
    }
  }

  /** These transactions were announced or pushed to a peer; the message is on its way. */
  public void onTold(PeerId peer, List<TxId> ids, Instant now) {
    for (TxId id : ids) {
      Entry entry = entries.get(id);
      if (entry == null) {
        receipt(id).ifPresent(receipt -> receipt.told(peer, now));
      } else {
        entry.receipt.told(peer, now);
        entry.attempt.ifPresent(attempt -> attempt.told(peer, now));
      }
    }
  }

  // Answers of peers.

  /** A peer fetched the body from this node. */
  public void onFetched(PeerId peer, TxId id, Instant now) {
    receipt(id).ifPresent(receipt -> receipt.fetched(peer, now));
  }

  /** A peer announced the transaction. */
  public void onAnnounced(PeerId peer, TxId id, Instant now, Effects out) {
    Entry entry = entries.get(id);
    Holders receipt = entry == null ? entries.released(id) : entry.receipt;
    if (receipt != null) {
      receipt.announced(peer, now);
    }
    if (entry != null) {
      checkCustody(entry, now, out);
    }
  }

  /** A peer acknowledged that its copy is on disk. */
  public void onStored(PeerId peer, TxId id, Instant now, Effects out) {
    onStored(peer, List.of(id), now, out);
  }

  /** A peer acknowledged that its copies are on disk. */
  public void onStored(PeerId peer, List<TxId> ids, Instant now, Effects out) {
    Holder holder = new Holder(peer, peers.groupOf(peer), now);
    boolean counts = peers.countsForCustody(peer);
    Instant lateBefore = RetrySchedule.lateBefore(now);
    List<PeerId> reachable = peers.reachable();
    for (TxId id : ids) {
      Entry entry = entries.get(id);
      Holders receipt = entry == null ? entries.released(id) : entry.receipt;
      if (receipt == null) {
        continue;
      }
      if (receipt.wasToldBefore(peer, lateBefore) && !receipt.hasCustody(peer)) {
        retries.onBehind(peer, now);
      }
      if (!counts) {
        receipt.fetched(peer, now);
      }
      if (entry == null) {
        if (counts) {
          receipt.custody(peer, holder.group(), now);
        }
      } else if (!counts || entries.acknowledge(entry, holder)) {
        onStored(entry, holder, counts, now, out);
        waitIfAllHaveIt(entry, reachable, now);
      }
    }
  }

  private void onStored(Entry entry, Holder holder, boolean counts, Instant now, Effects out) {
    entry.attempt.ifPresent(attempt -> {
      attempt.taken = true;
      progress.onAcknowledged(holder.peer(), attempt.since, now);
    });
    lanes.onSpread(entry, now);
    if (counts) {
      lastProgress = now;
      entry.notRefusedBy(holder.peer());
      entry.unsaved.add(holder);
      checkCustody(entry, now, out);
      callers.onCopied(entry.id, out);
      askBehindRelays(entry, now);
    }
  }

  private void askBehindRelays(Entry entry, Instant now) {
    if (!peers.behindRelays().isEmpty() && needsMoreHolders(entry)) {
      relayed.add(entry, now);
    }
  }

  /** Whether an entry needs the copy of a member that this node has no link to. */
  boolean needsMoreHolders(Entry entry) {
    return !entry.hasLeft && rule.needsMoreHolders(entry.receipt, entry.refusers());
  }

  /** A member behind a relay does not take a transaction. */
  void onRefused(PeerId member, Entry entry, Instant now, Effects out) {
    if (!entry.hasLeft && !entry.receipt.hasCustody(member)) {
      entry.refusedBy(member);
      checkCustody(entry, now, out);
    }
  }

  private void waitIfAllHaveIt(Entry entry, List<PeerId> reachable, Instant now) {
    if (entry.phase == Entry.Phase.OFFERED && isWantedFromNobody(entry, reachable)) {
      lanes.leave(entry, now);
      lanes.waitForPeer(entry);
    }
  }

  /** A peer has fetched a chunk. An attempt in which a transfer gets further has not failed. */
  public void onChunkFetched(TxId id, int chunkIndex) {
    Entry entry = entries.get(id);
    if (entry != null && chunkIndex > entry.furthestChunk) {
      entry.furthestChunk = chunkIndex;
      entry.attempt.ifPresent(attempt -> attempt.taken = true);
    }
  }

  /** A peer is receiving bodies as fast as its line allows, so no attempt fails because of it. */
  public void onBusy(PeerId peer, Instant now) {
    retries.onBehind(peer, now);
  }

  /** A legacy peer answered a notification with "already known". */
  public void onKnownToLegacyPeer(PeerId peer, TxId id, Instant now, Effects out) {
    Entry entry = entries.get(id);
    if (entry == null) {
      receipt(id).ifPresent(receipt -> receipt.announced(peer, now));
    } else if (entry.receipt.isFetched(peer)
        || (!entry.receipt.isToldAgain(peer) && entry.attempts == 0 && !entry.restored)) {
      // The peer has fetched it, or has it from others. Only the first answer shows that: the
      // original services also
      // call known what was announced to them, perhaps before this node's last start.
      onStored(peer, id, now, out);
    } else {
      onDeclined(peer, id, DeclineReason.OTHER, "", now, out);
    }
  }

  /**
   * Whether a legacy peer fetched a body before a response showed that it cannot acknowledge.
   *
   * @param wantsIt whether the response asks for the body; after a repeated notification, that
   *     means that the earlier fetch failed
   */
  public boolean hasUncountedFetch(PeerId peer, TxId id, boolean wantsIt) {
    return receipt(id)
        .filter(
            it -> it.isFetched(peer) && !it.hasCustody(peer) && !(wantsIt && it.isToldAgain(peer)))
        .isPresent();
  }

  /** A peer refuses the transaction. */
  public void onDeclined(
      PeerId peer, TxId id, DeclineReason reason, String detail, Instant now, Effects out) {
    if (reason == DeclineReason.INVALID) {
      receipt(id).ifPresent(receipt -> receipt.rejected(peer));
    }
    Entry entry = entries.get(id);
    if (entry == null || !entry.receipt.isTold(peer) || entry.receipt.hasCustody(peer)) {
      return;
    }
    entry.refusedBy(peer);
    entry.attempt.ifPresent(attempt -> attempt.declined(peer, reason, detail));
    checkCustody(entry, now, out);
    if (entry.phase == Entry.Phase.OFFERED
        && entry.attempt.orElseThrow().isDeclinedByAll()
        && peers.reachable().stream().allMatch(other -> entry.receipt.isTold(other))) {
      end(entry, now, out);
    }
  }

  /**
   * The store lacks the body of an entry. The attempt ends at once, because the entries of a lost
   * segment would otherwise fill the window. A repair may succeed during the pause.
   */
  public void onDamaged(TxId id, Instant now, Effects out) {
    Entry entry = entries.get(id);
    if (entry != null && entry.phase == Entry.Phase.OFFERED && !entry.attempt.orElseThrow().taken) {
      entry.attempt.orElseThrow().isDamaged = true;
      entries.onDamaged(entry);
      lanes.remove(entry);
      entry.wasDamaged = true;
      end(entry, now, out);
    }
  }

  /** Peers known to have the transaction. */
  public List<PeerId> holders(TxId id) {
    return receipt(id).map(Holders::holders).orElse(List.of());
  }

  /** The copies of a submission that peers have acknowledged. */
  Report.Copies copies(TxId id, WantedCopies wanted) {
    Entry entry = entries.get(id);
    if (entry != null) {
      return copies(entry, wanted);
    }
    return receipt(id)
        .map(receipt -> new Report.Copies(id, wasCopied(receipt, wanted), receipt.acknowledgers()))
        .orElseGet(() -> new Report.Copies(id, false, List.of()));
  }

  Report.Copies copies(Entry entry, WantedCopies wanted) {
    return new Report.Copies(entry.id, isCopied(entry, wanted), entry.receipt.acknowledgers());
  }

  /** Whether this node and enough peers have a submission on disk. */
  boolean isCopied(Entry entry, WantedCopies wanted) {
    if (entry.hasLeft) {
      return wasCopied(entry.receipt, wanted);
    }
    return entry.isDurable()
        && !wanted.isShort(entry.receipt)
        && (!wanted.isCustody() || rule.isHeldByEnough(entry.receipt, entry.refusers()));
  }

  private static boolean wasCopied(Holders receipt, WantedCopies wanted) {
    return !wanted.isShort(receipt) && (!wanted.isCustody() || receipt.releasedAt.isPresent());
  }

  private Optional<Holders> receipt(TxId id) {
    return entries.receipt(id);
  }

  // Custody.

  /** Checks whether an entry has reached custody, after something became known about it. */
  private void checkCustody(Entry entry, Instant now, Effects out) {
    if (!entry.isDurable() || !isHeldByEnough(entry)) {
      return;
    }
    if (entry.phase != Entry.Phase.CONFIRMING) {
      lanes.leave(entry, now);
      confirm(entry, now);
      callers.onCopied(entry.id, out);
    }
    if (rule.isConfirmed(entry.receipt) || !entry.dueAt.isAfter(now)) {
      release(entry, now, out);
    }
  }

  private boolean isHeldByEnough(Entry entry) {
    return (entry.strictUntil.isEmpty() || entry.receipt.custody() >= 2)
        && rule.isHeldByEnough(entry.receipt, entry.refusers());
  }

  private void confirm(Entry entry, Instant now) {
    entry.phase = Entry.Phase.CONFIRMING;
    entry.attempt = Optional.empty();
    entry.dueAt = now.plus(config.echoPatience());
  }

  private void release(Entry entry, Instant now, Effects out) {
    remove(entry);
    entry.receipt.releasedAt = Optional.of(now);
    out.save(new Change.Release(entry.id));
    out.publish(new NodeEvent.InCustody(entry.id, entry.receipt.custody()));
  }

  /** Leaves an entry to retention. It gets no receipt, because that would show it as in custody. */
  void releaseWithoutCopy(Entry entry, Effects out) {
    entries.forget(entry);
    lanes.remove(entry);
    relayed.remove(entry);
    out.save(new Change.Release(entry.id));
    callers.onEnded(entry.id, out);
  }

  private void remove(Entry entry) {
    entries.remove(entry);
    lanes.remove(entry);
    relayed.remove(entry);
  }

  /**
   * Saves acknowledgements that did not lead to a release at once. If a crash prevents that, the
   * peers acknowledge again (crash point C9).
   */
  void saveCustody(Effects out) {
    for (Entry entry : entries.values()) {
      if (!entry.unsaved.isEmpty()) {
        out.save(new Change.Custody(entry.id, entry.unsaved));
        entry.unsaved.clear();
      }
    }
  }

  // Time.

  /**
   * The reminder fired: attempts and pauses are checked.
   *
   * @param linkedPeers the peers that have a stream
   */
  public List<Outbox.Reannouncement> onDue(List<PeerId> linkedPeers, Instant now, Effects out) {
    timerArmed = false;
    Duration late = Duration.between(dueAt, now);
    boolean stopped = late.compareTo(LATE) > 0;
    List<Outbox.Reannouncement> due = new ArrayList<>();
    progress.retain(peers.reachable());
    int inFlight = lanes.inFlight();
    for (Entry entry : toCheck()) {
      entry.strictUntil = entry.strictUntil.filter(now::isBefore);
      // The set of reachable peers, and with it the number needed, may have changed.
      checkCustody(entry, now, out);
      askBehindRelays(entry, now);
      switch (entry.phase) {
        case HELD_BACK, READY, WAITING -> {}
        case OFFERED -> {
          Attempt attempt = entry.attempt.orElseThrow();
          if (stopped) {
            attempt.endsAt = attempt.endsAt.plus(late);
          }
          if (!attempt.endsAt.isAfter(now)) {
            end(entry, now, out);
          } else if (isReannouncementDue(attempt, now) && !isQueued(entry, inFlight, now)) {
            attempt.reannouncements++;
            due.add(
                new Outbox.Reannouncement(
                    entry.announcement(), reannounceTargets(entry, linkedPeers)));
          }
        }
        case BACKOFF -> {
          if (!entry.dueAt.isAfter(now)) {
            lanes.ready(entry);
          }
        }
        case CONFIRMING -> {
          if (!isHeldByEnough(entry)) {
            // More peers, or another net group, became known.
            lanes.ready(entry);
          }
        }
      }
    }
    saveCustody(out);
    arm(now, out);
    return due;
  }

  /** The entries that time or a change of peers may affect; a copy, because some of them leave. */
  private List<Entry> toCheck() {
    List<Entry> due = new ArrayList<>();
    int idle = 0;
    for (Entry entry : entries.values()) {
      if (!entry.isIdle() || (entry.receipt.custody() > 0 && idle++ < MAX_IDLE_CHECKS)) {
        due.add(entry);
      }
    }
    return due;
  }

  /**
   * Draws the peers to notify again, at random each time. They include any whose fetch has not
   * counted yet, because its transport may have changed since it was told.
   */
  private List<PeerId> reannounceTargets(Entry entry, List<PeerId> linkedPeers) {
    List<PeerId> wanted = new ArrayList<>(linkedPeers);
    if (linkedPeers.size() < peers.reachable().size()) {
      peers.reachable().stream()
          .filter(peer -> entry.receipt.isFetched(peer) && !linkedPeers.contains(peer))
          .forEach(wanted::add);
    }
    wanted.removeIf(peer -> !isWantedFrom(peer, entry));
    Collections.shuffle(wanted, random);
    return wanted.subList(0, Math.min(wanted.size(), REANNOUNCE_FACTOR * config.custodyPeers()));
  }

  /** Whether every peer that owes an acknowledgement was told, and is busy with earlier entries. */
  private boolean isQueued(Entry entry, int inFlight, Instant now) {
    Instant since = entry.attempt.orElseThrow().since;
    List<PeerId> owing = peers.reachable().stream().filter(it -> isWantedFrom(it, entry)).toList();
    return !owing.isEmpty()
        && owing.stream()
            .allMatch(
                it -> entry.receipt.isTold(it) && progress.isQueued(it, since, inFlight, now));
  }

  private boolean isReannouncementDue(Attempt attempt, Instant now) {
    return attempt.reannouncements < config.nudges().size()
        && !attempt.since.plus(config.nudges().get(attempt.reannouncements)).isAfter(now);
  }

  /** Ends an attempt. */
  private void end(Entry entry, Instant now, Effects out) {
    lanes.remove(entry);
    if (!entry.isDurable() || !retries.countFailure(entry, now)) {
      lanes.ready(entry);
    } else if (retries.hasAttemptsLeft(entry) || !deadLetter(entry, now, out)) {
      retries.beginBackoff(entry, now, out);
    }
  }

  /** Makes the entry a dead letter. Returns false if there is no room for one. */
  private boolean deadLetter(Entry entry, Instant now, Effects out) {
    if (!dead.hasRoomFor(entry.sizeBytes)) {
      if (!areDeadLettersFull) {
        out.publish(new NodeEvent.DeadLettersFull(dead.size()));
      }
      areDeadLettersFull = true;
      return false;
    }
    areDeadLettersFull = false;
    remove(entry);
    DeadLetter letter = entry.dead(now);
    dead.add(letter);
    out.save(new Change.Bury(letter));
    callers.onEnded(entry.id, out);
    out.publish(new NodeEvent.DeadLettered(letter));
    return true;
  }

  private void arm(Instant now, Effects out) {
    if (!timerArmed && (entries.size() > 0 || !spill.isEmpty())) {
      timerArmed = true;
      dueAt = now.plus(TICK);
      out.schedule(TICK, new Timer.ReannounceDue());
    }
  }

  // Queries.

  /**
   * Whether a peer has stored an entry after a time, or peers have had nothing to store until then.
   *
   * @param busySince when the present backlog began
   */
  boolean isProgressing(Instant busySince, Instant time) {
    return lastProgress.isAfter(time) || (busySince.isAfter(time) && !peers.reachable().isEmpty());
  }
}
