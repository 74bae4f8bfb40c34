package dev.sorcha.peer.store.retention;

import dev.sorcha.peer.base.facts.StoreUsage;
import dev.sorcha.peer.base.facts.StoreUsage.PruningCause;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.RetentionLimits;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.DeliveryRange;
import dev.sorcha.peer.store.delivery.SubscriberRows;
import dev.sorcha.peer.store.disk.DiskSpaceMonitor;
import dev.sorcha.peer.store.large.StagingFiles;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.LogPart;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.LogSums;
import dev.sorcha.peer.store.log.Segment;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.log.TransactionLog;
import dev.sorcha.peer.store.outbox.OutboxState;
import dev.sorcha.peer.store.queuefile.QueueFile;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which bodies and IDs to prune, and moves the {@link Horizon}: bodies by size, number and
 * age, IDs by number. The store thread runs it, one batch at a time.
 *
 * <p>Pending transactions and dead letters stay. Transactions that a member has not read, or a
 * named subscriber has not acknowledged, outlive their age, and go only if their space is needed.
 * The node then suspends the subscriber, records its gap and reports it. Relaying never waits for
 * subscribers.
 *
 * <p>A store that keeps {@link RetentionLimits#ALL} of both kinds is an archive and prunes nothing,
 * even on a low disk.
 */
public final class Retention {

  /** Pruning continues this fraction below a limit, so that the next group does not trigger it. */
  private static final int PRUNE_PART = 64;

  /**
   * The maximum number of records to pass at a time: more than a group may add, so that pruning
   * keeps up.
   */
  private static final int BATCH = 4_096;

  /** Limit for suspected partitions whose bodies are kept for longer at a time. A guess. */
  private static final int MAX_PARTITIONS = 256;

  private static final Logger log = LoggerFactory.getLogger(Retention.class);

  private record Limits(RetentionLimits peers, RetentionLimits own) {
    boolean isArchive() {
      return peers.equals(RetentionLimits.ALL) && own.equals(RetentionLimits.ALL);
    }
  }

  /** The marks that a step moves. */
  private record Kind(boolean ids, boolean own, boolean peers) {
    static final Kind IDS = new Kind(true, true, true);
    static final Kind BODIES = new Kind(false, true, true);
    static final Kind OWN = new Kind(false, true, false);
    static final Kind PEERS = new Kind(false, false, true);

    long from(Horizon.Marks marks) {
      return ids
          ? marks.ids()
          : Math.min(own ? marks.own() : Long.MAX_VALUE, peers ? marks.peers() : Long.MAX_VALUE);
    }
  }

  private final TransactionLog transactions;
  private final QueueFile file;
  private final OutboxState outbox;
  private final StagingFiles stages;
  private final DeliveryRange deliveries;
  private final StoreConfig config;
  private final Consumer<Input> sink;
  private final Horizon horizon;
  private final LowDiskPruning relief;
  private final DisplacedIds displaced;

  /** Present in an archive, which only a restart can make of a store. */
  private final Optional<ArchiveInventory> inventory;

  /** Later records may have idempotency keys that the database lacks. No limit passes them. */
  private final LongSupplier recordedThrough;

  private final RetentionAges ages;

  /** Released outbox entries that stay in the log until their IDs can be saved as displaced. */
  private final Set<TxId> unsaved = new LinkedHashSet<>();

  private volatile LogSums sums = LogSums.NONE;
  private volatile int suspended;
  private volatile Limits limits;
  private volatile boolean partition;
  private volatile long idsHeldThrough;
  private volatile long expiredThrough;
  private volatile long heldAfter = Long.MAX_VALUE;
  private volatile long topicsNeedAfter = Long.MAX_VALUE;
  private volatile PruningCause lastPruning = PruningCause.NONE;

  /** The store starts before the node has told it which IDs to keep, and must wait for that. */
  private volatile boolean mayForgetIds;

  /** The same for what members and topics need beyond its age. */
  private volatile boolean knowsMembersHold;

  private volatile boolean knowsTopicsHold;

  /** A partition suspends expiry, and the restart has not necessarily ended it. */
  private boolean stoppedInPartition;

  /** Whether the last step ended before its goal. */
  private boolean isBusy;

  /** Whether pruning for the limits of all IDs, or of all bytes, is on the way to its goal. */
  private boolean toGoalRows;

  private boolean toGoalBytes;

  public Retention(
      TransactionLog transactions,
      QueueFile file,
      OutboxState outbox,
      StagingFiles stages,
      DeliveryRange deliveries,
      DiskSpaceMonitor diskSpace,
      LongSupplier recordedThrough,
      StoreConfig config,
      Consumer<Input> sink,
      LongSupplier nanos) {
    this.transactions = transactions;
    this.file = file;
    this.outbox = outbox;
    this.stages = stages;
    this.deliveries = deliveries;
    this.recordedThrough = recordedThrough;
    this.config = config;
    this.sink = sink;
    this.ages = new RetentionAges(nanos);
    this.horizon = transactions.horizon();
    this.relief = new LowDiskPruning(transactions, outbox, stages, diskSpace, nanos);
    this.displaced = new DisplacedIds(file);
    this.limits = new Limits(config.peers(), config.own());
    this.inventory =
        limits.isArchive()
            ? Optional.of(new ArchiveInventory(transactions, deliveries))
            : Optional.empty();
  }

  /** Sums what the log has, and exempts pending transactions behind the marks. */
  public void load() throws StoreException {
    file.query(this::countSuspended);
    displaced.countRows();
    ages.load(file.query(RetentionAges::read), transactions.last());
    stoppedInPartition = horizon.marks().isInPartition();
    // A partition that was suspected when the node stopped ends with that run.
    horizon.move(horizon.marks().withPartitionEnded(transactions.last()));
    long reached = Math.max(horizon.marks().own(), horizon.marks().peers());
    for (Horizon.Range partition : horizon.marks().kept()) {
      reached = Math.max(reached, partition.through());
    }
    try {
      for (Map.Entry<Long, LogPart> part : transactions.reads().parts().entrySet()) {
        if (part.getKey() > reached
            && part.getValue() instanceof Segment whole
            && whole.sums().large() == 0) {
          sums = sums.plus(whole.sums());
        } else {
          load(new LogCursor(part.getValue(), part.getKey() - 1));
        }
      }
      if (inventory.isPresent()) {
        inventory.get().start();
      }
    } catch (IOException e) {
      throw StoreException.unreadable("the log", e);
    }
  }

  private void load(LogCursor at) throws IOException {
    while (at.next()) {
      SegmentEntry entry = at.entry();
      if (isPending(entry)) {
        horizon.exempt(entry);
      }
      sums = sums.plusId(entry, horizon.hasId(entry) ? 1 : 0);
      sums = sums.plusBody(asCounted(entry), horizon.hasBody(entry) ? 1 : 0);
      if (entry.is(LogRecord.LARGE) && horizon.hasBody(entry)) {
        stages.use(at);
      }
    }
  }

  /** Whether the outbox needs this record. Of a body that returned, it needs only the newest. */
  private boolean isPending(SegmentEntry entry) throws IOException {
    return outbox.isInSpill(entry)
        || (outbox.has(entry.id()) && !transactions.reads().isSuperseded(entry));
  }

  /** The sums of all that is stored. Any thread. */
  public LogSums sums() {
    return sums;
  }

  /** The limits for the transactions of peers; empty for an archive. Any thread. */
  public Optional<StoreUsage.Limits> peerLimits() {
    Limits keep = limits;
    return keep.isArchive()
        ? Optional.empty()
        : Optional.of(
            new StoreUsage.Limits(
                keep.peers().age(), Math.min(keep.peers().bytes(), config.maxBytes())));
  }

  /**
   * Returns the share of the tightest limit that some transactions take; 0 in an archive. Any
   * thread.
   *
   * @param spareBytes the free disk space that the store may still use
   */
  public double shareOf(long count, long bytes, long spareBytes) {
    Limits keep = limits;
    if (keep.isArchive()) {
      return 0;
    }
    long maxBytes =
        Math.min(Math.min(keep.peers().bytes(), config.maxBytes()), sums.bytes() + spareBytes);
    long maxCount = Math.min(keep.peers().count(), config.maxRows());
    return Math.max((double) bytes / Math.max(1, maxBytes), (double) count / Math.max(1, maxCount));
  }

  /** The cause of the last pruning since the start. Any thread. */
  public PruningCause lastPruning() {
    return lastPruning;
  }

  /** The last record that has reached either age, even if a hold keeps it. Any thread. */
  public long expiredThrough() {
    return expiredThrough;
  }

  /** Number of suspended subscribers. Any thread. */
  public int suspended() {
    return suspended;
  }

  public int countSuspended(Connection on) throws SQLException {
    suspended = SubscriberRows.suspended(on);
    return suspended;
  }

  /** Sets whether a partition is suspected: its bodies are kept for longer. Any thread. */
  public void setPartitionSuspected(boolean suspected) {
    partition = suspected;
  }

  /** Sets the position after which some member has not read the log. Any thread. */
  public void holdAfter(long position) {
    heldAfter = position;
    knowsMembersHold = true;
  }

  /** Sets the position at which the latest backlog ends. Any thread. */
  public void holdIdsThrough(long position) {
    idsHeldThrough = position;
    mayForgetIds = true;
  }

  /** Empty unless this store is an archive. Any thread. */
  public Optional<ArchiveInventory> inventory() {
    return inventory;
  }

  public RetentionAges ages() {
    return ages;
  }

  public DisplacedIds displacedIds() {
    return displaced;
  }

  /**
   * Returns those IDs that have left the log, but still show a duplicate. An archive wants their
   * bodies back. If the table cannot be read, a repeat is better than a node that stores nothing.
   */
  public Set<TxId> findDisplaced(Stream<TxId> ids) {
    try {
      return limits.isArchive() ? Set.of() : displaced.among(ids);
    } catch (StoreException e) {
      log.warn(
          "cannot look up displaced IDs, so transactions may be delivered twice: {}", e.toString());
      return Set.of();
    }
  }

  /**
   * A backlog must not displace the IDs of newer transactions. It gets as much further room as the
   * smallest store has, which is twice the IDs in memory.
   */
  private long maxIds() {
    return config.maxRows() + (holdsIds() ? 2L * config.heldIds() : 0);
  }

  private boolean holdsIds() {
    return horizon.marks().ids() < idsHeldThrough || displaced.isKeeping();
  }

  /** Sets the sequence after which the topic index or its subscribers need the log. Any thread. */
  public void holdForTopics(long sequence) {
    topicsNeedAfter = sequence;
    knowsTopicsHold = true;
  }

  /** Changes how much to keep. Any thread. */
  public void setLimits(RetentionLimits peersBodies, RetentionLimits ownBodies) {
    limits = new Limits(peersBodies, ownBodies);
  }

  /** Counts a new record. */
  public void added(LogRecord record) {
    sums = sums.plus(asCounted(SegmentEntry.of(record, 0)));
    mayForgetIds = true;
  }

  /** A body that arrived during a partition counts towards the limits of own ones. */
  private SegmentEntry asCounted(SegmentEntry entry) {
    return entry.is(LogRecord.OWN) || !horizon.marks().countsAsOwn(entry)
        ? entry
        : new SegmentEntry(
            entry.position(),
            entry.id(),
            entry.offset(),
            entry.sizeBytes(),
            entry.flags() | LogRecord.OWN);
  }

  /** Prunes released transactions that only the outbox kept. */
  public void released(List<TxId> ids) {
    if (ids.isEmpty()) {
      return;
    }
    List<SegmentEntry> pruned = new ArrayList<>();
    for (TxId id : ids) {
      unsaved.remove(id);
      horizon.exempted(id).filter(entry -> !horizon.marks().hasBody(entry)).ifPresent(pruned::add);
    }
    try {
      // An archive has given each of them a later record, which its subscribers get.
      suspend(inventory.isPresent() ? List.of() : pruned).forEach(sink);
    } catch (StoreException e) {
      // Their cursors are refused all the same.
      log.error("cannot suspend subscribers: {}; check the disk", e.toString());
    }
    Predicate<SegmentEntry> losesId = it -> it.position() <= horizon.marks().ids();
    if (displaced.isKeeping() && !remember(pruned.stream().filter(losesId).toList())) {
      pruned.stream().filter(losesId).forEach(it -> unsaved.add(it.id()));
      pruned.removeIf(losesId);
    }
    ids.stream().filter(id -> !unsaved.contains(id)).forEach(horizon::drop);
    pruned.forEach(entry -> forget(entry, !entry.is(LogRecord.PRUNED), !horizon.hasId(entry)));
  }

  private void forget(SegmentEntry entry, boolean body, boolean id) {
    sums = sums.plusBody(asCounted(entry), body ? -1 : 0).plusId(entry, id ? -1 : 0);
    if (body && entry.is(LogRecord.LARGE)) {
      try {
        // Looked up again, because compaction moves records within their file.
        LogCursor at = transactions.reads().after(entry.position() - 1);
        if (at.next() && at.entry().position() == entry.position()) {
          stages.release(at);
        }
      } catch (IOException e) {
        log.error("cannot read the log: {}; check the disk", e.toString());
      }
    }
  }

  /** Whether another batch is due at once. */
  public boolean isBusy() {
    return isBusy;
  }

  /** Prunes one batch, if any is due. */
  public void prune() {
    isBusy = false;
    try {
      if (file.isOpen()) {
        step();
        isBusy |= displaced.deleteReleased();
      }
    } catch (IOException | StoreException e) {
      isBusy = false;
      log.error(
          "cannot prune old transactions: {}; the node retries: check the disk", e.toString());
    }
  }

  private void step() throws IOException, StoreException {
    if (inventory.isPresent()) {
      isBusy = inventory.get().step();
    }
    Limits keep = limits;
    if (keep.isArchive()) {
      return;
    }
    boolean countsEarlierRuns = knowsMembersHold && knowsTopicsHold && !stoppedInPartition;
    RetentionAges.Expired expired =
        ages.advance(keep.peers().age(), keep.own().age(), transactions.last(), countsEarlierRuns);
    expiredThrough = Math.max(expired.peers(), expired.own());
    trackPartition();
    if (!unsaved.isEmpty()) {
      unsaved.removeIf(outbox::has);
      released(unsaved.stream().limit(BATCH).toList());
    }
    // Old pending transactions must not displace the IDs that peers expect this node to recognise.
    long overRows = mayForgetIds ? over(sums.ids() - horizon.exemptIds(), maxIds(), toGoalRows) : 0;
    long forDisk = relief.pruneThrough();
    if (forDisk > Kind.BODIES.from(horizon.marks())) {
      pass(PruningCause.DISK, Kind.BODIES, forDisk, 1, _ -> 0);
    }
    long overBytes = over(sums.bytes(), config.maxBytes(), toGoalBytes);
    toGoalRows =
        overRows > 0 && pass(PruningCause.COUNT, Kind.IDS, Long.MAX_VALUE, overRows, _ -> 1);
    toGoalBytes =
        !toGoalRows
            && overBytes > 0
            && pass(
                PruningCause.SIZE, Kind.BODIES, Long.MAX_VALUE, overBytes, SegmentEntry::sizeBytes);
    if (!toGoalRows && !toGoalBytes) {
      fit(Kind.PEERS, keep.peers(), sums.peers(), sums.peerBytes(), expired.peers());
      fit(Kind.OWN, keep.own(), sums.own(), sums.ownBytes(), expired.own());
    }
  }

  /** The amount to prune for a limit; 0 for none. */
  private static long over(long used, long limit, boolean hasBegun) {
    return used > limit || hasBegun ? Math.max(0, used - limit + limit / PRUNE_PART) : 0;
  }

  /** Prunes bodies of one kind above its limits of number, size and age. */
  private void fit(Kind kind, RetentionLimits keep, long count, long bytes, long expired)
      throws IOException, StoreException {
    if (count > keep.count()) {
      pass(PruningCause.COUNT, kind, Long.MAX_VALUE, over(count, keep.count(), true), _ -> 1);
    } else if (bytes > keep.bytes()) {
      pass(
          PruningCause.SIZE,
          kind,
          Long.MAX_VALUE,
          over(bytes, keep.bytes(), true),
          SegmentEntry::sizeBytes);
    }
    if (!partition && expired > kind.from(horizon.marks())) {
      pass(
          PruningCause.AGE,
          kind,
          Math.min(
              Math.min(expired, Math.min(heldAfter, topicsNeedAfter)),
              file.query(SubscriberRows::neededAfter)),
          1,
          _ -> 0);
    }
  }

  /**
   * Moves marks forward until the pruned records weigh enough, or a batch has passed.
   *
   * @return whether something was pruned; otherwise only pending transactions were left, or the IDs
   *     could not be saved
   */
  private boolean pass(
      PruningCause cause, Kind kind, long through, long enough, ToLongFunction<SegmentEntry> weight)
      throws IOException, StoreException {
    Horizon.Marks marks = horizon.marks();
    long reached = Math.min(Math.min(through, recordedThrough.getAsLong()), transactions.last());
    List<SegmentEntry> pruned = new ArrayList<>();
    List<SegmentEntry> needed = new ArrayList<>();
    long amount = 0;
    boolean wasBusy = isBusy;
    LogCursor at = transactions.reads().after(kind.from(marks));
    for (int passed = 0;
        kind.from(marks) < reached && at.next() && at.entry().position() <= reached;
        passed++) {
      SegmentEntry entry = at.entry();
      boolean isMeant =
          kind.ids()
              || (horizon.hasBody(entry) && (marks.countsAsOwn(entry) ? kind.own() : kind.peers()));
      if (passed == BATCH || amount >= enough) {
        reached = entry.position() - 1;
        isBusy = true;
        break;
      } else if (isMeant && isPending(entry)) {
        horizon.exempt(entry);
        amount += kind.ids() ? weight.applyAsLong(entry) : 0;
      } else if (isMeant) {
        pruned.add(entry);
        amount += weight.applyAsLong(entry);
        if (kind.ids() && displaced.isNeeded(at)) {
          needed.add(entry);
        }
      }
    }
    if (!remember(needed)) {
      isBusy = wasBusy;
      return false;
    }
    // Forgetting the IDs of bodies that are already pruned does not shorten the retention.
    if (pruned.stream().anyMatch(horizon::hasBody)) {
      lastPruning = cause;
    }
    List<Input.Suspended> gaps = suspend(pruned);
    pruned.forEach(entry -> forget(entry, horizon.hasBody(entry), kind.ids()));
    horizon.move(
        marks.through(
            kind.ids() ? reached : 0, kind.own() ? reached : 0, kind.peers() ? reached : 0));
    gaps.forEach(sink);
    return !pruned.isEmpty();
  }

  /**
   * Returns whether the log may forget these IDs. A failure must not stop the pruning of bodies,
   * which a full disk needs.
   */
  private boolean remember(List<SegmentEntry> needed) {
    if (needed.isEmpty()) {
      return true;
    }
    try {
      displaced.add(needed, horizon.marks().ids());
      return true;
    } catch (StoreException e) {
      log.error(
          "cannot save the IDs of {} transactions, so the log keeps them: {}; check the disk",
          needed.size(),
          e.toString());
      return false;
    }
  }

  /** Runs before the marks move, so that no reader skips transactions without learning of it. */
  private List<Input.Suspended> suspend(List<SegmentEntry> pruned) throws StoreException {
    // A returned body has a position in the log, but it is no delivery that a reader could miss.
    long through =
        pruned.stream()
            .filter(entry -> !entry.is(LogRecord.RETURNED))
            .mapToLong(SegmentEntry::position)
            .max()
            .orElse(0);
    if (through == 0) {
      return List.of();
    }
    deliveries.prunedThrough(through);
    List<Input.Suspended> gaps = new ArrayList<>();
    if (file.query(on -> SubscriberRows.isAnyBehind(on, through))) {
      file.commit(true, on -> gaps.addAll(SubscriberRows.suspend(on, through)));
      file.query(this::countSuspended);
    }
    return Collections.unmodifiableList(gaps);
  }

  /**
   * Records a partition in the marks as soon as it begins, so that a restart does not forget it.
   */
  private void trackPartition() {
    Horizon.Marks marks = horizon.marks();
    if (!partition && marks.isInPartition()) {
      horizon.move(marks.withPartitionEnded(transactions.last()));
    } else if (partition && !marks.isInPartition() && marks.kept().size() < MAX_PARTITIONS) {
      horizon.move(marks.withPartitionBegun(transactions.last()));
    }
  }
}
