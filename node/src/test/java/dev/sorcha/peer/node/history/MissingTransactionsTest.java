package dev.sorcha.peer.node.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.RetentionSettings;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.sequence.RestoredHistory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node with a real store says about transactions that it lacks. */
final class MissingTransactionsTest {

  private static final PeerId PEER = new PeerId("a".repeat(64));

  @TempDir Path folder;

  @Test
  void oversizedTransactionIsAGap() throws Exception {
    try (TransactionStore store = open()) {
      keep(store, 1);
      publish(store, new NodeEvent.TransactionTooLarge(transaction(2).id(), PEER, 11, 10));

      assertThat(gaps(store)).containsExactly(new Gap(1, 1, Gap.Cause.TOO_LARGE));
    }
  }

  @Test
  void missedTransactionIsAGapUnlessItIsStoredOrAnEarlierGapCoversIt() throws Exception {
    try (TransactionStore store = open()) {
      keep(store, 1);
      publish(store, missed(1, Duration.ofHours(1)));
      assertThat(gaps(store)).isEmpty();

      publish(store, missed(9, Duration.ofHours(1)));
      keep(store, 2);
    }
    try (TransactionStore store = open()) {
      publish(store, missed(9, Duration.ofHours(1)));
      assertThat(gaps(store)).containsExactly(new Gap(1, 1, Gap.Cause.ABSENT));

      publish(store, missed(10, Duration.ZERO));
      assertThat(gaps(store)).hasSize(2);
    }
  }

  @Test
  void historyPageNamesATransactionThatAwaitsRepair() throws Exception {
    try (TransactionStore store = open()) {
      Stream.of(1, 2, 3).forEach(number -> keep(store, number));
    }
    damage(transaction(2));

    try (TransactionStore store = open()) {
      List<TxId> ids = page(store, 0).entries().stream().map(entry -> entry.what().id()).toList();
      CompletableFuture<Input> loaded = new CompletableFuture<>();
      store.pages().load(new Effect.LoadLogBodies(PEER, false, ids), loaded::complete);

      assertThat(ids)
          .containsExactly(transaction(1).id(), transaction(2).id(), transaction(3).id());
      assertThat(((Input.LogBodiesLoaded) loaded.join()).bodies())
          .extracting(Transaction::id)
          .containsExactly(transaction(1).id(), transaction(3).id());
    }
  }

  @Test
  void endOfAHistoryPageLeavesOutTheSequencesThatARestoreSkipped() throws Exception {
    try (TransactionStore store = open()) {
      Stream.of(1, 2).forEach(number -> keep(store, number));
    }
    RestoredHistory.begin(
        folder,
        folder.resolve(TransactionStore.QUEUE_FILE),
        Instant.EPOCH,
        new SplittableRandom(1));

    try (TransactionStore store = open()) {
      IntStream.rangeClosed(3, HistoryPage.MAX + 5).forEach(number -> keep(store, number));
      HistoryPage first = page(store, 0);

      assertThat(first.next()).isGreaterThan(RestoredHistory.MIN_JUMP);
      assertThat(first.end() - first.next()).isEqualTo(5);
    }
  }

  private HistoryPage page(TransactionStore store, long after) throws StoreException {
    HistoryFile file = HistoryFile.read(folder, RetentionSettings.DEFAULT, false);
    var _ = file.load(store, Duration.ofDays(7), 1, Instant.now());
    Optional<Duration> none = Optional.empty();
    var query =
        new LogQuery(
            file.run(),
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
    store
        .pages()
        .list(
            new Effect.ListLog(PEER, new Frame.History.Ask(after, query)), file, listed::complete);
    return ((Input.LogListed) listed.join()).page().orElseThrow();
  }

  private void damage(Transaction transaction) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      Path segment =
          files
              .filter(it -> it.toString().endsWith(".log") && Files.isRegularFile(it))
              .findFirst()
              .orElseThrow();
      byte[] bytes = Files.readAllBytes(segment);
      bytes[new String(bytes, ISO_8859_1).indexOf(new String(transaction.bytes(), ISO_8859_1))] = 0;
      Files.write(segment, bytes);
    }
  }

  private TransactionStore open() throws StoreException {
    return TransactionStore.open(
        folder, folder.resolve(TransactionStore.QUEUE_FILE), StoreConfig.DEFAULT, _ -> {}, _ -> {});
  }

  private static void publish(TransactionStore store, NodeEvent event) {
    new GapRecorder(store, InstantSource.system(), Runnable::run)
        .stepped(new Input.BatchEnded(), List.of(new Effect.Publish(event)));
  }

  private static NodeEvent missed(int number, Duration age) {
    return new NodeEvent.TransactionsMissed(List.of(transaction(number).id()), age);
  }

  private static List<Gap> gaps(TransactionStore store) {
    return store.gaps().all().stream().map(KnownGaps.Entry::gap).toList();
  }

  private static void keep(TransactionStore store, int number) {
    store.save(new Change.Keep(transaction(number), PEER));
    store.bansWritten().join();
  }

  private static Transaction transaction(int number) {
    return Transaction.of(("transaction " + number).getBytes(ISO_8859_1));
  }
}
