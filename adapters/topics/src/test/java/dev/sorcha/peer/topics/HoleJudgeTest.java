package dev.sorcha.peer.topics;

import static dev.sorcha.peer.topics.IndexedNode.HUB;
import static dev.sorcha.peer.topics.IndexedNode.MILL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.health.TopicFacts;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.context.Neighbourhood;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.indexing.IndexLimits;
import dev.sorcha.peer.topics.order.NumberRange;
import dev.sorcha.peer.topics.order.Origin;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a wait for missing messages ends. */
@Tag("system")
final class HoleJudgeTest {
  private static final String GIVEN_UP = "1:3 lacking 1:2-2";

  @AutoClose private final IndexedNode node;

  /** There is room for copies of about eight envelopes. */
  HoleJudgeTest(@TempDir Path folder) throws StoreException {
    node = new IndexedNode(folder, new IndexLimits(100, 2_000));
    node.arrive("1:1");
    assertThat(node.delivered()).containsExactly("1:1");
  }

  @Test
  void messageOnItsWayIsAwaitedAndReportedWithFewQuestions() throws Exception {
    node.hubHasPassed = 1;
    node.arrive("1:3");
    node.pass(59);
    assertThat(node.topics.status().stalled()).isEmpty();
    node.pass(2);
    assertThat(node.topics.status().stalled().getFirst().lacking())
        .containsExactly(new NumberRange(1, 2, 2));
    assertThat(node.topics.facts().stall())
        .contains(
            new TopicFacts.Stall("mill", "stock", 1, List.of("2"), Duration.ofSeconds(61), false));
    assertThat(node.askedMarks).isBetween(1, 20);
    node.arrive("1:2");
    assertThat(node.delivered()).containsExactly("1:2", "1:3");
  }

  @Test
  void answerSettlesOnlyTheHolesThatTheNeighbourHasPassed() throws Exception {
    node.hubHasPassed = 4;
    node.arrive("1:6 1:3 1:4");
    node.pass(5);
    assertThat(node.delivered()).containsExactly(GIVEN_UP, "1:4");
    var mark = new StrandMark(MILL.id(), "stock", 1, 0, node.born, 6);
    assertThat(node.resultOf(node.topics.passed(List.of(mark)))).containsExactly(4L);
  }

  @Test
  void envelopeThatIsStoredButNotIndexedIsNeverMissing() throws Exception {
    node.arrive("1:3");
    IntStream.rangeClosed(4, 300).forEach(number -> node.store("stock", "1:" + number));
    node.store("stock", "1:2");
    var _ = node.resultOf(node.topics.release(IndexedNode.ALL, Optional.empty()));
    assertThat(node.delivered()).hasSize(299).noneMatch(it -> it.contains(" "));
  }

  @Test
  void holeOfARemovedOriginEndsAfterTheLogsWereRead() throws Exception {
    node.members.put(MILL.id(), new Origin(MILL.id(), "mill", Origin.Standing.REMOVED, true));
    node.around = IndexedNode.OFFLINE;
    node.arrive("1:3");
    node.pass(5);
    assertThat(node.delivered()).isEmpty();
    node.around = IndexedNode.LINKED;
    node.pass(1);
    assertThat(node.delivered()).containsExactly(GIVEN_UP);
  }

  @Test
  void importEndsAWaitOnlyWithoutALink() throws Exception {
    node.arrive("1:3");
    node.topics.onImported();
    node.pass(1);
    node.around = IndexedNode.OFFLINE;
    node.pass(5);
    assertThat(node.delivered()).isEmpty();
    node.topics.onImported();
    node.work();
    assertThat(node.delivered()).containsExactly(GIVEN_UP);
  }

  @Test
  void importDoesNotEndTheWaitForALinkedLeaf() throws Exception {
    node.around =
        new Neighbourhood(true, false, false, false, Set.of(), Set.of(), Set.of(MILL.id()));
    node.arrive("1:3");
    node.topics.onImported();
    node.pass(5);
    assertThat(node.delivered()).isEmpty();

    node.around = new Neighbourhood(true, false, false, false, Set.of(), Set.of(), Set.of(HUB));
    node.topics.onImported();
    node.work();
    assertThat(node.delivered()).containsExactly(GIVEN_UP);
  }

  @Test
  void longestWaitIsCountedAcrossRestarts() throws Exception {
    node.around = IndexedNode.OFFLINE;
    node.arrive("1:3");
    node.pass(IndexedNode.MAX_WAIT.toSeconds() - 2);
    node.restart();
    node.pass(1);
    assertThat(node.delivered()).isEmpty();
    node.pass(1);
    assertThat(node.delivered()).containsExactly(GIVEN_UP);
  }

  @Test
  void operatorReleasesOnlyWhatWaitsInTheChosenTopics() throws Exception {
    node.store("orders", "1:2");
    node.arrive("1:3");
    assertThat(
            node.resultOf(
                node.topics.release(MessageSelection.parse("stock"), Optional.of(MILL.id()))))
        .isEqualTo(1);
    node.arrive("1:5");
    node.pass(2);
    assertThat(node.delivered()).containsExactly(GIVEN_UP);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void timerRemainsWhereNobodyCanBeAskedAndProgressRestartsIt(boolean isPrivate) throws Exception {
    node.around = new Neighbourhood(isPrivate, true, true, false, Set.of(), Set.of(HUB), Set.of());
    node.arrive("1:4");
    node.pass(20);
    node.arrive("1:2");
    node.pass(29);
    assertThat(node.delivered()).containsExactly("1:2");
    node.pass(1);
    assertThat(node.delivered()).containsExactly("1:4 lacking 1:3-3");
  }

  @Test
  void neighbourThatCannotBeAskedStartsNoTimerWhileTheOriginAnswers() throws Exception {
    node.around =
        new Neighbourhood(true, true, true, false, Set.of(MILL.id()), Set.of(HUB), Set.of());
    node.arrive("1:3");
    node.pass(40);
    assertThat(node.delivered()).isEmpty();
  }

  @Test
  void beginningOfAStrandIsAwaitedFromAnArchive() throws Exception {
    node.hubHasPassed = Long.MAX_VALUE;
    node.around = new Neighbourhood(true, true, true, true, Set.of(HUB), Set.of(), Set.of());
    node.arrive(MILL, new EnvelopeHeader("old", 5, 2, 0, 0, node.born - 1, node.born - 2));
    node.pass(61);
    assertThat(node.topics.status().stalled().getFirst().awaitsArchive()).isTrue();
    node.arrive(MILL, new EnvelopeHeader("old", 5, 1, 0, 0, node.born - 2, 0));
    assertThat(node.delivered()).containsExactly("5:1", "5:2");
  }

  @Test
  void newMessageOutlastsABacklogThatFillsTheStore() throws Exception {
    node.retain(20);
    node.arrive("1:30");
    for (int number = 2; number < 29; number++) {
      node.arrive("1:" + number);
      assertThat(node.delivered()).containsExactly("1:" + number);
    }
    node.pruneThrough(10);
    node.arrive("1:29");
    node.pass(2);
    assertThat(node.delivered()).containsExactly("1:29", "1:30");
    IndexEntry last = node.index().read(IndexedNode.ALL, 29).entries().getLast();
    assertThat(node.store.withBodies(List.of(last.hash()))).isEmpty();
    byte[] copy = node.index().copyOf(last).orElseThrow().bytes();
    assertThat(node.index().partOfCopy(last, 1, 3).orElseThrow())
        .containsExactly(copy[1], copy[2], copy[3]);
  }

  @Test
  void withoutRoomTheHeaviestStrandGivesUpItsFirstHoleBeforePruning() throws Exception {
    node.retain(40);
    node.store("orders", "1:2");
    node.arrive("1:90");
    List<String> delivered = new ArrayList<>();
    for (int number = 3; number <= 60; number++) {
      node.arrive("1:" + number);
      delivered.addAll(node.delivered());
    }
    assertThat(delivered)
        .hasSize(58)
        .filteredOn(it -> !it.matches("1:\\d+"))
        .containsExactly(GIVEN_UP);
    assertThat(node.topics.status().waiting()).isEqualTo(2);
  }
}
