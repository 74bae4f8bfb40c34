package dev.sorcha.peer.store.location;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.log.LogFiles;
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
  private List<Path> unused = List.of();

  @BeforeEach
  void createFolder(@TempDir Path temporary) throws IOException {
    root = temporary.toRealPath();
    folder = Files.createDirectory(root.resolve("node"));
    Files.createFile(folder.resolve(FileNames.LOCK));
    inside = folder.resolve(FileNames.QUEUE);
    outside = root.resolve("data/tx_queue.db");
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

  @ParameterizedTest
  @ValueSource(strings = {"node/tx_queue.db", "disk/ledger.db"})
  void folderKeepsItsDatabaseWhateverTheSettingNamesLater(String place) throws IOException {
    Path first = root.resolve(place);
    start(first);
    fill(outside);

    for (Path configured : List.of(outside, root.resolve("empty/tx_queue.db"), inside, outside)) {
      assertThat(start(configured)).as("with %s", configured).isEqualTo(first);
      assertThat(unused).containsExactly(outside);
    }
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

  @ParameterizedTest
  @ValueSource(strings = {"node/tx_queue.db", "disk/ledger.db"})
  void databaseFromBeforeARestoreStaysUnusedWhenTheSettingReturns(String place) throws IOException {
    Path restored = root.resolve(place);
    fill(outside);
    fill(restored);
    DatabaseLocation.recordRestored(folder, restored);
    Path link = Files.createSymbolicLink(root.resolve("link"), root.resolve("data"));

    assertThat(start(inside)).isEqualTo(restored);
    for (Path configured : List.of(outside, inside, restored, link.resolve(FileNames.QUEUE))) {
      assertThat(start(configured)).as("with %s", configured).isEqualTo(restored);
      assertThat(unused).containsExactly(outside);
    }
  }

  @Test
  void recordOfVersion050KeepsTheNodeOffTheOlderDatabase() throws IOException {
    fill(outside);
    fill(inside);
    Files.writeString(
        folder.resolve(FileNames.LOCATION),
        """
        {"schema":"database-location/v1","folder":"/srv/bakery/hub/peer-data",
         "setting":"data/tx_queue.db","used":"tx_queue.db",
         "unused":["/srv/bakery/hub/data/tx_queue.db"],
         "passedOver":["/srv/bakery/hub/data/tx_queue.db"]}
        """);

    assertThat(start(outside)).isEqualTo(inside);
    assertThat(start(outside)).isEqualTo(inside);
    assertThat(unused).containsExactly(outside);
  }

  @Test
  void movedDatabaseIsFoundWhereTheSettingSays() throws IOException {
    start(outside);
    Path moved = Files.move(root.resolve("data"), root.resolve("disk")).resolve(FileNames.QUEUE);

    assertThat(start(moved)).isEqualTo(moved);
    assertThat(start(outside)).isEqualTo(moved);
    assertThat(unused).isEmpty();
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
