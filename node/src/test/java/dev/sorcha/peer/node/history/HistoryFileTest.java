package dev.sorcha.peer.node.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.RetentionSettings;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.node.Nodes;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a starting node learns about the age of its transactions. */
final class HistoryFileTest {

  private static final PeerId WRITER = new PeerId("a".repeat(64));

  @TempDir Path folder;

  @Test
  void oldImportsAreNotOfferedAfterARestart() throws Exception {
    try (TransactionStore store = open(StoreConfig.DEFAULT)) {
      HistoryFile file = HistoryFile.read(folder, RetentionSettings.DEFAULT, false);
      keep(store, 1, 2);
      file.beginOldImport(store.lastSequence());
      keep(store, 3, 4);
      store.save(new Change.Accept(transaction(5)));
      keep(store, 6, 6);
      file.endOldImport(store.lastSequence());
      keep(store, 7, 7);

      assertHeld(store, 1, 2, 5, 7);
    }
  }

  @Test
  void importThatACrashInterruptedEndsAtTheNextStart() throws Exception {
    try (TransactionStore store = open(StoreConfig.DEFAULT)) {
      HistoryFile.read(folder, RetentionSettings.DEFAULT, false).beginOldImport(0);
      keep(store, 1, 3);
      assertHeld(store);

      keep(store, 4, 4);
      assertHeld(store, 4);
    }
  }

  @Test
  void oldTransactionThatWasFetchedJustBeforeACrashStaysOld() throws Exception {
    try (TransactionStore store = open(StoreConfig.DEFAULT)) {
      keep(store, 1, 1);
      assertThat(load(store).history().old()).isZero();
      store.save(
          new Change.Keep(
              transaction(2), WRITER, false, Change.Purpose.DELIVERY, Optional.of(Instant.EPOCH)));
      keep(store, 3, 3);

      assertThat(load(store).history().old()).isEqualTo(2);
      assertThat(load(store).history().old()).as("at the start after that").isEqualTo(2);
    }
  }

  @Test
  void startLearnsTheTimesOfTheFirstAndTheLastId() throws Exception {
    try (TransactionStore store = open(StoreConfig.DEFAULT)) {
      keep(store, 1, 300);
      StoredState.History history = load(store).history();

      assertThat(history.arrivals().getFirst().id()).isEqualTo(transaction(1).id());
      assertThat(history.arrivals().getLast().id()).isEqualTo(transaction(300).id());
      assertThat(history.remembersSince()).isEmpty();
    }
  }

  @Test
  void startLearnsThatTheStoreHasForgottenIds() throws Exception {
    try (TransactionStore store = open(StoreConfig.DEFAULT.withMaxRows(10))) {
      keep(store, 1, 30);
      StoredState.History history = load(store).history();

      assertThat(history.remembersSince()).contains(history.arrivals().getFirst().at());
    }
  }

  @Test
  void rangesBeyondTheirLimitJoinTheClosestOnes() {
    SequenceRanges ranges = new SequenceRanges();
    for (long i = 0; i < SequenceRanges.MAX_RANGES; i++) {
      ranges.add(100 * i, 100 * i + (i == 7 ? 98 : 10));
    }
    ranges.add(1_000_000, 1_000_001);

    assertThat(ranges.asMap()).hasSize(SequenceRanges.MAX_RANGES).containsEntry(700L, 810L);
    assertThat(LongStream.of(100, 101, 110, 111).filter(ranges::contains))
        .containsExactly(101L, 110L);
  }

  private TransactionStore open(StoreConfig config) throws StoreException {
    return TransactionStore.open(
        folder, folder.resolve(TransactionStore.QUEUE_FILE), config, _ -> {}, _ -> {});
  }

  private StoredState load(TransactionStore store) throws StoreException {
    return HistoryFile.read(folder, RetentionSettings.DEFAULT, false)
        .load(store, Duration.ofDays(7), 1, Instant.now());
  }

  private void assertHeld(TransactionStore store, long... numbers) throws StoreException {
    assertThat(load(store).held())
        .extracting(Announcement::id)
        .isEqualTo(LongStream.of(numbers).mapToObj(number -> transaction(number).id()).toList());
  }

  private static void keep(TransactionStore store, long first, long last) {
    for (long number = first; number <= last; number++) {
      store.save(new Change.Keep(transaction(number), WRITER));
    }
    store.bansWritten().join();
  }

  private static Transaction transaction(long number) {
    return Nodes.transaction(16, number);
  }
}
