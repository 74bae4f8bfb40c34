package dev.sorcha.peer.store.outbox;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.SOON;
import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Holder;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.engine.OpenStore;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bytes that are submitted or received when the store already knows their ID. */
final class ResubmissionTest {

  private static final Transaction ONE = transaction("one");
  private static final StoreConfig SMALL = OpenStore.bounded(1_000, 1_000);

  @TempDir Path folder;

  private static void fill(OpenStore open, String name) throws InterruptedException {
    for (int i = 0; i < 20; i++) {
      open.keep(transaction((name + i).repeat(50)), ALICE);
    }
  }

  private static void prune(OpenStore open) throws InterruptedException {
    fill(open, "a");
    await().atMost(SOON).until(() -> open.store.find(List.of(ONE.id())).isEmpty());
  }

  @Test
  void bytesOfAPeerHaveAnOutboxRowBeforeTheAnswer() throws Exception {
    // The clock stands still, so no regular write of rows takes place.
    try (OpenStore open = OpenStore.in(folder, () -> 0)) {
      open.keep(ONE, ALICE);

      assertThat(open.answerTo(new Change.Accept(ONE)))
          .isEqualTo(new Input.Accepted(ONE.id(), 1, false, true));
      assertThat(open.ask("SELECT tx_hash FROM transaction_queue")).isEqualTo(ONE.id().hex());
      assertThat(open.committed).hasSize(1);
    }
  }

  @Test
  void earlierReleaseDoesNotRemoveTheNewEntry() throws Exception {
    try (OpenStore open = OpenStore.in(folder, () -> 0)) {
      open.accept(ONE);
      open.settle();
      open.store.save(new Change.Release(ONE.id()));
      assertThat(open.answerTo(new Change.Accept(ONE)))
          .isEqualTo(new Input.Accepted(ONE.id(), 1, false, true));
    }
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.storedState().outbox())
          .extracting(StoredState.OutboxRow::id)
          .containsExactly(ONE.id());
    }
  }

  @Test
  void earlierCopiesOfAWaitingEntryAreForgottenBeforeTheAnswer() throws Exception {
    try (OpenStore open = OpenStore.in(folder, () -> 0)) {
      open.accept(ONE);
      Holder holder = new Holder(ALICE, new NetGroup("a"), Instant.EPOCH);
      open.store.save(new Change.Custody(ONE.id(), List.of(holder)));
      open.settle();

      open.answerTo(new Change.Accept(ONE));

      assertThat(open.ask("SELECT tx_hash FROM transaction_queue")).isEqualTo(ONE.id().hex());
      assertThat(open.ask("SELECT count(*) FROM custody")).isEqualTo("0");
    }
  }

  @Test
  void submittedBytesOfAPeerAreNotPrunedBeforeCustody() throws Exception {
    try (OpenStore open = OpenStore.in(folder, SMALL)) {
      open.keep(ONE, ALICE);
      open.accept(ONE);
      fill(open, "a");
      await().atMost(SOON).until(() -> open.store.status().bytes() <= 1_000);
    }
    try (OpenStore open = OpenStore.in(folder, SMALL)) {
      assertThat(open.store.find(ONE.id())).contains(ONE);
    }
  }

  @Test
  void prunedBytesAreSubmittedAsFreshUnderTheirFirstSequence() throws Exception {
    try (OpenStore open = OpenStore.in(folder, SMALL)) {
      open.keep(ONE, ALICE);
      prune(open);

      assertThat(open.answerTo(new Change.Accept(ONE)))
          .isEqualTo(new Input.Accepted(ONE.id(), 1, true, true));
      assertThat(open.committed).filteredOn(it -> it.id().equals(ONE.id())).hasSize(1);
    }
    try (OpenStore open = OpenStore.in(folder, SMALL)) {
      assertThat(open.storedState().outbox())
          .extracting(StoredState.OutboxRow::sequence)
          .containsExactly(1L);
      assertThat(open.store.find(ONE.id())).contains(ONE);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void returnedBytesAreListedUnderTheirFirstSequence(boolean isSubmitted) throws Exception {
    try (OpenStore open = OpenStore.in(folder, SMALL)) {
      open.keep(ONE, ALICE);
      prune(open);

      var _ = open.answerTo(isSubmitted ? new Change.Accept(ONE) : new Change.Keep(ONE, ALICE));

      assertThat(open.store.deliveriesAfter(0, 100))
          .filteredOn(it -> it.id().equals(ONE.id()))
          .extracting(Delivery::sequence)
          .containsExactly(1L);
    }
  }

  @Test
  void onlyStoredBytesCountAsAlreadyKept() throws Exception {
    try (OpenStore open = OpenStore.in(folder, SMALL)) {
      Change keep = new Change.Keep(ONE, ALICE);
      open.keep(ONE, ALICE);
      assertThat(open.answerTo(keep)).isEqualTo(new Input.Kept(ONE.id(), true, true));
      prune(open);
      long later = open.store.lastSequence() - 1;

      assertThat(open.answerTo(keep)).isEqualTo(new Input.Kept(ONE.id(), true, false, later));
      assertThat(open.committed).filteredOn(it -> it.id().equals(ONE.id())).hasSize(1);
    }
  }
}
