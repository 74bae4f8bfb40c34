package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.worker.SharedThreads;
import dev.sorcha.peer.node.worker.Turns;
import dev.sorcha.peer.node.worker.Worker;
import dev.sorcha.peer.node.worker.WorkerThread;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the store thread. It takes waiting changes, has them committed as one group and answered in
 * order. Between groups it does due work: later writes and pruning.
 */
final class Writer implements AutoCloseable {

  /** Longest time until an idle store notices that other programs fill the disk. A guess. */
  private static final Duration IDLE = Duration.ofSeconds(5);

  /** Sequences by which the mark may be ahead of the log after a crash. */
  private static final long MOST_AHEAD = 3L * SequenceMark.AHEAD;

  /** Most own transactions that a start returns to the outbox. Only a lost database has more. */
  private static final int MOST_UNWRITTEN = 2 * Rows.MOST_AHEAD;

  private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(10);
  private static final Logger log = LoggerFactory.getLogger(Writer.class);

  /**
   * The parts of the store, besides its database.
   *
   * @param source opens further connections
   * @param nanos a monotonic clock
   */
  record Parts(
      StoreFiles files,
      QueueFile.Source source,
      StoreConfig config,
      GroupCommit.Results results,
      LongSupplier nanos) {}

  /** A caller that waits until this many changes are written. */
  private record Waiting(long changes, CompletableFuture<Boolean> answer) {}

  private final BestEffortFile peers;
  private final SequenceMark mark;
  private final TransactionLog transactions;
  private final Upgrade upgrade;
  private final DiskRoom room;
  private final SaveQueue saves;
  private final Retention retention;
  private final Refusals refusals;
  private final OutboxState outbox = new OutboxState();
  private final Stages stages;
  private final QueueFile file;
  private final Rows rows;
  private final GroupCommit groups;
  private final ChunkSaves chunks;
  private final SubscriberEdits edits = new SubscriberEdits();
  private final Turns turns = new Turns();
  private final WorkerThread thread;
  private final boolean isShared;
  private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();

  /** The last sequence of a log that was lost before this start; 0 if none was. */
  private final long lostThrough;

  /** The largest sequence that may have been assigned before this start. */
  private final long lastGiven;

  private volatile int suspended;

  /** Completes with the defect that ended the thread. */
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

  /**
   * Takes over connection and files. Does nothing before {@link #start}.
   *
   * @throws SQLException if the database cannot be read
   * @throws IOException if the log cannot be read
   */
  Writer(QueueTables opened, Parts parts) throws SQLException, IOException, StoreException {
    StoreFiles files = parts.files();
    StoreConfig config = parts.config();
    LongSupplier nanos = parts.nanos();
    GroupCommit.Results results = parts.results();
    Horizon horizon = files.horizon();
    this.peers = files.peers();
    this.mark = files.mark();
    this.transactions = files.transactions();
    this.upgrade = files.upgrade();
    this.room = files.room();
    this.saves = new SaveQueue(turns, config.maxWaiting(), config.maxWaitingBytes());
    this.refusals = new Refusals(results.sink(), room);
    QueueTables.Log saved = opened.log();
    outbox.load(opened);
    this.lostThrough = goOn(saved, files);
    this.lastGiven = transactions.last();
    this.stages = new Stages(files.large(), files.large().last());
    this.retention =
        new Retention(
            config,
            transactions,
            horizon,
            outbox,
            results.arrivals(),
            room,
            stages,
            results.sink(),
            nanos);
    loadUnwritten(opened, saved.queuedThrough());
    retention.load();
    this.suspended = opened.suspended();
    results
        .arrivals()
        .advanceTo(Math.max(transactions.reads().lastDelivery(), saved.prunedThrough()));
    results.arrivals().prunedThrough(Math.max(saved.prunedThrough(), lostThrough));
    this.file = new QueueFile(opened, parts.source(), files.place().get(), transactions);
    this.rows =
        new Rows(
            file,
            transactions,
            horizon,
            outbox,
            results.arrivals(),
            edits,
            room,
            stages,
            files.upgrade(),
            results.sink(),
            nanos);
    this.groups =
        new GroupCommit(
            config,
            file,
            transactions,
            mark,
            outbox,
            retention,
            rows,
            room,
            stages,
            refusals,
            results);
    this.chunks = new ChunkSaves(room, stages, results.recentChunks(), refusals, results.sink());
    // A daemon thread, so that a node that fails to start can end. Commits survive a kill.
    this.isShared = config.sharesThread();
    this.thread = isShared ? SharedThreads.forStore() : WorkerThread.own("store", true);
  }

  /** Returns own transactions to the outbox whose rows a crash prevented. */
  private void loadUnwritten(QueueTables opened, long queuedThrough)
      throws SQLException, IOException {
    Set<TxId> discarded = opened.discarded();
    ArrayDeque<Delivery> unwritten = new ArrayDeque<>();
    for (LogCursor at = transactions.reads().after(queuedThrough); at.next(); ) {
      SegmentEntry entry = at.entry();
      if (entry.is(LogRecord.OWN)
          && !entry.is(LogRecord.RETURNED | LogRecord.GONE)
          && !outbox.has(entry.id())
          && !discarded.contains(entry.id())) {
        at.head().ifPresent(head -> unwritten.add(head.delivery()));
        if (unwritten.size() > MOST_UNWRITTEN) {
          unwritten.remove();
        }
      }
    }
    unwritten.forEach(outbox::add);
  }

  /**
   * Continues above all sequences assigned before, because the log may be new or an old copy.
   *
   * @return the last of them if transactions were lost; otherwise 0
   */
  private static long goOn(QueueTables.Log saved, StoreFiles files) {
    TransactionLog transactions = files.transactions();
    long before = Math.max(files.lastGiven(), saved.given());
    long missing = before - Math.max(transactions.last(), saved.given());
    boolean isLoss = missing > (files.isWithoutDatabase() ? 0 : MOST_AHEAD);
    transactions.skipThrough(before);
    files.mark().cover(transactions.last());
    if (isLoss) {
      log.error(
          "DATABASE_LOST: this node has assigned sequences up to {}, but its database is new or an"
              + " old copy. The node continues after them. To recover the lost transactions, stop"
              + " the node and put the old database back",
          before);
    }
    return isLoss ? before : 0;
  }

  /**
   * Begins, after the rows are written that the core reads next.
   *
   * @throws StoreException if that fails
   */
  void start() throws StoreException {
    try {
      if (outbox.isAhead() && !rows.save(true)) {
        throw new StoreException("the outbox cannot be written; check the disk");
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new StoreException("interrupted at the start", stopped);
    }
    thread.begin(turns, this::turn);
  }

  boolean isAlive() {
    return turns.isWorking();
  }

  /** Adds a change; never blocks. */
  void save(Change change) {
    switch (saves.offer(change)) {
      case TAKEN -> {}
      case FULL ->
          refusals.notTaken(change, saves.size() + " changes wait for the disk; try again later");
      case CLOSED -> refusals.refuse(change, "the store is closed", false);
    }
  }

  /** Commits an edit together with waiting changes. Never blocks. */
  <T> CompletableFuture<T> edit(SubscriberEdits.Edit<T> edit) {
    CompletableFuture<T> answer = edits.offer(edit);
    turns.wake();
    if (!turns.isWorking()) {
      // The thread has ended, and may have missed this edit.
      answer.completeExceptionally(new StoreException("the store is closed"));
    }
    return answer;
  }

  /**
   * Completes when all earlier changes are written; the value says whether the peer list was.
   *
   * <p>Never blocks.
   */
  CompletableFuture<Boolean> written() {
    Waiting asked = new Waiting(saves.came(), new CompletableFuture<>());
    waiting.add(asked);
    turns.wake();
    if (!turns.isWorking()) {
      // The thread has ended, and may have missed this request.
      asked.answer().complete(false);
    }
    return asked.answer();
  }

  private void answerWaiting(boolean isOver) {
    for (Waiting next = waiting.peek();
        next != null && (isOver || next.changes() <= saves.left());
        next = waiting.peek()) {
      waiting.remove();
      next.answer().complete(!isOver && !peers.isFailing() && file.displaced().isEmpty());
    }
  }

  /** Deletes a staging file, unless it has become a transaction. */
  void dropStage(long stage) {
    stages.leave(stage);
    turns.wake();
  }

  /** The staging files of bodies that applications send. */
  Stages stages() {
    return stages;
  }

  /** Sets whether a partition is suspected. Any thread. */
  void partition(boolean isSuspected) {
    retention.partition(isSuspected);
  }

  /** Changes how much to keep. Any thread. */
  void keep(Keep peersBodies, Keep own) {
    retention.keep(peersBodies, own);
  }

  /** Completes if a defect ends the thread, and never otherwise. */
  CompletableFuture<Throwable> failure() {
    return failure;
  }

  /** The path that was deleted or replaced since the start, if any. */
  Optional<Path> displaced() {
    return file.displaced();
  }

  long lastGiven() {
    return lastGiven;
  }

  /** The current gauges. Any thread. */
  StoreStatus status(StoreConfig config, int waitingReads) {
    LogSums sums = retention.sums();
    return new StoreStatus(
        saves.size(),
        config.maxWaiting(),
        saves.bytes(),
        config.maxWaitingBytes(),
        waitingReads,
        sums.ids(),
        sums.bytes(),
        outbox.bytes(),
        transactions.reads().damaged(),
        suspended,
        transactions.reads().falsePositiveRate(),
        room.isLow(),
        failure.isDone() || file.isFailed(),
        room.latest(),
        file.displaced(),
        lostThrough);
  }

  boolean isDiskLow() {
    return room.isLow();
  }

  private long turn() {
    try {
      if (!saves.isDrained()) {
        work();
        // A queue that was closed before this slice requests no other one.
        // On a shared thread changes gather anyway, while it works for other stores.
        Duration pause = isShared ? Duration.ZERO : saves.gather();
        if (saves.isDrained()) {
          return 0;
        }
        return (pause.isZero() ? patience() : pause).toNanos();
      }
      if (rows.save(true)) {
        transactions.complete();
        mark.settle(transactions.last());
      }
    } catch (IOException e) {
      log.warn("cannot complete the log: {}; the next start scans it", e.toString());
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error bug) {
      // The last resort: waiting callers must receive an answer, and the store must promise nothing
      // more.
      log.error("the store thread stopped by a defect; every save fails: restart the node", bug);
      failure.complete(bug);
    }
    end();
    return Worker.OVER;
  }

  private void work() throws InterruptedException {
    List<Change> group = saves.take();
    file.look();
    file.retry();
    QueueTables open = file.tables();
    if (open != null) {
      room.lookIfDue(open);
    }
    commit(group);
    prune();
    answerWaiting(false);
    rows.later();
  }

  private void end() {
    saves.close();
    refuseTheRest();
    answerWaiting(true);
    upgrade.stop();
    file.close();
    transactions.close();
    peers.close();
    mark.close();
  }

  /** The time until work is due without a request. */
  private Duration patience() {
    // First, because a change that came during a pause requested no slice.
    if (saves.size() > 0) {
      return Duration.ZERO;
    }
    if (file.isFailed()) {
      return file.untilRetry();
    }
    return retention.isBusy() ? Duration.ZERO : rows.until(IDLE);
  }

  /** Commits bodies first, because callers wait for them. */
  private void commit(List<Change> group) throws InterruptedException {
    List<Change> others = new ArrayList<>();
    for (Change change : group) {
      if (isElsewhere(change)) {
        others.add(change);
      }
    }
    // The loop above avoids a copy in the usual case: most groups have no such change.
    groups.commit(
        others.isEmpty() ? group : group.stream().filter(change -> !isElsewhere(change)).toList());
    for (Change change : others) {
      if (change instanceof Change.Large.OfChunks ofChunks && file.tables() != null) {
        chunks.save(ofChunks);
      } else if (change instanceof Change.OfPeers ofPeers) {
        // After an error the file at this path may belong to another node.
        if (file.displaced().isEmpty()) {
          PeersFile.save(peers, ofPeers);
        }
      } else {
        groups.refuse(List.of(change), file.failure());
      }
    }
  }

  private static boolean isElsewhere(Change change) {
    return change instanceof Change.OfPeers || change instanceof Change.Large.OfChunks;
  }

  private void prune() throws InterruptedException {
    QueueTables open = file.tables();
    if (open == null) {
      return;
    }
    try {
      boolean isNews = retention.prune(open);
      if (isNews || edits.areUncounted()) {
        suspended = open.suspended();
        edits.counted();
      }
    } catch (IOException e) {
      log.error("cannot read the log to prune it; the node retries: check the disk", e);
      retention.rest();
    } catch (SQLException e) {
      QueueFile.Fault fault = QueueFile.undo(open, e);
      if (fault == QueueFile.Fault.CHANGE && room.isFull(e)) {
        if (!room.free(open)) {
          retention.rest();
        }
        return;
      }
      log.error(
          "cannot prune old transactions; the node retries after the next save: check the disk", e);
      retention.rest();
      if (fault == QueueFile.Fault.FILE) {
        file.reopenOrGiveUp(e);
      }
    }
  }

  private void refuseTheRest() {
    edits.failAll("the store has stopped");
    while (!saves.isDrained()) {
      groups.refuse(saves.take(), "the store has stopped");
    }
  }

  /** Refuses new changes, and commits waiting ones for at most ten seconds (guarantee D9). */
  @Override
  public void close() {
    saves.close();
    try {
      if (!turns.join(CLOSE_PATIENCE)) {
        log.warn(
            "stopped with {} unsaved and unanswered changes, because the disk is busy",
            saves.size());
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }
}
