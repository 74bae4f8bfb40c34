package dev.sorcha.peer.store;

import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.model.Check;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Limits of the store.
 *
 * @param maxBytes bytes of bodies on disk. Above it the oldest bodies that are not pending are
 *     pruned, and their IDs stay. Pending bodies may take half of it; further submissions are
 *     refused. Default 1 GiB; the files take up to half as much again
 * @param maxRows IDs on disk besides older pending ones, pruned likewise; default 1,000,000
 * @param peers limits for the bodies of peers; default one hour (the original's
 *     TransactionCacheTTL). A body that a named subscriber has not acknowledged outlives its age
 * @param own limits for own bodies that have left the outbox; default 7 days. The age also applies
 *     to bodies that arrived while a partition was suspected
 * @param heldIds newest IDs that a starting node reads into its set of known ones; default its
 *     capacity
 * @param pagesPerRequest the most pages of the log that a neighbour asks for at once; default
 *     {@link LogQuery#MAX_PAGES}
 * @param maxWaiting changes with a body that wait for the store thread; further ones fail. Changes
 *     without a body may take as many slots again. Default 16,384: outbox and requests together
 *     have no more in progress; a guess
 * @param maxWaitingBytes bytes of bodies that wait for the store thread; default 64 MiB, a guess
 * @param maxWaitingReads reads that wait for the reader thread; further ones fail; default 4,096, a
 *     guess
 * @param reserveBytes size of the reserve for a full disk; default 0, none
 * @param maxSegmentBytes largest size at which a segment of the log is complete; default 64 MiB
 * @param recentBytes memory for the newest bodies; default 4 MiB, some 4,000 bodies of 1 KiB
 * @param repair the pace of scrubbing and repair
 * @param sharesThread whether the store thread also serves other nodes of this process; default
 *     false
 */
@RecordBuilder
public record StoreConfig(
    long maxBytes,
    long maxRows,
    RetentionLimits peers,
    RetentionLimits own,
    int heldIds,
    int pagesPerRequest,
    int maxWaiting,
    long maxWaitingBytes,
    int maxWaitingReads,
    long reserveBytes,
    long maxSegmentBytes,
    long recentBytes,
    RepairConfig repair,
    boolean sharesThread)
    implements StoreConfigBuilder.With {

  /** The reserve of a permanent node, which exceeds the largest group and its WAL. */
  public static final long RESERVE_BYTES = 16L << 20;

  /** The defaults. */
  public static final StoreConfig DEFAULT =
      new StoreConfig(
          1L << 30,
          1_000_000,
          new RetentionLimits(Duration.ofHours(1), Long.MAX_VALUE, Long.MAX_VALUE),
          new RetentionLimits(Duration.ofDays(7), Long.MAX_VALUE, Long.MAX_VALUE),
          GossipConfig.DEFAULT.seenCapacity(),
          LogQuery.MAX_PAGES,
          16_384,
          64L << 20,
          4_096,
          0,
          64L << 20,
          4L << 20,
          RepairConfig.DEFAULT,
          false);

  private static final long MAX_BYTES = 1L << 42;
  private static final long MAX_ROWS = 1L << 32;

  public StoreConfig {
    Check.atLeast("maxBytes", maxBytes, 2);
    Check.atLeast("maxRows", maxRows, 1);
    Check.atLeast("heldIds", heldIds, 0);
    Check.atLeast("pagesPerRequest", pagesPerRequest, 1);
    Check.atLeast("maxWaiting", maxWaiting, 1);
    Check.atLeast("maxWaitingBytes", maxWaitingBytes, 1);
    Check.atLeast("maxWaitingReads", maxWaitingReads, 1);
    Check.atLeast("reserveBytes", reserveBytes, 0);
    Check.atLeast("maxSegmentBytes", maxSegmentBytes, 1);
    Check.atLeast("recentBytes", recentBytes, 0);
    if (maxBytes > MAX_BYTES) {
      throw new IllegalArgumentException("maxBytes: " + maxBytes + " (expected: at most 4 TiB)");
    }
    if (maxRows > MAX_ROWS) {
      throw new IllegalArgumentException("maxRows: " + maxRows + " (expected: at most 2^32)");
    }
    if (own.age().compareTo(peers.age()) < 0) {
      throw new IllegalArgumentException(
          "own.age: " + own.age() + " (expected: >= peers.age, " + peers.age() + ")");
    }
  }

  /** The same for a store that never prunes. */
  public StoreConfig keepingAll() {
    return with(it ->
        it.maxBytes(MAX_BYTES)
            .maxRows(MAX_ROWS)
            .peers(RetentionLimits.ALL)
            .own(RetentionLimits.ALL));
  }

  /**
   * The maximum number of bytes of pending bodies: half of all, so that peers' bodies have the
   * other half.
   */
  public long maxQueuedBytes() {
    return maxBytes / 2;
  }

  /**
   * Size from which on a segment of the log is complete. Space is freed by segments, so a small
   * disk has small ones.
   *
   * @param diskBytes size of the disk
   */
  public long segmentBytes(long diskBytes) {
    return Math.min(maxSegmentBytes, Math.max(Math.min(maxBytes / 16, diskBytes / 64), 1L << 20));
  }
}
