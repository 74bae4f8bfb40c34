package dev.sorcha.peer.api.model;

import dev.sorcha.peer.base.facts.DiskSpace;
import dev.sorcha.peer.base.facts.StoreStatus;
import dev.sorcha.peer.base.facts.StoreUsage;
import dev.sorcha.peer.core.boundary.NodeStatus;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The JSON document about the node's storage. Times are Unix milliseconds. */
public final class StorageJson {

  public static final String SCHEMA = "storage/v1";

  private StorageJson() {}

  public record Storage(
      String schema,
      Disk disk,
      Retention retention,
      NodeJson.Backfill history,
      Scrub scrub,
      Repairs repairs) {

    public static Storage of(
        StoreStatus status,
        StoreUsage usage,
        Optional<Duration> capacity,
        NodeStatus.History history,
        long nowMillis) {
      DiskSpace disk = status.disk();
      StoreUsage.ScrubStatus scrub = usage.scrub();
      return new Storage(
          SCHEMA,
          // Before the first check of the disk, its size is 0 and its free space is unlimited.
          new Disk(
              disk.folder().toString(),
              usage.fileBytes(),
              Math.min(disk.freeBytes(), disk.totalBytes()),
              disk.totalBytes(),
              disk.neededBytes(),
              status.diskLow()),
          Retention.of(usage, capacity, status.bytes(), nowMillis),
          NodeJson.Backfill.of(history),
          new Scrub(
              scrub.passes(),
              scrub.running(),
              scrub.progress(),
              scrub.lastCompleted().orElse(null)),
          new Repairs(
              status.damaged(),
              Math.max(0, status.damaged() - status.awaitingRepair()),
              status.awaitingRepair(),
              usage.rebuiltFiles()));
    }
  }

  /**
   * The disk with the transactions.
   *
   * @param usedBytes size of this node's files
   * @param neededBytes free space below which the disk is low, and the node accepts nothing new
   */
  public record Disk(
      String folder,
      long usedBytes,
      long freeBytes,
      long totalBytes,
      long neededBytes,
      boolean low) {}

  /**
   * The stored transactions.
   *
   * @param maxBytes size limit for the transactions of peers; null on an archive node
   * @param configuredMillis their age limit; null on an archive node
   * @param completeSince arrival of the oldest transaction from which on nothing is pruned; null if
   *     there is none
   * @param coveredMillis time since then, or 0
   * @param limitedBy cause of the last pruning since the start: none, age, size, count or disk
   * @param capacityMillis the period whose traffic the store has room for, at the rate of the last
   *     day; null on an archive node, or if there is too little traffic to tell
   */
  public record Retention(
      long transactions,
      long bytes,
      @Nullable Long maxBytes,
      @Nullable Long configuredMillis,
      @Nullable Long completeSince,
      long coveredMillis,
      String limitedBy,
      @Nullable Long capacityMillis) {

    static Retention of(StoreUsage usage, Optional<Duration> capacity, long bytes, long nowMillis) {
      return new Retention(
          usage.transactions(),
          bytes,
          usage.limits().map(StoreUsage.Limits::maxBytes).orElse(null),
          usage.limits().map(limits -> limits.age().toMillis()).orElse(null),
          usage.completeSince().orElse(null),
          Math.max(0, nowMillis - usage.completeSince().orElse(nowMillis)),
          usage.lastPruning().name().toLowerCase(Locale.ROOT),
          capacity.map(Duration::toMillis).orElse(null));
    }
  }

  /**
   * The background check of all stored transactions.
   *
   * @param passes complete passes since the start
   * @param progress of the running pass, 0 to 1
   */
  public record Scrub(
      long passes, boolean running, double progress, @Nullable Long lastCompletedAt) {}

  /**
   * Damage since the start.
   *
   * @param found transactions that were found damaged
   * @param repaired those that are intact again, or have been pruned
   * @param awaiting those that are still damaged
   * @param rebuiltFiles segments, indexes and other files that were written again
   */
  public record Repairs(long found, long repaired, long awaiting, long rebuiltFiles) {}
}
