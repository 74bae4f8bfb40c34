package dev.sorcha.peer.store.backup;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.RetentionLimits;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.check.FolderCheck;
import dev.sorcha.peer.store.disk.DataDirectory;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.disk.ScratchFolder;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.Pieces;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.large.LargeFiles;
import dev.sorcha.peer.store.log.LogFiles;
import dev.sorcha.peer.store.log.SegmentToc;
import dev.sorcha.peer.store.sequence.RestoredHistory;
import dev.sorcha.peer.store.sequence.SequenceMark;
import dev.sorcha.peer.store.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backup of a node's folder, and restore into a new one. */
@Tag("system")
final class BackupTest {

  private static final Transaction QUEUED = transaction("queued");
  private static final Transaction KEPT = transaction("kept");

  @TempDir Path root;
  private Path data;
  private Path backup;
  private Path restored;

  @BeforeEach
  void makeFolder() throws Exception {
    data = Files.createDirectory(root.resolve("data"));
    backup = root.resolve("backup");
    restored = root.resolve("restored");
    for (String name : List.of("node.key", "node.crt", "api.token")) {
      Files.writeString(data.resolve(name), "the bytes of " + name);
    }
    try (OpenStore open = OpenStore.in(data)) {
      open.accept(QUEUED);
      open.keep(KEPT, ALICE);
    }
  }

  private BackupManifest backUp() throws StoreException {
    return Backup.write(data, data.resolve(TransactionStore.QUEUE_FILE), backup, _ -> {});
  }

  private void restore() throws StoreException {
    Restore.into(backup, restored, restored.resolve(TransactionStore.QUEUE_FILE), _ -> {});
  }

  private void refuses(String... words) {
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(this::restore)
        .satisfies(refused -> assertThat(refused.getMessage()).contains(words));
    assertThat(restored).doesNotExist();
  }

  private static final Transaction FILM = Pieces.body(17, 1);

  private void keepFilm(OpenStore open) throws Exception {
    for (int index = 0; index < 18; index++) {
      open.store.save(new Change.Large.Stage(FILM.id(), index, Pieces.of(FILM, index)));
      assertThat(open.next()).isEqualTo(new Input.Staged(FILM.id(), index));
    }
    open.store.save(
        new Change.Large.Keep(
            FILM.id(), FILM.size(), ALICE, Change.Purpose.DELIVERY, Optional.empty()));
    assertThat(open.next()).isEqualTo(new Input.Kept(FILM.id()));
  }

  @Test
  void backupContainsLargeBodies() throws Exception {
    try (OpenStore open = OpenStore.in(data)) {
      keepFilm(open);
      backUp();
    }
    restore();
    try (OpenStore open = OpenStore.in(restored)) {
      assertThat(open.store.find(FILM.id())).contains(FILM);
      assertThat(open.store.manifest(FILM.id())).contains(Pieces.manifest(FILM));
      assertThat(open.store.chunk(FILM.id(), 2)).contains(Pieces.of(FILM, 2));
    }
  }

  @Test
  void missingLargeBodyIsDamageInTheBackupAndAfterItsRestore() throws Exception {
    try (OpenStore open = OpenStore.in(data)) {
      keepFilm(open);
    }
    LargeFiles files = LargeFiles.of(data.resolve(TransactionStore.QUEUE_FILE));
    Files.delete(files.file(files.present().last()));
    backUp();
    restore();

    assertThat(
            FolderCheck.examine(
                    backup,
                    backup.resolve(TransactionStore.QUEUE_FILE),
                    _ -> Map.of(),
                    (_, _) -> {})
                .problems())
        .extracting(FolderCheck.Problem::firstSequence)
        .containsExactly(3L);
    try (OpenStore open = OpenStore.in(restored)) {
      assertThat(open.store.find(KEPT.id())).contains(KEPT);
      assertThat(open.store.status().awaitingRepair()).isEqualTo(1);
    }
  }

  @Test
  void backupOfARunningNodeIsConsistent() throws Exception {
    try (OpenStore open = OpenStore.in(data)) {
      Transaction late = transaction("late");
      open.accept(late);
      open.subscribe("app", 0).get();
      open.store.subscribers().acknowledge("app", 2).get();

      BackupManifest manifest = backUp();

      assertThat(manifest.transactions()).isEqualTo(3);
      assertThat(manifest.queued()).isEqualTo(2);
      open.accept(transaction("after the copy"));
    }
    restore();
    try (DataDirectory _ = DataDirectory.open(restored);
        OpenStore open = OpenStore.in(restored)) {
      StoredState state = open.storedState();
      assertThat(state.outbox())
          .extracting(StoredState.OutboxRow::sequence)
          .containsExactly(1L, 3L);
      assertThat(open.store.find(KEPT.id())).contains(KEPT);
      assertThat(open.store.find(transaction("after the copy").id())).isEmpty();
      assertThat(open.store.subscribers().all())
          .singleElement()
          .satisfies(app -> assertThat(app.acknowledged()).isEqualTo(2));
      assertThat(Files.readString(restored.resolve("node.key"))).isEqualTo("the bytes of node.key");
    }
  }

  @Test
  void backupContainsSubmissionsWithoutARow() throws Exception {
    Transaction own = transaction("own");
    try (OpenStore open = OpenStore.in(data, () -> 0)) {
      open.accept(own);
      assertThat(open.ask("SELECT count(*) FROM transaction_queue")).isEqualTo("1");

      assertThat(backUp().transactions()).isEqualTo(3);
    }
    restore();
    try (OpenStore open = OpenStore.in(restored)) {
      assertThat(open.storedState().outbox())
          .extracting(StoredState.OutboxRow::sequence)
          .containsExactly(1L, 3L);
      assertThat(open.store.find(own.id())).contains(own);
    }
  }

  @Test
  void onlyTheOwnerMayReadBackupAndRestoredFolder() throws Exception {
    backUp();
    restore();
    for (Path folder : List.of(backup, restored)) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder)))
          .isEqualTo("rwx------");
      try (var files = Files.walk(folder)) {
        assertThat(
                files.filter(
                    file -> Files.isRegularFile(file) && !file.toString().endsWith("lock")))
            .isNotEmpty()
            .allSatisfy(file ->
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .as(file.toString())
                    .isEqualTo("rw-------"));
      }
    }
  }

  @Test
  void backupContainsTheMembershipInANetwork() throws Exception {
    Files.createDirectories(data.resolve("network/next"));
    List<String> names = List.of("network/ca.key", "network/network.json", "network/next/ready");
    for (String name : names) {
      Files.writeString(data.resolve(name), "the bytes of " + name);
    }
    Files.writeString(data.resolve("network/member.crt.new"), "a draft");
    backUp();
    restore();
    for (Path folder : List.of(backup, restored)) {
      for (String name : names) {
        assertThat(folder.resolve(name)).hasContent("the bytes of " + name);
        assertThat(rights(folder.resolve(name))).isEqualTo("rw-------");
      }
      assertThat(rights(folder.resolve("network"))).isEqualTo("rwx------");
      assertThat(folder.resolve("network/member.crt.new")).doesNotExist();
    }
  }

  @Test
  void backupHoldsEveryFileThatIsNotLeftOut() throws Exception {
    List<String> kept =
        List.of("api.tokens", "api.crt", "api.key", "later/feature é.bin", "tx_queue.db.later/1");
    List<String> leftOut =
        List.of("node.json", "api.tokens.new", "tx_queue.db.corrupt-1", "old/backup.json", "a.tar");
    for (String name : Stream.concat(kept.stream(), leftOut.stream()).toList()) {
      Files.createDirectories(data.resolve(name).getParent());
      Files.writeString(data.resolve(name), name);
    }
    try (Connection later = OpenStore.shell(data.resolve("later.db"))) {
      OpenStore.run(later, "PRAGMA journal_mode = WAL");
      OpenStore.run(later, "CREATE TABLE only_in_the_journal (n)");
      backUp();
    }
    restore();

    kept.forEach(name -> assertThat(restored.resolve(name)).hasContent(name));
    leftOut.forEach(name -> assertThat(restored.resolve(name)).doesNotExist());
    try (Connection later = OpenStore.shell(restored.resolve("later.db"))) {
      assertThat(Sql.number(later, "SELECT count(*) FROM only_in_the_journal")).isZero();
    }
  }

  @Test
  void everySegmentIsRestoredWithItsTableOfContents() throws Exception {
    List<Transaction> orders = new ArrayList<>();
    try (OpenStore open = OpenStore.in(data, StoreConfig.DEFAULT.withMaxSegmentBytes(1_000))) {
      for (int i = 0; i < 30; i++) {
        orders.add(transaction("order " + i));
        open.accept(orders.getLast());
      }
      assertThat(backUp().transactions()).isEqualTo(32);
    }
    restore();

    Path log = LogFiles.folderOf(restored.resolve(TransactionStore.QUEUE_FILE));
    assertThat(DiskFiles.list(log, LogFiles.SEGMENT_NAME))
        .hasSizeGreaterThan(2)
        .allSatisfy(segment -> assertThat(SegmentToc.of(segment).file()).exists());
    try (OpenStore open = OpenStore.in(restored)) {
      assertThat(open.store.deliveriesAfter(0, 100)).hasSize(32);
      for (Transaction order : orders) {
        assertThat(open.store.find(order.id())).contains(order);
      }
    }
  }

  @Test
  void queueFileMovesWithItsCompanions() throws Exception {
    backUp();
    Path elsewhere = root.resolve("disk/ledger");
    Restore.into(backup, restored, elsewhere, _ -> {});
    Path second = root.resolve("second");
    Backup.write(restored, elsewhere, root.resolve("again"), _ -> {});
    Restore.into(
        root.resolve("again"), second, second.resolve(TransactionStore.QUEUE_FILE), _ -> {});

    assertThat(root.resolve("disk/ledger.log")).isNotEmptyDirectory();
    try (OpenStore open = OpenStore.in(second)) {
      assertThat(open.store.find(KEPT.id())).contains(KEPT);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ledger-wal", "ledger.log/0000000000000000001.log"})
  void leftoversBesideTheQueueFileAreNotMixedIn(String name) throws Exception {
    backUp();
    Path leftover = root.resolve("disk").resolve(name);
    Files.createDirectories(leftover.getParent());
    Files.writeString(leftover, "of an earlier node");

    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> Restore.into(backup, restored, root.resolve("disk/ledger"), _ -> {}))
        .withMessageContaining("already exists");
    assertThat(leftover).hasContent("of an earlier node");
  }

  @Test
  void scratchFolderOfAKilledBackupIsDeletedAtTheStart() throws Exception {
    Path abandoned = Files.createDirectory(data.resolve(".backup-1"));
    Files.createFile(abandoned.resolve("lock"));
    try (ScratchFolder running = ScratchFolder.in(data)) {
      Path work = running.empty();
      Files.createFile(Files.createDirectory(abandoned).resolve("lock"));

      DataDirectory.open(data).close();

      assertThat(abandoned).doesNotExist();
      assertThat(work).exists();
    }
  }

  @Test
  void nodeWithItsKeyElsewhereCanBeBackedUp() throws Exception {
    Files.delete(data.resolve("node.key"));
    Files.delete(data.resolve("node.crt"));
    backUp();
    restore();
    assertThat(restored.resolve("node.key")).doesNotExist();
    assertThat(restored.resolve("api.token")).exists();
  }

  private static String rights(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void restoredNodeReusesNoSequence() throws Exception {
    backUp();
    try (OpenStore open = OpenStore.in(data)) {
      assertThat(open.accept(transaction("3"))).isEqualTo(3);
    }
    restore();
    long first;
    try (OpenStore open = OpenStore.in(restored)) {
      assertThat(open.store.lastSequence()).isEqualTo(2);
      first = open.accept(transaction("other"));
      assertThat(first).isGreaterThan(RestoredHistory.MIN_JUMP);
      assertThat(open.store.lastSequence()).isEqualTo(first);
      assertThat(open.store.deliveriesAfter(2, 10)).hasSize(1);
    }
    restored = root.resolve("restored again");
    restore();
    try (OpenStore open = OpenStore.in(restored)) {
      assertThat(open.accept(transaction("another"))).isGreaterThan(first);
    }
  }

  @Test
  void neverOverwritesFiles() throws Exception {
    backUp();
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(this::backUp)
        .withMessageContaining("is not empty");
    Files.createDirectory(restored);
    Files.writeString(restored.resolve("precious"), "keep");
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(this::restore)
        .withMessageContaining("is not empty (precious is in it)");
    assertThat(Files.readString(restored.resolve("precious"))).isEqualTo("keep");
    Files.delete(restored.resolve("precious"));
    restore();
  }

  @Test
  void restoreNamesADamagedFileAndCreatesNothing() throws Exception {
    backUp();
    for (String name : List.of("node.key", TransactionStore.QUEUE_FILE)) {
      byte[] whole = Files.readAllBytes(backup.resolve(name));
      byte[] flipped = whole.clone();
      flipped[whole.length / 2] ^= 1;
      Files.write(backup.resolve(name), flipped);
      refuses(name, "is damaged");
      Files.write(backup.resolve(name), whole);
    }
    Files.delete(backup.resolve("node.crt"));
    refuses("node.crt", "is missing");
  }

  @Test
  void refusesAnUnfinishedBackup() throws Exception {
    backUp();
    Files.delete(backup.resolve(BackupManifest.FILE));
    refuses("no finished backup");
  }

  @ParameterizedTest
  @ValueSource(strings = {"../../outside", "network/../outside", "network/next/..", "/outside"})
  void manifestCannotWriteOutsideTheFolder(String name) throws Exception {
    backUp();
    Path manifest = backup.resolve(BackupManifest.FILE);
    Files.writeString(manifest, Files.readString(manifest).replace("api.token", name));
    refuses(name);
  }

  @Test
  void refusesABackupOfANewerVersion() throws Exception {
    try (Connection shell = OpenStore.shell(data.resolve(TransactionStore.QUEUE_FILE))) {
      OpenStore.run(shell, "PRAGMA user_version = 99");
    }
    backUp();
    refuses("version 99", "a newer sorcha-peer wrote it");
  }

  @Test
  void refusesToStartInAHalfRestoredFolder() throws Exception {
    backUp();
    restore();
    DataDirectory.open(restored).close();
    Files.createFile(restored.resolve(FileNames.UNFINISHED_RESTORE));
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> DataDirectory.open(restored))
        .withMessageContaining("half restored");
  }

  @Test
  void refusesToBackUpAFolderWithoutANode() throws Exception {
    Files.delete(data.resolve("node.key"));
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(this::backUp)
        .withMessageContaining("node.key is not there");
    assertThat(backup).doesNotExist();
  }

  @Test
  void backupKeepsReleasedTransactions() throws Exception {
    try (OpenStore open = OpenStore.in(data)) {
      open.store.save(new Change.Release(QUEUED.id()));
      open.settle();
      backUp();
    }
    restore();
    try (OpenStore open = OpenStore.in(restored)) {
      assertThat(open.storedState().outbox()).isEmpty();
      assertThat(open.store.find(QUEUED.id())).isEqualTo(Optional.of(QUEUED));
    }
  }

  @Test
  void manifestOfALargeArchiveIsRead() throws Exception {
    List<BackupManifest.Entry> files = new ArrayList<>(backUp().files());
    for (int stage = 1; stage <= BackupManifest.MAX_FILES; stage++) {
      files.add(new BackupManifest.Entry("tx_queue.db.large/" + stage, 2 << 20, "a".repeat(64)));
    }
    BackupManifest large = new BackupManifest(1, BackupManifest.MAX_FILES, 0, files);
    Files.write(backup.resolve(BackupManifest.FILE), large.toJson());

    assertThat(BackupManifest.read(backup)).isEqualTo(large);
  }

  @Test
  @Tag("long")
  void tooManyFilesAreRefusedBeforeTheCopy() throws Exception {
    Path large = LargeFiles.folderOf(data.resolve(TransactionStore.QUEUE_FILE));
    for (int stage = 1; stage <= BackupManifest.MAX_FILES; stage++) {
      Files.createFile(large.resolve(Integer.toString(stage)));
    }

    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(this::backUp)
        .withMessageContaining("100001 files (expected: at most 100000)");
    assertThat(backup).doesNotExist();
  }

  @Test
  void bodiesPrunedDuringABackupCountAsPrunedAfterTheRestore() throws Exception {
    StoreConfig small = StoreConfig.DEFAULT.withMaxSegmentBytes(1);
    try (OpenStore open = OpenStore.in(data, small)) {
      open.keep(transaction("old ".repeat(500)), ALICE);
      open.keep(transaction("new"), ALICE);
    }
    // The backup gets the database from before the pruning, and the log from after it.
    Path queue = data.resolve(TransactionStore.QUEUE_FILE);
    byte[] database = Files.readAllBytes(queue);
    Path segment = LogFiles.folderOf(queue).resolve(LogFiles.segmentName(3));
    RetentionLimits one = new RetentionLimits(Duration.ofHours(1), Long.MAX_VALUE, 1);
    try (OpenStore _ = OpenStore.in(data, small.withPeers(one))) {
      Awaitility.await().atMost(OpenStore.SOON).until(() -> Files.size(segment) < 2_000);
      Awaitility.await().atMost(OpenStore.SOON).until(() -> SegmentToc.of(segment).count() == 1);
    }
    Files.write(queue, database);
    backUp();
    restore();

    try (OpenStore open = OpenStore.in(restored)) {
      assertThat(open.store.firstSequence()).isEqualTo(4);
    }
  }

  @Test
  void copyWithoutItsMarkBeginsANewHistoryEvenIfItsFirstStartBreaksOff() throws Exception {
    Path queue = data.resolve(TransactionStore.QUEUE_FILE);
    Files.delete(data.resolve(SequenceMark.FILE));
    OpenStore.recoverFiles(data, queue);

    try (OpenStore open = OpenStore.in(data)) {
      assertThat(open.accept(transaction("next"))).isGreaterThan(RestoredHistory.MIN_JUMP);
      assertThat(open.store.gaps().all()).hasSize(1);
    }
  }
}
