package dev.sorcha.peer.core.history.losses;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class LossSearchesTest {
  private static final long CAPACITY = 1_000;
  private static final LogMemory MEMORY = new LogMemory(0, 0, Optional.empty(), 0, CAPACITY, 0);
  private static final Loss LOSS = new Loss(1, peer(1), new LogPosition(1, 12), 5, 0);

  private final LossSearches searches = new LossSearches(() -> {});

  @Test
  void logsThatLeftSomethingOutCannotWithdrawALossAfterItsFirstSearchExpired() {
    expireASearchInTheFirstLog();
    searches.onIncomplete(peer(2));
    searches.onShortfall(MEMORY, OptionalInstant.of(START), START.plusSeconds(60));
    searches.onLost(LOSS, START);

    assertThat(searches.recover(LOSS, List.of(peer(1)))).isFalse();
    assertThat(searches.recover(LOSS, List.of(peer(2)))).isFalse();
    assertThat(searches.recover(LOSS, List.of(peer(3)))).isTrue();
  }

  @Test
  void expiredSearchDoesNotAffectALossThatIsNoticedAfterAllWereJudged() {
    expireASearchInTheFirstLog();
    searches.endFinished(OptionalInstant.of(START), _ -> false);
    searches.onShortfall(MEMORY, OptionalInstant.of(START), START.plusSeconds(60));
    searches.onLost(LOSS, START.plusSeconds(60));

    assertThat(searches.recover(LOSS, List.of(peer(1)))).isTrue();
  }

  private void expireASearchInTheFirstLog() {
    searches.onShortfall(MEMORY, OptionalInstant.of(START), START);
    searches.onIncomplete(peer(1));
    searches.onStored(2 * CAPACITY, CAPACITY);
  }
}
