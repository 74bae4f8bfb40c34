package dev.sorcha.peer.base.facts;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The gauges of the store at one moment.
 *
 * @param waitingSaves changes that wait for the store thread, at most {@code maxWaitingSaves}
 * @param waitingBytes size of the bodies in them, at most {@code maxWaitingBytes}
 * @param waitingReads reads that wait for the reader thread
 * @param rows IDs on disk
 * @param bytes size of the stored bodies
 * @param queuedBytes size of the bodies that wait for peers
 * @param damaged transactions that were found damaged since the start
 * @param awaitingRepair transactions whose bytes are damaged or missing now
 * @param suspended named subscribers whose delivery is paused until it is resumed
 * @param filterRate estimated false-positive rate of the worst Bloom filter, 0 to 1
 * @param diskLow DISK_LOW: the node accepts nothing new until there is space
 * @param failed STORAGE_FAILED: every save fails until the file can be reopened, or the disk is
 *     stalled
 * @param disk the disk of the database
 * @param displaced the file that was deleted or replaced while this node runs; the store has then
 *     failed
 * @param lostThrough the last sequence of a database that was lost before this start; 0 if none was
 */
public record StoreStatus(
    int waitingSaves,
    int maxWaitingSaves,
    long waitingBytes,
    long maxWaitingBytes,
    int waitingReads,
    long rows,
    long bytes,
    long queuedBytes,
    long damaged,
    long awaitingRepair,
    int suspended,
    double filterRate,
    boolean diskLow,
    boolean failed,
    DiskSpace disk,
    Optional<Path> displaced,
    long lostThrough) {

  /** The status of a store without contents or limits. */
  public static final StoreStatus EMPTY =
      new StoreStatus(
          0,
          0,
          0,
          0,
          0,
          0,
          0,
          0,
          0,
          0,
          0,
          0,
          false,
          false,
          new DiskSpace(Path.of(""), 0, 0, 0),
          Optional.empty(),
          0);
}
