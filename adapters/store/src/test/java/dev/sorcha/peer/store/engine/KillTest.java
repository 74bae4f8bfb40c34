package dev.sorcha.peer.store.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DataDirectory;
import dev.sorcha.peer.support.Command;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Guarantee D1, crash points C1 to C5: acknowledged transactions survive kill -9. */
@Tag("system")
final class KillTest {

  private static final int ROUNDS = 5;

  /** Acknowledgements after which each round is killed. */
  private static final int[] KILL_AFTER = {1, 40, 300, 777, 2_500};

  @TempDir Path folder;
  @TempDir Path temporary;

  @Test
  void acknowledgedTransactionsSurviveKill9() throws Exception {
    Map<Long, TxId> acknowledged = new LinkedHashMap<>();
    for (int round = 0; round < ROUNDS; round++) {
      Process child = child(String.valueOf(round));
      try (BufferedReader said = child.inputReader(StandardCharsets.US_ASCII)) {
        int acknowledgements = 0;
        for (String line = said.readLine(); line != null; line = said.readLine()) {
          if (++acknowledgements == KILL_AFTER[round]) {
            // Killed by its handle: destroying the process object would close its output before it
            // is read.
            child.toHandle().destroyForcibly();
          }
          // The kill may truncate the last line.
          int space = line.indexOf(' ');
          if (space > 0 && line.length() == space + 65) {
            long sequence = Long.parseLong(line.substring(0, space));
            TxId before = acknowledged.put(sequence, TxId.parse(line.substring(space + 1)));
            assertThat(before).as("sequence %s is given once", sequence).isNull();
          }
        }
        assertThat(acknowledgements).isGreaterThanOrEqualTo(KILL_AFTER[round]);
      } finally {
        child.destroyForcibly().waitFor();
      }
      allAreThere(acknowledged);
    }
  }

  private void allAreThere(Map<Long, TxId> acknowledged) throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      Map<Long, TxId> found = new LinkedHashMap<>();
      List<Delivery> page = open.store.deliveriesAfter(0, 1_000);
      while (!page.isEmpty()) {
        page.forEach(delivery -> found.put(delivery.sequence(), delivery.id()));
        page = open.store.deliveriesAfter(page.getLast().sequence(), 1_000);
      }
      assertThat(found).containsAllEntriesOf(acknowledged);
      for (TxId id : acknowledged.values()) {
        assertThat(open.store.find(id)).isPresent();
      }
      assertThat(open.storedState().held()).hasSameSizeAs(found.keySet());
      try (Connection shell = open.shell()) {
        assertThat(OpenStore.ask(shell, "PRAGMA integrity_check")).isEqualTo("ok");
      }
    }
  }

  @Test
  void refusesAFolderHeldByAnotherProcess() throws Exception {
    Process child = child("0");
    try (BufferedReader said = child.inputReader(StandardCharsets.US_ASCII)) {
      assertThat(said.readLine()).isNotNull();

      assertThatThrownBy(() -> DataDirectory.open(folder))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining(folder.toString())
          .hasMessageContaining("in use by another node (process " + child.pid() + ")");
    } finally {
      child.destroyForcibly().waitFor();
    }
    DataDirectory.open(folder).close();
  }

  /** Hardened servers forbid programs in the temporary folder, and kills would fill it. */
  @Test
  void killedProcessLeavesNoLibraryBehind() throws Exception {
    Process child = child("0");
    try (BufferedReader said = child.inputReader(StandardCharsets.US_ASCII)) {
      assertThat(said.readLine()).isNotNull();
    } finally {
      child.destroyForcibly().waitFor();
    }
    assertThat(temporary).isEmptyDirectory();
    assertThat(folder).isDirectoryNotContaining("glob:.sqlite-*");
  }

  private Process child(String round) throws IOException {
    return Command.smallJvm("-Djava.io.tmpdir=" + temporary, "-cp", Command.CLASS_PATH)
        .arguments(AcceptUntilKilled.class.getName(), folder, round)
        .errorsTo(Redirect.DISCARD)
        .start();
  }
}
