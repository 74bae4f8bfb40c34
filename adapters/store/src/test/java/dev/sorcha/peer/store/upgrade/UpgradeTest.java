package dev.sorcha.peer.store.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.check.FolderCheck;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.log.Damage;
import dev.sorcha.peer.store.log.LogFiles;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.log.SegmentFactory;
import dev.sorcha.peer.store.sql.Sql;
import dev.sorcha.peer.support.ReleasedData;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data of version 0.1.0 of commit 0fdb649, interrupted at each step of its upgrade. */
@Tag("system")
final class UpgradeTest {

  private static final int IN_OUTBOX = 10;

  @TempDir Path root;
  private Path folder;
  private Path queue;
  private Path old;

  @BeforeEach
  void unpack() throws Exception {
    folder = ReleasedData.unpack("stopped", root);
    queue = folder.resolve(TransactionStore.QUEUE_FILE);
    old = folder.resolve(TransactionStore.QUEUE_FILE + ".old");
  }

  private void assertIsWhole() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      assertDeliveries(open);
      assertThat(open.storedState().outbox()).hasSize(IN_OUTBOX);
      Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> Files.notExists(old));
      assertDeliveries(open);
    }
    try (OpenStore open = OpenStore.in(folder)) {
      assertDeliveries(open);
      assertThat(open.storedState().outbox()).hasSize(IN_OUTBOX);
    }
  }

  private static void assertDeliveries(OpenStore open) throws StoreException, IOException {
    List<Delivery> deliveries = open.store.deliveriesAfter(0, 100);
    assertThat(deliveries)
        .extracting(it -> it.sequence() + " " + it.id().hex() + " " + it.sizeBytes())
        .isEqualTo(ReleasedData.deliveries());
    for (Delivery delivery : deliveries) {
      assertThat(open.store.find(delivery.id()).orElseThrow().size())
          .isEqualTo(delivery.sizeBytes());
    }
  }

  @Test
  void cutRightAfterTheRenameIsRepeated() throws Exception {
    Files.move(queue, old);
    assertIsWhole();
  }

  @Test
  void draftOfTheNewDatabaseIsReplaced() throws Exception {
    Files.move(queue, old);
    Files.write(folder.resolve(TransactionStore.QUEUE_FILE + ".new"), new byte[5_000]);
    assertIsWhole();
  }

  @Test
  void cutBeforeTheCopyOfTransactionsContinues() throws Exception {
    Upgrade.of(queue);
    assertThat(old).exists();
    assertThat(queue).exists();
    assertIsWhole();
  }

  @Test
  void halfCopiedSegmentIsReplaced() throws Exception {
    Upgrade.of(queue);
    Path log = Files.createDirectory(LogFiles.folderOf(queue));
    Files.write(log.resolve(LogFiles.segmentName(1) + ".new"), new byte[5_000]);
    assertIsWhole();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 17, 40})
  void damageCostsOnlyTheTransactionsOnItsPage(int seed) throws Exception {
    byte[] bytes = Files.readAllBytes(queue);
    int page = new Random(seed).nextInt(8, bytes.length / 4_096);
    bytes[page * 4_096 + 2_000] ^= 64;
    Files.write(queue, bytes);
    try (OpenStore open = OpenStore.in(folder)) {
      Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> Files.notExists(old));
      long intact = 0;
      for (Delivery delivery : open.store.deliveriesAfter(0, 100)) {
        intact += open.store.find(delivery.id()).isPresent() ? 1 : 0;
      }
      assertThat(intact).isGreaterThanOrEqualTo(ReleasedData.deliveries().size() - 4);
    }
  }

  @Test
  void databaseWithoutTransactionsIsTakenOver() throws Exception {
    try (Connection shell = OpenStore.shell(queue)) {
      OpenStore.run(shell, "DELETE FROM transactions");
    }
    try (OpenStore _ = OpenStore.in(folder)) {
      Awaitility.await().atMost(OpenStore.SOON).until(() -> !Upgrade.isUnfinished(queue));
    }
  }

  /** Leaves the files of an upgrade that was stopped after this many transactions. */
  private void stopAfter(int copied) throws Exception {
    Upgrade.of(queue);
    Path log = Files.createDirectory(LogFiles.folderOf(queue));
    try (LegacyDatabase from = new LegacyDatabase(old, new Damage())) {
      SegmentFactory.Source first =
          draft -> {
            for (SegmentEntry entry : from.after(0).subList(0, copied)) {
              draft.append(
                  List.of(from.read(entry).orElseThrow()), false, ByteBuffer.allocate(4_096));
            }
          };
      SegmentFactory.write(log.resolve(LogFiles.segmentName(1)), 1, new Damage(), first).close();
    }
  }

  @Test
  void cutAfterTheLastSegmentEndsTheUpgrade() throws Exception {
    stopAfter(ReleasedData.deliveries().size());
    assertIsWhole();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void submissionDuringAContinuedUpgradeIsDeliveredLast(int copied) throws Exception {
    stopAfter(copied);
    Transaction fresh = OpenStore.transaction("fresh");
    try (OpenStore open = OpenStore.in(folder)) {
      long sequence = open.accept(fresh);
      Awaitility.await().atMost(OpenStore.SOON).until(() -> Files.notExists(old));

      assertThat(open.store.deliveriesAfter(sequence - 1, 100))
          .extracting(Delivery::id)
          .containsExactly(fresh.id());
      assertThat(open.store.deliveriesAfter(0, 100))
          .extracting(Delivery::sequence)
          .hasSize(ReleasedData.deliveries().size() + 1)
          .isSorted();
    }
  }

  /** A block of 512 such bodies would not fit into the heap. */
  @Test
  void bodiesOfAMegabyteAreCopiedOneByOne() throws Exception {
    try (Connection shell = OpenStore.shell(queue)) {
      for (int i = 1_000; i < 1_070; i++) {
        int size = 1_000_000 + i;
        OpenStore.run(
            shell,
            "INSERT INTO transactions (sequence, hash, size, received_at) VALUES (%d, x'%s', %d, 1)"
                .formatted(i, TxId.hash(new byte[size]).hex(), size));
        OpenStore.run(shell, "INSERT INTO bodies VALUES (%d, zeroblob(%d))".formatted(i, size));
      }
    }
    try (OpenStore open = OpenStore.in(folder)) {
      Awaitility.await().atMost(OpenStore.SOON).until(() -> Files.notExists(old));

      assertThat(open.store.deliveriesAfter(999, 100)).hasSize(70);
      assertThat(Files.size(LogFiles.folderOf(queue).resolve(LogFiles.segmentName(1))))
          .isBetween(64L << 20, 65L << 20);
    }
  }

  /** Changes one byte of a body in the old database, and returns its transaction. */
  private Transaction damageBody(long sequence) throws Exception {
    try (Connection shell = OpenStore.shell(queue)) {
      String select = "SELECT body FROM bodies WHERE sequence = ?";
      byte[] body = Sql.first(shell, select, row -> row.getBytes(1), sequence).orElseThrow();
      Transaction intact = Transaction.of(body.clone());
      body[0] ^= 1;
      Sql.update(shell, "UPDATE bodies SET body = ? WHERE sequence = ?", body, sequence);
      return intact;
    }
  }

  private static List<Gap> gaps(OpenStore open) {
    return open.store.gaps().all().stream().map(KnownGaps.Entry::gap).toList();
  }

  @Test
  void damagedBodyIsAGapUntilItIsRepairedUnderItsSequence() throws Exception {
    Transaction lost = damageBody(7);

    try (OpenStore open = OpenStore.in(folder)) {
      Awaitility.await()
          .atMost(OpenStore.SOON)
          .until(() -> gaps(open).contains(new Gap(6, 7, Gap.Cause.DAMAGED)));
      open.keep(lost, OpenStore.ALICE);

      assertThat(gaps(open)).isEmpty();
      assertDeliveries(open);
    }
  }

  @Test
  void rowsOfADamagedPageAreAGap() throws Exception {
    long page;
    try (Connection shell = OpenStore.shell(queue)) {
      // More rows than one page holds, and a page from the middle of them.
      Sql.execute(
          shell,
          "WITH RECURSIVE n(i) AS (SELECT 101 UNION ALL SELECT i + 1 FROM n WHERE i < 400) INSERT"
              + " INTO transactions (sequence, hash, size, received_at, from_peer, body_gone)"
              + " SELECT i, unhex(printf('%064x', i)), 1, 0, zeroblob(32), 1 FROM n");
      page =
          Sql.number(
              shell,
              "SELECT pageno FROM dbstat WHERE name = 'transactions' AND pagetype = 'leaf'"
                  + " ORDER BY path LIMIT 1 OFFSET 2");
    }
    byte[] bytes = Files.readAllBytes(queue);
    bytes[(int) (page - 1) * 4_096] = 0;
    Files.write(queue, bytes);

    try (OpenStore open = OpenStore.in(folder)) {
      Awaitility.await()
          .atMost(OpenStore.SOON)
          .until(() -> Files.notExists(old) && !gaps(open).isEmpty());

      assertThat(gaps(open)).singleElement().matches(gap -> gap.cause() == Gap.Cause.LOST);
      Gap gap = gaps(open).getFirst();
      assertThat(open.store.isKnown(new TxId(0, 0, 0, gap.after()))).isTrue();
      assertThat(open.store.isKnown(new TxId(0, 0, 0, gap.after() + 1))).isFalse();
      assertThat(open.store.isKnown(new TxId(0, 0, 0, gap.through() + 1))).isTrue();
    }
  }

  @Test
  void checkReadsTheTransactionsOfAnOldDatabase() throws Exception {
    FolderCheck.Result intact = FolderCheck.examine(folder, queue, _ -> Map.of(), (_, _) -> {});
    assertThat(intact.transactions()).isEqualTo(ReleasedData.deliveries().size());
    assertThat(intact.problems()).isEmpty();

    damageBody(7);

    assertThat(FolderCheck.examine(folder, queue, _ -> Map.of(), (_, _) -> {}).problems())
        .extracting(FolderCheck.Problem::firstSequence)
        .containsExactly(7L);
  }
}
