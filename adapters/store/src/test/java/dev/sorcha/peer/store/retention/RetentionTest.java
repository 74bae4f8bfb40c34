package dev.sorcha.peer.store.retention;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.SOON;
import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.facts.StoreUsage;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.RetentionLimits;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.LogPages;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pruning by age and by size. The test controls the clock. */
final class RetentionTest {

  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration DAY = Duration.ofDays(1);
  private static final Transaction PEERS = transaction("a peer's");
  private static final Transaction OWN = transaction("own");

  @TempDir Path folder;
  private final AtomicLong nanos = new AtomicLong(-5);

  private OpenStore open(StoreConfig config) throws StoreException {
    return OpenStore.in(
        folder,
        config,
        OpenStore.database(folder.resolve(TransactionStore.QUEUE_FILE)),
        nanos::get);
  }

  /** Advances the clock, and wakes the store thread, which otherwise checks every few seconds. */
  private void passes(OpenStore open, Duration time) throws Exception {
    // A row's age begins with the check after its group, which must be over.
    open.store.subscribers().acknowledge("nobody", 0).get();
    int steps = time.compareTo(Duration.ofMinutes(10)) > 0 ? 40 : 1;
    for (int i = 0; i < steps; i++) {
      nanos.addAndGet(time.toNanos() / steps);
      open.store.subscribers().acknowledge("nobody", 0).get();
    }
    // Pruning follows the group that contains this edit.
    open.store.subscribers().acknowledge("nobody", 0).get();
  }

  /**
   * Waits until the body is gone. Time goes on: the store skips checks while it moves rows, and the
   * age then begins later.
   */
  private void awaitPruned(OpenStore open, Transaction transaction) {
    await()
        .atMost(SOON)
        .until(() -> {
          passes(open, Duration.ofMinutes(1));
          return !has(open, transaction);
        });
  }

  private static boolean has(OpenStore open, Transaction transaction) throws StoreException {
    return open.store.find(transaction.id()).isPresent();
  }

  @Test
  void prunesAPeersBodyByAgeAndKeepsItsId() throws Exception {
    try (OpenStore open = open(StoreConfig.DEFAULT)) {
      open.keep(PEERS, ALICE);
      passes(open, HOUR.minusSeconds(1));
      assertThat(has(open, PEERS)).isTrue();
      passes(open, Duration.ofMinutes(2));
      awaitPruned(open, PEERS);

      assertThat(open.storedState().held())
          .extracting(Announcement::id)
          .containsExactly(PEERS.id());
      assertThat(open.store.status().rows()).isEqualTo(1);
      assertThat(open.store.status().bytes()).isZero();
      assertThat(open.store.status().damaged()).isZero();
      assertThat(open.store.firstSequence()).isEqualTo(2);
      assertThat(open.store.deliveriesAfter(0, 10)).isEmpty();
      assertThat(open.store.usage().lastPruning()).isEqualTo(StoreUsage.PruningCause.AGE);
      assertThat(open.store.usage().completeSince()).isEmpty();
    }
  }

  @Test
  void noRetentionIsLeftForAnAbsentMemberThatLacksAPrunedTransaction() throws Exception {
    try (OpenStore open = open(OpenStore.bounded(1 << 20, 10))) {
      open.keep(PEERS, ALICE);
      LogPages.Tail rest = new LogPages.Tail(9, 90);
      assertThat(open.store.retentionShareOfAbsent(0, rest)).isEqualTo(0.9);
      for (int i = 0; i < 10; i++) {
        open.keep(transaction("peer " + i), ALICE);
      }
      awaitPruned(open, PEERS);

      assertThat(open.store.retentionShareOfAbsent(0, rest)).isOne();
      assertThat(open.store.retentionShareOfAbsent(1, rest)).isEqualTo(0.9);
    }
  }

  @Test
  void oldOutboxEntriesDoNotDisplaceTheNewestIds() throws Exception {
    StoreConfig tenIds = OpenStore.bounded(1 << 20, 10);
    try (OpenStore open = open(tenIds)) {
      for (int i = 0; i < 8; i++) {
        open.answerTo(new Change.Accept(transaction("own " + i)));
      }
      for (int i = 0; i < 12; i++) {
        open.keep(transaction("peer " + i), ALICE);
      }
    }
    try (OpenStore open = open(tenIds)) {
      open.keep(transaction("peer 12"), ALICE);
      passes(open, Duration.ofSeconds(1));

      for (int i = 0; i <= 12; i++) {
        assertThat(open.store.isKnown(transaction("peer " + i).id()))
            .as("peer %d", i)
            .isEqualTo(i >= 3);
      }
      assertThat(open.storedState().outbox()).hasSize(8);
    }
  }

  @Test
  void changedAgeAppliesToBodiesThatAreThere() throws Exception {
    try (OpenStore open = open(StoreConfig.DEFAULT)) {
      open.keep(PEERS, ALICE);
      open.store.setRetention(aged(DAY), aged(DAY.multipliedBy(7)));
      passes(open, HOUR.multipliedBy(3));
      assertThat(has(open, PEERS)).isTrue();

      open.store.setRetention(aged(HOUR), aged(DAY.multipliedBy(7)));
      awaitPruned(open, PEERS);
    }
  }

  private static RetentionLimits aged(Duration age) {
    return new RetentionLimits(age, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  @Test
  void ownAndPeersBodiesHaveLimitsOfTheirOwn() throws Exception {
    StoreConfig few = StoreConfig.DEFAULT.withPeers(new RetentionLimits(HOUR, 3_000, 100));
    try (OpenStore open = open(few.withOwn(new RetentionLimits(DAY, Long.MAX_VALUE, 5)))) {
      for (int i = 0; i < 20; i++) {
        open.keep(body(i), ALICE);
        Transaction own = transaction("own " + i);
        open.accept(own);
        open.store.save(new Change.Release(own.id()));
      }
      open.settle();
      await()
          .atMost(SOON)
          .untilAsserted(() ->
              assertThat(open.store.deliveriesAfter(0, 100))
                  .filteredOn(it -> it.from().isEmpty())
                  .hasSize(5));
      assertThat(open.store.deliveriesAfter(0, 100))
          .filteredOn(it -> it.from().isPresent())
          .hasSizeBetween(2, 3);
    }
  }

  /** Guarantee D4: pending transactions and dead letters are never pruned. */
  @Test
  void neverPrunesPendingTransactions() throws Exception {
    try (OpenStore open = open(StoreConfig.DEFAULT)) {
      open.accept(OWN);
      open.keep(PEERS, ALICE);
      passes(open, DAY.multipliedBy(300));
      awaitPruned(open, PEERS);
      passes(open, DAY.multipliedBy(300));
      assertThat(has(open, OWN)).isTrue();
      assertThat(open.storedState().outbox()).hasSize(1);
    }
  }

  @Test
  void keepsAReleasedOwnBodyForAWeek() throws Exception {
    try (OpenStore open = open(StoreConfig.DEFAULT)) {
      open.accept(OWN);
      open.store.save(new Change.Release(OWN.id()));
      open.settle();
      passes(open, DAY.multipliedBy(6));
      await().atMost(SOON).until(() -> !has(open, transaction("settle")));
      assertThat(has(open, OWN)).isTrue();
      passes(open, DAY.multipliedBy(2));
      awaitPruned(open, OWN);
    }
  }

  @Test
  void keepsBodiesOfAPartitionForAWeek() throws Exception {
    try (OpenStore open = open(StoreConfig.DEFAULT)) {
      Transaction before = transaction("before");
      Transaction after = transaction("after");
      open.keep(before, ALICE);
      open.store.setPartitionSuspected(true);
      passes(open, Duration.ofSeconds(61));
      open.keep(PEERS, ALICE);
      passes(open, HOUR.multipliedBy(2));
      assertThat(has(open, before)).as("nothing goes while it is suspected").isTrue();
      open.store.setPartitionSuspected(false);
      passes(open, Duration.ofSeconds(61));
      open.keep(after, ALICE);
      passes(open, HOUR.multipliedBy(2));
      awaitPruned(open, before);
      passes(open, Duration.ofSeconds(1));
      awaitPruned(open, after);
      assertThat(has(open, PEERS)).isTrue();
      passes(open, DAY.multipliedBy(8));
      awaitPruned(open, PEERS);
    }
  }

  @Test
  void restartDuringAPartitionKeepsItsBodiesForAWeek() throws Exception {
    try (OpenStore open = open(StoreConfig.DEFAULT)) {
      open.store.setPartitionSuspected(true);
      passes(open, Duration.ofSeconds(1));
      open.keep(PEERS, ALICE);
    }
    try (OpenStore open = open(StoreConfig.DEFAULT)) {
      Transaction after = transaction("after");
      open.keep(after, ALICE);
      passes(open, HOUR.multipliedBy(2));

      awaitPruned(open, after);
      assertThat(has(open, PEERS)).isTrue();
    }
  }

  @Test
  void bodiesOfAPartitionDoNotDisplaceLaterOnes() throws Exception {
    try (OpenStore open =
        open(StoreConfig.DEFAULT.withPeers(new RetentionLimits(HOUR, 1 << 20, 3)))) {
      open.store.setPartitionSuspected(true);
      passes(open, Duration.ofSeconds(1));
      for (int i = 0; i < 10; i++) {
        open.keep(body(i), ALICE);
      }
      open.store.setPartitionSuspected(false);
      passes(open, Duration.ofSeconds(1));
      open.keep(PEERS, ALICE);
      passes(open, Duration.ofSeconds(1));

      assertThat(open.store.deliveriesAfter(0, 100)).hasSize(11);
    }
  }

  @Test
  void pruningAReturnedBodyKeepsTheLastCursorValid() throws Exception {
    try (OpenStore open = open(StoreConfig.DEFAULT)) {
      for (int i = 0; i < 2; i++) {
        open.keep(PEERS, ALICE);
        passes(open, HOUR.plusMinutes(2));
        awaitPruned(open, PEERS);
      }

      assertThat(open.store.lastSequence()).isEqualTo(1);
      assertThat(open.store.firstSequence()).isEqualTo(2);
    }
  }

  @Test
  void pruningAReleasedEntrySuspendsTheSubscriberThatLacksIt() throws Exception {
    try (OpenStore open = open(StoreConfig.DEFAULT)) {
      open.accept(OWN);
      passes(open, DAY.multipliedBy(8));
      open.subscribe("app", 0).get();

      open.store.save(new Change.Release(OWN.id()));
      open.settle();

      assertThat(has(open, OWN)).isFalse();
      assertThat(kept(open, "app").suspended()).isTrue();
      assertThat(kept(open, "app").gap().orElseThrow().through()).isEqualTo(1);
    }
  }

  @Test
  void prunedBodyReturnsWithItsFirstSequence() throws Exception {
    try (OpenStore open = open(StoreConfig.DEFAULT)) {
      open.keep(PEERS, ALICE);
      passes(open, HOUR.plusMinutes(2));
      awaitPruned(open, PEERS);
      open.keep(PEERS, ALICE);

      assertThat(has(open, PEERS)).isTrue();
      assertThat(open.store.status().bytes()).isEqualTo(PEERS.size());
      assertThat(open.committed).hasSize(1);
      assertThat(open.accept(PEERS)).isEqualTo(1);
    }
  }

  @Test
  void keepsUnacknowledgedBodiesBeyondTheirAge() throws Exception {
    try (OpenStore open = open(StoreConfig.DEFAULT)) {
      open.subscribe("app", 0).get();
      open.keep(PEERS, ALICE);
      passes(open, HOUR.multipliedBy(3));
      passes(open, HOUR);
      assertThat(has(open, PEERS)).isTrue();

      open.store.subscribers().acknowledge("app", 1).get();
      passes(open, Duration.ofSeconds(1));
      awaitPruned(open, PEERS);
      assertThat(open.store.status().suspended()).isZero();
    }
  }

  @Test
  void keepsWhatFollowsTheGapOfASuspendedSubscriberBeyondItsAge() throws Exception {
    try (OpenStore open = open(OpenStore.bounded(10_000, 1_000))) {
      open.subscribe("stopped", 0).get();
      for (int i = 1; i <= 12; i++) {
        open.store.save(new Change.Keep(body(i), ALICE));
      }
      await().atMost(SOON).until(() -> has(open, body(12)));
      passes(open, Duration.ofSeconds(5));
      await().atMost(SOON).until(() -> open.store.status().suspended() == 1);

      passes(open, HOUR.multipliedBy(3));
      passes(open, HOUR);
      assertThat(has(open, body(12))).isTrue();

      open.store.subscribers().acknowledge("stopped", 12).get();
      passes(open, Duration.ofSeconds(1));
      awaitPruned(open, body(12));
    }
  }

  @Test
  void suspendsAStoppedSubscriberWhenSpaceIsNeeded() throws Exception {
    try (OpenStore open = open(OpenStore.bounded(10_000, 1_000))) {
      open.subscribe("stopped", 2).get();
      open.subscribe("reading", 0).get();
      for (int i = 1; i <= 9; i++) {
        open.keep(body(i), ALICE);
      }
      open.store.subscribers().acknowledge("reading", 9).get();
      assertThat(open.store.status().suspended()).isZero();
      // Enough to prune the third body, however the store groups them.
      for (int i : new int[] {10, 11, 12, 20}) {
        open.store.save(new Change.Keep(body(i), ALICE));
      }

      Input said = open.next();
      while (!(said instanceof Input.Suspended)) {
        said = open.next();
      }
      Input.Suspended suspended = (Input.Suspended) said;
      assertThat(suspended.subscriber()).isEqualTo("stopped");
      assertThat(suspended.after()).isEqualTo(2);
      assertThat(suspended.through()).isGreaterThan(2);
      await().atMost(SOON).until(() -> open.store.status().suspended() == 1);
      // Relaying continues.
      open.store.save(new Change.Keep(body(13), ALICE));
      await().atMost(SOON).until(() -> has(open, body(13)));
      // The body is readable before the pruning that it causes has ended.
      open.settle();

      Subscriber stopped = kept(open, "stopped");
      assertThat(stopped.suspended()).isTrue();
      assertThat(stopped.gap().orElseThrow().after()).isEqualTo(2);
      assertThat(stopped.gap().orElseThrow().through()).isEqualTo(open.store.firstSequence() - 1);
      assertThat(kept(open, "reading").gap()).isEmpty();

      assertThat(open.store.subscribers().resume("nobody").get()).isEmpty();
      Subscriber resumed = open.store.subscribers().resume("stopped").get().orElseThrow();
      assertThat(resumed.suspended()).isFalse();
      assertThat(resumed.acknowledged()).isEqualTo(2);
      assertThat(resumed.gap()).isEqualTo(stopped.gap());
      await().atMost(SOON).until(() -> open.store.status().suspended() == 0);
    }
    try (OpenStore open = open(OpenStore.bounded(10_000, 1_000))) {
      assertThat(kept(open, "stopped").gap()).isPresent();
    }
  }

  @Test
  void resumesASubscriberThatHadReadOn() throws Exception {
    try (OpenStore open = open(OpenStore.bounded(10_000, 1_000))) {
      open.subscribe("slow", 0).get();
      for (int i = 1; i <= 12; i++) {
        open.store.save(new Change.Keep(body(i), ALICE));
      }
      // Only the database is pruned, so the append log must move first.
      passes(open, Duration.ofSeconds(5));
      await().atMost(SOON).until(() -> open.store.status().suspended() == 1);
      open.store.subscribers().acknowledge("slow", 12).get();
      assertThat(kept(open, "slow").suspended()).isFalse();
    }
  }

  private static Subscriber kept(OpenStore open, String name) throws StoreException {
    List<Subscriber> all = open.store.subscribers().all();
    Optional<Subscriber> found = all.stream().filter(one -> one.name().equals(name)).findFirst();
    return found.orElseThrow();
  }

  private static Transaction body(int number) {
    byte[] bytes = new byte[1_000];
    bytes[0] = (byte) number;
    return Transaction.of(bytes);
  }
}
