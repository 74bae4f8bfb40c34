package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.CursorGuard;
import dev.sorcha.peer.store.delivery.DeliveryRange;
import dev.sorcha.peer.store.delivery.Gaps;
import dev.sorcha.peer.store.disk.BadBlocks;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.DiskSpaceMonitor;
import dev.sorcha.peer.store.disk.FileIdentity;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.disk.LocalDisk;
import dev.sorcha.peer.store.disk.LockFile;
import dev.sorcha.peer.store.large.LargeFiles;
import dev.sorcha.peer.store.large.StagingFiles;
import dev.sorcha.peer.store.log.Damage;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.store.log.LogFiles;
import dev.sorcha.peer.store.log.LogState;
import dev.sorcha.peer.store.log.Quarantine;
import dev.sorcha.peer.store.log.TransactionLog;
import dev.sorcha.peer.store.outbox.OutboxState;
import dev.sorcha.peer.store.peers.PeersFile;
import dev.sorcha.peer.store.queuefile.QueueFile;
import dev.sorcha.peer.store.queuefile.Salvage;
import dev.sorcha.peer.store.sequence.SequenceMark;
import dev.sorcha.peer.store.sequence.SequenceRecovery;
import dev.sorcha.peer.store.sequence.SkippedNumbers;
import dev.sorcha.peer.store.sql.BestEffortFile;
import dev.sorcha.peer.store.upgrade.Upgrade;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Opens the files of a store in the order in which they depend on each other, and closes them in
 * reverse. Only {@link TransactionStore}, {@link WritePath} and {@link NumberJumps} see all of
 * them; every other class gets the few that it needs.
 */
final class OpenFiles implements AutoCloseable {

  final Path queueFile;
  final Path peersFile;
  final DeliveryRange deliveries = new DeliveryRange();
  final OutboxState outbox;
  final DiskSpaceMonitor diskSpace;
  final Upgrade upgrade;
  final LargeFiles large;
  final StagingFiles stages;
  final TransactionLog log;
  final SequenceMark mark;
  final SkippedNumbers skipped;
  final CursorGuard cursors;
  final Gaps gaps;
  final BestEffortFile peers;
  final QueueFile file;

  /** The largest sequence that may have been assigned before this start. */
  final long maxAssignedAtStart;

  /** The last sequence of a log that was lost before this start; 0 if none was. */
  final long lostThrough;

  /** The open files, last opened first. */
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  /** Opens all files, and creates, migrates or recovers them if needed. */
  OpenFiles(Path dataDir, Path queueFile, StoreConfig config, StoreEnvironment environment)
      throws StoreException {
    LongSupplier nanos = environment.nanos();
    InstantSource wallClock = environment.wallClock();
    this.queueFile = queueFile;
    this.peersFile = dataDir.resolve(FileNames.PEERS);

    Path lock = DiskFiles.beside(queueFile, ".lock");
    Path logFolder = LogFiles.folderOf(queueFile);
    boolean isOpen = false;
    try {
      // Two nodes with different data folders may be configured with the same queue file.
      if (!dataDir.toAbsolutePath().normalize().equals(DiskFiles.folderOf(queueFile))) {
        LocalDisk.create("folder", DiskFiles.folderOf(queueFile));
        opened(LockFile.take(lock, "queue file " + queueFile));
      }
      FileStore disk = Files.getFileStore(DiskFiles.folderOf(queueFile));
      diskSpace =
          new DiskSpaceMonitor(
              queueFile,
              config.reserveBytes(),
              () -> environment.volume().usableBytes(disk),
              disk::getTotalSpace);
      diskSpace.onStart();

      replaceUnreadable(dataDir, new Quarantine(logFolder));
      upgrade = Upgrade.of(queueFile);
      boolean wasUsedBefore =
          Files.exists(peersFile) || Files.exists(dataDir.resolve(SequenceMark.FILE));
      boolean isWithoutDatabase = wasUsedBefore && Files.notExists(queueFile);
      int salvagedBefore = Salvage.kept(queueFile).size();
      Connection database = opened(Salvage.open(queueFile, environment.source()));
      cursors = new CursorGuard(dataDir, nanos);
      CursorGuard.Found found = cursors.recover(database);
      LogState saved = LogState.read(database);
      deliveries.prunedThrough(saved.prunedThrough());
      gaps = new Gaps(deliveries, nanos, wallClock);
      gaps.load(database);

      Horizon horizon = new Horizon(saved.marks());
      large = LargeFiles.of(queueFile);
      stages =
          new StagingFiles(large, LogFiles.exists(logFolder) || Upgrade.isUnfinished(queueFile));
      log =
          opened(
              TransactionLog.open(
                  logFolder,
                  config.segmentBytes(disk.getTotalSpace()),
                  horizon,
                  environment.disk()));
      upgrade.join(log);
      log.ends().load(database, log.reads(), saved);

      peers = opened(PeersFile.open(peersFile));
      mark = opened(SequenceMark.open(dataDir));
      skipped = new SkippedNumbers(dataDir);
      reportRebuiltFiles(Salvage.kept(queueFile).size() > salvagedBefore);

      lostThrough =
          new SequenceRecovery(log, mark, gaps, deliveries)
              .skipAssigned(found, saved.maxAssigned(), isWithoutDatabase, wallClock.instant());
      if (!found.hasMarks() && log.last() > 0) {
        cursors.reportForgotten();
      }
      maxAssignedAtStart = log.last();
      long done = Math.max(saved.queuedThrough(), LogState.releasedThrough(database));
      outbox = new OutboxState(database, log.reads(), horizon);
      outbox.load(database, done);
      deliveries.advanceTo(Math.max(log.reads().lastDelivery(), deliveries.first() - 1));
      FileIdentity identity = FileIdentity.of(dataDir.resolve(FileNames.LOCK), lock, queueFile);
      file = opened(new QueueFile(database, environment.source(), identity, log, diskSpace, nanos));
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

  /**
   * Turns unreadable blocks of the databases and the mark into zeros, from which each of them
   * recovers. No connection may be open yet, because closing a file drops its locks.
   */
  private void replaceUnreadable(Path dataDir, Quarantine quarantine) throws IOException {
    for (Path each :
        List.of(
            queueFile,
            DiskFiles.beside(queueFile, "-wal"),
            peersFile,
            DiskFiles.beside(peersFile, "-wal"),
            dataDir.resolve(SequenceMark.FILE))) {
      if (Files.isReadable(each) && BadBlocks.existIn(each, 0, Long.MAX_VALUE)) {
        quarantine.replaceByCopy(each);
      }
    }
  }

  private void reportRebuiltFiles(boolean wasDatabaseSalvaged) {
    Damage damage = log.reads().damage();
    if (wasDatabaseSalvaged) {
      cursors.reportSalvaged();
      damage.onFileRebuilt();
    }
    if (cursors.wasCopyDamaged()) {
      damage.onFileRebuilt();
    }
    if (mark.state() == SequenceMark.State.DAMAGED) {
      damage.onFileRebuilt();
    }
  }

  private <T extends AutoCloseable> T opened(T part) {
    opened.push(part);
    return part;
  }

  @Override
  public void close() {
    upgrade.stop();
    opened.forEach(DiskFiles::close);
  }
}
