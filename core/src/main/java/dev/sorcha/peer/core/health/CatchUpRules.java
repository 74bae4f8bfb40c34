package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Findings about what this node lacks, and about what members have yet to read from it. */
final class CatchUpRules {

  /** At this share of the retention, a member can stay away for about as long again. */
  private static final double WARNING_SHARE = 0.5;

  /** A loss outlasts a weekend without an operator. */
  private static final Duration LOSS_REPORTED = Duration.ofDays(7);

  /** A shorter read has no rate yet, and ends before anybody looks. */
  private static final Duration MIN_READ_TIME = Duration.ofSeconds(2);

  private CatchUpRules() {}

  static List<Finding> of(Facts facts) {
    return Stream.of(progress(facts), nearLimit(facts), lost(facts))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<Finding> progress(Facts facts) {
    return facts
        .status()
        .catchingUp()
        .backlog()
        .filter(read -> read.elapsed().compareTo(MIN_READ_TIME) >= 0)
        .map(read ->
            new Finding(
                FindingCode.CATCHING_UP,
                "read %d of %d transactions from %s%s"
                    .formatted(
                        read.done(),
                        read.done() + read.remaining(),
                        facts.names().label(read.from()),
                        read.timeLeft()
                            .map(time -> "; about " + Text.span(time) + " left")
                            .orElse(""))));
  }

  private static Optional<Finding> nearLimit(Facts facts) {
    List<Facts.Unread> endangered =
        facts.unread().stream().filter(it -> it.retentionShare() >= WARNING_SHARE).toList();
    return endangered.stream()
        .max(Comparator.comparingDouble(Facts.Unread::retentionShare))
        .map(worst ->
            new Finding(
                FindingCode.RETENTION_FILLING,
                "%s lacks up to %s, %s%s"
                    .formatted(
                        facts.names().label(worst.member()),
                        Text.count(worst.transactions(), "transaction"),
                        worst.retentionShare() > 1
                            ? "more than this node can keep"
                            : Math.round(100 * worst.retentionShare())
                                + " % of what this node can keep",
                        endangered.size() == 1
                            ? ""
                            : "; " + endangered.size() + " members are at risk"),
                FindingCode.RETENTION_FILLING
                    .remedy()
                    .replace(
                        "NAME",
                        facts
                            .membership()
                            .flatMap(known -> known.argument(worst.member()))
                            .orElse("NAME"))));
  }

  /** Among strangers, a log that does not reach back far enough is too common for a warning. */
  private static Optional<Finding> lost(Facts facts) {
    List<CatchUpState.RecordedLoss> recent =
        facts.status().catchingUp().losses().stream()
            // Oversized transactions have a finding of their own, with another remedy.
            .filter(it -> !it.isTooLarge())
            .filter(it -> it.at().plus(LOSS_REPORTED).isAfter(facts.now()))
            .filter(it -> it.loss().count() > 0 || facts.membership().isPresent())
            .toList();
    if (recent.isEmpty()) {
      return Optional.empty();
    }
    // The logs of several neighbours name the same transactions.
    Map<PeerId, Long> bySource = new LinkedHashMap<>();
    recent.forEach(it -> bySource.merge(it.loss().source(), it.loss().count(), Long::sum));
    long certain = Collections.max(bySource.values());
    String source = facts.names().label(recent.getLast().loss().source());
    return Optional.of(
        new Finding(
            FindingCode.HISTORY_LOST,
            certain > 0
                ? "this node has missed at least %s, which no peer still has"
                    .formatted(Text.count(certain, "transaction"))
                : "the log of %s no longer shows everything that this node may have missed"
                    .formatted(source)));
  }
}
