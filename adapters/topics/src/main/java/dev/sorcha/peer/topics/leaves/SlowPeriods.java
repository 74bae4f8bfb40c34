package dev.sorcha.peer.topics.leaves;

import dev.sorcha.peer.topics.index.LeafRows;
import java.util.List;

/**
 * The periods in which this node's wall clock was behind, as later steps or starts have shown. The
 * index keeps the dates of those periods, so its readers must correct them. All times are Unix
 * milliseconds.
 */
public record SlowPeriods(List<Period> all) {

  static final SlowPeriods NONE = new SlowPeriods(List.of());

  /**
   * The time from a start or a step of the clock to the next one.
   *
   * @param from its beginning by the slow clock
   * @param until its end by that clock
   * @param lag how far the clock was behind at least
   * @param endedBy the latest time at which it can have ended
   */
  public record Period(long from, long until, long lag, long endedBy) {}

  public SlowPeriods {
    all = List.copyOf(all);
  }

  /** A right date that falls into a slow period becomes too young, which hides nothing. */
  long correct(long date) {
    long corrected = date;
    for (Period period : all) {
      if (period.from() <= date && date <= period.until()) {
        corrected = Math.max(corrected, date + period.lag());
      }
    }
    return corrected;
  }

  /**
   * When an item arrived. What is pruned counts as young as it can be, because nothing else would
   * show its loss. Its row has only the latest date, and so may stand for all of a slow period.
   */
  long timeOf(LeafRows.Item item) {
    long date = item.time();
    if (item instanceof LeafRows.Stored) {
      return correct(date);
    }
    return all.stream()
        .filter(it -> it.from() <= date)
        .mapToLong(Period::endedBy)
        .reduce(date, Math::max);
  }

  /** No item with an earlier date than this counts as arriving at a time or later. */
  long earliestDateFrom(long time) {
    return all.stream()
        .filter(it -> it.endedBy() >= time)
        .mapToLong(Period::from)
        .reduce(time, Math::min);
  }
}
