package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Admits submissions, and follows them until their fsync has returned.
 *
 * <p>A batch from a stream waits while the outbox has a backlog and peers are emptying it. The
 * stream then stops reading, which slows its client down to the pace of the network.
 */
public final class Intake {

  /** The outbox counts as emptying for this long after an acknowledgement: two regular flushes. */
  private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(2);

  /** The longest wait for room, which is well within the timeout of the API. */
  private static final Duration ROOM_TIMEOUT = Duration.ofSeconds(10);

  /** The limit on batches that wait for room. Streams stop reading long before. */
  private static final int MAX_WAITING = 16_384;

  private final OutboxRoom room;
  private final Entries entries;
  private final DeadLetters dead;
  private final CustodyQueue queue;
  private final CopyCallers callers;
  private final Drain drain;
  private final LinkedHashMap<TxId, Saving> saving = new LinkedHashMap<>();

  /** Batches that wait for room, in the order of each application. */
  private final LinkedHashMap<String, ArrayDeque<Waiting>> waiting = new LinkedHashMap<>();

  private int waitingCount;
  private boolean isStopping;

  /** When the outbox last got work for peers after it had none. */
  private Instant busySince = Instant.MIN;

  private record Waiting(
      SubmissionBatch batch, Function<Transaction, Optional<Report.Refused>> check) {}

  /** A submission on its way to the disk. */
  private static final class Saving {
    final TxId id;
    final int sizeBytes;
    final String application;
    final OutboxAccount account;
    final boolean isUrgent;

    /** Null for a large transaction, whose bytes are staged on disk. */
    final @Nullable Transaction body;

    final OutcomeReceiver receiver;

    /** Those that submitted the same bytes in the meantime. */
    List<OutcomeReceiver> repeaters = List.of();

    boolean waitsForFsync;

    /** Set if it entered the outbox before its fsync. */
    @Nullable Entry entry;

    /** As in the entry, if a strict caller waits before there is one. */
    Optional<Instant> strictUntil = Optional.empty();

    Saving(
        Transaction body,
        String application,
        OutboxAccount account,
        boolean isUrgent,
        OutcomeReceiver receiver) {
      this(body.id(), body.size(), application, account, isUrgent, body, receiver);
    }

    Saving(
        TxId id,
        int sizeBytes,
        String application,
        OutboxAccount account,
        boolean isUrgent,
        @Nullable Transaction body,
        OutcomeReceiver receiver) {
      this.id = id;
      this.sizeBytes = sizeBytes;
      this.application = application;
      this.account = account;
      this.isUrgent = isUrgent;
      this.body = body;
      this.receiver = receiver;
    }

    Entry newEntry(long sequence, Instant now) {
      Entry made = new Entry(id, sizeBytes, sequence, 0, now, account);
      made.urgent = isUrgent;
      made.strictUntil = strictUntil;
      return made;
    }
  }

  Intake(
      OutboxRoom room,
      Entries entries,
      DeadLetters dead,
      CustodyQueue queue,
      CopyCallers callers,
      Drain drain) {
    this.room = room;
    this.entries = entries;
    this.dead = dead;
    this.queue = queue;
    this.callers = callers;
    this.drain = drain;
  }

  /**
   * Takes a submission. One that was accepted before also goes to the store, which knows its first
   * sequence.
   */
  public void onSubmitted(Input.Submitted it, Instant now, Effects out) {
    OutboxAccount account = OutboxAccount.of(it.application()).withPriority(it.hasPriority());
    Saving submission =
        new Saving(
            it.transaction(), it.application(), account, it.urgent(), replyingTo(it.replyTo()));
    submission.waitsForFsync = it.afterFsync();
    admit(
        submission,
        new Change.Accept(it.transaction(), it.urgent() && !it.afterFsync(), account),
        now,
        out);
  }

  /** Takes a submission of a large transaction, whose bytes are staged on disk. */
  public void onSubmitted(Input.SubmittedStaged it, Instant now, Effects out) {
    OutboxAccount account = OutboxAccount.of(it.application());
    admit(
        new Saving(
            it.id(),
            it.sizeBytes(),
            it.application(),
            account,
            false,
            null,
            replyingTo(it.replyTo())),
        new Change.Large.Accept(it.id(), it.sizeBytes(), it.stage(), account),
        now,
        out);
  }

  private static OutcomeReceiver replyingTo(ReplyTo<Report.OfSubmission> replyTo) {
    return (outcome, _, _, out) -> out.tell(replyTo, outcome);
  }

  /**
   * Takes a batch of submissions.
   *
   * @param check finds the reason, if any, for which this node takes no such transaction
   */
  public void onSubmitted(
      Input.SubmittedBatch request,
      Function<Transaction, Optional<Report.Refused>> check,
      Instant now,
      Effects out) {
    if (request.transactions().isEmpty()) {
      out.tell(request.replyTo(), new Report.Batch(List.of(), List.of()));
      return;
    }
    Waiting next = new Waiting(new SubmissionBatch(request, queue, callers, now), check);
    boolean mayWait = request.waitsForRoom() && waitingCount < MAX_WAITING;
    if ((mayWait && waiting.containsKey(request.application()))
        || !admit(next, mayWait, now, out)) {
      waiting.computeIfAbsent(request.application(), _ -> new ArrayDeque<>()).add(next);
      waitingCount++;
    }
  }

  /**
   * Admits waiting batches as far as there is room, and refuses those that have waited in vain.
   * Applications take turns: one that got room goes behind the others.
   */
  void admitWaiting(Instant now, Effects out) {
    for (boolean hasMoved = true; hasMoved && !waiting.isEmpty(); ) {
      hasMoved = false;
      for (ArrayDeque<Waiting> batches : List.copyOf(waiting.values())) {
        hasMoved |= admitFirst(batches, now, out);
      }
    }
  }

  /** Returns whether any transaction of an application's first batch has stopped waiting. */
  private boolean admitFirst(ArrayDeque<Waiting> batches, Instant now, Effects out) {
    SubmissionBatch batch = batches.getFirst().batch();
    int before = batch.position();
    if (admit(batches.getFirst(), true, now, out)) {
      batches.removeFirst();
      waitingCount--;
    }
    if (batches.isEmpty()) {
      waiting.remove(batch.application);
    } else if (batch.position() > before) {
      waiting.putLast(batch.application, batches);
    }
    return batch.position() > before;
  }

  /** Admits or refuses the rest of a batch. Returns false if some of it waits for room. */
  private boolean admit(Waiting next, boolean mayWait, Instant now, Effects out) {
    SubmissionBatch batch = next.batch();
    for (Transaction body = batch.peek(); body != null; body = batch.peek()) {
      if (mayWait
          && ((room.isDiskBusy() && mayStillWait(batch, now))
              || (room.isBacklogged() && isRoomExpected(batch, now)))) {
        return false;
      }
      Optional<Report.Refused> refusal = next.check().apply(body);
      if (refusal.isEmpty()) {
        refusal = refusal(body.id(), body.size(), batch.application, batch.account, now);
      }
      if (refusal.isEmpty()) {
        // A stream that waits for the regular flushes of peers would move one outbox a second.
        boolean isUrgent = batch.isUrgent() || (mayWait && room.isHalfFullWithNext());
        Saving submission =
            new Saving(body, batch.application, batch.account, isUrgent, batch.advance());
        save(submission, new Change.Accept(body, batch.isUrgent(), batch.account), now, out);
      } else if (mayWait
          && refusal.get().code() == Report.Refusal.QUEUE_FULL
          && isRoomExpected(batch, now)) {
        return false;
      } else {
        batch.advance().onOutcome(refusal.get(), null, now, out);
      }
    }
    return true;
  }

  private boolean isRoomExpected(SubmissionBatch batch, Instant now) {
    return mayStillWait(batch, now)
        && (room.size() > 0 || !saving.isEmpty())
        && queue.isProgressing(busySince, now.minus(PROGRESS_TIMEOUT));
  }

  private boolean mayStillWait(SubmissionBatch batch, Instant now) {
    return !isStopping && !drain.isBegun() && batch.arrivedAt.plus(ROOM_TIMEOUT).isAfter(now);
  }

  private void admit(Saving submission, Change accept, Instant now, Effects out) {
    refusal(submission.id, submission.sizeBytes, submission.application, submission.account, now)
        .ifPresentOrElse(
            refused -> submission.receiver.onOutcome(refused, null, now, out),
            () -> save(submission, accept, now, out));
  }

  private Optional<Report.Refused> refusal(
      TxId id, int sizeBytes, String application, OutboxAccount account, Instant now) {
    if (saving.containsKey(id)) {
      return Optional.empty();
    }
    if (isStopping || drain.isBegun()) {
      String detail =
          isStopping ? "the node is stopping" : "the node is being drained; submit to another node";
      return Optional.of(new Report.Refused(id, Report.Refusal.SHUTTING_DOWN, detail));
    }
    return room.request(id, sizeBytes, application, account, now)
        .map(limit -> room.refusal(id, sizeBytes, limit));
  }

  private void save(Saving submission, Change accept, Instant now, Effects out) {
    Saving same = saving.putIfAbsent(submission.id, submission);
    if (same != null) {
      same.repeaters = same.repeaters.isEmpty() ? new ArrayList<>() : same.repeaters;
      same.repeaters.add(submission.receiver);
      return;
    }
    Entry queued = entries.get(submission.id);
    if (queued != null) {
      queue.onResubmitted(queued, now);
    }
    if (room.isIdle()) {
      busySince = now;
    }
    room.reserve(submission.account, submission.sizeBytes);
    out.save(accept);
  }

  /**
   * The fsync of a new submission has begun, so it may be offered. It is neither confirmed nor
   * released before {@link Outbox#onAccepted}.
   *
   * @return its body, if it has entered the outbox
   */
  public Optional<Transaction> onAppended(TxId id, Instant now, Effects out) {
    Saving saved = saving.get(id);
    if (saved == null
        || saved.body == null
        || saved.waitsForFsync
        || queue.isBehindSpill()
        || entries.get(id) != null
        || dead.find(id).isPresent()) {
      return Optional.empty();
    }
    room.unreserve(saved.account, saved.sizeBytes);
    Entry entry = saved.newEntry(Entry.NOT_DURABLE, now);
    saved.entry = entry;
    queue.add(entry, now, out);
    return Optional.ofNullable(saved.body);
  }

  /**
   * Answers the submitters of a transaction that is on disk.
   *
   * @param revive returns a dead letter to the outbox
   */
  Optional<Outbox.Own> onAccepted(
      Input.Accepted accepted, Consumer<DeadLetter> revive, Instant now, Effects out) {
    TxId id = accepted.id();
    Saving saved = finishSaving(id);
    if (saved == null) {
      return Optional.empty();
    }
    dead.find(id).ifPresent(revive);
    Entry entry = entries.get(id);
    boolean enters = accepted.queued() && entry == null;
    if (enters) {
      entry = saved.newEntry(accepted.sequence(), now);
    } else if (saved.entry != null) {
      entries.onDurable(saved.entry, accepted.sequence());
    }
    saved.receiver.onOutcome(
        new Report.Accepted(id, accepted.sequence(), !accepted.fresh()), entry, now, out);
    for (OutcomeReceiver repeater : saved.repeaters) {
      repeater.onOutcome(new Report.Accepted(id, accepted.sequence(), true), entry, now, out);
    }
    if (entry == null) {
      // It reached custody, or was discarded, while this submission was being saved.
      callers.onEnded(id, out);
    } else if (enters) {
      queue.add(entry, now, out);
    }
    if (accepted.fresh() && (enters || saved.entry != null)) {
      out.publish(new NodeEvent.Accepted(id, saved.sizeBytes));
    }
    if (entry != null && !enters) {
      queue.review(entry, now, out);
    }
    return Optional.of(
        new Outbox.Own(
            new Announcement(id, saved.sizeBytes),
            Optional.ofNullable(saved.body),
            saved.entry != null));
  }

  /**
   * The store failed to save a submission, or refused it.
   *
   * @return whether it had entered the outbox by {@link #onAppended}
   */
  public boolean onNotSaved(TxId id, Report.Refusal code, String detail, Instant now, Effects out) {
    Saving saved = finishSaving(id);
    if (saved == null) {
      return false;
    }
    if (saved.entry != null) {
      queue.cancel(saved.entry);
    }
    // Any other code would promise that no peer has it (guarantee D2).
    Report.Refusal said = saved.entry == null ? code : Report.Refusal.STORAGE_ERROR;
    Report.Refused refused = new Report.Refused(id, said, detail);
    saved.receiver.onOutcome(refused, null, now, out);
    saved.repeaters.forEach(repeater -> repeater.onOutcome(refused, null, now, out));
    callers.onEnded(id, out);
    return saved.entry != null;
  }

  private @Nullable Saving finishSaving(TxId id) {
    Saving saved = saving.remove(id);
    if (saved != null && saved.entry == null) {
      room.unreserve(saved.account, saved.sizeBytes);
    }
    return saved;
  }

  void onCopiesAsked(Input.CopiesAsked asked, Instant now, Effects out) {
    WantedCopies wanted = new WantedCopies(asked.copies(), asked.strict());
    Entry entry = entries.get(asked.id());
    Saving unsaved = saving.get(asked.id());
    Instant until = now.plus(asked.atMost());
    if (entry != null) {
      wanted.hold(entry, until);
    } else if (unsaved != null && wanted.strict() && wanted.isCustody()) {
      unsaved.strictUntil = Optional.of(until);
    }
    callers.add(new SingleCaller(asked, wanted), asked.application(), asked.atMost(), now, out);
  }

  private final class SingleCaller implements CopyCallers.Caller {
    private final Input.CopiesAsked asked;
    private final WantedCopies wanted;

    SingleCaller(Input.CopiesAsked asked, WantedCopies wanted) {
      this.wanted = wanted;
      this.asked = asked;
    }

    @Override
    public @Nullable TxId awaited(boolean skipCurrent) {
      Entry entry = entries.get(asked.id());
      boolean lacksCopies =
          entry == null ? saving.containsKey(asked.id()) : !queue.isCopied(entry, wanted);
      return lacksCopies && !skipCurrent ? asked.id() : null;
    }

    @Override
    public void answer(Effects out) {
      TxId id = asked.id();
      // Acknowledgements of an earlier submission do not count for one that is being saved.
      boolean isNew = saving.containsKey(id) && entries.get(id) == null;
      out.tell(
          asked.replyTo(),
          isNew ? new Report.Copies(id, false, List.of()) : queue.copies(id, wanted));
    }
  }

  void onStopping() {
    isStopping = true;
  }

  boolean isSaving(TxId id) {
    return saving.containsKey(id);
  }

  /** Whether no submission is on its way to the disk. */
  boolean isEmpty() {
    return saving.isEmpty();
  }
}
