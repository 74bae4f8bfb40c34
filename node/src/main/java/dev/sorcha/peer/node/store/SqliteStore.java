package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LoadFor;
import dev.sorcha.peer.core.boundary.PieceFor;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.facts.Subscriber;
import dev.sorcha.peer.node.facts.SubscriberVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The node's storage. Acknowledged data survives kill -9, and also a power cut if the disk honours
 * flushes (guarantee D1). Returned bodies match their IDs (guarantee D10).
 *
 * <p>{@link #save} and {@link #load} serve the event loop and never block; their results go to the
 * sink. Any number of virtual threads may call the blocking reads. Thread-safe.
 */
public final class SqliteStore implements AutoCloseable {

  /**
   * Name of the file with bodies, delivery log and outbox. It is in the data folder unless the
   * operator chose another place.
   */
  public static final String QUEUE_FILE = "tx_queue.db";

  /** Name of the file with known peers, in the data folder. */
  public static final String PEERS_FILE = "peers.db";

  /** Most deliveries per call: half a megabyte of records. */
  public static final int MOST_DELIVERIES = 4_096;

  /** Most named subscribers. */
  public static final int MOST_SUBSCRIBERS = SubscriberRows.MOST;

  private final StoreConfig config;
  private final GroupCommit.Results results;
  private final Optional<LockFile> queueLock;
  private final Writer writer;
  private final Reader reader;

  private SqliteStore(
      StoreConfig config,
      GroupCommit.Results results,
      Optional<LockFile> queueLock,
      Writer writer,
      Reader reader) {
    this.config = config;
    this.results = results;
    this.queueLock = queueLock;
    this.writer = writer;
    this.reader = reader;
  }

  /**
   * Opens both files, creates or migrates them if needed, and starts the threads.
   *
   * @param dataDir held by a {@link DataDirectory} of the caller, which closes it after this store
   * @param queueFile the place of {@value #QUEUE_FILE}; outside the data folder it has its own lock
   * @param sink receives the results of saves and loads, on any thread; must not block
   * @param committed receives new deliveries, ascending, after their commit, on the store thread;
   *     must not block
   * @throws StoreException if a file cannot be used
   */
  public static SqliteStore open(
      Path dataDir,
      Path queueFile,
      StoreConfig config,
      Consumer<Input> sink,
      Consumer<List<Delivery>> committed)
      throws StoreException {
    return open(
        dataDir,
        queueFile,
        config,
        sink,
        committed,
        Database.ofQueue(queueFile),
        Segment.Disk.REAL,
        System::nanoTime);
  }

  /**
   * Opens the store with replaceable parts, for tests.
   *
   * @param source opens connections
   * @param disk flushes the log
   * @param nanos a monotonic clock
   */
  static SqliteStore open(
      Path dataDir,
      Path queueFile,
      StoreConfig config,
      Consumer<Input> sink,
      Consumer<List<Delivery>> committed,
      QueueFile.Source source,
      Segment.Disk disk,
      LongSupplier nanos)
      throws StoreException {
    Path peersFile = dataDir.resolve(PEERS_FILE);
    Deque<Runnable> undo = new ArrayDeque<>();
    boolean isOpen = false;
    try {
      Optional<LockFile> queueLock = lockOutside(dataDir, queueFile);
      queueLock.ifPresent(lock -> undo.push(lock::close));
      DiskRoom.Space space = DiskRoom.spaceOf(queueFile);
      DiskRoom room = new DiskRoom(queueFile, config.reserveBytes(), space);
      room.onStart();
      Upgrade upgrade = Upgrade.of(queueFile);
      boolean isWithoutDatabase = Files.notExists(queueFile) && StoreFiles.hadLife(dataDir);
      QueueTables tables = new QueueTables(Salvage.open(queueFile, source));
      undo.push(tables::close);
      Horizon horizon = new Horizon(tables.log().marks());
      LargeFiles large = LargeFiles.of(queueFile);
      if (Files.notExists(TransactionLog.folderOf(queueFile)) && !Upgrade.isUnfinished(queueFile)) {
        large.requireNone();
      }
      TransactionLog transactions =
          TransactionLog.open(
              TransactionLog.folderOf(queueFile),
              config.segmentBytes(space.total()),
              horizon,
              disk);
      undo.push(transactions::close);
      upgrade.join(transactions);
      SequenceMark mark = SequenceMark.open(dataDir);
      undo.push(mark::close);
      BestEffortFile peers = PeersFile.open(peersFile);
      undo.push(peers::close);
      large.create();
      Arrivals arrivals = new Arrivals();
      GroupCommit.Results results =
          new GroupCommit.Results(
              arrivals, new RecentBodies(arrivals), new RecentChunks(arrivals), sink, committed);
      StoreFiles files =
          new StoreFiles(
              peers,
              transactions,
              horizon,
              large,
              room,
              () -> placeOf(dataDir, queueFile),
              mark,
              upgrade,
              isWithoutDatabase);
      Writer writer = new Writer(tables, new Writer.Parts(files, source, config, results, nanos));
      Reader reader =
          new Reader(
              Database.ofQueue(queueFile),
              queueFile,
              transactions.reads(),
              peersFile,
              config.maxWaitingReads());
      upgrade.start(TransactionLog.folderOf(queueFile), horizon);
      writer.start();
      isOpen = true;
      return new SqliteStore(config, results, queueLock, writer, reader);
    } catch (SQLException | IOException e) {
      throw new StoreException(
          queueFile
              + " cannot be read ("
              + e.getMessage()
              + "); keep it, check the disk, and start again",
          e);
    } finally {
      if (!isOpen) {
        undo.forEach(Runnable::run);
      }
    }
  }

  private static HeldPlace placeOf(Path dataDir, Path queueFile) {
    return HeldPlace.of(dataDir.resolve(DataDirectory.LOCK), lockOf(queueFile), queueFile);
  }

  private static Path lockOf(Path queueFile) {
    return queueFile.resolveSibling(queueFile.getFileName() + ".lock");
  }

  /** Two nodes with different data folders may be configured with the same queue file. */
  private static Optional<LockFile> lockOutside(Path dataDir, Path queueFile)
      throws StoreException {
    Path folder = DiskFiles.folderOf(queueFile);
    if (dataDir.toAbsolutePath().normalize().equals(folder)) {
      return Optional.empty();
    }
    LocalDisk.create("folder", folder);
    return Optional.of(LockFile.take(lockOf(queueFile), "queue file " + queueFile));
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
   */
  public void save(Change change) {
    writer.save(change);
  }

  /** Reads a body; ends in a Loaded, or in a LoadFailed if the read fails or too many wait. */
  public void load(TxId id, LoadFor waiting) {
    reader.load(
        id,
        body -> results.sink().accept(new Input.Loaded(id, body, waiting)),
        () -> results.sink().accept(new Input.LoadFailed(id, waiting)));
  }

  /** Reads bodies; ends in a BodiesLoaded, which is empty if too many reads wait. */
  public void loadBodies(List<TxId> ids) {
    reader.load(ids, bodies -> results.sink().accept(new Input.BodiesLoaded(ids, bodies)));
  }

  /**
   * Reads a chunk; ends in a ChunkLoaded, which is empty if the chunk is missing or too many reads
   * wait.
   */
  public void loadChunk(TxId id, int place, PieceFor waiting) {
    readPiece(
        id,
        place,
        piece ->
            results
                .sink()
                .accept(
                    new Input.ChunkLoaded(id, place, piece.sizeBytes(), piece.chunk(), waiting)));
  }

  private void readPiece(TxId id, int place, Consumer<LargeReads.Piece> then) {
    results
        .recentChunks()
        .piece(id, place)
        .ifPresentOrElse(then, () -> reader.loadChunk(id, place, then));
  }

  /** Reads a chunk later and passes it on; empty if it is missing or too many reads wait. */
  public void readChunk(TxId id, int place, Consumer<Optional<Chunk>> then) {
    readPiece(id, place, piece -> then.accept(piece.chunk()));
  }

  /**
   * Reads a manifest; ends in a ContentsLoaded, which is empty if the body is missing or too many
   * reads wait.
   */
  public void loadContents(TxId id, PieceFor waiting) {
    Consumer<Optional<Manifest>> then =
        manifest -> results.sink().accept(new Input.ContentsLoaded(id, manifest, waiting));
    Optional<Manifest> recent = results.recentChunks().contents(id);
    if (recent.isPresent()) {
      then.accept(recent);
    } else {
      reader.loadContents(id, then);
    }
  }

  /**
   * The manifest of a body; empty if the body is not stored.
   *
   * @throws StoreException if the file cannot be read or too many reads wait
   */
  public Optional<Manifest> contents(TxId id) throws StoreException {
    return reader.contents(id);
  }

  /**
   * A chunk of a body; empty if it is missing or damaged.
   *
   * @throws StoreException if the file cannot be read or too many reads wait
   */
  public Optional<Chunk> chunk(TxId id, int place) throws StoreException {
    return reader.chunk(id, place);
  }

  /**
   * A new number for the staging file of an application's body. A file that becomes no transaction
   * is deleted after {@link #dropStage} or at the next start.
   */
  public long newStage() {
    return writer.stages().next();
  }

  /**
   * Writes a chunk of an application's large body; fails with a {@link StoreException}. The chunk
   * survives a power cut once its body is a transaction. The caller limits the number of concurrent
   * writes.
   */
  public CompletableFuture<Boolean> stage(long stage, int place, Chunk chunk) {
    return CompletableFuture.supplyAsync(
        () -> write(stage, place, chunk), Thread::startVirtualThread);
  }

  /** Writes all chunks of a body, in order. */
  public CompletableFuture<Boolean> stage(long stage, List<Chunk> body) {
    return CompletableFuture.supplyAsync(
        () -> {
          for (int place = 0; place < body.size(); place++) {
            write(stage, place, body.get(place));
          }
          return true;
        },
        Thread::startVirtualThread);
  }

  private boolean write(long stage, int place, Chunk chunk) {
    if (writer.isDiskLow()) {
      throw new CompletionException(new StoreException("the disk is nearly full; free disk space"));
    }
    if (writer.displaced().isPresent()) {
      throw new CompletionException(
          new StoreException(writer.displaced().get() + " was deleted or replaced"));
    }
    try {
      writer.stages().write(stage, place, chunk);
    } catch (IOException e) {
      throw new CompletionException(new StoreException("not saved: " + e, e));
    }
    results.recentChunks().add(stage, place, chunk);
    return true;
  }

  /** Deletes a staging file, unless it has become a transaction. */
  public void dropStage(long stage) {
    writer.dropStage(stage);
  }

  /**
   * Reads everything that a starting node needs; must run before the first save. A million rows
   * took three seconds on a busy machine.
   */
  public StoredState storedState() throws StoreException {
    return reader.storedState(config.heldIds());
  }

  /**
   * Reads a transaction; empty if it is missing, pruned or damaged.
   *
   * @throws StoreException if the file cannot be read or too many reads wait
   */
  public Optional<Transaction> find(TxId id) throws StoreException {
    Optional<Transaction> recent = results.recent().find(id);
    if (recent.isPresent()) {
      return recent;
    }
    Optional<Transaction> large = results.recentChunks().whole(id);
    return large.isPresent() ? large : reader.find(id);
  }

  /**
   * Reads several transactions up to 1 MiB; missing, pruned and damaged ones are left out.
   *
   * @throws StoreException if the file cannot be read or too many reads wait
   */
  public List<Transaction> find(List<TxId> ids) throws StoreException {
    List<Transaction> recent = new ArrayList<>();
    List<TxId> older = new ArrayList<>();
    for (TxId id : ids) {
      results.recent().find(id).ifPresentOrElse(recent::add, () -> older.add(id));
    }
    List<Transaction> found = new ArrayList<>(ids.size());
    if (!older.isEmpty()) {
      found.addAll(reader.find(older));
    }
    found.addAll(recent);
    return found;
  }

  /**
   * The next deliveries, ascending. Some below {@link #firstSequence} may be missing.
   *
   * @param cursor the caller's last sequence; 0 for none
   * @param most 1 to {@value #MOST_DELIVERIES}
   * @throws StoreException if the file cannot be read or too many reads wait
   */
  public List<Delivery> deliveriesAfter(long cursor, int most) throws StoreException {
    return deliveriesAfter(cursor, 0, most);
  }

  /**
   * The next deliveries, with those whose bodies were pruned up to a sequence.
   *
   * @param goneThrough that sequence; 0 for none
   */
  public List<Delivery> deliveriesAfter(long cursor, long goneThrough, int most)
      throws StoreException {
    if (most < 1 || most > MOST_DELIVERIES) {
      throw new IllegalArgumentException(
          "most: " + most + " (expected: 1.." + MOST_DELIVERIES + ")");
    }
    // The log also has transactions whose fsync is not complete.
    long last = results.arrivals().last();
    return reader.deliveriesAfter(cursor, goneThrough, most).stream()
        .filter(delivery -> delivery.sequence() <= last)
        .toList();
  }

  /**
   * The largest sequence that this node may ever have assigned; 0 if none. A larger cursor belongs
   * to another node. The value can exceed {@link #lastSequence}: a power cut may take deliveries
   * that an application has seen, and their sequences are not reused.
   */
  public long givenThrough() {
    return Math.max(writer.lastGiven(), results.arrivals().last());
  }

  /** The newest sequence in the delivery log; 0 before the first. */
  public long lastSequence() {
    return results.arrivals().last();
  }

  /**
   * The lowest sequence from which on nothing was pruned; {@code lastSequence() + 1} if everything
   * was. Pending transactions below it are still stored.
   */
  public long firstSequence() {
    return results.arrivals().first();
  }

  /**
   * Waits for a delivery after the cursor, without a thread of the store.
   *
   * @return whether there is one; false if the time ends or the store closes first
   */
  public boolean awaitAfter(long cursor, Duration patience) throws InterruptedException {
    return results.arrivals().awaitAfter(cursor, patience);
  }

  /**
   * Opens the subscriber of this name, and creates it if needed; completes after the commit.
   *
   * @param start the cursor of a new subscriber
   * @return empty if there are already {@value #MOST_SUBSCRIBERS}; fails with a {@link
   *     StoreException}
   */
  public CompletableFuture<Optional<Subscriber>> openSubscriber(String name, long start) {
    return writer.edit(on -> SubscriberRows.open(on, name, start, now()));
  }

  /**
   * Moves a subscriber's cursor forward, never back; completes after the commit.
   *
   * @return the cursor; empty if the subscriber does not exist. Fails with a {@link
   *     StoreException}, after which the cursor may have moved
   */
  public CompletableFuture<OptionalLong> acknowledge(String name, long sequence) {
    return writer.edit(on -> SubscriberRows.acknowledge(on, name, sequence, now()));
  }

  /**
   * Resumes a suspended subscriber without its pruned transactions; completes after the commit.
   *
   * @return the subscriber; empty if it does not exist; fails with a {@link StoreException}
   */
  public CompletableFuture<Optional<Subscriber>> resumeSubscriber(String name) {
    return writer.edit(on -> SubscriberRows.resume(on, name, now()));
  }

  /**
   * Stores a subscriber's validation result in place of its earlier one; completes after the
   * commit, which is also reported to the sink.
   *
   * @param reason reason of a rejection, or empty
   * @return whether any subscriber rejects the transaction; empty if there is no such transaction
   *     or subscriber; fails with a {@link StoreException}
   */
  public CompletableFuture<Optional<Boolean>> judge(
      String subscriber, TxId id, boolean accepted, String reason) {
    Optional<LogReads.Known> known;
    try {
      known = reader.known(id);
    } catch (StoreException e) {
      return CompletableFuture.failedFuture(e);
    }
    if (known.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    SubscriberVerdict verdict =
        new SubscriberVerdict(subscriber, accepted, reason, System.currentTimeMillis());
    int sizeBytes = known.get().hasBody() ? known.get().sizeBytes() : 0;
    return writer
        .edit(on -> VerdictRows.write(on, id, known.get().sequence(), verdict))
        .thenApply(
            rejected -> {
              rejected.ifPresent(
                  it ->
                      results
                          .sink()
                          .accept(
                              new Input.Judged(id, sizeBytes, subscriber, accepted, reason, it)));
              return rejected;
            });
  }

  /**
   * The validation results of a transaction, by subscriber.
   *
   * @throws StoreException if the file cannot be read or too many reads wait
   */
  public List<SubscriberVerdict> verdicts(TxId id) throws StoreException {
    return reader.verdicts(id);
  }

  /**
   * Completes when all earlier bans survive a power cut; false if they were not written and last
   * only until the node stops.
   */
  public CompletableFuture<Boolean> bansWritten() {
    return writer.written();
  }

  /** Changes how much to keep of the transactions of peers, and of own ones. */
  public void keep(Keep peers, Keep own) {
    writer.keep(peers, own);
  }

  /** Sets whether a partition is suspected: bodies that arrive during one are kept for longer. */
  public void partition(boolean isSuspected) {
    writer.partition(isSuspected);
  }

  /** Removes a subscriber; returns whether it existed. Fails with a {@link StoreException}. */
  public CompletableFuture<Boolean> removeSubscriber(String name) {
    return writer.edit(on -> SubscriberRows.remove(on, name));
  }

  /**
   * All subscribers, by name.
   *
   * @throws StoreException if the file cannot be read or too many reads wait
   */
  public List<Subscriber> subscribers() throws StoreException {
    return reader.subscribers();
  }

  private static Instant now() {
    return Instant.ofEpochMilli(System.currentTimeMillis());
  }

  /** The current gauges. */
  public StoreStatus status() {
    return writer.status(config, reader.waiting());
  }

  /** Whether the store thread runs. */
  public boolean isAlive() {
    return writer.isAlive();
  }

  /** Completes if a defect ends the store thread, and never otherwise. */
  public CompletableFuture<Throwable> failure() {
    return writer.failure();
  }

  /** Commits and answers waiting changes, for at most ten seconds, and closes the files. */
  @Override
  public void close() {
    results.arrivals().close();
    reader.close();
    // The writer must close last: the last connection copies the WAL into the file.
    writer.close();
    queueLock.ifPresent(LockFile::close);
  }
}
