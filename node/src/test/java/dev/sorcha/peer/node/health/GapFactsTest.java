package dev.sorcha.peer.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.model.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GapFactsTest {

  @TempDir private Path folder;

  /** Reads the dismissals from the disk, as after a restart. */
  private Facts.Gaps facts(KnownGaps gaps, Instant now, Loss... losses) {
    return GapFacts.of(gaps, List.of(losses), new DismissedLosses(folder), "", now);
  }

  private static Loss loss(long id, long count) {
    return new Loss(id, new PeerId("1".repeat(64)), new LogPosition(1, 100), count, 1);
  }

  private static KnownGaps damaged(long through, long sinceMillis, boolean isAwaitingRepair) {
    Gap gap = new Gap(1, through, Gap.Cause.DAMAGED);
    return new KnownGaps(
        List.of(new KnownGaps.Entry(gap, sinceMillis, isAwaitingRepair)), 0, List.of());
  }

  @Test
  void dismissalCoversNeitherAnotherLossNorALargerOne() throws IOException {
    new DismissedLosses(folder).setLosses(List.of(loss(1, 5)));
    new DismissedLosses(folder).setGaps(List.of());

    assertThat(facts(KnownGaps.NONE, Instant.EPOCH, loss(1, 5), loss(1, 6), loss(2, 5)).dismissed())
        .containsExactly(loss(1, 5));
  }

  @Test
  void dismissedGapReturnsWhenItGrowsButNotWhenItShrinks() throws IOException {
    GapFacts.dismiss(damaged(5, 0, false), true, new DismissedLosses(folder));
    new DismissedLosses(folder).setLosses(List.of());

    assertThat(facts(damaged(3, 0, false), Instant.EPOCH).certain()).isEmpty();
    assertThat(facts(damaged(9, 1, false), Instant.EPOCH).certain()).hasSize(1);
  }

  @Test
  void gapThatAwaitsItsRepairIsNotDismissed() throws IOException {
    GapFacts.dismiss(damaged(5, 0, true), true, new DismissedLosses(folder));

    assertThat(facts(damaged(5, 0, false), Instant.EPOCH).certain()).hasSize(1);
  }

  @Test
  void possibleAndCertainGapsAreDismissedSeparately() throws IOException {
    var absent = new KnownGaps.Entry(new Gap(9, 9, Gap.Cause.ABSENT), 0, false);
    KnownGaps gaps =
        new KnownGaps(List.of(damaged(5, 0, false).all().getFirst(), absent), 0, List.of());
    assertThat(FindingCode.dismissible()).contains(FindingCode.DELIVERY_UNCERTAIN);

    GapFacts.dismiss(gaps, false, new DismissedLosses(folder));
    assertThat(facts(gaps, Instant.EPOCH).possible()).isEmpty();
    assertThat(facts(gaps, Instant.EPOCH).certain()).hasSize(1);

    GapFacts.dismiss(gaps, true, new DismissedLosses(folder));
    assertThat(facts(gaps, Instant.EPOCH))
        .isEqualTo(new Facts.Gaps(List.of(), List.of(), "", List.of()));
  }

  @Test
  void damagedFileDismissesNothing() throws IOException {
    Files.write(folder.resolve(DismissedLosses.NAME), new byte[] {0, -1, '\n', -2});

    assertThat(facts(KnownGaps.NONE, Instant.EPOCH, loss(1, 5)).dismissed()).isEmpty();
  }

  @Test
  void gapIsAFindingFromTheEndOfTheWaitForARepairUntilTheNextDay() {
    KnownGaps gaps =
        new KnownGaps(
            List.of(
                new KnownGaps.Entry(new Gap(1, 2, Gap.Cause.DAMAGED), 0, false),
                new KnownGaps.Entry(new Gap(4, 5, Gap.Cause.DAMAGED), 0, true),
                new KnownGaps.Entry(new Gap(9, 9, Gap.Cause.ABSENT), 0, false)),
            0,
            List.of());

    Facts.Gaps today = facts(gaps, Instant.EPOCH.plus(Duration.ofHours(23)));
    assertThat(today.certain()).singleElement().asString().startsWith("sequence 2 is missing");
    assertThat(today.possible()).singleElement().asString().endsWith("a gap in a peer's history");
    assertThat(facts(gaps, Instant.EPOCH.plus(Duration.ofHours(25))))
        .isEqualTo(new Facts.Gaps(List.of(), List.of(), "", List.of()));
  }
}
