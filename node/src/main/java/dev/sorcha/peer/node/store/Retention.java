package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Decides which bodies and IDs to prune, and moves the {@link Horizon}: bodies by size, number and
 * age, IDs by number. Used only by the store thread, one batch at a time.
 *
 * <p>Pending transactions and dead letters stay. Transactions that a named subscriber has not
 * acknowledged outlive their age, and go only if their space is needed. The node then suspends the
 * subscriber, records its gap and reports it. Relaying never waits for subscribers.
 */
final class Retention {

  /**
   * Pruning continues this fraction below a limit, so that the next group does not trigger it
   * again.
   */
  private static final int PRUNE_PART = 64;

  /** Most records to pass at a time: more than a group may add, so that pruning keeps up. */
  private static final int BATCH = 4_096;

  /**
   * Most periods of suspected partitions to distinguish; beyond that, the two oldest are merged. A
   * guess.
   */
  private static final int MOST_PARTITIONS = 8;

  /** A subscriber whose unacknowledged transactions are pruned. */
  record Suspension(String name, long after, long through) {}

  private record Limits(Keep peers, Keep own) {}

  /** The unit in which a step counts until it has pruned enough. */
  private enum Unit {
    RECORDS,
    BYTES
  }

  /** The records that a step may prune. */
  private enum What {
    OWN_BODIES,
    PEERS_BODIES,
    BODIES,
    IDS
  }

  private final StoreConfig config;
  private final TransactionLog log;
  private final Horizon horizon;
  private final OutboxState outbox;
  private final Arrivals arrivals;
  private final DiskRoom room;
  private final Stages stages;
  private final Consumer<Input> sink;
  private final LongSupplier nanos;
  private final Ages peers;
  private final Ages own;

  private volatile LogSums sums = LogSums.NONE;
  private boolean toGoalRows;
  private boolean toGoalBytes;
  private boolean expiring;

  /** Another thread writes it. */
  private volatile Limits limits;

  /** Whether a partition is suspected. Another thread writes it. */
  private volatile boolean partition;

  private long partitionAfter = -1;

  /**
   * @param nanos a monotonic clock
   */
  Retention(
      StoreConfig config,
      TransactionLog log,
      Horizon horizon,
      OutboxState outbox,
      Arrivals arrivals,
      DiskRoom room,
      Stages stages,
      Consumer<Input> sink,
      LongSupplier nanos) {
    this.config = config;
    this.log = log;
    this.horizon = horizon;
    this.outbox = outbox;
    this.arrivals = arrivals;
    this.room = room;
    this.stages = stages;
    this.sink = sink;
    this.nanos = nanos;
    this.limits = new Limits(config.peers(), config.own());
    this.peers = new Ages(config.peers().age());
    this.own = new Ages(config.own().age());
  }

  /** Sums what the log has, and spares pending transactions behind the marks. */
  void load() throws IOException {
    Horizon.Marks marks = horizon.marks();
    long reached = Math.max(marks.ids(), Math.max(marks.own(), marks.peers()));
    for (Map.Entry<Long, LogPart> part : log.reads().parts().entrySet()) {
      if (part.getKey() > reached
          && part.getValue() instanceof Segment whole
          && whole.sums().large() == 0) {
        sums = sums.plus(whole.sums());
      } else {
        for (LogCursor at = new LogCursor(part.getValue(), part.getKey() - 1); at.next(); ) {
          load(at);
        }
      }
    }
  }

  private void load(LogCursor at) throws IOException {
    SegmentEntry entry = at.entry();
    if (outbox.has(entry.id())) {
      horizon.spare(entry);
    }
    sums = sums.plusId(entry, horizon.hasId(entry) ? 1 : 0);
    if (horizon.hasBody(entry)) {
      sums = sums.plusBody(entry, 1);
      if (entry.is(LogRecord.LARGE)) {
        at.read().ifPresent(record -> stages.use(record.stage()));
      }
    }
  }

  /** The sums of all that is stored. Any thread. */
  LogSums sums() {
    return sums;
  }

  /** Counts a new record. */
  void added(LogRecord record) {
    sums = sums.plus(SegmentEntry.of(record, 0));
  }

  /** Prunes released transactions that only the outbox kept. */
  void released(List<TxId> ids) throws IOException {
    for (TxId id : ids) {
      SegmentEntry entry = horizon.drop(id).orElse(null);
      if (entry != null && !horizon.hasBody(entry)) {
        arrivals.prunedThrough(entry.place());
        prunedBody(entry);
        if (!horizon.hasId(entry)) {
          sums = sums.plusId(entry, -1);
        }
      }
    }
  }

  private void prunedBody(SegmentEntry entry) throws IOException {
    if (!entry.is(LogRecord.GONE)) {
      sums = sums.plusBody(entry, -1);
      // Looked up again, because compaction moves records within their file.
      LogCursor at = log.reads().after(entry.place() - 1);
      if (entry.is(LogRecord.LARGE) && at.next() && at.entry().place() == entry.place()) {
        at.read().ifPresent(record -> stages.release(record.stage()));
      }
    }
  }

  /**
   * Sets whether a partition is suspected: bodies that arrive during one are kept for longer. Any
   * thread.
   */
  void partition(boolean suspected) {
    partition = suspected;
  }

  /** Changes how much to keep. Any thread. */
  void keep(Keep peersBodies, Keep ownBodies) {
    limits = new Limits(peersBodies, ownBodies);
  }

  /** Whether another batch is due at once. */
  boolean isBusy() {
    return toGoalRows || toGoalBytes || expiring;
  }

  /** Delays pruning after an error. */
  void rest() {
    toGoalRows = false;
    toGoalBytes = false;
    expiring = false;
  }

  /**
   * Prunes one batch, if any is due.
   *
   * @return whether a subscriber was suspended
   */
  boolean prune(QueueTables open) throws SQLException, IOException {
    long nowNanos = nanos.getAsLong();
    Limits now = limits;
    peers.limit(now.peers().age());
    own.limit(now.own().age());
    peers.note(log.last(), nowNanos);
    own.note(log.last(), nowNanos);
    lookAtPartition();
    toGoalRows = sums.ids() > (toGoalRows ? goalRows() : config.maxRows());
    toGoalBytes = room.isLow() || sums.bytes() > (toGoalBytes ? goalBytes() : config.maxBytes());
    if (toGoalRows) {
      return pass(open, What.IDS, Long.MAX_VALUE, sums.ids() - goalRows(), Unit.RECORDS);
    }
    if (toGoalBytes) {
      return pass(open, What.BODIES, Long.MAX_VALUE, sums.bytes() - goalBytes(), Unit.BYTES);
    }
    LogSums all = sums;
    return fit(open, What.PEERS_BODIES, now.peers(), all.peers(), all.peerBytes())
        || fit(open, What.OWN_BODIES, now.own(), all.own(), all.ownBytes())
        || expire(open, nowNanos);
  }

  /** Prunes bodies of one kind above its limits; returns whether a subscriber was suspended. */
  private boolean fit(QueueTables open, What what, Keep keep, long count, long bytes)
      throws SQLException, IOException {
    if (count > keep.count()) {
      long over = count - keep.count() + keep.count() / PRUNE_PART;
      return pass(open, what, Long.MAX_VALUE, over, Unit.RECORDS);
    }
    if (bytes > keep.bytes()) {
      long over = bytes - keep.bytes() + keep.bytes() / PRUNE_PART;
      return pass(open, what, Long.MAX_VALUE, over, Unit.BYTES);
    }
    return false;
  }

  private long goalRows() {
    return config.maxRows() - config.maxRows() / PRUNE_PART;
  }

  private long goalBytes() {
    return room.isLow()
        ? Math.max(0, sums.bytes() - room.wantedBytes())
        : config.maxBytes() - config.maxBytes() / PRUNE_PART;
  }

  private boolean expire(QueueTables open, long now) throws SQLException, IOException {
    expiring = false;
    Horizon.Marks marks = horizon.marks();
    long peersExpired = peers.expiredThrough(now);
    long ownExpired = own.expiredThrough(now);
    if (partition || (peersExpired <= marks.peers() && ownExpired <= marks.own())) {
      return false;
    }
    long needed = open.neededAfter();
    if (Math.min(peersExpired, needed) > marks.peers()) {
      return pass(
          open, What.PEERS_BODIES, Math.min(peersExpired, needed), Long.MAX_VALUE, Unit.BYTES);
    }
    return Math.min(ownExpired, needed) > marks.own()
        && pass(open, What.OWN_BODIES, Math.min(ownExpired, needed), Long.MAX_VALUE, Unit.BYTES);
  }

  /**
   * Moves marks forward until enough is pruned, or a batch has passed.
   *
   * @param enough records or bytes to prune
   * @return whether a subscriber was suspended
   */
  private boolean pass(QueueTables open, What what, long through, long enough, Unit unit)
      throws SQLException, IOException {
    Horizon.Marks marks = horizon.marks();
    Pass pass = new Pass(what, marks, enough, unit);
    long from =
        switch (what) {
          case OWN_BODIES -> marks.own();
          case PEERS_BODIES -> marks.peers();
          case BODIES -> Math.min(marks.own(), marks.peers());
          case IDS -> marks.ids();
        };
    long end = Math.min(through, log.last());
    LogCursor at = log.reads().after(from);
    while (at.next() && at.entry().place() <= end && pass.visit(at.entry())) {}
    long reached = pass.isCut ? pass.reached : end;
    List<Suspension> suspended = List.of();
    if (!pass.pruned.isEmpty()) {
      long last = pass.pruned.getLast().place();
      // Before the marks move, so that no reader skips transactions without learning of it.
      arrivals.prunedThrough(last);
      suspended = open.suspend(last);
    }
    for (SegmentEntry entry : pass.pruned) {
      if (horizon.hasBody(entry)) {
        prunedBody(entry);
      }
      if (what == What.IDS) {
        sums = sums.plusId(entry, -1);
      }
    }
    horizon.move(
        switch (what) {
          case OWN_BODIES -> marks.through(0, reached, 0);
          case PEERS_BODIES -> marks.through(0, 0, reached);
          case BODIES -> marks.through(0, reached, reached);
          case IDS -> marks.through(reached, 0, 0);
        });
    expiring = pass.isCut;
    // Only pending transactions may be left.
    toGoalRows &= !pass.pruned.isEmpty();
    toGoalBytes &= !pass.pruned.isEmpty();
    suspended.forEach(
        gap -> sink.accept(new Input.Suspended(gap.name(), gap.after(), gap.through())));
    return !suspended.isEmpty();
  }

  /** One step through the log. */
  private final class Pass {
    private final What what;
    private final Horizon.Marks marks;
    private final long enough;
    private final Unit unit;
    private final List<SegmentEntry> pruned = new ArrayList<>();
    private int passed;
    private long amount;
    private long reached;
    private boolean isCut;

    Pass(What what, Horizon.Marks marks, long enough, Unit unit) {
      this.unit = unit;
      this.what = what;
      this.marks = marks;
      this.enough = enough;
    }

    boolean visit(SegmentEntry entry) {
      if (passed >= BATCH || amount >= enough) {
        isCut = true;
        return false;
      }
      passed++;
      reached = entry.place();
      if (isMeant(entry)) {
        if (outbox.has(entry.id())) {
          horizon.spare(entry);
        } else {
          pruned.add(entry);
          amount += unit == Unit.RECORDS ? 1 : entry.sizeBytes();
        }
      }
      return true;
    }

    private boolean isMeant(SegmentEntry entry) {
      return switch (what) {
        case OWN_BODIES -> marks.countsAsOwn(entry) && horizon.hasBody(entry);
        case PEERS_BODIES -> !marks.countsAsOwn(entry) && horizon.hasBody(entry);
        case BODIES -> horizon.hasBody(entry);
        case IDS -> true;
      };
    }
  }

  private void lookAtPartition() {
    if (partition && partitionAfter < 0) {
      partitionAfter = log.last();
    } else if (!partition && partitionAfter >= 0) {
      Horizon.Marks marks = horizon.marks();
      List<Horizon.Range> kept = new ArrayList<>(marks.kept());
      if (log.last() > partitionAfter) {
        kept.add(new Horizon.Range(partitionAfter, log.last()));
      }
      if (kept.size() > MOST_PARTITIONS) {
        kept.addFirst(new Horizon.Range(kept.removeFirst().after(), kept.removeFirst().through()));
      }
      horizon.move(new Horizon.Marks(marks.ids(), marks.own(), marks.peers(), kept));
      partitionAfter = -1;
    }
  }
}
