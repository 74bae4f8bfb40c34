package dev.sorcha.peer.api.service.subscribers;

import dev.sorcha.peer.api.service.reading.Withheld;
import dev.sorcha.peer.base.facts.Gap;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * The rows that an exclusive stream has withheld, and that its cursor has not passed. There is at
 * most one run after each unacknowledged row, so the window limits their number. Not thread-safe.
 *
 * <p>The cursor passes a run once the row before it is acknowledged. If the run has a gap, the
 * reader must also have confirmed that, or have acknowledged a later row, which reports it.
 */
final class WithheldRuns {

  private static final long NO_GAP = -1;

  /**
   * Consecutive withheld rows.
   *
   * @param after the last row that was sent before them, or 0
   * @param gapThrough the end of the gap that awaits a confirmation
   */
  private record Run(long after, long through, long expired, long gapThrough) {}

  /** A cursor, and the number of expired messages that it has passed. */
  record Passed(long cursor, long expired) {}

  private final Deque<Run> runs = new ArrayDeque<>();
  private long lastSent;
  private long confirmedGap = NO_GAP;

  void onSent(long sequence) {
    lastSent = sequence;
  }

  void onWithheld(Withheld row) {
    Run run =
        !runs.isEmpty() && runs.getLast().after() == lastSent
            ? runs.removeLast()
            : new Run(lastSent, 0, 0, NO_GAP);
    long gap = row.gap().map(Gap::through).filter(it -> it != confirmedGap).orElse(NO_GAP);
    runs.add(
        new Run(
            run.after(),
            row.sequence(),
            run.expired() + (row.isExpired() ? 1 : 0),
            Math.max(run.gapThrough(), gap)));
  }

  /** Only the last run reports its gap without a row. */
  void onGapConfirmed(long through) {
    confirmedGap = through;
    if (!runs.isEmpty() && runs.getLast().gapThrough() <= through) {
      Run run = runs.removeLast();
      runs.add(new Run(run.after(), run.through(), run.expired(), NO_GAP));
    }
  }

  /** Removes the runs that a cursor has passed or may pass now; empty if there is none. */
  Optional<Passed> pass(long acknowledged) {
    Optional<Passed> passed = Optional.empty();
    while (!runs.isEmpty() && mayPass(runs.getFirst(), acknowledged)) {
      Run run = runs.removeFirst();
      long expired = passed.map(Passed::expired).orElse(0L) + run.expired();
      passed = Optional.of(new Passed(run.through(), expired));
    }
    return passed;
  }

  private static boolean mayPass(Run run, long acknowledged) {
    return run.through() <= acknowledged
        || (run.after() <= acknowledged && run.gapThrough() == NO_GAP);
  }
}
