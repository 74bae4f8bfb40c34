package dev.sorcha.peer.store.engine;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.SOON;
import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.history.serving.LogView;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.StoreConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pages that a store lists for its neighbours. */
final class LogPagesTest implements LogPages.Identity {

  @TempDir Path folder;
  private final AtomicLong nanos = new AtomicLong();

  @Test
  void pagesOfOneRequestFitIntoATenthOfTheRememberedIds() throws Exception {
    try (OpenStore open = open(OpenStore.bounded(1 << 20, 500).withHeldIds(250))) {
      keep(open, 10);

      assertThat(firstPage(open).entries().size() * LogQuery.MAX_PAGES).isBetween(1, 50);
    }
  }

  @Test
  void returnedBodyIsListedAfterItsFirstRecordIsForgotten() throws Exception {
    Transaction returned = transaction("returned");
    try (OpenStore open = open(OpenStore.bounded(1 << 20, 10).withMaxSegmentBytes(1))) {
      open.keep(returned, ALICE);
      var firstStoredAt = open.store.pages().storedAt(1);
      await()
          .atMost(SOON)
          .until(() -> {
            pass(open, Duration.ofMinutes(30));
            return open.store.find(returned.id()).isEmpty();
          });
      open.keep(returned, ALICE);
      keep(open, 10);
      await()
          .atMost(SOON)
          .until(() -> {
            pass(open, Duration.ofSeconds(5));
            // The date of the first record goes only with its file.
            return !open.store.pages().storedAt(1).equals(firstStoredAt);
          });

      assertThat(firstPage(open).entries().getFirst().what().id()).isEqualTo(returned.id());
    }
  }

  private OpenStore open(StoreConfig config) throws Exception {
    Path file = folder.resolve(TransactionStore.QUEUE_FILE);
    return OpenStore.in(folder, config, OpenStore.database(file), nanos::get);
  }

  private void pass(OpenStore open, Duration time) {
    nanos.addAndGet(time.toNanos());
    open.settle();
  }

  private static void keep(OpenStore open, int count) throws InterruptedException {
    for (int i = 0; i < count; i++) {
      open.keep(transaction("transaction " + i), ALICE);
    }
  }

  private HistoryPage firstPage(OpenStore open) throws Exception {
    Optional<Duration> none = Optional.empty();
    var query =
        new LogQuery(
            run(),
            1,
            0,
            true,
            false,
            none,
            none,
            false,
            Duration.ZERO,
            Instant.now(),
            Optional.empty());
    CompletableFuture<Input> listed = new CompletableFuture<>();
    open.store
        .pages()
        .list(new Effect.ListLog(ALICE, new Frame.History.Ask(0, query)), this, listed::complete);
    return ((Input.LogListed) listed.get(SOON.toSeconds(), TimeUnit.SECONDS)).page().orElseThrow();
  }

  @Override
  public long run() {
    return 1;
  }

  @Override
  public List<LogView.Start> starts() {
    return List.of();
  }

  @Override
  public OptionalLong resolve(LogPosition cursor) {
    return OptionalLong.of(cursor.position());
  }

  @Override
  public boolean isWithheld(long position) {
    return false;
  }
}
