package dev.sorcha.peer.core.summary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When the lag of an absent member is worth a new edition of its neighbour's summary. */
final class EditionsTest {

  private static NodeSummary summary(NodeSummary.Lag... lags) {
    return new NodeSummary(
        "hub",
        "1.0",
        false,
        false,
        Instant.EPOCH,
        "healthy",
        List.of(),
        List.of(),
        new NodeSummary.Figures(0, 0, 1, 2, 0, 0),
        List.of(lags));
  }

  private static NodeSummary withLag(long transactions) {
    return summary(new NodeSummary.Lag(7, transactions));
  }

  private static boolean isDue(NodeSummary last, int ageSeconds, NodeSummary now) {
    SharedSummary shared = new SharedSummary(new PeerId("a".repeat(64)), 1, last, List.of(), false);
    return Editions.isDue(shared, Duration.ofSeconds(ageSeconds), now, List.of(), 3);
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
}
