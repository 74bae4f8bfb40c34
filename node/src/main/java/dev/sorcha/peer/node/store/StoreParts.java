package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.boundary.Input;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open files of a store, and the state that its writer and its reader share. */
final class StoreParts implements AutoCloseable {

  private static final Logger logger = LoggerFactory.getLogger(StoreParts.class);

  /** Sequences by which the mark may be ahead of the log after a crash. */
  private static final long MOST_AHEAD = 3L * SequenceMark.AHEAD;

  /**
   * The parts that tests replace.
   *
   * @param source opens connections
   * @param disk flushes the log
   * @param nanos a monotonic clock
   * @param volume measures the disk
   */
  record Machine(
      QueueFile.Source source,
      Segment.Disk disk,
      LongSupplier nanos,
      InstantSource wallClock,
      DiskRoom.Volume volume,
      Function<StoreConfig, StoreThreads> threads) {
    /** A machine with the real wall clock, disk space and threads. */
    Machine(QueueFile.Source source, Segment.Disk disk, LongSupplier nanos) {
      this(source, disk, nanos, InstantSource.system(), DiskRoom.Volume.REAL, StoreThreads::of);
    }
  }

  final StoreConfig config;
  final Consumer<Input> sink;
  final LongSupplier nanos;
  final InstantSource wallClock;
  final StoreThreads threads;
  final Executor background;
  final Path peersFile;
  final Database queue;
  final Arrivals arrivals = new Arrivals();
  final RecentBodies recent;
  final OutboxState outbox = new OutboxState();
  final DiskRoom room;
  final Upgrade upgrade;
  final Horizon horizon;
  final LargeFiles large;
  final Stages stages;
  final TransactionLog log;
  final SequenceMark mark;
  final BestEffortFile peers;
  final QueueFile file;

  /** The largest sequence that may have been assigned before this start. */
  final long lastGiven;

  /** The last sequence of a log that was lost before this start; 0 if none was. */
  final long lostThrough;

  /** The open files, last opened first. */
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  /** Opens all files, and creates, migrates or recovers them if needed. */
  StoreParts(
      Path dataDir, Path queueFile, StoreConfig config, Consumer<Input> sink, Machine machine)
      throws StoreException {
    this.config = config;
    this.sink = sink;
    this.nanos = machine.nanos();
    this.wallClock = machine.wallClock();
    this.threads = machine.threads().apply(config);
    this.background = threads.background();
    this.recent = new RecentBodies(arrivals, config.recentBytes());
    this.peersFile = dataDir.resolve(SqliteStore.PEERS_FILE);
    this.queue = Database.ofQueue(queueFile);
    Path lock = DiskFiles.beside(queueFile, ".lock");
    Path logFolder = TransactionLog.folderOf(queueFile);
    boolean isOpen = false;
    try {
      // Two nodes with different data folders may be configured with the same queue file.
      if (!dataDir.toAbsolutePath().normalize().equals(DiskFiles.folderOf(queueFile))) {
        LocalDisk.create("folder", DiskFiles.folderOf(queueFile));
        opened(LockFile.take(lock, "queue file " + queueFile));
      }
      FileStore disk = Files.getFileStore(DiskFiles.folderOf(queueFile));
      room =
          new DiskRoom(
              queueFile,
              config.reserveBytes(),
              () -> machine.volume().usableBytes(disk),
              disk::getTotalSpace);
      room.onStart();
      upgrade = Upgrade.of(queueFile);
      boolean hadLife = Files.exists(peersFile) || Files.exists(dataDir.resolve(SequenceMark.FILE));
      boolean isWithoutDatabase = hadLife && Files.notExists(queueFile);
      Connection database = opened(Salvage.open(queueFile, machine.source()));
      LogState saved = LogState.read(database);
      horizon = new Horizon(saved.marks());
      large = LargeFiles.of(queueFile);
      stages = new Stages(large, Files.exists(logFolder) || Upgrade.isUnfinished(queueFile));
      log =
          opened(
              TransactionLog.open(
                  logFolder, config.segmentBytes(disk.getTotalSpace()), horizon, machine.disk()));
      upgrade.join(log);
      mark = opened(SequenceMark.open(dataDir));
      peers = opened(PeersFile.open(peersFile));
      lostThrough = skipGiven(saved.given(), isWithoutDatabase, log, mark);
      lastGiven = log.last();
      outbox.load(database, log.reads().after(saved.queuedThrough()));
      arrivals.advanceTo(Math.max(log.reads().lastDelivery(), saved.prunedThrough()));
      arrivals.prunedThrough(Math.max(saved.prunedThrough(), lostThrough));
      HeldPlace place = HeldPlace.of(dataDir.resolve(DataDirectory.LOCK), lock, queueFile);
      file = opened(new QueueFile(database, machine.source(), place, log, room, nanos));
      isOpen = true;
    } catch (SQLException | IOException e) {
      throw new StoreException(
          queueFile, "cannot be read", e, "keep it, check the disk, and start again");
    } finally {
      if (!isOpen) {
        opened.forEach(DiskFiles::close);
      }
    }
  }

  private <T extends AutoCloseable> T opened(T part) {
    opened.push(part);
    return part;
  }

  /**
   * Continues above all sequences assigned before, because the log may be new or an old copy.
   *
   * @param given the last sequence that the database knows
   * @param isWithoutDatabase whether a node ran in this folder before, but its database is missing
   * @return the last assigned sequence if transactions were lost; otherwise 0
   */
  private static long skipGiven(
      long given, boolean isWithoutDatabase, TransactionLog log, SequenceMark mark) {
    // Folders of older versions have no mark. Their sequences lie below the microseconds since
    // 1970.
    long marked =
        isWithoutDatabase && mark.isNew() ? System.currentTimeMillis() * 1_000 : mark.last();
    long before = Math.max(marked, given);
    boolean isLoss = before - Math.max(log.last(), given) > (isWithoutDatabase ? 0 : MOST_AHEAD);
    log.skipThrough(before);
    mark.cover(log.last());
    if (isLoss) {
      logger.error(
          "DATABASE_LOST: this node has assigned sequences up to {}, but its database is new or an"
              + " old copy. The node continues after them. To recover the lost transactions, stop"
              + " the node and put the old database back",
          before);
    }
    return isLoss ? before : 0;
  }

  @Override
  public void close() {
    upgrade.stop();
    opened.forEach(DiskFiles::close);
  }
}
