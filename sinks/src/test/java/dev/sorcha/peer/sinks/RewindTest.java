package dev.sorcha.peer.sinks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.client.Delivery;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a sink remembers of a rewind. */
final class RewindTest {
  private final Delivery first = Deliveries.order(1, 1, Optional.empty());
  private final Delivery second = Deliveries.order(2, 2, Optional.empty());

  @Test
  void sinkThatRestartsDuringAReplayKnowsOnlyWhatItHasWrittenAgain(@TempDir Path folder)
      throws Exception {
    try (Sink sink =
        new FileSink(folder, "transactions", 1_000, Optional.empty(), InstantSource.system())) {
      sink.write(Deliveries.items(first, second, first.withRewoundAt(7)), Written.NONE);
    }

    try (Sink sink =
        new FileSink(folder, "transactions", 1_000, Optional.empty(), InstantSource.system())) {
      Written written = sink.written().orElseThrow();
      assertThat(written.has(first)).isTrue();
      assertThat(written.has(second)).isFalse();
      assertThat(written.isOutdatedBy(first.withRewoundAt(7))).isFalse();
      assertThat(written.isOutdatedBy(first.withRewoundAt(8))).isTrue();
    }
  }

  @Test
  void releasedFileKeepsItsRewind(@TempDir Path folder) throws Exception {
    String name = "messages-00000001.jsonl";
    Files.copy(Path.of("../tests/data/c70fece", name), folder.resolve(name));

    try (Sink sink =
        new FileSink(folder, "messages", 1 << 20, Optional.empty(), InstantSource.system())) {
      var marks =
          List.of(new Written.Mark(14, "7b36e9e027e8"), new Written.Mark(15, "d80a1aff10bf"));
      assertThat(sink.written()).contains(new Written(marks, 1_798_755_118_899L));
    }
  }

  @Test
  void cursorInKafkaKeepsTheRewind() {
    Written written = new Written(List.of(), 1_800_000_000_000L).and(List.of(first), 0);

    assertThat(Written.parse(1, written.text())).isEqualTo(written);
  }

  @Test
  void rewindDropsTheDeliveriesWhoseAcknowledgementsWouldUndoIt() throws Exception {
    try (Inbox inbox = new Inbox()) {
      inbox.onNext(second);
      inbox.onNext(first.withRewoundAt(7));

      assertThat(inbox.hasMoved()).isTrue();
      assertThat(inbox.take(2)).map(Delivery::sequence).containsExactly(1L);
      assertThat(inbox.hasMoved()).isFalse();
    }
  }
}
