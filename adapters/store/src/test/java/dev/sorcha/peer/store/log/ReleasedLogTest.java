package dev.sorcha.peer.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.engine.LogLines;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.support.ReleasedData;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pins the format of the log: records, indexes and marks as commit 3e14c3bf wrote them. */
final class ReleasedLogTest {

  @TempDir Path root;

  private static Transaction body(int number, int sizeBytes) {
    return Transaction.of(ByteBuffer.allocate(sizeBytes).putInt(number).array());
  }

  @Test
  void logOfAKilledNodeOpensInFull() throws Exception {
    Path folder = ReleasedData.unpack("3e14c3bf", "segments", root);
    try (LogLines log = LogLines.of(Segment.class);
        OpenStore open = OpenStore.in(folder)) {
      for (int number = 1; number <= 300; number++) {
        assertThat(open.store.find(body(number, 20_000).id()).isPresent())
            .as("body %d", number)
            .isEqualTo(number <= 2 || number >= 149);
      }
      Transaction large = body(302, (1 << 20) + 1);
      assertThat(open.store.find(large.id()).orElseThrow().bytes()).isEqualTo(large.bytes());
      assertThat(open.storedState().held()).hasSize(302);
      assertThat(open.storedState().outbox())
          .extracting(StoredState.OutboxRow::sequence)
          .containsExactly(2L, 302L, 303L);
      assertThat(open.store.subscribers().all().getFirst().acknowledged()).isEqualTo(290);
      assertThat(open.store.firstSequence()).isEqualTo(149);
      assertThat(open.store.status().bytes()).isEqualTo(4_128_677);
      assertThat(open.accept(body(1, 20_000))).isEqualTo(1);
      assertThat(open.accept(body(60, 20_000))).isEqualTo(60);
      assertThat(log.warnings()).isEmpty();
    }
  }

  /** An index that is not understood would be rebuilt from the records without a word. */
  @Test
  void indexesOfCompleteSegmentsAreRead() throws Exception {
    Path queue =
        ReleasedData.unpack("3e14c3bf", "segments", root).resolve(TransactionStore.QUEUE_FILE);
    Path file = LogFiles.folderOf(queue).resolve(LogFiles.segmentName(160));
    try (FileChannel channel = FileChannel.open(file)) {
      SealedIndex index = SealedIndex.open(channel, 160).orElseThrow();

      assertThat(index.count()).isEqualTo(53);
      assertThat(index.find(body(200, 20_000).id()).orElseThrow().position()).isEqualTo(200);
    }
  }
}
