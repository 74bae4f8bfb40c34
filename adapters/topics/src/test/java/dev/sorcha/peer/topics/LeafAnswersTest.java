package dev.sorcha.peer.topics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LeafPage;
import dev.sorcha.peer.core.boundary.LeafQuery;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.indexing.IndexLimits;
import dev.sorcha.peer.topics.leaves.LeafProgress;
import dev.sorcha.peer.topics.order.Origin;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a real index lists and permits for a leaf. */
@Tag("system")
final class LeafAnswersTest {
  private static final PeerId SHOP = IndexedNode.NEW_KEY.id();
  private static final EnvelopeSigner STRANGER =
      new EnvelopeSigner(TestKeys.pair("stranger"), new KnownSignatures());
  private static final int MAX_STRANDS = 8;

  @AutoClose private final IndexedNode node;
  private final List<PeerId> woken = new ArrayList<>();
  private Optional<LeafRights> rights = Optional.of(LeafRights.parse("stock,to.shop.*", "sales"));
  private LogPosition cursor = LogPosition.NONE;

  LeafAnswersTest(@TempDir Path folder) throws StoreException {
    node =
        new IndexedNode(folder, new IndexLimits(MAX_STRANDS, IndexLimits.DEFAULT.maxCopiedBytes()));
    node.members.put(SHOP, new Origin(SHOP, "shop", Origin.Standing.MEMBER, true));
    node.topics.leaves().connect(_ -> rights, woken::add);
  }

  @Test
  void leafMayHaveTheMembersMessagesInItsTopicsAndItsOwn() throws Exception {
    node.store("to.shop.a", "1:1");
    node.store("stock", "1:1");
    node.store(IndexedNode.NEW_KEY, node.header("sales", 1, 1, 0, 0));
    node.store("sales", "1:1");
    node.store("to.shop2.a", "1:1");
    node.arrive(STRANGER, node.header("stock", 1, 1, 0, 0));
    List<TxId> ids = storedIds();

    assertThat(read().entries()).extracting(Announcement::id).isEqualTo(ids.subList(0, 2));
    assertThat(lookUp(ids).orElseThrow()).extracting(Announcement::id).isEqualTo(ids.subList(0, 3));
    rights = Optional.of(LeafRights.NONE);
    assertThat(lookUp(ids)).as("the bodies of a page that was listed under wider rights").isEmpty();
    read();
    assertThat(lookUp(ids).orElseThrow()).extracting(Announcement::id).containsExactly(ids.get(2));
    rights = Optional.empty();
    assertThat(lookUp(ids)).isEmpty();
  }

  @Test
  void leafMayRepairItsCopyOfAnEnvelopeThatWaitsHere() throws Exception {
    node.store("stock", "1:2");
    node.store(IndexedNode.NEW_KEY, node.header("sales", 1, 2, 0, 0));
    node.store("sales", "1:2");
    node.arrive(STRANGER, node.header("stock", 1, 2, 0, 0));
    List<TxId> ids = storedIds();

    assertThat(node.index().last()).as("positions").isZero();
    assertThat(read().entries()).isEmpty();
    assertThat(lookUp(ids).orElseThrow()).extracting(Announcement::id).isEqualTo(ids.subList(0, 2));
  }

  @Test
  void pageLeavesOutWhatTheMarksOfALeafCover() throws Exception {
    node.store("to.shop.a", "1:1");
    node.store("to.shop.b", "1:1");
    node.store("to.shop.a", "1:2");
    node.arrive("1:1");
    long run = read().details().run();
    cursor = LogPosition.NONE;
    var marks =
        List.of(
            new LeafQuery.Mark("to.shop.a", new LogPosition(run, 2), false),
            new LeafQuery.Mark("stock", new LogPosition(run, 4), true));
    int digest = TopicPatterns.digest(rights.orElseThrow().receive());

    assertThat(read(Optional.of(new LeafQuery(digest, marks, Optional.empty()))).entries())
        .extracting(Announcement::id)
        .isEqualTo(storedIds().subList(1, 3));
  }

  @Test
  void onlyItsOwnTopicsWakeALeafAndOnlyOnceUntilItAsks() {
    read();
    node.store("sales", "1:1");
    node.work();
    assertThat(woken).isEmpty();

    node.arrive("1:1");
    node.arrive("1:2");
    assertThat(woken).containsExactly(SHOP);

    read();
    node.arrive("1:3");
    assertThat(woken).containsExactly(SHOP, SHOP);
  }

  @Test
  void envelopeThatWaitsInAnotherTopicDoesNotAgeALeafsBacklog() {
    node.store("sales", "1:1 1:3");
    node.arrive("1:1");
    node.topics.leaves().setCursors(Map.of(SHOP, 0L));
    node.pass(2);

    var backlog = List.copyOf(node.topics.leaves().backlogs().values()).getFirst();
    assertThat(backlog.needsFrom()).isEqualTo(2);
    assertThat(backlog.firstSequence()).isEqualTo(3);
  }

  @Test
  void backlogOfANewLeafCountsAllMessagesOfItsFirstEnvelope() {
    node.store(node.header("stock", 1, 1, 0, 0), 3);
    node.work();
    var leaf =
        new LeafQuery(
            TopicPatterns.digest(rights.orElseThrow().receive()), List.of(), Optional.empty());
    node.topics.leaves().setCursors(Map.of(SHOP, read(Optional.of(leaf)).start()));
    node.pass(2);

    assertThat(List.copyOf(node.topics.leaves().backlogs().values()).getFirst().messages())
        .isEqualTo(3);
  }

  @Test
  void backlogComesInPagesAndTheCursorSurvivesARestart() {
    for (int i = 1; i <= LeafPage.MAX + 5; i++) {
      node.store("stock", "1:" + i);
    }
    node.work();
    assertThat(read().remaining()).isEqualTo(5);

    node.restart();
    node.topics.leaves().connect(_ -> rights, woken::add);

    assertThat(read().entries()).hasSize(5);
  }

  @Test
  void newRightOpensStoredMessagesToALeafThatAsksForThem() throws Exception {
    node.store("news", "1:1");
    node.work();
    assertThat(read().entries()).isEmpty();
    assertThat(lookUp(storedIds()).orElseThrow()).isEmpty();

    rights = Optional.of(LeafRights.parse("news", ""));
    cursor = LogPosition.NONE;

    assertThat(read().entries()).extracting(Announcement::id).isEqualTo(storedIds());
    assertThat(lookUp(storedIds()).orElseThrow()).hasSize(1);
  }

  @Test
  void newRightAppliesFromTheCursorOn() throws Exception {
    node.store("news", "1:1");
    node.work();
    read();
    rights = Optional.of(LeafRights.parse("news", ""));
    node.store("news", "1:2");
    node.arrive("1:1");

    assertThat(read().entries()).extracting(Announcement::id).containsExactly(storedIds().get(1));
  }

  @Test
  void newMachineGetsWhatWasHeldForTheFormerOneWhateverItsAge() throws Exception {
    node.store("stock", "1:1 1:2");
    node.work();
    node.wallMillis += Duration.ofDays(1).toMillis();
    PeerId former = new PeerId("f".repeat(64));
    node.topics.leaves().setCursors(Map.of(former, 1L));
    var query =
        new LogQuery(
            0,
            1,
            0,
            false,
            false,
            Optional.of(Duration.ZERO),
            Optional.empty(),
            true,
            Duration.ZERO,
            Instant.ofEpochMilli(node.wallMillis),
            Optional.empty());
    assertThat(page(query).entries()).as("for another leaf").isEmpty();

    node.members.put(SHOP, new Origin(former, "shop", Origin.Standing.MEMBER, true));

    assertThat(page(query).entries())
        .extracting(Announcement::id)
        .containsExactly(storedIds().get(1));
  }

  @Test
  void pageNamesTheLastPrunedEnvelopeOfEachStrandInItsTopics() throws Exception {
    node.store("stock", "1:1 1:2");
    node.store(IndexedNode.SELF, node.header("stock", 1, 1, 0, 0));
    node.store("sales", "1:1");
    node.work();
    List<TxId> ids = storedIds();
    node.pruneThrough(4);

    assertThat(read().details().pruned()).isEqualTo(ids.subList(1, 3));
  }

  @Test
  void prunedLateEnvelopeStandsForNoOtherAndNoOtherForIt() throws Exception {
    node.arrive("1:1 1:2 2:1 1:3 2:2");
    List<TxId> ids = storedIds();
    node.pruneThrough(5);
    assertThat(read().details().pruned()).isEqualTo(ids.subList(3, 5));
  }

  @Test
  void pageNamesTheEndOfAnAbandonedTimelineButNotOfEachEpoch() throws Exception {
    node.arrive("1:1 1:2 1:3 2:1 2:2");
    node.restart();
    node.topics.leaves().connect(_ -> rights, woken::add);
    node.arrive("3:1");
    List<TxId> ids = storedIds();
    node.pruneThrough(6);
    assertThat(read().details().pruned()).containsExactly(ids.get(2), ids.get(5));
  }

  @Test
  void oldestOfManyPrunedTimelinesAreOnePossibleLoss() {
    node.arrive("1:1 1:2 2:1");
    for (int number = 3; number < 20; number++) {
      node.store("stock", "1:" + number);
    }
    node.arrive("2:2");
    node.pruneThrough(21);
    LeafPage page = read();
    assertThat(page.details().pruned()).hasSize(7);
    assertThat(page.details().losses()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"false, 0", "true, 1"})
  void forgottenTopicIsAPossibleLossUnlessItWasAStrangers(boolean isMember, int losses)
      throws Exception {
    node.arrive(isMember ? IndexedNode.MILL : STRANGER, node.header("stock", 1, 1, 0, 0));
    node.pruneThrough(1);
    for (int i = 0; i < MAX_STRANDS; i++) {
      node.store("other" + i, "1:1");
    }
    node.work();
    assertThat(node.index().forgottenThrough()).isOne();
    assertThat(read().details().losses()).hasSize(losses);
  }

  @Test
  void messageThatWasPrunedBeforeItsOriginsAdmissionIsAPossibleLoss() {
    node.arrive(STRANGER, node.header("stock", 1, 1, 0, 0));
    node.pruneThrough(1);
    node.members.put(STRANGER.id(), new Origin(STRANGER.id(), "new", Origin.Standing.MEMBER, true));
    node.pass(5);
    assertThat(read().details().losses()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"0, news, 0", "1, news, 0", "1, stock, 1"})
  void pruningThatOvertakesARebuildIsALossOnlyIfItTakesWhatTheLeafHasNotRead(
      int prunedBefore, String lastTopic, int losses) throws Exception {
    node.store("old", "1:1 1:2 1:3 1:4 1:5 1:6 1:7 1:8 1:9");
    for (int number = 1; number < 281; number++) {
      node.store("sales", "1:" + number);
    }
    node.store(lastTopic, "1:1");
    node.pruneThrough(prunedBefore);
    node.topics.leaves().setCursors(Map.of(SHOP, 0L));
    Map<PeerId, LeafProgress> saved = new HashMap<>();
    node.topics
        .leaves()
        .evidence()
        .connect(
            Map.of(),
            it -> {
              saved.putAll(it);
              return true;
            });
    node.pass(2);
    node.stop();
    Database.delete(node.folder.resolve(FileNames.TOPICS));

    node.startUntilFirstEntry(leaves -> {
      leaves.connect(_ -> rights, woken::add);
      leaves.setCursors(Map.of(SHOP, 0L));
      leaves.evidence().connect(saved, _ -> true);
    });
    node.store.publications().report(290, 0);
    node.pruneLogThrough(290);
    node.pass(5);

    assertThat(node.index().notices()).hasSize(prunedBefore == 0 ? 1 : 2);
    assertThat(read().details().losses()).hasSize(losses);
  }

  @Test
  void waitingLeafIsWokenByTheRightsThatItHasNow() {
    read();
    rights = Optional.of(LeafRights.parse("news", ""));
    node.arrive("1:1");
    assertThat(woken).isEmpty();
    node.store("news", "1:1");
    node.work();
    assertThat(woken).containsExactly(SHOP);
  }

  @Test
  void copyOfAPrunedEnvelopeIsPermittedOnlyInTheLeafsTopics() throws Exception {
    node.retain(20);
    node.arrive("1:2");
    List<TxId> waiting = storedIds();
    for (int number = 1; number < 28; number++) {
      node.arrive(IndexedNode.MILL, node.header("other", 1, number, 0, 0));
    }
    node.pruneThrough(10);
    node.arrive("1:1");
    assertThat(node.store.withBodies(waiting)).isEmpty();
    // After a first contact, the position in a request is not where its page began.
    var request = new Effect.LookUpForLeaf(SHOP, OptionalLong.of(1_000), waiting);
    assertThat(permitted(request).orElseThrow()).hasSize(1);
    rights = Optional.of(LeafRights.parse("other", ""));
    assertThat(permitted(request).orElseThrow()).isEmpty();
  }

  @Test
  void indexNamesTheOriginsOfDeliveredAndWaitingEnvelopes() throws Exception {
    node.arrive("1:1");
    node.arrive(IndexedNode.NEW_KEY, node.header("sales", 1, 1, 0, 0));
    node.arrive(IndexedNode.NEW_KEY, node.header("sales", 1, 3, 0, 0));
    List<TxId> ids = new ArrayList<>(storedIds());
    ids.add(TxId.hash(new byte[1]));

    assertThat(node.resultOf(node.topics.findOrigins(new Effect.FindOrigins(ids))).entries())
        .extracting(Input.OriginsFound.Entry::origin)
        .containsExactly(IndexedNode.MILL.id(), SHOP, SHOP);
  }

  @Test
  void leafVouchesForItsStrandOnlyUpToItsOutbox() {
    for (int number = 1; number <= 3; number++) {
      node.arrive(IndexedNode.SELF, node.header("sales", 1, number, 0, 0));
    }
    node.arrive("1:1");
    List<StrandMark> marks =
        List.of(
            new StrandMark(IndexedNode.SELF.id(), "sales", 1, 0, 0, 3),
            new StrandMark(IndexedNode.MILL.id(), "stock", 1, 0, 0, 1));

    assertThat(node.resultOf(node.topics.sent(marks, 2))).containsExactly(2L, 0L);
    assertThat(node.resultOf(node.topics.sent(marks, 3))).containsExactly(3L, 0L);
  }

  private List<TxId> storedIds() throws StoreException {
    return node.store.deliveriesAfter(0, 100).stream().map(Delivery::id).toList();
  }

  private LeafPage read() {
    return read(Optional.empty());
  }

  private LeafPage read(Optional<LeafQuery> leaf) {
    var query =
        new LogQuery(
            cursor.run(),
            1,
            0,
            false,
            false,
            Optional.empty(),
            Optional.empty(),
            true,
            Duration.ZERO,
            Instant.ofEpochMilli(node.born),
            leaf);
    LeafPage page = page(query);
    cursor = new LogPosition(page.details().run(), page.next());
    return page;
  }

  private LeafPage page(LogQuery query) {
    Input answer =
        node.resultOf(node.topics.answer(new Effect.ListForLeaf(SHOP, cursor.position(), query)));
    return ((Input.ListedForLeaf) answer).page().orElseThrow();
  }

  private Optional<List<Announcement>> lookUp(List<TxId> ids) {
    return permitted(new Effect.LookUpForLeaf(SHOP, OptionalLong.of(0), ids));
  }

  private Optional<List<Announcement>> permitted(Effect.LookUpForLeaf request) {
    return ((Input.LookedUpForLeaf) node.resultOf(node.topics.answer(request))).permitted();
  }
}
