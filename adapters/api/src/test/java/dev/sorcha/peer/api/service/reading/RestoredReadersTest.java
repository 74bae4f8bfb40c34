package dev.sorcha.peer.api.service.reading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.service.HashPrefix;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.sequence.RestoredHistory;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Readers cross the jump of about 10^15 that a restore leaves in sequences and positions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RestoredReadersTest {

  private static final MessageSelection ALL = new MessageSelection(TopicFilter.ALL, true);
  private static final HashPrefix UNKNOWN = new HashPrefix("000000000000");

  @AutoClose private final ApiTestNode node;
  private final MessageReader messages;
  private final DeliveryFinder transactions;
  private final Delivered older;

  RestoredReadersTest() throws Exception {
    try (ApiTestNode original = new ApiTestNode()) {
      older = receive(original, 1);
      original.services().messages().index().saved(older.sequence()).join();
      node = original.restored();
    }
    messages = node.services().messages();
    transactions = new DeliveryFinder(node.store);
    assertThat(receive(node, 2).sequence()).isGreaterThan(RestoredHistory.MIN_JUMP);
    assertThat(node.lastSequence()).isGreaterThan(RestoredHistory.MIN_JUMP);
  }

  private static Delivered receive(ApiTestNode node, int number) {
    var content = new MessageContent(ByteString.copyFromUtf8("order " + number), Map.of());
    var envelope =
        Envelope.seal(
            "",
            new EnvelopeHeader("orders", 1, number, 0, 0, number, number - 1),
            List.of(new MessageBatch("", "", List.of(content))),
            new EnvelopeSigner(TestKeys.pair("mill"), new KnownSignatures()));
    long sequence = node.deliver(envelope.bytes());
    var entry =
        await()
            .atMost(Duration.ofMinutes(1))
            .until(
                () -> node.services().messages().entryOf(sequence, envelope.id()),
                Optional::isPresent)
            .orElseThrow();
    return Delivered.of(entry, entry.first());
  }

  private static HashPrefix prefixOf(TxId id) {
    return new HashPrefix(id.hex().substring(0, 12));
  }

  @Test
  void olderMessageIsFoundByItsId() {
    assertThat(messages.find(ALL, prefixOf(MessageReader.idOf(older)), 10))
        .map(Delivered::sequence)
        .containsExactly(1L);
    assertThat(messages.find(ALL, UNKNOWN, 10)).isEmpty();
  }

  @Test
  void olderTransactionIsFoundByTheBeginningOfItsHash() {
    assertThat(transactions.find(prefixOf(older.id())))
        .map(Delivered::sequence)
        .containsExactly(1L);
    assertThat(transactions.find(UNKNOWN)).isEmpty();
  }

  @Test
  void searchByContentFindsBothMessages() throws Exception {
    var step =
        new MessageSearch(messages, Duration.ofMinutes(1))
            .step(ShareOwner.EMBEDDED, ALL, new SearchTerm("order"), Long.MAX_VALUE, 10, _ -> true);

    assertThat(step.matches()).hasSize(2);
    assertThat(step.next()).isEmpty();
  }

  @Test
  void startByCountOrTimeIncludesTheOlderItem() {
    assertThat(messages.rows(ALL).cursorOf(new StartPoint.Last(2))).isZero();
    assertThat(messages.rows(ALL).cursorOf(new StartPoint.Since(0))).isZero();
    assertThat(transactions.cursorBeforeLast(2)).isZero();
    assertThat(transactions.cursorAt(0)).isZero();
  }
}
