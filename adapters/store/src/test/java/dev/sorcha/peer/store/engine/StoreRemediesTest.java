package dev.sorcha.peer.store.engine;

import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.backup.Backup;
import dev.sorcha.peer.store.backup.Restore;
import dev.sorcha.peer.store.disk.DataDirectory;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.log.LogFiles;
import dev.sorcha.peer.store.sequence.SequenceMark;
import dev.sorcha.peer.store.sql.Schema;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Following the remedy in a message of the store keeps every accepted transaction. */
final class StoreRemediesTest {

  private static final Transaction ACCEPTED = transaction("accepted");

  @TempDir Path folder;

  private Path queue;

  @BeforeEach
  void acceptOne() throws Exception {
    queue = folder.resolve(TransactionStore.QUEUE_FILE);
    try (OpenStore open = OpenStore.in(folder)) {
      open.accept(ACCEPTED);
    }
  }

  private void assertRefused(String remedy) {
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> OpenStore.in(folder))
        .withMessageContaining(remedy);
  }

  private void assertIntact(Transaction... accepted) throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      for (Transaction transaction : accepted) {
        assertThat(open.store.find(transaction.id())).contains(transaction);
      }
    }
  }

  /** A file in the way simulates a folder that belongs to root, because tests may run as root. */
  @Test
  void logMadeWritableHasTheTransactions() throws Exception {
    Path log = LogFiles.folderOf(queue);
    Path aside = Files.move(log, folder.resolve("aside"));
    Files.createFile(log);

    assertRefused("move that away");

    Files.delete(log);
    Files.move(aside, log);
    assertIntact(ACCEPTED);
  }

  @Test
  void sequenceMarkMadeWritableIsUsed() throws Exception {
    Path mark = folder.resolve(SequenceMark.FILE);
    Path aside = Files.move(mark, folder.resolve("aside"));
    Files.createDirectory(mark);

    assertRefused("make it writable for this user, and keep it");

    Files.delete(mark);
    Files.move(aside, mark);
    assertIntact(ACCEPTED);
  }

  @Test
  void newerVersionFindsItsDatabaseIntact() throws Exception {
    setVersion(99);

    assertRefused("start that version");

    setVersion(Schema.QUEUE.version());
    assertIntact(ACCEPTED);
  }

  private void setVersion(int version) throws Exception {
    try (Connection shell = OpenStore.shell(queue)) {
      OpenStore.run(shell, "PRAGMA user_version = " + version);
    }
  }

  @Test
  void movingAForeignFileAwayKeepsBothFiles() throws Exception {
    Path away = Files.move(queue, folder.resolve("away.db"));
    try (Connection shell = OpenStore.shell(queue)) {
      OpenStore.run(shell, "CREATE TABLE bookmarks (url TEXT)");
    }

    assertRefused("move it away");

    Files.move(queue, folder.resolve("bookmarks.db"));
    Files.move(away, queue);
    assertIntact(ACCEPTED);
  }

  @Test
  void emptiedFolderCanBeRestoredAgain() throws Exception {
    for (String name : List.of("node.key", "node.crt")) {
      Files.writeString(folder.resolve(name), name);
    }
    Path backup = folder.resolve("backup");
    Backup.write(folder, queue, backup, _ -> {});
    Path restored = Files.createDirectory(folder.resolve("restored"));
    Path unfinished = Files.createFile(restored.resolve(FileNames.UNFINISHED_RESTORE));
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> DataDirectory.open(restored))
        .withMessageContaining("empty it, and restore again");

    Files.delete(unfinished);
    Restore.into(backup, restored, restored.resolve(TransactionStore.QUEUE_FILE), _ -> {});

    try (DataDirectory held = DataDirectory.open(restored);
        OpenStore open = OpenStore.in(held.path())) {
      assertThat(open.store.find(ACCEPTED.id())).contains(ACCEPTED);
    }
  }

  @Test
  void fileInTheWayCanBeMovedAway() throws Exception {
    Path file = Files.writeString(folder.resolve("node"), "notes");
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> DataDirectory.open(file))
        .withMessageContaining("move that away");

    Path moved = Files.move(file, folder.resolve("notes"));
    DataDirectory.open(file).close();

    assertThat(content(moved)).isEqualTo("notes");
  }

  private static String content(Path file) throws IOException {
    return Files.readString(file);
  }
}
