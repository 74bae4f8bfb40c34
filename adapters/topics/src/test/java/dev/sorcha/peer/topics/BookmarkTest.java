package dev.sorcha.peer.topics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.Bookmark;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.indexing.IndexLimits;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.order.Placement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where a subscriber of {@code stock.*} continues after the index is lost. */
@Tag("system")
final class BookmarkTest {
  private static final String NAME = "books";
  private static final MessageSelection STOCK = MessageSelection.parse("stock.*");

  @AutoClose private final IndexedNode node;

  BookmarkTest(@TempDir Path folder) throws StoreException {
    node = new IndexedNode(folder, IndexLimits.DEFAULT);
    node.store.subscribers().open(ShareOwner.EMBEDDED, NAME, 0, 0, STOCK.text()).join();
  }

  /** Stores envelopes such as "a2", which is the second one of the topic {@code stock.a}. */
  private void arrive(String envelopes) {
    for (String each : envelopes.split(" ", -1)) {
      node.store("stock." + each.charAt(0), "1:" + each.substring(1));
      node.work();
    }
  }

  private long cursor() throws StoreException {
    return node.store.subscribers().all().getFirst().acknowledged();
  }

  private void acknowledge(int count) throws StoreException {
    long position = node.index().read(STOCK, cursor()).entries().get(count - 1).last();
    node.store.subscribers().acknowledge(NAME, position).join();
  }

  private String unread() throws StoreException {
    long cursor = cursor();
    return Stream.concat(
            node.index().notices().stream()
                .filter(it -> it.through() > cursor)
                .map(it -> it.cause().word()),
            node.index().read(STOCK, cursor).entries().stream().map(BookmarkTest::describe))
        .collect(Collectors.joining(" "));
  }

  private static String describe(IndexEntry entry) {
    return entry.listing().substring("stock.".length())
        + entry.firstNumber()
        + (entry.placement().kind() == Placement.Kind.LATE ? "-late" : "");
  }

  private void rebuild() throws Exception {
    rebuildAfter(() -> {});
  }

  private void rebuildAfter(Runnable whileStopped) throws Exception {
    node.stop();
    whileStopped.run();
    Database.delete(node.folder.resolve(FileNames.TOPICS));
    node.start();
  }

  @ParameterizedTest
  @CsvSource({
    "a1 b1 a2 b2, 4, ''",
    "a1 b1 a2 b2, 2, a2 b2",
    "a1 a3 a2 b1, 3, b1",
    "a1 a3 a2 b1, 2, a2 a3 b1",
    "a1 a3 b2 a2 b1, 3, a2 a3 b1 b2"
  })
  void subscriberContinuesAtItsFirstUnreadMessageOrWhereOvertakingBegan(
      String log, int acknowledged, String expected) throws Exception {
    arrive(log);
    acknowledge(acknowledged);
    for (int i = 0; i < 2; i++) {
      rebuild();
      assertThat(unread().split(" ", -1)).containsExactlyInAnyOrder(expected.split(" ", -1));
    }
  }

  @ParameterizedTest
  @CsvSource({"2", "6"})
  void prunedBeginningsCauseNeitherRepeatsNorAGap(int pruned) throws Exception {
    arrive("a1 b1 a2 b2 a3 b3 a4");
    acknowledge(6);
    node.pruneThrough(pruned);
    rebuild();
    assertThat(unread()).isEqualTo("a4");
  }

  @Test
  void prunedUnreadMessageRemainsAGap() throws Exception {
    arrive("a1 a2 a3");
    acknowledge(1);
    node.restart();
    node.pruneThrough(2);
    rebuild();
    assertThat(unread()).isEqualTo("pruned a3");
  }

  @Test
  void pruningBeyondTheBookmarkOfAnUnsavedIndexIsAGapAndRepeatsNothing() throws Exception {
    Path index = node.folder.resolve(FileNames.TOPICS);
    arrive("a1");
    node.stop();
    byte[] beforeTheCrash = Files.readAllBytes(index);
    node.start();
    // A submission outlasts the pruning while it is in the outbox.
    byte[] submitted = node.seal(IndexedNode.MILL, node.header("stock.b", 1, 1, 0, 0));
    node.store.save(new Change.Accept(Transaction.owning(submitted)));
    node.work();
    acknowledge(2);
    node.restart();
    arrive("c1 a2");
    node.pruneThrough(3);
    node.stop();
    Database.delete(index);
    Files.write(index, beforeTheCrash);

    node.start();

    assertThat(unread()).isEqualTo("pruned a2");
  }

  @Test
  void subscriberThatPruningHasOvertakenCausesNoGapForAnother() throws Exception {
    node.store.subscribers().open(ShareOwner.EMBEDDED, "slow", 0, 0, STOCK.text()).join();
    arrive("a1 a2 a3");
    node.store.subscribers().acknowledge("slow", 1).join();
    acknowledge(3);
    node.restart();
    node.pruneThrough(3);
    rebuild();
    assertThat(unread()).isEmpty();
  }

  @Test
  void gapIsReportedAgainUntilALaterMessageIsAcknowledged() throws Exception {
    arrive("a1");
    node.store.addGap(1, 1, Gap.Cause.ABSENT);
    node.store("prices", "1:1");
    node.work();
    acknowledge(1);
    rebuild();
    assertThat(unread()).isEqualTo("absent");

    arrive("a2");
    acknowledge(1);
    rebuild();
    assertThat(unread()).isEmpty();
  }

  @Test
  void waitingMessageIsNeitherSkippedNorReleased() throws Exception {
    arrive("a1 a3 b1");
    acknowledge(2);
    rebuild();
    assertThat(unread()).isEqualTo("b1");
    arrive("a2");
    assertThat(unread()).isEqualTo("b1 a2 a3");
  }

  @Test
  void waitInAnotherTopicCausesNoRepeat() throws Exception {
    node.store("prices", "1:1 1:3");
    arrive("a1 a2");
    acknowledge(2);
    rebuild();
    assertThat(unread()).isEmpty();
    assertThat(node.topics.status().waiting()).isEqualTo(1);
  }

  @Test
  void lateMessageStaysLateForASubscriberThatHasItsSuccessor() throws Exception {
    node.hubHasPassed = Long.MAX_VALUE;
    arrive("a1 a3");
    node.pass(5);
    arrive("a2");
    acknowledge(2);
    rebuild();
    assertThat(unread()).isEqualTo("a2-late");
  }

  @Test
  void messageOfAKeyThatIsAdmittedMeanwhileIsNotSkipped() throws Exception {
    PeerId key = IndexedNode.NEW_KEY.id();
    arrive("a1");
    node.arrive(IndexedNode.NEW_KEY, node.header("stock.c", 1, 1, 0, 0));
    arrive("a2");
    acknowledge(2);
    rebuildAfter(() -> node.members.put(key, new Origin(key, "new", Origin.Standing.MEMBER, true)));
    assertThat(unread()).isEqualTo("c1 a2");
  }

  @Test
  void rewindOutlastsTheRebuild() throws Exception {
    arrive("a1 a2");
    acknowledge(2);
    rebuildAfter(() -> node.store.subscribers().move(NAME, 0, 0, 2).join());
    assertThat(unread()).isEqualTo("a1 a2");
  }

  @Test
  void topicThatIsAddedAfterTheBookmarkIsNotSkipped() throws Exception {
    node.store.subscribers().changeTopics(NAME, "stock.a", 0).join();
    arrive("a1 b1");
    acknowledge(1);
    rebuildAfter(() -> node.store.subscribers().changeTopics(NAME, STOCK.text(), 0).join());
    assertThat(unread()).endsWith("b1");
  }

  @Test
  void runningNodeSavesTheBookmarkWithinAMinute() throws Exception {
    arrive("a1 a2 a3");
    acknowledge(2);
    node.pass(61);
    assertThat(node.store.subscribers().bookmarks().values()).containsExactly(new Bookmark(2, 2));
  }
}
