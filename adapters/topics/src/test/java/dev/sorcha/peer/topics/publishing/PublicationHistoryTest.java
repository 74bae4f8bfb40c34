package dev.sorcha.peer.topics.publishing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Sql;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.order.OriginStrand.Head;
import dev.sorcha.peer.topics.publishing.PublishResult.Published;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what an origin remembers of its keys and its last messages, without a topic index. */
@Timeout(120)
final class PublicationHistoryTest {
  private Path folder;
  @AutoClose private PublishingNode node;
  private int starts;
  private Duration window = PublishingNode.WINDOW;

  @BeforeEach
  void open(@TempDir Path temporary) throws StoreException {
    folder = temporary;
    node = new PublishingNode(folder, "self", starts);
  }

  private void restart(String... statements) throws Exception {
    node.close();
    try (Connection on = Database.connect(folder.resolve(TransactionStore.QUEUE_FILE), false)) {
      for (String statement : statements) {
        Sql.execute(on, statement);
      }
    }
    node = new PublishingNode(folder, "self", ++starts, window);
  }

  private Published pay(String key) throws InterruptedException {
    return (Published) node.publish("payments", key, "10 EUR");
  }

  private static Published again(Published first) {
    return new Published(first.envelope(), first.epoch(), first.firstNumber(), first.count(), true);
  }

  private void assertNextFollows(long epoch, long number) throws Exception {
    Published next = pay("");
    assertThat(next.epoch()).isNotEqualTo(epoch);
    assertThat(
            List.of(
                next.firstNumber(),
                node.lastHeader().followsEpoch(),
                node.lastHeader().followsNumber()))
        .containsExactly(1L, epoch, number);
  }

  @Test
  void keyAndHeadOutliveTheirEnvelopeAndARestart() throws Exception {
    Published first = pay("a");
    node.prune();
    restart();

    assertThat(node.store.find(first.envelope())).isEmpty();
    assertThat(pay("a")).isEqualTo(again(first));
    assertThat(node.publish("payments", "a", "11 EUR")).isInstanceOf(PublishResult.IdReused.class);
    assertNextFollows(first.epoch(), 1);
  }

  @Test
  void commitThatSavesPruningAlsoSavesTheKeys() throws Exception {
    pay("a");
    node.prune();
    pay("b");
    node.prune();

    assertThat(node.store.firstSequence()).isEqualTo(3);
    assertThat(node.store.publications().savedProgress().through()).isEqualTo(2);
  }

  @Test
  void envelopeThatThePublisherHasNotRecordedIsNotPrunedAndIsRecovered() throws Exception {
    Published first = pay("a");
    var _ = node.request("payments", "b", "10 EUR");
    node.storeEnvelopes();
    node.prune();
    restart();

    assertThat(node.store.find(first.envelope())).isEmpty();
    assertThat(pay("b").already()).isTrue();
    assertNextFollows(first.epoch(), 2);
  }

  @Test
  void keyOfAQuietNodeOutlastsTheWindowWhateverTheClockSays() throws Exception {
    pay("a");
    node.pass(PublishingNode.WINDOW.dividedBy(2));
    restart();
    node.wallTime = node.wallTime.plus(Duration.ofDays(365));
    node.pass(PublishingNode.WINDOW.dividedBy(2));
    assertThat(pay("a").already()).isTrue();

    node.pass(Duration.ofSeconds(1));
    restart();

    assertThat(pay("a").already()).isTrue();
  }

  @Test
  void keyPastTheWindowIsRecoveredFromTheLog() throws Exception {
    pay("a");
    Instant first = Instant.now();
    await().until(() -> Instant.now().isAfter(first.plusMillis(10)));
    pay("b");
    // The log has the real time.
    window = Duration.ofMillis(1);
    // The journal would supply the newest keys too.
    Files.deleteIfExists(folder.resolve("retries.0"));
    Files.deleteIfExists(folder.resolve("retries.1"));
    restart("DELETE FROM publication_keys", "DELETE FROM publication_progress");

    assertThat(pay("a").already()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE publication_keys SET content = zeroblob(length(content))",
        "UPDATE publication_progress SET content = x'7f'",
        "DELETE FROM publication_keys; DELETE FROM publication_heads; DELETE FROM"
            + " publication_progress"
      })
  void damagedOrMissingRowsAreRecoveredFromTheLog(String damage) throws Exception {
    Published first = pay("a");
    pay("b");
    restart(damage);

    assertThat(pay("a")).isEqualTo(again(first));
    assertNextFollows(first.epoch(), 2);
  }

  @Test
  void forgedEnvelopeInTheLogUsesNoKey() throws Exception {
    pay("key-1");
    String bytes = new String(node.envelopes.getLast().bytes(), StandardCharsets.ISO_8859_1);
    node.store.save(
        new Change.Accept(
            Transaction.owning(
                bytes.replace("key-1", "key-2").getBytes(StandardCharsets.ISO_8859_1)),
            false));
    restart("DELETE FROM publication_keys", "DELETE FROM publication_progress");

    assertThat(pay("key-1").already()).isTrue();
    assertThat(pay("key-2").already()).isFalse();
  }

  @Test
  void restoredNodeFollowsItsLaterMessagesThatCameBackFromPeers() throws Exception {
    long epoch = pay("").epoch();
    restart();
    node.indexed = new Head(epoch, 9, 0, 0);
    assertNextFollows(epoch, 9);

    restart();
    node.indexed = new Head(77, 3, node.wallTime.toEpochMilli() + 1, 0);
    assertNextFollows(77, 3);
  }

  @Test
  void retiredKeyCannotSilenceItsSuccessorByUsingUpTheNumbers() throws Exception {
    node.indexed = new Head(77, (1L << 52) + 1, Long.MAX_VALUE, Integer.MAX_VALUE);

    assertNextFollows(77, 1L << 52);
  }

  @Test
  void indexThatIsBehindIsNotFollowedEvenIfItsTimeIsLater() throws Exception {
    long earlier = pay("").epoch();
    restart();
    long later = pay("").epoch();
    restart();
    node.indexed = new Head(earlier, 1, Long.MAX_VALUE, 0);

    assertNextFollows(later, 1);
  }

  @Test
  void indexedMessageFromBeforeASetbackOfTheClockIsNotFollowed() throws Exception {
    Head old = new Head(pay("").epoch(), 1, node.wallTime.toEpochMilli(), 0);
    restart();
    node.wallTime = node.wallTime.minusSeconds(3_600);
    pay("");
    restart();
    node.wallTime = node.wallTime.minusSeconds(3_600);
    long latest = pay("").epoch();
    restart();
    node.indexed = old;

    assertNextFollows(latest, 1);
  }

  @Test
  void setbacksOfTheClockAreCountedAcrossRestarts() throws Exception {
    pay("");
    node.wallTime = node.wallTime.minusSeconds(3_600);
    pay("");
    pay("");
    restart();
    pay("");

    assertThat(node.lastHeader().clockSetbacks()).isEqualTo(1);
  }

  @Test
  void nodeWithAnotherIdentityFollowsNothing() throws Exception {
    pay("");
    node.close();
    node = new PublishingNode(folder, "other", 1);

    assertNextFollows(0, 0);
  }

  @Test
  @Tag("system")
  void busyTopicDoesNotEndTheRetriesOfAnother() throws Exception {
    Published first = pay("a");
    for (int i = 0; i < 70_000; i++) {
      var _ = node.request("readings", "r" + i, "");
    }
    assertThat(((Published) node.publish("readings", "", "")).firstNumber()).isEqualTo(70_001);
    restart();

    assertThat(pay("a")).isEqualTo(again(first));
    assertThat(((Published) node.publish("readings", "r34567", "")).firstNumber())
        .isEqualTo(34_568);
  }

  @Test
  @Tag("system")
  void evictedWriterContinuesItsEpochAlthoughTheIndexHasSeenNothing() throws Exception {
    long earlier = pay("").epoch();
    restart();
    long epoch = pay("").epoch();
    for (int i = 0; i < Publisher.MAX_WRITERS; i++) {
      var _ = node.request("order." + i, "", "");
    }
    node.publish("order.last", "", "");
    pay("");

    long time = node.wallTime.toEpochMilli();
    assertThat(node.lastHeader())
        .isEqualTo(new EnvelopeHeader("payments", epoch, 2, earlier, 1, time, time));
  }
}
