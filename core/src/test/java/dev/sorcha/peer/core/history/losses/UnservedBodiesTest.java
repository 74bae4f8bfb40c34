package dev.sorcha.peer.core.history.losses;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.CatchUpState.Unserved;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class UnservedBodiesTest {
  private final List<TxId> arrived = new ArrayList<>();
  private final UnservedBodies table = new UnservedBodies(() -> {}, arrived::add);

  @Test
  void dropsWhatTheStoreMayHaveStoredAndForgottenSince() {
    table.add(page(149, 1));
    table.add(page(150, 1));
    table.expire(
        OptionalInstant.NONE,
        new LogMemory(1_050, 550, Optional.empty(), 50, 1_000, 0),
        Long.MAX_VALUE);

    assertThat(table.all()).containsExactly(page(150, 1));
  }

  @Test
  void keepsOnlyWhatARetryHasNotBrought() {
    table.add(page(1, 2));
    table.add(page(2, 1));
    table.onRetried(page(1, 2), page(1, 1).bodies());
    table.onRetried(page(2, 1), page(2, 0).bodies());

    assertThat(table.all()).containsExactly(page(1, 1));
    assertThat(arrived).containsExactly(new TxId(1, 1, 0, 0), new TxId(2, 0, 0, 0));
  }

  @Test
  @Tag("system")
  void staysWithinItsLimits() {
    IntStream.range(0, 300).forEach(i -> table.add(page(i, 1)));
    assertThat(table.all()).hasSize(UnservedBodies.MAX_PAGES);

    IntStream.range(0, 11).forEach(i -> table.add(page(i, 1_000)));
    assertThat(UnservedBodies.countBodies(table.all())).isEqualTo(UnservedBodies.MAX_BODIES);
  }

  private static Unserved page(long ownPosition, int count) {
    var bodies =
        IntStream.range(0, count)
            .mapToObj(i -> new Announcement(new TxId(ownPosition, i, 0, 0), 10))
            .toList();
    return new Unserved(
        new PeerId("ab".repeat(32)), 0, bodies, Instant.EPOCH, Instant.EPOCH, ownPosition);
  }

  @Test
  void countsEachBodyOnceUntilItIsStored() {
    table.add(page(1, 2));
    table.add(page(1, 3));
    assertThat(table.countByLog().values()).containsExactly(3);

    table.onStored(page(1, 1).bodies().getFirst().id());

    assertThat(table.countByLog().values()).containsExactly(2);
  }
}
