package dev.sorcha.peer.telemetry.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.health.HealthVerdict;
import dev.sorcha.peer.core.health.OpenLosses;
import dev.sorcha.peer.core.model.PeerId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class HealthGaugesTest {

  private static final PeerId HUB = new PeerId("1".repeat(64));
  private static final PeerId DEPOT = new PeerId("2".repeat(64));

  private final HealthPage page = new HealthPage();

  @Test
  void healthyNodeHasOneSeriesAtZeroForEachCode() {
    assertThat(page.samples())
        .contains("retention_remaining_ratio 1.0", "member_max_lag_transactions 0.0")
        .filteredOn(line -> line.startsWith("health_finding{"))
        .hasSize(FindingCode.values().length)
        .allMatch(line -> line.endsWith(" 0.0"));
  }

  @Test
  void causeHasTheSeverityOfItsConsequenceUntilThatEnds() {
    String cause = "health_finding{code=\"bootstrap.failing\",severity=\"%s\",under=\"\"} %s";
    String consequence =
        "health_finding{code=\"net.offline\",severity=\"critical\",under=\"bootstrap.failing\"} ";

    assertThat(page.with(FindingCode.BOOTSTRAP_FAILING, FindingCode.NET_OFFLINE))
        .contains(cause.formatted("critical", "1.0"), cause.formatted("warning", "0.0"))
        .contains(consequence + "1.0", "health_findings{severity=\"critical\"} 1.0");
    assertThat(page.with(FindingCode.BOOTSTRAP_FAILING, FindingCode.CLOCK_SKEW))
        .contains(cause.formatted("critical", "0.0"), cause.formatted("warning", "1.0"))
        .contains(consequence + "0.0", "health_findings{severity=\"critical\"} 0.0")
        .contains("health_findings{severity=\"warning\"} 2.0");
  }

  @Test
  void showsTheWorstMemberAndCountsWhatTwoLogsNameOnce() {
    page.gauges.update(
        new HealthVerdict(List.of()),
        new OpenLosses(List.of(loss(HUB, 5), loss(HUB, 2), loss(DEPOT, 6))),
        List.of(
            new Facts.Unread(HUB, 10, 0.25, false, Optional.empty()),
            new Facts.Unread(DEPOT, 30, 0.75, false, Optional.empty())));

    assertThat(page.samples())
        .contains(
            "history_lost_transactions 7.0",
            "member_max_lag_transactions 30.0",
            "retention_remaining_ratio 0.25");
  }

  private static Loss loss(PeerId source, long count) {
    return new Loss(count, source, new LogPosition(1, 100), count, 1);
  }

  @Test
  void leavesHaveGaugesOfTheirOwnAndShareTheRetention() {
    page.gauges.updateLeaves(200, 3);
    page.gauges.update(
        new HealthVerdict(List.of()),
        new OpenLosses(List.of()),
        List.of(
            new Facts.Unread(HUB, 10, 0.25, false, Optional.empty()),
            new Facts.Unread(DEPOT, 30, 0.75, true, Optional.empty())));

    assertThat(page.samples())
        .contains(
            "leaves_admitted 200.0",
            "leaves_linked 3.0",
            "leaf_max_lag_messages 30.0",
            "member_max_lag_transactions 10.0",
            "retention_remaining_ratio 0.25");
  }
}
