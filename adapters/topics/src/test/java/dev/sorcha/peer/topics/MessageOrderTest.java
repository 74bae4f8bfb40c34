package dev.sorcha.peer.topics;

import static dev.sorcha.peer.topics.IndexedNode.MILL;
import static dev.sorcha.peer.topics.IndexedNode.NEW_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.context.Neighbourhood;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.indexing.IndexLimits;
import dev.sorcha.peer.topics.order.Origin;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order within a strand: epochs, forks, keys and wrong clocks. */
final class MessageOrderTest {
  private static final long YEAR = Duration.ofDays(365).toMillis();

  @AutoClose private final IndexedNode node;

  MessageOrderTest(@TempDir Path folder) throws StoreException {
    node = new IndexedNode(folder, IndexLimits.DEFAULT);
    node.hubHasPassed = Long.MAX_VALUE;
  }

  private void admitNewKey() {
    node.members.put(NEW_KEY.id(), new Origin(MILL.id(), "mill", Origin.Standing.MEMBER, true, 1));
  }

  private void arriveTwentyEpochs() {
    for (int epoch = 1; epoch <= 20; epoch++) {
      node.store("stock", epoch + ":1 " + epoch + ":2");
    }
    node.work();
  }

  /** An envelope of a timeline that follows the first message. */
  private EnvelopeHeader timeline(long epoch, long number, long time) {
    return new EnvelopeHeader("stock", epoch, number, 1, 1, time, node.born + 1_001);
  }

  @Test
  void envelopesThatArriveBackwardsAreDeliveredInOrder() throws Exception {
    node.arrive("3:1 2:2 2:1 1:2 1:1");
    assertThat(node.delivered()).containsExactly("1:1", "1:2", "2:1", "2:2", "3:1");
    assertThat(node.topics.status().waiting()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  @Tag("system")
  void waitEndsOnANodeThatFetchesSomethingEveryThirdSecond(int busySecond) throws Exception {
    node.around = openNetwork(false);
    node.arrive("1:1 1:3");
    node.pass(121);

    for (int second = 0; second < 50; second++) {
      node.around = openNetwork(second % 3 != busySecond);
      node.pass(1);
    }

    assertThat(node.delivered()).containsExactly("1:1", "1:3 lacking 1:2-2");
  }

  private static Neighbourhood openNetwork(boolean isUpToDate) {
    return new Neighbourhood(
        false, true, isUpToDate, false, Set.of(), Set.of(IndexedNode.HUB), Set.of());
  }

  @Test
  void hundredWaitingEpochsKeepTheirOrder() throws Exception {
    for (int epoch = 100; epoch >= 2; epoch--) {
      node.store("stock", epoch + ":2 " + epoch + ":1");
    }
    node.arrive("1:1");
    node.pass(2);
    assertThat(node.delivered())
        .hasSize(199)
        .filteredOn(it -> it.contains(" "))
        .containsExactly("2:1 lacking 1:2-2");
  }

  @Test
  void messageFromBeforeAnEpochThatFollowsNothingIsLate() throws Exception {
    node.arrive(MILL, node.header("stock", 2, 1, 0, 0));
    node.arrive("1:1");
    assertThat(node.delivered()).containsExactly("2:1", "1:1 late");
  }

  @Test
  void whatWasMissingIsLateAlsoAfterARestart() throws Exception {
    node.arrive("1:1 1:4 1:6");
    node.pass(2);
    node.restart();
    node.arrive("1:3 1:7 1:3");
    assertThat(node.delivered())
        .containsExactly(
            "1:1", "1:4 lacking 1:2-3", "1:6 lacking 1:5-5", "1:3 late", "1:7", "1:3 reused");
  }

  @Test
  void lostEndOfAnEpochIsNamedAndThenLate() throws Exception {
    node.arrive("1:1 2:1");
    node.pass(2);
    node.arrive("1:2");
    assertThat(node.delivered()).containsExactly("1:1", "2:1 lacking 1:2-2", "1:2 late");
  }

  @Test
  void epochsBehindAWhollyLostOneAreLate() throws Exception {
    node.arrive("1:1 4:1");
    node.pass(2);
    node.arrive("1:2 2:1 3:2 4:2");
    assertThat(node.delivered())
        .containsExactly("1:1", "4:1 lacking 3:1-2", "1:2 late", "2:1 late", "3:2 late", "4:2");
  }

  @Test
  void onlyTheFirstHoleOfAStrandPredatesTheNode() throws Exception {
    node.arrive(MILL, new EnvelopeHeader("stock", 1, 500, 0, 0, node.born - 8, node.born - 9));
    node.arrive(MILL, new EnvelopeHeader("stock", 1, 502, 0, 0, node.born - 6, node.born - 7));
    node.pass(2);
    assertThat(node.delivered()).containsExactly("1:500 began earlier", "1:502 lacking 1:501-501");
  }

  @Test
  void restoredOriginIsNotHeldUpEvenIfItFollowsAForgottenEpoch() throws Exception {
    arriveTwentyEpochs();
    node.arrive(MILL, node.header("stock", 30, 1, 19, 1));
    node.arrive(MILL, node.header("stock", 31, 1, 2, 1));
    assertThat(node.delivered()).endsWith("20:2", "30:1", "31:1");
  }

  @Test
  void replayIsNeverTheNextMessage() throws Exception {
    arriveTwentyEpochs();
    assertThat(node.delivered()).hasSize(40);
    arriveTwentyEpochs();
    assertThat(node.delivered()).hasSize(40).allMatch(it -> it.matches(".* (late|reused)"));
    node.arrive("20:3");
    assertThat(node.delivered()).containsExactly("20:3");
  }

  @Test
  void restoredOriginDoesNotOvertakeEarlierArrivalsThatAreReady() throws Exception {
    node.arrive("1:1 1:3 1:4 1:6");
    node.store("stock", "1:2");
    node.arrive(MILL, node.header("stock", 2, 1, 1, 1));
    assertThat(node.delivered()).startsWith("1:1", "1:2", "1:3", "1:4", "2:1");
  }

  @Test
  void olderTimelineOfAForkIsLate() throws Exception {
    node.arrive("1:1");
    node.arrive(MILL, node.header("stock", 3, 1, 1, 1));
    node.arrive(MILL, node.header("stock", 2, 1, 1, 1));
    node.arrive(MILL, node.header("stock", 2, 2, 1, 1));
    node.arrive(MILL, node.header("stock", 3, 2, 1, 1));
    assertThat(node.delivered()).containsExactly("1:1", "3:1", "2:1 late", "2:2 late", "3:2");
  }

  @Test
  void timelineFromAClockThatWasAheadDoesNotSilenceTheLiveOrigin() throws Exception {
    node.arrive("1:1");
    node.arrive(MILL, timeline(3, 1, node.born + 3_000));
    node.arrive(MILL, timeline(2, 1, node.born + YEAR));
    node.arrive(MILL, timeline(3, 2, System.currentTimeMillis() + 10_000));
    node.arrive(MILL, timeline(2, 2, node.born + YEAR + 1));
    assertThat(node.delivered()).containsExactly("1:1", "3:1", "2:1", "3:2", "2:2 late");
  }

  @Test
  void originWithASlowClockIsNextAgainOnceItIsCorrected() throws Exception {
    node.arrive("1:1");
    node.arrive(MILL, timeline(2, 1, node.born + 2_000));
    node.arrive(MILL, timeline(3, 1, node.born - YEAR));
    node.arrive(MILL, timeline(3, 2, System.currentTimeMillis() + 10_000));
    assertThat(node.delivered()).containsExactly("1:1", "2:1", "3:1 late", "3:2");
  }

  @Test
  void clockThatWasSetBackDoesNotDisturbAChain() throws Exception {
    long past = node.born - YEAR;
    node.arrive("1:1");
    node.arrive(MILL, new EnvelopeHeader("stock", 3, 1, 2, 1, past + 1, past));
    node.arrive(MILL, timeline(2, 1, past));
    assertThat(node.delivered()).containsExactly("1:1", "2:1", "3:1");
  }

  @Test
  void originWhoseClockWentBackInALostEpochIsNotLate() throws Exception {
    long past = node.born - YEAR;
    node.arrive("1:1");
    node.arrive(MILL, new EnvelopeHeader("stock", 3, 1, 2, 1, past + 1, past, 1));
    node.restart();
    node.pass(2);
    node.arrive(MILL, new EnvelopeHeader("stock", 3, 2, 2, 1, past + 2, past + 1, 1));
    assertThat(node.delivered()).containsExactly("1:1", "3:1 lacking 2:1-1", "3:2");
  }

  @Test
  void epochFromBeforeASetbackOfTheClockIsLateDespiteItsLaterTime() throws Exception {
    long past = node.born - YEAR;
    node.arrive(MILL, new EnvelopeHeader("stock", 3, 1, 2, 1, past + 1, past, 1));
    node.pass(2);
    node.arrive(MILL, new EnvelopeHeader("stock", 1, 1, 0, 0, past + 100, 0));
    assertThat(node.delivered()).containsExactly("3:1 began earlier", "1:1 late");
  }

  @Test
  void restoredOriginThatCountsFewerSetbacksWaitsForItsPreviousEpoch() throws Exception {
    admitNewKey();
    long now = node.born;
    node.arrive(MILL, new EnvelopeHeader("stock", 1, 1, 0, 0, now, 0, 2));

    node.arrive(NEW_KEY, new EnvelopeHeader("stock", 3, 1, 2, 1, now + 2, now + 1, 0));
    node.arrive(MILL, new EnvelopeHeader("stock", 2, 1, 1, 1, now + 1, now, 0));

    assertThat(node.delivered()).containsExactly("1:1", "2:1", "3:1");
  }

  @Test
  void epochFromAfterASetbackOfTheClockIsNotReportedAsPassed() throws Exception {
    node.arrive("1:1");
    var before = new StrandMark(MILL.id(), "stock", 7, 0, node.born - YEAR, 1);
    var after = new StrandMark(MILL.id(), "stock", 8, 1, node.born - YEAR, 1);
    assertThat(node.resultOf(node.topics.passed(List.of(before, after))))
        .containsExactly(Long.MAX_VALUE, 0L);
  }

  @Test
  void retiredKeyCannotDisturbItsSuccessor() throws Exception {
    admitNewKey();
    node.arrive("1:1");
    // It takes the successor's epoch and number first, and later claims to follow them.
    node.arrive(MILL, timeline(2, 1, node.born + YEAR));
    node.arrive(NEW_KEY, node.header("stock", 2, 1, 1, 1));
    node.restart();
    node.arrive(MILL, node.header("stock", 9, 1, 2, 1));
    node.arrive(MILL, node.header("stock", 2, 2, 1, 1));
    node.arrive(NEW_KEY, node.header("stock", 2, 2, 1, 1));
    assertThat(node.delivered())
        .containsExactly("1:1", "2:1", "2:1", "9:1 late", "2:2 late", "2:2");
  }

  @Test
  void waitingEnvelopeKeepsItsPlaceWhenTheRankOfItsKeyBecomesKnown() throws Exception {
    var thirdKey = new EnvelopeSigner(TestKeys.pair("third key"), new KnownSignatures());
    node.hubHasPassed = 0;
    node.arrive("1:1");
    // The certificate of the third key arrives before the statements about the second.
    node.members.put(thirdKey.id(), new Origin(MILL.id(), "mill", Origin.Standing.MEMBER, true, 0));
    node.arrive(thirdKey, node.header("stock", 3, 1, 2, 2));
    admitNewKey();
    node.members.put(thirdKey.id(), new Origin(MILL.id(), "mill", Origin.Standing.MEMBER, true, 2));

    node.arrive(NEW_KEY, node.header("stock", 2, 1, 1, 1));
    node.arrive(NEW_KEY, node.header("stock", 2, 2, 1, 1));
    node.arrive(thirdKey, node.header("stock", 3, 2, 2, 2));

    assertThat(node.delivered()).containsExactly("1:1", "2:1", "2:2", "3:1", "3:2");
  }

  private void grant(String topics) {
    node.members.put(
        MILL.id(),
        new Origin(MILL.id(), "mill", Origin.Standing.MEMBER, true)
            .asLeaf(Optional.of(LeafRights.parse("", topics))));
  }

  @Test
  void envelopesOfALeafAreAStrangersInEachTopicUntilItsGrantArrives() throws Exception {
    grant("sales");
    node.store("sales", "1:1");
    node.store("stock", "1:1 1:2");
    node.store("prices", "1:1");
    node.pass(2);
    assertThat(node.delivered())
        .containsExactly("1:1", "1:1 stranger", "1:2 stranger", "1:1 stranger");

    grant("sales,stock");
    node.pass(2);
    assertThat(node.delivered()).containsExactly("1:1", "1:2");

    node.restart();
    node.pass(2);
    assertThat(node.delivered()).isEmpty();
    grant("*");
    node.pass(2);
    assertThat(node.delivered()).containsExactly("1:1");
  }

  @Test
  void storedEnvelopesBecomeTheMembersWhenTheAdmissionArrives() throws Exception {
    node.arrive("1:1");
    node.arrive(NEW_KEY, node.header("stock", 2, 1, 1, 1));
    node.arrive(NEW_KEY, node.header("orders", 7, 1, 0, 0));
    assertThat(node.delivered()).containsExactly("1:1", "7:1 stranger");
    node.restart();
    admitNewKey();
    node.arrive(NEW_KEY, node.header("orders", 7, 2, 0, 0));
    node.pass(5);
    assertThat(node.delivered()).containsExactly("2:1", "7:1", "7:2");
    assertThat(node.index().backlog("all", IndexedNode.ALL, 0).messages()).isEqualTo(4);
  }

  @Test
  void pruningThatOvertakesTheScanAfterAnAdmissionIsAGap() throws Exception {
    int envelopes = 600;
    for (int number = 1; number <= envelopes; number++) {
      node.store(NEW_KEY, node.header("orders", 7, number, 0, 0));
    }
    node.pass(2);
    long last = node.index().last();
    admitNewKey();

    node.tickUntil(() -> node.index().last() > last);
    node.pruneLogThrough(envelopes - 1);
    node.pass(2);

    assertThat(node.index().notices()).hasSize(1);
  }

  @Test
  void strangerCannotMoveAMembersNumbers() throws Exception {
    node.arrive("1:1");
    node.arrive(NEW_KEY, node.header("stock", 2, 1, 1, 900));
    node.pass(32);
    node.arrive("1:2");
    assertThat(node.delivered()).containsExactly("1:1", "2:1 lacking 1:1-900 stranger", "1:2");
  }
}
