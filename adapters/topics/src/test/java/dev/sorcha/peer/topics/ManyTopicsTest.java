package dev.sorcha.peer.topics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.context.Neighbourhood;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicIndex;
import dev.sorcha.peer.topics.indexing.IndexLimits;
import dev.sorcha.peer.topics.order.HoleRule;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.util.introspection.FieldSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.ProgressHandler;

/** More strands and waiting envelopes than memory holds. */
final class ManyTopicsTest {
  private static final int MAX_IDLE_STEPS = 1_000;

  @AutoClose private final IndexedNode node;

  ManyTopicsTest(@TempDir Path folder) throws StoreException {
    node = new IndexedNode(folder, IndexLimits.DEFAULT);
  }

  @Test
  @Tag("system")
  void strandThatHasLeftTheCacheContinuesAtOnce() throws Exception {
    node.arrive("1:1 1:2");
    storeInEach(16_500, "1:1");
    node.arrive("1:3");
    assertThat(node.delivered()).hasSize(16_503).endsWith("1:3");
  }

  @Test
  @Tag("long")
  void hundredThousandTopicsThatAllWaitKeepTheirOrderAndThenCostNothing() throws Exception {
    storeInEach(100_000, "1:2");
    node.pass(2);
    assertThat(node.topics.status().waiting()).isEqualTo(100_000);
    storeInEach(100_000, "1:1");
    assertThat(node.delivered()).hasSize(200_000).allMatch(it -> it.matches("1:[12]"));
    assertThat(numbersByTopic().values()).hasSize(100_000).allMatch(List.of(1L, 2L)::equals);
    assertThat(databaseStepsOfAnIdleSecond()).isBetween(1, MAX_IDLE_STEPS);
  }

  private Map<String, List<Long>> numbersByTopic() throws StoreException {
    Map<String, List<Long>> numbers = new HashMap<>();
    for (long cursor = 0; cursor < node.index().last(); ) {
      TopicIndex.Page page = node.index().read(IndexedNode.ALL, cursor);
      for (IndexEntry entry : page.entries()) {
        numbers.computeIfAbsent(entry.listing(), _ -> new ArrayList<>()).add(entry.firstNumber());
      }
      cursor = page.scannedThrough();
    }
    return numbers;
  }

  @Test
  @Tag("system")
  void manyWaitsAreNotAllReviewedEverySecondAndStillEndOnTime() throws Exception {
    node.around =
        new Neighbourhood(false, true, true, false, Set.of(IndexedNode.HUB), Set.of(), Set.of());
    // The search for damage ends while the index is empty.
    node.pass(5);
    storeInEach(1_000, "1:2");
    node.pass(1);

    AtomicInteger steps = countDatabaseSteps();
    node.pass(5);
    assertThat(steps).hasValueBetween(1, 5 * MAX_IDLE_STEPS);

    node.pass(HoleRule.TIMEOUT.toSeconds() - 5);
    assertThat(node.delivered()).hasSize(1_000).containsOnly("1:2 lacking 1:1-1");
  }

  @Test
  @Tag("system")
  void idleNodeWithASubscriberDoesNoWorkForEachTopic() throws Exception {
    storeInEach(2 * MAX_IDLE_STEPS, "1:1");

    assertThat(databaseStepsOfAnIdleSecond()).isBetween(1, MAX_IDLE_STEPS);
  }

  private int databaseStepsOfAnIdleSecond() throws Exception {
    MessageSelection devices = MessageSelection.parse("device.*");
    node.store.subscribers().open(ShareOwner.EMBEDDED, "erp", 0, 0, devices.text()).join();
    // After a start, the search for damage reads one page of the index each second.
    node.pass(60 + node.store.lastSequence() / 100);
    var backlog = node.index().backlog("erp", devices, 0);
    AtomicInteger steps = countDatabaseSteps();
    node.pass(1);
    assertThat(node.index().backlog("erp", devices, 0)).isEqualTo(backlog);
    return steps.get();
  }

  private AtomicInteger countDatabaseSteps() throws SQLException {
    AtomicInteger steps = new AtomicInteger();
    ProgressHandler.setHandler(
        FieldSupport.extraction()
            .fieldValue("file.connection.connection", Connection.class, node.index()),
        1,
        new ProgressHandler() {
          @Override
          protected int progress() {
            steps.incrementAndGet();
            return 0;
          }
        });
    return steps;
  }

  private void storeInEach(int topics, String envelope) {
    for (int i = 1; i <= topics; i++) {
      node.store("device." + i, envelope);
      if (i % 500 == 0) {
        node.work();
      }
    }
  }
}
