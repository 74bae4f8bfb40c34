package dev.sorcha.peer.store.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.store.sql.Database;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PublicationRowsTest {
  @Test
  void limitRemovesTheHeadThatWasIdleForLongest(@TempDir Path folder) throws Exception {
    try (Connection on = Database.ofQueue(folder.resolve("queue.db")).openWriter()) {
      var rows = new PublicationRows(on);
      for (String topic : List.of("a", "b", "c", "a")) {
        rows.putHead(topic, new byte[] {1});
        rows.write(on, 0).run();
      }

      PublicationRows.trimHeads(on, 2);

      assertThat(PublicationRows.head(on, "a")).isPresent();
      assertThat(PublicationRows.head(on, "b")).isEmpty();
      assertThat(PublicationRows.head(on, "c")).isPresent();
    }
  }

  @Test
  void changeDuringACommitWaitsForTheNextOne(@TempDir Path folder) throws Exception {
    try (Connection on = Database.ofQueue(folder.resolve("queue.db")).openWriter()) {
      var rows = new PublicationRows(on);
      rows.putBlock(1, ByteBuffer.wrap(new byte[] {1}));
      Runnable afterCommit = rows.write(on, 0);
      rows.putBlock(1, ByteBuffer.wrap(new byte[] {1, 2}));
      afterCommit.run();
      rows.write(on, 0).run();

      assertThat(PublicationRows.block(on, 1).orElseThrow()).containsExactly(1, 2);
      assertThat(rows.isDirty()).isFalse();
    }
  }
}
