package dev.sorcha.peer.node.lifetime;

import com.google.errorprone.annotations.FormatMethod;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The history of a run for its reader: what was done to the nodes, and which promises broke. */
final class Transcript {
  final Excuses excuses = new Excuses();

  private final Set<Leniency> tolerated = EnumSet.noneOf(Leniency.class);
  private final Simulation simulation;
  private final List<String> lines = new ArrayList<>();
  private final Map<Promise, String> broken = new EnumMap<>(Promise.class);
  private final Set<Situation> reached = EnumSet.noneOf(Situation.class);
  private Rates rates = Rates.NONE;

  Transcript(Simulation simulation) {
    this.simulation = simulation;
  }

  @FormatMethod
  void note(String format, Object... values) {
    lines.add(stamped(format, values));
  }

  /** Records a broken promise. Only its first violation is kept, because the others follow. */
  @FormatMethod
  void violated(Promise promise, String format, Object... values) {
    if (broken.putIfAbsent(promise, stamped(format, values).strip()) == null) {
      note("BROKEN %s: %s", promise, format.formatted(values));
    }
  }

  void tolerate(Leniency... leniencies) {
    tolerated.addAll(List.of(leniencies));
  }

  boolean tolerates(Leniency leniency) {
    return tolerated.contains(leniency);
  }

  /** Records a warning that has no cause. */
  @FormatMethod
  void warnedNeedlessly(String format, Object... values) {
    count(new Rates(0, 1, 0));
    violatedUnless(Leniency.NEEDLESS_WARNINGS, Promise.GAPS_HAVE_A_CAUSE, format, values);
  }

  @FormatMethod
  void violatedUnless(Leniency leniency, Promise promise, String format, Object... values) {
    if (tolerates(leniency)) {
      note("tolerated: %s", format.formatted(values));
    } else {
      violated(promise, format, values);
    }
  }

  void count(Rates more) {
    rates = rates.plus(more);
  }

  Rates rates() {
    return rates;
  }

  @FormatMethod
  private String stamped(String format, Object... values) {
    return String.format(Locale.ROOT, "%8.3f s  ", simulation.nanos() / 1e9)
        + format.formatted(values);
  }

  void reached(Situation situation) {
    reached.add(situation);
  }

  void reachedIf(boolean condition, Situation situation) {
    if (condition) {
      reached(situation);
    }
  }

  boolean hasReached(Situation situation) {
    return reached.contains(situation);
  }

  Map<Promise, String> broken() {
    return broken;
  }

  @Override
  public String toString() {
    return String.join("\n", lines);
  }
}
