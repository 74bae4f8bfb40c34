package dev.sorcha.peer.topics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.index.TopicIndex;
import dev.sorcha.peer.topics.indexing.IndexLimits;
import dev.sorcha.peer.topics.leaves.SlowPeriods;
import dev.sorcha.peer.topics.order.Origin;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the real indexes of a hub and a leaf conclude about the leaf's strands. */
@Tag("system")
final class StrandComparisonTest {
  private static final PeerId MILL = IndexedNode.MILL.id();
  private static final Duration DAY = Duration.ofDays(1);

  private final IndexedNode hub;
  private final IndexedNode leaf;
  private Optional<Comparison.AgeLimit> limit = Optional.empty();

  StrandComparisonTest(@TempDir Path ofHub, @TempDir Path ofLeaf) throws StoreException {
    hub = new IndexedNode(ofHub, IndexLimits.DEFAULT);
    leaf = new IndexedNode(ofLeaf, IndexLimits.DEFAULT);
    leaf.members.put(IndexedNode.SELF.id(), new Origin(MILL, "mill", Origin.Standing.MEMBER, true));
    connect(hub);
    connect(leaf);
  }

  private static void connect(IndexedNode node) {
    node.topics.leaves().connect(_ -> Optional.of(LeafRights.parse("", "stock,stock.*")), _ -> {});
  }

  @AfterEach
  void close() {
    hub.close();
    leaf.close();
  }

  /** The hub gives up its holes before the comparison. */
  @ParameterizedTest
  @CsvSource({
    "1:1 1:2 2:1 2:2 3:1 3:2 4:1, 0, ''",
    "1:1 1:2 2:1, 0, 2:2 3:1 3:2 4:1",
    "1:1 2:1 2:2 3:2 4:1, 0, 1:2 3:1",
    "1:1 1:2 4:1, 0, 2:1 2:2 3:1 3:2",
    "3:1, 0, 1:1 1:2 2:1 2:2 3:2 4:1",
    "'', 0, 1:1 1:2 2:1 2:2 3:1 3:2 4:1",
    "'', 1, 1:1 1:2 2:1 2:2 3:1 3:2 4:1"
  })
  void leafOffersWhatTheHubLacks(String atHub, long passedByMembers, String offered)
      throws Exception {
    leaf.arrive("1:1 1:2 2:1 2:2 3:1 3:2 4:1");
    if (!atHub.isEmpty()) {
      hub.arrive(atHub);
      hub.resultOf(hub.topics.release(IndexedNode.ALL, Optional.empty()));
      hub.restart();
      connect(hub);
    }

    assertThat(String.join(" ", offered(passedByMembers))).isEqualTo(offered);
  }

  @Test
  void newHubWantsEarlierMessagesOnlyIfNoMemberHasPassedThem() throws Exception {
    long before = hub.born - 1_000;
    leaf.store(IndexedNode.MILL, new EnvelopeHeader("stock", 1, 1, 0, 0, before, 0));
    var second = new EnvelopeHeader("stock", 1, 2, 0, 0, before, before);
    leaf.arrive(IndexedNode.MILL, second);

    assertThat(offered(0)).containsExactly("1:1", "1:2");
    assertThat(offered(1)).containsExactly("1:2");
    assertThat(offered(2)).isEmpty();

    hub.arrive(IndexedNode.MILL, second);
    hub.resultOf(hub.topics.release(IndexedNode.ALL, Optional.empty()));

    assertThat(hub.delivered()).containsExactly("1:2 began earlier");
    assertThat(offered(0)).as("the one question, in case the leaf's clock was slow").isEmpty();
    assertThat(ends("").ends()).isEmpty();
  }

  @Test
  void rebuiltIndexAsksOnceForWhatPrecedesItsOldestMessageAndReportsNothing() throws Exception {
    hub.arrive("1:1");
    hub.pruneThrough(1);
    leaf.arrive("1:1 1:2");
    long now = System.currentTimeMillis();
    var third = new EnvelopeHeader("stock", 1, 3, 0, 0, now, now);
    leaf.arrive(IndexedNode.MILL, third);
    hub.store(IndexedNode.MILL, third);
    hub.stop();
    Database.delete(hub.folder.resolve(FileNames.TOPICS));
    hub.start();
    connect(hub);
    hub.pass(1);
    hub.restart();
    connect(hub);

    assertThat(offered(3)).containsExactly("1:1", "1:2");

    hub.pass(1);
    assertThat(hub.topics.facts().unrecovered()).isEmpty();
    hub.restart();
    connect(hub);

    assertThat(ends("").ends()).isEmpty();
  }

  @Test
  void findingEndsWhenTheSuppliedMessageTurnsOutToFollowPrunedOnes() throws Exception {
    hub.arrive("1:1");
    hub.pruneThrough(1);
    leaf.arrive("1:1");
    hub.stop();
    Database.delete(hub.folder.resolve(FileNames.TOPICS));
    hub.start();
    connect(hub);
    long now = System.currentTimeMillis();
    var second =
        new EnvelopeHeader(
            "stock",
            1,
            2,
            0,
            0,
            now + 1_000,
            hub.store.firstKnown().orElseThrow().receivedAt().toEpochMilli());
    leaf.arrive(IndexedNode.MILL, second);
    assertThat(offered(0)).containsExactly("1:1", "1:2");

    hub.arrive(IndexedNode.MILL, second);
    hub.resultOf(hub.topics.release(IndexedNode.ALL, Optional.empty()));
    hub.pass(2);

    assertThat(hub.delivered()).endsWith("1:2 began earlier");
    assertThat(hub.topics.facts().unrecovered()).isEmpty();
  }

  /** The hub remembers one day. The clocks are in days after the date of the envelope. */
  @ParameterizedTest
  @CsvSource({"0, 0, 1:2", "2, 2, ''", "0, 9, 1:2", "9, 0, 1:2"})
  void envelopeIsTooOldOnlyIfItIsByBothClocks(int leafsClock, int hubsClock, String offered)
      throws Exception {
    hub.arrive("1:1");
    leaf.arrive("1:1 1:2");
    Instant date = Instant.now();
    leaf.wallMillis = date.plus(DAY.multipliedBy(leafsClock)).toEpochMilli();
    limit = Optional.of(new Comparison.AgeLimit(DAY, date.plus(DAY.multipliedBy(hubsClock))));

    assertThat(String.join(" ", offered(0))).isEqualTo(offered);
  }

  @Test
  void envelopeOfASlowClockIsAsOldAsItsCorrectedDate() throws Exception {
    hub.arrive("1:1");
    leaf.arrive("1:1 1:2");
    Duration lag = DAY.multipliedBy(9);
    Instant corrected = Instant.now().plus(lag);
    var period =
        new SlowPeriods.Period(
            leaf.born, System.currentTimeMillis(), lag.toMillis(), corrected.toEpochMilli());
    leaf.wallMillis = corrected.toEpochMilli();
    limit = Optional.of(new Comparison.AgeLimit(DAY, corrected));
    assertThat(offered(0)).isEmpty();

    leaf.topics.leaves().connectSlowPeriods(() -> new SlowPeriods(List.of(period)));

    assertThat(offered(0)).containsExactly("1:2");
  }

  @Test
  void epochsThatTheHubHasForgottenAreNotOffered() throws Exception {
    for (int epoch = 1; epoch <= 12; epoch++) {
      hub.store("stock", epoch + ":1 " + epoch + ":2");
      leaf.store("stock", epoch + ":1 " + epoch + ":2");
    }
    hub.work();
    leaf.arrive("13:1");

    assertThat(offered(0)).containsExactly("13:1");
  }

  @Test
  void restoredLeafOffersWhatItPublishedBeforeItGotItsOlderMessagesBack() throws Exception {
    hub.arrive("1:1 1:2");
    leaf.arrive("2:1");
    leaf.resultOf(leaf.topics.release(IndexedNode.ALL, Optional.empty()));
    leaf.arrive("1:1 1:2 2:2");

    assertThat(offered(0)).containsExactly("2:1", "2:2");
  }

  @Test
  void epochThatTheHubCannotNameIsOfferedAlthoughTheOneBeforeItIsPruned() throws Exception {
    hub.arrive("1:1 1:2 4:1");
    hub.resultOf(hub.topics.release(IndexedNode.ALL, Optional.empty()));
    leaf.arrive("1:1 1:2 2:1 2:2 3:1 3:2 4:1");
    leaf.pruneThrough(2);

    assertThat(offered(0)).containsExactly("2:1", "2:2", "3:1", "3:2");
  }

  @Test
  void beginningOfAStrandIsStillWantedWhenAWithdrawnRightReturns() throws Exception {
    hub.arrive("1:1");
    hub.pruneThrough(1);
    leaf.arrive("1:1 1:2");
    long now = System.currentTimeMillis();
    var third = new EnvelopeHeader("stock", 1, 3, 0, 0, now, now);
    leaf.arrive(IndexedNode.MILL, third);
    hub.store(IndexedNode.MILL, third);
    hub.stop();
    Database.delete(hub.folder.resolve(FileNames.TOPICS));
    hub.start();
    hub.pass(1);
    var withdrawn = new LeafRights(List.of(), List.of(), List.of("stock"));
    hub.topics.leaves().connect(_ -> Optional.of(withdrawn), _ -> {});
    var end = new Comparison.Target(ends("").ends().getFirst(), 0);
    perform(
        hub, new Comparison.FindLacks(Optional.empty(), List.of(end), true, OptionalInstant.NONE));

    connect(hub);

    assertThat(offered(3)).containsExactly("1:1", "1:2");
  }

  @Test
  void newHubWantsWhatFollowsItsFirstMessageAlthoughThatPredatesTheHub() throws Exception {
    long before = hub.born - 1_000;
    for (int number = 1; number <= 3; number++) {
      leaf.store(
          IndexedNode.MILL,
          new EnvelopeHeader("stock", 1, number, 0, 0, before, number == 1 ? 0 : before));
    }
    leaf.work();
    hub.arrive(IndexedNode.MILL, new EnvelopeHeader("stock", 1, 2, 0, 0, before, before));
    hub.resultOf(hub.topics.release(IndexedNode.ALL, Optional.empty()));

    assertThat(offered(2)).contains("1:3");
  }

  @Test
  void longStrandComesInSeveralOffers() throws Exception {
    List<String> sales =
        IntStream.rangeClosed(1, Comparison.MAX_OFFERED + 3).mapToObj(n -> "1:" + n).toList();
    hub.arrive("1:1");
    leaf.arrive(String.join(" ", sales));

    assertThat(offered(0)).isEqualTo(sales.subList(1, sales.size()));
  }

  @Test
  void equalPageCostsOnlyItsDigest() {
    for (int i = 0; i < Comparison.MAX_STREAMS; i++) {
      hub.store("stock.a" + i, "1:1");
      leaf.store("stock.a" + i, "1:1");
    }
    leaf.store("stock.b", "1:1");
    hub.work();
    leaf.work();

    Comparison.Ends first = ends("");

    assertThat(first.ends()).isEmpty();
    assertThat(ends(first.nextAfter()).ends())
        .extracting(Comparison.End::topic)
        .containsExactly("stock.b");
  }

  @Test
  void discardedDeadLetterIsNotOffered() throws Exception {
    Transaction sale =
        Transaction.owning(leaf.seal(IndexedNode.MILL, leaf.header("stock", 1, 1, 0, 0)));
    leaf.store.save(new Change.Accept(sale, false));
    leaf.arrive("1:2");
    assertThat(offered(0)).containsExactly("1:1", "1:2");

    leaf.store.save(
        new Change.Bury(
            new DeadLetter(
                sale.id(),
                sale.size(),
                1,
                Instant.EPOCH,
                5,
                Instant.EPOCH,
                Instant.EPOCH,
                "declined",
                0)));
    leaf.store.save(new Change.Discard(List.of(sale.id()), Instant.EPOCH));
    leaf.work();

    assertThat(offered(0)).containsExactly("1:2");
  }

  @Test
  void inventedLossesNameOnlyTheLeafsOwnStrandsAndGiveNoReaderAGap() {
    List<Comparison.Target> invented =
        Stream.of("stock.a", "stock.b", "stock.c", "stock.d", "stock.e", "payroll")
            .map(topic ->
                new Comparison.Target(
                    new Comparison.End(topic, 1, Long.MAX_VALUE, 0, Long.MAX_VALUE), 0))
            .toList();

    perform(hub, new Comparison.FindLacks(Optional.empty(), invented, true, OptionalInstant.NONE));
    hub.pass(1);

    assertThat(hub.topics.facts().unrecovered())
        .hasSize(4)
        .allMatch(it -> it.origin().equals("mill") && it.topic().startsWith("stock."));
    assertThat(hub.index().last()).isZero();
  }

  @Test
  void findingEndsAfterADayAndReturnsOnlyForAnotherLoss() throws Exception {
    leaf.arrive("1:1");
    offered(0);
    hub.pass(1);
    assertThat(hub.topics.facts().unrecovered()).hasSize(1);

    hub.skip(Duration.ofDays(1));
    offered(0);
    hub.pass(1);
    assertThat(hub.topics.facts().unrecovered()).isEmpty();

    leaf.arrive("1:2");
    offered(0);
    hub.pass(1);
    assertThat(hub.topics.facts().unrecovered()).hasSize(1);
  }

  private Comparison.Ends ends(String afterTopic) {
    return (Comparison.Ends)
        perform(
            leaf,
            (Comparison.AskEnds)
                perform(hub, new Comparison.Summarise(Optional.empty(), afterTopic)));
  }

  /** Compares the first page, and transfers nothing. */
  private List<String> offered(long passedByMembers) throws StoreException {
    var targets =
        ends("").ends().stream().map(it -> new Comparison.Target(it, passedByMembers)).toList();
    Map<TxId, String> names = new HashMap<>();
    for (long cursor = 0; cursor < leaf.index().last(); ) {
      TopicIndex.Page page = leaf.index().read(IndexedNode.ALL, cursor);
      page.entries().forEach(it -> names.put(it.hash(), it.epoch() + ":" + it.firstNumber()));
      cursor = page.scannedThrough();
    }
    List<String> offered = new ArrayList<>();
    for (var lack :
        ((Comparison.Lacks)
                perform(
                    hub,
                    new Comparison.FindLacks(
                        Optional.empty(), targets, false, OptionalInstant.NONE)))
            .lacks()) {
      long after = 0;
      do {
        var offer =
            (Comparison.Offer)
                perform(leaf, new Comparison.AskOffer(Optional.empty(), lack, after, limit));
        assertThat(offer.envelopes()).hasSizeLessThanOrEqualTo(Comparison.MAX_OFFERED);
        offer.envelopes().forEach(it -> offered.add(names.get(it.id())));
        after = offer.nextAfter();
      } while (after > 0);
    }
    perform(hub, new Comparison.FindLacks(Optional.empty(), targets, true, OptionalInstant.NONE));
    return offered;
  }

  private static Comparison.Result perform(IndexedNode node, Comparison.Task task) {
    Input result = node.resultOf(node.topics.answer(new Effect.CompareStrands(MILL, MILL, task)));
    return ((Input.StrandsCompared) result).result().orElseThrow();
  }
}
