package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskSpaceMonitor;
import dev.sorcha.peer.store.large.StagingFiles;
import dev.sorcha.peer.store.queuefile.QueueFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Holds the chunks of an application's large body until it becomes a transaction. Thread-safe. */
public final class StagingArea {

  private final StagingFiles stages;
  private final DiskSpaceMonitor diskSpace;
  private final QueueFile file;
  private final Executor background;
  private final Runnable wakeStore;
  private final StallTimer stallTimer = new StallTimer();

  StagingArea(
      StagingFiles stages,
      DiskSpaceMonitor diskSpace,
      QueueFile file,
      Executor background,
      Runnable wakeStore) {
    this.stages = stages;
    this.diskSpace = diskSpace;
    this.file = file;
    this.background = background;
    this.wakeStore = wakeStore;
  }

  /**
   * A new number for the staging file of an application's body. A file that becomes no transaction
   * is deleted after {@link #dropStage} or at the next start.
   */
  public long newStage() {
    return stages.next();
  }

  /**
   * Writes chunks of an application's large body from an index on; fails with a {@link
   * StoreException}. They survive a power cut once their body is a transaction. The caller limits
   * the number of concurrent writes.
   */
  public CompletableFuture<Boolean> stage(long stage, int first, List<Chunk> chunks) {
    try {
      return CompletableFuture.supplyAsync(() -> write(stage, first, chunks), background);
    } catch (RejectedExecutionException full) {
      return CompletableFuture.failedFuture(
          new StoreException("too many uploads wait for the disk; try again later", full));
    }
  }

  private boolean write(long stage, int first, List<Chunk> chunks) {
    if (diskSpace.isLow() || file.displaced().isPresent()) {
      String reason =
          file.displaced()
              .map(it -> it + " was deleted or replaced")
              .orElse("the disk is nearly full; free disk space");
      throw new CompletionException(new StoreException(reason));
    }
    try {
      for (int i = 0; i < chunks.size(); i++) {
        stallTimer.start();
        stages.write(stage, first + i, chunks.get(i));
      }
      return true;
    } catch (IOException e) {
      throw new CompletionException(new StoreException("not saved: " + e, e));
    } finally {
      stallTimer.stop();
    }
  }

  /** Reads a complete body back, or its first chunks. Blocks. */
  public byte[] read(long stage, int sizeBytes) throws StoreException {
    ByteBuffer body = ByteBuffer.allocate(sizeBytes);
    try {
      for (int index = 0; body.hasRemaining(); index++) {
        body.put(stages.read(stage, index).buffer());
      }
    } catch (IOException e) {
      throw new StoreException("not saved: " + e, e);
    }
    return body.array();
  }

  /** The same for a body that has arrived from peers or from a file. */
  public byte[] readArriving(TxId id, int sizeBytes) throws StoreException {
    return read(
        stages.find(id).orElseThrow(() -> new StoreException("its chunks were discarded")),
        sizeBytes);
  }

  /** Whether a chunk has been waiting for the disk for too long. */
  boolean isStalled() {
    return stallTimer.isStalled();
  }

  /** Deletes a staging file, unless it has become a transaction. */
  public void dropStage(long stage) {
    stages.end(stage);
    wakeStore.run();
  }
}
