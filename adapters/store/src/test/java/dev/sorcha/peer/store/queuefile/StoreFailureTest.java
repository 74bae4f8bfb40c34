package dev.sorcha.peer.store.queuefile;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.SOON;
import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.log.Segment;
import dev.sorcha.peer.store.sql.ConnectionSource;
import dev.sorcha.peer.store.sql.Database;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Errors of the disk, and other programs that hold the database. */
final class StoreFailureTest {

  private static final Transaction ONE = transaction("one");
  private static final Transaction TWO = transaction("two");
  private static final Transaction THREE = transaction("three");

  @TempDir Path folder;
  private Disk disk;

  /** A disk that fails and recovers on command. */
  private static final class Disk implements ConnectionSource, Segment.Disk {
    final Database database;
    final AtomicInteger failedFlushes = new AtomicInteger();
    final AtomicInteger failedReopens = new AtomicInteger();
    final AtomicInteger reopens = new AtomicInteger();
    private volatile Connection current;

    /** Flushes wait for it. */
    private volatile CountDownLatch stops = new CountDownLatch(0);

    Disk(Path file) throws StoreException {
      database = OpenStore.database(file);
      current = database.openWriter();
    }

    @Override
    public Connection openWriter() {
      return current;
    }

    @Override
    public Connection reopenWriter() throws StoreException {
      reopens.incrementAndGet();
      if (failedReopens.getAndDecrement() > 0) {
        throw new StoreException("no disk");
      }
      current = database.reopenWriter();
      return current;
    }

    @Override
    public void force(FileChannel file) throws IOException {
      try {
        stops.await();
      } catch (InterruptedException e) {
        throw new IOException(e);
      }
      if (failedFlushes.getAndDecrement() > 0) {
        throw new IOException("no disk");
      }
    }

    /** To the store this looks like an I/O error of SQLite. */
    void failDatabase() throws SQLException {
      current.close();
    }
  }

  @BeforeEach
  void makeDisk() throws Exception {
    disk = new Disk(folder.resolve(TransactionStore.QUEUE_FILE));
  }

  private OpenStore open() throws StoreException {
    return open(StoreConfig.DEFAULT);
  }

  private OpenStore open(StoreConfig config) throws StoreException {
    return OpenStore.in(folder, config, disk, disk, System::nanoTime);
  }

  @Test
  void groupIsWrittenAgainAfterAnIoError() throws Exception {
    try (OpenStore open = open()) {
      open.keep(ONE, ALICE);
      disk.failedFlushes.set(1);
      assertThat(open.accept(TWO)).isEqualTo(2);
      assertThat(disk.reopens).hasValue(1);
      assertThat(open.store.find(ONE.id())).contains(ONE);
      assertThat(open.store.deliveriesAfter(0, 10))
          .extracting(Delivery::id)
          .containsExactly(ONE.id(), TWO.id());
    }
  }

  /** The answer makes the core announce the transaction. The clock stands still. */
  @Test
  void discardedTransactionReturnsAlsoInARepeatedGroup() throws Exception {
    try (OpenStore open = OpenStore.in(folder, StoreConfig.DEFAULT, disk, disk, () -> 0)) {
      Instant at = Instant.EPOCH;
      open.accept(ONE);
      open.store.save(new Change.Bury(new DeadLetter(ONE.id(), 3, 1, at, 5, at, at, "refused", 0)));
      open.store.save(new Change.Discard(List.of(ONE.id()), at));
      open.keep(TWO, ALICE);
      disk.failedFlushes.set(1);

      assertThat(open.answerTo(new Change.Accept(ONE)))
          .isEqualTo(new Input.Accepted(ONE.id(), 1, true));
      assertThat(disk.reopens).hasValue(1);
    }
  }

  @Test
  void submissionsFailUntilTheDiskWorksAgain() throws Exception {
    try (OpenStore open = open()) {
      open.accept(ONE);
      disk.failedFlushes.set(Integer.MAX_VALUE);
      disk.failedReopens.set(Integer.MAX_VALUE);
      assertThat(open.answerTo(new Change.Accept(TWO)))
          .isInstanceOfSatisfying(
              Input.SaveFailed.class,
              failed -> assertThat(failed.detail()).startsWith("the store has failed"));
      assertThat(open.store.status().failed()).isTrue();
      assertThat(open.store.find(ONE.id())).contains(ONE);
      assertThat(open.store.find(TWO.id())).isEmpty();

      disk.failedFlushes.set(0);
      disk.failedReopens.set(0);
      await().atMost(SOON).until(() -> !open.store.status().failed());
      assertThat(open.accept(THREE)).isEqualTo(2);
    }
  }

  @Test
  @Tag("system")
  void releasesDuringAFailureOfTheDatabaseAreWrittenLater() throws Exception {
    try (OpenStore open = open()) {
      open.accept(ONE);
      open.accept(TWO);
      open.settle();
      disk.failedReopens.set(Integer.MAX_VALUE);
      disk.failDatabase();
      open.store.save(new Change.Release(ONE.id()));
      await().atMost(SOON).until(() -> open.store.status().failed());
      open.store.save(new Change.Release(TWO.id()));

      disk.failedReopens.set(0);
      await().atMost(SOON).until(() -> open.storedState().outbox().isEmpty());
      assertThat(open.store.find(ONE.id())).contains(ONE);
    }
  }

  @Test
  void heldDatabaseDoesNotStopSubmissions() throws Exception {
    try (OpenStore open = open();
        Connection shell = open.shell()) {
      OpenStore.run(disk.current, "PRAGMA busy_timeout = 1");
      OpenStore.run(shell, "BEGIN IMMEDIATE");
      CompletableFuture<?> edit = open.store.subscribers().remove("nobody");
      assertThat(edit)
          .failsWithin(SOON)
          .withThrowableOfType(ExecutionException.class)
          .withMessageContaining("another program holds the database");
      assertThat(open.accept(ONE)).isEqualTo(1);
      OpenStore.run(shell, "COMMIT");
      open.settle();
      assertThat(open.storedState().outbox()).hasSize(1);
      assertThat(disk.reopens).hasValue(0);
    }
  }

  @Test
  void fullQueueOfChangesIsRefused() throws Exception {
    try (OpenStore open = open(OpenStore.bounded(1 << 20, 100).withMaxWaiting(2))) {
      disk.stops = new CountDownLatch(1);
      open.store.save(new Change.Accept(ONE));
      await().until(() -> open.store.status().waitingSaves() == 0);
      open.store.save(new Change.Accept(TWO));
      open.store.save(new Change.Accept(THREE));
      Change.OfBody fourth = new Change.Keep(transaction("four"), ALICE);
      assertThat(open.answerTo(fourth))
          .isEqualTo(
              new Input.SaveRefused(
                  fourth,
                  Report.Refusal.QUEUE_FULL,
                  "2 changes wait for the disk; try again later"));
      disk.stops.countDown();
      assertThat(open.next()).isEqualTo(new Input.Accepted(ONE.id(), 1, true));
      assertThat(open.next()).isEqualTo(new Input.Accepted(TWO.id(), 2, true));
      assertThat(open.next()).isEqualTo(new Input.Accepted(THREE.id(), 3, true));
    }
  }

  /** Both calls may come before the store's first time slice. */
  @Test
  void closeRightAfterASaveDoesNotWait() throws Exception {
    OpenStore open = open();
    long began = System.nanoTime();
    open.store.save(new Change.TableKey(1));
    open.close();
    // An idle store wakes by itself after five seconds.
    assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(4));
  }

  @Test
  void refusedRowDoesNotBlockOthers() throws Exception {
    try (OpenStore open = open()) {
      open.accept(ONE);
      open.accept(TWO);
      open.settle();
      OpenStore.run(
          disk.current,
          "CREATE TRIGGER bad BEFORE DELETE ON transaction_queue WHEN OLD.tx_hash = '"
              + ONE.id().hex()
              + "' BEGIN SELECT RAISE(ABORT, 'not this one'); END");
      open.store.save(new Change.Release(ONE.id()));
      open.store.save(new Change.Release(TWO.id()));
      open.settle();
      assertThat(open.storedState().outbox())
          .extracting(StoredState.OutboxRow::id)
          .isEqualTo(List.of(ONE.id()));
    }
  }
}
