package dev.sorcha.peer.core.health;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers the beginning of each finding, shows it once it has lasted for its time, and hides it
 * under its cause. Only one thread at a time may use a board.
 *
 * <p>A cause hides its consequences at once, even before it is shown itself. Otherwise every outage
 * would begin with the wrong alarm. A consequence that is shown already stays until its cause is.
 */
public final class Board {

  private final Map<FindingCode, Instant> since = new EnumMap<>(FindingCode.class);
  private final Map<FindingCode, Finding> shown = new EnumMap<>(FindingCode.class);

  /**
   * The result of an update.
   *
   * @param raised findings that have just become visible and have no cause
   * @param cleared findings that have just been hidden: gone, or explained by a cause
   */
  public record Look(HealthVerdict verdict, List<Shown> raised, List<Finding> cleared) {
    public Look {
      raised = List.copyOf(raised);
      cleared = List.copyOf(cleared);
    }
  }

  /**
   * Updates the board.
   *
   * @param holding the current findings, each code at most once
   */
  public Look look(List<Finding> holding, Instant now) {
    Map<FindingCode, Finding> current = new EnumMap<>(FindingCode.class);
    holding.forEach(finding -> current.put(finding.code(), finding));
    since.keySet().retainAll(current.keySet());
    current.keySet().forEach(code -> since.putIfAbsent(code, now));
    HealthVerdict verdict = verdict(current, now);
    List<Shown> raised = new ArrayList<>();
    List<Finding> cleared = new ArrayList<>();
    Map<FindingCode, Finding> roots = new EnumMap<>(FindingCode.class);
    for (Shown root : verdict.roots()) {
      roots.put(root.finding().code(), root.finding());
      if (!shown.containsKey(root.finding().code())) {
        raised.add(root);
      }
    }
    shown.forEach((code, finding) -> {
      if (!roots.containsKey(code)) {
        cleared.add(finding);
      }
    });
    shown.clear();
    shown.putAll(roots);
    return new Look(verdict, raised, cleared);
  }

  private HealthVerdict verdict(Map<FindingCode, Finding> current, Instant now) {
    List<Shown> old = new ArrayList<>();
    current.forEach((code, finding) -> {
      if (isVisible(code, now)) {
        Optional<FindingCode> cause =
            root(code, current).filter(one -> isVisible(one, now) || !shown.containsKey(code));
        old.add(new Shown(finding, code.severity(), since.getOrDefault(code, now), cause));
      }
    });
    List<Shown> all = old.stream().map(one -> weighed(one, old)).toList();
    Optional<Finding> coming =
        current.values().stream()
            .filter(finding -> finding.code().severity() == Severity.CRITICAL)
            .filter(finding ->
                old.stream()
                    .filter(one -> one.under().stream().allMatch(by -> isVisible(by, now)))
                    .noneMatch(one -> one.finding().equals(finding)))
            .findFirst();
    return new HealthVerdict(
        all.stream()
            .sorted(
                Comparator.comparing(Shown::isHidden)
                    .thenComparing(Shown::severity, Comparator.reverseOrder())
                    .thenComparing(Shown::since)
                    .thenComparing(one -> one.finding().code()))
            .toList(),
        coming);
  }

  private boolean isVisible(FindingCode code, Instant now) {
    Duration age = Duration.between(since.getOrDefault(code, now), now);
    return age.compareTo(code.timeToVisible()) >= 0;
  }

  /** The root cause of a finding, or empty if the finding has no current cause. */
  private static Optional<FindingCode> root(FindingCode code, Map<FindingCode, Finding> current) {
    for (FindingCode cause : code.consequenceOf()) {
      if (current.containsKey(cause)) {
        return Optional.of(root(cause, current).orElse(cause));
      }
    }
    return Optional.empty();
  }

  /** Gives a cause the severity of its worst consequence. */
  private static Shown weighed(Shown one, List<Shown> all) {
    Severity worst =
        all.stream()
            .filter(other -> other.under().equals(Optional.of(one.finding().code())))
            .map(Shown::severity)
            .max(Severity::compareTo)
            .filter(severity -> severity.compareTo(one.severity()) > 0)
            .orElse(one.severity());
    return new Shown(one.finding(), worst, one.since(), one.under());
  }
}
