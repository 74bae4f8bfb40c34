package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.boundary.Input;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes that nobody waits for: the fsync of the log, and the rows of the outbox with the marks of
 * retention. Edits of subscribers and dead letters take the rows with them at once.
 *
 * <p>Used only by the store thread. Failed writes are repeated.
 */
final class Rows {

  /**
   * Most records of the log that follow the last written rows: a start looks through them for
   * transactions that wait for peers.
   */
  static final int MOST_AHEAD = 1 << 16;

  private static final Logger log = LoggerFactory.getLogger(Rows.class);

  private final QueueFile file;
  private final TransactionLog transactions;
  private final Horizon horizon;
  private final OutboxState outbox;
  private final Arrivals arrivals;
  private final SubscriberEdits edits;
  private final DiskRoom room;
  private final Stages stages;
  private final Upgrade upgrade;
  private final Compaction compaction;
  private final Consumer<Input> sink;
  private final WriteTimes times;
  private Horizon.Marks saved;

  /** The last record when the rows were written. */
  private long rowsThrough;

  /**
   * @param nanos a monotonic clock
   */
  Rows(
      QueueFile file,
      TransactionLog transactions,
      Horizon horizon,
      OutboxState outbox,
      Arrivals arrivals,
      SubscriberEdits edits,
      DiskRoom room,
      Stages stages,
      Upgrade upgrade,
      Consumer<Input> sink,
      LongSupplier nanos) {
    this.file = file;
    this.transactions = transactions;
    this.horizon = horizon;
    this.outbox = outbox;
    this.arrivals = arrivals;
    this.edits = edits;
    this.room = room;
    this.stages = stages;
    this.upgrade = upgrade;
    this.compaction = new Compaction(transactions, horizon);
    this.sink = sink;
    this.times = new WriteTimes(nanos);
    this.saved = horizon.marks();
  }

  WriteTimes times() {
    return times;
  }

  /** Records that the whole log is flushed to disk. */
  void flushed() {
    if (times.flushed()) {
      sink.accept(new Input.Flushed());
    }
  }

  /** The time until the next write is due; at most {@code most}. */
  Duration until(Duration most) {
    return compaction.isRunning() || upgrade.isRunning()
        ? Duration.ofMillis(20)
        : times.until(most);
  }

  /** Saves at once what somebody waits for. */
  void saveIfAsked() throws InterruptedException {
    if (outbox.isUrgent() || edits.areWaiting()) {
      save(true);
    }
  }

  /** Does the writes that are due, and frees space. */
  void later() throws InterruptedException {
    if (transactions.isUnflushed() && times.isFlushDue()) {
      try {
        transactions.flush();
        flushed();
      } catch (IOException e) {
        log.error("cannot flush the log; the node opens it again: check the disk", e);
        file.reopenOrGiveUp(e);
      }
    }
    if (outbox.isAhead() || !saved.equals(horizon.marks()) || stages.isUntidy()) {
      times.ahead();
    }
    if (times.areRowsDue() || transactions.last() - rowsThrough > MOST_AHEAD) {
      rowsThrough = transactions.last();
      times.saved();
      if (save(stages.isUntidy()) && stages.isUntidy()) {
        stages.sweep();
      }
    }
    compact();
  }

  private void compact() {
    if (file.tables() == null) {
      return;
    }
    upgrade.step(transactions.reads());
    compaction.step(saved);
  }

  /**
   * Writes all rows in one commit.
   *
   * @param flushes whether the commit waits for its fsync
   */
  boolean save(boolean flushes) throws InterruptedException {
    QueueTables open = file.tables();
    if (open == null) {
      edits.failAll(file.failure());
      return false;
    }
    Horizon.Marks marks = horizon.marks();
    try {
      // Compaction deletes the records behind saved marks.
      open.begin(flushes || !marks.equals(saved));
      outbox.write(open);
      open.write(
          new QueueTables.Log(
              marks, arrivals.first() - 1, transactions.last(), transactions.last()));
      if (flushes) {
        open.apply(edits);
      }
      open.commit();
    } catch (SQLException e) {
      edits.failApplied(String.valueOf(e.getMessage()));
      onFailure(open, e);
      return false;
    }
    outbox.written();
    saved = marks;
    edits.tell();
    return true;
  }

  private void onFailure(QueueTables open, SQLException cause) throws InterruptedException {
    switch (QueueFile.undo(open, cause)) {
      case CHANGE -> {
        if (room.isFull(cause)) {
          room.free(open);
        }
      }
      case BUSY -> {
        log.warn("another program holds the database: {}", cause.getMessage());
        edits.failAll("another program holds the database; try again");
      }
      case FILE -> {
        log.error("I/O error in the database; the node opens it again: check the disk", cause);
        file.reopenOrGiveUp(cause);
      }
    }
  }
}
