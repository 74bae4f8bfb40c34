package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.base.worker.Turns;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.PublicationRows;
import dev.sorcha.peer.store.log.LogFiles;
import dev.sorcha.peer.store.log.TransactionLog;
import dev.sorcha.peer.store.repair.RecordRepair;
import dev.sorcha.peer.store.repair.RepairWait;
import dev.sorcha.peer.store.repair.Repairs;
import dev.sorcha.peer.store.repair.Scrub;
import dev.sorcha.peer.store.retention.Compaction;
import dev.sorcha.peer.store.retention.Retention;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Connects and starts the classes that the store thread runs. */
final class WritePath {

  final Turns turns = new Turns();
  final SaveQueue saves;
  final Retention retention;
  final PublicationRows publications;
  final Scrub scrub;
  final RepairWait repairWait;
  final StoreWriter writer;

  /** Saves what the start has found, which the core reads next, and starts the store thread. */
  WritePath(
      OpenFiles files,
      RecentBodies recent,
      StoreConfig config,
      StoreEnvironment environment,
      StoreThreads threads,
      Consumer<Input> sink,
      Consumer<List<Delivery>> committed)
      throws StoreException {
    TransactionLog log = files.log;
    LongSupplier nanos = environment.nanos();
    InstantSource wallClock = environment.wallClock();

    publications = files.file.query(PublicationRows::new);
    retention =
        new Retention(
            log,
            files.file,
            files.outbox,
            files.stages,
            files.deliveries,
            files.diskSpace,
            publications::recordedThrough,
            config,
            sink,
            nanos);
    var state =
        new DurableState(
            files.file,
            log,
            files.outbox,
            files.gaps,
            files.deliveries,
            files.cursors,
            retention,
            publications);
    var compaction = new Compaction(log, log.horizon(), threads.background());
    var checkpointer =
        new Checkpointer(
            state,
            log,
            files.file,
            files.outbox,
            files.stages,
            files.upgrade,
            compaction,
            sink,
            nanos);

    var repair = new RecordRepair(log, files.stages, files.large);
    scrub =
        new Scrub(
            log, repair, files.large, files.file::isInPlace, config.repair(), nanos, wallClock);
    repairWait = new RepairWait(files.gaps, config.repair().readerWait(), nanos, turns::wake);
    var repairs =
        new Repairs(
            log,
            repair,
            scrub,
            repairWait,
            files.stages,
            files.gaps,
            files.deliveries,
            sink,
            nanos);

    Supplier<WriteBatch> newGroup =
        () ->
            new WriteBatch(
                log,
                repair,
                files.stages,
                files.mark,
                recent,
                files.outbox,
                files.diskSpace,
                config.maxQueuedBytes(),
                retention.inventory().isPresent(),
                wallClock);
    var groups =
        new GroupCommit(
            newGroup,
            files.file,
            files.diskSpace,
            files.stages,
            files.outbox,
            files.deliveries,
            files.peers,
            retention,
            checkpointer,
            repairWait,
            repairs,
            new Writability(
                () -> files.file.isOpen() && !files.diskSpace.isLow(),
                () -> checkpointer.save(true),
                sink,
                nanos),
            sink,
            committed);
    saves = new SaveQueue(turns, config.maxWaiting(), config.maxWaitingBytes());
    writer =
        new StoreWriter(
            turns,
            saves,
            groups,
            checkpointer,
            retention,
            repairs,
            files.file,
            files.peers,
            log,
            files.mark,
            files::close,
            sink,
            config.sharesThread());

    if (retention.inventory().isPresent()) {
      OverdueSubmissions.renew(files, wallClock.instant());
    }
    retention.load();
    repairs.start();
    if (files.outbox.isDirty() && !checkpointer.save(true)) {
      throw new StoreException("the outbox cannot be written; check the disk");
    }
    checkpointer.saveStart();
    files.upgrade.start(LogFiles.folderOf(files.queueFile), log.horizon());
    writer.start(threads.writer());
  }
}
