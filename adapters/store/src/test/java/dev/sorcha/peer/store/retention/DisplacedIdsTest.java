package dev.sorcha.peer.store.retention;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LookupFor;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.engine.OpenStore;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log that remembers ten IDs, or twenty while it is told to keep more. */
final class DisplacedIdsTest {

  private static final StoreConfig CONFIG = OpenStore.bounded(1 << 20, 10).withHeldIds(5);

  private static final String REFUSE_ROWS =
      "CREATE TRIGGER refuse BEFORE INSERT ON displaced_ids BEGIN SELECT RAISE(ABORT, 'no'); END";

  @TempDir Path folder;

  @Test
  void keptIdsStayUntilTheyAreReleasedHoweverManyFollow() throws Exception {
    try (OpenStore open = OpenStore.in(folder, CONFIG)) {
      open.store.displacedIds().keepSince(Optional.of(Instant.MIN));
      store(open, 60);
      assertThat(notInTable(open, ids(40))).isEmpty();
      assertThat(open.store.displacedIds().count()).isEqualTo(40);

      open.store.displacedIds().releaseThrough(15);
      prune(open);

      assertThat(notInTable(open, ids(40))).isEqualTo(ids(15));
      assertThat(open.store.displacedIds().count()).isEqualTo(25);
    }
  }

  @Test
  void lateRelayOfADisplacedTransactionIsDroppedAlsoAfterARestart() throws Exception {
    var late = transaction("peer 0");
    Input dropped = new Input.Dropped(late.id(), late.size());
    try (OpenStore open = OpenStore.in(folder, CONFIG)) {
      open.store.displacedIds().keepSince(Optional.of(Instant.MIN));
      store(open, 30);

      assertThat(open.answerTo(new Change.Keep(late, ALICE))).isEqualTo(dropped);
    }
    try (OpenStore open = OpenStore.in(folder, CONFIG)) {
      assertThat(open.answerTo(new Change.Keep(late, ALICE))).isEqualTo(dropped);
      assertThat(open.store.lastSequence()).isEqualTo(30);
    }
  }

  @Test
  void displacedTransactionIsStoredForASubmitterOrAnOutbox() throws Exception {
    try (OpenStore open = OpenStore.in(folder, CONFIG)) {
      var copied = transaction("peer 1");
      open.store.displacedIds().keepSince(Optional.of(Instant.MIN));
      store(open, 30);

      assertThat(open.accept(transaction("peer 0"))).isEqualTo(31);
      assertThat(open.answerTo(new Change.Keep(copied, ALICE, false, Change.Purpose.COPY)))
          .isInstanceOf(Input.Kept.class);
      open.keep(copied, ALICE);
      assertThat(open.store.lastSequence()).isEqualTo(32);
    }
  }

  @Test
  void newTransactionIsStoredWhileTheTableCannotBeRead() throws Exception {
    try (OpenStore open = OpenStore.in(folder, CONFIG);
        Connection shell = open.shell()) {
      open.store.displacedIds().keepSince(Optional.of(Instant.MIN));
      store(open, 30);
      OpenStore.run(shell, "ALTER TABLE displaced_ids RENAME COLUMN hash TO unreadable");

      open.keep(transaction("new"), ALICE);

      assertThat(open.store.lastSequence()).isEqualTo(31);
    }
  }

  @Test
  void lookUpFailsWhileTheTableCannotBeRead() throws Exception {
    try (OpenStore open = OpenStore.in(folder, CONFIG);
        Connection shell = open.shell()) {
      open.store.displacedIds().keepSince(Optional.of(Instant.MIN));
      store(open, 30);
      OpenStore.run(shell, "ALTER TABLE displaced_ids RENAME COLUMN hash TO unreadable");
      assertThat(findMissing(open, ids(30)).hasFailed()).isTrue();

      OpenStore.run(shell, "ALTER TABLE displaced_ids RENAME COLUMN unreadable TO hash");

      assertThat(findMissing(open, ids(30)))
          .isEqualTo(new Input.MissingFound(ALICE, new LookupFor.Page(1), List.of()));
    }
  }

  @Test
  void idsStayInTheLogWhileTheTableCannotBeWritten() throws Exception {
    try (OpenStore open = OpenStore.in(folder, CONFIG);
        Connection shell = open.shell()) {
      open.store.displacedIds().keepSince(Optional.of(Instant.MIN));
      OpenStore.run(shell, REFUSE_ROWS);
      store(open, 30);
      assertThat(open.store.status().rows()).isEqualTo(30);

      OpenStore.run(shell, "DROP TRIGGER refuse");
      prune(open);

      assertThat(open.store.status().rows()).isEqualTo(20);
      assertThat(notInTable(open, ids(10))).isEmpty();
    }
  }

  @Test
  void releasedOutboxEntryStaysKnownWhileTheTableCannotBeWritten() throws Exception {
    try (OpenStore open = OpenStore.in(folder, CONFIG);
        Connection shell = open.shell()) {
      var own = transaction("own");
      open.store.displacedIds().keepSince(Optional.of(Instant.MIN));
      open.accept(own);
      store(open, 30);
      OpenStore.run(shell, REFUSE_ROWS);
      open.store.save(new Change.Release(own.id()));
      open.settle();
      prune(open);
      assertThat(open.store.deliveryOf(own.id())).isPresent();

      OpenStore.run(shell, "DROP TRIGGER refuse");
      prune(open);

      assertThat(open.store.deliveryOf(own.id())).isEmpty();
      assertThat(notInTable(open, List.of(own.id()))).isEmpty();
    }
  }

  @Test
  void idsThatTheBacklogHasPassedAreNotKept() throws Exception {
    try (OpenStore open = OpenStore.in(folder, CONFIG)) {
      open.store.displacedIds().keepSince(Optional.of(Instant.MAX));
      store(open, 30);

      assertThat(open.store.status().rows()).isEqualTo(20);
      assertThat(notInTable(open, ids(10))).isEqualTo(ids(10));
    }
  }

  @Test
  void startingStoreForgetsNothingBeforeItIsToldWhatToKeep() throws Exception {
    try (OpenStore open = OpenStore.in(folder, CONFIG)) {
      open.store.holdIdsThrough(20);
      store(open, 20);
    }
    try (OpenStore open = OpenStore.in(folder, CONFIG)) {
      prune(open);
      assertThat(open.store.status().rows()).isEqualTo(20);

      open.store.holdIdsThrough(0);
      prune(open);
      assertThat(open.store.status().rows()).isEqualTo(10);
    }
  }

  private static void store(OpenStore open, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      open.keep(transaction("peer " + i), ALICE);
    }
    prune(open);
  }

  /** The store prunes between two requests. */
  private static void prune(OpenStore open) throws Exception {
    for (int i = 0; i < 3; i++) {
      open.store.subscribers().acknowledge("nobody", 0).get();
    }
  }

  private static List<TxId> ids(int count) {
    return IntStream.range(0, count).mapToObj(i -> transaction("peer " + i).id()).toList();
  }

  private static Input.MissingFound findMissing(OpenStore open, List<TxId> ids) {
    CompletableFuture<Input> found = new CompletableFuture<>();
    open.store
        .pages()
        .findMissing(new Effect.FindMissing(ALICE, new LookupFor.Page(1), ids), found::complete);
    return (Input.MissingFound) found.join();
  }

  private static List<TxId> notInTable(OpenStore open, List<TxId> ids) throws Exception {
    try (Connection on = open.shell()) {
      return DisplacedIds.unknown(on, ids);
    }
  }
}
