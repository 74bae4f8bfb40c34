package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.DeadLetterMatch;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.SpillGroup;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.StoredState.OutboxRow;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/**
 * Submissions, from their arrival until the network holds them or an operator discards them.
 *
 * <pre>
 *   Submitted ──► saving ──Accepted──► in the {@link CustodyQueue} ──custody──► released
 *                    └─SaveFailed─► refused  ▲   └─no peer took it in five attempts──► dead letter
 *                                            └────────────── retried ──────────────────┘ └─► discarded
 * </pre>
 *
 * <p>A submission is confirmed only after its fsync. An entry leaves only when it reaches custody,
 * becomes a dead letter, or is discarded by an operator (guarantee D1). Nothing is dropped to make
 * room: at a bound the outbox refuses new submissions. The only exception is {@link
 * SoleHubOverflow}.
 *
 * <p>Only the disk limits its length. {@link Paging} keeps a window of the entries in memory, and
 * the rest in the {@link OutboxSpill}.
 *
 * <p>This class handles operators. Submissions go to {@link #intake}, and events from peers to
 * {@link #custody}.
 */
public final class Outbox {

  private OutboxConfig config;
  private final PeerSnapshot peers;
  private final AcceptanceTimes times = new AcceptanceTimes();
  private final Entries entries;
  private final CustodyQueue queue;
  private final DeadLetters dead;
  private final Drain drain = new Drain();
  private final CopyCallers callers = new CopyCallers();
  private final OutboxRoom room;
  private final Intake intake;
  private final OutboxSpill spill = new OutboxSpill();
  private final Lanes lanes;
  private final Paging paging;
  private final SoleHubOverflow overflow;
  private final EarlyEntries early;

  /** Receives the response to a query, in this step or a later one. */
  public interface Reply<T> {
    void accept(T response, Instant now, Effects out);
  }

  /** Paces the first announcements of small transactions. */
  public interface Pacer {

    /**
     * Whether a transaction may be offered now.
     *
     * @param backlog the number of transactions in line, if this one has had to wait; otherwise 0
     */
    boolean mayOffer(Announcement what, int backlog);
  }

  /**
   * An own submission that is durable.
   *
   * @param body empty for a large transaction
   * @param wasAppended whether it entered the outbox before its fsync
   */
  public record Own(Announcement what, Optional<Transaction> body, boolean wasAppended) {}

  /**
   * @param hasPriorityTopics whether a part of the outbox is kept for priority envelopes
   */
  public Outbox(
      OutboxConfig config, boolean hasPriorityTopics, PeerSnapshot peers, RandomGenerator random) {
    this.config = config;
    this.dead = new DeadLetters(config.maxDead(), config.maxDeadBytes());
    this.peers = peers;
    Applications applications = new Applications(spill);
    this.entries = new Entries(config.receipts(), applications);
    this.lanes = new Lanes(config);
    this.queue = new CustodyQueue(config, peers, random, entries, dead, lanes, spill, callers);
    this.room = new OutboxRoom(config, hasPriorityTopics, entries, dead, spill, applications);
    this.intake = new Intake(room, entries, dead, queue, callers, drain);
    this.paging =
        new Paging(
            config,
            entries,
            lanes,
            queue,
            spill,
            peers,
            id -> intake.isSaving(id) || callers.isAwaited(id));
    this.early = new EarlyEntries(entries, spill, intake::isSaving);
    this.overflow = new SoleHubOverflow(room, entries, queue, paging);
  }

  /** Returns the part that takes submissions until they are on disk. */
  public Intake intake() {
    return intake;
  }

  /** Returns the part that tracks each entry until peers have taken custody. */
  public CustodyQueue custody() {
    return queue;
  }

  /** Returns the part that finds entries ahead of their turn. */
  public EarlyEntries early() {
    return early;
  }

  /** Returns the part that holds the applications that wait for copies. */
  public CopyCallers copyCallers() {
    return callers;
  }

  /** Restores the entries and dead letters from before the last start. */
  public void onStarted(StoredState stored, Instant now, Effects out) {
    times.onStarted(stored, now);
    stored.dead().forEach(dead::add);
    spill.onStarted(stored.spill());
    queue.onStarted(stored.outbox(), now, out);
  }

  /** The store has answered a request for the spill. */
  public void onSpillAnswered(Input.SpillAnswered response, Instant now, Effects out) {
    if (response.spill().isEmpty()) {
      paging.onFailed();
    }
    spill.onAnswered(response, (rows, isRefused) -> restore(rows, isRefused, now, out), now, out);
  }

  private void restore(List<OutboxRow> rows, boolean isRefused, Instant now, Effects out) {
    for (OutboxRow row : rows) {
      queue.onLoaded(row, intake.isSaving(row.id()), now, out).staysInMemory = isRefused;
    }
  }

  /** Continues once a transaction is in memory, or is known not to be in the spill. */
  public void whenLoaded(TxId id, Instant now, Effects out, BiConsumer<Instant, Effects> then) {
    if (spill.isEmpty() || entries.receipt(id).isPresent()) {
      then.accept(now, out);
    } else {
      spill.takeOne(id, (_, later, next) -> then.accept(later, next), out);
    }
  }

  /**
   * The limits have changed. Entries beyond the limit stay, and so do dead letters.
   *
   * @param maxEntries limit for entries
   * @param attempts failed attempts after which an entry becomes a dead letter
   */
  public void onReconfigured(int maxEntries, int attempts) {
    config = config.withMaxEntries(maxEntries).withAttempts(attempts);
    queue.onReconfigured(config);
    room.onReconfigured(config);
  }

  // Submissions.

  /**
   * The fsync of a submission returned. Known bytes enter the outbox like new ones, because earlier
   * copies elsewhere may be gone. A dead letter that was submitted again returns to the outbox.
   *
   * @return the transaction, which may now be served; empty if no such submission was being saved
   */
  public Optional<Own> onAccepted(Input.Accepted accepted, Instant now, Effects out) {
    return intake.onAccepted(accepted, letter -> revive(List.of(letter), now, out), now, out);
  }

  /** An application waits for the copies of a submission. */
  public void onCopiesAsked(Input.CopiesAsked asked, Instant now, Effects out) {
    whenLoaded(asked.id(), now, out, (later, next) -> intake.onCopiesAsked(asked, later, next));
  }

  /** The node stops: new submissions are refused, those being saved still get their answer. */
  public void onStopping(Effects out) {
    intake.onStopping();
    queue.saveCustody(out);
  }

  /** Whether the node is draining. */
  public boolean isDraining() {
    return drain.isBegun();
  }

  /** An operator drains the node. */
  public void onDrainAsked(
      Duration timeout, ReplyTo<Report.Waiting> replyTo, Instant now, Effects out) {
    if (!drain.isBegun()) {
      out.publish(new NodeEvent.Draining(size(), timeout));
      queue.cancelBackoff();
    }
    drain.ask(replyTo, timeout, now, out);
  }

  /** The time of a caller that waits for an empty outbox is over. */
  public void onDrainExpired(Instant now, Effects out) {
    list(
        0,
        Drain.ROWS,
        now,
        out,
        (left, later, next) -> {
          if (drain.expire(left, later, next)) {
            next.publish(new NodeEvent.Drained(size()));
          }
        });
  }

  /**
   * Ends a batch: admits submissions that waited for room, and reports an outbox that is drained.
   */
  public void onBatchEnded(Instant now, Effects out) {
    if (peers.isSoleHub()) {
      overflow.makeRoom(out);
    }
    intake.admitWaiting(now, out);
    paging.onBatchEnded(now, out);
    if (drain.isAwaited() && size() == 0 && intake.isEmpty()) {
      drain.end(new Report.Waiting(queue(), List.of(), false), out);
      out.publish(new NodeEvent.Drained(0));
    }
  }

  /**
   * An entry to announce.
   *
   * @param first whether it is announced for the first time since the start, and no peer is known
   *     to hold it
   * @param wasDamaged whether an earlier attempt failed because the store lacked its bytes
   * @param urged peers that must flush it at once
   */
  public record Offer(Announcement what, boolean first, boolean wasDamaged, List<PeerId> urged) {}

  /**
   * An entry to announce again to some peers within its current attempt.
   *
   * @param peers peers with a stream; empty if none of them needs it
   */
  public record Reannouncement(Announcement what, List<PeerId> peers) {}

  // Operators.

  /** An operator returns dead letters to the outbox, as far as it has room. */
  public void onRetryAsked(
      DeadLetterMatch match, ReplyTo<Report.Changed> replyTo, Instant now, Effects out) {
    int free = drain.isBegun() ? 0 : room.freeEntries();
    List<DeadLetter> letters = dead.matching(match).stream().limit(free).toList();
    revive(letters, now, out);
    out.tell(replyTo, new Report.Changed(letters.size()));
  }

  private void revive(List<DeadLetter> letters, Instant now, Effects out) {
    for (List<TxId> ids : inChanges(letters)) {
      out.save(new Change.Revive(ids, now));
    }
    for (DeadLetter letter : letters) {
      dead.remove(letter);
      queue.add(
          new Entry(letter.id(), letter.sizeBytes(), letter.sequence(), letter.retried() + 1, now),
          now,
          out);
      out.publish(new NodeEvent.DeadLetterRetried(letter.id()));
    }
  }

  /** An operator discards dead letters. */
  public void onDiscardAsked(
      DeadLetterMatch match, ReplyTo<Report.Changed> replyTo, Instant now, Effects out) {
    List<DeadLetter> letters = dead.matching(match);
    for (List<TxId> ids : inChanges(letters)) {
      out.save(new Change.Discard(ids, now));
    }
    for (DeadLetter letter : letters) {
      dead.remove(letter);
      out.publish(new NodeEvent.DeadLetterDiscarded(letter.id(), letter.reason()));
    }
    out.tell(replyTo, new Report.Changed(letters.size()));
  }

  private static List<List<TxId>> inChanges(List<DeadLetter> letters) {
    List<TxId> ids = letters.stream().map(DeadLetter::id).toList();
    List<List<TxId>> changes = new ArrayList<>();
    for (int from = 0; from < ids.size(); from += Change.MAX_AT_ONCE) {
      changes.add(ids.subList(from, Math.min(from + Change.MAX_AT_ONCE, ids.size())));
    }
    return changes;
  }

  /** A page of the dead letters. */
  public Report.DeadLetters deadLetters(DeadLetterMatch match, long after, int max) {
    return dead.page(match, after, max);
  }

  /** Lists the entries after a sequence, from memory and from the spill. */
  public void list(long after, int max, Instant now, Effects out, Reply<Report.Waiting> reply) {
    OutboxSpill.Callback merge =
        (rows, later, next) -> reply.accept(page(after, max, rows), later, next);
    if (spill.isEmpty()) {
      merge.onAnswered(List.of(), now, out);
    } else {
      spill.list(after, max + 1, merge, out);
    }
  }

  private Report.Waiting page(long after, int max, List<OutboxRow> onDisk) {
    List<Entry> found = entries.after(after, max + 1);
    for (OutboxRow row : onDisk) {
      Entry entry = Entry.of(row, row.holders());
      entry.phase = queue.canProceed(entry.receipt) ? Entry.Phase.READY : Entry.Phase.WAITING;
      found.add(entry);
    }
    found.sort(Comparator.comparingLong(entry -> entry.sequence));
    List<Report.WaitingRow> rows =
        found.stream().limit(max).map(it -> it.asWaitingRow(peers)).toList();
    return new Report.Waiting(queue(), rows, found.size() > max);
  }

  /** The figures of the outbox. */
  public NodeStatus.Queue queue() {
    Optional<Entry> inMemory = entries.oldest();
    Optional<Instant> oldest = inMemory.map(it -> times.of(it.sequence, it.receipt.acceptedAt));
    boolean isPeerMissing = inMemory.filter(it -> it.isPeerMissing(peers)).isPresent();
    SpillGroup onDisk = spill.isEmpty() ? null : spill.groups().stream().findFirst().orElse(null);
    if (onDisk != null && oldest.filter(times.of(onDisk)::isAfter).isEmpty()) {
      oldest = Optional.of(times.of(onDisk));
      isPeerMissing = !onDisk.holders().isEmpty() && !queue.canProceed(queue.holdersOf(onDisk));
    }
    return new NodeStatus.Queue(
        size(),
        room.bytes(),
        room.capacity(),
        lanes.inFlight(),
        oldest,
        dead.size(),
        drain.isBegun(),
        room.copied(),
        isPeerMissing,
        room.isFull(),
        room.capacityBytes());
  }

  /** Whether entries that have waited are yet to be offered, in the order of their acceptance. */
  public boolean hasUnofferedBacklog() {
    return hasUnsentOnDisk() || lanes.hasUnofferedBacklog();
  }

  /** Whether the spill has entries that no peer has stored. */
  public boolean hasUnsentOnDisk() {
    return spill.firstUnsent() < Long.MAX_VALUE;
  }

  /** Whether the transaction is an entry in memory. One in the spill does not count. */
  public boolean contains(TxId id) {
    return entries.get(id) != null;
  }

  /**
   * Whether a first attempt will bring a peer the transaction. After a failure it must not hold
   * others up. A peer that has acknowledged or refused it gets no offer, even if it asks for it
   * now, as after a restore.
   */
  public boolean isBeingSentTo(PeerId peer, TxId id) {
    Entry entry = entries.get(id);
    return entry != null
        && entry.attempts == 0
        && !entry.receipt.hasCustody(peer)
        && !entry.refusers().contains(peer);
  }

  /** Accepted transactions that are not in custody. */
  public int size() {
    return room.size();
  }

  /** The status of a transaction that is not in the spill; see {@link #whenLoaded}. */
  public Report.TransactionStatus statusOf(TxId id, boolean held) {
    return dead.find(id)
        .map(letter -> status(letter, held))
        .orElse(entries.statusOf(id, held, peers));
  }

  private Report.TransactionStatus status(DeadLetter letter, boolean held) {
    Report.TransactionStatus seen = entries.statusOf(letter.id(), held, peers);
    return new Report.TransactionStatus(
        letter.id(),
        held,
        Report.Stage.DEAD,
        letter.attempts(),
        Optional.of(letter.acceptedAt()),
        Optional.empty(),
        Optional.empty(),
        letter.reason(),
        seen.reachable(),
        seen.traces());
  }

  /** Throws an {@link IllegalStateException} if an invariant of the outbox is broken. */
  public void checkInvariants() {
    entries.checkInvariants();
    lanes.checkInvariants(entries.values());
    spill.checkInvariants(entries);
    for (Entry entry : entries.values()) {
      Check.invariant(dead.find(entry.id).isEmpty(), "no entry is also a dead letter");
    }
  }
}
