package dev.sorcha.peer.store.retention;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.SOON;
import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Inventory;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.RetentionLimits;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.backup.Backup;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.log.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store that gets back what it has pruned, and so has two records of one ID. */
final class ReturnedBodiesTest {
  private static final int COUNT = 20;
  private static final int KEPT = 4;
  private static final List<Transaction> ALL =
      IntStream.range(0, COUNT)
          .mapToObj(i -> transaction("<%d>".formatted(i).repeat(200)))
          .toList();
  private static final Transaction FIRST = ALL.getFirst();
  private static final RetentionLimits FEW =
      new RetentionLimits(Duration.ofDays(1), Long.MAX_VALUE, KEPT);
  private static final StoreConfig PRUNING =
      StoreConfig.DEFAULT.withMaxSegmentBytes(2_000).withPeers(FEW).withOwn(FEW);
  private static final StoreConfig ARCHIVE =
      PRUNING.withOwn(RetentionLimits.ALL).withPeers(RetentionLimits.ALL);

  @TempDir Path folder;
  @TempDir Path elsewhere;

  @BeforeEach
  void storeAndPrune() throws Exception {
    try (OpenStore open = OpenStore.in(folder, PRUNING)) {
      keep(open, ALL);
      await().atMost(SOON).until(() -> open.store.firstSequence() > COUNT - KEPT);
    }
  }

  private static void keep(OpenStore open, List<Transaction> bodies) throws InterruptedException {
    for (Transaction body : bodies) {
      open.keep(body, ALICE);
    }
  }

  private static List<TxId> ids(List<Transaction> bodies) {
    return bodies.stream().map(Transaction::id).toList();
  }

  private long countInBackup() throws Exception {
    return Backup.write(
            folder, folder.resolve(FileNames.QUEUE), elsewhere.resolve("backup"), _ -> {})
        .transactions();
  }

  @Test
  void archiveListsCountsAndBacksUpEachTransactionOnce() throws Exception {
    Inventory expected = Inventory.EMPTY;
    for (Transaction body : ALL) {
      expected = expected.plus(body.id());
    }
    Optional<Inventory> whole = Optional.of(expected);
    try (OpenStore open = OpenStore.in(folder, ARCHIVE)) {
      ArchiveInventory inventory = open.store.inventory().orElseThrow();
      assertThat(inventory.pruned()).isEqualTo(LogMemory.Pruned.BODIES);
      assertThat(open.storedState().held()).hasSize(KEPT);
      assertThat(open.store.completeFrom()).isGreaterThan(1);

      assertThat(open.accept(FIRST)).isGreaterThan(COUNT);
      keep(open, ALL);

      await().atMost(SOON).until(() -> inventory.current().equals(whole));
      assertThat(open.store.completeFrom()).isOne();
      Transaction later = transaction("later");
      assertThat(inventory.hasHad(expected)).isTrue();
      assertThat(inventory.hasHad(expected.plus(later.id()))).isFalse();
    }
    try (OpenStore open = OpenStore.in(folder, ARCHIVE)) {
      assertThat(open.store.deliveriesAfter(0, 100))
          .extracting(Delivery::id)
          .containsExactlyInAnyOrderElementsOf(ids(ALL));
      await()
          .atMost(SOON)
          .until(() -> open.store.inventory().orElseThrow().current().equals(whole));
      open.store.save(new Change.Release(FIRST.id()));
      open.settle();
    }
    assertThat(countInBackup()).isEqualTo(COUNT);
  }

  @Test
  void archiveKeepsAndListsWhatOnlyTheOutboxHadKept(@TempDir Path own) throws Exception {
    try (OpenStore open = OpenStore.in(own, PRUNING)) {
      for (Transaction body : ALL) {
        var _ = open.accept(body);
      }
      await().atMost(SOON).until(() -> open.store.pruningMarks().own() > 0);
    }
    for (int start = 0; start < 3; start++) {
      try (OpenStore open = OpenStore.in(own, ARCHIVE)) {
        assertThat(open.storedState().outbox()).hasSize(start < 2 ? COUNT : 0);
        if (start == 1) {
          ALL.forEach(body -> open.store.save(new Change.Release(body.id())));
          open.settle();
        }

        assertThat(open.store.find(ids(ALL))).containsExactlyInAnyOrderElementsOf(ALL);
        assertThat(open.store.deliveriesAfter(0, 100))
            .extracting(Delivery::id)
            .containsExactlyInAnyOrderElementsOf(ids(ALL));
        assertThat(open.store.usage().transactions()).isEqualTo(COUNT);
        assertThat(open.store.completeFrom()).isOne();
      }
    }
  }

  @Test
  void compactionOfTheFirstRecordsLeavesTheSecondOnes() throws Exception {
    Path oldest =
        LogFiles.folderOf(folder.resolve(FileNames.QUEUE)).resolve(LogFiles.segmentName(1));
    try (OpenStore open = OpenStore.in(folder, ARCHIVE)) {
      keep(open, ALL);
      await().atMost(SOON).until(() -> !has(oldest, FIRST));
      assertThat(open.store.find(ids(ALL))).containsExactlyInAnyOrderElementsOf(ALL);
    }
    // Without the archive, pruning passes both records of an ID.
    try (OpenStore open = OpenStore.in(folder, PRUNING)) {
      await().atMost(SOON).until(() -> open.store.deliveriesAfter(0, 100).size() == KEPT);
      assertThat(open.store.find(ids(ALL))).hasSize(KEPT);
      assertThat(open.store.usage().transactions()).isEqualTo(KEPT);
    }
  }

  private static boolean has(Path segment, Transaction body) throws IOException {
    return Files.readString(segment, ISO_8859_1).contains(new String(body.bytes(), ISO_8859_1));
  }

  @Test
  void damagedSecondRecordIsRepairedInPlace() throws Exception {
    long sequence;
    try (OpenStore open = OpenStore.in(folder, ARCHIVE)) {
      keep(open, ALL);
      sequence = open.store.sequenceOf(FIRST.id()).orElseThrow();
    }
    for (Path segment :
        DiskFiles.list(LogFiles.folderOf(folder.resolve(FileNames.QUEUE)), LogFiles.SEGMENT_NAME)) {
      Files.writeString(
          segment, Files.readString(segment, ISO_8859_1).replace("<0><0>", "<0><x>"), ISO_8859_1);
    }
    try (OpenStore open = OpenStore.in(folder, ARCHIVE)) {
      assertThat(open.store.find(FIRST.id())).isEmpty();

      open.keep(FIRST, ALICE);

      assertThat(open.store.find(FIRST.id())).contains(FIRST);
      assertThat(open.store.sequenceOf(FIRST.id())).contains(sequence);
      assertThat(open.store.deliveriesAfter(0, 100)).hasSize(COUNT);
    }
  }

  @Test
  void otherNodeListsAndBacksUpWhatItHasImportedAgain() throws Exception {
    List<Transaction> imported = ALL.subList(0, KEPT);
    try (OpenStore open = OpenStore.in(folder, PRUNING)) {
      keep(open, imported);
      await().atMost(SOON).until(() -> open.store.firstSequence() > COUNT);

      assertThat(open.store.storedAfter(0, 0, 100))
          .extracting(Delivery::id)
          .isEqualTo(ids(imported));
      assertThat(open.committed).isEmpty();
    }
    assertThat(countInBackup()).isEqualTo(KEPT);
  }

  @Test
  void returnedBodyIsExportedAfterItsFirstRecordIsForgottenButNotDeliveredAgain() throws Exception {
    StoreConfig forgetting = StoreConfig.DEFAULT.withHeldIds(COUNT).withMaxRows(2 * COUNT);
    try (OpenStore open = OpenStore.in(folder, forgetting)) {
      open.keep(FIRST, ALICE);
      keep(open, IntStream.range(0, COUNT + 1).mapToObj(i -> transaction("new " + i)).toList());
      await().atMost(SOON).until(() -> open.store.pruningMarks().ids() > 0);

      assertThat(open.store.storedAfter(0, 0, 100))
          .extracting(Delivery::id)
          .containsOnlyOnce(FIRST.id());
      assertThat(open.store.deliveriesAfter(0, 100))
          .extracting(Delivery::id)
          .doesNotContain(FIRST.id());
    }
  }
}
