package dev.sorcha.peer.store.outbox;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.BOB;
import static dev.sorcha.peer.store.engine.OpenStore.SOON;
import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Holder;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.boundary.OutboxUsage;
import dev.sorcha.peer.core.boundary.SpillGroup;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.StoredState.OutboxRow;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.RetentionLimits;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.sql.Database;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Entries of the outbox that are ranges of the log. */
final class StoredSpillTest {

  private static final List<Holder> NOBODY = List.of();
  private static final List<Holder> AT_BOB =
      List.of(new Holder(BOB, new NetGroup("198.51.0.0/16"), Instant.ofEpochMilli(7)));
  private static final String RANGES =
      "SELECT group_concat(first_sequence || '-' || last_sequence || ':' || entries, ' ') FROM"
          + " backlog";

  @TempDir Path folder;

  private static Transaction own(int number) {
    return transaction("own %05d".formatted(number));
  }

  private static OutboxRow row(Transaction body, long sequence, List<Holder> holders) {
    return new OutboxRow(
        body.id(),
        body.size(),
        sequence,
        Instant.EPOCH,
        0,
        Optional.empty(),
        Optional.empty(),
        "",
        0,
        holders);
  }

  private static List<OutboxRow> accept(OpenStore open, int from, int to, List<Holder> holders)
      throws InterruptedException {
    for (int i = from; i < to; i++) {
      open.store.enqueue(new Change.Accept(own(i)));
    }
    open.store.flushQueue();
    List<OutboxRow> rows = new ArrayList<>();
    for (int i = from; i < to; i++) {
      rows.add(row(own(i), ((Input.Accepted) open.next()).sequence(), holders));
    }
    return rows;
  }

  private static List<OutboxRow> ask(OpenStore open, Change.OfSpill request)
      throws InterruptedException {
    return ((Input.SpillAnswered) open.answerTo(request)).rows();
  }

  private static void defer(OpenStore open, List<OutboxRow> rows) throws InterruptedException {
    assertThat(ask(open, new Change.Defer(1, rows))).as("refused").isEmpty();
  }

  private static List<TxId> ids(List<OutboxRow> rows) {
    return rows.stream().map(OutboxRow::id).toList();
  }

  @Test
  void deferredEntriesLoseTheirRowsAndSurviveARestart() throws Exception {
    List<OutboxRow> rows = new ArrayList<>();
    try (OpenStore open = OpenStore.in(folder)) {
      rows.addAll(accept(open, 0, 5, AT_BOB));
      open.keep(transaction("between"), ALICE);
      rows.addAll(accept(open, 5, 10, AT_BOB));
      open.settle();
      defer(open, rows.subList(7, 10));
      defer(open, rows.subList(0, 5));
      defer(open, rows.subList(5, 7));
      open.settle();

      assertThat(open.ask(RANGES)).isEqualTo("1-11:10");
      assertThat(open.ask("SELECT count(*) FROM transaction_queue")).isEqualTo("0");
      assertThat(open.ask("SELECT released_through FROM retention")).isEqualTo("0");
    }
    try (OpenStore open = OpenStore.in(folder)) {
      StoredState stored = open.storedState();
      assertThat(stored.outbox()).isEmpty();
      assertThat(stored.spill()).containsExactly(new SpillGroup(AT_BOB, 10, 90, 1, Instant.EPOCH));
      assertThat(ids(ask(open, new Change.TakeOldest(2, AT_BOB, 7))))
          .isEqualTo(ids(rows.subList(0, 7)));
    }
    try (OpenStore open = OpenStore.in(folder)) {
      StoredState stored = open.storedState();
      assertThat(stored.outbox()).hasSize(7).allMatch(row -> row.holders().equals(AT_BOB));
      assertThat(stored.spill()).extracting(SpillGroup::count).containsExactly(3);
    }
  }

  @Test
  void rangesLeaveOutOtherSubmissionsAndSeparateHolders() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      List<OutboxRow> unsent = accept(open, 0, 5, NOBODY);
      List<OutboxRow> copied = accept(open, 5, 8, AT_BOB);
      open.store.save(new Change.Release(unsent.remove(2).id()));
      defer(open, unsent);
      defer(open, copied);
      open.settle();

      assertThat(open.ask(RANGES)).isEqualTo("1-2:2 4-5:2 6-8:3");
      assertThat(ask(open, new Change.ListSpill(2, 1, 4)))
          .extracting(OutboxRow::sequence)
          .containsExactly(2L, 4L, 5L, 6L);
      assertThat(ids(ask(open, new Change.TakeOldest(3, NOBODY, 100)))).isEqualTo(ids(unsent));
    }
  }

  @Test
  void entryThatLeavesTheSpillBeforeACheckpointKeepsItsRow() throws Exception {
    try (OpenStore open = OpenStore.in(folder, () -> 0)) {
      List<OutboxRow> rows = accept(open, 0, 3, NOBODY);
      open.settle();
      defer(open, rows);
      assertThat(ask(open, new Change.TakeOne(2, own(1).id()))).hasSize(1);
      assertThat(ask(open, new Change.TakeOne(3, own(9).id()))).isEmpty();
      open.settle();

      assertThat(open.ask(RANGES)).isEqualTo("1-1:1 3-3:1");
      assertThat(open.ask("SELECT group_concat(sequence) FROM transaction_queue")).isEqualTo("2");
    }
  }

  @Test
  void resubmissionTakesItsEntryFromTheSpill() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      defer(open, accept(open, 0, 3, NOBODY));

      Input.SpillAnswered taken = (Input.SpillAnswered) open.answerTo(new Change.Accept(own(1)));

      assertThat(ids(taken.rows())).containsExactly(own(1).id());
      assertThat(taken.spill().orElseThrow()).extracting(SpillGroup::count).containsExactly(2);
      assertThat(open.next()).isEqualTo(new Input.Accepted(own(1).id(), 2, false, false));
    }
  }

  @Test
  void resubmittedTransactionOfAPeerIsRefused() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      open.keep(own(0), ALICE);
      List<OutboxRow> rows = accept(open, 0, 1, NOBODY);
      accept(open, 1, 2, NOBODY);

      assertThat(ask(open, new Change.Defer(1, rows))).isEqualTo(rows);
    }
  }

  @Test
  void spillIsNotPrunedUntilItsEntriesAreReleased() throws Exception {
    StoreConfig small = OpenStore.bounded(1_000, 10).withMaxSegmentBytes(500);
    List<OutboxRow> rows;
    try (OpenStore open = OpenStore.in(folder, small)) {
      rows = accept(open, 0, 20, NOBODY);
      defer(open, rows);
      for (int i = 0; i < 30; i++) {
        open.keep(transaction(("a" + i).repeat(50)), ALICE);
      }
      await().atMost(SOON).until(() -> open.store.firstSequence() > 30);
    }
    try (OpenStore open = OpenStore.in(folder, small)) {
      assertThat(open.store.find(ids(rows))).hasSize(20);
      List<OutboxRow> taken = ask(open, new Change.TakeOldest(2, NOBODY, 5));
      assertThat(open.store.find(ids(rows))).hasSize(20);

      taken.forEach(row -> open.store.save(new Change.Release(row.id())));
      open.settle();
      assertThat(open.store.find(ids(rows)))
          .extracting(Transaction::id)
          .isEqualTo(ids(rows.subList(5, 20)));
    }
  }

  @Test
  void archiveKeepsASpillThatWasDueToBePruned() throws Exception {
    StoreConfig small = OpenStore.bounded(1_000, 10).withMaxSegmentBytes(500);
    StoreConfig archive =
        StoreConfig.DEFAULT.withOwn(RetentionLimits.ALL).withPeers(RetentionLimits.ALL);
    List<OutboxRow> rows;
    try (OpenStore open = OpenStore.in(folder, small)) {
      rows = accept(open, 0, 20, NOBODY);
      defer(open, rows);
      for (int i = 0; i < 30; i++) {
        open.keep(transaction(("a" + i).repeat(50)), ALICE);
      }
      await().atMost(SOON).until(() -> open.store.firstSequence() > 30);
    }
    OpenStore.in(folder, archive).close();
    try (OpenStore open = OpenStore.in(folder, archive)) {
      List<OutboxRow> taken = ask(open, new Change.TakeOldest(2, NOBODY, 100));
      assertThat(ids(taken)).isEqualTo(ids(rows));
      taken.forEach(row -> open.store.save(new Change.Release(row.id())));
      open.settle();
    }
    try (OpenStore open = OpenStore.in(folder, archive)) {
      assertThat(open.storedState().outbox()).isEmpty();
      assertThat(open.store.find(ids(rows))).hasSize(20);
      assertThat(open.store.deliveriesAfter(0, 100))
          .extracting(Delivery::id)
          .doesNotHaveDuplicates()
          .containsAll(ids(rows));
    }
  }

  @Test
  @Tag("system")
  void longOutboxOfALostDatabaseReturnsMostlyAsASpill() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      defer(open, accept(open, 0, 9_000, NOBODY));
      defer(open, accept(open, 9_000, 18_000, NOBODY));
      open.settle();
      assertThat(open.ask(RANGES)).isEqualTo("1-16384:16384 16385-18000:1616");
    }
    Database.delete(folder.resolve(TransactionStore.QUEUE_FILE));

    try (OpenStore open = OpenStore.in(folder)) {
      StoredState stored = open.storedState();
      assertThat(stored.outbox()).hasSize(16_384);
      assertThat(stored.spill()).extracting(SpillGroup::count).containsExactly(1_616);
    }
  }

  @Test
  void databaseOfVersion12KeepsItsEntriesAndGetsASpill() throws Exception {
    List<OutboxRow> rows;
    try (OpenStore open = OpenStore.in(folder)) {
      rows = accept(open, 0, 3, NOBODY);
    }
    try (Connection shell = OpenStore.shell(folder.resolve(TransactionStore.QUEUE_FILE))) {
      OpenStore.run(shell, "DROP TABLE publication_keys");
      OpenStore.run(shell, "DROP TABLE publication_heads");
      OpenStore.run(shell, "DROP TABLE signing_keys");
      OpenStore.run(shell, "DROP TABLE displaced_ids");
      OpenStore.run(shell, "DROP TABLE publication_progress");
      OpenStore.run(shell, "DROP TABLE backlog");
      OpenStore.run(shell, "DROP TABLE retention_ages");
      OpenStore.run(shell, "ALTER TABLE subscribers DROP COLUMN bookmark_sequence");
      OpenStore.run(shell, "ALTER TABLE subscribers DROP COLUMN bookmark_position");
      OpenStore.run(shell, "DROP TABLE rejections");
      OpenStore.run(shell, "DROP TABLE counted_rejections");
      OpenStore.run(shell, "DROP TABLE expired_counts");
      OpenStore.run(shell, "ALTER TABLE segments DROP COLUMN first_stamp");
      OpenStore.run(shell, "ALTER TABLE segments DROP COLUMN last_stamp");
      OpenStore.run(shell, "DROP TABLE rejected_chunks");
      OpenStore.run(shell, "ALTER TABLE subscribers DROP COLUMN topics");
      OpenStore.run(shell, "ALTER TABLE subscribers DROP COLUMN application");
      OpenStore.run(shell, "ALTER TABLE subscribers DROP COLUMN rewound_at");
      OpenStore.run(shell, "ALTER TABLE subscribers DROP COLUMN rewound_through");
      OpenStore.run(shell, "ALTER TABLE retention DROP COLUMN positions_through");
      OpenStore.run(shell, "ALTER TABLE verdicts DROP COLUMN is_advisory");
      OpenStore.run(shell, "PRAGMA user_version = 12");
    }

    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(ids(open.storedState().outbox())).isEqualTo(ids(rows));
      assertThat(open.store.cursorProblem()).isEmpty();
      defer(open, rows);
      open.settle();
      assertThat(open.ask(RANGES)).isEqualTo("1-3:3");
    }
  }

  @Test
  void entriesKeepTheirAccountsAcrossRestartsEvenWithoutTheDatabase() throws Exception {
    OutboxAccount photos = OutboxAccount.of("photos");
    OutboxAccount till = OutboxAccount.of("till");
    List<OutboxAccount> owners = List.of(photos, till, photos, till, photos, till);
    try (OpenStore open = OpenStore.in(folder)) {
      for (int i = 0; i < owners.size(); i++) {
        open.store.enqueue(new Change.Accept(own(i), false, owners.get(i)));
      }
      open.store.flushQueue();
      List<OutboxRow> rows = new ArrayList<>();
      for (int i = 0; i < owners.size(); i++) {
        rows.add(row(own(i), ((Input.Accepted) open.next()).sequence(), i == 0 ? AT_BOB : NOBODY));
      }
      defer(open, rows.subList(0, 5));
      assertThat(ask(open, new Change.TakeOne(2, own(2).id())))
          .extracting(OutboxRow::account)
          .containsExactly(photos);
    }
    try (OpenStore open = OpenStore.in(folder)) {
      StoredState stored = open.storedState();
      assertThat(stored.outbox()).extracting(OutboxRow::account).containsExactly(photos, till);
      assertThat(stored.spill().stream().map(SpillGroup::usage).toList())
          .isEqualTo(
              List.of(
                  Map.of(photos, new OutboxUsage(1, 9)),
                  Map.of(photos, new OutboxUsage(1, 9), till, new OutboxUsage(2, 18))));
    }
    Database.delete(folder.resolve(TransactionStore.QUEUE_FILE));

    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.storedState().outbox()).extracting(OutboxRow::account).isEqualTo(owners);
    }
  }
}
