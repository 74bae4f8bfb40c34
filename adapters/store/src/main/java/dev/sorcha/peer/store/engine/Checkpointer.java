package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.ReplayLimit;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.SubscriberRows;
import dev.sorcha.peer.store.large.StagingFiles;
import dev.sorcha.peer.store.log.TransactionLog;
import dev.sorcha.peer.store.outbox.OutboxRows;
import dev.sorcha.peer.store.outbox.OutboxState;
import dev.sorcha.peer.store.queuefile.QueueFile;
import dev.sorcha.peer.store.retention.Compaction;
import dev.sorcha.peer.store.sql.Sql;
import dev.sorcha.peer.store.upgrade.Upgrade;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the background writes: the fsync of the log, and the checkpoints that commit the {@link
 * DurableState}. An edit of a subscriber or a dead letter causes a checkpoint at once. A failed
 * write is repeated.
 *
 * <p>What a start can rebuild from the log waits for the {@link ReplayLimit}. An entry that stays
 * in the outbox does not, because its row reveals the loss of what may be the only copy.
 *
 * <p>The log is flushed once a second. The node fetches the bodies that a power cut took again, and
 * it acknowledges a body to peers only after its fsync.
 *
 * <p>Only the store thread uses this class, except for {@link #offer}.
 */
final class Checkpointer {

  /** The maximum number of waiting edits: two per subscriber. A guess. */
  private static final int MAX_EDITS = 2 * (int) SubscriberRows.LIMIT.max();

  /** Shortest time between a record and its fsync, so that further records share it. */
  private static final Duration FLUSH_DELAY = Duration.ofMillis(100);

  private static final Duration FLUSH_INTERVAL = Duration.ofSeconds(1);

  /** Most transactions leave the outbox in this time, and need no row. */
  private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(2);

  /** Time between two checks whether another thread has written a segment. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private static final Logger log = LoggerFactory.getLogger(Checkpointer.class);

  /**
   * An edit of the subscribers, which is answered after the fsync of its commit.
   *
   * @param flushesLog whether it also waits for an fsync of the log
   */
  record Edit<T>(Sql.Query<T> query, boolean flushesLog, CompletableFuture<T> answer) {

    Runnable apply(Connection on) throws SQLException {
      T result = query.on(on);
      return () -> answer.complete(result);
    }

    /** The edit may be on disk nevertheless; the caller may repeat it. */
    void fail(@Nullable String reason) {
      answer.completeExceptionally(new StoreException("not saved: " + reason));
    }
  }

  private final DurableState state;
  private final TransactionLog transactions;
  private final QueueFile file;
  private final OutboxState outbox;
  private final StagingFiles stages;
  private final Upgrade upgrade;
  private final Consumer<Input> sink;
  private final Compaction compaction;
  private final BlockingQueue<Edit<?>> edits = new ArrayBlockingQueue<>(MAX_EDITS);
  private final Deadline flush;
  private final Deadline checkpoint;
  private final Deadline lateCheckpoint;

  /** The callers that wait only for the log and its gaps. */
  private final BlockingQueue<CompletableFuture<Boolean>> logFlushes =
      new ArrayBlockingQueue<>(MAX_EDITS);

  /** The last record when a checkpoint was last considered. */
  private long reviewedThrough;

  /** The last record when the rows were written. */
  private long checkpointedThrough;

  Checkpointer(
      DurableState state,
      TransactionLog transactions,
      QueueFile file,
      OutboxState outbox,
      StagingFiles stages,
      Upgrade upgrade,
      Compaction compaction,
      Consumer<Input> sink,
      LongSupplier nanos) {
    this.state = state;
    this.transactions = transactions;
    this.file = file;
    this.outbox = outbox;
    this.stages = stages;
    this.upgrade = upgrade;
    this.compaction = compaction;
    this.sink = sink;
    this.flush = new Deadline(FLUSH_INTERVAL, nanos);
    this.checkpoint = new Deadline(CHECKPOINT_INTERVAL, nanos);
    this.lateCheckpoint = new Deadline(ReplayLimit.TIME, nanos);
    this.reviewedThrough = transactions.last();
  }

  /** Adds an edit to the next commit; never blocks. */
  void offer(Edit<?> edit) {
    if (!edits.offer(edit)) {
      edit.fail(MAX_EDITS + " edits of subscribers wait for the disk; try again later");
    }
  }

  /** Completes when the records and gaps so far survive a power cut; never blocks. */
  CompletableFuture<Boolean> requestLogFlush() {
    var answer = new CompletableFuture<Boolean>();
    return logFlushes.offer(answer)
        ? answer
        : CompletableFuture.failedFuture(new StoreException("too many flushes wait for the disk"));
  }

  /**
   * Plans the fsync of appended records, or reports that it took place.
   *
   * @param isUrgent whether a submitter elsewhere waits for it
   */
  void onAppend(boolean isUrgent) {
    if (transactions.isUnflushed() && isUrgent) {
      flush.makeDue();
    } else if (transactions.isUnflushed()) {
      flush.plan(FLUSH_DELAY);
    } else if (flush.clear()) {
      sink.accept(new Input.Flushed());
    }
  }

  /** Nanoseconds until the next write is due. */
  long untilNanos() {
    long until =
        Math.min(
            flush.untilNanos(), Math.min(checkpoint.untilNanos(), lateCheckpoint.untilNanos()));
    return compaction.isRunning() || upgrade.isRunning()
        ? Math.min(until, POLL_INTERVAL.toNanos())
        : until;
  }

  /** Saves what a start has found. After a failure the node starts, and saves it later. */
  void saveStart() {
    if (state.needsSaveAtStart()) {
      save(true);
    }
  }

  /** Saves at once what somebody waits for. */
  void saveIfAsked() {
    if (outbox.isUrgent() || !edits.isEmpty()) {
      save(true);
    }
    if (!logFlushes.isEmpty()) {
      List<CompletableFuture<Boolean>> taken = new ArrayList<>();
      logFlushes.drainTo(taken);
      if (file.isOpen() && flushLog() && (!state.hasUnsavedGaps() || save(true))) {
        taken.forEach(it -> it.complete(true));
      } else {
        taken.forEach(
            it -> it.completeExceptionally(new StoreException("the log cannot be flushed")));
      }
    }
  }

  /** Does the writes that are due, and frees space. The files must be open. */
  void runDueWork() {
    if (flush.untilNanos() == 0 && !flushLog()) {
      return;
    }
    boolean needsSweep = stages.needsSweep();
    if (isCheckpointDue(needsSweep || state.isDirty())
        || transactions.last() - checkpointedThrough > OutboxState.MAX_RECORDS_AFTER_CHECKPOINT) {
      checkpointedThrough = transactions.last();
      checkpoint.clear();
      lateCheckpoint.clear();
      if (save(needsSweep) && needsSweep) {
        stages.sweep();
      }
    }
    upgrade.step(transactions.reads());
    compaction.step(state.savedMarks());
  }

  /** Plans the next checkpoints, and returns whether one is due now. */
  private boolean isCheckpointDue(boolean isDirty) {
    if (checkpoint.untilNanos() == 0) {
      boolean hasLingeringEntry = outbox.lacksRowThrough(reviewedThrough);
      reviewedThrough = transactions.last();
      if (isDirty || hasLingeringEntry) {
        return true;
      }
      checkpoint.clear();
    }
    if (isDirty || outbox.lacksRowThrough(Long.MAX_VALUE)) {
      // The pause keeps the beat that has just passed from counting again.
      checkpoint.plan(Duration.ofNanos(1));
    }
    if (state.lagsBehindLog()) {
      lateCheckpoint.plan(Duration.ofNanos(1));
    } else {
      lateCheckpoint.clear();
    }
    return lateCheckpoint.untilNanos() == 0;
  }

  /** Returns whether the fsync succeeded. */
  private boolean flushLog() {
    try {
      transactions.flush();
      onAppend(false);
      return true;
    } catch (IOException e) {
      log.error("cannot flush the log; the node opens it again: check the disk", e);
      file.reopen(e);
      return false;
    }
  }

  /**
   * Queues known transactions that were submitted again. Only the database records that, so the
   * {@code CursorGuard} copies the commit's seal at once: a start then notices if it was lost.
   *
   * @param known those that enter the outbox
   * @param waiting those that are in it already, and need new copies
   * @return those that an operator had discarded
   */
  Set<TxId> requeue(List<Delivery> known, List<Delivery> waiting) throws StoreException {
    Set<TxId> discarded = new HashSet<>();
    // This follows the waiting changes, so that none of them can delete the new rows.
    state.commit(
        true,
        true,
        on -> {
          OutboxRows.forgetCopies(on, waiting);
          discarded.addAll(OutboxRows.requeue(on, known));
        });
    outbox.requeued(known);
    return discarded;
  }

  /**
   * Writes all rows in one commit; returns whether that succeeded.
   *
   * @param flushes whether the commit waits for its fsync, and has the waiting edits
   */
  boolean save(boolean flushes) {
    List<Edit<?>> taken = new ArrayList<>();
    edits.drainTo(taken, flushes ? MAX_EDITS : 0);
    if (file.isOpen() && taken.stream().anyMatch(Edit::flushesLog) && !flushLog()) {
      taken.stream().filter(Edit::flushesLog).forEach(edit -> edit.fail("the log's fsync failed"));
      taken.removeIf(Edit::flushesLog);
    }
    List<Runnable> answers = new ArrayList<>();
    try {
      // A flush without edits is rare: at a start, at a stop, or for a dead letter.
      state.commit(
          flushes,
          flushes && taken.isEmpty(),
          on -> {
            for (Edit<?> edit : taken) {
              answers.add(edit.apply(on));
            }
          });
    } catch (StoreException e) {
      taken.forEach(edit -> edit.fail(e.getMessage()));
      return false;
    }
    answers.forEach(Runnable::run);
    return true;
  }

  /** Fails the waiting edits. */
  void refuse(String reason) {
    for (Edit<?> edit = edits.poll(); edit != null; edit = edits.poll()) {
      edit.fail(reason);
    }
    for (var answer = logFlushes.poll(); answer != null; answer = logFlushes.poll()) {
      answer.completeExceptionally(new StoreException(reason));
    }
  }
}
