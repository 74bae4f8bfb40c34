package dev.sorcha.peer.store.check;

import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.CursorGuard;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.sequence.RestoredHistory;
import dev.sorcha.peer.store.sequence.SequenceMark;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.support.Folders;
import dev.sorcha.peer.support.ReleasedData;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage to the database, the cursors or the mark neither forgets nor moves a subscriber. */
@Tag("system")
final class CursorRecoveryTest {

  @TempDir Path folder;
  private Path database;
  private Path mark;

  /** A stopped node with ten transactions, of which "billing" has acknowledged three. */
  @BeforeEach
  void run() throws Exception {
    database = folder.resolve(TransactionStore.QUEUE_FILE);
    mark = folder.resolve(SequenceMark.FILE);
    try (OpenStore open = OpenStore.in(folder)) {
      open.subscribe("billing", 0).join();
      for (int i = 0; i < 10; i++) {
        open.accept(transaction("order " + i));
      }
      open.store.subscribers().acknowledge("billing", 3).join();
    }
  }

  /** Flips the bit of value 64 in the cursor, which directly follows the name in its row. */
  private void flipCursor() throws Exception {
    byte[] bytes = Files.readAllBytes(database);
    int row = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("billing\u0003");
    assertThat(row).isPositive();
    bytes[row + "billing".length()] ^= 64;
    Files.write(database, bytes);
  }

  private List<String> problems() {
    return DatabaseCheck.examine(folder, database).stream()
        .map(it -> it.file().getFileName() + " " + it.problem())
        .toList();
  }

  private void assertRecovered(String problem) throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.subscribers().all())
          .extracting(Subscriber::name, Subscriber::acknowledged)
          .contains(tuple("billing", 3L));
      assertThat(open.store.deliveriesAfter(3, 100)).hasSize(7);
      assertThat(open.store.firstSequence()).isEqualTo(1);
      assertThat(open.store.gaps().all()).isEmpty();
      assertThat(open.store.cursorProblem()).contains(problem, "billing");
      assertThat(open.accept(transaction("next"))).isEqualTo(11);
    }
    assertThat(problems()).isEmpty();
  }

  @Test
  void intactFolderHasNoProblem() throws Exception {
    assertThat(problems()).isEmpty();
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.cursorProblem()).isEmpty();
    }
  }

  @Test
  void emptiedDatabaseGetsItsSubscribersBack() throws Exception {
    Files.write(database, new byte[0]);

    assertThat(problems()).containsExactly("tx_queue.db is new, although the node ran here before");
    assertRecovered("is new");
  }

  @Test
  void lostDatabaseQueuesOnlySubmissionsFromTheOldestWaitingOneOn() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      for (int i = 0; i < 7; i++) {
        open.store.save(new Change.Release(transaction("order " + i).id()));
      }
      open.accept(transaction("order 10"));
    }
    Database.delete(database);

    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.storedState().outbox())
          .extracting(StoredState.OutboxRow::sequence)
          .containsExactly(8L, 9L, 10L, 11L);
    }
  }

  @Test
  void deletedDatabaseLeavesTheLogReadable() throws Exception {
    Database.delete(database);

    assertThat(problems()).containsExactly("tx_queue.db is missing");
    assertRecovered("is new");
  }

  @Test
  void rolledBackDatabaseGetsItsNewerSubscribersBack() throws Exception {
    Path old = Files.copy(database, folder.resolve("old"));
    try (OpenStore open = OpenStore.in(folder)) {
      open.subscribe("audit", 5).join();
    }
    Files.move(old, database, StandardCopyOption.REPLACE_EXISTING);

    assertThat(problems()).containsExactly("tx_queue.db is older than at the node's last run");
    assertRecovered("audit");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void damagedOrDeletedWalOfAKilledNodeLosesNoSubscriber(boolean isDeleted, @TempDir Path killed)
      throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      open.subscribe("audit", 5).join();
      open.settle();
      Folders.copy(folder, killed);
    }
    Path wal = killed.resolve(TransactionStore.QUEUE_FILE + "-wal");
    byte[] bytes = Files.readAllBytes(wal);
    Files.delete(wal);
    if (!isDeleted) {
      // SQLite silently drops a damaged frame and all later ones.
      bytes[100] ^= 1;
      Files.write(wal, bytes);
    }

    try (OpenStore open = OpenStore.in(killed)) {
      assertThat(open.store.subscribers().all())
          .extracting(Subscriber::name, Subscriber::acknowledged)
          .containsExactlyInAnyOrder(tuple("billing", 3L), tuple("audit", 5L));
      assertThat(open.store.cursorProblem()).contains("audit");
      assertThat(open.store.deliveriesAfter(5, 100)).hasSize(5);
    }
  }

  @Test
  void databaseSwappedWithThatOfThePeersIsRefused() throws Exception {
    Path peers = folder.resolve(FileNames.PEERS);
    Path aside = Files.move(database, folder.resolve("aside"));
    Files.move(peers, database);
    Files.move(aside, peers);
    byte[] before = Files.readAllBytes(peers);

    assertThatThrownBy(() -> OpenStore.in(folder))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("application_id");
    assertThat(peers).hasBinaryContent(before);
  }

  @Test
  void flippedHashInTheOutboxLosesNoEntry() throws Exception {
    String hash = transaction("order 4").id().hex();
    String file = Files.readString(database, StandardCharsets.ISO_8859_1);
    // The table precedes its indexes. The last bit of a decimal digit leaves the text a hash.
    int digit = file.indexOf(hash) + hash.replaceAll("[0-9]", "0").indexOf('0');
    assertThat(file).contains(hash);
    byte[] bytes = Files.readAllBytes(database);
    bytes[digit] ^= 1;
    Files.write(database, bytes);

    assertThat(problems()).containsExactly("tx_queue.db is damaged");
    for (int start = 0; start < 2; start++) {
      try (OpenStore open = OpenStore.in(folder)) {
        assertThat(open.storedState().outbox())
            .extracting(StoredState.OutboxRow::id)
            .hasSize(10)
            .contains(transaction("order 4").id());
      }
    }
    assertThat(problems()).isEmpty();
  }

  @Test
  void flippedCursorIsRestoredAndTheDamagedFileKept() throws Exception {
    flipCursor();
    try (var shell = OpenStore.shell(database)) {
      // The control: SQLite itself notices nothing.
      assertThat(OpenStore.ask(shell, "PRAGMA integrity_check")).isEqualTo("ok");
      assertThat(OpenStore.ask(shell, "SELECT acknowledged FROM subscribers")).isEqualTo("67");
    }

    assertThat(problems()).containsExactly("tx_queue.db has damaged cursors or marks");
    assertRecovered("damaged cursors");
    assertThat(DiskFiles.list(folder, "tx_queue.db.corrupt-[0-9]+")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void upgradeChecksTheCursorsBeforeItMigratesThem(boolean isFlipped) throws Exception {
    Path released = ReleasedData.unpack("6948564", "stopped", folder);
    if (isFlipped) {
      Path file = released.resolve(TransactionStore.QUEUE_FILE);
      String content = Files.readString(file, StandardCharsets.ISO_8859_1);
      Files.writeString(
          file,
          content.replace("audit" + (char) 16, "audit" + (char) 80),
          StandardCharsets.ISO_8859_1);
    }

    try (OpenStore open = OpenStore.in(released)) {
      assertThat(open.store.subscribers().all())
          .extracting(Subscriber::name, Subscriber::acknowledged)
          .hasSize(5)
          .contains(tuple("audit", 16L));
      assertThat(open.store.cursorProblem()).matches(isFlipped ? ".*damaged cursors.*" : "");
      assertThat(open.store.rejections().counts(false)).containsEntry("audit", 1);
    }
  }

  @Test
  void upgradeRecoversTheSubscribersOfAnUnreadablePage() throws Exception {
    Path released = ReleasedData.unpack("6948564", "stopped", folder);
    Path file = released.resolve(TransactionStore.QUEUE_FILE);
    int page;
    try (var shell = OpenStore.shell(file)) {
      String root = "SELECT rootpage FROM sqlite_schema WHERE name = 'subscribers'";
      page = Integer.parseInt(OpenStore.ask(shell, root));
    }
    byte[] bytes = Files.readAllBytes(file);
    Arrays.fill(bytes, (page - 1) * 4_096, page * 4_096, (byte) 0);
    Files.write(file, bytes);

    try (OpenStore open = OpenStore.in(released)) {
      assertThat(open.store.subscribers().all())
          .extracting(Subscriber::name, Subscriber::acknowledged)
          .hasSize(5)
          .contains(tuple("audit", 16L));
      assertThat(open.store.rejections().counts(false)).containsEntry("audit", 1);
    }
  }

  @Test
  void cursorThatWasFlippedBeforeTheBackupBeginsAgainAfterTheRestore() throws Exception {
    flipCursor();
    RestoredHistory.begin(folder, database, Instant.now(), new SplittableRandom(1));

    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.subscribers().all().getFirst().acknowledged()).isZero();
      assertThat(open.store.cursorProblem()).contains("begin again");
      long next = open.accept(transaction("next"));
      assertThat(open.store.gaps().notice(10, next))
          .contains(new Gap(10, next - 1, Gap.Cause.RESTORED));
    }
  }

  @Test
  void flippedCursorWithoutACopyBeginsAgain() throws Exception {
    flipCursor();
    Files.writeString(folder.resolve(CursorGuard.FILE), "7\n{}");

    assertThat(problems()).contains("cursors.mark is damaged");
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.subscribers().all().getFirst().acknowledged()).isZero();
      assertThat(open.store.cursorProblem()).contains("begin again");
    }
  }

  @Test
  void databaseLostWithItsCopyIsReported() throws Exception {
    Files.write(database, new byte[0]);
    Files.delete(folder.resolve(CursorGuard.FILE));

    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.cursorProblem()).contains("no copy of its subscribers");
      assertThat(open.store.deliveriesAfter(0, 100)).hasSize(10);
    }
  }

  @Test
  void cursorEditedByHandStays() throws Exception {
    try (var shell = OpenStore.shell(database)) {
      OpenStore.run(shell, "UPDATE subscribers SET acknowledged = 1");
    }

    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.subscribers().all().getFirst().acknowledged()).isEqualTo(1);
      assertThat(open.store.cursorProblem()).isEmpty();
    }
  }

  @Test
  void everyFlippedBitOfTheMarkIsNoticed() throws Exception {
    byte[] intact = Files.readAllBytes(mark);
    for (int bit = 0; bit < 8 * intact.length; bit++) {
      byte[] damaged = intact.clone();
      damaged[bit / 8] ^= (byte) (1 << (bit % 8));
      Files.write(mark, damaged);

      assertThat(SequenceMark.stateOf(mark))
          .as("bit %d", bit)
          .isEqualTo(SequenceMark.State.DAMAGED);
    }
  }

  @Test
  void damagedMarkCostsNoTransactionAndRepeatsNoSequence() throws Exception {
    byte[] bytes = Files.readAllBytes(mark);
    bytes[1] ^= 1;
    Files.write(mark, bytes);

    assertThat(problems()).containsExactly("sequence.mark is damaged");
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.status().lostThrough()).isZero();
      assertThat(open.store.firstSequence()).isEqualTo(1);
      assertThat(open.accept(transaction("next"))).isBetween(11L, 2_000_000L);
      // The backlog counts transactions across the jump.
      assertThat(open.store.subscribers().backlog(open.store.subscribers().all().getFirst()))
          .isEqualTo(8);
    }
    assertThat(problems()).isEmpty();
  }

  @Test
  void markAheadOfLogAndDatabaseIsAGapThatSurvivesARestart() throws Exception {
    try (SequenceMark later = SequenceMark.open(folder)) {
      later.settle(15);
    }

    for (long lost : List.of(15L, 0L)) {
      try (OpenStore open = OpenStore.in(folder)) {
        assertThat(open.store.status().lostThrough()).isEqualTo(lost);
        assertThat(open.store.gaps().all())
            .extracting(KnownGaps.Entry::gap)
            .containsExactly(new Gap(10, 15, Gap.Cause.LOST));
        assertThat(open.store.deliveriesAfter(0, 100)).hasSize(10);
        assertThat(open.store.firstSequence()).isEqualTo(1);
      }
    }
  }

  @Test
  void restoredFolderContinuesBeyondEveryEarlierRestoreAndRecordsTheGap() throws Exception {
    RestoredHistory.begin(folder, database, Instant.now(), new SplittableRandom(1));

    try (OpenStore open = OpenStore.in(folder)) {
      long next = open.accept(transaction("next"));
      assertThat(next).isBetween(1_700_000_000_000_000L, 1L << 53);
      assertThat(open.store.gaps().notice(10, next))
          .contains(new Gap(10, next - 1, Gap.Cause.RESTORED));
      assertThat(open.store.gaps().blocking(10, next)).isEmpty();
      assertThat(open.store.cursorProblem()).isEmpty();
    }
  }

  @Test
  void folderWithoutItsMarkBeginsANewHistory() throws Exception {
    Files.delete(mark);

    try (OpenStore open = OpenStore.in(folder)) {
      long next = open.accept(transaction("next"));
      assertThat(next).isBetween(1_700_000_000_000_000L, 1L << 53);
      assertThat(open.store.gaps().all())
          .extracting(KnownGaps.Entry::gap)
          .containsExactly(new Gap(10, next - 1, Gap.Cause.RESTORED));
      assertThat(open.store.deliveriesAfter(0, 100)).hasSize(11);
    }
  }

  @Test
  void individualAcknowledgementsSurviveARestart() throws Exception {
    Subscriber.Handled handled = new Subscriber.Handled(9, List.of(4L, 7L));
    try (OpenStore open = OpenStore.in(folder)) {
      open.store.subscribers().acknowledge("billing", 3, handled).join();
    }

    try (OpenStore open = OpenStore.in(folder)) {
      Subscriber billing = open.store.subscribers().all().getFirst();
      assertThat(billing.handled()).isEqualTo(handled);
      assertThat(open.store.subscribers().backlog(billing)).isEqualTo(3);
    }
  }
}
