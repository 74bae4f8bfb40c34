package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A batch of submissions, from its arrival until its answer. */
final class SubmissionBatch implements CopyCallers.Caller {

  final String application;
  final OutboxAccount account;
  final Instant arrivedAt;

  private final WantedCopies copies;
  private final Duration copyTimeout;
  private final ReplyTo<Report.Batch> replyTo;
  private final Optional<ReplyTo<Report.BatchStored>> storedReplyTo;
  private final CustodyQueue queue;
  private final CopyCallers callers;

  /** Each is cleared on admission, so that a wait for copies holds no bodies in memory. */
  private final @Nullable Transaction[] transactions;

  private final Report.OfSubmission[] outcomes;
  private final @Nullable Entry[] entries;
  private int admitted;
  private int unanswered;

  /** The submissions before this index may still lack copies. */
  private int awaited;

  SubmissionBatch(
      Input.SubmittedBatch request, CustodyQueue queue, CopyCallers callers, Instant now) {
    this.application = request.application();
    this.account = OutboxAccount.of(application);
    this.arrivedAt = now;
    this.copies = new WantedCopies(request.copies(), request.strict());
    this.copyTimeout = request.copyTimeout();
    this.replyTo = request.replyTo();
    this.storedReplyTo = request.storedReplyTo();
    this.queue = queue;
    this.callers = callers;
    this.transactions = request.transactions().toArray(new Transaction[0]);
    this.outcomes = new Report.OfSubmission[transactions.length];
    this.entries = new Entry[transactions.length];
    this.unanswered = transactions.length;
    this.awaited = transactions.length;
  }

  boolean isUrgent() {
    return copies.nodes() > 0;
  }

  /** Returns the number of transactions that were admitted or refused. */
  int position() {
    return admitted;
  }

  /** Returns the first transaction that was neither admitted nor refused, or null. */
  @Nullable Transaction peek() {
    return admitted < transactions.length ? transactions[admitted] : null;
  }

  /** Moves past the transaction of {@link #peek}, and returns the receiver of its outcome. */
  OutcomeReceiver advance() {
    int index = admitted++;
    transactions[index] = null;
    return (outcome, entry, now, out) -> {
      outcomes[index] = outcome;
      entries[index] = entry;
      if (entry != null) {
        copies.hold(entry, now.plus(copyTimeout));
        entry.waitingBatches += isUrgent() ? 1 : 0;
      }
      if (--unanswered > 0) {
        return;
      }
      if (isUrgent()) {
        storedReplyTo.ifPresent(it -> out.tell(it, new Report.BatchStored(refusals())));
        callers.add(this, application, copyTimeout, now, out);
      } else {
        out.tell(replyTo, new Report.Batch(Arrays.asList(outcomes), List.of()));
      }
    };
  }

  private List<Report.Refusal> refusals() {
    return Arrays.stream(outcomes)
        .filter(Report.Refused.class::isInstance)
        .map(it -> ((Report.Refused) it).code())
        .toList();
  }

  /** Peers acknowledge in order, so the batch waits for its last submission first. */
  @Override
  public @Nullable TxId awaited(boolean skipCurrent) {
    for (awaited -= skipCurrent ? 1 : 0; awaited > 0; awaited--) {
      Entry entry = entries[awaited - 1];
      if (entry != null && !entry.hasLeft && !queue.isCopied(entry, copies)) {
        return entry.id;
      }
    }
    return null;
  }

  @Override
  public void answer(Effects out) {
    List<Report.Copies> known = new ArrayList<>(outcomes.length);
    for (int i = 0; i < outcomes.length; i++) {
      Entry entry = entries[i];
      if (entry != null) {
        entry.waitingBatches--;
      }
      known.add(
          switch (outcomes[i]) {
            case Report.Refused refused -> new Report.Copies(refused.id(), false, List.of());
            case Report.Accepted accepted ->
                entry == null ? queue.copies(accepted.id(), copies) : queue.copies(entry, copies);
          });
    }
    out.tell(replyTo, new Report.Batch(Arrays.asList(outcomes), known));
  }
}
