package dev.sorcha.peer.api.service.reading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.index.MessageSelection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MessageOpenerTest {

  private static final MessageSelection ALL = new MessageSelection(TopicFilter.ALL, true);

  /** The large payload fits into no read with others, and the small ones after it fill one. */
  private static final List<Integer> SIZES =
      List.of(10_001, 600_000, 10_002, 100_003, 100_004, 100_005);

  @Test
  void envelopesLateInAPageShareOneReadOfTheDisk() throws Exception {
    try (ApiTestNode node = nodeWithMessagesOnlyOnDisk()) {
      MessageReader messages = node.services().messages();
      List<Integer> sizes = new ArrayList<>();
      try (Feed feed = messages.rows(ALL).feed(0, false);
          MessageOpener opener = messages.opener()) {
        List<Delivered> rows = feed.next(Duration.ZERO);
        opener.readAhead(rows);
        for (Delivered row : rows) {
          sizes.add(opener.next(feed, row).orElseThrow().content().payload().size());
          if (sizes.size() == 3) {
            node.store.close();
          }
        }
      }

      assertThat(sizes).isEqualTo(SIZES);
    }
  }

  private static ApiTestNode nodeWithMessagesOnlyOnDisk() throws Exception {
    var signer = new EnvelopeSigner(TestKeys.pair("mill"), new KnownSignatures());
    try (ApiTestNode original = new ApiTestNode()) {
      for (int number = 1; number <= SIZES.size(); number++) {
        var payload = ByteString.copyFrom(new byte[SIZES.get(number - 1)]);
        var header = new EnvelopeHeader("orders", 1, number, 0, 0, number, number - 1);
        var batch = new MessageBatch("", "", List.of(new MessageContent(payload, Map.of())));
        original.deliver(Envelope.seal("", header, List.of(batch), signer).bytes());
      }
      MessageReader messages = original.services().messages();
      await().atMost(Duration.ofMinutes(1)).until(() -> messages.lastPosition() == SIZES.size());
      messages.index().saved(SIZES.size()).join();
      return original.afterCrash(_ -> true);
    }
  }
}
