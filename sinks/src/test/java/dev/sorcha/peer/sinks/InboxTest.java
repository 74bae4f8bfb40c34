package dev.sorcha.peer.sinks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Message;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class InboxTest {

  @Test
  void messageWithADeadlineBeginsANewBatchInsteadOfWaitingBehindTheQuota() throws Exception {
    try (Inbox inbox = new Inbox()) {
      for (int number = 1; number <= 6; number++) {
        Message message =
            Deliveries.message(number, Message.Order.NEXT, Map.of(), List.of())
                .message()
                .orElseThrow();
        boolean hasDeadline = number == 2 || number == 5;
        inbox.onNext(Delivery.of(hasDeadline ? message.withExpiry(Instant.MAX, false) : message));
      }

      assertThat(inbox.take(256, 2)).hasSize(4);
      assertThat(inbox.take(256, 2)).hasSize(2);
    }
  }

  @Test
  void whatANewStreamRepeatsWhileTheSinkIsBusyWaitsOnlyOnce() throws Exception {
    try (Inbox inbox = new Inbox()) {
      LongStream.of(1, 2, 3, 4, 2, 3, 4, 5, 2, 3).forEach(it -> inbox.onNext(delivery(it)));

      assertThat(inbox.take(256)).map(Delivery::sequence).containsExactly(1L, 2L, 3L);
    }
  }

  @Test
  void retryNeitherDropsNorIsDropped() throws Exception {
    try (Inbox inbox = new Inbox()) {
      inbox.onNext(delivery(5));
      inbox.onNext(delivery(2).withRetry(true));
      inbox.onNext(delivery(9).withRetry(true));
      inbox.onNext(delivery(6));
      inbox.onNext(delivery(6));

      assertThat(List.of(inbox.take(256), inbox.take(256), inbox.take(256), inbox.take(256)))
          .flatMap(batch -> batch.stream().map(Delivery::sequence).toList())
          .containsExactly(5L, 2L, 9L, 6L);
    }
  }

  private static Delivery delivery(long sequence) {
    return Delivery.of(sequence, new byte[] {(byte) sequence});
  }
}
