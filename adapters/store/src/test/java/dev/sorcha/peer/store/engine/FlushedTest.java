package dev.sorcha.peer.store.engine;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which changes wait for an fsync, and which only for a commit. */
final class FlushedTest {

  private static final Transaction ONE = transaction("one");
  private static final Transaction TWO = transaction("two");

  @TempDir Path folder;

  private final BlockingQueue<Input> said = new LinkedBlockingQueue<>();

  private TransactionStore open() throws StoreException {
    Path file = folder.resolve(TransactionStore.QUEUE_FILE);
    return TransactionStore.open(
        folder, file, StoreConfig.DEFAULT, OpenStore.eachAnswer(said::add), committed -> {});
  }

  private Input next() throws InterruptedException {
    return said.poll(OpenStore.SOON.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  void reportsAPeersBodyBeforeItsFlush() throws Exception {
    try (TransactionStore store = open()) {
      store.save(new Change.Keep(TWO, ALICE));

      assertThat(next()).isEqualTo(new Input.Kept(TWO.id(), false, false));
      assertThat(next()).isEqualTo(new Input.Flushed());
    }
  }

  @Test
  void acceptanceFlushesEarlierBodies() throws Exception {
    try (TransactionStore store = open()) {
      store.save(new Change.Accept(ONE));
      assertThat(next()).isEqualTo(new Input.Accepted(ONE.id(), 1, true));
      store.save(new Change.Keep(TWO, ALICE));
      assertThat(next()).isEqualTo(new Input.Kept(TWO.id(), false, false));
      store.save(new Change.Accept(transaction("three")));

      assertThat(next())
          .isIn(new Input.Accepted(transaction("three").id(), 3, true), new Input.Flushed());
      assertThat(next())
          .isIn(new Input.Accepted(transaction("three").id(), 3, true), new Input.Flushed());
    }
  }
}
