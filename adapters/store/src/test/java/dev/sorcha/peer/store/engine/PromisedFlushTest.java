package dev.sorcha.peer.store.engine;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.RetentionLimits;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.log.Segment;
import dev.sorcha.peer.store.sql.ConnectionSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every answer that promises a flush follows one, even if the log already has the bytes. */
final class PromisedFlushTest {

  private static final Transaction ARRIVED = transaction("arrived from a peer");

  @TempDir Path folder;

  private final BlockingQueue<Input> said = new LinkedBlockingQueue<>();
  private final AtomicInteger flushes = new AtomicInteger();

  /** The clock stands still, so that no flush is due. */
  private TransactionStore open() throws StoreException {
    Path file = folder.resolve(TransactionStore.QUEUE_FILE);
    Segment.Disk counting =
        log -> {
          log.force(false);
          flushes.incrementAndGet();
        };
    var machine = TestEnvironments.with(OpenStore.database(file), counting, () -> 0);
    return new TransactionStore(
        folder, file, StoreConfig.DEFAULT, OpenStore.eachAnswer(said::add), _ -> {}, machine);
  }

  private Input next() throws InterruptedException {
    return said.poll(OpenStore.SOON.toSeconds(), TimeUnit.SECONDS);
  }

  private void keepWithoutFlush(TransactionStore store) throws InterruptedException {
    int before = flushes.get();
    store.save(new Change.Keep(ARRIVED, ALICE));
    assertThat(next()).isEqualTo(new Input.Kept(ARRIVED.id(), false, false));
    assertThat(flushes).hasValue(before);
  }

  @Test
  void flushesAPeersBodyBeforeAcceptingItsSubmission() throws Exception {
    try (TransactionStore store = open()) {
      keepWithoutFlush(store);
      int before = flushes.get();

      store.save(new Change.Accept(ARRIVED));

      assertThat(next()).isEqualTo(new Input.Accepted(ARRIVED.id(), 1, false, true));
      assertThat(flushes.get()).isGreaterThan(before);
      assertThat(next()).isEqualTo(new Input.Flushed());
    }
  }

  @Test
  void editThatChangesNothingReportsNoFlush() throws Exception {
    try (TransactionStore store = open()) {
      keepWithoutFlush(store);
      int before = flushes.get();

      assertThat(store.subscribers().remove("nobody").join()).isFalse();

      assertThat(flushes).hasValue(before);
      assertThat(said).isEmpty();
    }
  }

  @Test
  void requestedFlushCoversAPeersBody() throws Exception {
    try (TransactionStore store = open()) {
      keepWithoutFlush(store);
      int before = flushes.get();

      store.flush().join();

      assertThat(flushes.get()).isGreaterThan(before);
      assertThat(next()).isEqualTo(new Input.Flushed());
    }
  }

  @Test
  void urgentBodyIsFlushedAtOnce() throws Exception {
    try (TransactionStore store = open()) {
      keepWithoutFlush(store);
      Transaction urgent = transaction("urgent");

      store.save(new Change.Keep(urgent, ALICE, true));

      assertThat(next()).isEqualTo(new Input.Kept(urgent.id(), false, false));
      assertThat(next()).isEqualTo(new Input.Flushed());
    }
  }

  @Test
  void submissionIsFlushedBeforeItsAnswer() throws Exception {
    try (TransactionStore store = open()) {
      for (int i = 1; i <= 3; i++) {
        int before = flushes.get();
        store.save(new Change.Accept(transaction("own " + i)));
        assertThat(next()).isInstanceOf(Input.Accepted.class);
        assertThat(flushes.get()).isGreaterThan(before);
      }
    }
  }

  /** Compaction deletes the records behind saved marks. */
  @Test
  @Tag("system")
  void movedMarksAreCommittedWithAFlush() throws Exception {
    Connection writer =
        OpenStore.database(folder.resolve(TransactionStore.QUEUE_FILE)).openWriter();
    ConnectionSource source =
        new ConnectionSource() {
          @Override
          public Connection openWriter() {
            return writer;
          }

          @Override
          public Connection reopenWriter() {
            throw new AssertionError("no failure is expected");
          }
        };
    StoreConfig one =
        StoreConfig.DEFAULT.withPeers(new RetentionLimits(Duration.ofHours(1), 1_000, 1));
    try (OpenStore open = OpenStore.in(folder, one, source)) {
      open.keep(ARRIVED, ALICE);
      // Twice, because the first commit after a start always has a flush.
      for (String mark : List.of("1", "2")) {
        open.keep(transaction(mark), ALICE);
        Awaitility.await()
            .atMost(OpenStore.SOON)
            .until(() -> open.ask("SELECT peers_through FROM retention").equals(mark));
      }
      assertThat(OpenStore.ask(writer, "PRAGMA synchronous")).as("FULL").isEqualTo("2");
    }
  }
}
