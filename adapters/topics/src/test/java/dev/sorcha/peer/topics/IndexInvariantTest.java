package dev.sorcha.peer.topics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Sql;
import dev.sorcha.peer.topics.index.IndexInvariant;
import dev.sorcha.peer.topics.indexing.IndexLimits;
import java.nio.file.Path;
import java.sql.Connection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class IndexInvariantTest {
  @Test
  void eachInvariantNoticesTheChangeThatBreaksIt(@TempDir Path folder) throws Exception {
    try (IndexedNode node = new IndexedNode(folder, IndexLimits.DEFAULT)) {
      node.arrive("1:1 1:2 1:4");
      try (Connection on = Database.connect(folder.resolve(FileNames.TOPICS), false)) {
        node.pass(2);
        for (IndexInvariant invariant : IndexInvariant.values()) {
          assertThat(node.topics.brokenInvariants()).doesNotContain(invariant.name());
          Sql.execute(on, changeThatBreaks(invariant));
          assertThat(node.topics.brokenInvariants()).contains(invariant.name());
        }
      }
      node.stop();
    }
  }

  private static String changeThatBreaks(IndexInvariant invariant) {
    return switch (invariant) {
      case POSTINGS_MATCH_THE_ROWS -> "UPDATE postings SET bits = 2";
      case EACH_POSITION_HAS_ONE_USE ->
          "INSERT INTO pruned (last, listing) SELECT last, listing FROM entries";
      case EACH_ENVELOPE_HAS_AT_MOST_ONE_ENTRY -> "UPDATE entries SET identity = x'01'";
      case HOLDS_COVER_THEIR_ENVELOPES -> "UPDATE entries SET needs_from = sequence + 1";
      case MILESTONES_COVER_EARLIER_ROWS -> "INSERT INTO milestones VALUES (1, 2, 1, 0, NULL)";
      case SUMMARIES_ADD_UP_THE_ENTRIES -> "UPDATE summaries SET messages = 3";
      case ORIGINS_COUNT_THEIR_STRANDS -> "UPDATE origins SET streams = 2";
      case WAITS_MATCH_THE_WAITING_ENVELOPES -> "UPDATE waiting SET wait = wait + 1";
      case COPIES_ARE_WAITING_OR_DELIVERED -> "INSERT INTO copies VALUES (99, NULL, x'', x'')";
      case COUNTERS_IN_MEMORY_MATCH_THE_TABLES -> "DELETE FROM waiting";
    };
  }
}
