package dev.sorcha.peer.store.repair;

import dev.sorcha.peer.base.facts.StoreUsage.ScrubStatus;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.store.RepairConfig;
import dev.sorcha.peer.store.large.LargeFiles;
import dev.sorcha.peer.store.large.RecordCheck;
import dev.sorcha.peer.store.log.Damage;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.LogPart;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.Segment;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.log.SegmentToc;
import dev.sorcha.peer.store.log.TocUpdater;
import dev.sorcha.peer.store.log.TransactionLog;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the whole log slowly, to find damage while peers still have the bytes. It rewrites damaged
 * indexes and tables of contents, and builds the tables that are missing.
 *
 * <p>It runs on the store thread, in slices that are short enough not to delay a group.
 */
public final class Scrub {

  /** Bytes per slice. */
  private static final int SLICE = 128 << 10;

  /** What a record costs beside its bytes, so that small ones do not take all the time. */
  private static final int RECORD_COST = 1 << 10;

  /** The time between two checks of the names and sizes of the files. */
  private static final long WATCH_NANOS = Duration.ofSeconds(5).toNanos();

  /** The pause after a slice that failed. */
  private static final long RETRY_NANOS = Duration.ofMinutes(1).toNanos();

  /** The number of segments per check. An ordinary node has fewer. */
  private static final int WATCHED = 64;

  /** The pause between two blocks of a new table: 50,000 records a second. */
  private static final long LISTING_NANOS = Duration.ofMillis(10).toNanos();

  private static final Logger log = LoggerFactory.getLogger(Scrub.class);

  private final TransactionLog transactions;
  private final RecordRepair repair;
  private final BooleanSupplier isFolderInPlace;
  private final RepairConfig config;
  private final Damage damage;
  private final RecordCheck check;
  private final InstantSource wallClock;

  /** The last record that is checked. */
  private long position;

  /** The checked chunks of the next record, if it is large. */
  private int chunks;

  /** Whether this pass began in the middle of the log. */
  private boolean isPartial;

  /** The segment whose damaged table this pass reported last. A table takes many slices. */
  private long tableReported = -1;

  private volatile ScrubStatus status = new ScrubStatus(0, false, 0, Optional.empty());
  private long indexChecked = -1;
  private long watched;
  private long dueNanos;
  private long watchDueNanos;
  private long listingDueNanos;
  private boolean isListing = true;

  public Scrub(
      TransactionLog transactions,
      RecordRepair repair,
      LargeFiles large,
      BooleanSupplier isFolderInPlace,
      RepairConfig config,
      LongSupplier nanos,
      InstantSource wallClock) {
    this.transactions = transactions;
    this.repair = repair;
    this.isFolderInPlace = isFolderInPlace;
    this.config = config;
    this.wallClock = wallClock;
    this.damage = transactions.reads().damage();
    this.check = new RecordCheck(large);
    this.dueNanos = nanos.getAsLong();
    this.watchDueNanos = dueNanos + WATCH_NANOS;
    this.listingDueNanos = dueNanos;
    // Each start begins elsewhere, so that a node that restarts often still checks everything.
    List<Long> firsts = List.copyOf(transactions.reads().parts().keySet());
    int start = Math.floorMod(wallClock.millis(), Math.max(1, firsts.size()));
    this.isPartial = start > 0;
    this.position = isPartial ? firsts.get(start) - 1 : 0;
  }

  /** The progress of the scrub. Any thread. */
  public ScrubStatus status() {
    return status;
  }

  long untilNanos(long now) {
    long until =
        isListing ? Math.min(watchDueNanos - now, listingDueNanos - now) : watchDueNanos - now;
    return config.scrubBytesPerSecond() == 0 ? until : Math.min(until, dueNanos - now);
  }

  /** Does one slice of each kind that is due. A failed one is repeated after a pause. */
  void step(long now) throws IOException {
    if (now - watchDueNanos >= 0) {
      watchDueNanos = now + WATCH_NANOS;
      watch();
    }
    if (isListing && now - listingDueNanos >= 0) {
      listingDueNanos = now + RETRY_NANOS;
      isListing = listNext();
      listingDueNanos = now + LISTING_NANOS;
    }
    if (config.scrubBytesPerSecond() > 0 && now - dueNanos >= 0) {
      dueNanos = now + RETRY_NANOS;
      dueNanos = now + scrubNext();
    }
  }

  /** Notices files that were deleted, replaced or cut while the node runs. */
  private void watch() throws IOException {
    if (!isFolderInPlace.getAsBoolean()) {
      // The files at these paths may be another node's.
      return;
    }
    NavigableMap<Long, LogPart> parts = transactions.reads().parts();
    List<Map.Entry<Long, LogPart>> next =
        parts.tailMap(watched, false).entrySet().stream().limit(WATCHED).toList();
    watched = next.size() < WATCHED ? 0 : next.getLast().getKey();
    for (Map.Entry<Long, LogPart> part : next) {
      if (part.getValue() instanceof Segment segment && !segment.isCompacting()) {
        watch(segment);
      }
    }
  }

  private void watch(Segment segment) throws IOException {
    if (segment.isDisplaced()) {
      log.error("{} was deleted or replaced; the node writes it again", segment.file());
      transactions.putBack(segment);
      damage.onFileRebuilt();
      return;
    }
    if (segment.fileBytes() < segment.bytes()) {
      long size = segment.fileBytes();
      segment.checkIndex();
      for (LogCursor at = new LogCursor(segment, 0); at.next(); ) {
        if (at.entry().offset() + at.entry().recordBytes() > size) {
          damage.suspect(at.entry().position());
        }
      }
    }
    segment.toc().checkLength();
    if (!transactions.isOpen(segment)) {
      reseal(segment);
      isListing |= segment.toc().listed() < segment.count();
    } else if (!transactions.isUnflushed()) {
      TocUpdater.catchUp(segment, false);
    }
  }

  /** Writes an index that was rebuilt in memory. */
  private static void reseal(Segment segment) throws IOException {
    if (!segment.isSealed()) {
      segment.seal();
      segment.force();
    }
  }

  /** Extends an incomplete table by one block; returns false if all are complete. */
  private boolean listNext() throws IOException {
    for (LogPart part : transactions.reads().parts().descendingMap().values()) {
      if (part instanceof Segment segment
          && !transactions.isOpen(segment)
          && !segment.isCompacting()
          && segment.toc().listed() < segment.count()) {
        SegmentToc toc = segment.toc();
        TocUpdater.update(segment, toc.listed(), toc.listed() + LogPart.BLOCK);
        if (toc.listed() >= segment.count()) {
          TocUpdater.catchUp(segment, true);
        }
        return true;
      }
    }
    return false;
  }

  /** Checks the next records; returns the nanoseconds until the next slice. */
  private long scrubNext() throws IOException {
    LogCursor at = transactions.reads().after(position);
    SegmentEntry first = null;
    LogPart part = null;
    long spent = 0;
    int records = 0;
    while (spent < SLICE && at.next() && (part == null || part.equals(at.part()))) {
      part = at.part();
      if (part instanceof Segment segment && segment.first() != indexChecked) {
        indexChecked = segment.first();
        segment.checkIndex();
        return 0;
      }
      first = first == null ? at.entry() : first;
      spent += RECORD_COST + check(at, SLICE - spent);
      if (chunks == 0) {
        position = at.entry().position();
        records++;
      }
    }
    if (first == null) {
      return endPass();
    }
    repair.commit();
    rewriteDerived(part, first, records);
    status = new ScrubStatus(status.passes(), true, progress(), status.lastCompleted());
    return spent * 1_000_000_000L / config.scrubBytesPerSecond();
  }

  private double progress() {
    long before = transactions.reads().parts().firstKey() - 1;
    return Math.clamp(
        (position - before) / (double) Math.max(1, transactions.last() - before), 0, 1);
  }

  private long endPass() {
    if (!isPartial) {
      status = new ScrubStatus(status.passes() + 1, false, 0, Optional.of(wallClock.millis()));
    }
    long pause = isPartial ? 0 : config.scrubPause().toNanos();
    isPartial = false;
    position = 0;
    chunks = 0;
    indexChecked = -1;
    tableReported = -1;
    return pause;
  }

  /** Rewrites damaged items of the table, and an index that had to be rebuilt. */
  private void rewriteDerived(@Nullable LogPart part, SegmentEntry first, int records)
      throws IOException {
    if (part instanceof Segment segment && !segment.isCompacting()) {
      int from = segment.numberOf(first);
      int to = Math.min(from + records, segment.toc().listed());
      if (from < to && TocUpdater.update(segment, from, to) && tableReported != segment.first()) {
        tableReported = segment.first();
        log.warn("{} was damaged and is written again: check the disk", segment.toc().file());
        damage.onFileRebuilt();
      }
      if (!transactions.isOpen(segment)) {
        reseal(segment);
      }
    }
  }

  /** Checks a record, or as many of its chunks as the budget allows; returns the bytes read. */
  private long check(LogCursor at, long budget) throws IOException {
    SegmentEntry entry = at.entry();
    int begun = chunks;
    chunks = 0;
    if (!transactions.horizon().hasBody(entry)) {
      if (entry.is(LogRecord.PRUNED)) {
        var _ = repair.repairLocally(at);
      }
      return 0;
    }
    if (!(at.part() instanceof Segment) || damage.has(entry.position())) {
      return 0;
    }
    Optional<LogRecord> record = at.read();
    boolean isIntact = record.isPresent();
    long read = entry.recordBytes();
    if (isIntact && entry.is(LogRecord.LARGE)) {
      int count = Chunk.countOf(entry.sizeBytes());
      int next = begun;
      for (; isIntact && next < count && (next == begun || read < budget); next++) {
        isIntact = check.isChunkIntact(record.get(), next);
        read += Chunk.SIZE;
      }
      chunks = isIntact && next < count ? next : 0;
    } else {
      isIntact = isIntact && check.isIntact(record.get());
    }
    if (!isIntact) {
      transactions.reads().onDamage(entry);
    }
    return read;
  }
}
