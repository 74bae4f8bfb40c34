package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;

/** A data folder with a full outbox, as after a long time without peers. */
final class FullOutbox {

  /** MaxQueueSize of the original services. */
  static final int ENTRIES = 10_000;

  private static final int BYTES = 1_024;

  private FullOutbox() {}

  /** Fills a folder with random transactions. Returns the accepted ones. */
  static SubmitLog fill(Path data, long seed) throws Exception {
    Files.createDirectories(data);
    SubmitLog log = new SubmitLog();
    CountDownLatch answered = new CountDownLatch(ENTRIES);
    try (TransactionStore store =
        TransactionStore.open(
            data,
            data.resolve(TransactionStore.QUEUE_FILE),
            StoreConfig.DEFAULT,
            OpenStore.eachAnswer(_ -> answered.countDown()),
            fresh -> fresh.forEach(row -> log.onAcknowledged(row.id(), row.sequence())))) {
      for (int i = 0; i < ENTRIES; i++) {
        store.save(new Change.Accept(Nodes.transaction(BYTES, seed * ENTRIES + i)));
      }
      answered.await();
    }
    assertThat(log.acknowledged()).hasSize(ENTRIES);
    return log;
  }
}
