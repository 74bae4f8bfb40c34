package dev.sorcha.peer.core.history.serving;

import static dev.sorcha.peer.core.Samples.START;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.ListedLog;
import dev.sorcha.peer.core.Samples;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.boundary.PageDetails;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class LogListingTest {
  @Test
  void recordsFromBeforeADowntimeAreNotDatedAfterIt() {
    var bodies = IntStream.range(0, 10).mapToObj(i -> Samples.tx("body " + i)).toList();
    var restart = new LogView.Start(4, Duration.ofHours(10));
    var log = new ListedLog(bodies, START, Set.of(), List.of(restart));
    Instant now = START.plus(Duration.ofHours(24));
    var listing = new LogListing(log, now);
    LogQuery query = Samples.query(log.run(), Duration.ZERO).withSentAt(now);

    HistoryPage before = listing.page(new Frame.History.Ask(0, query));
    HistoryPage after = listing.page(new Frame.History.Ask(before.next(), query));

    assertThat(before.details().oldAge()).hasHours(24);
    assertThat(before.entries()).hasSize(4);
    assertThat(after.details().oldAge()).hasHours(14);
    assertThat(after.entries()).hasSize(6);
  }

  @Test
  void omissionSaysWhereItEndsWithinItsPage() {
    var bodies = IntStream.range(0, 10).mapToObj(i -> Samples.tx("body " + i)).toList();
    var log = new ListedLog(bodies, START, Set.of(5L, 6L, 7L, 8L, 9L, 10L));
    Instant now = START.plusSeconds(600);
    LogQuery query =
        Samples.query(log.run(), Duration.ZERO)
            .withSentAt(now)
            .withIsCursorRecent(false)
            .withMaxAge(Optional.of(Duration.ofSeconds(1)));

    HistoryPage page = new LogListing(log, now).page(new Frame.History.Ask(1, query));

    assertThat(page.next()).isEqualTo(10);
    assertThat(page.details().omitted())
        .containsExactly(new PageDetails.Omission(Duration.ofMinutes(10), Optional.empty(), 4));
  }

  @Test
  void damageAtTheEdgeOfTheMemoryDoesNotMoveItsHorizonToThePresent() {
    var bodies = IntStream.range(0, 10).mapToObj(i -> Samples.tx("body " + i)).toList();
    var log = new ListedLog(bodies, START, Set.of(2L, 3L, 6L));

    LogMemory memory = new LogListing(log, START.plusSeconds(600)).memory(10);

    assertThat(memory.horizon()).contains(new LogMemory.Horizon(START, START, START));
  }

  @Test
  void memoryWithoutAnyReadableDateSetsNoLimitInsteadOfOneThatExcludesEverything() {
    var bodies = IntStream.range(0, 10).mapToObj(i -> Samples.tx("body " + i)).toList();
    var log =
        new ListedLog(bodies, START, Set.copyOf(LongStream.rangeClosed(2, 10).boxed().toList()));

    assertThat(new LogListing(log, START.plusSeconds(600)).memory(10).horizon()).isEmpty();
  }

  @Test
  void damageThatIsLongerThanAPageIsDatedByTheRecordAfterIt() {
    int count = 3 * HistoryPage.MAX;
    var bodies = IntStream.range(0, count).mapToObj(i -> Samples.tx("body " + i)).toList();
    var log = new ListedLog(bodies, START, Set.copyOf(LongStream.range(1, count).boxed().toList()));

    LogMemory memory = new LogListing(log, START.plusSeconds(600)).memory(count);

    assertThat(memory.horizon()).contains(new LogMemory.Horizon(START, START, START));
  }
}
