package dev.sorcha.peer.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.delivery.DeliveryRange;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RecentBodiesTest {

  private final DeliveryRange range = new DeliveryRange();
  private final RecentBodies recent = new RecentBodies(range, StoreConfig.DEFAULT.recentBytes());
  private final Transaction a = tx("a");

  private static Transaction tx(String text) {
    return Transaction.of(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void dropsTheOldestBodyWhenFull() {
    Transaction large = Transaction.of(new byte[(int) StoreConfig.DEFAULT.recentBytes()]);
    add(1, a);
    add(2, large);
    assertThat(recent.find(a.id())).isEmpty();
    assertThat(recent.find(large.id())).contains(large);
  }

  @Test
  void tinyBodiesAreBoundedByTheirNumber() {
    for (int i = 0; i <= RecentBodies.MAX; i++) {
      add(i + 1, tx("" + i));
    }
    assertThat(recent.find(tx("0").id())).isEmpty();
    assertThat(recent.find(tx("1").id())).isPresent();
  }

  @Test
  void listsOnlyDeliveriesOfWhichNoneIsMissing() {
    for (int i = 0; i <= RecentBodies.MAX; i++) {
      add(10 + 2L * i, tx("" + i));
    }

    assertThat(recent.after(9, 2)).as("the first was dropped").isEmpty();
    assertThat(recent.after(10, 2).orElseThrow())
        .extracting(Delivery::sequence)
        .containsExactly(12L, 14L);
    assertThat(recent.after(13, 1).orElseThrow())
        .extracting(Delivery::sequence)
        .containsExactly(14L);
    assertThat(recent.after(range.last(), 1)).contains(List.of());

    range.prunedThrough(12);
    assertThat(recent.after(10, 2)).as("the next one was pruned").isEmpty();
  }

  private void add(long sequence, Transaction body) {
    recent.add(
        List.of(new Delivery(sequence, body.id(), body.size(), Instant.EPOCH, Optional.empty())),
        List.of(body));
    range.advanceTo(sequence);
  }
}
