package dev.sorcha.peer.store.queuefile;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Guarantee D10: the damaged database is kept and reported. Every transaction is in the log, and
 * every accepted one that may wait for peers returns to the outbox.
 */
final class SalvageTest {

  private static final int PAGE = 4_096;
  private static final int WAITING = 40;

  @TempDir Path folder;
  private Path file;
  private byte[] sound = {};

  private static Transaction own(int number) {
    return transaction("own " + number);
  }

  @BeforeEach
  void fill() throws Exception {
    file = folder.resolve(TransactionStore.QUEUE_FILE);
    try (OpenStore open = OpenStore.in(folder)) {
      for (int i = 0; i < WAITING; i++) {
        open.accept(own(i));
      }
      open.keep(transaction("a peer's"), ALICE);
      open.subscribe("app", 7).get();
    }
    sound = Files.readAllBytes(file);
  }

  private List<Path> kept() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(path -> path.toString().matches(".*\\.corrupt-[0-9]+")).toList();
    }
  }

  private void assertNothingIsLost() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.storedState().outbox()).extracting(StoredState.OutboxRow::id).contains(ids());
      for (int i = 0; i < WAITING; i++) {
        assertThat(open.store.find(own(i).id())).contains(own(i));
      }
      assertThat(open.accept(transaction("the next one"))).isGreaterThan(WAITING + 1);
    }
  }

  private static TxId[] ids() {
    List<TxId> ids = new ArrayList<>();
    for (int i = 0; i < WAITING; i++) {
      ids.add(own(i).id());
    }
    return ids.toArray(TxId[]::new);
  }

  @Test
  @Tag("system")
  void zeroedPageLosesNoAcceptedTransaction() throws Exception {
    for (int page = 1; page < sound.length / PAGE; page++) {
      byte[] damaged = sound.clone();
      Arrays.fill(damaged, page * PAGE, (page + 1) * PAGE, (byte) 0);
      Files.write(file, damaged);
      assertNothingIsLost();
    }
    assertThat(kept()).isNotEmpty();
  }

  @Test
  void garbageIsReplacedByANewFile() throws Exception {
    byte[] garbage = new byte[40_960];
    new Random(3).nextBytes(garbage);
    Files.write(file, garbage);
    assertNothingIsLost();
    assertThat(Files.readAllBytes(kept().getFirst())).isEqualTo(garbage);
  }

  /** The crash came right after the first rename. */
  @Test
  void nextStartCompletesAnInterruptedSalvage() throws Exception {
    Files.move(file, folder.resolve(TransactionStore.QUEUE_FILE + ".corrupt-1700000000000"));
    Files.write(folder.resolve(TransactionStore.QUEUE_FILE + ".salvage"), new byte[100]);
    assertNothingIsLost();
    assertThat(folder.resolve(TransactionStore.QUEUE_FILE + ".salvage")).doesNotExist();
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.subscribers().all()).hasSize(1);
    }
  }

  @Test
  void discardedTransactionStaysDiscarded() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      open.store.save(
          new Change.Bury(
              new DeadLetter(
                  own(1).id(),
                  own(1).size(),
                  2,
                  Instant.EPOCH,
                  5,
                  Instant.EPOCH,
                  Instant.EPOCH,
                  "why",
                  0)));
      open.store.save(new Change.Discard(List.of(own(1).id()), Instant.EPOCH));
      open.settle();
    }
    Files.move(file, folder.resolve(TransactionStore.QUEUE_FILE + ".corrupt-1700000000000"));
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.storedState().outbox())
          .extracting(StoredState.OutboxRow::id)
          .hasSize(WAITING - 1)
          .doesNotContain(own(1).id());
    }
  }
}
