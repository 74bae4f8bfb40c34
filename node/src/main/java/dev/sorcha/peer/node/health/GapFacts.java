package dev.sorcha.peer.node.health;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.health.Facts;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Selects the gaps that the operator should hear of. Readers are told of them for good. */
final class GapFacts {

  /** How long a gap remains a finding after the node has found it. */
  private static final Duration FINDING_TIME = Duration.ofDays(1);

  private GapFacts() {}

  static Facts.Gaps of(
      KnownGaps gaps,
      List<Loss> losses,
      DismissedLosses dismissed,
      String cursorProblem,
      Instant now) {
    List<Gap> recent =
        gaps.all().stream()
            .filter(it -> !it.isAwaitingRepair() && !dismissed.contains(it))
            .filter(it -> it.sinceMillis() > now.minus(FINDING_TIME).toEpochMilli())
            .map(KnownGaps.Entry::gap)
            .toList();
    return new Facts.Gaps(
        describe(recent, true),
        describe(recent, false),
        cursorProblem,
        losses.stream().filter(dismissed::contains).toList(),
        dismissed.acceptsIncompleteHistory());
  }

  /** Dismisses the certain or the possible gaps. One that awaits a repair was not reported yet. */
  static void dismiss(KnownGaps gaps, boolean certain, DismissedLosses dismissed)
      throws IOException {
    dismissed.setGaps(
        gaps.all().stream()
            .filter(it ->
                dismissed.contains(it)
                    || (it.gap().cause().isCertain() == certain && !it.isAwaitingRepair()))
            .toList());
  }

  private static List<String> describe(List<Gap> gaps, boolean certain) {
    return gaps.stream()
        .filter(it -> it.cause().isCertain() == certain)
        .map(Gap::describe)
        .toList();
  }
}
