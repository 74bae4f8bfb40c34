package dev.sorcha.peer.node.topics.leaves;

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
   * @param lag how far the clock was behind
   */
  public record Period(long from, long until, long lag) {}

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

  /** The earliest date that is corrected to a time or to a later one. */
  long earliestDateFrom(long time) {
    return all.stream()
        .filter(it -> it.until() + it.lag() >= time)
        .mapToLong(it -> Math.max(it.from(), time - it.lag()))
        .reduce(time, Math::min);
  }
}
