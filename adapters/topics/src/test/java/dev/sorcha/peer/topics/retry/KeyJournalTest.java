package dev.sorcha.peer.topics.retry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KeyJournalTest {
  @TempDir Path folder;
  private long saved;

  @Test
  void unsavedKeysAreKeptAcrossRestarts() {
    write(1, 300);
    saved = 10;
    write(301, 600);

    assertThat(open(600).load())
        .containsAll(LongStream.rangeClosed(11, 600).mapToObj(KeyJournalTest::keys).toList());
  }

  @Test
  void savedKeysAreOverwritten() throws IOException {
    KeyJournal journal = open(0);
    for (long sequence = 1; sequence <= 1_000; sequence++) {
      saved = sequence - 10;
      journal.add(keys(sequence), sequence - 1);
    }
    journal.flush();

    assertThat(open(1_000).load()).contains(keys(991), keys(1_000)).doesNotContain(keys(1));
    assertThat(Files.size(folder.resolve("retries.0"))).isLessThan(2 * KeyJournal.MIN_FILE_BYTES);
  }

  @Test
  void tornRecordIsReplacedByTheNext() throws IOException {
    write(1, 2);
    byte[] bytes = Files.readAllBytes(folder.resolve("retries.0"));
    bytes[bytes.length - 1]++;
    Files.write(folder.resolve("retries.0"), bytes);
    write(3, 3);

    assertThat(open(3).load()).containsExactly(keys(1), keys(3));
  }

  @Test
  void fileThatCannotBeWrittenDoesNotFailThePublisher() throws IOException {
    Files.createDirectory(folder.resolve("retries.0"));
    write(1, 2);

    assertThat(open(2).load()).isEmpty();
  }

  private void write(long first, long last) {
    KeyJournal journal = open(first - 1);
    var _ = journal.load();
    LongStream.rangeClosed(first, last).forEach(it -> journal.add(keys(it), it - 1));
    journal.flush();
  }

  private KeyJournal open(long lastSequence) {
    return new KeyJournal(folder, lastSequence, () -> saved);
  }

  private static EnvelopeKeys keys(long number) {
    var key = new RequestKey(new UUID(1, number), 2, (short) 3, (short) 4);
    return new EnvelopeKeys(
        new PeerId("ab".repeat(32)),
        new EnvelopeHeader("stock", 5, number, 6, 7, 8, 9, 10),
        1,
        List.of(new KeyUse(key, new TxId(number, 0, 0, 0), 5, number, 1)));
  }
}
