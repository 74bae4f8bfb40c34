package dev.sorcha.peer.store.retention;

import dev.sorcha.peer.store.disk.DiskSpaceMonitor;
import dev.sorcha.peer.store.large.StagingFiles;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.LogPart;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.Segment;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.log.TransactionLog;
import dev.sorcha.peer.store.outbox.OutboxState;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how far to prune while the disk is low: as far as it takes to make room, and not at all
 * if pruning cannot make enough.
 *
 * <p>Pruning frees space only later, when {@link Compaction} rewrites a complete segment or the
 * file of a large body is deleted. The calculation therefore begins at the start of the log and
 * includes what is pruned but not yet freed. Repeating it gives the same position until the free
 * space changes.
 *
 * <p>Only the store thread uses this class.
 */
final class LowDiskPruning {

  /** Time between two calculations, each of which may read all indexes. */
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private static final Logger log = LoggerFactory.getLogger(LowDiskPruning.class);

  private final TransactionLog transactions;
  private final OutboxState outbox;
  private final StagingFiles stages;
  private final DiskSpaceMonitor diskSpace;
  private final LongSupplier nanos;
  private long dueNanos;
  private long through;

  LowDiskPruning(
      TransactionLog transactions,
      OutboxState outbox,
      StagingFiles stages,
      DiskSpaceMonitor diskSpace,
      LongSupplier nanos) {
    this.transactions = transactions;
    this.outbox = outbox;
    this.stages = stages;
    this.diskSpace = diskSpace;
    this.nanos = nanos;
    this.dueNanos = nanos.getAsLong();
  }

  /** The position up to which bodies must be pruned; 0 for none. */
  long pruneThrough() throws IOException {
    if (!diskSpace.isLow()) {
      through = 0;
    } else if (nanos.getAsLong() - dueNanos >= 0 && !stages.needsSweep()) {
      dueNanos = nanos.getAsLong() + INTERVAL.toNanos();
      // The last check may be older than the last compaction.
      diskSpace.check();
      long shortfall = diskSpace.shortfallBytes();
      long previous = through;
      // The margin keeps the next few transactions from making the disk low again.
      through = shortfall == 0 ? 0 : find(shortfall, diskSpace.latest().neededBytes() / 2);
      if (through > previous) {
        log.warn(
            "the disk lacks {} bytes, so the node deletes its oldest transactions early; free disk"
                + " space",
            shortfall);
      }
    }
    return through;
  }

  private long find(long shortfall, long margin) throws IOException {
    long wanted = shortfall + margin;
    long freed = 0;
    long position = 0;
    NavigableMap<Long, LogPart> parts = transactions.reads().parts();
    for (Map.Entry<Long, LogPart> part : parts.entrySet()) {
      if (!(part.getValue() instanceof Segment segment) || segment.sums().bytes() == 0) {
        continue;
      }
      long inSegment = 0;
      for (LogCursor at = new LogCursor(segment, 0); freed < wanted && at.next(); ) {
        SegmentEntry entry = at.entry();
        if (outbox.has(entry.id()) || outbox.isInSpill(entry)) {
          continue;
        }
        inSegment += entry.recordBytes() - LogRecord.HEAD;
        if (entry.is(LogRecord.LARGE) && transactions.horizon().hasBody(entry)) {
          freed += entry.sizeBytes();
          position = entry.position();
        }
      }
      // Compaction rewrites only complete segments that lose at least half of their bytes.
      if (freed < wanted && !transactions.isOpen(segment) && 2 * inSegment >= segment.bytes()) {
        Long next = parts.higherKey(part.getKey());
        freed += inSegment;
        position = next == null ? transactions.last() : next - 1;
      }
      if (freed >= wanted) {
        break;
      }
    }
    return freed >= shortfall ? position : 0;
  }
}
