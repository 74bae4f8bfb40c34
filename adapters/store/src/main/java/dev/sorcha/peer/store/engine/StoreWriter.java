package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.base.worker.Turns;
import dev.sorcha.peer.base.worker.Worker;
import dev.sorcha.peer.base.worker.WorkerRunner;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.store.log.TransactionLog;
import dev.sorcha.peer.store.outbox.OutboxState;
import dev.sorcha.peer.store.queuefile.QueueFile;
import dev.sorcha.peer.store.repair.Repairs;
import dev.sorcha.peer.store.retention.Retention;
import dev.sorcha.peer.store.sequence.SequenceMark;
import dev.sorcha.peer.store.sql.BestEffortFile;
import dev.sorcha.peer.store.sql.Sql;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the store thread. It takes the waiting changes, commits them as one group and answers them
 * in order. Between groups it runs checkpoints, pruning, scrubbing and repairs. Any thread may call
 * it.
 */
public final class StoreWriter implements AutoCloseable {

  /** Longest time until an idle store notices that other programs fill the disk. A guess. */
  private static final Duration IDLE = Duration.ofSeconds(5);

  /** The same until it notices free space, for which its peers are waiting. */
  private static final Duration IDLE_WHILE_LOW = Duration.ofSeconds(1);

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
  private static final Logger log = LoggerFactory.getLogger(StoreWriter.class);

  /** A caller that waits until this many changes are written. */
  private record Waiting(long changes, CompletableFuture<Boolean> answer) {}

  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private final StallTimer stallTimer = new StallTimer();
  private final Turns turns;
  private final SaveQueue saves;
  private final Retention retention;
  private final Repairs repairs;
  private final QueueFile file;
  private final BestEffortFile peers;
  private final TransactionLog transactions;
  private final SequenceMark mark;
  private final Runnable closeFiles;
  private final Consumer<Input> sink;
  private final boolean sharesThread;
  private final Checkpointer checkpointer;
  private final AtomicLong editCount = new AtomicLong();
  private final GroupCommit groups;
  private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();

  StoreWriter(
      Turns turns,
      SaveQueue saves,
      GroupCommit groups,
      Checkpointer checkpointer,
      Retention retention,
      Repairs repairs,
      QueueFile file,
      BestEffortFile peers,
      TransactionLog transactions,
      SequenceMark mark,
      Runnable closeFiles,
      Consumer<Input> sink,
      boolean sharesThread) {
    this.turns = turns;
    this.saves = saves;
    this.groups = groups;
    this.checkpointer = checkpointer;
    this.retention = retention;
    this.repairs = repairs;
    this.file = file;
    this.peers = peers;
    this.transactions = transactions;
    this.mark = mark;
    this.closeFiles = closeFiles;
    this.sink = sink;
    this.sharesThread = sharesThread;
  }

  /** Starts the store thread, which closes the files when it ends. */
  void start(WorkerRunner runner) {
    runner.begin(turns, this::turn);
  }

  /** Completes with the defect that ended the store thread. */
  CompletableFuture<Throwable> failure() {
    return failure;
  }

  /** Whether the store thread has been waiting for the disk for too long. */
  boolean isStalled() {
    return stallTimer.isStalled();
  }

  /** Adds a change; never blocks. */
  void enqueue(Change change) {
    SaveQueue.Verdict verdict = saves.offer(change);
    if (verdict == SaveQueue.Verdict.CLOSED) {
      refuse(change, "the store is closed");
    } else if (verdict == SaveQueue.Verdict.FULL) {
      String detail = saves.size() + " changes wait for the disk; try again later";
      if (change instanceof Change.OfBody body) {
        sink.accept(new Input.SaveRefused(body, Report.Refusal.QUEUE_FULL, detail));
      } else {
        refuse(change, detail);
      }
    }
  }

  private void refuse(Change change, String detail) {
    if (change instanceof Change.OfBody body) {
      sink.accept(new Input.SaveFailed(body, detail));
    } else if (change instanceof Change.OfSpill request) {
      sink.accept(Input.SpillAnswered.failed(request));
    } else {
      // Harmless: after the next start the node announces an entry again, has a dead letter again,
      // or learns a peer again.
      log.warn("cannot save {}: {}", describe(change), detail);
    }
  }

  /** Describes a change for the log, without the secret key and without long lists. */
  static String describe(Change change) {
    return switch (change) {
      case Change.Peers(var gone, var put) ->
          put.size() + " changed and " + gone.size() + " removed peers";
      case Change.Reputations(var gone, var put) ->
          put.size() + " changed and " + gone.size() + " removed reputations and bans";
      case Change.NewRepairSource _ -> "the request to retry a repair";
      case Change.NoRepairSource _ -> "the end of the wait for a repair";
      case Change.Forget(var peer) -> "the removal of the peer " + peer.shortHex();
      case Change.TableKey _ -> "the key of the peer table";
      case Change.OfOutbox ofOutbox -> OutboxState.describe(ofOutbox);
      case Change.OfBody _, Change.Large _, Change.OfSpill _, Change.Pin _ -> change.toString();
    };
  }

  /** Commits an edit together with waiting changes. Never blocks. */
  <T> CompletableFuture<T> edit(Sql.Query<T> edit) {
    var answer = new CompletableFuture<T>();
    var _ = answer.whenComplete((_, _) -> editCount.incrementAndGet());
    return offer(new Checkpointer.Edit<>(edit, false, answer));
  }

  long editCount() {
    return editCount.get();
  }

  /** Completes after an fsync of the log and of the database. Never blocks. */
  CompletableFuture<Boolean> flush() {
    return offer(new Checkpointer.Edit<>(_ -> true, true, new CompletableFuture<>()));
  }

  /** The same, but the database is written only if it lacks a gap. */
  CompletableFuture<Boolean> flushLog() {
    CompletableFuture<Boolean> answer = checkpointer.requestLogFlush();
    wake();
    return answer;
  }

  private <T> CompletableFuture<T> offer(Checkpointer.Edit<T> edit) {
    checkpointer.offer(edit);
    wake();
    return edit.answer();
  }

  /** Completes when all earlier changes are written; the value says whether the peer list was. */
  CompletableFuture<Boolean> written() {
    Waiting asked = new Waiting(saves.addedCount(), new CompletableFuture<>());
    waiting.add(asked);
    wake();
    return asked.answer();
  }

  private void wake() {
    turns.wake();
    if (saves.isDrained()) {
      // The thread may have ended without seeing the request.
      refuseRequests();
    }
  }

  private void refuseRequests() {
    checkpointer.refuse("the store is closed");
    for (Waiting next = waiting.poll(); next != null; next = waiting.poll()) {
      next.answer().complete(false);
    }
  }

  private long turn() {
    try {
      if (!saves.isDrained()) {
        stallTimer.start();
        work();
        stallTimer.stop();
        // On a shared thread changes gather anyway, while it works for other stores.
        Duration pause = sharesThread ? Duration.ZERO : saves.gather();
        return pause.isZero() ? timeoutNanos() : pause.toNanos();
      }
      if (checkpointer.save(true)) {
        transactions.complete();
        mark.settle(transactions.last());
      }
    } catch (IOException e) {
      log.warn("cannot complete the log: {}; the next start scans it", e.toString());
    } catch (RuntimeException | Error bug) {
      // The last resort: waiting callers must receive an answer, and the store must promise nothing
      // more.
      log.error(
          "the store thread stopped after an internal error, so nothing can be saved; restart the"
              + " node",
          bug);
      failure.complete(bug);
    }
    saves.close();
    while (!saves.isDrained()) {
      saves.take().forEach(change -> refuse(change, "the store has stopped"));
    }
    refuseRequests();
    closeFiles.run();
    return Worker.OVER;
  }

  private void work() {
    List<Change> group = saves.take();
    file.check();
    groups.commit(group);
    saves.onWritten();
    retention.prune();
    for (Waiting next = waiting.peek();
        next != null && next.changes() <= saves.removedCount();
        next = waiting.peek()) {
      waiting.remove(next);
      next.answer().complete(!peers.isFailing() && file.displaced().isEmpty());
    }
    if (file.isOpen()) {
      checkpointer.runDueWork();
    }
    if (file.isOpen()) {
      repairs.step();
    }
    groups.writability().review();
  }

  /** The time until work is due without a request. */
  private long timeoutNanos() {
    // First, because a change during a pause, or an earlier close, requested no further slice.
    if (saves.size() > 0 || saves.isDrained()) {
      return 0;
    }
    if (!file.isOpen()) {
      return file.untilDue().toNanos();
    }
    Duration idle = groups.writability().canStore() ? IDLE : IDLE_WHILE_LOW;
    Duration max = saves.expectsProgress() ? SaveQueue.LATER : idle;
    return retention.isBusy()
        ? 0
        : Math.min(Math.min(checkpointer.untilNanos(), repairs.untilNanos()), max.toNanos());
  }

  /** Refuses new changes, and commits waiting ones for at most ten seconds (guarantee D9). */
  @Override
  public void close() {
    saves.close();
    try {
      if (!turns.join(CLOSE_TIMEOUT)) {
        log.warn(
            "stopped with {} unsaved and unanswered changes, because the disk is busy",
            saves.size());
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }
}
