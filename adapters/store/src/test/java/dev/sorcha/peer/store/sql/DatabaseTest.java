package dev.sorcha.peer.store.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.OpenStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DatabaseTest {

  @TempDir Path folder;
  private Path file;

  @BeforeEach
  void setUp() {
    file = folder.resolve("tx_queue.db");
  }

  @Test
  void writerRunsWithDurableSettings() throws Exception {
    try (Connection writer = OpenStore.database(file).openWriter()) {
      assertThat(OpenStore.ask(writer, "PRAGMA synchronous")).isEqualTo("2");
      assertThat(OpenStore.ask(writer, "PRAGMA fullfsync")).isEqualTo("1");
      assertThat(OpenStore.ask(writer, "PRAGMA checkpoint_fullfsync")).isEqualTo("1");
      assertThat(OpenStore.ask(writer, "PRAGMA journal_mode")).isEqualTo("wal");
      assertThat(OpenStore.ask(writer, "PRAGMA journal_size_limit")).isEqualTo("67108864");
      assertThat(OpenStore.ask(writer, "PRAGMA mmap_size")).isEqualTo("0");
      assertThat(OpenStore.ask(writer, "PRAGMA foreign_keys")).isEqualTo("1");
      assertThat(OpenStore.ask(writer, "PRAGMA trusted_schema")).isEqualTo("0");
      assertThat(OpenStore.ask(writer, "PRAGMA cell_size_check")).isEqualTo("1");
      assertThat(OpenStore.ask(writer, "PRAGMA max_page_count")).isEqualTo("786432");
    }
  }

  @Test
  void opensATooLargeFileButNoneWithoutALimit() throws Exception {
    try (Connection writer = OpenStore.database(file).openWriter()) {
      OpenStore.run(
          writer,
          "INSERT INTO transaction_queue (tx_hash, tx_data, queued_at)"
              + " VALUES ('x', zeroblob(1000000), 1)");
    }
    Database small = new Database(file, Schema.QUEUE, 10);
    try (Connection writer = small.openWriter()) {
      assertThat(Long.parseLong(OpenStore.ask(writer, "PRAGMA max_page_count")))
          .isEqualTo(Long.parseLong(OpenStore.ask(writer, "PRAGMA page_count")));
    }
    // SQLite has a maximum of its own.
    Database endless = new Database(file, Schema.QUEUE, 1L << 40);
    assertThatThrownBy(endless::openWriter)
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("max_page_count");
  }

  @Test
  void readerCannotWrite() throws Exception {
    OpenStore.database(file).openWriter().close();

    try (Connection reader = OpenStore.database(file).openReader()) {
      assertThatThrownBy(() -> OpenStore.run(reader, "DELETE FROM subscribers"))
          .hasMessageContaining("readonly");
    }
  }

  @Test
  void fileIdentifiesItself() throws Exception {
    OpenStore.database(file).openWriter().close();

    try (Connection shell = OpenStore.shell(file)) {
      assertThat(OpenStore.ask(shell, "PRAGMA journal_mode")).isEqualTo("wal");
      assertThat(OpenStore.ask(shell, "PRAGMA application_id"))
          .isEqualTo(String.valueOf(0x53507478));
      assertThat(OpenStore.ask(shell, "PRAGMA user_version"))
          .isEqualTo(String.valueOf(Schema.QUEUE.version()));
    }
  }

  @Test
  void refusesASettingThatIsNotInForce() throws Exception {
    Database database = OpenStore.database(file);
    // SQLite ignores both settings silently: in memory, and within a transaction.
    try (Connection memory = DriverManager.getConnection("jdbc:sqlite::memory:")) {
      assertThatThrownBy(() -> database.apply(memory, new Database.Setting("journal_mode", "wal")))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("journal_mode memory (expected: wal)");
      OpenStore.run(memory, "BEGIN");
      assertThatThrownBy(() -> database.apply(memory, new Database.Setting("foreign_keys", "1")))
          .hasMessageContaining("foreign_keys 0 (expected: 1)");
    }
  }

  @Test
  void refusesANewerFileWithoutChangingIt() throws Exception {
    OpenStore.database(file).openWriter().close();
    try (Connection shell = OpenStore.shell(file)) {
      OpenStore.run(shell, "PRAGMA user_version = 99");
    }
    byte[] before = Files.readAllBytes(file);

    assertThatThrownBy(() -> OpenStore.database(file).openWriter())
        .isInstanceOf(StoreException.class)
        .hasMessageContaining(
            file + " has version 99 (expected: at most " + Schema.QUEUE.version() + ")")
        .hasMessageContaining("newer sorcha-peer");
    assertThat(Files.readAllBytes(file)).isEqualTo(before);
  }

  @Test
  void refusesAnotherProgramsFileWithoutChangingIt() throws Exception {
    try (Connection shell = OpenStore.shell(file)) {
      OpenStore.run(shell, "CREATE TABLE bookmarks (url TEXT)");
    }
    byte[] before = Files.readAllBytes(file);

    assertThatThrownBy(() -> OpenStore.database(file).openWriter())
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("application_id 0x00000000, expected 0x53507478")
        .hasMessageContaining("another program");
    assertThat(Files.readAllBytes(file)).isEqualTo(before);
  }

  @Test
  void distinguishesQueueAndPeerList() throws Exception {
    OpenStore.database(file).openWriter().close();

    assertThatThrownBy(() -> new Database(file, Schema.PEERS, 1_000).openWriter())
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("is not the peer list");
  }

  @Test
  void refusesAFileThatIsNoDatabase() throws Exception {
    Files.writeString(file, "not a database, and long enough to be seen as one".repeat(100));

    assertThatThrownBy(() -> OpenStore.database(file).openWriter())
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("it is no SQLite file");
  }

  @Test
  void usesTheEmptyFileOfAnInterruptedFirstStart() throws Exception {
    Files.createFile(file);
    OpenStore.database(file).openWriter().close();

    try (Connection shell = OpenStore.shell(file)) {
      assertThat(OpenStore.ask(shell, "SELECT count(*) FROM subscribers")).isEqualTo("0");
    }
  }

  @Test
  void refusesAQuestionMarkInThePath() {
    Path odd = folder.resolve("what?.db");

    assertThatThrownBy(() -> OpenStore.database(odd).openWriter())
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("'?'");
  }
}
