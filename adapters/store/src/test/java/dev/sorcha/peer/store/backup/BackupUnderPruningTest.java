package dev.sorcha.peer.store.backup;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.RetentionLimits;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.check.FolderCheck;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.Pieces;
import dev.sorcha.peer.store.large.LargeFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that prunes before a backup, or while a slow one is under way. */
@Tag("system")
final class BackupUnderPruningTest {

  private static final int KEPT = 3;

  @TempDir Path root;
  private int bodies;

  private void keepLarge(OpenStore open) throws InterruptedException {
    for (int i = 0; i < KEPT; i++) {
      Transaction body = Pieces.body(17, ++bodies);
      for (int index = 0; index < Chunk.countOf(body.size()); index++) {
        assertThat(open.answerTo(new Change.Large.Stage(body.id(), index, Pieces.of(body, index))))
            .isInstanceOf(Input.Staged.class);
      }
      assertThat(
              open.answerTo(
                  new Change.Large.Keep(
                      body.id(), body.size(), ALICE, Change.Purpose.DELIVERY, Optional.empty())))
          .isInstanceOf(Input.Kept.class);
    }
  }

  private void pruneAll(OpenStore open, LargeFiles files) {
    try {
      Set<Long> before = files.present();
      keepLarge(open);
      await().atMost(SOON).until(() -> Collections.disjoint(files.present(), before));
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1_000_000})
  void prunedTransactionsAreNotCountedButQueuedOnesAre(int segmentBytes) throws Exception {
    Path data = Files.createDirectory(root.resolve("data"));
    Path backup = root.resolve("backup");
    RetentionLimits limits = new RetentionLimits(Duration.ofHours(1), Long.MAX_VALUE, KEPT);
    StoreConfig config =
        StoreConfig.DEFAULT.withMaxSegmentBytes(segmentBytes).withPeers(limits).withOwn(limits);
    try (OpenStore open = OpenStore.in(data, config)) {
      for (int i = 0; i < 10; i++) {
        open.accept(OpenStore.transaction("queued " + i));
      }
      for (int i = 0; i < 10; i++) {
        open.keep(OpenStore.transaction("kept " + i), ALICE);
      }
      await().atMost(SOON).until(() -> open.store.firstSequence() > 11);
    }

    long claimed =
        Backup.write(data, data.resolve(FileNames.QUEUE), backup, _ -> {}).transactions();

    FolderCheck.Result read =
        FolderCheck.examine(backup, backup.resolve(FileNames.QUEUE), _ -> Map.of(), (_, _) -> {});
    assertThat(claimed).isBetween(10L, 19L).isEqualTo(read.transactions());
  }

  /** The pruning comes during the first large body, or during the last. */
  @ParameterizedTest
  @CsvSource({"1, 500000", "1, 3000000", "1000000, 500000"})
  void backupIsIntactAndRestoresWithoutDamage(int segmentBytes, long pruneAtByte) throws Exception {
    Path data = Files.createDirectory(root.resolve("data"));
    Path queue = data.resolve(FileNames.QUEUE);
    Path backup = root.resolve("backup");
    Path restored = root.resolve("restored");
    StoreConfig config =
        StoreConfig.DEFAULT
            .withMaxSegmentBytes(segmentBytes)
            .withPeers(new RetentionLimits(Duration.ofHours(1), Long.MAX_VALUE, KEPT));
    AtomicLong copied = new AtomicLong();
    try (OpenStore open = OpenStore.in(data, config)) {
      keepLarge(open);

      Backup.write(
          data,
          queue,
          backup,
          bytes -> {
            if (copied.addAndGet(bytes) > pruneAtByte && bodies == KEPT) {
              pruneAll(open, LargeFiles.of(queue));
            }
          });
    }

    assertThat(bodies).isEqualTo(2 * KEPT);
    FolderCheck.Result read =
        FolderCheck.examine(backup, backup.resolve(FileNames.QUEUE), _ -> Map.of(), (_, _) -> {});
    assertThat(read.problems()).isEmpty();
    assertThat(BackupManifest.read(backup).transactions()).isLessThanOrEqualTo(read.transactions());
    Restore.into(backup, restored, restored.resolve(FileNames.QUEUE), _ -> {});
    try (OpenStore open = OpenStore.in(restored)) {
      List<Delivery> deliveries = open.store.deliveriesAfter(open.store.firstSequence() - 1, 10);
      assertThat(deliveries).isNotEmpty();
      for (Delivery delivery : deliveries) {
        assertThat(open.store.find(delivery.id())).isPresent();
      }
      assertThat(open.store.status().damaged()).isZero();
    }
  }
}
