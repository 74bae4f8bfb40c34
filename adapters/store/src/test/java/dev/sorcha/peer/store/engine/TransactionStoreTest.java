package dev.sorcha.peer.store.engine;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.BOB;
import static dev.sorcha.peer.store.engine.OpenStore.SOON;
import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.facts.StoreStatus;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LoadFor;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.log.LogFiles;
import dev.sorcha.peer.store.log.LogReads;
import dev.sorcha.peer.support.Folders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TransactionStoreTest {

  private static final Transaction ONE = transaction("one");
  private static final Transaction TWO = transaction("two");
  private static final Transaction THREE = transaction("three");

  @TempDir Path folder;

  @Test
  void findsAllTransactionsAfterAReopen() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      open.accept(ONE);
      open.keep(TWO, ALICE);
      open.accept(THREE);
    }
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.find(ONE.id()).orElseThrow().bytes()).isEqualTo(ONE.bytes());
      assertThat(open.store.find(TWO.id()).orElseThrow().bytes()).isEqualTo(TWO.bytes());
      assertThat(open.store.find(List.of(TWO.id(), transaction("unknown").id(), ONE.id())))
          .extracting(Transaction::id)
          .containsExactlyInAnyOrder(ONE.id(), TWO.id());
      assertThat(open.store.lastSequence()).isEqualTo(3);
      StoredState stored = open.storedState();
      assertThat(stored.outbox())
          .extracting(row -> List.of(row.id(), row.sizeBytes(), row.sequence(), row.attempts()))
          .containsExactly(List.of(ONE.id(), 3, 1L, 0), List.of(THREE.id(), 5, 3L, 0));
      assertThat(stored.held())
          .extracting(Announcement::id)
          .containsExactly(ONE.id(), TWO.id(), THREE.id());
      StoreStatus status = open.store.status();
      assertThat(List.of(status.rows(), status.bytes(), status.queuedBytes()))
          .containsExactly(3L, 11L, 8L);
      assertThat(status.failed()).isFalse();
    }
  }

  @Test
  void firstStartFindsNothing() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.storedState()).isEqualTo(StoredState.EMPTY);
      assertThat(open.store.lastSequence()).isZero();
      assertThat(open.store.firstSequence()).isEqualTo(1);
      assertThat(open.store.find(ONE.id())).isEmpty();
      assertThat(open.store.deliveriesAfter(0, 10)).isEmpty();
    }
  }

  @Test
  void answersInTheOrderOfTheSaves() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      List<Input> expected = new ArrayList<>();
      for (int i = 1; i <= 2_000; i++) {
        Transaction transaction = transaction("t" + i);
        if (i % 2 == 0) {
          open.store.save(new Change.Keep(transaction, ALICE));
          expected.add(new Input.Kept(transaction.id()));
        } else {
          open.store.save(new Change.Accept(transaction));
          expected.add(new Input.Accepted(transaction.id(), i, true));
        }
      }
      for (Input input : expected) {
        assertThat(open.next()).isEqualTo(input);
      }
      assertThat(open.said).isEmpty();
    }
  }

  @Test
  void deliversInOrderOfSequenceFromACursor() throws Exception {
    Instant before = Instant.ofEpochMilli(System.currentTimeMillis());
    try (OpenStore open = OpenStore.in(folder)) {
      open.accept(ONE);
      open.keep(TWO, ALICE);
      open.keep(THREE, BOB);

      List<Delivery> all = open.store.deliveriesAfter(0, 10);
      assertThat(all).extracting(Delivery::sequence).containsExactly(1L, 2L, 3L);
      assertThat(all).extracting(Delivery::id).containsExactly(ONE.id(), TWO.id(), THREE.id());
      assertThat(all).extracting(Delivery::sizeBytes).containsExactly(3, 3, 5);
      assertThat(all)
          .extracting(Delivery::from)
          .containsExactly(Optional.empty(), Optional.of(ALICE), Optional.of(BOB));
      assertThat(all).allSatisfy(it -> assertThat(it.receivedAt()).isAfterOrEqualTo(before));
      assertThat(open.store.deliveriesAfter(1, 1)).containsExactly(all.get(1));
      assertThat(open.store.deliveriesAfter(3, 10)).isEmpty();
      // The answers precede the deliveries of the same commit.
      await().atMost(SOON).untilAsserted(() -> assertThat(open.committed).isEqualTo(all));
    }
  }

  @Test
  void refusesToHandOutTooManyDeliveries() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      assertThatThrownBy(() -> open.store.deliveriesAfter(0, 0))
          .hasMessage("most: 0 (expected: 1..4096)");
      assertThatThrownBy(() -> open.store.deliveriesAfter(0, 4_097))
          .hasMessage("most: 4097 (expected: 1..4096)");
    }
  }

  @Test
  void repeatedSubmissionKeepsItsFirstSequence() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      open.accept(ONE);
      open.accept(TWO);

      assertThat(open.answerTo(new Change.Accept(ONE)))
          .isEqualTo(new Input.Accepted(ONE.id(), 1, false));
      open.settle();
      assertThat(open.ask("SELECT count(*) FROM transaction_queue")).isEqualTo("2");
      assertThat(open.committed).hasSize(2);
    }
  }

  @Test
  void storesRepeatedBytesOfAGroupOnce() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      open.store.save(new Change.Accept(ONE));
      open.store.save(new Change.Accept(TWO));
      open.store.save(new Change.Accept(TWO));
      open.store.save(new Change.Keep(TWO, ALICE));

      assertThat(open.next()).isEqualTo(new Input.Accepted(ONE.id(), 1, true));
      assertThat(open.next()).isEqualTo(new Input.Accepted(TWO.id(), 2, true));
      assertThat(open.next()).isEqualTo(new Input.Accepted(TWO.id(), 2, false));
      assertThat(open.next()).isEqualTo(new Input.Kept(TWO.id(), true, true));
      assertThat(open.store.status().rows()).isEqualTo(2);
    }
  }

  /** While the clock stands still, the outbox gets no rows. */
  @Test
  void everyAcceptedTransactionIsInTheOutboxAfterACrash() throws Exception {
    int count = 12_000;
    Path copy = Files.createDirectory(folder.resolve("copy"));
    Path crashed = Files.createDirectory(folder.resolve("crashed"));
    try (OpenStore open = OpenStore.in(crashed, () -> 0)) {
      for (int i = 0; i < count; i++) {
        open.store.save(new Change.Accept(transaction("number " + i)));
      }
      for (int i = 0; i < count; i++) {
        assertThat(open.next()).isInstanceOf(Input.Accepted.class);
      }
      Folders.copy(crashed, copy);
    }

    try (OpenStore open = OpenStore.in(copy)) {
      assertThat(open.storedState().outbox()).hasSize(count);
    }
  }

  @Test
  void releaseKeepsTheBody() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      open.accept(ONE);
      open.store.save(new Change.Release(ONE.id()));
      open.store.save(new Change.Release(TWO.id()));
      open.settle();

      assertThat(open.ask("SELECT count(*) FROM transaction_queue")).isEqualTo("0");
      assertThat(open.store.find(ONE.id())).contains(ONE);
      assertThat(open.storedState().held()).extracting(Announcement::id).contains(ONE.id());
      assertThat(open.store.status().queuedBytes()).isZero();
      assertThat(open.said).isEmpty();
    }
  }

  /** An operator with a shell must not lose a body by emptying the queue. */
  @Test
  void manuallyDeletedQueueRowLeavesItsBody() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      open.accept(ONE);
      open.settle();
      open.run("DELETE FROM transaction_queue");

      assertThat(open.store.find(ONE.id())).contains(ONE);
    }
  }

  @Test
  void writesTheQueueInTheOriginalFormat() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      open.accept(ONE);
      Instant first = Instant.ofEpochMilli(1_700_000_000_001L);
      Instant last = Instant.ofEpochMilli(1_700_000_000_123L);
      Instant next = Instant.ofEpochMilli(1_700_000_100_000L);
      open.store.save(new Change.Attempted(ONE.id(), 3, first, last, next, "nobody came"));
      open.settle();

      assertThat(
              open.ask(
                  "SELECT concat_ws(' ', id, tx_hash, queued_at > 1700000000000, retry_count,"
                      + " last_attempt) FROM transaction_queue"))
          .isEqualTo("1 " + ONE.id().hex() + " 1 3 1700000000123");
      assertThat(open.storedState().outbox())
          .singleElement()
          .satisfies(row -> {
            assertThat(row.attempts()).isEqualTo(3);
            assertThat(row.firstAttempt()).contains(first);
            assertThat(row.nextAttempt()).contains(next);
            assertThat(row.lastReason()).isEqualTo("nobody came");
          });
    }
  }

  @Test
  void keepsTheLastPinOfAnAddress() throws Exception {
    PeerAddress address = new PeerAddress("seed.example", 5001);
    try (OpenStore open = OpenStore.in(folder)) {
      open.store.save(new Change.Pin(address, ALICE));
      open.store.save(new Change.Pin(address, BOB));
      open.settle();
    }
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.storedState().pins())
          .containsExactly(new BootstrapNode(address, Optional.of(BOB)));
      assertThat(open.said).isEmpty();
    }
  }

  @Test
  void startReadsOnlyTheNewestIds() throws Exception {
    StoreConfig config = OpenStore.bounded(1 << 20, 100).withHeldIds(2);
    try (OpenStore open = OpenStore.in(folder, config)) {
      open.accept(ONE);
      open.accept(TWO);
      open.accept(THREE);
    }
    try (OpenStore open = OpenStore.in(folder, config)) {
      assertThat(open.storedState().held())
          .extracting(Announcement::id)
          .containsExactly(TWO.id(), THREE.id());
      assertThat(open.storedState().outbox()).hasSize(3);
    }
  }

  @Test
  void returnsALoadToItsRequester() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      open.accept(ONE);
      LoadFor alice = new LoadFor.Peer(ALICE);
      open.store.loader().load(ONE.id(), alice);
      open.store.loader().load(TWO.id(), alice);

      assertThat(open.next()).isEqualTo(new Input.Loaded(ONE.id(), Optional.of(ONE), alice));
      assertThat(open.next()).isEqualTo(new Input.Loaded(TWO.id(), Optional.empty(), alice));
    }
  }

  @Test
  void manyVirtualThreadsReadDuringWrites() throws Exception {
    try (OpenStore open = OpenStore.in(folder);
        ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor()) {
      open.accept(ONE);
      List<Future<Optional<Transaction>>> found = new ArrayList<>();
      for (int i = 0; i < 500; i++) {
        open.store.save(new Change.Keep(transaction("t" + i), ALICE));
        found.add(readers.submit(() -> open.store.find(ONE.id())));
      }
      for (Future<Optional<Transaction>> each : found) {
        assertThat(each.get()).contains(ONE);
      }
    }
  }

  @Test
  void wakesAReaderForTheNextDelivery() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      open.accept(ONE);
      assertThat(open.store.awaitAfter(0, Duration.ZERO)).isTrue();
      assertThat(open.store.awaitAfter(1, Duration.ZERO)).isFalse();

      CompletableFuture<Boolean> waiting = new CompletableFuture<>();
      Thread.ofVirtual()
          .start(() -> {
            try {
              waiting.complete(open.store.awaitAfter(1, Duration.ofMinutes(1)));
            } catch (InterruptedException e) {
              waiting.completeExceptionally(e);
            }
          });
      open.keep(TWO, ALICE);
      assertThat(waiting.get()).isTrue();
      assertThat(open.store.deliveriesAfter(1, 1).getFirst().id()).isEqualTo(TWO.id());
    }
  }

  @Test
  void neverReturnsADamagedBody() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      open.accept(ONE);
      open.keep(TWO, ALICE);
      open.keep(THREE, ALICE);
    }
    damage("one");
    damage("two");
    try (LogLines log = LogLines.of(LogReads.class);
        OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.find(ONE.id())).isEmpty();
      open.store.loader().load(TWO.id(), new LoadFor.Peer(BOB));
      assertThat(open.next())
          .isEqualTo(new Input.Loaded(TWO.id(), Optional.empty(), new LoadFor.Peer(BOB)));
      assertThat(open.store.find(THREE.id())).contains(THREE);
      assertThat(open.store.status().damaged()).isEqualTo(2);
      // The background check may have counted one that it has not logged yet.
      await().atMost(SOON).until(() -> log.warnings().size() >= 2);
      // An older copy of the log would lack accepted transactions.
      assertThat(log.warnings())
          .hasSize(2)
          .allMatch(line -> line.endsWith("check the disk. Other transactions are not affected"));
    }
  }

  private void damage(String body) throws IOException {
    Path file =
        LogFiles.folderOf(folder.resolve(TransactionStore.QUEUE_FILE))
            .resolve(LogFiles.segmentName(1));
    String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
    Files.writeString(file, bytes.replaceFirst(body, "xxx"), StandardCharsets.ISO_8859_1);
  }

  @Test
  void refusesSavesAfterClose() throws Exception {
    OpenStore open = OpenStore.in(folder);
    open.close();

    Change.OfBody change = new Change.Accept(ONE);
    assertThat(open.answerTo(change))
        .isEqualTo(new Input.SaveFailed(change, "the store is closed"));
    assertThatThrownBy(() -> open.store.find(ONE.id())).hasMessage("the store is closed");
  }

  @Test
  void closeCommitsWaitingChanges() throws Exception {
    List<TxId> saved = new ArrayList<>();
    try (OpenStore open = OpenStore.in(folder)) {
      for (int i = 0; i < 3_000; i++) {
        Transaction transaction = transaction("t" + i);
        saved.add(transaction.id());
        open.store.save(new Change.Accept(transaction));
      }
    }
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.storedState().held()).extracting(Announcement::id).isEqualTo(saved);
    }
  }

  @Test
  void locksAQueueFileOutsideTheFolder() throws Exception {
    Path queueFile = folder.resolve("elsewhere/transactions.db");
    try (TransactionStore first = open(folder.resolve("a"), queueFile)) {
      assertThat(first.lastSequence()).isZero();
      assertThatThrownBy(() -> open(folder.resolve("b"), queueFile))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("queue file " + queueFile + " is in use");
    }
    open(folder.resolve("b"), queueFile).close();
  }

  private static TransactionStore open(Path dataDir, Path queueFile) throws StoreException {
    return TransactionStore.open(dataDir, queueFile, StoreConfig.DEFAULT, said -> {}, fresh -> {});
  }

  @Test
  void prunesTheOldestExceptPendingOnes() throws Exception {
    try (OpenStore open = OpenStore.in(folder, OpenStore.bounded(1 << 20, 10))) {
      open.accept(ONE);
      for (int i = 2; i <= 30; i++) {
        open.keep(transaction("t" + i), i % 2 == 0 ? ALICE : BOB);
      }
      open.settle();
      await().atMost(SOON).until(() -> open.store.status().rows() <= 11);

      assertThat(open.store.deliveriesAfter(0, 100))
          .extracting(Delivery::sequence)
          .containsExactly(1L, 21L, 22L, 23L, 24L, 25L, 26L, 27L, 28L, 29L, 30L);
      assertThat(open.store.find(ONE.id())).contains(ONE);
      assertThat(open.store.find(transaction("t20").id())).isEmpty();
      assertThat(open.store.firstSequence()).isEqualTo(21);
    }
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.firstSequence()).isEqualTo(21);
      assertThat(open.accept(TWO)).isEqualTo(31);
    }
  }

  @Test
  void prunesByBytes() throws Exception {
    try (OpenStore open = OpenStore.in(folder, OpenStore.bounded(10_000, 1_000))) {
      for (int i = 0; i < 20; i++) {
        byte[] body = new byte[1_000];
        body[0] = (byte) i;
        open.keep(Transaction.of(body), ALICE);
      }
      open.settle();
      await().atMost(SOON).until(() -> open.store.status().bytes() <= 10_000);

      assertThat(open.store.deliveriesAfter(0, 100)).hasSizeBetween(9, 10);
      assertThat(open.store.firstSequence()).isGreaterThan(10);
    }
  }

  @Test
  void prunesToASmallerLimitAtTheNextStart() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      for (int i = 0; i < 3_000; i++) {
        open.store.save(new Change.Keep(transaction("t" + i), ALICE));
      }
    }
    try (OpenStore open = OpenStore.in(folder, OpenStore.bounded(1 << 20, 100))) {
      open.store.holdIdsThrough(0);
      await().atMost(SOON).until(() -> open.store.status().rows() <= 100);
      assertThat(open.store.firstSequence()).isGreaterThan(2_900);
    }
  }

  @Test
  void mayPruneAReleasedTransaction() throws Exception {
    try (OpenStore open = OpenStore.in(folder, OpenStore.bounded(1 << 20, 2))) {
      open.accept(ONE);
      open.accept(TWO);
      open.accept(THREE);
      assertThat(open.store.find(ONE.id())).contains(ONE);

      open.store.save(new Change.Release(ONE.id()));
      await().atMost(SOON).until(() -> open.store.status().rows() == 2);
      assertThat(open.store.find(ONE.id())).isEmpty();
      open.settle();
      assertThat(open.storedState().outbox()).hasSize(2);
    }
  }

  @Test
  void refusesSubmissionsBeyondHalfOfTheBytes() throws Exception {
    try (OpenStore open = OpenStore.in(folder, OpenStore.bounded(2_000, 1_000))) {
      open.accept(Transaction.of(new byte[600]));
      Change.OfBody second = new Change.Accept(Transaction.of(new byte[601]));

      Input refused = open.answerTo(second);
      assertThat(refused)
          .isEqualTo(
              new Input.SaveRefused(
                  second,
                  Report.Refusal.QUEUE_FULL,
                  "600 bytes wait for peers (at most 1000); try again when some have left"));
      open.keep(Transaction.of(new byte[602]), ALICE);
      open.store.save(new Change.Release(Transaction.of(new byte[600]).id()));
      assertThat(open.answerTo(second)).isInstanceOf(Input.Accepted.class);
    }
  }

  @Test
  void storesTheSendersPeerId() throws Exception {
    PeerId peer = new PeerId("0123456789abcdef".repeat(4));
    try (OpenStore open = OpenStore.in(folder)) {
      open.keep(ONE, peer);

      assertThat(open.store.deliveriesAfter(0, 1).getFirst().from()).contains(peer);
    }
  }
}
