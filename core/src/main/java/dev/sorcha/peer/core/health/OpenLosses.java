package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The losses that an operator has yet to deal with.
 *
 * @param all oldest first
 */
public record OpenLosses(List<Loss> all) {

  /** A loss outlasts a weekend without an operator. */
  private static final Duration MAX_AGE = Duration.ofDays(7);

  public OpenLosses {
    all = List.copyOf(all);
  }

  public static OpenLosses of(Facts facts) {
    return new OpenLosses(
        recent(facts)
            // Oversized transactions have a finding of their own, with another remedy.
            .filter(it -> !it.isTooLarge())
            .filter(it -> !facts.gaps().dismissed().contains(it.loss()))
            .map(CatchUpState.RecordedLoss::outstanding)
            // Among outsiders, a log that does not reach back far enough is too common to report.
            // So is a possible loss at a leaf, which hears of its hubs' gaps in every topic.
            .filter(loss -> loss.count() > 0 || (facts.membership().isPresent() && !facts.isLeaf()))
            .toList());
  }

  /** The losses of the last week, including those that are no warning. */
  static Stream<CatchUpState.RecordedLoss> recent(Facts facts) {
    return facts.status().catchingUp().losses().stream()
        .filter(it -> it.at().plus(MAX_AGE).isAfter(facts.now()));
  }

  /** A lower bound, because the logs of several neighbours may name the same transactions. */
  public long transactions() {
    Map<PeerId, Long> bySource = new LinkedHashMap<>();
    all.forEach(loss -> bySource.merge(loss.source(), loss.count(), Long::sum));
    return bySource.values().stream().mapToLong(Long::longValue).max().orElse(0);
  }
}
