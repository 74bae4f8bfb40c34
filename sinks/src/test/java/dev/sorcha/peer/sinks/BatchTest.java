package dev.sorcha.peer.sinks;

import static dev.sorcha.peer.sinks.Deliveries.order;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Gap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class BatchTest {

  private static final Optional<Gap> NONE = Optional.empty();
  private static final Optional<Gap> RESTORED = Optional.of(new Gap(1, 900, "restored"));

  @Test
  void gapOfATransactionThatTheDestinationHasMovesToTheNextItem() throws Exception {
    Written written = Written.NONE.and(List.of(order(2, 2, NONE)), 0);

    Batch first = Batch.of(List.of(order(2, 901, RESTORED)), written, NONE);
    Batch second =
        Batch.of(List.of(order(3, 902, NONE), order(4, 903, NONE)), written, first.openGap());

    assertThat(first.items()).isEmpty();
    assertThat(second.items()).extracting(Item::gap).containsExactly(RESTORED, NONE);
    assertThat(second.openGap()).isEmpty();
  }

  @Test
  void gapThatWasWrittenIsNotRepeatedAfterALostAcknowledgement() throws Exception {
    List<Delivery> repeated = List.of(order(2, 901, RESTORED), order(3, 902, NONE));
    Written written = Written.NONE.and(List.of(order(2, 2, NONE), order(3, 902, NONE)), 0);

    assertThat(Batch.of(repeated, written, NONE)).isEqualTo(new Batch(List.of(), NONE));
    assertThat(Batch.of(repeated, Written.parse(902, written.text()), NONE).openGap()).isEmpty();
  }

  @Test
  void twoGapsBecomeOneWithTheCertainCause() throws Exception {
    Delivery next = order(3, 910, Optional.of(new Gap(901, 909, "damaged")));

    assertThat(Batch.of(List.of(next), Written.NONE, RESTORED).items().getFirst().gap())
        .contains(new Gap(1, 909, "damaged"));
  }
}
