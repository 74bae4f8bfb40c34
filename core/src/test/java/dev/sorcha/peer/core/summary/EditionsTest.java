package dev.sorcha.peer.core.summary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When a changed figure is worth a new edition of a summary. */
final class EditionsTest {

  private boolean isMetered;

  private static NodeSummary summary(NodeSummary.Lag... lags) {
    return summary(0, 0, lags);
  }

  private static NodeSummary summary(long outbox, long bytes, NodeSummary.Lag... lags) {
    var traffic = new NodeSummary.Traffic(60, bytes, bytes, 0, 0);
    return new NodeSummary(
        "hub",
        "1.0",
        false,
        false,
        Instant.EPOCH,
        "healthy",
        List.of(),
        List.of(),
        new NodeSummary.Figures(outbox, 0, 1, 2, 0, 0, Optional.of(traffic)),
        List.of(lags),
        0,
        Optional.empty());
  }

  private static NodeSummary withLag(long transactions) {
    return summary(new NodeSummary.Lag(7, transactions));
  }

  private boolean isDue(NodeSummary last, int ageSeconds, NodeSummary now) {
    SharedSummary shared = new SharedSummary(new PeerId("a".repeat(64)), 1, last, List.of(), false);
    return Editions.isDue(shared, Duration.ofSeconds(ageSeconds), now, List.of(), 3, isMetered);
  }

  @Test
  void lagThatGrewByMoreThanATenthIsSharedAtThePaceOfOtherFigures() {
    assertThat(isDue(withLag(100), 4, withLag(111))).isFalse();
    assertThat(isDue(withLag(100), 5, withLag(111))).isTrue();
  }

  @Test
  void firstLagOfAMemberIsShared() {
    assertThat(isDue(summary(), 5, withLag(1))).isTrue();
  }

  @Test
  void smallerGrowthWaitsForTheRefresh() {
    assertThat(isDue(withLag(100), 299, withLag(110))).isFalse();
    assertThat(isDue(withLag(100), 300, withLag(110))).isTrue();
  }

  @Test
  void trafficAloneCausesNoEdition() {
    assertThat(isDue(summary(0, 0), 299, summary(0, 5_000_000))).isFalse();
  }

  @Test
  void meteredNodeReportsItsOutboxTwiceAMinute() {
    assertThat(isDue(summary(0, 0), 5, summary(50, 0))).isTrue();

    isMetered = true;
    assertThat(isDue(summary(0, 0), 29, summary(50, 0))).isFalse();
    assertThat(isDue(summary(0, 0), 30, summary(50, 0))).isTrue();
  }

  @Test
  void newVersionOfATableIsSharedAtThePaceOfABacklog() {
    NodeSummary before = withTable(1);
    assertThat(isDue(before, 299, withTable(1))).isFalse();
    assertThat(isDue(before, 5, withTable(2))).isTrue();

    isMetered = true;
    assertThat(isDue(before, 29, withTable(2))).isFalse();
    assertThat(isDue(before, 30, withTable(2))).isTrue();
  }

  private static NodeSummary withTable(long version) {
    return summary()
        .with(
            new NodeSummary.Tables(List.of(new NodeSummary.TableVersion(7, version, true)), true));
  }
}
