package dev.sorcha.peer.topics.index;

import static dev.sorcha.peer.topics.index.IndexFixture.origin;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.seeds.Seeds;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.Uptime;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the reads of the index with a filter over all its entries. */
final class PostingsTest {
  private static final List<String> LISTINGS =
      List.of("a", "a.b", "a.b.c", "a.c", "ab", "?a.b", "?z");
  private static final List<String> FILTERS =
      List.of(
          "*",
          "?*",
          "a",
          "a.*",
          "a.*,a.b.*,a.b,ab",
          "?a.b",
          "a.b.*,key:valid",
          "*,origin:" + origin(0).hex(),
          "?a.*,key:valid,origin:" + origin(1).hex() + ",origin:" + origin(2).hex(),
          "*,origin:nobody");

  @AutoClose private final IndexFixture it;
  private final List<IndexEntry> pruned = new ArrayList<>();

  PostingsTest(@TempDir Path folder) throws StoreException {
    it = new IndexFixture(folder);
  }

  @Test
  @Tag("random")
  void readsAgreeWithTheEntriesWhileTheseComeAndGo() throws StoreException {
    Random random = new Random(Seeds.next(3));
    for (int round = 0; round < 6; round++) {
      change(random);
      assertThat(it.file.query(PostingCheck::isExact)).isTrue();
      assertReads(random);
    }
  }

  @Test
  void indexOfVersion2IsMigratedAlsoAfterAnInterruption() throws StoreException {
    Random random = new Random(1);
    for (int round = 0; round < 6; round++) {
      change(random);
    }
    var progress =
        new IndexProgress(
            it.sequence, 0, 0, OptionalLong.empty(), 0, 0, new Uptime(0, 0), RescanState.NONE);
    it.file.commit(progress);
    it.file.write(on ->
        on.execute(
            """
            DROP TABLE postings; DROP TABLE milestones; DROP TABLE posting_backfill;
            CREATE TABLE listings (listing TEXT); CREATE INDEX entries_by_listing ON entries (listing);
            PRAGMA user_version = 2
            """));
    it.file.commit(progress);
    it.file.abandon();
    assertThat(it.file.load()).contains(progress);

    it.file.write(PostingBackfill::fillPage);
    it.file.commit(progress);
    it.file.write(PostingBackfill::fillPage);
    it.file.abandon();
    assertThat(it.file.load()).contains(progress);
    assertThat(it.file.query(PostingCheck::isExact)).isFalse();
    PostingBackfill.run(it.file, progress);

    assertThat(it.file.query(PostingCheck::isExact)).isTrue();
    assertReads(random);
  }

  @Test
  void readerThatMeetsALostEntryReportsDamageInsteadOfSkippingIt() throws StoreException {
    it.add("a", 0, 1);
    it.add("a", 0, 1);
    it.file.write(on -> on.update("DELETE FROM entries WHERE last = 1"));

    assertThatThrownBy(() -> it.index.read(MessageSelection.parse("a"), 0))
        .hasMessageContaining("an entry is missing");
    assertThat(it.file.isDamaged()).isTrue();
  }

  private void change(Random random) throws StoreException {
    for (int i = 0; i < 150; i++) {
      it.add(
          LISTINGS.get(random.nextInt(LISTINGS.size())),
          random.nextInt(4),
          random.nextInt(8) == 0 ? random.nextInt(1, 200) : 1,
          random.nextInt(5) == 0 ? KeyStatus.RETIRED : KeyStatus.VALID,
          1);
    }
    List<IndexEntry> some =
        it.entries.stream().limit(90).filter(_ -> random.nextInt(3) > 0).toList();
    it.prune(some);
    pruned.addAll(some);
  }

  private void assertReads(Random random) throws StoreException {
    for (String filter : FILTERS) {
      MessageSelection selection = MessageSelection.parse(filter);
      long cursor = random.nextLong(it.last);
      List<IndexEntry> selected = it.entries.stream().filter(selection::matches).toList();
      List<IndexEntry> later = selected.stream().filter(entry -> entry.last() > cursor).toList();
      long lastPruned =
          pruned.stream().filter(selection::matches).mapToLong(IndexEntry::last).max().orElse(0);

      assertThat(readAll(selection, cursor)).as(filter).isEqualTo(later);
      assertThat(readAllBack(selection)).as(filter).isEqualTo(selected.reversed());
      assertThat(it.index.prunedAfter(selection, 0)).as(filter).isEqualTo(lastPruned);
      assertThat(it.index.backlog(filter, selection, cursor).messages())
          .as(filter)
          .isEqualTo(messagesAfter(selected, cursor));
      assertThat(messagesAfter(selected, it.index.cursorBeforeLast(selection, 300)))
          .as(filter)
          .isEqualTo(Math.min(300, messagesAfter(selected, 0)));
    }
    IndexEntry any = it.entries.get(random.nextInt(it.entries.size()));
    assertThat(it.index.cursorAfterSequence(any.sequence() - 1)).isEqualTo(any.first() - 1);
    assertThat(it.leaves.between(List.of("a.*"), List.of("a.b.*"), 0, it.last, 10_000))
        .filteredOn(LeafRows.Stored.class::isInstance)
        .map(LeafRows.Item::position)
        .isEqualTo(
            it.entries.stream()
                .filter(entry -> List.of("a.b", "a.c").contains(entry.listing()))
                .map(IndexEntry::last)
                .toList());
  }

  private static long messagesAfter(List<IndexEntry> entries, long cursor) {
    return entries.stream().mapToLong(it -> Math.clamp(it.last() - cursor, 0, it.count())).sum();
  }

  private List<IndexEntry> readAll(MessageSelection selection, long after) throws StoreException {
    List<IndexEntry> all = new ArrayList<>();
    for (long cursor = after; cursor < it.last; ) {
      TopicIndex.Page page = it.index.read(selection, cursor);
      all.addAll(page.entries());
      cursor = page.scannedThrough();
    }
    return all;
  }

  private List<IndexEntry> readAllBack(MessageSelection selection) throws StoreException {
    List<IndexEntry> all = new ArrayList<>();
    for (long unread = it.last; unread > 0; ) {
      TopicIndex.OlderPage page = it.index.readBack(selection, unread);
      all.addAll(page.entries());
      unread = page.unreadThrough();
    }
    return all;
  }
}
