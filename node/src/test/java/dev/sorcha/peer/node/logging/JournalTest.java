package dev.sorcha.peer.node.logging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.LoggedEvent;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.events.EventFile;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JournalTest {

  private Instant now = Instant.EPOCH;

  @Test
  void floodOfStorageFailuresIsReportedEveryTenSeconds(@TempDir Path folder) {
    try (EventFile file = EventFile.open(folder)) {
      Journal journal = new Journal(Optional.of(file), () -> now);

      for (int i = 0; i < 1_500; i++) {
        journal.published(new NodeEvent.StorageFailed(new TxId(i, 0, 0, 0), "the disk is full"));
        now = now.plusMillis(10);
      }

      assertThat(file.after(0, 100))
          .extracting(LoggedEvent::code)
          .containsExactly("storage-failed", "storage-failed");
    }
  }
}
