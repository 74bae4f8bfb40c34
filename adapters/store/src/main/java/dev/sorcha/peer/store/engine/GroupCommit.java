package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.delivery.DeliveryRange;
import dev.sorcha.peer.store.disk.DiskSpaceMonitor;
import dev.sorcha.peer.store.large.StagingFiles;
import dev.sorcha.peer.store.outbox.OutboxState;
import dev.sorcha.peer.store.peers.PeersFile;
import dev.sorcha.peer.store.queuefile.QueueFile;
import dev.sorcha.peer.store.repair.RepairWait;
import dev.sorcha.peer.store.repair.Repairs;
import dev.sorcha.peer.store.retention.Retention;
import dev.sorcha.peer.store.sql.BestEffortFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes waiting changes together, with at most one fsync. Bodies go to the log, and urgent changes
 * of the outbox and the subscribers go to the database. Peers and chunks are written last, because
 * callers are waiting for the bodies.
 *
 * <p>After an I/O error, the log and the database are opened again and the group is written once
 * more. A repair that fails is refused alone.
 *
 * <p>Only the store thread uses this class.
 *
 * @param sink receives the answers
 * @param committed receives new deliveries
 */
record GroupCommit(
    Supplier<WriteBatch> newGroup,
    QueueFile file,
    DiskSpaceMonitor diskSpace,
    StagingFiles stages,
    OutboxState outbox,
    DeliveryRange deliveries,
    BestEffortFile peersFile,
    Retention retention,
    Checkpointer checkpointer,
    RepairWait repairWait,
    Repairs repairs,
    Writability writability,
    Consumer<Input> sink,
    Consumer<List<Delivery>> committed) {

  private static final Logger log = LoggerFactory.getLogger(GroupCommit.class);

  /** Writes a group and the waiting edits, and answers all of them. */
  void commit(List<Change> changes) {
    List<Change.OfBody> bodies = new ArrayList<>();
    List<Runnable> later = new ArrayList<>();
    for (Change change : changes) {
      switch (change) {
        case Change.OfPeers peers -> later.add(() -> PeersFile.save(peersFile, peers));
        case Change.Large.Stage chunk -> later.add(() -> stage(chunk));
        case Change.Large.Unstage(var id) -> later.add(() -> stages.end(id));
        case Change.NoRepairSource() -> later.add(repairWait::end);
        case Change.NewRepairSource() -> repairs.onNewSource();
        case Change.OfBody body -> bodies.add(body);
        // Releases are applied first, because they free outbox space for this group.
        case Change.Progress progress -> retention.released(outbox.apply(progress));
        case Change.OfSpill request ->
            sink.accept(
                file.isOpen() ? outbox.handle(request) : Input.SpillAnswered.failed(request));
        case Change.OfOutbox letter -> {
          // The same bytes may be submitted again in this group.
          write(bodies, true);
          bodies.clear();
          retention.released(outbox.apply(letter));
          checkpointer.saveIfAsked();
        }
      }
    }
    write(bodies, true);
    checkpointer.saveIfAsked();
    later.forEach(Runnable::run);
  }

  private void write(List<Change.OfBody> bodies, boolean mayRepeat) {
    // First, because a failed look-up reopens the files.
    Set<TxId> displaced =
        bodies.isEmpty() || !file.isOpen()
            ? Set.of()
            : retention.findDisplaced(bodies.stream().map(WriteBatch::idOf));
    if (bodies.isEmpty() || !file.isOpen()) {
      bodies.forEach(body -> refuse(body, file.failure()));
      return;
    }
    WriteBatch group = newGroup.get();
    try {
      group.write(bodies, displaced, sink).forEach(retention::added);
    } catch (WriteBatch.RepairFailed e) {
      onRepairFailure(group, bodies, mayRepeat, e);
      return;
    } catch (IOException e) {
      onFailure(bodies, mayRepeat, e);
      return;
    }
    List<Delivery> fresh = group.fresh();
    if (!fresh.isEmpty()) {
      writability.onAppended();
      deliveries.advanceTo(fresh.getLast().sequence());
    }
    group.answer(checkpointer, sink);
    if (!fresh.isEmpty()) {
      committed.accept(fresh);
    }
    checkpointer.onAppend(
        bodies.stream().anyMatch(it -> it instanceof Change.Keep keep && keep.urgent()));
  }

  private void onRepairFailure(
      WriteBatch group, List<Change.OfBody> bodies, boolean mayRepeat, IOException failure) {
    log.error("cannot repair a damaged transaction: {}; check the disk", failure.getMessage());
    diskSpace.check();
    if (group.hasUnflushed()) {
      // After a failed fsync, the disk may have forgotten the records that were waiting for one.
      file.reopen(failure);
    }
    bodies.stream()
        .filter(group::needsRepair)
        .forEach(body -> refuse(body, String.valueOf(failure.getMessage())));
    write(bodies.stream().filter(body -> !group.needsRepair(body)).toList(), mayRepeat);
  }

  private void onFailure(List<Change.OfBody> bodies, boolean mayRepeat, IOException failure) {
    if (diskSpace.isFull()) {
      log.warn("cannot write to the log: {}", failure.toString());
    } else {
      log.error("I/O error in the log; the node opens it again: check the disk", failure);
    }
    file.reopen(failure);
    if (!file.isOpen() || (mayRepeat && !diskSpace.isLow())) {
      write(bodies, false);
    } else {
      writability.onAppendFailed();
      bodies.forEach(body -> refuse(body, String.valueOf(failure.getMessage())));
    }
  }

  /** Writes a chunk that a peer sent. The commit of its body flushes it. */
  private void stage(Change.Large.Stage change) {
    if (diskSpace.isLow() || !file.isOpen()) {
      refuse(change, file.failure());
      return;
    }
    try {
      stages.write(stages.of(change.id()), change.chunkIndex(), change.chunk());
      sink.accept(new Input.Staged(change.id(), change.chunkIndex()));
    } catch (IOException e) {
      diskSpace.check();
      refuse(change, "its file cannot be written: " + e);
    }
  }

  /** Answers a body that is not written. A lack of space is the reason if there is one. */
  private void refuse(Change.OfBody body, String detail) {
    boolean isFull = diskSpace.isLow() && file.isOpen();
    sink.accept(isFull ? diskSpace.refusal(body) : new Input.SaveFailed(body, detail));
  }
}
