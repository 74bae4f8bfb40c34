package dev.sorcha.peer.topics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.ReplayLimit;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Sql;
import dev.sorcha.peer.topics.index.EnvelopeCopies;
import dev.sorcha.peer.topics.index.EnvelopeCount;
import dev.sorcha.peer.topics.index.IndexScrub;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicBacklog;
import dev.sorcha.peer.topics.indexing.IndexLimits;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pruning, many topics, saving and damage. */
final class TopicIndexTest {
  private static final int MAX_STRANDS = 200;
  private static final MessageSelection STOCK = MessageSelection.parse("stock");

  @AutoClose private final IndexedNode node;

  TopicIndexTest(@TempDir Path folder) throws StoreException {
    node = new IndexedNode(folder, new IndexLimits(MAX_STRANDS, EnvelopeCopies.MAX_BYTES));
    node.hubHasPassed = Long.MAX_VALUE;
  }

  private void publishOrders(int topics) {
    for (int i = 0; i < topics; i++) {
      node.store(IndexedNode.SELF, node.header("order." + i, 1, 1, 0, 0));
    }
    node.work();
  }

  @Test
  void prunedMessageThatHadWaitedHidesNoneBeforeIt() throws Exception {
    node.arrive("1:5 1:1 1:2 1:3 1:4 1:6");
    node.pruneThrough(3);
    assertThat(node.delivered()).containsExactly("pruned", "1:3", "1:4", "pruned", "1:6");
    assertThat(node.index().backlog("reader", STOCK, 2).messages()).isEqualTo(3);
    assertThat(node.index().cursorBeforeLast(STOCK, 2)).isEqualTo(3);
    assertThat(node.index().cursorAt(1)).isEqualTo(2);
    assertThat(IndexScrub.findDamage(node.folder)).isEmpty();
  }

  @Test
  void ownMessageOutlastsAReceivedOneAlsoInARebuild() throws Exception {
    byte[] own = node.seal(IndexedNode.SELF, node.header("stock", 9, 1, 0, 0));
    node.store.save(new Change.Accept(Transaction.owning(own)));
    node.arrive("1:1 1:2");
    node.pruneThrough(2);
    assertThat(node.delivered()).containsExactly("9:1", "pruned", "1:2");

    node.stop();
    Database.delete(node.folder.resolve(FileNames.TOPICS));
    node.start();
    assertThat(node.delivered()).containsExactly("9:1", "1:2 began earlier");
  }

  @Test
  void timeFromAWrongClockDoesNotSpreadToLaterMessages() throws Exception {
    long nextYear = node.born + Duration.ofDays(365).toMillis();
    node.arrive("1:1");
    node.stop();
    try (Connection on = Database.connect(node.folder.resolve(FileNames.TOPICS), false)) {
      Sql.update(on, "UPDATE entries SET received_at = ?, checksum = NULL", nextYear);
    }
    node.start();
    node.arrive("1:2");

    long receivedAt = node.index().read(STOCK, 1).entries().getFirst().receivedAt();
    assertThat(receivedAt).isLessThan(nextYear);
    assertThat(node.index().cursorAt(receivedAt + 1)).isEqualTo(2);
  }

  @Test
  void envelopesAreCountedByTheirSequencesInTheLog() throws Exception {
    node.arrive("1:1 1:2 1:3");

    assertThat(node.index().countAfter(List.of(2L, 0L, 3L, 2L)))
        .isEqualTo(
            Map.of(
                0L, new EnvelopeCount(3, 3), 2L, new EnvelopeCount(1, 1), 3L, EnvelopeCount.NONE));
    assertThat(node.index().countAt(List.of(1L, 3L, 9L))).isEqualTo(new EnvelopeCount(2, 2));
  }

  @Test
  void newEnvelopesAreIndexedBeforeOldOnesArePruned() throws Exception {
    node.arrive("1:1 1:2");
    node.pruneLogThrough(1);
    for (int number = 3; number <= 600; number++) {
      node.store("stock", "1:" + number);
    }

    node.tickUntil(() -> node.index().last() > 2);
    assertThat(node.index().read(STOCK, 0).prunedThrough()).isZero();

    node.work();
    assertThat(node.delivered()).hasSize(600).startsWith("pruned", "1:2").endsWith("1:600");
  }

  @Test
  void backlogFollowsArrivalsPruningAndTheCursorInManyTopics() throws Exception {
    MessageSelection orders = MessageSelection.parse("order.*");
    node.arrive("1:1");
    assertThat(node.index().backlog("erp", orders, 0).messages()).isZero();
    publishOrders(150);
    assertThat(node.index().backlog("erp", orders, 11).messages()).isEqualTo(140);
    node.pruneThrough(101);
    assertThat(node.index().backlog("erp", orders, 11))
        .isEqualTo(new TopicBacklog(50, 150, 102, 101, 102));
    assertThat(node.index().backlog("new", orders, 11))
        .isEqualTo(new TopicBacklog(50, 50, 102, 101, 102));
  }

  @Test
  void topicsBeyondTheLimitDisturbNeitherOtherOriginsNorTheirSubscribers() throws Exception {
    node.arrive("1:1");
    node.store.subscribers().open(ShareOwner.EMBEDDED, "alarms", 1, 0, STOCK.text()).join();
    publishOrders(MAX_STRANDS + 20);
    node.pruneThrough(node.store.lastSequence());
    node.pass(1);
    assertThat(node.store.subscribers().all()).noneMatch(Subscriber::suspended);
    assertThat(node.topics.status().strands()).isEqualTo(MAX_STRANDS);
    assertThat(node.topics.facts().strandShare()).isEqualTo(1);

    node.arrive("1:2");
    assertThat(node.delivered()).containsExactly("pruned", "1:2");
    node.arrive(IndexedNode.SELF, node.header("order.0", 1, 2, 0, 0));
    node.pass(2);
    assertThat(node.delivered()).containsExactly("1:2 began earlier");
  }

  @Test
  void eachGapAtTheEndOfTheLogGetsOneNoticeAtOnce() {
    node.arrive("1:1");
    for (int gaps = 1; gaps <= 2; gaps++) {
      node.store.addGap(1, 1, Gap.Cause.ABSENT);
      node.pass(2);
      assertThat(node.index().notices()).hasSize(gaps);
    }
    node.arrive("1:2");
    assertThat(node.index().notices()).hasSize(2);
  }

  @Test
  void positionIsInTheFileWhenItsSaveCompletes() throws Exception {
    node.arrive("1:1");
    CompletableFuture<Void> saved = node.index().saved(1);
    assertThat(saved).isNotDone();
    node.work();
    assertThat(saved).isCompleted();
    try (Connection on = Database.connect(node.folder.resolve(FileNames.TOPICS), true)) {
      assertThat(Sql.number(on, "SELECT max(last) FROM entries")).isEqualTo(1);
    }
  }

  @Test
  void entriesThatTheLogCanRebuildWaitForAReaderOrTheReplayLimit() throws Exception {
    node.arrive("1:1");
    node.pass(2);
    node.arrive("1:2");
    node.pass(ReplayLimit.TIME.toSeconds() / 2);
    assertThat(savedEntries()).isLessThan(2);
    node.pass(ReplayLimit.TIME.toSeconds() / 2);
    assertThat(savedEntries()).isEqualTo(2);

    node.arrive("1:3");
    node.index().onHandedOut(3);
    node.pass(1);
    assertThat(savedEntries()).isEqualTo(3);

    for (int i = 1; i <= ReplayLimit.COUNT; i++) {
      node.store("stock", "1:" + (3 + i));
    }
    node.work();
    node.pass(1);
    assertThat(savedEntries()).isEqualTo(3 + ReplayLimit.COUNT);
  }

  private long savedEntries() throws Exception {
    try (Connection on = Database.connect(node.folder.resolve(FileNames.TOPICS), true)) {
      return Sql.number(on, "SELECT count(*) FROM entries");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE entries SET listing = 'stoch' WHERE last = 2",
        "DELETE FROM entries WHERE last = 1",
        "DELETE FROM entries WHERE last = 2",
        "DELETE FROM entries WHERE last = 3",
        "UPDATE postings SET bits = bits & ~4",
        "DELETE FROM postings WHERE scope = (SELECT max(scope) FROM postings)",
        "UPDATE streams SET listing = 'stoch'"
      })
  void damageIsFoundWithoutAReaderAndLeadsToARebuild(String damage) throws Exception {
    node.arrive("1:1 1:2 1:3");
    assertThat(node.delivered()).hasSize(3);
    node.stop();
    assertThat(IndexScrub.findDamage(node.folder)).isEmpty();
    try (Connection on = Database.connect(node.folder.resolve(FileNames.TOPICS), false)) {
      Sql.execute(on, damage);
    }
    assertThat(IndexScrub.findDamage(node.folder)).isPresent();
    node.start();
    node.pass(5);
    assertThat(node.delivered()).containsExactly("1:1", "1:2", "1:3");
    assertThat(node.topics.status().damage()).isNotEmpty();
    assertThat(node.topics.status().problem()).isEmpty();
  }

  @Test
  void rebuiltStrandStartsAtItsOldestStoredEnvelopeWithoutALink() throws Exception {
    node.arrive("1:1 1:4 1:3 1:2");
    node.pruneThrough(1);
    node.around = IndexedNode.OFFLINE;
    node.stop();
    Database.delete(node.folder.resolve(FileNames.TOPICS));
    node.start();
    assertThat(node.delivered()).containsExactly("1:2 began earlier", "1:3", "1:4");
    assertThat(node.topics.status().isRebuilding()).isFalse();
  }

  @Test
  void rebuildTakesInWhatArrivesBeforeItHasReadTheLog() throws Exception {
    node.arrive("1:1 1:3");
    node.pruneThrough(1);
    for (int number = 1; number <= 1_000; number++) {
      node.store("orders", "1:" + number);
    }
    node.work();
    node.stop();
    Database.delete(node.folder.resolve(FileNames.TOPICS));

    node.startUntilFirstEntry(_ -> {});
    for (int number = 1_001; number <= 2_000; number++) {
      node.store("orders", "1:" + number);
    }
    node.store("stock", "1:2");
    node.store.flush().join();
    node.pass(1);
    node.pass(60);

    assertThat(node.delivered()).noneMatch(it -> it.contains("late"));
  }

  @Test
  void rebuildOrdersOwnEnvelopesThatWereSubmittedAgainOutOfOrder() throws Exception {
    node.around = IndexedNode.OFFLINE;
    for (int number : List.of(1, 3, 2, 5)) {
      byte[] own = node.seal(IndexedNode.SELF, node.header("stock", 9, number, 0, 0));
      node.store.save(new Change.Accept(Transaction.owning(own)));
    }
    node.store.flush().join();
    node.stop();
    Database.delete(node.folder.resolve(FileNames.TOPICS));
    node.start();

    assertThat(node.delivered()).hasSize(4).startsWith("9:1", "9:2", "9:3");
  }

  @Test
  void ownEnvelopeOfAnEarlierRunThatIsSubmittedAgainWaitsForItsPredecessors() throws Exception {
    node.around = IndexedNode.OFFLINE;
    node.stop();
    node.wallMillis += Duration.ofMinutes(1).toMillis();
    node.start();

    submitOwn(9, 1, 3, 2);

    assertThat(node.delivered()).containsExactly("9:1", "9:2", "9:3");
  }

  @Test
  void ownEnvelopeOfThisRunDoesNotWaitForALostPredecessor() throws Exception {
    node.around = IndexedNode.OFFLINE;

    submitOwn(9, 1, 3);

    assertThat(node.delivered()).hasSize(2);
  }

  private void submitOwn(long epoch, int... numbers) {
    for (int number : numbers) {
      byte[] own = node.seal(IndexedNode.SELF, node.header("stock", epoch, number, 0, 0));
      node.store.save(new Change.Accept(Transaction.owning(own)));
      node.work();
    }
  }
}
