package dev.sorcha.peer.store.engine;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.RetentionLimits;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.log.LogFiles;
import dev.sorcha.peer.store.log.Segment;
import java.io.File;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pruning while another program fills the disk. The test controls the clock and the free space. */
final class LowDiskTest {

  private static final int BODY_BYTES = 1 << 20;

  /** Two bodies fill a segment. */
  private static final StoreConfig ORDINARY = StoreConfig.DEFAULT.withMaxSegmentBytes(2 << 20);

  private static final StoreConfig ARCHIVE =
      ORDINARY.with(limits -> limits.peers(RetentionLimits.ALL).own(RetentionLimits.ALL));

  @TempDir Path folder;

  private final AtomicLong nanos = new AtomicLong();
  private final AtomicLong spaceForTheLog = new AtomicLong(1L << 40);
  private final BlockingQueue<Input> answers = new LinkedBlockingQueue<>();

  @SuppressWarnings("NullAway.Init") // Each test opens it with its own limits.
  @AutoClose
  private TransactionStore store;

  @Test
  void archiveRefusesNewTransactionsAndDeletesNone() throws Exception {
    open(ARCHIVE.withMaxRows(2));
    keep(8);

    lacks(BODY_BYTES);

    assertThat(save(new Change.Keep(body(9), ALICE))).isInstanceOf(Input.SaveRefused.class);
    assertThat(store.deliveriesAfter(0, 100)).hasSize(8);
    hasRoom();
    assertThat(save(new Change.Keep(body(9), ALICE))).isInstanceOf(Input.Kept.class);
  }

  @Test
  void ordinaryNodePrunesOnlyWhatMakesRoom() throws Exception {
    open(ORDINARY);
    keep(44);
    long needed = store.status().disk().neededBytes();

    lacks(BODY_BYTES / 2);

    await()
        .atMost(SOON)
        .until(() -> {
          passes(1);
          return !store.status().diskLow();
        });
    passes(10);
    // The shortfall and the margin, in whole segments.
    long pruned = (store.firstSequence() - 1) * BODY_BYTES;
    assertThat(pruned).isBetween(needed / 2, needed / 2 + 3 * BODY_BYTES);
  }

  @Test
  void nothingIsPrunedIfThatCannotMakeRoom() throws Exception {
    open(ORDINARY);
    keep(6);

    lacks(7L * BODY_BYTES);

    assertThat(store.status().diskLow()).isTrue();
    assertThat(store.deliveriesAfter(0, 100)).hasSize(6);
  }

  @Test
  void entriesOfTheOutboxStayAfterTheDiskWasLow() throws Exception {
    open(ORDINARY);
    store.subscribers().open(ShareOwner.EMBEDDED, "app", 0, 0, "").get();
    for (int i = 1; i <= 6; i++) {
      assertThat(save(new Change.Accept(body(i)))).isInstanceOf(Input.Accepted.class);
    }
    lacks(BODY_BYTES);
    hasRoom();

    for (int i = 1; i <= 6; i++) {
      store.save(new Change.Release(body(i).id()));
    }
    passes(5);

    assertThat(store.deliveriesAfter(0, 100)).hasSize(6);
    assertThat(store.firstSequence()).isEqualTo(1);
  }

  private void open(StoreConfig config) throws Exception {
    Path file = folder.resolve(TransactionStore.QUEUE_FILE);
    var machine =
        new StoreEnvironment(
            OpenStore.database(file),
            Segment.Disk.REAL,
            nanos::get,
            InstantSource.system(),
            _ -> spaceForTheLog.get() - logBytes(),
            StoreThreads::of);
    store =
        new TransactionStore(
            folder, file, config, OpenStore.eachAnswer(answers::add), _ -> {}, machine);
    passes(1);
  }

  private long logBytes() {
    File log = LogFiles.folderOf(folder.resolve(TransactionStore.QUEUE_FILE)).toFile();
    File[] segments = Objects.requireNonNullElse(log.listFiles(), new File[0]);
    return Arrays.stream(segments).mapToLong(File::length).sum();
  }

  private void keep(int count) throws Exception {
    for (int i = 1; i <= count; i++) {
      assertThat(save(new Change.Keep(body(i), ALICE))).isInstanceOf(Input.Kept.class);
    }
  }

  private Input save(Change change) throws InterruptedException {
    store.save(change);
    Input answer;
    do {
      answer = answers.poll(SOON.toSeconds(), TimeUnit.SECONDS);
    } while (answer instanceof Input.Flushed || answer instanceof Input.StorageChanged);
    return answer;
  }

  /** Leaves this much less free than the node needs, for ten seconds. */
  private void lacks(long bytes) throws Exception {
    spaceForTheLog.set(logBytes() + store.status().disk().neededBytes() - bytes);
    passes(10);
  }

  private void hasRoom() throws Exception {
    spaceForTheLog.set(1L << 40);
    passes(1);
  }

  private void passes(int seconds) throws Exception {
    for (int i = 0; i < seconds; i++) {
      nanos.addAndGet(Duration.ofSeconds(1).toNanos());
      // The second answer follows a whole turn of the store at the new time.
      store.subscribers().acknowledge("nobody", 0).get();
      store.subscribers().acknowledge("nobody", 0).get();
    }
  }

  private static Transaction body(int number) {
    return Transaction.of(ByteBuffer.allocate(BODY_BYTES).putInt(number).array());
  }
}
