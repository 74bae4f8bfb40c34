package dev.sorcha.peer.store.repair;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.RepairConfig;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.backup.Backup;
import dev.sorcha.peer.store.check.FolderCheck;
import dev.sorcha.peer.store.check.FolderCheck.Problem;
import dev.sorcha.peer.store.disk.BadBlocks;
import dev.sorcha.peer.store.disk.FaultyDisk;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.log.LogFiles;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.Quarantine;
import dev.sorcha.peer.store.log.SegmentToc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A disk that reports damage as a read error. Segment 1 is complete, and 11 is the newest. */
@Tag("system")
final class UnreadableBlockTest {

  private static final int RECORD = 1_000;
  private static final int COUNT = 15;

  private static final StoreConfig SCRUB =
      StoreConfig.DEFAULT
          .withMaxSegmentBytes(10 * RECORD)
          .withRepair(new RepairConfig(1L << 30, Duration.ofMillis(20), Duration.ofMinutes(1)));

  private static final StoreConfig NO_SCRUB =
      SCRUB.withRepair(new RepairConfig(0, Duration.ofHours(1), Duration.ofMinutes(1)));

  @AutoClose private final FaultyDisk disk = new FaultyDisk();
  @TempDir Path root;
  private Path folder;

  @BeforeEach
  void fill() throws Exception {
    folder = disk.mount(Files.createDirectory(root.resolve("node")));
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      for (int i = 1; i <= COUNT; i++) {
        open.keep(body(i), ALICE);
      }
    }
  }

  private static Transaction body(int sequence) {
    byte[] bytes = new byte[RECORD - LogRecord.HEAD];
    new Random(sequence).nextBytes(bytes);
    return Transaction.of(bytes);
  }

  private Path queue() {
    return folder.resolve(FileNames.QUEUE);
  }

  private Path segment(long first) {
    return LogFiles.folderOf(queue()).resolve(LogFiles.segmentName(first));
  }

  private static List<Problem> problemsOf(Path checked) throws StoreException {
    return FolderCheck.examine(
            checked, checked.resolve(FileNames.QUEUE), _ -> Map.of(), (_, _) -> {})
        .problems();
  }

  private static void submitAllAgainAndOneMore(OpenStore open) throws Exception {
    assertThat(open.accept(body(COUNT + 1))).isGreaterThan(COUNT);
    for (int i = 1; i <= COUNT; i++) {
      assertThat(open.accept(body(i))).isEqualTo(i);
    }
    await().atMost(SOON).until(() -> open.store.status().awaitingRepair() == 0);
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "1, 5000", "1, 9000", "11, 0", "11, 4500"})
  void stoppedNodeStartsAndRepairsTheBlock(long first, long offset) throws Exception {
    disk.spoil(segment(first), offset);
    assertThatThrownBy(() -> Files.readAllBytes(segment(first))).isInstanceOf(IOException.class);
    assertThat(problemsOf(folder)).map(Problem::file).containsExactly(segment(first));

    try (OpenStore open = OpenStore.in(folder, SCRUB)) {
      submitAllAgainAndOneMore(open);
    }

    assertThat(problemsOf(folder)).filteredOn(problem -> problem.lastSequence() > 0).isEmpty();
    assertThat(BadBlocks.existIn(segment(first), 0, Long.MAX_VALUE)).isFalse();
    assertThat(Quarantine.folderOf(LogFiles.folderOf(queue())).resolve(LogFiles.segmentName(first)))
        .exists();
  }

  @ParameterizedTest
  @CsvSource({"1, 5000", "1, 9000", "11, 0", "11, 4500"})
  void runningNodeRepairsTheBlockAndRefusesNothing(long first, long offset) throws Exception {
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      disk.spoil(segment(first), offset);

      submitAllAgainAndOneMore(open);

      for (int i = 1; i <= COUNT; i++) {
        assertThat(open.store.findOrAwaitRepair(body(i).id())).isPresent();
      }
    }
  }

  @Test
  void scrubWritesAnUnreadableTableAgain() throws Exception {
    Path table = SegmentToc.of(segment(1)).file();
    disk.spoil(table, 0);

    try (OpenStore _ = OpenStore.in(folder, SCRUB)) {
      await().atMost(SOON).until(() -> !BadBlocks.existIn(table, 0, Long.MAX_VALUE));
    }

    assertThat(SegmentToc.of(segment(1)).read(0, 10)).allMatch(item -> item.isPresent());
    assertThat(problemsOf(folder)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"tx_queue.db", "peers.db", "sequence.mark", "cursors.mark"})
  void nodeStartsWithAnUnreadableDatabaseOrMark(String name) throws Exception {
    disk.spoil(folder.resolve(name), 0);

    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      submitAllAgainAndOneMore(open);
    }

    assertThat(BadBlocks.existIn(folder.resolve(name), 0, Long.MAX_VALUE)).isFalse();
  }

  @Test
  void segmentIsNotGivenUpWhileTheDiskReadsNothingOfIt() throws Exception {
    disk.spoil(segment(11), 0);
    disk.spoil(segment(11), BadBlocks.BLOCK);
    disk.spoil(SegmentToc.of(segment(11)).file(), 0);

    assertThatThrownBy(() -> OpenStore.in(folder, NO_SCRUB)).hasMessageContaining("neither");

    assertThat(Files.size(segment(11))).isGreaterThanOrEqualTo(5L * RECORD);
  }

  @Test
  void backupHasAllButTheTransactionsInTheBlock() throws Exception {
    disk.spoil(segment(1), 5_000);
    Path backup = root.resolve("backup");

    Backup.write(folder, queue(), backup, _ -> {});

    assertThat(problemsOf(backup))
        .extracting(Problem::firstSequence, Problem::lastSequence)
        .containsExactly(tuple(5L, 9L));
  }

  @Test
  void failedRepairFailsNoOtherSubmission() throws Exception {
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      disk.spoil(segment(1), 5_000);
      // A folder that is in the way of the copy makes each repair fail.
      Files.createDirectories(segment(1).resolveSibling(LogFiles.segmentName(1) + ".new/full"));
      List<Input> answers = new ArrayList<>();

      for (int i = 1; i <= 20; i++) {
        open.store.save(new Change.Accept(body(COUNT + i)));
        open.store.save(new Change.Accept(body(7)));
      }
      while (answers.size() < 40) {
        answers.add(open.next());
      }

      assertThat(answers).filteredOn(Input.Accepted.class::isInstance).hasSize(20);
      assertThat(answers)
          .filteredOn(Input.SaveFailed.class::isInstance)
          .map(it -> ((Input.SaveFailed) it).change())
          .containsOnly(new Change.Accept(body(7)));
    }
  }
}
