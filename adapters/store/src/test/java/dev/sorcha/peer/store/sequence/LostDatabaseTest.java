package dev.sorcha.peer.store.sequence;

import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with a new or old database assigns no sequence twice. */
final class LostDatabaseTest {

  @TempDir Path folder;

  private long accept(int from, int count) throws Exception {
    long last = 0;
    try (OpenStore open = OpenStore.in(folder)) {
      for (int i = from; i < from + count; i++) {
        last = open.accept(transaction("number " + i));
      }
    }
    return last;
  }

  private void moveDatabase(Path to) throws IOException {
    Files.createDirectories(to);
    for (Path file : database(folder)) {
      Files.move(file, to.resolve(file.getFileName()));
    }
  }

  private static List<Path> database(Path in) throws IOException {
    try (Stream<Path> files = Files.list(in)) {
      return files.filter(file -> file.getFileName().toString().startsWith("tx_queue")).toList();
    }
  }

  @Test
  void continuesAfterTheSequencesOfALostDatabase() throws Exception {
    assertThat(accept(0, 8)).isEqualTo(8);
    moveDatabase(folder.resolve("elsewhere"));

    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.status().lostThrough()).isEqualTo(8);
      // A reader with an older cursor learns of the gap.
      assertThat(open.store.firstSequence()).isEqualTo(9);
      assertThat(open.accept(transaction("after the loss"))).isEqualTo(9);
    }
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.status().lostThrough()).isZero();
    }
  }

  @Test
  void continuesAfterTheSequencesOfALostDatabaseWithoutMark() throws Exception {
    accept(0, 8);
    moveDatabase(folder.resolve("elsewhere"));
    Files.delete(folder.resolve(SequenceMark.FILE));

    assertThat(accept(8, 1)).isGreaterThan(1_000_000_000_000L).isLessThan(1L << 53);
  }

  @Test
  void continuesAfterTheSequencesMissingInAnOldCopy() throws Exception {
    accept(0, 1);
    Path copy = Files.createDirectory(folder.resolve("copy"));
    for (Path file : database(folder)) {
      if (Files.isRegularFile(file)) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    long last = accept(1, 5);
    Files.copy(
        copy.resolve(TransactionStore.QUEUE_FILE),
        folder.resolve(TransactionStore.QUEUE_FILE),
        java.nio.file.StandardCopyOption.REPLACE_EXISTING);

    assertThat(accept(6, 1)).isGreaterThan(last);
  }

  @Test
  void oldDatabaseHasEverythingWhenPutBack() throws Exception {
    accept(0, 8);
    moveDatabase(folder.resolve("elsewhere"));
    long afterTheLoss = accept(8, 1);
    moveDatabase(folder.resolve("new one"));
    for (Path file : database(folder.resolve("elsewhere"))) {
      Files.move(file, folder.resolve(file.getFileName()));
    }

    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.find(transaction("number 7").id())).isPresent();
      assertThat(open.store.maxAssignedSequence()).isGreaterThanOrEqualTo(afterTheLoss);
      assertThat(open.accept(transaction("later"))).isGreaterThan(afterTheLoss);
    }
  }

  @Test
  void firstStartBeginsAtSequenceOne() throws Exception {
    assertThat(accept(0, 1)).isEqualTo(1);
  }
}
