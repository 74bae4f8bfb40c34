package dev.sorcha.peer.store.engine;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.SOON;
import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.store.disk.DataDirectory;
import dev.sorcha.peer.store.disk.FileNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deletes or replaces the data folder while a store has its files open. */
final class DisplacedFolderTest {

  @TempDir Path root;

  private Path folder() {
    return root.resolve("node");
  }

  @Test
  void refusesSubmissionsAfterTheFolderIsDeleted() throws Exception {
    try (DataDirectory held = DataDirectory.open(folder());
        OpenStore open = OpenStore.in(folder())) {
      open.accept(transaction("one"));
      Files.move(folder(), root.resolve("away"));

      awaitRefusal(open);

      assertThat(open.store.status().displaced()).contains(folder().resolve("lock"));
      assertThat(open.store.status().failed()).isTrue();
      assertThat(folder()).doesNotExist();
      assertThat(held.path()).isEqualTo(folder());
    }
  }

  @Test
  void recoversWhenTheFolderIsBack() throws Exception {
    try (DataDirectory held = DataDirectory.open(folder());
        OpenStore open = OpenStore.in(folder())) {
      open.accept(transaction("one"));
      Files.move(folder(), root.resolve("away"));
      awaitRefusal(open);
      Files.move(root.resolve("away"), held.path());

      await()
          .atMost(SOON)
          .until(
              () -> open.answerTo(new Change.Accept(transaction("x"))) instanceof Input.Accepted);

      assertThat(open.store.status().displaced()).isEmpty();
      assertThat(open.store.find(transaction("one").id())).isPresent();
    }
  }

  @Test
  void displacedNodeLeavesFilesOfTheNextNodeAlone() throws Exception {
    DataDirectory held = DataDirectory.open(folder());
    OpenStore displaced = OpenStore.in(folder());
    displaced.accept(transaction("one"));
    displaced.settle();
    Path away = Files.move(folder(), root.resolve("away"));
    // Simulates another process; this one would refuse to lock the same path twice.
    Files.createDirectory(folder());
    Files.createFile(folder().resolve("lock"));
    try (OpenStore next = OpenStore.in(folder())) {
      next.keep(transaction("two"), ALICE);
      next.accept(transaction("three"));
      List<Path> before = files();

      displaced.close();
      held.close();

      assertThat(files()).containsAll(before);
      assertThat(next.store.find(transaction("three").id())).isPresent();
    }
    assertThat(away).isDirectory();
  }

  @Test
  void displacedNodeWritesNoPeersIntoTheNextFolder() throws Exception {
    DataDirectory held = DataDirectory.open(folder());
    OpenStore displaced = OpenStore.in(folder());
    Path away = Files.move(folder(), root.resolve("away"));
    Files.createDirectory(folder());
    Files.createFile(folder().resolve("lock"));
    awaitRefusal(displaced);
    // The store opens the peer list again after an error.
    try (Connection shell = OpenStore.shell(away.resolve(FileNames.PEERS))) {
      OpenStore.run(shell, "BEGIN IMMEDIATE");
      displaced.store.save(new Change.TableKey(1));
      displaced.store.save(new Change.TableKey(2));
      displaced.close();
      held.close();
    }

    assertThat(files()).containsExactly(folder().resolve("lock"));
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(folder())) {
      return files.toList();
    }
  }

  /** The store checks its place a few times a second. */
  private static void awaitRefusal(OpenStore open) {
    int[] number = {0};
    await()
        .atMost(SOON)
        .until(() ->
            open.answerTo(new Change.Accept(transaction("later " + number[0]++)))
                instanceof Input.SaveFailed);
  }
}
