package dev.sorcha.peer.topics.index;

import static dev.sorcha.peer.topics.index.IndexFixture.origin;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.Bookmark;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.StrandKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each read on two indexes and counts SQLite's steps. The larger one has ten times the
 * envelopes, topics and origins, and the same messages of the first shop and of {@code all.prices}.
 */
@Tag("system")
final class QueryCostTest {
  private static final int ROUNDS = 100;
  private static final long END = Long.MAX_VALUE;

  /** A search by time passes the entries since a milestone, whose number depends on chance. */
  private static final int STEPS_FROM_MILESTONE = 8 * Milestones.INTERVAL;

  private static final String SHOP = "origin:" + origin(0).hex();
  private static final List<String> FILTERS =
      List.of(
          "sales.shop-0",
          "all.prices,sales.shop-0",
          "sales.*," + SHOP,
          "*," + SHOP,
          "?*," + SHOP,
          "common," + SHOP,
          "all.*," + SHOP + ",key:valid",
          "retired,key:valid",
          "?nothing.*");

  private static final List<IndexFixture> INDEXES = new ArrayList<>();

  private interface Read {
    Object on(IndexFixture it) throws StoreException;
  }

  @BeforeAll
  static void fill(@TempDir Path small, @TempDir Path large) throws StoreException {
    INDEXES.add(filled(small, 1));
    INDEXES.add(filled(large, 10));
  }

  private static IndexFixture filled(Path folder, int scale) throws StoreException {
    IndexFixture it = new IndexFixture(folder);
    int origins = 20 * scale;
    for (int i = 0; i < 600 * scale; i++) {
      it.add("all.idle-" + i, 1 + i % origins, 1);
    }
    it.prune(List.copyOf(it.entries.subList(0, 300 * scale)));
    for (int round = 0, other = 0; round < ROUNDS; round++) {
      it.add("all.prices", 0, 1);
      it.add("sales.shop-0", 0, 1);
      it.add("common", 0, 1);
      for (int i = 0; i < 4 * scale; i++, other++) {
        int shop = 1 + other % origins;
        it.add("sales.shop-" + shop, shop, 10);
        it.add("common", shop, 10);
        it.add("retired", shop, 1, KeyStatus.RETIRED, 1);
        it.add("?all.prices", shop, 1, KeyStatus.UNKNOWN, 1);
      }
    }
    return it;
  }

  @AfterAll
  static void close() {
    INDEXES.forEach(IndexFixture::close);
  }

  @Test
  void noReadOfASubscriberPaysForOtherTopicsOrOrigins() throws StoreException {
    Map<String, Read> reads = new LinkedHashMap<>();
    AtomicInteger readers = new AtomicInteger();
    for (String filter : FILTERS) {
      MessageSelection selection = MessageSelection.parse(filter);
      reads.put("read " + filter, it -> it.index.read(selection, 0));
      reads.put("read back " + filter, it -> it.index.readBack(selection, it.last));
      reads.put("last 90 of " + filter, it -> it.index.cursorBeforeLast(selection, 90));
      reads.put("pruned of " + filter, it -> it.index.prunedAfter(selection, 0));
      reads.put(
          "backlog of " + filter,
          it -> it.index.backlog("reader " + readers.incrementAndGet(), selection, 0));
    }
    assertSameCost(reads, 0);
  }

  @Test
  void noPagePaysForTheMessagesAroundIt() throws StoreException {
    MessageSelection all = MessageSelection.parse("?*");
    List<TopicFilter> topics = List.of(TopicFilter.parse("all.*"));
    assertSameCost(
        Map.of(
            "read", it -> it.index.read(all, middleOf(it).last()),
            "read back", it -> it.index.readBack(all, middleOf(it).last()),
            "last", it -> it.index.cursorBeforeLast(all, 200),
            "backlog", it -> it.index.backlog("near", all, it.last - 500),
            "entry", it -> it.index.entryAt(it.sequence / 2),
            "count at", it -> it.index.countAt(List.of(it.sequence, it.sequence / 2)),
            "count after", it -> it.index.countAfter(List.of(it.sequence - 99)),
            "topics", it -> it.index.summaries(topics, "all.idle-4", 20),
            "forgotten", it -> it.index.forgottenThrough(),
            "newest", it -> it.index.newestEnvelope()),
        0);
  }

  @Test
  void noReadForALeafPaysForIdleTopicsOrOtherTraffic() throws StoreException {
    List<String> all = List.of("all.*");
    StrandKey strand = new StrandKey(origin(0), "common", true);
    assertSameCost(
        Map.of(
            "page", it -> it.leaves.between(all, List.of(), middleOf(it).last(), END, 40),
            "one price", it -> it.leaves.between(all, List.of(), lastPrice(it).last() - 1, END, 40),
            "added topic",
                it ->
                    it.leaves.between(
                        List.of("common", "all.prices"), List.of("common"), 0, END, 40),
            "backlog",
                it -> it.index.backlog("leaf", LeafRows.selectionOf(all), lastPrice(it).last() - 1),
            "news", it -> it.leaves.topicsAfter(it.last - 50),
            "stream", it -> it.leaves.ofStrand(strand, 0, 40),
            "epoch", it -> it.leaves.beforeEpochs(strand, List.of(2L)),
            "copy", it -> it.leaves.withCopy(lastPrice(it).hash())),
        0);
  }

  @Test
  void noSearchByTimeOrSequencePaysForTheHistory() throws StoreException {
    var alarms = new PriorityTopics(List.of("all.*"));
    assertSameCost(
        Map.of(
            "since", it -> it.index.cursorAfterSequence(middleOf(it).sequence()),
            "first contact",
                it ->
                    it.leaves.before(
                        List.of("all.*"), lastPrice(it).receivedAt(), _ -> true, it.last),
            "pending", it -> it.leaves.firstFrom(lastPrice(it).sequence(), origin(0), "common"),
            "hints",
                it -> {
                  var range =
                      new HintRows.Range(List.of("*"), origin(1), 0, middleOf(it).sequence(), 0);
                  return new HintRows(it.file, alarms).first(range, it.last, 10);
                }),
        STEPS_FROM_MILESTONE);
  }

  @Test
  void bookmarkOfAQuietSubscriberCostsNothingForOtherTopics() throws StoreException {
    MessageSelection prices = MessageSelection.parse("sales.shop-0");
    Read search =
        it ->
            it.file.query(
                on -> BookmarkSearch.next(on, prices, it.last, new Bookmark(0, 0), it.sequence));
    assertSameCost(Map.of("bookmark", search), 0);
  }

  /** The control: a search that lacks a fitting index is noticed. */
  @Test
  void scanForAnOriginCostsTenTimesAsMuch() throws StoreException {
    String scan = "SELECT sum(count) FROM entries WHERE origin = unhex(?)";
    List<Long> steps = stepsOf(it -> it.file.query(on -> on.number(scan, origin(0).hex())));

    assertThat(steps.getLast()).isGreaterThan(5 * steps.getFirst() + STEPS_FROM_MILESTONE);
  }

  @Test
  void completeListsAndLongCountsLetTheIndexerInAfterOneSlice() throws Exception {
    MessageSelection all = MessageSelection.parse("?*");
    assertThat(shareBeforeTheIndexer(it -> it.index.summaries(List.of(TopicFilter.ALL))))
        .isLessThan(0.5);
    assertThat(shareBeforeTheIndexer(it -> it.index.countAfter(List.of(0L)))).isLessThan(0.5);
    assertThat(shareBeforeTheIndexer(it -> it.index.backlog("far", all, 0))).isLessThan(0.5);
    assertThat(shareBeforeTheIndexer(it -> it.index.cursorBeforeLast(all, 5_000))).isLessThan(0.5);
    assertThat(shareBeforeTheIndexer(it -> it.file.batch(() -> it.index.countAfter(List.of(0L)))))
        .as("a reader that keeps the connection")
        .isEqualTo(1);
  }

  /** Returns how much of a read is done when a thread that waits from its start gets the file. */
  private static double shareBeforeTheIndexer(Read read) throws Exception {
    IndexFixture it = INDEXES.getLast();
    FutureTask<Long> turn = new FutureTask<>(() -> it.file.batch(() -> it.steps));
    Thread indexer = new Thread(turn);
    it.onStep =
        () -> {
          it.onStep = () -> {};
          indexer.start();
          await().until(() -> indexer.getState() == Thread.State.WAITING);
        };
    long steps = it.stepsOf(() -> read.on(it));
    return (double) Math.min(steps, turn.get()) / steps;
  }

  /** The price in the middle of the rounds. */
  private static IndexEntry middleOf(IndexFixture it) {
    return prices(it).get(ROUNDS / 2);
  }

  private static IndexEntry lastPrice(IndexFixture it) {
    return prices(it).getLast();
  }

  private static List<IndexEntry> prices(IndexFixture it) {
    return it.entries.stream().filter(entry -> entry.listing().equals("all.prices")).toList();
  }

  private static List<Long> stepsOf(Read read) throws StoreException {
    List<Long> steps = new ArrayList<>();
    for (IndexFixture it : INDEXES) {
      steps.add(it.stepsOf(() -> read.on(it)));
    }
    return steps;
  }

  private static void assertSameCost(Map<String, Read> reads, int allowance) throws StoreException {
    SoftAssertions softly = new SoftAssertions();
    for (Map.Entry<String, Read> read : reads.entrySet()) {
      List<Long> steps = stepsOf(read.getValue());
      System.out.println(read.getKey() + ": " + steps);
      softly
          .assertThat(steps.getLast())
          .as("steps of '%s', which were %d", read.getKey(), steps.getFirst())
          .isBetween(1L, steps.getFirst() * 5 / 4 + 100 + allowance);
    }
    softly.assertAll();
  }
}
