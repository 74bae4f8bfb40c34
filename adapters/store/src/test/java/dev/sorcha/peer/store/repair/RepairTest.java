package dev.sorcha.peer.store.repair;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.RepairConfig;
import dev.sorcha.peer.store.RetentionLimits;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.check.FolderCheck;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.engine.LogLines;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.large.LargeFiles;
import dev.sorcha.peer.store.log.LogFiles;
import dev.sorcha.peer.store.log.LogReads;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.Quarantine;
import dev.sorcha.peer.store.log.SegmentToc;
import dev.sorcha.peer.store.log.StoredTransactions;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the store notices damage and repairs it, without a core or peers. */
@Tag("system")
final class RepairTest {

  private static final int BYTES = 903;
  private static final int RECORD = LogRecord.HEAD + BYTES;

  /** Ten records per segment. */
  private static final StoreConfig CONFIG =
      StoreConfig.DEFAULT
          .withMaxSegmentBytes(10 * RECORD)
          .withRepair(new RepairConfig(1L << 30, Duration.ofMillis(20), Duration.ofMinutes(1)));

  private static final StoreConfig NO_SCRUB =
      CONFIG.withRepair(new RepairConfig(0, Duration.ofHours(1), Duration.ofMinutes(1)));

  @TempDir Path folder;

  private static Transaction body(int seed, int size) {
    byte[] bytes = new byte[size];
    new Random(seed).nextBytes(bytes);
    return Transaction.of(bytes);
  }

  private static Transaction body(int sequence) {
    return body(sequence, BYTES);
  }

  private void fill(int count) throws Exception {
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      for (int i = 1; i <= count; i++) {
        open.keep(body(i), ALICE);
      }
    }
  }

  private static Transaction acceptLarge(OpenStore open, int seed) throws Exception {
    Transaction large = body(seed, (1 << 20) + 1);
    long stage = open.store.staging().newStage();
    open.store.staging().stage(stage, 0, Chunk.allOf(large)).join();
    assertThat(
            open.answerTo(
                new Change.Large.Accept(large.id(), large.size(), stage, OutboxAccount.NONE)))
        .isInstanceOf(Input.Accepted.class);
    open.store.staging().dropStage(stage);
    return large;
  }

  private Path log() {
    return LogFiles.folderOf(folder.resolve(TransactionStore.QUEUE_FILE));
  }

  private Path segment(long first) {
    return log().resolve(LogFiles.segmentName(first));
  }

  private Path largeFile(long stage) {
    return LargeFiles.of(folder.resolve(TransactionStore.QUEUE_FILE)).file(stage);
  }

  private static void flip(Path file, int offset) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(offset);
      int flipped = bytes.read() ^ 1;
      bytes.seek(offset);
      bytes.write(flipped);
    }
  }

  /** Makes the folder one of a version that kept no tables of contents. */
  private void deleteTables() throws IOException {
    for (Path table : DiskFiles.list(LogFiles.tocFolderOf(log()), LogFiles.TOC_NAME)) {
      Files.delete(table);
    }
  }

  private static void soon(Callable<Boolean> condition) {
    await().atMost(SOON).pollInterval(Duration.ofMillis(10)).until(condition);
  }

  private static List<Gap> gaps(OpenStore open) {
    return open.store.gaps().all().stream().map(KnownGaps.Entry::gap).toList();
  }

  @Test
  void aRepairOfAForgottenIdIsNoNewDelivery() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      Transaction fresh = OpenStore.transaction("fresh");

      open.store.save(Change.Keep.repair(OpenStore.transaction("forgotten"), OpenStore.ALICE));
      open.keep(fresh, OpenStore.ALICE);

      assertThat(open.store.deliveriesAfter(0, 10)).map(Delivery::id).containsExactly(fresh.id());
    }
  }

  @Test
  void scrubFindsDamageThatNobodyReadsAndAsksForTheBytes() throws Exception {
    fill(25);
    try (OpenStore open = OpenStore.in(folder, CONFIG)) {
      flip(segment(11), 2 * RECORD + 500);

      soon(() ->
          open.repairNews.contains(
              new Input.RepairWanted(List.of(new Announcement(body(13).id(), BYTES)))));

      soon(() -> open.repairNews.contains(new Input.DamageChanged(1, 0, 1)));
      assertThat(gaps(open)).containsExactly(new Gap(12, 13, Gap.Cause.DAMAGED));
    }
  }

  @Test
  void damagedFirstRecordAndALostTableCostNoOtherRecordAtTheSecondStart() throws Exception {
    fill(5);
    flip(segment(1), 500);
    deleteTables();

    for (int start = 0; start < 2; start++) {
      // After a crash, the newest segment has no index at its end.
      try (RandomAccessFile file = new RandomAccessFile(segment(1).toFile(), "rw")) {
        file.setLength((5L + start) * RECORD);
      }
      try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
        open.keep(body(6 + start), ALICE);
        for (int i = 2; i <= 6 + start; i++) {
          assertThat(open.store.find(body(i).id())).as("at start %d", start).contains(body(i));
        }
      }
    }
  }

  @Test
  void resubmissionRestoresTheFileAndKeepsTheDamagedBytes() throws Exception {
    fill(25);
    byte[] sound = Files.readAllBytes(segment(1));
    flip(segment(1), 4 * RECORD + 500);
    byte[] damaged = Arrays.copyOfRange(Files.readAllBytes(segment(1)), 4 * RECORD, 5 * RECORD);
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {

      assertThat(open.accept(body(5))).isEqualTo(5);

      assertThat(segment(1)).hasBinaryContent(sound);
      assertThat(Quarantine.folderOf(log()).resolve(LogFiles.segmentName(1) + ".pieces"))
          .hasBinaryContent(damaged);
      assertThat(open.store.lastSequence()).isEqualTo(25);
      assertThat(gaps(open)).isEmpty();
    }
  }

  @Test
  void recordsRepairedTogetherKeepEachDamagedPieceOnce() throws Exception {
    fill(25);
    byte[] sound = Files.readAllBytes(segment(1));
    for (int record = 2; record < 8; record++) {
      flip(segment(1), record * RECORD + 500);
    }
    byte[] damaged = Arrays.copyOfRange(Files.readAllBytes(segment(1)), 2 * RECORD, 8 * RECORD);
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {

      for (int sequence : new int[] {3, 4, 4, 5, 6, 3, 7, 8}) {
        open.store.save(Change.Keep.repair(body(sequence), ALICE));
      }

      soon(() -> Arrays.equals(Files.readAllBytes(segment(1)), sound));
      soon(() -> open.store.status().awaitingRepair() == 0);
      assertThat(Quarantine.folderOf(log()).resolve(LogFiles.segmentName(1) + ".pieces"))
          .hasBinaryContent(damaged);
    }
  }

  @Test
  void widespreadDamageDoesNotFloodTheLog() throws Exception {
    fill(25);
    for (int record = 0; record < 20; record++) {
      flip(segment(record < 10 ? 1 : 11), record % 10 * RECORD + 500);
    }
    try (LogLines lines = LogLines.of(LogReads.class);
        OpenStore open = OpenStore.in(folder, NO_SCRUB)) {

      for (int sequence = 1; sequence <= 20; sequence++) {
        assertThat(open.store.find(body(sequence).id())).isEmpty();
      }

      assertThat(lines.warnings()).hasSize(11).last().asString().startsWith("more transactions");
    }
  }

  @Test
  void damageIsKnownAfterARestartUntilTheFileIsPutBack() throws Exception {
    fill(25);
    byte[] sound = Files.readAllBytes(segment(11));
    Files.delete(segment(11));
    for (int start = 0; start < 2; start++) {
      try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
        assertThat(open.store.status().awaitingRepair()).isEqualTo(10);
        assertThat(gaps(open)).containsExactly(new Gap(10, 20, Gap.Cause.DAMAGED));
      }
    }

    Files.write(
        Files.createDirectories(Quarantine.folderOf(log())).resolve(LogFiles.segmentName(11)),
        sound);

    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      soon(() -> gaps(open).isEmpty());
      assertThat(open.store.deliveriesAfter(0, 100)).hasSize(25);
      assertThat(open.store.find(body(15).id())).contains(body(15));
    }
  }

  /** The start reads what follows a restore's gap, before the repair has begun. */
  @Test
  void damageRightAfterARestoreIsAGap() throws Exception {
    fill(10);
    long jump;
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      open.store.jumps().afterRollback();
      jump = open.store.jumps().through();
      open.keep(body(11), ALICE);
      open.keep(body(12), ALICE);
    }
    Files.delete(segment(jump + 1));

    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      assertThat(gaps(open))
          .containsExactly(
              new Gap(10, jump, Gap.Cause.RESTORED), new Gap(jump, jump + 2, Gap.Cause.DAMAGED));
    }
  }

  @Test
  void readersWaitForARepairUnlessNoPeerCanHelp() throws Exception {
    fill(25);
    Files.delete(segment(11));
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      assertThat(open.store.gaps().all()).singleElement().matches(it -> it.isAwaitingRepair());

      open.store.save(new Change.NoRepairSource());

      assertThat(open.store.awaitRepair(body(15).id())).isFalse();
      soon(() -> !open.store.gaps().all().getFirst().isAwaitingRepair());
    }
  }

  @Test
  void tablesAreBuiltForAFolderWithoutThem() throws Exception {
    fill(25);
    byte[] table = Files.readAllBytes(SegmentToc.of(segment(11)).file());
    deleteTables();
    try (OpenStore _ = OpenStore.in(folder, NO_SCRUB)) {
      soon(() -> SegmentToc.of(segment(1)).count() == 10);
    }
    List<Delivery> before;
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      before = open.store.deliveriesAfter(0, 100);
    }
    assertThat(SegmentToc.of(segment(11)).count() * SegmentToc.ITEM).isEqualTo(table.length);
    Files.delete(segment(11));

    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      for (int i = 11; i <= 20; i++) {
        open.keep(body(i), OpenStore.BOB);
      }
      assertThat(open.store.deliveriesAfter(0, 100)).isEqualTo(before);
    }
  }

  @Test
  void scrubRewritesADamagedTable() throws Exception {
    fill(25);
    SegmentToc toc = SegmentToc.of(segment(1));
    flip(toc.file(), 3 * SegmentToc.ITEM + 20);
    assertThat(toc.read(3)).isEmpty();
    try (OpenStore open = OpenStore.in(folder, CONFIG)) {
      soon(() -> open.store.rebuiltFiles() == 1);
      assertThat(toc.read(3)).isPresent();
      assertThat(open.store.status().damaged()).isZero();
    }
  }

  @Test
  void tableWithDamageInSeveralSlicesCountsAsOneFile() throws Exception {
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB.withMaxSegmentBytes(1 << 20))) {
      for (int i = 1; i <= 12; i++) {
        open.keep(body(i, 128 << 10), ALICE);
      }
    }
    SegmentToc toc = SegmentToc.of(segment(1));
    for (int item = 1; item <= 4; item++) {
      flip(toc.file(), item * SegmentToc.ITEM + 20);
    }

    try (OpenStore open = OpenStore.in(folder, CONFIG)) {
      soon(() -> toc.read(4).isPresent());
      assertThat(open.store.rebuiltFiles()).isEqualTo(1);
    }
  }

  @Test
  void cutSegmentWithoutATableIsAGapThatNoRepairCloses() throws Exception {
    fill(25);
    deleteTables();
    Files.write(segment(11), Arrays.copyOf(Files.readAllBytes(segment(11)), 4 * RECORD + 9));
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      assertThat(gaps(open)).containsExactly(new Gap(14, 20, Gap.Cause.LOST));
    }
  }

  private List<String> problems() throws StoreException {
    return FolderCheck.examine(
            folder, folder.resolve(TransactionStore.QUEUE_FILE), _ -> Map.of(), (_, _) -> {})
        .problems()
        .stream()
        .map(it -> it.file().getFileName() + " " + it.firstSequence() + "-" + it.lastSequence())
        .toList();
  }

  private void acceptThrough(int count) throws Exception {
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      for (int i = 1; i <= count; i++) {
        open.accept(body(i));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 10", "11, 20", "21, 25"})
  void segmentLostTogetherWithItsTableIsAGap(long first, long last) throws Exception {
    acceptThrough(25);
    Files.delete(segment(first));
    SegmentToc.of(segment(first)).delete();

    assertThat(problems()).containsExactly(LogFiles.segmentName(first) + " " + first + "-" + last);
    for (int start = 0; start < 2; start++) {
      try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
        assertThat(gaps(open)).containsExactly(new Gap(first - 1, last, Gap.Cause.LOST));
      }
    }
  }

  @Test
  void newestSegmentCutWithoutATableIsAGap() throws Exception {
    acceptThrough(25);
    deleteTables();
    Files.write(segment(21), Arrays.copyOf(Files.readAllBytes(segment(21)), 2 * RECORD));

    assertThat(problems()).containsExactly(LogFiles.segmentName(21) + " 23-25");
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      assertThat(gaps(open)).containsExactly(new Gap(22, 25, Gap.Cause.LOST));
      assertThat(open.accept(body(26))).isEqualTo(26);
    }
  }

  @Test
  void segmentsThatPruningDeletedAreNoGap() throws Exception {
    fill(25);
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB.withHeldIds(4).withMaxRows(4))) {
      open.store.holdIdsThrough(0);
      soon(() -> Files.notExists(segment(1)) && Files.notExists(segment(11)));
    }

    assertThat(problems()).isEmpty();
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      assertThat(gaps(open)).isEmpty();
    }
  }

  @Test
  void tableThatAnOlderVersionLeftBehindIsNoDamage() throws Exception {
    fill(25);
    byte[] table = Files.readAllBytes(SegmentToc.of(segment(1)).file());
    long size = Files.size(segment(1));
    RetentionLimits few = new RetentionLimits(Duration.ofHours(1), Long.MAX_VALUE, 5);
    try (OpenStore _ = OpenStore.in(folder, NO_SCRUB.withPeers(few))) {
      soon(() -> Files.size(segment(1)) < size && Files.size(segment(11)) < size);
      soon(() -> SegmentToc.of(segment(11)).count() == 10);
    }
    Files.write(SegmentToc.of(segment(1)).file(), table);

    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      assertThat(open.store.status().damaged()).isZero();
      assertThat(gaps(open)).isEmpty();
      assertThat(Quarantine.folderOf(log())).doesNotExist();
    }
  }

  @Test
  void segmentDeletedUnderARunningNodeIsWrittenAgain() throws Exception {
    fill(25);
    byte[] sound = Files.readAllBytes(segment(1));
    AtomicLong nanos = new AtomicLong();
    Path queue = folder.resolve(TransactionStore.QUEUE_FILE);
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB, OpenStore.database(queue), nanos::get)) {
      Files.delete(segment(1));
      Files.delete(segment(21));

      nanos.addAndGet(Duration.ofSeconds(6).toNanos());
      open.keep(body(26), ALICE);

      soon(() -> Files.exists(segment(21)));
      open.keep(body(27), ALICE);
    }
    assertThat(segment(1)).hasBinaryContent(sound);
    assertThat(StoredTransactions.of(folder))
        .hasSize(27)
        .allMatch(StoredTransactions.Row::isIntact);
  }

  @Test
  void damagedRecordOfALargeTransactionIsRebuiltFromItsFile() throws Exception {
    Transaction large;
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      large = acceptLarge(open, 1);
    }
    flip(segment(1), LogRecord.HEAD + 7);
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      assertThat(open.store.findOrAwaitRepair(large.id()).orElseThrow().bytes())
          .isEqualTo(large.bytes());
    }
  }

  @Test
  void largeFileWithoutRecordAndTableIsSetAsideAndUsed() throws Exception {
    Transaction large;
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB.withMaxSegmentBytes(1))) {
      large = acceptLarge(open, 1);
      open.accept(body(2));
    }
    deleteTables();
    flip(segment(1), LogRecord.HEAD + 7);
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      assertThat(Quarantine.folderOf(log()).resolve("1")).hasBinaryContent(large.bytes());
      assertThat(open.store.findOrAwaitRepair(large.id())).isPresent();
    }
  }

  @Test
  void numberOfALostLargeFileIsNotGivenAgain() throws Exception {
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      acceptLarge(open, 1);
    }
    Files.delete(largeFile(1));
    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      assertThat(open.store.status().awaitingRepair()).isEqualTo(1);
      assertThat(open.store.staging().newStage()).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @CsvSource({"tx_queue.db, 4096", "sequence.mark, 3", "cursors.mark, 30"})
  void damagedDatabaseOrMarkCountsAsARepairedFile(String name, int offset) throws Exception {
    fill(3);
    flip(folder.resolve(name), offset);

    try (OpenStore open = OpenStore.in(folder, NO_SCRUB)) {
      assertThat(open.store.rebuiltFiles()).isEqualTo(1);
    }
  }
}
