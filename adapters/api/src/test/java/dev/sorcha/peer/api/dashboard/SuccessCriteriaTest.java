package dev.sorcha.peer.api.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.ApiSamples;
import dev.sorcha.peer.api.dashboard.NodeSampler.PollCounts;
import dev.sorcha.peer.api.dashboard.SuccessCriteria.Times;
import dev.sorcha.peer.api.model.dashboard.ScoreboardJson;
import dev.sorcha.peer.base.facts.Measured;
import dev.sorcha.peer.base.facts.SubmissionStats;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.model.NetworkState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the verdicts on the success criteria. */
final class SuccessCriteriaTest {
  private static final SubmissionStats NO_SUBMISSIONS =
      new SubmissionStats(0, 0, 0, 0, Optional.empty(), 0, 0, 0);

  private static final NodeStatus STATUS =
      ApiSamples.status(List.of(ApiSamples.linked()), List.of());
  private static final Measured GOOD =
      new Measured(0.4, 1_000, 0.04, 0.2, 3_000, 200_000, 120L << 20, NO_SUBMISSIONS);
  private static final Measured NONE = new Measured(0, 0, 0, 0, 0, 0, 1, NO_SUBMISSIONS);
  private static final PollCounts NO_POLLS = new PollCounts(0, 0, -1, false);
  private static final Times STARTING = new Times(Duration.ofSeconds(1), Duration.ZERO);

  @Test
  void goodNodeMeetsEveryCriterionThatItCanMeasure() {
    assertThat(verdicts(GOOD, new PollCounts(1_000, 1_000, 20_000, false)))
        .containsExactly("pass", "pass", "pass", "pass", "pass", "pass", "unknown");
  }

  @Test
  void everyCriterionCanBeMissed() {
    Measured bad = new Measured(11, 1_000, 0.5, 61, 10, 100_000, 500L << 20, NO_SUBMISSIONS);
    assertThat(verdicts(bad, new PollCounts(1_000, 990, 121_000, false))).containsOnly("fail");
  }

  @Test
  void criterionWithoutMeasurementIsUnknown() {
    assertThat(verdicts(NONE, NO_POLLS))
        .containsExactly("unknown", "unknown", "unknown", "unknown", "unknown", "pass", "unknown");
  }

  /** A missing measurement must not count as a latency of zero. */
  @Test
  void quietPeriodIsNoPass() {
    Measured quiet = new Measured(0.4, 1_000, 0, 0, 3_000, 200_000, 120L << 20, NO_SUBMISSIONS);

    assertThat(SuccessCriteria.of(quiet, STATUS, NO_POLLS, STARTING).criteria())
        .filteredOn(row -> List.of("SC-003", "SC-004").contains(row.code()))
        .extracting(ScoreboardJson.Row::measured)
        .containsOnly("no measurements in the last ten minutes");
  }

  @Test
  void targetsForANetworkDoNotApplyToAStandaloneNode() {
    assertThat(
            SuccessCriteria.of(
                    NONE,
                    status(NetworkState.STANDALONE, 0),
                    new PollCounts(1, 1, -1, true),
                    STARTING)
                .criteria())
        .filteredOn(row -> !row.applicable())
        .extracting(ScoreboardJson.Row::code)
        .containsExactly("SC-001", "SC-002", "SC-003", "SC-004");
  }

  @Test
  void networkThatGrowsLaterDoesNotMissTheTargetOfFiftyPeers() {
    ScoreboardJson.Row row =
        SuccessCriteria.of(GOOD, STATUS, new PollCounts(9, 9, 900_000, true), STARTING)
            .criteria()
            .get(1);

    assertThat(row.applicable()).isFalse();
    assertThat(row.verdict()).isEqualTo("unknown");
  }

  @Test
  void whatNeverArrivesMissesItsTarget() {
    Times late = new Times(Duration.ofMinutes(3), Duration.ofMinutes(2));

    assertThat(SuccessCriteria.of(NONE, status(NetworkState.OFFLINE, 1), NO_POLLS, late).criteria())
        .filteredOn(row -> row.verdict().equals("fail"))
        .extracting(ScoreboardJson.Row::measured)
        .containsExactly("no answer", "a submission has waited for 2 min");
  }

  @Test
  void connectedBootstrapNodeThatWasNotDialledMissesNoTarget() {
    NodeStatus linked = status(NetworkState.ONLINE, 1, ApiSamples.linked());
    Times late = new Times(Duration.ofMinutes(3), Duration.ZERO);

    assertThat(SuccessCriteria.of(NONE, linked, NO_POLLS, late).criteria().getFirst().measured())
        .isEqualTo("connected, but not timed");
  }

  private static NodeStatus status(
      NetworkState state, int bootstraps, NodeStatus.PeerView... peers) {
    NodeStatus.Network network =
        new NodeStatus.Network(
            0,
            0,
            0,
            List.of(),
            Optional.empty(),
            bootstraps,
            List.of(),
            List.of(),
            Optional.empty(),
            0);
    return new NodeStatus(
        ApiSamples.SELF,
        state,
        "",
        ApiSamples.QUEUE,
        0,
        0,
        network,
        STATUS.discovery(),
        List.of(peers));
  }

  private static List<String> verdicts(Measured measured, PollCounts polls) {
    return SuccessCriteria.of(measured, STATUS, polls, STARTING).criteria().stream()
        .map(ScoreboardJson.Row::verdict)
        .toList();
  }
}
