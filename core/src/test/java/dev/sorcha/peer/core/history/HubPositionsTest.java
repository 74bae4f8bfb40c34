package dev.sorcha.peer.core.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.LeafQuery;
import dev.sorcha.peer.core.boundary.LeafScope;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TopicPatterns;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class HubPositionsTest {
  private static final PeerId OLDER = new PeerId("a".repeat(64));
  private static final PeerId YOUNGER = new PeerId("b".repeat(64));
  private static final Instant STARTED = Instant.parse("2026-03-01T10:00:00Z");
  private static final List<String> BOTH = List.of("all.*", "news");
  private static final Loss DOUBT = new Loss(7, YOUNGER, LogPosition.NONE, 0, 1);

  private final HubPositions positions = new HubPositions(() -> {});
  private List<String> granted = BOTH;
  private boolean isUpToDate = true;

  HubPositionsTest() {
    positions.enable(() -> Optional.of(granted), _ -> Optional.empty(), _ -> isUpToDate);
    query(OLDER);
  }

  @Test
  void cursorWithoutPatternsHoldsForThePresentRights() {
    assertThat(query(OLDER))
        .isEqualTo(new LeafQuery(TopicPatterns.digest(BOTH), List.of(), Optional.empty()));
  }

  @Test
  void marksTravelOnlyFromTheReturnOfAPatternToTheEndOfThatRead() {
    assertThat(positions.onPatterns(OLDER, List.of("news"), at(10))).isFalse();
    assertThat(query(OLDER).marks()).isEmpty();
    read(OLDER, STARTED);

    assertThat(positions.onPatterns(OLDER, BOTH, at(20))).isTrue();
    assertThat(query(OLDER).marks())
        .containsExactly(
            new LeafQuery.Mark("all.*", at(10), false), new LeafQuery.Mark("news", at(20), true));
    read(OLDER, STARTED);
    assertThat(query(OLDER).marks()).isEmpty();
  }

  @Test
  void onlyALaterReadOfAnOlderHubThatIsUpToDateRefutesADoubt() {
    query(YOUNGER);
    var scope = LeafScope.of(BOTH).with(new LeafScope.Doubt(DOUBT.id(), Duration.ZERO));
    positions.onPage(YOUNGER, page(Optional.of(scope)), STARTED);
    read(OLDER, STARTED.minusSeconds(1));
    read(YOUNGER, STARTED.plusSeconds(1));
    isUpToDate = false;
    read(OLDER, STARTED.plusSeconds(1));
    assertThat(positions.refutes(DOUBT)).isFalse();

    isUpToDate = true;
    read(OLDER, STARTED.plusSeconds(2));
    assertThat(positions.refutes(DOUBT)).isTrue();
    assertThat(positions.refutes(new Loss(8, YOUNGER, at(3), 0, 3)))
        .as("a real gap of that hub")
        .isFalse();

    positions.limitTimesTo(OptionalInstant.NONE);
    assertThat(positions.refutes(DOUBT)).as("after the clock was set back").isFalse();
  }

  private LeafQuery query(PeerId hub) {
    return positions.queryFor(hub, HistoryConfig.DEFAULT).orElseThrow();
  }

  private void read(PeerId hub, Instant begunAt) {
    positions.onReadBegun(hub);
    positions.onFinished(hub, begunAt);
  }

  private static PageDetails page(Optional<LeafScope> scope) {
    return new PageDetails(
        1,
        true,
        List.of(),
        Duration.ZERO,
        List.of(),
        List.of(),
        Optional.empty(),
        scope,
        false,
        Optional.empty());
  }

  private static LogPosition at(long position) {
    return new LogPosition(1, position);
  }
}
