package dev.sorcha.peer.store.repair;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.DeliveryRange;
import dev.sorcha.peer.store.delivery.Gaps;
import dev.sorcha.peer.store.large.StagingFiles;
import dev.sorcha.peer.store.log.Damage;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.LogPart;
import dev.sorcha.peer.store.log.PositionSet;
import dev.sorcha.peer.store.log.Segment;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.log.TransactionLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Works through the {@link Damage} between two groups. It repairs what it can with the files that
 * are here, and asks the core to fetch the rest. Fetched bytes arrive like any other body, and
 * {@code WriteBatch} passes them to the {@link RecordRepair}.
 *
 * <pre>
 *   start, scrub, reader ──► damaged ──► repaired locally, or from a quarantined file
 *                               │  ▲
 *                               ▼  └─ again after 1 s, 2 s, ... 60 s, and for a new peer
 *                         asked of peers ──► repaired
 * </pre>
 *
 * <p>Only the store thread uses this class.
 */
public final class Repairs {

  /** Records to examine and ask for at a time. */
  private static final int BATCH = 1_024;

  /** Bytes of large files to read at a time, which delays the next group. */
  private static final int BATCH_BYTES = 16 << 20;

  /** The time between two reports, and between two batches unless the first is complete. */
  private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long MAX_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

  private static final Logger log = LoggerFactory.getLogger(Repairs.class);

  private final TransactionLog transactions;
  private final Scrub scrub;
  private final RepairWait readers;
  private final StagingFiles stages;
  private final Gaps gaps;
  private final DeliveryRange deliveries;
  private final Consumer<Input> sink;
  private final LongSupplier nanos;
  private final Damage damage;
  private final RecordRepair repair;

  /** Transactions to ask for once no file is left to search. */
  private final List<Announcement> wanted = new ArrayList<>();

  /** The last position that this round has examined. */
  private long position;

  /** Transactions of the last request that have not come back. */
  private int awaited;

  private long dueNanos;
  private long roundPauseNanos = PAUSE_NANOS;

  /** The value of {@link Damage#found} at the last step, and at the last report. */
  private long foundSeen;

  private long foundReported;
  private long restoredUnreported;
  private long reportDueNanos;

  public Repairs(
      TransactionLog transactions,
      RecordRepair repair,
      Scrub scrub,
      RepairWait readers,
      StagingFiles stages,
      Gaps gaps,
      DeliveryRange deliveries,
      Consumer<Input> sink,
      LongSupplier nanos) {
    this.transactions = transactions;
    this.repair = repair;
    this.scrub = scrub;
    this.readers = readers;
    this.stages = stages;
    this.gaps = gaps;
    this.deliveries = deliveries;
    this.sink = sink;
    this.nanos = nanos;
    this.damage = transactions.reads().damage();
    this.dueNanos = nanos.getAsLong();
    this.reportDueNanos = dueNanos;
  }

  /**
   * Turns what the start has found, and what earlier runs could not repair, into gaps. Must run
   * when the horizon is complete, and before the first reader and the first sweep of large files.
   */
  public void start() throws StoreException {
    try {
      damage.reportTo(readers);
      for (Gap gap : readers.recorded()) {
        for (LogCursor at = transactions.reads().after(gap.after());
            at.next() && at.entry().position() <= gap.through(); ) {
          damage.suspect(at.entry().position());
        }
      }
      stages.reportMissing(damage);
      if (processFindings() || transactions.quarantine().isUsed() || stages.hasUnknownOwner()) {
        // The record that names a file may be among the lost ones.
        stages.quarantineUnused(transactions.quarantine());
      }
      damage.reportIfClear();
    } catch (IOException e) {
      throw StoreException.unreadable("the log", e);
    }
  }

  /** Examines the suspects, and returns whether records were lost together with their IDs. */
  private boolean processFindings() throws IOException {
    PositionSet suspects = damage.takeSuspects();
    Walk walk = new Walk(suspects::after, 0);
    while (walk.next()) {
      SegmentEntry entry = walk.at.entry();
      if (transactions.horizon().hasBody(entry)) {
        var _ = damage.add(entry);
      }
    }
    List<Horizon.Range> lost = damage.takeUnidentified();
    for (Horizon.Range range : lost) {
      if (range.through() >= deliveries.first()) {
        log.error(
            "the records after sequence {} up to {} are corrupt, and their IDs are unknown: check"
                + " the disk",
            range.after(),
            range.through());
        gaps.add(range.after(), range.through(), Gap.Cause.LOST);
      }
    }
    return !lost.isEmpty();
  }

  /** Does the work that is due. The files must be open. */
  public void step() {
    long now = nanos.getAsLong();
    try {
      scrub.step(now);
      if (damage.hasFindings()) {
        var _ = processFindings();
      }
      if (damage.found() != foundSeen) {
        onFound(now);
      }
      if (repair.hasUnsearched()) {
        repair.searchNext();
      } else if (damage.count() > 0 && now - dueNanos >= 0) {
        examine(now);
      }
    } catch (IOException e) {
      repair.abort();
      dueNanos = now + PAUSE_NANOS;
      log.error("cannot check or repair the log: {}; the node tries again", e.toString());
    }
    if (!wanted.isEmpty() && !repair.hasUnsearched()) {
      if (damage.count() > 0) {
        sink.accept(new Input.RepairWanted(wanted));
        awaited = wanted.size();
      }
      wanted.clear();
    }
    report(now);
  }

  private void onFound(long now) throws IOException {
    boolean isFirst = foundSeen == 0;
    foundSeen = damage.found();
    endPause(now);
    if (isFirst) {
      repair.planSearch();
    }
  }

  /**
   * A peer has linked, and may not stay for long. The short pause remains, so that a flood of links
   * cannot keep the store busy.
   */
  public void onNewSource() {
    long now = nanos.getAsLong();
    roundPauseNanos = PAUSE_NANOS;
    dueNanos = now + Math.min(dueNanos - now, PAUSE_NANOS);
  }

  /** Ends a long pause between rounds. */
  private void endPause(long now) {
    roundPauseNanos = PAUSE_NANOS;
    dueNanos =
        position == 0 || dueNanos - now < 0 ? now : Math.min(dueNanos - now, PAUSE_NANOS) + now;
  }

  /** Examines the next batch of damaged records. */
  private void examine(long now) throws IOException {
    Walk walk = new Walk(damage::after, position);
    LogPart checked = null;
    long bytes = 0;
    for (int count = 0; count < BATCH && bytes < BATCH_BYTES; count++) {
      if (!walk.next()) {
        position = 0;
        break;
      }
      if (walk.at.part() instanceof Segment segment && !segment.equals(checked)) {
        segment.checkIndex();
        if (transactions.isOpen(segment)) {
          segment.toc().flush();
        }
        checked = segment;
      }
      SegmentEntry entry = walk.at.entry();
      position = entry.position();
      bytes += entry.sizeBytes();
      if (transactions.reads().isSuperseded(entry) && !(walk.at.part() instanceof Segment)) {
        var _ = damage.clear(position);
      } else if (!repair.repairLocally(walk.at)) {
        wanted.add(new Announcement(entry.id(), entry.sizeBytes()));
      }
    }
    repair.commit();
    if (position == 0) {
      dueNanos = now + roundPauseNanos;
      roundPauseNanos = Math.min(2 * roundPauseNanos, MAX_PAUSE_NANOS);
    } else {
      dueNanos = wanted.isEmpty() ? now : now + PAUSE_NANOS;
    }
  }

  private void report(long now) {
    List<Announcement> restored = repair.takeRestored();
    if (!restored.isEmpty()) {
      sink.accept(new Input.Repaired(restored));
      restoredUnreported += restored.size();
      roundPauseNanos = PAUSE_NANOS;
      boolean isAnswered = awaited > 0 && restored.size() >= awaited;
      awaited = Math.max(0, awaited - restored.size());
      if (isAnswered && position != 0) {
        dueNanos = now;
      }
    }
    if (hasUnreported() && now - reportDueNanos >= 0) {
      long found = damage.found();
      if (restoredUnreported > 0) {
        readers.extend();
      }
      sink.accept(
          new Input.DamageChanged(found - foundReported, restoredUnreported, damage.count()));
      foundReported = found;
      restoredUnreported = 0;
      reportDueNanos = now + PAUSE_NANOS;
    }
  }

  private boolean hasUnreported() {
    return restoredUnreported > 0 || damage.found() != foundReported;
  }

  /** Nanoseconds until {@link #step} has something to do. */
  public long untilNanos() {
    long now = nanos.getAsLong();
    long until = repair.hasUnsearched() || damage.hasFindings() ? 0 : scrub.untilNanos(now);
    until = damage.count() > 0 ? Math.min(until, dueNanos - now) : until;
    until = hasUnreported() ? Math.min(until, reportDueNanos - now) : until;
    return Math.max(0, until);
  }

  /** Visits the records at a set of positions. A position without a record is no longer damaged. */
  private final class Walk {

    private final LongFunction<OptionalLong> positions;
    private LogCursor at;
    private long last;

    Walk(LongFunction<OptionalLong> positions, long after) {
      this.positions = positions;
      this.last = after;
      this.at = transactions.reads().after(after);
    }

    boolean next() throws IOException {
      for (OptionalLong next = positions.apply(last);
          next.isPresent();
          next = positions.apply(last)) {
        if (next.getAsLong() != last + 1) {
          at = transactions.reads().after(next.getAsLong() - 1);
        }
        last = next.getAsLong();
        if (at.next() && at.entry().position() == last) {
          return true;
        }
        var _ = damage.clear(last);
        at = transactions.reads().after(last);
      }
      return false;
    }
  }
}
