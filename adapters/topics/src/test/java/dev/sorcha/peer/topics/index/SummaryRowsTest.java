package dev.sorcha.peer.topics.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the filters, pages and limits of the list of topics. */
final class SummaryRowsTest {
  private static final int MAX_ROWS = 10;
  private static final String ORIGIN = "a".repeat(64);

  @AutoClose private final IndexFixture it;

  SummaryRowsTest(@TempDir Path folder) throws StoreException {
    it = new IndexFixture(folder);
  }

  private void add(String... listings) throws StoreException {
    for (String listing : listings) {
      it.file.write(
          on -> on.update("INSERT INTO summaries VALUES (?, ?, 1, 1, 0)", listing, ORIGIN));
    }
  }

  private void addDevices(int count) throws StoreException {
    it.file.write(on ->
        on.update(
            "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)"
                + " INSERT INTO summaries SELECT format('device.%06d', i), ?, 1, 1, i FROM n",
            count, ORIGIN));
  }

  private SummaryRows of(String... filters) {
    return new SummaryRows(it.file, Stream.of(filters).map(TopicFilter::parse).toList(), MAX_ROWS);
  }

  private static List<String> names(TopicSummaries found) {
    return found.rows().stream().map(TopicSummary::listing).toList();
  }

  @Test
  void pagesHaveEachTopicOnceTogetherWithItsStrangers() throws StoreException {
    add("-", "9z", "?A", "a", "?a", "a-b", "a.b", "z");

    assertThat(names(of("*").page("", 4))).containsExactly("-", "9z", "?A", "a", "?a");
    assertThat(names(of("*", "a.*").page("a", 3))).containsExactly("a-b", "a.b", "z");
    assertThat(of("*").page("a", 3).isTruncated()).isFalse();
    assertThat(of("*").page("a", 2).isTruncated()).isTrue();
    assertThat(names(of("a.*", "a.b").mostRecent())).containsExactly("a.b");
    assertThat(names(of().page("", 9))).isEmpty();
  }

  @Test
  void cutListSaysSoAndHidesNoTopicFromANarrowerFilter() throws StoreException {
    add("orders");
    addDevices(MAX_ROWS);

    assertThat(names(of("*").mostRecent())).hasSize(MAX_ROWS).doesNotContain("orders");
    assertThat(of("*").mostRecent().isTruncated()).isTrue();
    assertThat(of("*").page("", 100).isTruncated()).isTrue();
    assertThat(of("device.*").mostRecent().isTruncated()).isFalse();
    assertThat(names(of("orders").mostRecent())).containsExactly("orders");
  }

  @Test
  void pageAmongAHundredThousandTopicsTakesFewDatabaseSteps() throws StoreException {
    addDevices(100_000);

    long steps =
        it.stepsOf(() -> {
          for (String filter : List.of("*", "device.*", "device.050001")) {
            assertThat(names(of(filter).page("device.050000", 1))).containsExactly("device.050001");
          }
          return true;
        });
    assertThat(steps).isBetween(1L, 2_000L);
  }

  @Test
  void listOfSeveralSlicesHasTheMostRecentOfAll() throws StoreException {
    addDevices(2_500);

    assertThat(names(of("*").mostRecent())).hasSize(MAX_ROWS).startsWith("device.002500");
  }
}
