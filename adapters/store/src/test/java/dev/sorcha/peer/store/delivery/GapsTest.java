package dev.sorcha.peer.store.delivery;

import static dev.sorcha.peer.base.facts.Gap.Cause.ABSENT;
import static dev.sorcha.peer.base.facts.Gap.Cause.DAMAGED;
import static dev.sorcha.peer.base.facts.Gap.Cause.LOST;
import static dev.sorcha.peer.base.facts.Gap.Cause.RESTORED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.base.facts.KnownGaps.Step;
import dev.sorcha.peer.store.sequence.RestoredHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The recorded gaps, and the jump after a restore. */
final class GapsTest {

  private long nanos;
  private final Gaps gaps = new Gaps(new DeliveryRange(), () -> nanos, () -> Instant.EPOCH);

  @Test
  void onlySequencesBetweenTwoRowsAreMissing() {
    gaps.add(4, 9, DAMAGED);

    assertThat(gaps.known().blocking(3, 4)).isEmpty();
    assertThat(gaps.known().blocking(4, 7)).contains(new Gap(4, 6, DAMAGED));
    assertThat(gaps.known().blocking(7, 8)).isEmpty();
    assertThat(gaps.known().blocking(8, 1_000)).contains(new Gap(8, 9, DAMAGED));
    assertThat(gaps.known().blocking(9, 1_000)).isEmpty();
  }

  @Test
  void absenceIsNoticedWithTheNextRowAndBlocksNobody() {
    gaps.add(5, 5, ABSENT);

    assertThat(gaps.known().notice(4, 5)).isEmpty();
    assertThat(gaps.known().notice(5, 6)).contains(new Gap(5, 5, ABSENT));
    assertThat(gaps.known().notice(6, 7)).isEmpty();
    assertThat(gaps.known().blocking(5, 6)).isEmpty();
  }

  @Test
  void repairSplitsADamagedRangeAndLeavesOtherCauses() {
    gaps.add(0, 5, DAMAGED);
    gaps.add(5, 9, DAMAGED);
    gaps.add(3, 4, LOST);
    gaps.remove(2, 6);

    assertThat(gaps.known().all())
        .extracting(KnownGaps.Entry::gap)
        .containsExactly(new Gap(0, 2, DAMAGED), new Gap(3, 4, LOST), new Gap(6, 9, DAMAGED));
    assertThat(gaps.known().repairs()).isEqualTo(1);
  }

  @Test
  void waitForARepairEnds() {
    Gap gap = new Gap(4, 5, DAMAGED);
    gaps.add(4, 5, DAMAGED, Duration.ofSeconds(30));
    assertThat(gaps.known().isAwaitingRepair(gap)).isTrue();

    nanos += Duration.ofSeconds(30).toNanos();

    assertThat(gaps.known().isAwaitingRepair(gap)).isFalse();
  }

  @Test
  void readerGetsTheRowsBeforeAGapThenWaitsAndIsThenTold() {
    gaps.add(2, 3, DAMAGED, Duration.ofSeconds(30));
    assertThat(step(gaps.known(), 0, 1, 2, 4)).isEqualTo(new Step(2, Optional.empty(), false));
    assertThat(step(gaps.known(), 2, 4)).isEqualTo(new Step(0, Optional.empty(), true));

    nanos += Duration.ofSeconds(30).toNanos();

    assertThat(step(gaps.known(), 2, 4).gap()).contains(new Gap(2, 3, DAMAGED));
    assertThat(step(gaps.known(), 2).gap()).contains(new Gap(2, 3, DAMAGED));
    assertThat(step(gaps.known(), 3, 4).readable()).isEqualTo(1);
  }

  @Test
  void readThatMissedARowJustBeforeItsRepairIsRepeated() {
    gaps.add(2, 3, DAMAGED);
    KnownGaps beforeTheRead = gaps.known();
    gaps.remove(2, 3);

    assertThat(step(beforeTheRead, 2, 4).mustWait()).isTrue();
    assertThat(step(gaps.known(), 2, 3, 4).readable()).isEqualTo(2);
  }

  /** A reader resumes at the end of the gap, and would never hear of what lay before it. */
  @Test
  void gapThatStopsAReaderIncludesThePossibleGapBeforeIt() {
    gaps.add(1, 2, RESTORED);
    gaps.add(2, 3, DAMAGED);

    assertThat(step(gaps.known(), 1, 4).gap()).contains(new Gap(1, 3, DAMAGED));
    assertThat(step(gaps.known(), 2, 4).gap()).contains(new Gap(2, 3, DAMAGED));
  }

  /** Judges a read of a log that ends with sequence 4. */
  private Step step(KnownGaps before, long cursor, Integer... rows) {
    return gaps.known().step(before, cursor, List.of(rows), Integer::longValue, 4);
  }

  @Test
  void rangesBeyondTheLimitAreMergedAndNoneIsForgotten() {
    int count = 2 * Gaps.MAX_RANGES;
    for (int i = 0; i < count; i++) {
      gaps.add(10L * i, 10L * i + 1, DAMAGED);
    }

    assertThat(gaps.known().all()).hasSize(Gaps.MAX_RANGES);
    for (int i = 0; i < count; i++) {
      assertThat(gaps.known().blocking(10L * i, 10L * i + 2)).isPresent();
    }
  }

  @Test
  void repairOfManyRangesLeavesTheOtherGapsBetweenThem() {
    gaps.add(12, 15, LOST);
    gaps.add(25, 25, ABSENT);
    for (int i = 0; i < 2 * Gaps.MAX_RANGES; i++) {
      gaps.add(10L * i, 10L * i + 1, DAMAGED);
    }
    gaps.remove(0, Long.MAX_VALUE);

    assertThat(gaps.known().all())
        .extracting(KnownGaps.Entry::gap)
        .containsExactly(new Gap(12, 15, LOST), new Gap(25, 25, ABSENT));
  }

  @Test
  void laterRestoreOfOneBackupBeginsBeyondWhatTheEarlierOneCanHaveAssigned() {
    Instant now = Instant.parse("2030-01-01T00:00:00Z");
    long first = RestoredHistory.after(100, now, new Random(1));
    long second = RestoredHistory.after(100, now.plusSeconds(60), new Random(1));

    assertThat(second - first).isEqualTo(60_000_000);
    assertThat(second).isLessThan(1L << 53);
  }

  @Test
  void restoresWithAWrongClockBeginFarApart() {
    Random random = new Random(1);
    for (Instant wrong : new Instant[] {Instant.EPOCH, Instant.parse("2400-01-01T00:00:00Z")}) {
      long first = RestoredHistory.after(100, wrong, random);
      long second = RestoredHistory.after(100, wrong, random);

      assertThat(Math.min(first, second)).isGreaterThan(RestoredHistory.MIN_JUMP);
      assertThat(Math.abs(first - second)).isGreaterThan(1_000_000_000L);
      assertThat(Math.max(first, second)).isLessThan(1L << 53);
    }
  }
}
