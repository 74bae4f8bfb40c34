package dev.sorcha.peer.base.facts;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The gaps that a store has recorded, at one moment. Pruning is not among them, because one mark
 * describes it.
 *
 * <p>Readers ask about each step from their cursor to the next row. Only the sequences between the
 * two count, so intact and repaired rows inside a recorded range are delivered as usual.
 *
 * @param all the gaps, by their beginning
 * @param repairs how often a gap has shrunk. If this changes during a read of the log, the read may
 *     have left out a row for which no gap remains, and must be repeated
 * @param skipped the sequences that were skipped because the data folder was a copy. Such a range
 *     is a gap only for a cursor inside it
 */
public record KnownGaps(List<Entry> all, long repairs, List<Gap> skipped) {

  /** No gaps. */
  public static final KnownGaps NONE = new KnownGaps(List.of(), 0, List.of());

  /** How often a reader that waits for a repair reads again. */
  public static final Duration REPAIR_POLL = Duration.ofMillis(100);

  /**
   * A recorded gap.
   *
   * @param sinceMillis when the node found it, in Unix milliseconds
   * @param isAwaitingRepair whether readers should still wait for it to close
   */
  public record Entry(Gap gap, long sinceMillis, boolean isAwaitingRepair) {}

  /** Copies the lists. */
  public KnownGaps {
    all = List.copyOf(all);
    skipped = List.copyOf(skipped);
  }

  /**
   * What a reader does with the rows that it has read. At most one component is set.
   *
   * @param readable how many of the first rows to deliver
   * @param gap the gap to report instead
   * @param mustWait whether to read again later, because a repair may close the gap
   */
  public record Step(int readable, Optional<Gap> gap, boolean mustWait) {}

  /**
   * Judges a read of the log by these gaps, which were taken after it.
   *
   * @param before the gaps before the read
   * @param accepted the reader's cursor, or the end of a later gap that it has accepted
   * @param last the newest sequence before the read
   */
  public <T> Step step(
      KnownGaps before, long accepted, List<T> rows, ToLongFunction<T> sequence, long last) {
    boolean isStale = before.repairs != repairs;
    long cursor = accepted;
    // Without rows, the step leads to the end of the log.
    for (int i = 0; i < Math.max(1, rows.size()); i++) {
      long next = rows.isEmpty() ? last + 1 : sequence.applyAsLong(rows.get(i));
      Optional<Gap> gap = blocking(cursor, next);
      if (gap.isPresent() || (isStale && next > cursor + 1)) {
        boolean mustWait = i == 0 && (isStale || isAwaitingRepair(gap.orElseThrow()));
        Optional<Gap> told =
            i > 0 || mustWait ? Optional.empty() : gap.map(it -> withEarlier(accepted, it));
        return new Step(i, told, mustWait);
      }
      cursor = Math.max(cursor, next);
    }
    return new Step(rows.size(), Optional.empty(), false);
  }

  /** A reader resumes at the end of a gap, so that must include any possible gap before it. */
  private Gap withEarlier(long cursor, Gap gap) {
    return notice(cursor, gap.through() + 1).map(gap::span).orElse(gap);
  }

  /** Returns the gap between a cursor and the first sequence from which on nothing was pruned. */
  public Gap before(long cursor, long firstSequence) {
    Gap pruned = new Gap(cursor, firstSequence - 1, Gap.Cause.PRUNED);
    return blocking(cursor, firstSequence)
        .filter(lost -> lost.after() == cursor && lost.through() == pruned.through())
        .orElse(pruned);
  }

  /** Returns the sequences between a cursor and the next row that are known to be missing. */
  public Optional<Gap> blocking(long cursor, long nextSequence) {
    return between(cursor, nextSequence, true);
  }

  /** Returns the gap of any kind that a reader passes on its way to the next row. */
  public Optional<Gap> notice(long cursor, long nextSequence) {
    Optional<Gap> found = between(cursor, nextSequence, false);
    for (Gap range : skipped) {
      if (range.through() < nextSequence && range.restAfter(cursor).isPresent()) {
        Gap rest = range.restAfter(cursor).get();
        found = Optional.of(found.map(rest::span).orElse(rest));
      }
    }
    return found;
  }

  /** The same gaps for a reader that cannot wait for a repair. */
  public KnownGaps withoutWaits() {
    return new KnownGaps(
        all.stream().map(it -> new Entry(it.gap(), it.sinceMillis(), false)).toList(),
        repairs,
        skipped);
  }

  /** The same gaps with these skipped sequences. */
  public KnownGaps withSkipped(List<Gap> ranges) {
    return new KnownGaps(all, repairs, ranges);
  }

  /** Whether a repair may still close a part of this gap. */
  public boolean isAwaitingRepair(Gap gap) {
    return all.stream()
        .anyMatch(it -> it.isAwaitingRepair() && lies(it.gap(), gap.after(), gap.through() + 1));
  }

  private Optional<Gap> between(long cursor, long next, boolean onlyCertain) {
    Optional<Gap> found = Optional.empty();
    for (Entry entry : all) {
      Gap gap = entry.gap();
      if ((gap.cause().isCertain() || !onlyCertain) && lies(gap, cursor, next)) {
        Gap part =
            new Gap(Math.max(cursor, gap.after()), Math.min(next - 1, gap.through()), gap.cause());
        found = Optional.of(found.map(earlier -> earlier.span(part)).orElse(part));
      }
    }
    return found;
  }

  private static boolean lies(Gap gap, long cursor, long next) {
    return gap.after() == gap.through()
        ? cursor <= gap.after() && gap.after() < next
        : Math.max(cursor, gap.after()) < Math.min(next - 1, gap.through());
  }
}
