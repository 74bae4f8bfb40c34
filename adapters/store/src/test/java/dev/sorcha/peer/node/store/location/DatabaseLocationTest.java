package dev.sorcha.peer.node.store.location;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.node.store.disk.DiskFiles;
import dev.sorcha.peer.node.store.disk.FileNames;
import dev.sorcha.peer.node.store.log.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DatabaseLocationTest {

  private Path root;
  private Path folder;
  private Path inside;
  private Path outside;
  private Path elsewhere;
  private List<Path> unused = List.of();

  @BeforeEach
  void createFolder(@TempDir Path temporary) throws IOException {
    root = temporary.toRealPath();
    folder = Files.createDirectory(root.resolve("node"));
    Files.createFile(folder.resolve(FileNames.LOCK));
    inside = folder.resolve(FileNames.QUEUE);
    outside = root.resolve("data/tx_queue.db");
    elsewhere = root.resolve("disk/ledger.db");
  }

  private static void fill(Path database) throws IOException {
    Path log = Files.createDirectories(LogFiles.folderOf(database));
    Files.writeString(log.resolve(LogFiles.segmentName(1)), "a record");
    Files.writeString(database, "");
  }

  /** Acts like a node that starts and accepts a transaction, and returns its database. */
  private Path start(Path configured) throws IOException {
    DatabaseLocation location = DatabaseLocation.of(folder);
    Path used = location.choose(configured);
    fill(used);
    location.record(used, configured);
    unused = location.unused(used, configured);
    return used;
  }

  @Test
  void defaultPlaceNeedsNoRecord() throws IOException {
    assertThat(start(inside)).isEqualTo(inside);
    assertThat(start(inside)).isEqualTo(inside);
    assertThat(folder.resolve(FileNames.LOCATION)).doesNotExist();
  }

  @Test
  void folderOfAnEarlierVersionWithTwoDatabasesKeepsTheConfiguredOne() throws IOException {
    fill(inside);
    fill(outside);

    assertThat(start(outside)).isEqualTo(outside);
    assertThat(unused).containsExactly(inside);
  }

  @Test
  void databaseWithoutTransactionsIsNotReported() throws IOException {
    fill(inside);
    Files.writeString(LogFiles.folderOf(inside).resolve(LogFiles.segmentName(1)), "");
    fill(outside);

    assertThat(start(outside)).isEqualTo(outside);
    assertThat(unused).isEmpty();
  }

  @Test
  void restoredDatabaseStaysInUseUntilTheSettingNamesAnotherOne() throws IOException {
    fill(outside);
    fill(elsewhere);
    DatabaseLocation.recordRestored(folder, elsewhere);

    assertThat(start(outside)).isEqualTo(elsewhere);
    assertThat(start(outside)).isEqualTo(elsewhere);
    assertThat(unused).containsExactly(outside);
    fill(inside);
    assertThat(start(inside)).isEqualTo(inside);
    assertThat(unused).containsExactly(elsewhere, outside);
  }

  @ParameterizedTest
  @ValueSource(strings = {"node/tx_queue.db", "disk/ledger.db"})
  void databaseFromBeforeARestoreStaysUnusedWhenTheSettingReturns(String place) throws IOException {
    Path restored = root.resolve(place);
    fill(outside);
    fill(restored);
    // The first start after the restore.
    DatabaseLocation.of(folder).record(restored, outside);
    Path link = Files.createSymbolicLink(root.resolve("link"), root.resolve("data"));

    for (Path configured :
        List.of(outside, inside, outside, restored, outside, link.resolve(FileNames.QUEUE))) {
      assertThat(start(configured)).as("with %s", configured).isEqualTo(restored);
      assertThat(unused).containsExactly(outside);
    }
  }

  @Test
  void databaseThatWasPassedOverCanStillBeChosen() throws IOException {
    fill(outside);
    fill(inside);
    DatabaseLocation.of(folder).record(inside, outside);
    Files.delete(folder.resolve(FileNames.LOCATION));

    assertThat(start(outside)).isEqualTo(outside);
    assertThat(unused).containsExactly(inside);
  }

  @Test
  void correctedSettingReturnsToTheEarlierDatabase() throws IOException {
    start(outside);
    start(elsewhere);

    assertThat(start(outside)).isEqualTo(outside);
    assertThat(unused).containsExactly(elsewhere);
  }

  @Test
  void anotherOutsidePlaceIsObeyedAndTheEarlierOneStaysReported() throws IOException {
    start(outside);

    assertThat(start(elsewhere)).isEqualTo(elsewhere);
    assertThat(start(elsewhere)).isEqualTo(elsewhere);
    assertThat(unused).containsExactly(outside);
  }

  @Test
  void crashBeforeTheRecordLeavesTheEarlierDatabaseReported() throws IOException {
    start(outside);
    fill(DatabaseLocation.of(folder).choose(elsewhere));

    assertThat(start(elsewhere)).isEqualTo(elsewhere);
    assertThat(unused).containsExactly(outside);
  }

  @Test
  void missingDiskDoesNotReviveAnOldDatabase() throws IOException {
    fill(inside);
    fill(outside);
    start(outside);
    DiskFiles.deleteTree(root.resolve("data"));

    assertThat(start(outside)).isEqualTo(outside);
  }

  @Test
  void relativeSettingKeepsItsDatabaseInAnotherWorkingDirectory() throws IOException {
    Path relative = Path.of("./not-there/tx_queue.db");
    fill(outside);
    DatabaseLocation.of(folder).record(outside, relative);

    assertThat(DatabaseLocation.of(folder).choose(relative)).isEqualTo(outside);
  }

  @Test
  void databaseInsideTheFolderMovesWithIt() throws IOException {
    Path configured = folder.resolve("db/ledger.db");
    start(configured);
    folder = Files.move(folder, root.resolve("moved"));

    assertThat(start(configured)).isEqualTo(folder.resolve("db/ledger.db"));
    assertThat(unused).isEmpty();
  }

  @Test
  void copyLeavesTheDatabaseOfItsOriginalAlone() throws IOException {
    start(outside);
    Path copy = Files.createDirectory(root.resolve("copy"));
    Files.copy(folder.resolve(FileNames.LOCATION), copy.resolve(FileNames.LOCATION));
    folder = copy;

    assertThat(start(copy.resolve(FileNames.QUEUE))).startsWith(copy);
    assertThat(unused).isEmpty();
  }

  @Test
  void twoNamesOfOneDatabaseAreOne() throws IOException {
    start(outside);
    Path link = Files.createSymbolicLink(root.resolve("link"), root.resolve("data"));

    assertThat(start(link.resolve(FileNames.QUEUE))).startsWithRaw(link);
    assertThat(unused).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{",
        "[]",
        "{\"folder\": [], \"used\": {}, \"unused\": 1}",
        "{\"folder\": \"/\", \"used\": \"\\u0000\", \"unused\": []}"
      })
  void damagedRecordLeavesTheChoiceToTheSettings(String text) throws IOException {
    start(outside);
    Files.writeString(folder.resolve(FileNames.LOCATION), text);

    assertThat(start(outside)).isEqualTo(outside);
    assertThat(DatabaseLocation.of(folder).lastUsed()).isEqualTo(outside);
  }
}
