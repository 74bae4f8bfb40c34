package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.outbox.OutboxConfig;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskSpaceMonitor;
import dev.sorcha.peer.store.large.StagingFiles;
import dev.sorcha.peer.store.log.LogReads;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.TransactionLog;
import dev.sorcha.peer.store.outbox.OutboxState;
import dev.sorcha.peer.store.repair.RecordRepair;
import dev.sorcha.peer.store.sequence.SequenceMark;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A batch of bodies that are written to the log with one append. It collects the answers to their
 * changes and sends them after the append. Each attempt to write uses a new instance.
 */
final class WriteBatch {

  /** Restoring damaged copies has failed. Nothing was appended, and no answer was sent. */
  static final class RepairFailed extends IOException {
    private static final long serialVersionUID = 1;

    RepairFailed(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  private final TransactionLog log;
  private final RecordRepair repair;
  private final StagingFiles stages;
  private final SequenceMark mark;
  private final RecentBodies recent;
  private final OutboxState outbox;
  private final DiskSpaceMonitor diskSpace;
  private final long maxQueuedBytes;
  private final boolean isArchive;
  private final Instant now;
  private final SequencedMap<TxId, LogRecord> records = new LinkedHashMap<>();

  /** The new deliveries, and beside each its body unless that is large. */
  private final List<Delivery> fresh = new ArrayList<>();

  private final List<@Nullable Transaction> freshBodies = new ArrayList<>();

  /** Whether a submitter waits for the copies of peers. */
  private boolean isUrgent;

  /** Creating an answer changes state, so it must wait until the append has succeeded. */
  private final List<Supplier<Input.OfStore>> answers = new ArrayList<>();

  /** Submissions that enter the outbox with this group. */
  private final Set<TxId> entering = new HashSet<>();

  /** The entering submissions that are new to the log. */
  private final List<Delivery> submitted = new ArrayList<>();

  /** The entering submissions that were known. Their rows must be saved before the answer. */
  private final List<Delivery> requeued = new ArrayList<>();

  /**
   * The submissions that were in the outbox already. Their copies must not count after a restart.
   */
  private final List<Delivery> repeated = new ArrayList<>();

  /** The IDs of this batch that need a look-up in the log. */
  private Set<TxId> maybeKnown = Set.of();

  /** The transactions whose damaged copies this batch writes again. */
  private final Set<TxId> repairing = new HashSet<>();

  private Set<TxId> displaced = Set.of();
  private Set<TxId> discarded = Set.of();
  private @Nullable String requeueFailure;
  private long queuedBytes;

  /** Whether an answer promises that everything survives a power cut. */
  private boolean isPromised;

  WriteBatch(
      TransactionLog log,
      RecordRepair repair,
      StagingFiles stages,
      SequenceMark mark,
      RecentBodies recent,
      OutboxState outbox,
      DiskSpaceMonitor diskSpace,
      long maxQueuedBytes,
      boolean isArchive,
      InstantSource wallClock) {
    this.log = log;
    this.repair = repair;
    this.stages = stages;
    this.mark = mark;
    this.recent = recent;
    this.outbox = outbox;
    this.diskSpace = diskSpace;
    this.maxQueuedBytes = maxQueuedBytes;
    this.isArchive = isArchive;
    this.now = Instant.ofEpochMilli(wallClock.millis());
    this.queuedBytes = outbox.bytes();
  }

  /**
   * Appends the new bodies to the log.
   *
   * @param displaced those of their IDs that the store keeps outside the log
   * @param sink learns which submissions peers may get while the fsync runs, and which have left
   *     the spill
   * @return their records
   * @throws IOException if none of them counts as written
   */
  List<LogRecord> write(List<Change.OfBody> changes, Set<TxId> displaced, Consumer<Input> sink)
      throws IOException {
    this.displaced = displaced;
    repair.abort();
    maybeKnown = log.reads().candidates(changes.stream().map(WriteBatch::idOf).toList());
    for (Change.OfBody change : changes) {
      if ((change instanceof Change.Accept || change instanceof Change.Large.Accept)
          && maybeKnown.contains(idOf(change))) {
        outbox.onResubmitted(idOf(change)).ifPresent(sink);
      }
      switch (change) {
        case Change.Accept(var body, var urgent, _) -> {
          isUrgent |= urgent;
          addSmall(change, body, Optional.empty());
        }
        case Change.Keep(var body, var from, _, _, _) -> addSmall(change, body, Optional.of(from));
        case Change.Large.Accept(var id, var size, var stage, _) ->
            addLarge(change, id, size, stage, Optional.empty());
        case Change.Large.Keep(var id, var size, var from, _, _) ->
            addLarge(change, id, size, stages.of(id), Optional.of(from));
        case Change.Large.Stage _ -> throw new IllegalArgumentException("no record: " + change);
      }
    }
    try {
      repair.commit();
    } catch (IOException e) {
      throw repairing.isEmpty() ? e : new RepairFailed(e);
    }
    List<LogRecord> written = List.copyOf(records.values());
    mark.cover(log.last() + written.size());
    log.append(written, isPromised, () -> reportAppended(sink));
    for (LogRecord record : written) {
      if (record.is(LogRecord.LARGE)) {
        stages.use(record.stage());
      }
    }
    recent.add(fresh, freshBodies);
    return written;
  }

  static TxId idOf(Change.OfBody change) {
    return switch (change) {
      case Change.Accept it -> it.transaction().id();
      case Change.Keep it -> it.transaction().id();
      case Change.Large.Accept it -> it.id();
      case Change.Large.Keep it -> it.id();
      case Change.Large.Stage it -> it.id();
    };
  }

  private static boolean isFor(Change.Purpose purpose, Change.OfBody change) {
    return (change instanceof Change.Keep small && small.purpose() == purpose)
        || (change instanceof Change.Large.Keep large && large.purpose() == purpose);
  }

  private static OutboxAccount accountOf(Change.OfBody change) {
    return switch (change) {
      case Change.Accept it -> it.account();
      case Change.Large.Accept it -> it.account();
      case Change.Keep _, Change.Large.Keep _, Change.Large.Stage _ -> OutboxAccount.NONE;
    };
  }

  private RecordRepair.Copy offer(LogRecord record) throws RepairFailed {
    try {
      RecordRepair.Copy copy = repair.offer(record);
      if (copy == RecordRepair.Copy.RESTORED) {
        repairing.add(record.id());
      }
      return copy;
    } catch (IOException e) {
      repairing.add(record.id());
      throw new RepairFailed(e);
    }
  }

  /** Whether earlier records still wait for an fsync. */
  boolean hasUnflushed() {
    return log.isUnflushed();
  }

  /** Whether a change depends on a repair, and so shares a {@link RepairFailed}. */
  boolean needsRepair(Change.OfBody change) {
    return repairing.contains(idOf(change));
  }

  private Optional<LogReads.Known> known(TxId id) throws IOException {
    return maybeKnown.contains(id) ? log.reads().known(id) : Optional.empty();
  }

  private void reportAppended(Consumer<Input> sink) {
    if (isUrgent && !submitted.isEmpty()) {
      sink.accept(new Input.Appended(submitted.stream().map(Delivery::id).toList()));
    }
  }

  /** The transactions that were new to the log. */
  List<Delivery> fresh() {
    return fresh;
  }

  /** Sends the answers to a written group, in order. */
  void answer(Checkpointer checkpointer, Consumer<Input> sink) {
    // The commit below says that all submissions in the log have their rows, so they come first.
    submitted.forEach(outbox::add);
    if (!requeued.isEmpty() || !repeated.isEmpty()) {
      try {
        discarded = checkpointer.requeue(requeued, repeated);
      } catch (StoreException e) {
        requeueFailure = String.valueOf(e.getMessage());
      }
    }
    if (!answers.isEmpty()) {
      sink.accept(new Input.Committed(answers.stream().map(Supplier::get).toList()));
    }
  }

  private void addSmall(Change.OfBody change, Transaction body, Optional<PeerId> from)
      throws IOException {
    add(change, next(0, body.id(), body.size(), from, body.bytes()), body);
  }

  /** Flushes the staging file of a body before its record is written. */
  private void addLarge(Change.OfBody change, TxId id, int size, long stage, Optional<PeerId> from)
      throws IOException {
    Manifest contents;
    try {
      contents = stages.flushed(stage, size);
    } catch (StoreException e) {
      answers.add(() -> new Input.SaveFailed(change, String.valueOf(e.getMessage())));
      return;
    }
    add(
        change,
        next(LogRecord.LARGE, id, size, from, LogRecord.largeContent(stage, contents)),
        null);
  }

  /** A peer's transaction that an archive gets back keeps its date, so that it is never new. */
  private LogRecord dated(LogRecord record, Change.OfBody change, Optional<LogReads.Known> pruned)
      throws IOException {
    if (pruned.isPresent() && !record.is(LogRecord.OWN)) {
      Optional<LogRecord> first =
          log.reads().headAt(pruned.get().sequence()).filter(it -> it.id().equals(record.id()));
      if (first.isPresent()) {
        return record.late(Optional.of(first.get().firstSeen().orElse(first.get().at())));
      }
    }
    Optional<Instant> firstSeen =
        change instanceof Change.Keep small
            ? small.firstSeen()
            : change instanceof Change.Large.Keep large ? large.firstSeen() : Optional.empty();
    return firstSeen.isPresent() ? record.late(firstSeen) : record;
  }

  private LogRecord next(int flags, TxId id, int size, Optional<PeerId> from, byte[] content) {
    long position = log.last() + records.size() + 1;
    return new LogRecord(
        flags | (from.isEmpty() ? LogRecord.OWN : 0),
        position,
        position,
        id,
        size,
        now,
        from,
        content);
  }

  /**
   * A known body is appended again if its bytes were pruned, and restored in place if they are
   * damaged. It keeps its sequence and is not delivered again. Only an archive gives a pruned one a
   * new sequence, because its readers must be able to get everything.
   */
  private void add(Change.OfBody change, LogRecord record, @Nullable Transaction body)
      throws IOException {
    TxId id = record.id();
    LogRecord here = records.get(id);
    Optional<LogReads.Known> known = here == null ? known(id) : Optional.empty();
    Optional<Long> earlier =
        here == null ? known.map(LogReads.Known::sequence) : Optional.of(here.sequence());
    Optional<LogReads.Known> pruned = known.filter(it -> isArchive && !it.hasBody());
    Optional<Long> sequence = earlier.filter(_ -> pruned.isEmpty());
    if (sequence.isEmpty() && isFor(Change.Purpose.REPAIR, change)) {
      if (record.is(LogRecord.LARGE)) {
        answers.add(() -> new Input.SaveFailed(change, "it was pruned during its repair"));
      }
      return;
    }
    if (sequence.isEmpty() && isFor(Change.Purpose.DELIVERY, change) && displaced.contains(id)) {
      answers.add(() -> dropped(record));
      return;
    }
    RecordRepair.Copy copy =
        here == null && sequence.isPresent() ? offer(record) : RecordRepair.Copy.ABSENT;
    boolean already = here != null || copy == RecordRepair.Copy.INTACT;
    boolean isStored = already || copy == RecordRepair.Copy.RESTORED;
    boolean enters = record.is(LogRecord.OWN) && !outbox.has(id) && !entering.contains(id);
    Optional<Input.OfStore> refusal = refusal(change, isStored, enters ? record.sizeBytes() : 0);
    if (refusal.isPresent()) {
      answers.add(refusal::get);
      return;
    }
    LogRecord stored =
        (sequence.isPresent() ? record.returned(sequence.get()) : dated(record, change, pruned))
            .chargedTo(accountOf(change));
    if (!isStored) {
      records.put(id, stored);
    }
    if (sequence.isEmpty()) {
      fresh.add(record.delivery());
      freshBodies.add(body);
    }
    if (enters) {
      entering.add(id);
      queuedBytes += record.sizeBytes();
    }
    isPromised |= record.is(LogRecord.OWN | LogRecord.LARGE);
    if (!record.is(LogRecord.OWN)) {
      long laterRecords = earlier.isEmpty() ? 0 : log.reads().recordsAfter(earlier.get());
      answers.add(() -> kept(record, already, laterRecords));
    } else if (sequence.isEmpty()) {
      submitted.add(fresh.getLast());
      answers.add(() -> new Input.Accepted(id, record.sequence(), true));
    } else if (enters) {
      requeued.add(stored.delivery());
      answers.add(() -> acceptedAgain(change, stored, already));
    } else {
      repeated.add(stored.delivery());
      answers.add(() -> new Input.Accepted(id, stored.sequence(), !already, false));
    }
  }

  /**
   * Refuses a body for which there is no space. A peer's large one is on disk already.
   *
   * @param queuesBytes bytes that the change adds to the outbox
   */
  private Optional<Input.OfStore> refusal(Change.OfBody change, boolean isStored, int queuesBytes) {
    // The core decides which applications may use the reserve.
    long max =
        accountOf(change).isNamed() ? OutboxConfig.plusReserve(maxQueuedBytes) : maxQueuedBytes;
    if (diskSpace.isLow() && !isStored && !(change instanceof Change.Large.Keep)) {
      return Optional.of(diskSpace.refusal(change));
    }
    if (queuesBytes > 0 && queuedBytes + queuesBytes > max) {
      String detail = queuedBytes + " bytes wait for peers (at most " + max + "); try again";
      return Optional.of(
          new Input.SaveRefused(
              change, Report.Refusal.QUEUE_FULL, detail + " when some have left"));
    }
    return Optional.empty();
  }

  private Input.OfStore kept(LogRecord record, boolean already, long laterRecords) {
    if (record.is(LogRecord.LARGE)) {
      stages.end(record.id());
    }
    return new Input.Kept(record.id(), !log.isUnflushed(), already, laterRecords);
  }

  private Input.OfStore dropped(LogRecord record) {
    if (record.is(LogRecord.LARGE)) {
      stages.end(record.id());
    }
    return new Input.Dropped(record.id(), record.sizeBytes());
  }

  /** Answers the submission of a known transaction that was not in the outbox. */
  private Input.OfStore acceptedAgain(Change.OfBody change, LogRecord record, boolean already) {
    if (requeueFailure != null) {
      return new Input.SaveFailed(change, requeueFailure);
    }
    boolean fresh = !already || discarded.contains(record.id());
    return new Input.Accepted(record.id(), record.sequence(), fresh, true);
  }
}
