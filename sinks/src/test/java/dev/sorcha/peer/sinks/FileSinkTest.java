package dev.sorcha.peer.sinks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file sink beside jobs that collect its files. */
final class FileSinkTest {

  private static final Instant MIDNIGHT = Instant.parse("2026-03-02T00:00:00Z");

  @TempDir Path folder;
  private Instant now = MIDNIGHT.minusSeconds(1);

  /** A sink without a period reads the clock only between its check of the file and the write. */
  private Runnable duringWrite = () -> {};

  private FileSink open(Optional<Duration> period) throws IOException {
    return new FileSink(
        folder,
        "transactions",
        1 << 20,
        period,
        () -> {
          duringWrite.run();
          return now;
        });
  }

  private static void write(Sink sink, long number) throws Exception {
    sink.write(Deliveries.items(Deliveries.order(number, number, Optional.empty())), Written.NONE);
  }

  private Path file(int number) {
    return folder.resolve(String.format(Locale.ROOT, "transactions-%08d.jsonl", number));
  }

  private List<Integer> sequences(int number) throws IOException {
    return Files.readAllLines(file(number)).stream()
        .map(line -> Integer.valueOf(line.split("[:,]", -1)[1]))
        .toList();
  }

  private void emptyFolder() {
    for (File each : Objects.requireNonNull(folder.toFile().listFiles())) {
      assertThat(each.delete()).isTrue();
    }
  }

  @Test
  void otherUsersCannotReadTheFiles() throws Exception {
    try (Sink sink = open(Optional.empty())) {
      write(sink, 1);
    }

    assertThat(Files.getPosixFilePermissions(file(1)))
        .doesNotContain(PosixFilePermission.OTHERS_READ);
  }

  @Test
  void batchAfterADeletionGoesIntoANewFile() throws Exception {
    try (Sink sink = open(Optional.empty())) {
      write(sink, 1);
      Files.delete(file(1));
      write(sink, 2);
    }

    assertThat(sequences(2)).containsExactly(2);
  }

  @Test
  void batchWhoseFileIsDeletedDuringTheWriteIsWrittenAgain() throws Exception {
    try (Sink sink = open(Optional.empty())) {
      write(sink, 1);
      duringWrite = () -> file(1).toFile().delete();
      write(sink, 2);
    }

    assertThat(sequences(2)).containsExactly(2);
  }

  @Test
  void writeFailsIfEveryFileDisappears() throws Exception {
    try (Sink sink = open(Optional.empty())) {
      duringWrite = this::emptyFolder;

      assertThatThrownBy(() -> write(sink, 1)).hasMessageContaining("keeps removing");
    }
  }

  @Test
  void replacedFileIsLeftAlone() throws Exception {
    try (Sink sink = open(Optional.empty())) {
      write(sink, 1);
      Path copy = Files.copy(file(1), folder.resolve("copy"));
      Files.move(copy, file(1), StandardCopyOption.REPLACE_EXISTING);
      write(sink, 2);
    }

    assertThat(sequences(1)).containsExactly(1);
    assertThat(sequences(2)).containsExactly(2);
  }

  @Test
  void deletedFolderIsCreatedAndLockedAgain() throws Exception {
    try (Sink sink = open(Optional.empty())) {
      write(sink, 1);
      emptyFolder();
      Files.delete(folder);
      write(sink, 2);

      assertThat(sequences(2)).containsExactly(2);
      assertThatThrownBy(() -> open(Optional.empty())).isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void nameOfACompressedFileIsNotUsedAgain() throws Exception {
    Files.createFile(Path.of(file(7) + ".gz"));

    try (Sink sink = open(Optional.empty())) {
      write(sink, 1);
    }

    assertThat(sequences(8)).containsExactly(1);
  }

  @Test
  void quietSinkFinishesItsFileAtTheEndOfThePeriodButLeavesNoEmptyOnes() throws Exception {
    try (Sink sink = open(Optional.of(Duration.ofDays(1)))) {
      write(sink, 1);
      sink.maintain();
      assertThat(file(2)).doesNotExist();

      now = MIDNIGHT;
      sink.maintain();
      assertThat(file(2)).isEmptyFile();

      now = MIDNIGHT.plus(Duration.ofDays(3));
      sink.maintain();
      write(sink, 2);
      write(sink, 3);
    }

    assertThat(sequences(1)).containsExactly(1);
    assertThat(sequences(2)).containsExactly(2, 3);
    assertThat(file(3)).doesNotExist();
  }

  @Test
  void periodThatEndedWhileTheSinkWasStoppedFinishesTheFile() throws Exception {
    try (Sink sink = open(Optional.empty())) {
      write(sink, 1);
    }
    Files.setLastModifiedTime(file(1), FileTime.from(now));
    now = MIDNIGHT;

    try (Sink sink = open(Optional.of(Duration.ofDays(1)))) {
      sink.maintain();
    }

    assertThat(file(2)).isEmptyFile();
  }
}
