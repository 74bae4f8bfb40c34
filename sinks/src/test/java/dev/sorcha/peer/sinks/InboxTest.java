package dev.sorcha.peer.sinks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Message;
import java.time.Instant;
import java.util.List;
import java.util.Map;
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
}
