package dev.sorcha.peer.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The findings of a node whose wall clock is or was far ahead. */
final class ClockAheadTest {
  private static final Duration STEP = Duration.ofDays(400);

  private final World world = new World();

  private List<String> causesOf(FindingCode code) {
    return Rules.findings(world.facts()).stream()
        .filter(finding -> finding.code() == code)
        .map(Finding::cause)
        .toList();
  }

  @Test
  void entryOfAnEarlierRunIsNoLongerStuckOnceTheClockIsCorrected() {
    world.waiting = 1;
    world.oldest = Optional.of(World.START.minus(STEP));
    assertThat(causesOf(FindingCode.QUEUE_STUCK)).hasSize(1);

    world.clockStep = STEP.negated();
    assertThat(causesOf(FindingCode.QUEUE_STUCK)).isEmpty();
  }

  @Test
  void nodeWithoutLinksBlamesItsClockForAnExpiredCertificateOnlyAfterAJump() {
    world.peers.clear();
    world.refusedForDates =
        List.of(
            new NodeEvent.Excluded(
                new PeerId("a".repeat(64)), false, Exclusion.EXPIRED, "it ended on 1 June"));
    assertThat(causesOf(FindingCode.CLOCK_WRONG)).isEmpty();

    world.clockStep = STEP;
    assertThat(causesOf(FindingCode.CLOCK_WRONG))
        .singleElement()
        .asString()
        .endsWith("has expired (it ended on 1 June)");
  }
}
