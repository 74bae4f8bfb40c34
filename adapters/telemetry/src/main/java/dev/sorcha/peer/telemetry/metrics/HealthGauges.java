package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.health.HealthVerdict;
import dev.sorcha.peer.core.health.OpenLosses;
import dev.sorcha.peer.core.health.Severity;
import dev.sorcha.peer.core.health.Shown;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Gauges of the latest health check, from which the alerts learn of findings.
 *
 * <p>Each code has a series from the start. A finding gets another when it is hidden under a cause,
 * or takes the severity of a consequence. A series returns to 0 and is never removed, because a
 * collector would keep the last value of a pushed one for minutes.
 */
final class HealthGauges {

  private final MeterRegistry registry;
  private final Set<Series> registered = new HashSet<>();
  private volatile List<Series> current = List.of();
  private volatile OpenLosses losses = new OpenLosses(List.of());
  private volatile List<Facts.Unread> unread = List.of();
  private volatile int admittedLeaves;
  private volatile int linkedLeaves;

  /**
   * The labels of a finding.
   *
   * @param under the code of its cause; empty if it has none
   */
  private record Series(FindingCode code, Severity severity, String under) {
    static Series of(Shown shown) {
      return new Series(
          shown.finding().code(),
          shown.severity(),
          shown.under().map(FindingCode::word).orElse(""));
    }
  }

  HealthGauges(MeterRegistry registry) {
    this.registry = registry;
    for (FindingCode code : FindingCode.values()) {
      register(new Series(code, code.severity(), ""));
    }
    for (Severity severity : Severity.values()) {
      Gauge.builder("health.findings", () -> countRoots(severity))
          .tag("severity", severity.word())
          .description("Current findings, without consequences of others")
          .register(registry);
    }
    Gauge.builder("history.lost.transactions", () -> losses.transactions())
        .description("Lower bound for the transactions that history.lost reports")
        .register(registry);
    Gauge.builder("member.max.lag.transactions", () -> maxLag(/* ofLeaves= */ false))
        .description("Most transactions in this node's log that one member has not read")
        .register(registry);
    Gauge.builder("leaf.max.lag.messages", () -> maxLag(/* ofLeaves= */ true))
        .description("Most messages in its topics that one leaf has not read from this node")
        .register(registry);
    Gauge.builder("leaves.admitted", () -> admittedLeaves)
        .description("Members of the network that are leaves")
        .register(registry);
    Gauge.builder("leaves.linked", () -> linkedLeaves)
        .description("Leaves with a link to this node, which do not count as peers")
        .register(registry);
    Gauge.builder("retention.remaining.ratio", this::remainingRetention)
        .description(
            "Share of the retention left before this node prunes what a member has not read")
        .register(registry);
  }

  synchronized void update(HealthVerdict verdict, OpenLosses open, List<Facts.Unread> members) {
    current = verdict.findings().stream().map(Series::of).toList();
    current.forEach(this::register);
    losses = open;
    unread = members;
  }

  void updateLeaves(int admitted, int linked) {
    admittedLeaves = admitted;
    linkedLeaves = linked;
  }

  private void register(Series series) {
    if (registered.add(series)) {
      Gauge.builder("health.finding", () -> current.contains(series) ? 1 : 0)
          .tag("code", series.code().word())
          .tag("severity", series.severity().word())
          .tag("under", series.under())
          .description("1 while the node has this finding; under: the finding that explains it")
          .register(registry);
    }
  }

  private long countRoots(Severity severity) {
    return current.stream().filter(it -> it.under().isEmpty() && it.severity() == severity).count();
  }

  private long maxLag(boolean ofLeaves) {
    return unread.stream()
        .filter(it -> it.isLeaf() == ofLeaves)
        .mapToLong(Facts.Unread::transactions)
        .max()
        .orElse(0);
  }

  private double remainingRetention() {
    double used = unread.stream().mapToDouble(Facts.Unread::retentionShare).max().orElse(0);
    return Math.max(0, 1 - used);
  }
}
