package dev.sorcha.peer.node.facts;

import java.util.List;
import java.util.Optional;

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
 */
public record KnownGaps(List<Entry> all, long repairs) {

  /** No gaps. */
  public static final KnownGaps NONE = new KnownGaps(List.of(), 0);

  /**
   * A recorded gap.
   *
   * @param sinceMillis when the node found it, in Unix milliseconds
   * @param isAwaitingRepair whether readers should still wait for it to close
   */
  public record Entry(Gap gap, long sinceMillis, boolean isAwaitingRepair) {}

  /** Copies the list. */
  public KnownGaps {
    all = List.copyOf(all);
  }

  /** Returns the sequences between a cursor and the next row that are known to be missing. */
  public Optional<Gap> blocking(long cursor, long nextSequence) {
    return between(cursor, nextSequence, true);
  }

  /** Returns the gap of any kind that a reader passes on its way to the next row. */
  public Optional<Gap> notice(long cursor, long nextSequence) {
    return between(cursor, nextSequence, false);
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
