package dev.sorcha.peer.node.history;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.store.ReplayLimit;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Supplier;

/**
 * Decides when the {@link HistoryFile} is written. A change that waits goes with a later one, which
 * comes each minute while the node has a peer, or with the stop. Thread-safe; blocks for the disk.
 */
public final class HistorySaver {

  /** Times are compared with the retention, and may lag by this part of it: an hour of a week. */
  private static final int TIME_LAG_PARTS = 7 * 24;

  private static final Duration MAX_TIME_LAG = Duration.ofHours(1);

  private final HistoryFile file;
  private final InstantSource clock;
  private final Supplier<Duration> retention;
  private CatchUpChange unwritten = CatchUpChange.NONE;

  /** The time of the last write, and the end of the log then. */
  private Instant writtenAt = Instant.EPOCH;

  private long writtenThrough;

  /**
   * @param clock must never go back
   */
  public HistorySaver(HistoryFile file, InstantSource clock, Supplier<Duration> retention) {
    this.file = file;
    this.clock = clock;
    this.retention = retention;
  }

  synchronized CatchUpChange changeOf(Effect.SaveCatchUp request) {
    return file.catchUp()
        .filter(_ -> !request.hasFetchedOld() && !request.holdsIds())
        .map(before -> CatchUpChange.between(before, request.state()))
        .orElse(CatchUpChange.FACTS);
  }

  /**
   * Returns false if the state had to be written, and that failed.
   *
   * @param through the newest record of the log, which is flushed
   */
  synchronized boolean save(Effect.SaveCatchUp request, long through) {
    CatchUpChange change = changeOf(request);
    file.setCatchUp(request, through);
    return writeIfDue(change);
  }

  /** Notes that this node has a peer. */
  public synchronized void saveContact(Instant at) {
    CatchUpChange change =
        CatchUpChange.between(new OptionalInstant(file.lastContact()), OptionalInstant.of(at));
    file.setContact(at);
    var _ = writeIfDue(change);
  }

  private boolean writeIfDue(CatchUpChange change) {
    unwritten = unwritten.or(change);
    Duration age = Duration.between(writtenAt, clock.instant());
    boolean mayWait =
        unwritten != CatchUpChange.FACTS
            && file.cursorsThrough() - writtenThrough < ReplayLimit.COUNT
            && age.compareTo(unwritten == CatchUpChange.PROGRESS ? ReplayLimit.TIME : MAX_TIME_LAG)
                < 0
            && age.compareTo(retention.get().dividedBy(TIME_LAG_PARTS)) < 0;
    return mayWait || write();
  }

  private boolean write() {
    if (!file.write()) {
      return false;
    }
    unwritten = CatchUpChange.NONE;
    writtenAt = clock.instant();
    writtenThrough = file.cursorsThrough();
    return true;
  }

  /** Writes what has waited. */
  public synchronized void flush() {
    if (unwritten != CatchUpChange.NONE) {
      var _ = write();
    }
  }
}
