package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.base.facts.Resource;
import dev.sorcha.peer.base.facts.StoreStatus;
import dev.sorcha.peer.base.facts.StoreUsage;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.RetentionLimits;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.SubscriberRows;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.DiskUsage;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.large.OpenBody;
import dev.sorcha.peer.store.log.Damage;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.store.log.LogReads;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.LogSums;
import dev.sorcha.peer.store.log.TransactionLog;
import dev.sorcha.peer.store.retention.ArchiveInventory;
import dev.sorcha.peer.store.retention.DisplacedIds;
import dev.sorcha.peer.store.sql.Database;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The node's storage. Acknowledged data survives kill -9, and also a power cut if the disk honours
 * flushes (guarantee D1). Returned bodies match their IDs (guarantee D10). Thread-safe.
 *
 * <p>{@link #save} serves the event loop and never blocks; its results go to the sink. Any number
 * of virtual threads may call the blocking reads. They throw a {@link StoreException} if a file
 * cannot be read or too many reads are waiting.
 */
public final class TransactionStore implements AutoCloseable {

  /** Name of the database beside the log, in the data folder unless the operator chose a path. */
  public static final String QUEUE_FILE = FileNames.QUEUE;

  /** The maximum number of deliveries per call: half a megabyte of records. */
  public static final int MAX_DELIVERIES = 4_096;

  /** The maximum number of named subscribers. */
  public static final int MAX_SUBSCRIBERS = SubscriberRows.MAX;

  private final StoreConfig config;
  private final OpenFiles files;
  private final WritePath writes;
  private final StoreThreads threads;
  private final StoreReader reader;
  private final LogReads records;
  private final BodyReads bodies;
  private final RecentBodies recent;
  private final CoreLoader loader;
  private final LogPages pages;
  private final StagingArea staging;
  private final SubscriberStore subscribers;
  private final RejectionStore rejections;
  private final NumberJumps jumps;
  private final DiskUsage diskUsage;
  private final AtomicLong addedGaps = new AtomicLong();
  private volatile boolean hasFullHistory;

  /** Opens the files and starts the threads. */
  TransactionStore(
      Path dataDir,
      Path queueFile,
      StoreConfig config,
      Consumer<Input> sink,
      Consumer<List<Delivery>> committed,
      StoreEnvironment environment)
      throws StoreException {
    this.threads = environment.threads().apply(config);
    this.config = config;
    this.files = new OpenFiles(dataDir, queueFile, config, environment);
    this.recent = new RecentBodies(files.deliveries, config.recentBytes());
    try {
      this.writes = new WritePath(files, recent, config, environment, threads, sink, committed);
    } catch (StoreException | RuntimeException e) {
      files.close();
      throw e;
    }
    this.reader = new StoreReader(Database.ofQueue(queueFile), threads.reader());
    this.records = files.log.reads();
    this.bodies = new BodyReads(records, files.large);
    this.loader =
        new CoreLoader(
            reader,
            records,
            bodies,
            files.outbox,
            files.peersFile,
            config.heldIds(),
            entry -> inventory().isEmpty() || files.log.horizon().hasBody(entry),
            sink);
    this.pages =
        new LogPages(
            reader,
            files,
            bodies,
            this::maxAssignedSequence,
            this::lastSequence,
            environment.wallClock(),
            writes.retention.inventory(),
            config);
    this.staging =
        new StagingArea(
            files.stages, files.diskSpace, files.file, threads.staging(), writes.turns::wake);
    this.subscribers = new SubscriberStore(writes.writer, reader, records, files.deliveries, sink);
    this.rejections = new RejectionStore(writes.writer, reader);
    this.jumps = new NumberJumps(files, writes.writer, subscribers, environment.wallClock());
    this.diskUsage = new DiskUsage(dataDir, queueFile, environment.nanos());
  }

  /**
   * Opens all files, creates or migrates them if needed, and starts the threads.
   *
   * @param dataDir held by a {@code DataDirectory} of the caller, which closes it after this store
   * @param queueFile the path of {@value #QUEUE_FILE}; outside the data folder it has its own lock
   * @param sink receives the results of saves and loads, on any thread; must not block
   * @param committed receives new deliveries, ascending, after their commit, on the store thread;
   *     must not block
   * @throws StoreException if a file cannot be used
   */
  public static TransactionStore open(
      Path dataDir,
      Path queueFile,
      StoreConfig config,
      Consumer<Input> sink,
      Consumer<List<Delivery>> committed)
      throws StoreException {
    return new TransactionStore(
        dataDir, queueFile, config, sink, committed, StoreEnvironment.real(queueFile));
  }

  /** The log itself, which only the store thread may use. */
  TransactionLog log() {
    return files.log;
  }

  /** The reads that serve the core. */
  public CoreLoader loader() {
    return loader;
  }

  /** The reads that serve catching up. */
  public LogPages pages() {
    return pages;
  }

  /** Empty unless this store is an archive. */
  public Optional<ArchiveInventory> inventory() {
    return writes.retention.inventory();
  }

  /** The files of large bodies that applications are submitting. */
  public StagingArea staging() {
    return staging;
  }

  /** What subscribers have rejected. */
  public RejectionStore rejections() {
    return rejections;
  }

  /** What this node remembers of its own messages. */
  public PublicationStore publications() {
    return new PublicationStore(writes.publications, reader, writes.turns);
  }

  /** What this node remembers of the keys that sign messages. */
  public SigningKeyStore signingKeys() {
    return new SigningKeyStore(reader, writes.writer);
  }

  /** Finds deliveries by time, count or hash. */
  public DeliverySearch search() {
    return new DeliverySearch(this, reader, records);
  }

  /** Skips the numbers that another copy of the data folder may have given out. */
  public NumberJumps jumps() {
    return jumps;
  }

  /** The named subscribers. */
  public SubscriberStore subscribers() {
    return subscribers;
  }

  /**
   * Saves a change, after those before it. Its answer depends on its type:
   *
   * <ul>
   *   <li>an Accept ends in an Accepted, after its fsync;
   *   <li>a Keep ends in a Kept, after its commit; without an fsync, a Flushed follows;
   *   <li>both end in a SaveFailed if the commit fails, or in a SaveRefused if too many changes
   *       wait;
   *   <li>other changes have no answer.
   * </ul>
   *
   * <p>The answers to one group arrive together, as a Committed.
   */
  public void save(Change change) {
    enqueue(change);
    flushQueue();
  }

  /** Saves a change like {@link #save}, but may hold it back until {@link #flushQueue}. */
  public void enqueue(Change change) {
    writes.writer.enqueue(change);
  }

  /** Wakes the store thread, which then writes all enqueued changes together. */
  public void flushQueue() {
    writes.saves.wakeReader();
  }

  /** Whether the log has the ID of a transaction, with or without its bytes. */
  public boolean isKnown(TxId id) throws StoreException {
    return reader.readBlocking(() -> records.known(id)).isPresent();
  }

  /** Returns those IDs that the log may have; all others are surely new. Does not block. */
  public Set<TxId> maybeKnown(List<TxId> ids) {
    return records.candidates(ids);
  }

  /** The sequence of a known ID, also if its record is damaged. */
  public Optional<Long> sequenceOf(TxId id) throws StoreException {
    return reader.readBlocking(() -> records.known(id)).map(LogReads.Known::sequence);
  }

  /** Returns those transactions whose bytes were not pruned. */
  public Set<TxId> withBodies(List<TxId> ids) throws StoreException {
    return reader.readBlocking(() -> {
      Set<TxId> stored = new HashSet<>();
      for (TxId id : ids) {
        records.known(id).filter(LogReads.Known::hasBody).ifPresent(_ -> stored.add(id));
      }
      return stored;
    });
  }

  /** How far own and received bodies are pruned. */
  public Horizon.Marks pruningMarks() {
    return files.log.horizon().marks();
  }

  /** The manifest of a body; empty if the body is not stored. */
  public Optional<Manifest> manifest(TxId id) throws StoreException {
    return reader.readBlocking(() -> bodies.manifest(id));
  }

  /** Opens the file of a large body, if there is one. The caller closes it. */
  public Optional<OpenBody> openBody(TxId id) throws StoreException {
    return reader
        .readBlocking(() -> records.read(id))
        .filter(record -> record.is(LogRecord.LARGE))
        .flatMap(record -> OpenBody.open(bodies.files().file(record.stage()), record.manifest()));
  }

  /** A chunk of a body; empty if it is missing or damaged. */
  public Optional<Chunk> chunk(TxId id, int index) throws StoreException {
    return reader.readBlocking(() -> bodies.piece(id, index)).chunk();
  }

  /** The delivery of a known ID, also if its body was pruned. */
  public Optional<Delivery> deliveryOf(TxId id) throws StoreException {
    Optional<LogReads.Known> known = reader.readBlocking(() -> records.known(id));
    return known.isEmpty()
        ? Optional.empty()
        : deliveriesAfter(known.get().sequence() - 1, Long.MAX_VALUE, 1).stream()
            .filter(delivery -> delivery.id().equals(id))
            .findFirst();
  }

  /** The delivery of the oldest known ID, if the store has forgotten older ones. */
  public Optional<Delivery> oldestRemembered() throws StoreException {
    return files.log.horizon().marks().ids() == 0 ? Optional.empty() : firstKnown();
  }

  /** The delivery of the oldest known ID, whose body may be pruned. */
  public Optional<Delivery> firstKnown() throws StoreException {
    long forgotten = files.log.horizon().marks().ids();
    return deliveriesAfter(forgotten, Long.MAX_VALUE, 1).stream().findFirst();
  }

  /** Returns one of the newest small transactions, unless that needs the disk. Does not block. */
  public Optional<Transaction> findInMemory(TxId id) {
    return recent.find(id);
  }

  /** Reads a transaction; empty if it is missing, pruned or damaged. */
  public Optional<Transaction> find(TxId id) throws StoreException {
    Optional<Transaction> cached = recent.find(id);
    return cached.isPresent() ? cached : reader.readBlocking(() -> bodies.whole(id));
  }

  /**
   * Waits a bounded time for the repair of a transaction whose read has failed.
   *
   * @return whether another read may succeed
   */
  public boolean awaitRepair(TxId id) throws StoreException {
    Damage damage = records.damage();
    if (damage.found() == 0) {
      return false;
    }
    long position = reader.readBlocking(() -> records.positionOf(id));
    try {
      return position > 0 && writes.repairWait.await(() -> !damage.has(position));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Reads a transaction like {@link #find(TxId)}, but waits for the repair of a damaged one. */
  public Optional<Transaction> findOrAwaitRepair(TxId id) throws StoreException {
    Optional<Transaction> found = find(id);
    return found.isEmpty() && awaitRepair(id) ? find(id) : found;
  }

  /** Reads several transactions up to 1 MiB; missing, pruned and damaged ones are left out. */
  public List<Transaction> find(List<TxId> ids) throws StoreException {
    List<Transaction> found = new ArrayList<>();
    List<TxId> older = new ArrayList<>();
    for (TxId id : ids) {
      recent.find(id).ifPresentOrElse(found::add, () -> older.add(id));
    }
    found.addAll(0, older.isEmpty() ? List.of() : reader.readBlocking(() -> bodies.small(older)));
    return found;
  }

  /**
   * The next deliveries, ascending. Some below {@link #firstSequence} may be missing.
   *
   * @param cursor the caller's last sequence; 0 for none
   * @param max 1 to {@value #MAX_DELIVERIES}
   */
  public List<Delivery> deliveriesAfter(long cursor, int max) throws StoreException {
    return deliveriesAfter(cursor, 0, max);
  }

  /** The next deliveries, with those whose bodies were pruned up to {@code prunedThrough}. */
  public List<Delivery> deliveriesAfter(long cursor, long prunedThrough, int max)
      throws StoreException {
    if (max < 1 || max > MAX_DELIVERIES) {
      throw new IllegalArgumentException("most: " + max + " (expected: 1.." + MAX_DELIVERIES + ")");
    }
    Optional<List<Delivery>> newest =
        records.damage().found() == 0 ? recent.after(cursor, max) : Optional.empty();
    return newest.isPresent()
        ? newest.get()
        : readDeliveries(cursor, prunedThrough, inventory().isPresent(), max);
  }

  /**
   * The same for lists and exports, which get every stored body. A reader that follows the log
   * would take a returned one for new if its first sequence is forgotten.
   */
  public List<Delivery> storedAfter(long cursor, long prunedThrough, int max)
      throws StoreException {
    return pruningMarks().ids() == 0
        ? deliveriesAfter(cursor, prunedThrough, max)
        : readDeliveries(cursor, prunedThrough, true, max);
  }

  private List<Delivery> readDeliveries(
      long cursor, long prunedThrough, boolean listsOrphans, int max) throws StoreException {
    // The log also has transactions whose fsync is not complete.
    long last = lastSequence();
    return reader
        .readBlocking(() -> records.deliveriesAfter(cursor, prunedThrough, listsOrphans, max))
        .stream()
        .filter(delivery -> delivery.sequence() <= last)
        .toList();
  }

  /**
   * The largest sequence that this node may ever have assigned; 0 if none. A larger cursor belongs
   * to another node. The value can exceed {@link #lastSequence}: a power cut may take deliveries
   * that an application has seen, and their sequences are not reused.
   */
  public long maxAssignedSequence() {
    return Math.max(Math.max(files.maxAssignedAtStart, jumps.through()), lastSequence());
  }

  /** The newest sequence in the delivery log; 0 before the first. */
  public long lastSequence() {
    return files.deliveries.last();
  }

  /**
   * The lowest sequence from which on nothing was pruned; {@code lastSequence() + 1} if everything
   * was. Pending transactions below it are still stored.
   */
  public long firstSequence() {
    return files.deliveries.first();
  }

  /**
   * The lowest sequence from which on a reader misses nothing through pruning. That is the {@link
   * #firstSequence}, unless an archive has fetched all earlier transactions again.
   */
  public long completeFrom() {
    long first = firstSequence();
    return first > 1 && isRefilled() && gaps().blocking(0, first).isEmpty() ? 1 : first;
  }

  private boolean isRefilled() {
    return switch (inventory().map(ArchiveInventory::pruned).orElse(LogMemory.Pruned.BODIES)) {
      case NOTHING -> true;
      case IDS -> hasFullHistory;
      case BODIES -> false;
    };
  }

  /** Sets whether another log has shown that this one has all that it has ever forgotten. */
  public void setHasFullHistory(boolean isShown) {
    hasFullHistory = isShown;
  }

  /** The gaps in the delivery order that pruning did not cause. */
  public KnownGaps gaps() {
    return files.gaps.known().withSkipped(files.skipped.sequences());
  }

  /** Records a gap. Readers see it at once, and it is saved within seconds. */
  public void addGap(long after, long through, Gap.Cause cause) {
    files.gaps.add(after, through, cause);
    addedGaps.incrementAndGet();
    writes.turns.wake();
  }

  /** Counts the calls of {@link #addGap}, because two gaps at the same place become one. */
  public long addedGaps() {
    return addedGaps.get();
  }

  /** Describes the recovery of cursors since the start; empty if none was needed. */
  public String cursorProblem() {
    return files.cursors.problem();
  }

  /** Waits for a delivery after the cursor; false if the time ends or the store closes first. */
  public boolean awaitAfter(long cursor, Duration timeout) throws InterruptedException {
    return files.deliveries.awaitAfter(cursor, timeout);
  }

  /**
   * Completes when all earlier bans and removals survive a power cut; false if they were not
   * written and last only until the node stops.
   */
  public CompletableFuture<Boolean> bansWritten() {
    return writes.writer.written();
  }

  /** The same for retries and discards of dead letters. */
  public CompletableFuture<Boolean> deadLettersWritten() {
    return writes.writer.written().thenCompose(_ -> flush()).exceptionally(_ -> false);
  }

  /** Completes when all records and gaps so far survive a power cut. */
  public CompletableFuture<Boolean> flushLog() {
    return writes.writer.flushLog();
  }

  /** The same, together with the outbox and the marks of retention. */
  public CompletableFuture<Boolean> flush() {
    return writes.writer.flush();
  }

  /** Keeps the bodies after a position beyond their age, because a member has not read them. */
  public void holdAfter(long position) {
    writes.retention.holdAfter(position);
  }

  /** The IDs that have left the log, but that a neighbour's log may still list. */
  public DisplacedIds displacedIds() {
    return writes.retention.displacedIds();
  }

  /**
   * Keeps more IDs than usual until a position is forgotten. A starting store waits for this call.
   */
  public void holdIdsThrough(long position) {
    writes.retention.holdIdsThrough(position);
    writes.turns.wake();
  }

  /** Keeps the bodies after a sequence beyond their age, because topics still need them. */
  public void holdForTopics(long sequence) {
    writes.retention.holdForTopics(sequence);
  }

  /** Whether the record after a sequence may be pruned soon. It reads the disk. */
  public boolean mayPruneAfter(long sequence) throws StoreException {
    return sequence < Math.max(firstSequence() - 1, writes.retention.expiredThrough())
        || retentionShareAfter(sequence) > 1.0 / 16;
  }

  /** Changes how much to keep of the transactions of peers, and of own ones. */
  public void setRetention(RetentionLimits peers, RetentionLimits own) {
    writes.retention.setLimits(peers, own);
  }

  /** Lets the stored transactions count as new. */
  public void restartAges() {
    writes.retention.ages().restart();
  }

  /** Sets whether a partition is suspected: bodies that arrive during one are kept for longer. */
  public void setPartitionSuspected(boolean isSuspected) {
    writes.retention.setPartitionSuspected(isSuspected);
  }

  /** The limit for the number of records in the log, unless it is an archive. */
  public long maxRecords() {
    return config.maxRows();
  }

  /** The bytes of the outbox and the dead letters. */
  public long outboxBytes() {
    return files.outbox.bytes();
  }

  /** The limit for the bytes of the outbox and the dead letters. */
  public long maxOutboxBytes() {
    return config.maxQueuedBytes();
  }

  public boolean isDiskLow() {
    return files.diskSpace.isLow();
  }

  /** The current gauges. */
  public StoreStatus status() {
    LogSums sums = writes.retention.sums();
    return new StoreStatus(
        writes.saves.size(),
        config.maxWaiting(),
        writes.saves.bytes(),
        config.maxWaitingBytes(),
        reader.waiting(),
        sums.ids(),
        sums.bytes(),
        files.outbox.bytes(),
        records.damage().found(),
        records.damage().count(),
        writes.retention.suspended(),
        records.falsePositiveRate(),
        files.diskSpace.isLow(),
        writes.writer.failure().isDone()
            || !files.file.isOpen()
            || writes.writer.isStalled()
            || staging.isStalled(),
        files.diskSpace.latest(),
        files.file.displaced(),
        files.lostThrough);
  }

  /** What the store keeps and has checked. Unlike {@link #status}, this reads the disk. */
  public StoreUsage usage() throws StoreException {
    LogSums sums = writes.retention.sums();
    try {
      return new StoreUsage(
          diskUsage.bytes(),
          sums.own() + sums.peers(),
          writes.retention.peerLimits(),
          deliveriesAfter(firstSequence() - 1, 1).stream()
              .findFirst()
              .map(oldest -> oldest.receivedAt().toEpochMilli()),
          writes.retention.lastPruning(),
          writes.scrub.status(),
          rebuiltFiles());
    } catch (IOException e) {
      throw StoreException.unreadable("the data folder", e);
    }
  }

  /** The bounded resources of the store that {@link #status} does not cover. */
  public List<Resource> resources() {
    File wal = DiskFiles.beside(files.queueFile, "-wal").toFile();
    return List.of(new Resource("write_ahead_log_bytes", wal::length, Database.MAX_WAL_BYTES));
  }

  /** How often a damaged segment, index or table of contents was rebuilt since the start. */
  public long rebuiltFiles() {
    return records.damage().rebuiltFiles();
  }

  /** How often the scrub has read the whole log since the start. */
  public long scrubPasses() {
    return writes.scrub.status().passes();
  }

  /** Bytes of the changes that are not written. */
  public long savingBytes() {
    return writes.saves.bytes();
  }

  /** Whether the store thread runs. */
  public boolean isAlive() {
    return writes.turns.isWorking();
  }

  /** Completes if a defect ends the store thread, and never otherwise. */
  public CompletableFuture<Throwable> failure() {
    return writes.writer.failure();
  }

  /** Commits and answers waiting changes, for at most ten seconds, and closes the files. */
  @Override
  public void close() {
    files.deliveries.close();
    writes.repairWait.close();
    reader.close();
    // The writer must close last: the last connection copies the WAL into the file.
    writes.writer.close();
    threads.finishBackground();
  }

  /** Returns the share of the tightest limit of retention that the end of the log takes. */
  public double retentionShare(LogPages.Tail tail) {
    var disk = status().disk();
    long spare =
        disk.totalBytes() == 0
            ? Long.MAX_VALUE / 2
            : Math.max(0, disk.freeBytes() - disk.neededBytes());
    return writes.retention.shareOf(tail.records(), tail.bytes(), spare);
  }

  /**
   * The same for what an absent member lacks, but at least 1 once a part of it is pruned. The rest
   * takes less, because pruning goes below the limit.
   */
  public double retentionShareOfAbsent(long cursor, LogPages.Tail tail) {
    return Math.max(retentionShare(tail), cursor + 1 < firstSequence() ? 1 : 0);
  }

  /** The same for the records after a position. It reads the disk. */
  public double retentionShareAfter(long position) throws StoreException {
    return retentionShare(
        reader.readBlocking(
            () -> new LogPages.Tail(records.recordsAfter(position), records.bytesAfter(position))));
  }
}
